"""The page says who is active and who has stopped, and claims only what the capture shows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
import struct

import pytest

import audit
import kafkarecords
import replaying
from client_steps import commit, leave, polling, reading, run, wait, writing
from kafkatraffic import RST, Traffic, batch

NOT_LEADER = 6
START_MS = 1_700_000_000_000


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def verdict(net, tmp_path):
    """Returns the lines of the verdict on the traffic so far."""

    def lines(*options):
        net.write(tmp_path / 'traffic.pcap', 262144)
        assert audit.audit(tmp_path / 'traffic.pcap') == []
        text = replaying.run('--only-pass', *options, '-zkafka,outcomes', tmp_path / 'traffic.pcap')
        return [one['text'] for one in map(json.loads, text.splitlines()) if one['type'] == 'verdict']

    return lines


def test_a_member_that_only_sends_heartbeats_has_stopped(net, verdict, tmp_path):
    client = net.connect('billing-1').join(1)
    run(net, 22, polling(client), client.heartbeat)
    run(net, 44, client.heartbeat)
    line = 'Stopped: billing-1: last Fetch at 21 of 65 s; heartbeats go on.'
    assert verdict() == [line]
    assert line in replaying.page(tmp_path / 'traffic.pcap').splitlines()


def test_a_consumer_of_an_idle_topic_is_said_to_receive_nothing(net, verdict):
    client = net.connect()
    for offset in range(0, 3000, 100):
        client.fetch(offset, HighWatermark=offset + 100, Records=batch(100, offset))
        net.pause(500)
    run(net, 40, lambda: client.fetch(3000, HighWatermark=3000))
    assert verdict() == [
        'Also: 1 consumer (app) kept fetching, but the captured responses have no record in the last 39 s.'
    ]


def test_a_long_poll_may_be_in_flight_at_the_end(net, verdict):
    client = net.connect().join(1)
    run(net, 3, polling(client))
    client.ask('Fetch', 11, MaxWaitMs=30000, MinBytes=1)
    wait(net, 25)
    assert verdict() == [
        'Also: 1 consumer (app) kept fetching, but the captured responses have no record in the last 28 s.'
    ]


def test_a_write_in_flight_after_a_pause_is_no_stop(net, verdict):
    client = net.connect()
    run(net, 8, writing(client))
    wait(net, 20)
    client.stream(True, client.produce_bytes(batch()))
    assert verdict() == []


@pytest.mark.parametrize(
    ('writes', 'silence', 'lines'),
    [
        (7, 19, ['Active: 1 producer (app).']),
        (7, 60, ['Stopped: app: last write at 120 of 180 s; its connection stays open.']),
        (3, 60, []),
        (1, 19, []),
    ],
)
def test_a_producer_that_sends_once_in_20_seconds(net, verdict, writes, silence, lines):
    client = net.connect()
    for number in range(writes):
        net.pause(20000 * (number > 0))
        client.produce(batch())
    wait(net, silence)
    assert verdict() == lines


def test_a_short_silence_is_neither_activity_nor_a_stop(net, verdict):
    client = net.connect()
    for _ in range(60):
        client.produce(batch())
        net.pause(100)
    wait(net, 3)
    assert verdict() == []


@pytest.mark.parametrize(('count', 'start'), [(50, 'Active: 1 producer'), (2, 'Also: app: its rate of records fell')])
def test_a_producer_that_slows_down(net, verdict, count, start):
    client = net.connect()
    run(net, 20, writing(client, 100))
    run(net, 30, writing(client, count))
    [line] = verdict()
    assert line.startswith(start)


def test_a_consumer_that_works_through_what_it_has_fetched_is_active(net, verdict):
    client = net.connect().join(1).fetch(0, HighWatermark=30, Records=batch(30))
    offsets = iter(range(30))
    run(net, 30, client.heartbeat, lambda: commit(client, next(offsets)))
    assert verdict() == ['Active: 1 consumer (app).']


def test_repeating_a_commit_is_no_progress(net, verdict):
    client = net.connect().join(1).fetch(0, HighWatermark=30, Records=batch(30))
    run(net, 16, client.heartbeat, lambda: commit(client, 30))
    assert verdict() == ['Stopped: app: last Fetch at 0 of 15 s; heartbeats go on.']


def test_heartbeats_and_lookups_are_no_activity(net, verdict):
    member, probe = net.connect('member'), net.connect('probe')
    run(net, 10, member.heartbeat, probe.metadata)
    assert verdict() == ['The capture shows no successful write or read of 1 consumer (member).']


@pytest.mark.parametrize(('kind', 'is_consumer'), [('connect', False), ('consumer', True)])
@pytest.mark.parametrize('is_own', [True, False], ids=['in its SyncGroup', 'in the JoinGroup of another member'])
def test_a_member_without_its_join_is_of_the_kind_of_its_group(net, verdict, kind, is_consumer, is_own):
    member = net.connect('member')
    if is_own:
        member.ask('SyncGroup', 5, GroupId='billing', GenerationId=1, MemberId='a', ProtocolType=kind)
        member.answer(Assignment=struct.pack('>hih6siii', 0, 1, 6, b'orders', 1, 0, -1))
    else:
        other = net.connect('other').ask('JoinGroup', 4, GroupId='billing', MemberId='b', ProtocolType=kind)
        other.answer(GenerationId=1, MemberId='b')
    run(net, 10, member.heartbeat)
    assert ('The capture shows no successful write or read of 1 consumer (member).' in verdict()) == is_consumer


@pytest.mark.parametrize(
    ('end', 'committed', 'line'),
    [
        (10, 10, 'Stopped: 1 consumer (app), at 9 of 44 s.'),
        (10, 6, 'Stopped: app: last Fetch at 9 of 44 s; it left its group.'),
        (50, 10, 'Stopped: app: last Fetch at 9 of 44 s; it left its group.'),
    ],
)
def test_a_consumer_has_finished_only_if_nothing_is_left(net, verdict, end, committed, line):
    client = net.connect().join(1)
    run(net, 9, reading(client), client.heartbeat)
    commit(client.fetch(9, HighWatermark=end, Records=batch(1, 9)), committed)
    leave(client).close()
    wait(net, 35)
    assert verdict() == [line]


def test_a_periodic_job_has_finished_although_new_records_wait(net, verdict):
    feed, offsets = net.connect('feed'), iter(range(1000))

    def write():
        feed.stream(True, feed.produce_bytes(batch()))
        feed.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': next(offsets)}]}])

    for number in range(8):
        run(net, 30, write)
        job, end = net.connect('report-cron').join(2 * number + 1).heartbeat(2 * number + 1), 30 * number + 30
        commit(job.fetch(end - 30, HighWatermark=end, Records=batch(30, end - 30)), end)
        leave(job).close()
    run(net, 29, write)
    assert verdict() == [
        'Stopped: Group billing was not seen reading orders-0 for at least 28 s, with a commit lag of at least 29.',
        'Stopped: report-cron: at 240 of 268 s; it had come back at least 7 times after closing its connections.',
        'Active: 1 producer (feed).',
    ]


@pytest.mark.parametrize('is_acknowledged', [True, False])
def test_a_producer_has_finished_only_if_everything_is_acknowledged(net, verdict, is_acknowledged):
    client = net.connect()
    run(net, 8, writing(client))
    if not is_acknowledged:
        client.stream(True, client.produce_bytes(batch()))
    client.close()
    wait(net, 15)
    assert verdict()[0].startswith('Stopped: 1 producer (app)' if is_acknowledged else 'Stopped: app: last write at 7')


@pytest.mark.parametrize('sign', ['error', 'reset'])
def test_a_client_may_go_on_at_another_broker(net, verdict, sign):
    client = net.connect()
    run(net, 10, writing(client))
    if sign == 'error':
        client.produce(batch(), error=NOT_LEADER)
    else:
        client.metadata([('10.0.0.2', 9092), ('10.0.0.3', 9092)]).control(False, RST)
    wait(net, 30)
    assert verdict()[-1] == 'The capture does not show how 1 producer (app) went on.'


def test_writes_do_not_hide_that_the_same_client_has_stopped_reading(net, verdict):
    writer, reader = net.connect(), net.connect()
    run(net, 10, writing(writer), polling(reader))
    run(net, 21, writing(writer))
    assert verdict() == ['Stopped: app: last Fetch at 9 of 30 s; other requests go on.', 'Active: 1 producer (app).']


def test_a_response_from_before_the_capture_is_not_another_client(net, verdict):
    client = net.connect(late=True)
    client.request_bytes('Fetch', 11)
    client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'HighWatermark': 1, 'Records': batch()}]}])
    run(net, 20, lambda: client.fetch(1, HighWatermark=1), client.heartbeat)
    assert [line for line in verdict() if line.startswith(('Also', 'Stopped', 'Active'))] == [
        'Also: 1 consumer (app) kept fetching, but the captured responses have no record in the last 19 s.'
    ]


def test_a_producer_of_old_records_is_not_just_active(net, verdict):
    client, seconds = net.connect(), iter(range(10))

    def write():
        stamp = START_MS + 1000 * (next(seconds) - 25)
        record = kafkarecords.record(0, None, b'v')
        client.produce(kafkarecords.batch([record], base_timestamp=stamp, max_timestamp=stamp))

    run(net, 10, write)
    assert verdict() == ['Also: app: its newest record was 25 s old when it was sent.']


def test_many_clients_are_folded_and_can_be_selected(net, verdict):
    clients = [net.connect(f'app-{number}') for number in range(200)]
    run(net, 7, *map(polling, clients))
    wait(net, 30)
    lines = verdict()
    assert [line.split(': ')[1] for line in lines[:5]] == [f'app-{number}' for number in range(5)]
    assert lines[5:] == ['Stopped: also 195 consumers (app-5, app-6, app-7 and 192 more).']
    assert [line.split(': ')[1] for line in verdict('-zkafka,select,client=app-77')] == ['app-77']


def test_a_broker_is_active_while_any_of_its_clients_is(net, verdict):
    fetcher, lifecycle = net.connect('broker-1-fetcher-0'), net.connect('1')
    run(net, 5, lambda: fetcher.fetch(0, request={'ReplicaId': 1}))
    run(net, 30, lambda: lifecycle.ask('BrokerHeartbeat', 0, BrokerId=1).answer())
    assert verdict() == ['Active: 1 broker (Broker 1).']


def test_admin_clients_and_occasional_writers_get_no_line(net, verdict):
    feed, status, admin = net.connect('feed'), net.connect('status'), net.connect('admin')
    run(net, 2, writing(status))
    run(net, 10, writing(feed), lambda: admin.ask('DescribeGroups', 0, Groups=['billing']).answer())
    admin.close()
    run(net, 30, writing(feed))
    assert verdict() == ['Active: 1 producer (feed).']


@pytest.mark.parametrize(('interval', 'is_named'), [(1, False), (3, True)])
def test_a_successor_must_keep_half_of_the_pace(net, verdict, interval, is_named):
    run(net, 20, writing(net.connect('old')))
    new = net.connect('new')
    for _ in range(30 // interval):
        new.produce(batch())
        net.pause(1000 * interval)
    stopped = [line.split(': ')[1] for line in verdict() if line.startswith('Stopped')]
    assert stopped == ['old'] * is_named


@pytest.mark.parametrize('interval', [1, 10])
def test_neither_a_peer_nor_an_occasional_writer_takes_over_from_a_producer_that_hangs(net, verdict, interval):
    hung, peer = net.connect('hung'), net.connect('peer')
    for number in range(30):
        peer.produce(batch())
        if number < 10:
            hung.produce(batch())
        if number == 15 and interval == 1:
            net.connect('tool').produce(batch()).close()
        net.pause(1000 * interval)
    stopped, active = verdict()
    assert stopped.startswith(f'Stopped: hung: last write at {9 * interval} of')
    assert active == 'Active: 1 producer (peer).'


def test_a_peer_does_not_hide_a_producer_that_keeps_restarting(net, verdict):
    peer = net.connect('peer')
    for _ in range(4):
        net.connect('relay').produce(batch()).close()
        run(net, 6, writing(peer))
    assert verdict()[0] == 'Also: relay: it had come back at least 3 times after closing its connections.'


def test_every_group_that_is_gone_is_named_first(net, verdict):
    feed, offsets = net.connect('feed'), iter(range(1, 1000))

    def write():
        feed.stream(True, feed.produce_bytes(batch()))
        feed.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': next(offsets)}]}])

    groups = [f'sink-{number}' for number in range(7)]
    for group in groups:
        member, names = net.connect(f'{group}-task'), {'GroupId': group, 'MemberId': 'a'}
        member.ask('Heartbeat', 2, GenerationId=1, **names).answer().fetch(0, HighWatermark=1, Records=batch())
        topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 1}]}]
        member.ask('OffsetCommit', 7, GenerationIdOrMemberEpoch=1, Topics=topics, **names)
        member.answer(Topics=[{'Name': 'orders', 'Partitions': [{}]}])
        member.ask('LeaveGroup', 1, **names).answer().close()
    run(net, 60, write)
    lines = verdict()
    assert all(line.startswith('Stopped: Group sink-') and 'commit lag of at least 60' in line for line in lines[:5])
    assert lines[5].startswith('Stopped: records also pile up for the groups sink-')
    assert sorted(re.findall(r'sink-\d', ' '.join(lines[:6]))) == groups
