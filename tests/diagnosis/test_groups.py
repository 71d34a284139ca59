"""Groups: rebalances, where they resume reading, the newer protocols, and advice that fits them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import replaying
from kafkatraffic import Traffic, batch
from scenarios import scenario

TOPIC_ID = b'x' * 16
READ_COMMITTED = {'IsolationLevel': 1}


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def found(net, tmp_path):
    """Returns the findings of a cause in the traffic so far."""

    def select(cause):
        net.write(tmp_path / 'traffic.pcap', 262144)
        return [finding for finding in replaying.findings(tmp_path / 'traffic.pcap') if finding['cause'] == cause]

    return select


def beat(client, epoch, new_epoch=None, partitions=None, member='m', **request):
    """A heartbeat of KIP-848."""
    client.ask('ConsumerGroupHeartbeat', 1, GroupId='billing', MemberId=member, MemberEpoch=epoch, **request)
    topics = [{'TopicId': TOPIC_ID, 'Partitions': partitions}] if partitions else []
    assignment = None if partitions is None else {'TopicPartitions': topics}
    return client.answer(MemberId=member, MemberEpoch=new_epoch or epoch, Assignment=assignment)


@scenario('3 members of billing were replaced', 'at least 6 times', 'in 25 s')
def rolling_deploy(net, faulty):
    client = net.connect()
    lists = 'abcd abcdx acdx acdxy adxy adxyz axyz' if faulty else 'abcd abcdx abcd abcdy abcd abcdz abcd abcdw'
    for generation, members in enumerate(lists.split(), 1):  # else each newcomer fails
        client.join(generation, members)
        net.pause(5000)


def test_a_deploy_shows_its_size_and_its_filter_only_the_group(net, tmp_path):
    net.connect().produce(batch())
    rolling_deploy(net, True)
    net.write(tmp_path / 'deploy.pcap')
    [note] = [line for line in replaying.page(tmp_path / 'deploy.pcap').splitlines() if 'rolling_deploy' in line]
    assert 'at least 3 members of billing were replaced' in note
    assert '...' not in note
    [deploy] = [one for one in replaying.findings(tmp_path / 'deploy.pcap') if one['cause'] == 'rolling_deploy']
    shown = net.run(tmp_path, '-Y', deploy['filter'], '-Tfields', '-eframe.number', '-ekafka.api_key').split()
    assert set(deploy['frames']) <= set(map(int, shown[::2]))
    assert set(shown[1::2]) == {'11', '14'}


@pytest.mark.parametrize(('leavers', 'cause'), [('bcde', 'rolling_deploy'), ('bwxy', 'rebalance_storm')])
def test_who_leaves_tells_a_deploy_from_a_storm(net, found, leavers, cause):
    members = {name: beat(net.connect(), 5, member=name) for name in 'bcde'}
    for step, (old, new) in enumerate(zip(leavers, 'wxyz', strict=True)):
        beat(members[old], -1, member=old).close()
        members[new] = beat(net.connect(), 0, 6 + 2 * step, [0], member=new)
        beat(members[new], 6 + 2 * step, 7 + 2 * step, member=new)
        net.pause(5000)
    assert [name for name in ('rolling_deploy', 'rebalance_storm') if found(name)] == [cause]


@pytest.mark.parametrize(('members', 'rebalances', 'phrase'), [('a', 6, 'same members'), ('', 12, 'not known')])
def test_rebalances_without_a_visible_reason_are_a_storm(net, found, members, rebalances, phrase):
    client = net.connect()
    for generation in range(1, rebalances + 1):
        assert generation != rebalances - 2 or not found('rebalance_storm')
        client.join(generation, members)
    assert phrase in found('rebalance_storm')[0]['evidence']


@pytest.mark.parametrize('revokes', [False, True])
def test_new_epochs_are_a_storm_only_if_partitions_are_revoked(net, found, revokes):
    client = net.connect()
    for epoch in range(1, 16):
        beat(client, epoch, epoch + 1, list(range(1 + epoch % 2 if revokes else epoch)))
    assert bool(found('rebalance_storm')) == revokes


@pytest.mark.parametrize(('seconds', 'count'), [(4, 0), (11, 1)])
def test_a_poll_timeout_by_heartbeat(net, found, seconds, count):
    client = beat(net.connect(), 0, 1, [0], RebalanceTimeoutMs=10000)
    net.pause(seconds * 1000)
    beat(beat(client, -1), 0, 3, [0], RebalanceTimeoutMs=10000)
    assert len(found('poll_timeout')) == count


@pytest.mark.parametrize(('seconds', 'count'), [(4, 0), (11, 1)])
def test_the_timeout_in_a_rejoin_explains_the_leave_before_it(net, found, seconds, count):
    client = beat(net.connect(late=True), 1)
    net.pause(seconds * 1000)
    beat(beat(client, -1), 0, 3, [0], RebalanceTimeoutMs=10000)
    assert len(found('poll_timeout')) == count


def test_idleness_is_measured_in_heartbeat_intervals(net, found):
    client = beat(net.connect(), 0, 1, [])
    for _ in range(3):
        assert not found('idle_consumers')
        net.pause(15000)
        beat(client, 1)
    advice = found('idle_consumers')[0]['advice']
    assert 'group.remote.assignor' in advice
    assert 'partition.assignment.strategy' not in advice
    assert 'auto.offset.reset=latest can skip' in advice


@pytest.mark.parametrize(('kind', 'version'), [('Consumer', 1), ('Share', 1), ('Streams', 0)])
def test_the_session_timeout_is_that_of_the_protocol(net, found, kind, version):
    client = net.connect()
    for error in 0, 25:
        client.ask(kind + 'GroupHeartbeat', version, GroupId='billing', MemberId='m', MemberEpoch=1)
        client.answer(ErrorCode=error, MemberEpoch=1)
        net.pause(50000)
    advice = found('session_timeout')[0]['advice']
    assert f'raise group.{kind.lower()}.max.session.timeout.ms' in advice
    assert ' session.timeout.ms' not in advice


def test_a_silent_static_member_may_have_stopped_polling(net, found):
    client = net.connect()
    for error in 0, 25:
        client.ask('Heartbeat', 3, GroupId='billing', GenerationId=1, GroupInstanceId='pod-1').answer(ErrorCode=error)
        net.pause(50000)
    assert 'max.poll.interval.ms' in found('session_timeout')[0]['advice']


@pytest.mark.parametrize('acknowledges', [False, True])
def test_acknowledging_without_a_wait_is_no_busy_loop(net, found, acknowledges):
    client = net.connect()
    partition = {'AcknowledgementBatches': [{'FirstOffset': 3}] * acknowledges}
    for _ in range(60):
        client.ask('ShareFetch', 1, Topics=[{'TopicId': TOPIC_ID, 'Partitions': [partition]}]).answer()
    assert bool(found('fetch_busy_loop')) != acknowledges


def test_internal_topics_that_stay_missing(net, found):
    client = net.connect()
    for _ in range(3):
        assert not found('streams_not_ready')
        client.ask('StreamsGroupHeartbeat', 0, GroupId='billing').answer(Status=[{'StatusCode': 3}])
        net.pause(20000)
    assert 'permission' in found('streams_not_ready')[0]['advice']


@pytest.mark.parametrize('is_held', [False, True])
def test_lag_ends_at_the_last_stable_offset(net, found, is_held):
    client = net.connect()
    for i in range(6):
        end = 500 * (i + 1)
        stable = 10 * (i + 1) if is_held else end
        client.fetch(10 * i, 500, READ_COMMITTED, HighWatermark=end, LastStableOffset=stable, Records=batch(10, 10 * i))
        net.pause(3000)
    assert bool(found('growing_lag')) != is_held


@pytest.mark.parametrize(('group', 'argument'), [('billing', 'billing'), ('a; reboot', 'GROUP'), ('--all', 'GROUP')])
def test_the_reset_command_moves_one_partition(net, found, group, argument):
    client = net.connect().ask('Heartbeat', 2, GroupId=group, GenerationId=1, MemberId='a').answer()
    for _ in range(6):
        client.fetch(7, PartitionIndex=3, HighWatermark=20, Records=batch(20))
        net.pause(500)
    assert f'--group {argument} --reset-offsets --topic orders:3 --to-offset 8 ' in found('stuck_offset')[0]['advice']


@pytest.mark.parametrize(
    ('reason', 'records', 'is_known'),
    [('seek', 40, True), ('crash', 40, False), ('rebalance', 40, False), ('crash', 1, True)],
)
def test_the_reset_command_is_given_only_if_the_record_is_known(net, found, reason, records, is_known):
    coordinator, client = net.connect().join(1), net.connect()
    coordinator.ask('OffsetFetch', 5, GroupId='billing').answer()
    client.fetch(90, HighWatermark=200, Records=batch(10, 90))
    for _ in range(6):
        client.fetch(100, HighWatermark=200, Records=batch(records, 100))
        net.pause(500)
        if reason == 'crash':
            client.close()
            client = net.connect()
        elif reason == 'rebalance':
            coordinator.ask('OffsetFetch', 5, GroupId='billing').answer()
    [finding] = found('stuck_offset')
    assert ('--reset-offsets' in finding['advice']) == is_known
    assert ('--topic orders:0 --to-offset 101 --dry-run' in finding['advice']) == is_known
    assert ('from 100 to 139' in finding['advice']) != is_known


@pytest.mark.parametrize(('timeout', 'severity'), [(900, 'note'), (30, 'warning')])
def test_a_transaction_is_judged_by_its_own_timeout(net, found, timeout, severity):
    sink = net.connect('sink').ask('InitProducerId', 1, TransactionalId='flink-1', TransactionTimeoutMs=timeout * 1000)
    data = [{'Name': 'orders', 'PartitionData': [{'Records': batch(5)}]}]
    sink.answer().ask('Produce', 7, TransactionalId='flink-1', Acks=-1, TopicData=data)
    sink.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': 4}]}])
    client = net.connect()
    for _ in range(2):
        client.fetch(4, request=READ_COMMITTED, HighWatermark=9, LastStableOffset=4)
        net.pause(70000)
    [finding] = found('hanging_transaction')
    assert finding['severity'] == severity
    assert f'flink-1. Its timeout is {timeout} s' in finding['evidence']
    assert 'can lose' in finding['advice']


def ask_to_join(client, member='', kind='consumer', assignors=('range',)):
    protocols = [{'Name': name} for name in assignors]
    return client.ask(
        'JoinGroup',
        4,
        GroupId='billing',
        SessionTimeoutMs=45000,
        MemberId=member,
        ProtocolType=kind,
        Protocols=protocols,
    )


@scenario('busy (10.0.0.1) held up', 'for at least 12.0 s')
def slow_rebalance(net, faulty):
    busy = net.connect('busy').join(1)
    new = ask_to_join(net.connect('new'))
    for _ in range(4):
        busy.heartbeat(error=27 * faulty)
        net.pause(3000 if faulty else 500)
    busy.join(2, 'ab')
    new.answer(GenerationId=2, MemberId='b')


@pytest.mark.parametrize(
    ('seconds', 'is_captured', 'client'), [(20, True, ['silent']), (20, False, [None]), (4, True, [])]
)
def test_a_silent_member_shows_in_the_wait_of_the_others(net, found, seconds, is_captured, client):
    waiting, silent = net.connect('waiting').join(1, 'ab'), net.connect('silent')
    silent.ask('Heartbeat', 2, GroupId='billing', GenerationId=1, MemberId='b').answer()
    net.pause(3000)
    ask_to_join(waiting.heartbeat(), 'a')
    net.pause(seconds * 1000)
    if is_captured:
        ask_to_join(silent, 'b').answer(GenerationId=2, MemberId='b')
    waiting.answer(GenerationId=2, MemberId='a')
    assert [finding.get('client_id') for finding in found('slow_rebalance')] == client


def test_a_dead_member_explains_the_slow_rebalance(net, found):
    net.connect('dead').ask('Heartbeat', 2, GroupId='billing', GenerationId=1, MemberId='b').answer()
    waiting = ask_to_join(net.connect().heartbeat(), 'a')
    net.pause(45000)
    waiting.answer(GenerationId=2, MemberId='a', Members=[{'MemberId': 'a'}])
    assert found('session_timeout')[0]['client_id'] == 'dead'
    assert found('slow_rebalance')[0]['symptom_of'] == 'session_timeout'


def test_the_initial_delay_is_no_slow_rebalance(net, found):
    client = ask_to_join(net.connect())
    net.pause(25000)
    client.answer(GenerationId=7, MemberId='a')
    assert not found('slow_rebalance')


@pytest.mark.parametrize('is_slow', [False, True])
def test_a_member_keeps_revoked_partitions(net, found, is_slow):
    client = beat(beat(net.connect(), 0, 1, [0, 1]), 1, 1, [0])
    for _ in range(2):
        net.pause(5000)
        beat(client, 1, 1 if is_slow else 2)
    assert ['give up partitions' in finding['evidence'] for finding in found('slow_rebalance')] == [True] * is_slow


@scenario('it offers cooperative-sticky', 'offers range, roundrobin in frame 4, and the group uses range')
def inconsistent_assignors(net, faulty):
    ask_to_join(net.connect('old'), assignors=('range', 'roundrobin')).answer(GenerationId=1, ProtocolName='range')
    new = ask_to_join(net.connect('new'), assignors=['cooperative-sticky'] + ['range'] * (not faulty))
    new.answer(ErrorCode=23 * faulty)


def test_connect_and_a_consumer_share_a_group_id(net, found):
    ask_to_join(net.connect('worker'), kind='connect', assignors=['sessioned']).answer(GenerationId=1)
    ask_to_join(net.connect()).answer(ErrorCode=23)
    [finding] = found('inconsistent_assignors')
    assert "its protocol type is consumer, but the group's is connect" in finding['summary']
    assert 'partition.assignment.strategy' not in finding['advice']


@scenario('delayed by up to 5.0 s', 'fetch.min.bytes is 100000', 'at least 4 responses')
def fetch_min_bytes(net, faulty):
    client = net.connect()
    for i in range(4):  # else they are empty long polls
        client.ask('Fetch', 11, MaxWaitMs=5000, MinBytes=100000)
        net.pause(5000)
        client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch(3, 3 * i) * faulty}]}])


def resume(client, committed, partition=0, timestamp=-2, listed=0):
    """OffsetFetch for the partitions from 0 on, and ListOffsets for one of them if it has no offset."""
    offsets = [{'PartitionIndex': i, 'CommittedOffset': offset} for i, offset in enumerate(committed)]
    client.ask('OffsetFetch', 5, GroupId='billing').answer(Topics=[{'Name': 'orders', 'Partitions': offsets}])
    if committed[partition] < 0:
        client.ask(
            'ListOffsets',
            2,
            Topics=[{'Name': 'orders', 'Partitions': [{'PartitionIndex': partition, 'Timestamp': timestamp}]}],
        )
        client.answer(Topics=[{'Name': 'orders', 'Partitions': [{'PartitionIndex': partition, 'Offset': listed}]}])
    return client


def read(net, client, seconds=7):
    for offset in 0, 50, 100:
        client.fetch(offset, HighWatermark=offset + 50, Records=batch(50, offset))
        net.pause(seconds * 1000)
    return client


@scenario('fetches at least 150 offsets of orders again', 'fetched it again from 0')
def reprocessing(net, faulty):
    client = read(net, resume(net.connect().join(1), [-1]))
    if not faulty:
        client.commit(150)
    resume(client.join(2), [-1 if faulty else 150]).fetch(0 if faulty else 150)


@pytest.mark.parametrize(('committed', 'resumed', 'count'), [(20, 20, 130), (145, 145, None), (150, 0, None)])
def test_records_beyond_the_last_commit_may_only_have_been_fetched_ahead(net, found, committed, resumed, count):
    """A few are normal. An offset that nobody in the capture has committed was set from outside."""
    client = read(net, resume(net.connect().join(1), [-1])).commit(committed)
    resume(client.join(2), [resumed]).fetch(resumed)
    summary = (
        f'Group billing fetches at least {count} offsets of orders again, because its commits were behind its fetches'
    )
    assert [(one['severity'], one['summary']) for one in found('reprocessing')] == [('note', summary)] * bool(count)


def test_a_group_without_offsets_has_read_since_before_the_capture(net, found):
    client = net.connect().heartbeat()
    client.fetch(500, HighWatermark=700, Records=batch(200, 500))
    resume(client.join(2), [-1]).fetch(0)
    assert [one['severity'] for one in found('reprocessing')] == ['warning']


def test_a_seek_of_the_application_is_no_reprocessing(net, found):
    client = read(net, resume(net.connect().join(1), [-1]))
    resume(client.join(2), [-1]).fetch(30).join(3).fetch(10)
    assert not found('reprocessing')


def test_a_refused_commit_shows_what_was_processed(net, found):
    client = read(net, resume(net.connect().join(1), [0]), seconds=1)
    client.ask(
        'OffsetCommit', 7, GroupId='billing', Topics=[{'Name': 'orders', 'Partitions': [{'CommittedOffset': 120}]}]
    )
    client.answer(Topics=[{'Name': 'orders', 'Partitions': [{'ErrorCode': 22}]}])
    resume(net.connect('other').join(2), [0]).fetch(0)
    assert (
        'fetches at least 120 offsets of orders again, because their commit failed'
        in found('reprocessing')[0]['summary']
    )


@scenario('skipped at least 151 offsets of orders', 'was added')
def skipped_to_latest(net, faulty):
    client = net.connect().metadata().join(1)
    if faulty:
        client.fetch(330, HighWatermark=340, Records=batch(10, 330))
    client.metadata(leaders=(1, 1)).join(2, partitions=(0, 1))
    resume(client, [340 if faulty else -1, -1], 1, timestamp=-1, listed=151)  # else the group is new
    client.fetch(151, PartitionIndex=1)


def test_a_quiet_partition_without_an_offset_is_only_a_note(net, found):
    client = net.connect().metadata(leaders=(1, 1)).join(1)
    resume(client, [340, -1], 1, timestamp=-1, listed=151).fetch(151, PartitionIndex=1)
    assert [finding['severity'] for finding in found('skipped_to_latest')] == ['note']


@pytest.mark.parametrize(('latest', 'summaries'), [(150, 0), (170, 1)])
def test_records_that_arrive_during_a_rebalance_are_skipped(net, found, latest, summaries):
    client = read(net, resume(net.connect().join(1), [-1, 9], timestamp=-1), seconds=1)
    resume(client.join(2), [-1, 9], timestamp=-1, listed=latest).fetch(latest)
    assert ['skipped at least 20 offsets' in finding['summary'] for finding in found('skipped_to_latest')] == [
        True
    ] * summaries
