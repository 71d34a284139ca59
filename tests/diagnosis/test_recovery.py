"""A recovery needs progress afterwards, and a failure needs its absence. The table of exchanges is the witness.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import csv
import datetime
import json
import pathlib

import pytest

import kafkatest
import replaying
from kafkatraffic import Traffic, batch

CAPTURES = sorted(pathlib.Path(kafkatest.ROOT, 'pcaps').rglob('*.pcap*'))

# The requests that achieve an activity, and the steps towards it. Any request serves the activities without a row.
GOALS = {
    'write': {'Produce'},
    'read': {'Fetch', 'ShareFetch'},
    'replicate': {'Fetch'},
    'commit': {'OffsetCommit', 'ShareAcknowledge'},
    'transact': {'EndTxn'},
    'join': {'SyncGroup', 'Heartbeat', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat'},
}
STEPS = {
    'write': {'InitProducerId'},
    'transact': {'FindCoordinator', 'InitProducerId', 'AddPartitionsToTxn', 'AddOffsetsToTxn', 'TxnOffsetCommit'},
    'join': {'FindCoordinator', 'JoinGroup'},
}
LOSSES = 'not written', 'are lost', 'position'  # records are lost, whatever follows
HABITS = 'keep up', 'committed no', 'had no partitions', 'fast enough'  # every request succeeds
ROUNDING = datetime.timedelta(milliseconds=1)


def episodes(path):
    lines = map(json.loads, replaying.run('--only-pass', '-zkafka,outcomes', path).splitlines())
    return [line for line in lines if line['type'] == 'episode']


def answered(path):
    lines = replaying.run('--only-pass', '-zkafka,exchanges', path).split('\n')
    return [row for row in csv.DictReader(lines, delimiter='\t', quoting=csv.QUOTE_NONE) if row['response_time']]


def later(episode, rows, margin):
    """The exchanges of an episode's client that were answered after its end."""
    end = datetime.datetime.fromisoformat(episode['end_time']) + margin
    return [
        row
        for row in rows
        if (episode['activity'] == 'transact' or row['client'] == episode['client'])
        and (episode['activity'] == 'transact' or episode.get('client_id') in {None, row['client_id']})
        and datetime.datetime.fromisoformat(row['response_time']) >= end
    ]


def has_progress(episode, rows):
    """One partition of a response may succeed while another fails."""
    apis = GOALS.get(episode['activity'], set()) | STEPS.get(episode['activity'], set())
    return any(
        (not apis or row['api'] in apis) and (not row['errors'] or ',' in row['partitions'] or not apis)
        for row in later(episode, rows, -ROUNDING)
    )


def disproves_failure(episode, row):
    if row['api'] not in GOALS.get(episode['activity'], ()) or row['errors']:
        return False
    if episode['activity'] == 'transact':  # the table does not tell a commit from an abort
        return False
    if episode['activity'] == 'read' and 'error' not in episode and 'harm_extent' not in episode:
        return row['records'] != '0' and 'harm_partition' not in episode  # a stuck consumer receives records too
    if 'harm_extent' in episode:
        return f'{episode.get("topic")}-{episode.get("harm_partition")}' in row['partitions'].split(',')
    return episode.get('group', row['group']) == row['group']


def untrue_episodes(path):
    found = episodes(path)
    rows = answered(path) if found else []
    for episode in found:
        is_delay, is_loss = ' wait' in episode['harm'], episode['harm'].endswith(LOSSES)
        if episode['outcome'] == 'recovered' and rows and not is_delay and not has_progress(episode, rows):
            yield episode
        if episode['outcome'] == 'failed' and not is_loss and not any(habit in episode['harm'] for habit in HABITS):
            yield from [episode] * any(disproves_failure(episode, row) for row in later(episode, rows, ROUNDING))


@pytest.mark.parametrize('path', CAPTURES, ids=lambda path: path.name)
def test_the_exchanges_agree_with_each_outcome(path):
    assert list(untrue_episodes(path)) == []


# ------------------------------------------------------------------------------------------------------------ scenarios

SERVER_ERROR, INVALID_EPOCH, STORAGE_ERROR, FENCED_LEADER_EPOCH, ABORTABLE = -1, 47, 56, 74, 120


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def written(net, tmp_path):
    def write():
        net.write(tmp_path / 'traffic.pcap', 262144)
        return tmp_path / 'traffic.pcap'

    return write


def alarms(path):
    return [finding for finding in replaying.findings(path) if finding['severity'] != 'note']


def transact(client, error, commits):
    data = [{'Name': 'orders', 'PartitionData': [{'Index': 0, 'Records': batch()}]}]
    client.ask('Produce', 7, TransactionalId='tx', Acks=-1, TopicData=data)
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': error}]}])
    client.ask('EndTxn', 2, TransactionalId='tx', Committed=commits).answer()


@pytest.mark.parametrize('error', [INVALID_EPOCH, ABORTABLE])
@pytest.mark.parametrize(('commits', 'outcome'), [(False, 'failed'), (True, 'recovered')])
def test_only_a_commit_ends_a_failed_transaction(net, written, error, commits, outcome):
    client = net.connect()
    transact(client, error, False)
    transact(client, 0, commits)
    assert [episode['outcome'] for episode in episodes(written())] == [outcome]
    assert bool(alarms(written())) != commits
    assert not any(' for 0.' in alarm['harm'] for alarm in alarms(written()) if 'harm' in alarm)


@pytest.mark.parametrize('others_work', [False, True])
def test_a_failing_partition_is_told_from_a_failing_client(net, written, others_work):
    client = net.connect().produce(batch(), partition=1)
    for _ in range(15):
        client.produce(batch(), partition=2, error=STORAGE_ERROR)
        if others_work:
            client.produce(batch(), partition=1)
        net.pause(1000)
    [episode] = episodes(written())
    assert (episode['outcome'], episode['harm_partition'], 'harm_extent' in episode) == ('failed', 2, others_work)


@pytest.mark.parametrize(('partition', 'outcome'), [(0, 'recovered'), (1, 'failed')])
def test_a_stalled_write_recovers_at_a_new_leader(net, written, partition, outcome):
    old = net.connect().produce(batch())
    request, start = old.produce_bytes(batch()), old.next[True]
    for second in range(20):  # TCP keeps retransmitting after the client has moved on
        old.next[True] = start
        old.send(True, request)
        if second == 15:
            net.connect(broker='10.0.0.3').produce(batch(), partition=partition)
        net.pause(1000)
    assert [episode['outcome'] for episode in episodes(written())] == [outcome]


def test_a_stalled_response_recovers_on_a_new_connection(net, written):
    old = net.connect().fetch(0).ask('Fetch', 11, MaxWaitMs=500)
    response, start = old.response_bytes(), old.next[False]
    for second in range(20):
        old.next[False] = start
        old.send(False, response)
        if second == 15:
            net.connect().fetch(0)
        net.pause(1000)
    assert [episode['outcome'] for episode in episodes(written())] == ['recovered']


def test_one_server_error_in_a_fetch_is_retried(net, written):
    net.connect().fetch(0, ErrorCode=SERVER_ERROR).fetch(0, Records=batch(), HighWatermark=1)
    assert [episode['outcome'] for episode in episodes(written())] == ['recovered']
    assert alarms(written()) == []


def test_a_rejection_and_one_close_are_no_repeated_closes(net, written):
    controller = net.connect('2')
    controller.ask('StopReplica', 1).answer(ErrorCode=FENCED_LEADER_EPOCH)
    controller.ask('StopReplica', 1).close(by_client=False)
    assert [episode['severity'] for episode in episodes(written())] == ['note']


def test_lookups_on_an_old_connection_are_no_recovery_and_no_dns_fault(net, written):
    bootstrap = net.connect()
    for _ in range(15):
        bootstrap.metadata(brokers=(('kafka-1.test', 9092),))
        net.connect().ask('ApiVersions', 2).close(by_client=False)
        net.pause(1000)
    assert {episode['outcome'] for episode in episodes(written())} == {'failed'}
    assert 'advertised_unresolvable' not in [finding['cause'] for finding in alarms(written())]


@pytest.mark.parametrize('commits', [False, True])
def test_a_periodic_job_is_no_rebalance_storm(net, written, commits):
    for run, member in enumerate('abcdefg'):
        client = net.connect()
        client.join(2 * run + 1, (member,))
        if commits:
            client.commit(run)
        client.ask('LeaveGroup', 1, GroupId='billing', MemberId=member).answer().close()
        net.pause(15000)
    assert [finding['cause'] for finding in alarms(written())] == ([] if commits else ['rebalance_storm'])


def test_a_stall_at_one_broker_is_a_finding_of_its_own(net, written):
    member, producer = net.connect(), net.connect('writer')
    net.connect().fetch(0, Records=batch(), HighWatermark=1)
    other = net.connect(broker='10.0.0.3')
    for step in range(15):
        member.heartbeat()
        producer.send(True, producer.produce_bytes(batch()))
        producer.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': 100 * step}]}])
        other.fetch(step, PartitionIndex=1, HighWatermark=1000 * (step + 1), Records=batch(offset=step))
        net.pause(2500)
    advice = {'falls behind' not in finding['summary']: finding['advice'] for finding in alarms(written())}
    assert advice[True].endswith('keep them for good.')
    assert advice[False].startswith('Process faster')
