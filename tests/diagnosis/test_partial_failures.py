"""An error in one item of a response that serves others does not mean that the whole request has failed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkatraffic import batch
from scenes import Scene

LEADER_NOT_AVAILABLE, INVALID_TOPIC, INVALID_TXN_STATE, INELIGIBLE_REPLICA = 5, 17, 48, 107
SERVED_TOPIC = {'Name': 'orders', 'Partitions': [{'LeaderId': 1}]}


@pytest.fixture
def net(tmp_path):
    return Scene(tmp_path)


def episodes(net):
    return [line for line in net.lines('outcomes') if line['type'] == 'episode']


def severities(net):
    return [found['severity'] for found in net.lines('findings')]


@pytest.mark.parametrize(('others', 'severity'), [([{'PartitionIndex': 9}], 'note'), ([], 'error')])
def test_a_node_whose_other_partitions_succeed_can_work(net, others, severity):
    broker = net.connect('2')
    partitions = [{'ErrorCode': INELIGIBLE_REPLICA}, *others]
    for _ in range(10):
        broker.ask('AlterPartition', 2, BrokerId=2).answer(Topics=[{'TopicId': b'a' * 16, 'Partitions': partitions}])
        net.pause(2000)
    assert severities(net) == [severity]


def test_a_broker_is_not_failing_if_it_verifies_the_transactions_of_a_faulty_producer(net):
    broker = net.connect('AddPartitionsManager-client-2')
    topics = [{'Name': 'orders', 'ResultsByPartition': [{'PartitionErrorCode': INVALID_TXN_STATE}]}]
    for _ in range(20):
        broker.ask('AddPartitionsToTxn', 4, Transactions=[{'TransactionalId': 'tx', 'VerifyOnly': True}])
        broker.answer(ResultsByTransaction=[{'TransactionalId': 'tx', 'TopicResults': topics}])
        net.pause(1000)
    assert severities(net) == ['note']


def test_a_topic_without_a_name_does_not_fail_a_lookup_that_serves_another(net):
    client = net.connect()
    for _ in range(20):
        client.ask('Metadata', 12, Topics=[{'Name': 'orders'}, {'Name': ''}])
        client.answer(Topics=[SERVED_TOPIC, {'Name': '', 'ErrorCode': INVALID_TOPIC}])
        net.pause(1000)
    harms = [episode['harm'] for episode in episodes(net)]
    assert not any('could not get metadata' in harm for harm in harms)
    assert any('INVALID_TOPIC' in found['summary'] for found in net.lines('findings'))


def test_a_late_lookup_has_recovered_although_another_topic_has_an_error(net):
    client = net.connect().ask('Metadata', 4, Topics=None)
    net.pause(6000)
    client.answer(Topics=[SERVED_TOPIC, {'Name': 'new', 'ErrorCode': LEADER_NOT_AVAILABLE}]).produce(batch())
    assert [episode['outcome'] for episode in episodes(net) if 'waited' in episode['harm']] == ['recovered']
