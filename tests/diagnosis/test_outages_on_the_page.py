"""The page and the table of clients take no missing evidence for evidence, and say what they have counted.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import kafkatest
from client_steps import run, wait, writing
from kafkatraffic import RST, batch
from scenes import (
    NO_COORDINATOR,
    NOT_COORDINATOR,
    NOT_ENOUGH_REPLICAS,
    OTHER_CLUSTER,
    STORAGE_ERROR,
    Scene,
    lose_the_broker,
)


@pytest.fixture
def net(tmp_path):
    return Scene(tmp_path)


@pytest.mark.parametrize('has_metadata', [True, False])
def test_a_host_that_is_refused_until_the_end_has_an_error(net, has_metadata):
    lose_the_broker(net, has_metadata)
    first = net.lines('findings')[0]
    assert (first['cause'], first['severity'], first['outcome']) == ('broker_down', 'error', 'failed')
    assert first['harm'].startswith('10.0.0.1 could not connect to 10.0.0.2:9092 for 29 s')
    assert 'Active: 1 producer (bystander).' in net.page()


def test_a_client_that_goes_on_at_another_broker_has_no_error(net):
    first, second = (
        net.connect('door').metadata([('10.0.0.2', 9092), ('10.0.0.3', 9092)]),
        net.connect('door', '10.0.0.3'),
    )
    run(net, 10, writing(first))
    first.close(by_client=False)
    run(net, 30, net.refuse, writing(second))
    assert 'error' not in [finding['severity'] for finding in net.lines('findings')]


def test_a_producer_that_is_refused_after_its_last_write_has_not_finished(net):
    lose_the_broker(net, by_client=True)
    page = net.page()
    assert 'Stopped: 1 ' not in page
    assert 'Stopped: door: last write at 9 of 39 s; later connections from its host failed.' in page
    assert page.startswith('ERROR')


@pytest.mark.parametrize('seconds', [2, 20])
def test_a_job_that_ended_before_the_outage_of_another_client_has_finished(net, seconds):
    job, door = net.connect('job'), net.connect('door').metadata()
    run(net, 8, writing(job), writing(door))
    job.close()
    run(net, seconds, writing(door))
    door.close(by_client=False)
    run(net, 20, net.refuse)
    assert f'Stopped: 1 producer (job), at 8 of {27 + seconds} s.' in net.page()


def test_a_lone_broker_that_stops_is_not_said_to_have_crashed(net):
    lose_the_broker(net)
    page = net.page()
    assert 'To learn why it stopped' in page
    assert not any(words in page for words in ('controlled shutdown', 'OOM', 'crash', 'another broker'))


def test_a_storage_error_before_the_outage_leads_to_the_disks(net):
    lose_the_broker(net, error=STORAGE_ERROR)
    first = net.lines('findings')[0]
    assert first['summary'].endswith('is down, after one of its log directories has failed')
    assert 'KAFKA_STORAGE_ERROR in frame' in first['evidence']
    assert first['advice'].startswith('Check the disks')


def test_an_idle_close_affects_only_the_role_of_its_connection(net):
    writer, reader = net.connect().metadata().produce(batch()), net.connect()
    offsets = iter(range(100))

    def read():
        offset = next(offsets)
        reader.fetch(offset, HighWatermark=offset + 1, Records=batch(1, offset))

    run(net, 15, read)
    writer.close(by_client=False)
    run(net, 10, read)
    page = net.page()
    assert 'Also: brokers closed idle connections of 1 producer (app). Active: 1 consumer (app).' in page
    assert 'Stopped: 1 ' not in page and 'went on' not in page


def test_a_missing_coordinator_is_no_failure_to_join(net):
    client = net.connect()
    run(net, 20, lambda: client.ask('FindCoordinator', 2, Key='billing').answer(ErrorCode=NO_COORDINATOR))
    assert 'app (10.0.0.1) could not find the coordinator of the group billing for 19 s' in net.page()


def get_stuck(net, others):
    """Partition 0 never passes offset 29. For 40 s, it is fetched every 8 s, and partition 1 as `others` says."""
    client = net.connect().join(1, partitions=(0, 1))
    for number in range(6):
        client.fetch(29, HighWatermark=40, Records=batch(11, 29))
        if others:
            offset = 29 + 5 * number * (others == 'advances')
            records = batch(5, offset) if others != 'is idle' else b''
            client.fetch(offset, PartitionIndex=1, HighWatermark=offset + 5 * bool(records), Records=records)
        run(net, 8 * (number < 5), client.heartbeat)
    return net.lines('findings')[0]


@pytest.mark.parametrize(
    ('others', 'skips'), [(None, False), ('advances', True), ('is stuck', False), ('is idle', False)]
)
def test_skipping_a_record_is_advised_only_if_other_records_are_processed(net, others, skips):
    found = get_stuck(net, others)
    assert found['cause'] == 'stuck_offset'
    assert ('--to-offset' in found['advice']) == skips
    assert ('2 partitions are stuck' in found['summary']) == (others == 'is stuck')


def test_a_stuck_consumer_is_stuck_between_its_fetches_too(net):
    found = get_stuck(net, 'is stuck')
    assert 'Another is orders-1 at offset 29' in found['evidence']
    assert round(found['harm_ms'] / 1000) == 40  # from the first delivery to the fifth return
    row = net.row('app')
    assert (row['records'], row['repeated_records'], row['lag']) == (6 * 16, 5 * 16, 16)
    assert row['last_progress'].startswith('2023-11-14T22:13:20.')


def test_a_consumer_that_gets_past_the_offset_has_recovered(net):
    client = net.connect().join(1)
    run(net, 20, lambda: client.fetch(29, HighWatermark=30, Records=batch(1, 29)), client.heartbeat)
    client.commit(30)
    assert net.lines('findings')[0]['outcome'] == 'recovered'


def test_a_consumer_that_never_joins_has_a_commit_lag(net):
    client = net.connect('printshop').fetch(0, HighWatermark=10, Records=batch(10)).commit(10)
    client.fetch(10, HighWatermark=19, Records=batch(9, 10))
    assert (net.row('printshop')['lag'], net.row('printshop')['commit_lag']) == (0, 9)


def test_records_without_an_acknowledgment_are_marked(net):
    client = net.connect().produce(batch(5)).produce(batch(2), error=NOT_ENOUGH_REPLICAS)
    client.stream(True, client.produce_bytes(batch(1)))
    assert net.row('app')['unacknowledged_records'] == 2  # the last one is in flight
    client.control(False, RST)
    assert (net.row('app')['records'], net.row('app')['unacknowledged_records']) == (8, 3)
    assert ' 8* ' in net.output('clients') and '3 not acknowledged' in net.output('clients')


def test_the_traffic_of_a_monitor_is_counted(net):
    size = 0
    for _ in range(3):
        monitor = net.connect('heron').metadata(leaders=[1] * 500).metadata()
        size += monitor.next[True] - 1000 + monitor.next[False] - 5000
        monitor.close()
    net.connect().close()
    [row] = net.lines('clients,json')
    assert (row['client_id'], row['requests'], row['connections'], row['total_bytes']) == ('heron', 6, 3, size)
    assert f'no Produce or Fetch request; 6 requests, 3 connections, {round(size / 1000)} kB' in net.page()


def test_the_filter_of_many_connections_has_only_those_of_the_client(net):
    net.connect().metadata()
    net.CLIENT = bytes((10, 0, 0, 42))
    first = len(net.frames) + 1
    run(net, 30, lambda: net.connect().client_hello('kafka.test').close(by_client=False))
    found = net.lines('findings')[0]
    assert found['cause'] == 'tls_on_plaintext'
    frames = kafkatest.tshark('-r', str(net.path), '-Y', found['filter'], '-Tfields', '-eframe.number').split()
    assert list(map(int, frames)) == list(range(first, len(net.frames) + 1))


def test_a_capture_from_the_middle_takes_one_line_and_leads_to_the_story(net):
    topics = [{'TopicId': bytes(range(16)), 'Partitions': [{}]}]
    net.connect(late=True).ask('Fetch', 13, Topics=topics).answer()
    assert net.output('diagnosis').splitlines()[-4:] == [
        'The capture begins in the middle, so earlier logins, assignments and timeouts are not known. '
        'No name is known for 1 topic ID in writes or reads: see --topic-names (the preference kafka.topic_names).',
        '',
        'Many faults have no rule. To list the clients, and then see what each one did:',
        '  kafkashark story FILE',
    ]


def test_a_short_capture_has_decimals(net):
    client = net.connect()
    net.pause(96)
    client.produce(batch())
    net.pause(299)
    wait(net, 0)
    assert ' 0.10 of 0.40 s ' in net.page()


THREE = [('10.0.0.2', 9092), ('10.0.0.3', 9092), ('10.0.0.4', 9092)]


def severities(net):
    return {finding['severity'] for finding in net.lines('findings')}


@pytest.mark.parametrize('has_bystander', [True, False])
def test_the_outage_of_all_brokers_is_an_error(net, has_bystander):
    doors = [net.connect('door', host).metadata(THREE) for host, _ in THREE]
    others = [writing(net.connect('bystander', OTHER_CLUSTER))] * has_bystander
    run(net, 10, *map(writing, doors), *others)
    for door in doors:
        door.close(by_client=False)
    run(net, 30, lambda: [net.refuse(host) for host, _ in THREE], *others)
    assert 'error' in severities(net)


def test_an_idle_producer_is_not_harmed_by_the_restart_of_one_broker(net):
    rare, neighbor = net.connect('rare').metadata(THREE).produce(batch()), net.connect('neighbor', '10.0.0.3')
    run(net, 10, writing(neighbor))
    rare.close(by_client=False)
    run(net, 15, net.refuse, writing(neighbor))
    assert 'error' not in severities(net)


def test_a_job_between_two_outages_has_finished(net):
    net.connect('door').metadata()
    run(net, 2, net.refuse)
    job = net.connect('job')
    run(net, 8, writing(job))
    job.close()
    wait(net, 60)
    run(net, 2, net.refuse)
    assert 'Stopped: 1 producer (job)' in net.page()


def test_records_before_a_seek_are_not_repeated_ones(net):
    client = net.connect()
    for offset in 1000, 0, 10, 20:
        net.pause(1000)
        client.fetch(offset, HighWatermark=1010, Records=batch(10, offset))
    row = net.row('app')
    assert (row['repeated_records'], row['last_progress'][14:19]) == (0, '13:24')


@pytest.mark.parametrize('commits_first', [True, False])
def test_a_commit_outside_a_group_does_not_take_the_fetches_of_a_member(net, commits_first):
    def commit_elsewhere():
        topics = [{'Name': 'audit', 'Partitions': [{'CommittedOffset': 1}]}]
        net.connect().ask('OffsetCommit', 7, GroupId='other', Topics=topics).answer()

    member = net.connect()
    for step in [commit_elsewhere, member.heartbeat][:: 1 if commits_first else -1]:
        step()
    member.fetch(0, HighWatermark=10, Records=batch(10)).commit(4)
    assert net.row('app')['commit_lag'] == 6


def test_a_storage_error_long_before_the_outage_is_not_blamed(net):
    net.connect('door').produce(batch(), error=STORAGE_ERROR)
    lose_the_broker(net)
    assert net.lines('findings')[0]['summary'].endswith('is down')


def test_a_consumer_that_has_just_received_its_first_record_owes_no_commit(net):
    client = net.connect().join(1)
    run(net, 30, client.heartbeat, lambda: client.fetch(0, HighWatermark=0))
    client.fetch(0, HighWatermark=1, Records=batch())
    assert 'no commit' not in net.page()


def test_the_metadata_of_another_cluster_does_not_make_a_broker_the_only_one(net):
    net.connect('bystander', OTHER_CLUSTER).metadata([(OTHER_CLUSTER, 9092)])
    lose_the_broker(net, has_metadata=False)
    assert 'It is the only broker' not in net.page()


def test_a_graceful_shutdown_of_the_only_broker_is_the_cause_of_its_outage(net):
    door = net.connect('door').metadata()
    run(net, 5, writing(door))
    door.ask('Heartbeat', 2, GroupId='billing', MemberId='a').answer(ErrorCode=NOT_COORDINATOR).close(by_client=False)
    run(net, 30, net.refuse)
    assert net.page().startswith('ERROR Broker 1 (10.0.0.2:9092) shuts down gracefully')


def test_records_that_are_fetched_ahead_of_a_stuck_offset_are_no_progress(net):
    client = net.connect().join(1)
    for end in range(30, 50):
        client.fetch(29, HighWatermark=end, Records=batch(end - 29, 29))
        client.fetch(end, HighWatermark=end + 1, Records=batch(1, end))
        net.pause(996)
    assert net.row('app')['last_progress'].startswith('2023-11-14T22:13:21.')


def test_records_of_a_recreated_topic_are_not_repeated_ones(net):
    client = net.connect()
    for topic_id in b'a' * 16, b'b' * 16:
        net.pause(1000)
        client.ask('Metadata', 12).answer(Topics=[{'TopicId': topic_id, 'Name': 'orders'}])
        client.ask('Fetch', 13, Topics=[{'TopicId': topic_id, 'Partitions': [{}]}])
        client.answer(Responses=[{'TopicId': topic_id, 'Partitions': [{'HighWatermark': 10, 'Records': batch(10)}]}])
    row = net.row('app')
    assert (row['records'], row['repeated_records'], row['last_progress'][14:19]) == (20, 0, '13:22')


@pytest.mark.parametrize(
    ('sees_coordinator', 'ends', 'line'),
    [
        (True, False, 'its transaction was not seen to end'),
        (True, True, 'Stopped: 1 producer (app)'),
        (False, False, 'Stopped: 1 producer (app)'),
    ],
)
def test_a_producer_that_leaves_within_a_transaction_has_not_finished(net, sees_coordinator, ends, line):
    client = net.connect()
    if sees_coordinator:
        client.ask('InitProducerId', 1, TransactionalId='tx').answer()
    data = [{'Name': 'orders', 'PartitionData': [{'Records': batch()}]}]
    for _ in range(8):
        net.pause(1000)
        client.ask('Produce', 7, TransactionalId='tx', Acks=-1, TopicData=data)
        client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{}]}])
    if ends:
        client.ask('EndTxn', 1, TransactionalId='tx', Committed=True).answer()
    client.close()
    wait(net, 10)
    assert line in net.page()


def test_a_capture_of_log_files_gets_no_advice_on_capturing():
    path = f'{kafkatest.ROOT}/tests/compatibility/stored/0.1.0/log.pcapng'
    finding = json.loads(kafkatest.tshark('-qr', path, '-zkafka,findings').partition('\n')[0])
    assert (finding['cause'], '-z expert' in finding['advice']) == ('no_kafka', True)
