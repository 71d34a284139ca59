"""What is routine in a busy cluster is no fault, and the fault that looks like it still is one.

The recordings in cluster/ are described in pcaps/README.md.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

import pytest

import replaying
from client_steps import run
from cluster_runs import FOLDER, accusations, objects, write
from kafkatraffic import Traffic, batch
from node_steps import encrypted, metadata

NOT_ENOUGH_REPLICAS, CONCURRENT_TRANSACTIONS = 19, 51
UNVERIFIED = 'Unable to verify the partition has been added to the transaction. Underlying error: NOT_COORDINATOR'


def recorded(name):
    return FOLDER / f'{name}.pcap.gz'


def causes(path):
    return {found['cause'] for found in replaying.findings(path)}


def page(path):
    return ' '.join(replaying.page(path).split())


def saved(net, folder):
    net.write(folder / 'traffic.pcap')
    return folder / 'traffic.pcap'


@pytest.mark.parametrize('name', ['lag-logger', 'monitor', 'controller-port', 'open-transactions'])
def test_a_healthy_recording_has_no_problem(name):
    text = page(recorded(name))
    assert text.startswith('No known problem found.')
    assert 'skipped_to_latest' not in text
    assert 'could not complete DescribeGroups' not in text


def test_the_verdict_has_the_lag_of_a_hung_consumer_of_transactions():
    """When the recording ended, the partition had a lag of 134."""
    [line] = [line for line in accusations(recorded('hang')) if 'commit lag' in line]
    assert 125 <= int(re.search(r'commit lag of at least (\d+)', line)[1]) <= 134
    assert max(row['commit_lag'] or 0 for row in objects(recorded('hang'), 'clients,json')) <= 134


def test_restore_consumers_that_keep_up_with_their_standby_tasks_do_not_head_the_table(tmp_path):
    first, *_ = objects(write(tmp_path / 'all.pcap', 'scale-up'), 'clients,json')
    assert first['group']


def test_a_survivor_does_not_blame_dns():
    found = causes(recorded('survivor-dns'))
    assert 'broker_down' in found
    assert 'advertised_unresolvable' not in found


def test_a_dead_coordinator_is_no_lack_of_replicas():
    assert 'not_enough_replicas' not in causes(recorded('coordinator-dies'))
    assert 'cannot verify a transaction with its coordinator' in page(recorded('coordinator-dies'))


@pytest.mark.parametrize(('message', 'lacks_replicas'), [(UNVERIFIED, False), (None, True)])
def test_the_message_tells_a_coordinator_from_missing_replicas(tmp_path, message, lacks_replicas):
    net = Traffic()
    client = metadata(net.connect(), [1], IsrNodes=[1])
    data = [{'Name': 'orders', 'PartitionData': [{'Records': batch()}]}]
    error = {'ErrorCode': NOT_ENOUGH_REPLICAS, 'ErrorMessage': message}

    def produce():
        client.ask('Produce', 8, TransactionalId='tally', Acks=-1, TopicData=data)
        client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [error]}])

    run(net, 12, produce)
    assert ('not_enough_replicas' in causes(saved(net, tmp_path))) == lacks_replicas


@pytest.mark.parametrize('succeeds', [True, False])
def test_a_broker_that_adds_partitions_to_a_transaction_can_succeed(tmp_path, succeeds):
    net = Traffic()
    broker = net.connect('1')
    transactions = [{'TransactionalId': 'tally', 'Topics': [{'Name': 'orders', 'Partitions': [0]}]}]
    for error in [CONCURRENT_TRANSACTIONS] * 3 + [0] * succeeds:
        results = [{'Name': 'orders', 'ResultsByPartition': [{'PartitionErrorCode': error}]}]
        broker.ask('AddPartitionsToTxn', 4, Transactions=transactions)
        broker.answer(ResultsByTransaction=[{'TransactionalId': 'tally', 'TopicResults': results}])
        net.pause(600)
    assert bool(re.search('not seen to succeed|could not complete', page(saved(net, tmp_path)))) != succeeds


@pytest.mark.parametrize(('replica', 'severity'), [(2, 'warning'), (-1, 'note')])
def test_readable_replication_is_no_view_of_encrypted_clients(tmp_path, replica, severity):
    net = Traffic()
    reader, client = net.connect('reader'), net.connect(port=9094).client_hello('kafka.example.org')
    for offset in range(0, 2000, 100):
        reader.fetch(offset, request={'ReplicaId': replica}, HighWatermark=offset + 100, Records=batch(100, offset))
    for _ in range(5):
        encrypted(client, False)
        encrypted(client, True)
    text = page(saved(net, tmp_path))
    assert text.startswith('No full verdict') and re.search(rf'\[{severity}\] .*encrypted', text)


@pytest.mark.parametrize(
    ('client_id', 'seconds', 'is_named'),
    [('app', 40, True), ('connector-consumer-archive-0', 40, False), ('connector-consumer-archive-0', 100, True)],
)
def test_a_sink_of_connect_commits_once_a_minute(tmp_path, client_id, seconds, is_named):
    net = Traffic()
    client, offsets = net.connect(client_id).join(1), iter(range(seconds))

    def poll():
        offset = next(offsets)
        client.heartbeat().fetch(offset, HighWatermark=offset + 1, Records=batch(1, offset))

    run(net, seconds, poll)
    assert ('but no commit' in page(saved(net, tmp_path))) == is_named
