"""Consumers that do the same again and again, and members without partitions.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

import pytest

import replaying
from kafkatraffic import ACK, RST, Traffic, batch

FENCED_INSTANCE_ID, REBALANCE_IN_PROGRESS = 82, 27
MEMBER = {'GroupId': 'billing', 'MemberId': 'a'}


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def alarms(net, tmp_path):
    """Returns the warnings and errors of some causes in the traffic so far."""

    def select(*causes, options=()):
        net.write(tmp_path / 'traffic.pcap', 262144)
        found = replaying.findings(tmp_path / 'traffic.pcap', *options)
        return [one for one in found if one['cause'] in causes and one['severity'] != 'note']

    return select


def commit(client, offset):
    topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': offset}]}]
    client.ask('OffsetCommit', 7, GenerationIdOrMemberEpoch=1, Topics=topics, **MEMBER)
    client.answer(Topics=[{'Name': 'orders', 'Partitions': [{}]}])


def run_job(net, first, end, committed=None, name='job', has_group=True):
    """A process reads from `first` to `end`, and exits."""
    client = net.connect(name)
    if has_group:
        client.heartbeat()
    client.fetch(first, HighWatermark=end, Records=batch(end - first, first))
    if committed is not None:
        commit(client, committed)
    client.close()
    net.pause(6000)


@pytest.mark.parametrize(('runs', 'count'), [(2, 0), (3, 1)])
def test_members_take_turns_at_one_offset(net, alarms, runs, count):
    for i in range(runs):
        run_job(net, 7, 20, name=f'pod-{i}')
    assert [one['group'] for one in alarms('stuck_offset')] == ['billing'] * count


def test_the_harm_of_a_loop_names_its_offset_and_partition(net, alarms):
    for _ in range(5):
        run_job(net, 7, 20)
    [stuck] = alarms('stuck_offset')
    assert 'could not get past offset 7 of orders-0' in stuck['harm']


def test_a_commit_beyond_the_offset_ends_the_loop(net, alarms):
    for committed in (None, None, 20):
        run_job(net, 7, 20, committed)
    assert alarms('stuck_offset', 'no_progress') == []


def test_a_reader_without_a_group_may_start_over(net, alarms):
    for _ in range(6):
        run_job(net, 0, 20, has_group=False)
    assert alarms('stuck_offset', 'no_progress') == []


def test_groups_with_one_client_id_each_read_once(net, alarms):
    for i in range(6):
        client = net.connect().ask('Heartbeat', 2, GroupId=f'group-{i}', GenerationId=1, MemberId='a').answer()
        client.fetch(0, HighWatermark=20, Records=batch(20)).close()
        net.pause(6000)
    assert alarms('stuck_offset', 'no_progress') == []


@pytest.mark.parametrize('written', [0, 5])
def test_committing_the_last_offset_is_no_poison_record(net, alarms, written):
    first, end = 0, 10
    for _ in range(6):
        run_job(net, first, end, end - 1)
        first, end = end - 1, end + written
    [found] = alarms('stuck_offset', 'no_progress')
    assert (found['severity'], found['group']) == ('warning', 'billing')
    assert 'instead of the next one' in found['summary']
    assert '--to-offset' not in found['advice']


@pytest.mark.parametrize('abandons', [True, False])
def test_an_abandoned_fetch_needs_smaller_responses(net, alarms, abandons):
    client = net.connect().metadata().ask('Fetch', 11, MaxWaitMs=500, MinBytes=1)
    partition = {'HighWatermark': 40, 'Records': batch(40, size=50)}
    response = client.response_bytes(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])
    for start in range(0, 1500, 100):
        client.send(False, response[start : start + 100])
        client.control(True)
        net.pause(2000)
    if abandons:
        client.control(True, RST | ACK)
    else:
        client.send(False, response[1500:])
    [found] = alarms('slow')
    assert ('Lower fetch.max.bytes' in found['advice']) == abandons
    assert ('buffer.bytes' in found['advice']) != abandons


def test_a_broker_that_delivers_nothing_is_the_place_to_look(net, alarms):
    client = net.connect()
    for _ in range(30):
        client.fetch(5, HighWatermark=1000)
        net.pause(500)
    [found] = alarms('no_progress')
    assert 'remote.fetch.max.wait.ms' in found['advice']
    assert 'thread dump' not in found['advice']


def test_the_page_has_abandoned_responses_beside_the_stall_that_they_cause(net, tmp_path):
    member = net.connect().join(1).fetch(0, HighWatermark=1, Records=batch())
    for _ in range(5):
        client = net.connect().ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{'FetchOffset': 1}]}])
        partition = {'HighWatermark': 41, 'Records': batch(40, 1, size=50)}
        response = client.response_bytes(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])
        for start in range(0, 1500, 100):
            client.send(False, response[start : start + 100])
            client.control(True)
            member.heartbeat()
            net.pause(2000)
        client.control(True, RST | ACK)
    net.write(tmp_path / 'traffic.pcap', 262144)
    page = ' '.join(replaying.page(tmp_path / 'traffic.pcap').split())
    assert 'got no whole Fetch response' in page
    assert 'abandons a Fetch response' in page


@pytest.mark.parametrize(
    ('joins', 'pause', 'between', 'count'),
    [
        (12, 1000, None, 1),
        (5, 1000, None, 0),
        (12, 9000, None, 0),
        (12, 1000, lambda client: commit(client, 5), 0),
        (12, 1000, lambda client: client.heartbeat(error=REBALANCE_IN_PROGRESS), 0),
    ],
)
def test_a_worker_joins_again_and_again(net, alarms, joins, pause, between, count):
    client = net.connect('worker')
    for _ in range(joins):
        client.ask('JoinGroup', 7, ProtocolType='connect', **MEMBER)
        client.answer(GenerationId=1, MemberId='a', ProtocolType='connect')
        if between:
            between(client)
        net.pause(pause)
    found = alarms('rebalance_storm', 'no_progress')
    assert ['config.storage.topic' in one['advice'] for one in found] == [True] * count
    assert len(alarms('no_progress', options=['-okafka.find_causes:FALSE'])) == count


def assignment(topics):
    """Partition 0 of each topic."""
    entries = b''.join(struct.pack('>h1sii', 1, topic.encode(), 1, 0) for topic in topics)
    return struct.pack('>hi', 0, len(topics)) + entries + struct.pack('>i', -1)


@pytest.mark.parametrize(
    ('shares', 'leads', 'evidence', 'advice'),
    [
        ([''], True, 'It is the only member, so the subscription or pattern probably matches no topic', 'whole name'),
        (['', 'x', 'y'], True, 'more members than partitions: 3 and 2', 'run fewer members'),
        (['', 'uvwxyz', ''], True, 'the range assignor gives all 6 partitions to 1 of the 3 members', 'round-robin'),
        (['', 'x'], False, 'Other members may have all partitions', '--describe'),
    ],
)
def test_why_a_member_has_no_partitions(net, alarms, shares, leads, evidence, advice):
    plan = [{'MemberId': name, 'Assignment': assignment(share)} for name, share in zip('abc', shares, strict=False)]
    client = net.connect().ask('JoinGroup', 4, ProtocolType='consumer', **MEMBER)
    client.answer(GenerationId=1, MemberId='a', ProtocolName='range')
    client.ask('SyncGroup', 2, GenerationId=1, Assignments=plan * leads, **MEMBER).answer(Assignment=assignment(''))
    net.pause(6000)
    client.heartbeat()
    [found] = alarms('idle_consumers')
    assert evidence in found['evidence']
    assert advice in found['advice']
    assert 'sticky' not in found['advice']  # librdkafka cannot offer it together with range
    assert ('fewer members' in found['advice']) == ('more members' in evidence)


def test_a_pattern_must_match_the_whole_name(net, alarms):
    client = net.connect()
    for epoch, pattern in [(0, '^orders'), (1, None), (1, None), (1, None)]:
        client.ask('ConsumerGroupHeartbeat', 1, MemberEpoch=epoch, SubscribedTopicRegex=pattern, **MEMBER)
        client.answer(MemberId='a', MemberEpoch=1, Assignment={'TopicPartitions': []})
        net.pause(5000)
    [found] = alarms('idle_consumers')
    assert '"^orders" probably matches no topic' in found['evidence']
    assert 'whole name' in found['advice']


def test_a_duplicate_instance_id_is_one_entry(net, tmp_path):
    static = {'GroupInstanceId': 'worker-0', **MEMBER}
    net.connect('first').ask('SyncGroup', 3, GenerationId=1, **static).answer(ErrorCode=FENCED_INSTANCE_ID)
    net.pause(20000)
    net.connect('second').ask('Heartbeat', 3, GenerationId=1, **static).answer(ErrorCode=FENCED_INSTANCE_ID)
    page = net.run(tmp_path, '-qzkafka,diagnosis')
    assert page.count('(fenced)') == 1
    assert 'Clients:   first (10.0.0.1), second (10.0.0.1)\n' in page


def test_truncated_commits_and_joins_do_not_turn_a_periodic_job_into_a_loop(net, tmp_path):
    """It commits the offset of its last record, in the part of the request that is cut off."""
    for run in range(7):
        client = net.connect('job').ask('JoinGroup', 4, ProtocolType='consumer', **MEMBER)
        members = [{'MemberId': 'a', 'Metadata': bytes(300)}]
        client.answer(GenerationId=2 * run + 1, MemberId='a', ProtocolName='r' * 200, Members=members)
        client.ask('SyncGroup', 2, GenerationId=2 * run + 1, **MEMBER).answer()
        client.fetch(4, HighWatermark=5, Records=batch(1, 4))
        partitions = [{'PartitionIndex': 19 - i, 'CommittedOffset': 4} for i in range(20)]
        client.ask('OffsetCommit', 7, Topics=[{'Name': 'orders', 'Partitions': partitions}], **MEMBER)
        client.answer(Topics=[{'Name': 'orders', 'Partitions': [{'PartitionIndex': 19 - i} for i in range(20)]}])
        client.ask('LeaveGroup', 1, **MEMBER).answer().close()
        net.pause(6000)
    net.write(tmp_path / 'traffic.pcap', 230)
    found = replaying.findings(tmp_path / 'traffic.pcap')
    assert [one['cause'] for one in found if one['severity'] != 'note'] == ['snaplen']
