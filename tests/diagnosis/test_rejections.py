"""Errors that have several meanings, each with its lookalike: see scenarios.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkatraffic import batch
from scenarios import findings, scenario


def init(client):
    client.ask('InitProducerId', 1, TransactionalId='tx', TransactionTimeoutMs=10000).answer()


def write(client, error=0):
    data = [{'Name': 'orders', 'PartitionData': [{'Records': batch()}]}]
    client.ask('Produce', 7, TransactionalId='tx', Acks=-1, TopicData=data)
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': error}]}])


@scenario('refused at least 14.', 'its timeout is 10 s', 'INVALID_PRODUCER_EPOCH')
def transaction_timeout(net, faulty):
    client = net.connect()
    init(client)
    write(client)
    net.pause(2000)
    if not faulty:  # a second instance takes over
        init(net.connect('second'))
    net.pause(12000)
    write(client, 47)


@pytest.mark.parametrize(
    ('steps', 'is_timeout'),
    [
        ('write wait fenced init', True),  # the timeout is learned afterwards
        ('init write fenced', False),
        ('init write end wait write fenced', False),
        ('write wait wait wait wait wait fenced', False),  # the coordinator is not captured
    ],
)
def test_a_timeout_needs_the_age_of_the_transaction(tmp_path, steps, is_timeout):
    def build(net, _):
        client = net.connect()
        actions = {
            'init': lambda: init(client),
            'write': lambda: write(client),
            'fenced': lambda: write(client, 47),
            'end': lambda: client.ask('EndTxn', 1, TransactionalId='tx').answer(),
            'wait': lambda: net.pause(14000),
        }
        for step in steps.split():
            actions[step]()

    assert ('transaction_timeout' in [finding['cause'] for finding in findings(build, True, tmp_path)]) == is_timeout


def test_each_fenced_sender_gets_its_own_advice(tmp_path):
    def build(net, _):
        refused = [{'Name': 'orders', 'Partitions': [{'ErrorCode': 25}]}]
        for name, member, generation in ('outsider', '', -1), ('member', 'a', 4):
            client = net.connect(name)
            client.ask('OffsetCommit', 7, GroupId=name, MemberId=member, GenerationIdOrMemberEpoch=generation)
            client.answer(Topics=refused)
        net.connect('broker').ask('BrokerHeartbeat', 0).answer(ErrorCode=77)
        net.connect('leader').ask('AlterPartition', 2).answer(Topics=[{'Partitions': [{'ErrorCode': 108}]}])

    outsider, member, broker = sorted(findings(build, True, tmp_path), key=lambda finding: finding['frames'])
    assert 'is not a member' in outsider['summary']
    assert 'assign()' in outsider['advice']
    assert 'max.poll.interval.ms' in member['advice']
    assert 'registration' in broker['advice']


def test_reconnections_that_the_broker_asks_for_are_no_churn(tmp_path):
    def build(net, is_asked):
        for _ in range(12):
            client = net.connect().produce(batch())
            client.ask('Metadata', 13).answer(ErrorCode=129 * is_asked).close()
            net.pause(500)

    for is_asked in False, True:
        assert ('connection_churn' in [finding['cause'] for finding in findings(build, is_asked, tmp_path)]) != is_asked


def test_each_meaning_goes_with_its_error(tmp_path):
    expected = {
        26: "The session timeout is outside the broker's limits: INVALID_SESSION_TIMEOUT",
        29: 'Access to the topic is denied: TOPIC_AUTHORIZATION_FAILED',
        30: 'Access to the group is denied: GROUP_AUTHORIZATION_FAILED',
        31: 'Access to the cluster is denied: CLUSTER_AUTHORIZATION_FAILED',
        42: 'INVALID_REQUEST',
        50: "The transaction timeout exceeds the broker's limit: INVALID_TRANSACTION_TIMEOUT",
        53: 'Access to the transactional ID is denied: TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
        77: "The broker's registration is out of date: STALE_BROKER_EPOCH",
        81: 'The group is full: GROUP_MAX_SIZE_REACHED',
        82: 'Another member uses the same group.instance.id: FENCED_INSTANCE_ID',
    }

    def build(net, _):
        for code in expected:
            net.connect(f'client-{code}').ask('InitProducerId', 1).answer(ErrorCode=code)

    summaries = {finding['summary'].split(' in response to ')[0] for finding in findings(build, True, tmp_path)}
    assert summaries >= set(expected.values())
