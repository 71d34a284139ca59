"""The Info column tells apart fields that hold the same kind of value, but mean different things.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import kafkatest
from kafkatraffic import Traffic


def replicas(*ids):
    return [{'ReplicaId': one} for one in ids]


def assignment(*partitions):
    return {'TopicPartitions': [{'TopicName': 'orders', 'Partitions': partitions}]}


def member(name, current, target):
    fields = {'MemberId': name, 'SubscribedTopicNames': ['orders', 'pears', 'plums', 'figs']}
    return fields | {'Assignment': assignment(*current), 'TargetAssignment': assignment(*target)}


def growing_member(partition):
    """The fifth topic is only in the target assignment."""
    topics = [{'TopicName': name, 'Partitions': [partition]} for name in 'abcde']
    return {'Assignment': {'TopicPartitions': topics[:4]}, 'TargetAssignment': {'TopicPartitions': topics}}


def token(name, *renewers):
    fields = {'TokenId': name, 'PrincipalName': 'alice', 'TokenRequesterPrincipalName': 'admin'}
    return fields | {'Renewers': [{'PrincipalName': renewer} for renewer in renewers]}


QUORUM = {'LeaderId': 1, 'CurrentVoters': replicas(1, 2), 'Observers': replicas(*range(3, 23))}
REASSIGNMENT = {'Replicas': [1, 2, 0], 'AddingReplicas': [0, 2], 'RemovingReplicas': [1]}
CURSOR = {'TopicName': 'pears', 'PartitionIndex': 0}
ENDPOINT = {
    'ActivePartitions': [{'Topic': 'words', 'Partitions': [0]}],
    'StandbyPartitions': [{'Topic': 'words', 'Partitions': [1]}],
}
# The API, its version, the fields of the message, and a part of its Info
REQUESTS = [
    (
        'CreateDelegationToken',
        3,
        {'OwnerPrincipalName': 'alice', 'Renewers': [{'PrincipalName': 'bob'}, {'PrincipalName': 'carol'}]},
        'Request user=alice renewable by bob, carol',
    ),
    (
        'DescribeTopicPartitions',
        0,
        {'Topics': [{'Name': 'pears'}, {'Name': 'plums'}], 'Cursor': CURSOR},
        'Request pears, plums, starting at pears partition 0',
    ),
    (
        'StreamsGroupHeartbeat',
        0,
        {'ActiveTasks': [{'Partitions': [0]}], 'StandbyTasks': [{'Partitions': [1, 2]}]},
        'runs 1 active task, 2 standby tasks',
    ),
    ('LeaderAndIsr', 2, {'ControllerId': 3}, 'Request controller 3'),
    ('UpdateMetadata', 5, {'ControllerId': 3}, 'Request controller 3'),
    ('SyncGroup', 2, {'MemberId': 'b', 'Assignments': [{'MemberId': 'a'}, {'MemberId': 'b'}]}, 'member=b'),
]
RESPONSES = [
    (
        'DescribeQuorum',
        0,
        {'Topics': [{'TopicName': '__cluster_metadata', 'Partitions': [QUORUM]}]},
        '(voters [1, 2]) leader 1, 20 observers',
    ),
    (
        'ListPartitionReassignments',
        0,
        {'Topics': [{'Name': 'orders', 'Partitions': [REASSIGNMENT]}]},
        'orders-0 (replicas [1, 2, 0], adding 0, 2, removing 1)',
    ),
    (
        'DescribeTopicPartitions',
        0,
        {'Topics': [{'Name': 'orders', 'Partitions': [{}]}], 'NextCursor': CURSOR},
        'Response orders-0, next page at pears partition 0',
    ),
    (
        'DescribeDelegationToken',
        3,
        {'Tokens': [token('t1', 'bob'), token('t2')]},
        '2 tokens: token t1 owned by alice requested by admin renewable by bob; token t2 owned by alice',
    ),
    (
        'ConsumerGroupDescribe',
        0,
        {'Groups': [{'GroupId': 'billing', 'Members': [member('a', [0], [0, 1]), member('b', [2], [3])]}]},
        'group=billing with 2 members, subscribes to orders, pears, plums +1, assigned orders-0, orders-2',
    ),
    (
        'ConsumerGroupDescribe',
        0,
        {'Groups': [{'Members': [growing_member(0), growing_member(1)]}]},
        'assigned 8 partitions of a, b, c +1',
    ),
    (
        'ShareGroupDescribe',
        1,
        {'Groups': [{'Members': [{'MemberId': name, 'Assignment': assignment(0, 1, 2, 3, 4)} for name in 'ab']}]},
        'assigned 5 partitions of orders',
    ),
    (
        'StreamsGroupHeartbeat',
        0,
        {'PartitionsByUserEndpoint': [ENDPOINT]},
        'active on endpoints: words-0, standby: words-1',
    ),
]


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    net = Traffic()
    for api, version, fields, _ in REQUESTS:
        net.connect().ask(api, version, **fields)
    for api, version, fields, _ in RESPONSES:
        net.connect().ask(api, version).answer(**fields)
    path = tmp_path_factory.mktemp('roles') / 'traffic.pcap'
    net.write(path)
    return path


def test_each_meaning_has_its_own_words(capture):
    lines = kafkatest.tshark('-r', capture, '-Ykafka').splitlines()
    requests = lines[: len(REQUESTS)]
    responses = lines[len(REQUESTS) + 1 :: 2]
    for (*_, expected), line in zip(REQUESTS + RESPONSES, requests + responses, strict=True):
        assert expected in line


@pytest.mark.parametrize(
    ('api', 'field', 'values'),
    [
        ('describe_delegation_token', 'principal_name', 'alice,admin,bob,alice,admin'),
        ('list_partition_reassignments', 'replica_id', '1,2,0,0,2,1'),
        ('describe_topic_partitions', 'topic_name', 'orders,pears'),
        ('describe_topic_partitions', 'partition_id', '0,0'),
    ],
)
def test_a_shared_filter_name_has_all_of_them(capture, api, field, values):
    assert kafkatest.tshark('-r', capture, f'-Ykafka.{api}_response', '-Tfields', f'-ekafka.{field}').strip() == values
