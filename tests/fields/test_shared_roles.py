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


def tasks(subtopology, *partitions):
    return {'SubtopologyId': subtopology, 'Partitions': partitions}


def acknowledged(*partitions):
    """A partition is a list of batches, each with its first offset, its last offset, and its types."""
    rows = []
    for index, batches in enumerate(partitions):
        fields = [
            {'FirstOffset': first, 'LastOffset': last, 'AcknowledgeTypes': types} for first, last, *types in batches
        ]
        rows.append({'PartitionIndex': index, 'AcknowledgementBatches': fields})
    return {'ShareSessionEpoch': 1, 'Topics': [{'TopicId': bytes(15) + b'\x0b', 'Partitions': rows}]}


def of_quorum(**partition):
    return {'Topics': [{'TopicName': '__cluster_metadata', 'Partitions': [partition]}]}


def fetched(topic='__cluster_metadata', **partition):
    return {'Responses': [{'Topic': topic, 'Partitions': [partition]}]}


JOBS = 'AAAAAAAAAAAAAAAAAAAACw'
LEADER = {'LeaderId': 2, 'LeaderEpoch': 7}
SNAPSHOT = {'EndOffset': 1635, 'Epoch': 6}
FRAGMENT = {'SnapshotId': SNAPSHOT, 'Size': 900, 'Position': 100}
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
        {
            'ActiveTasks': [tasks('0', 0)],
            'StandbyTasks': [tasks('0', 1), tasks('1', 2)],
            'WarmupTasks': [tasks('2', 0)],
        },
        'runs 1 active task (0_0), 2 standby tasks (0_1, 1_2) client=',
    ),
    (
        'StreamsGroupHeartbeat',
        0,
        {'ActiveTasks': [tasks('3', *range(50))]},
        'runs 50 active tasks (3_0, 3_1, 3_2, 3_3, 3_4, 3_5, 3_6, 3_7 +42)',
    ),
    ('ShareFetch', 1, acknowledged([(226, 226, 1)]), f'accepts 1 record; {JOBS}-0 (offset 226)'),
    ('ShareFetch', 1, acknowledged([(0, 1, 1), (2, 3, 1, 1), (7, 7, 1)]), f'5 records; {JOBS}-0 (offsets 0-3, 7)'),
    ('ShareAcknowledge', 1, acknowledged([(0, 4, 1, 1, 3, 1, 2)]), '(rejects offset 2; releases 4; accepts 0-1, 3)'),
    ('ShareAcknowledge', 1, acknowledged([(0, 19, *[1, 3] * 10)]), '(rejects offsets 1, 3, 5, 7; 16 more)'),
    ('ShareFetch', 1, acknowledged([(4, 4, 2)], [(9, 9, 1)]), f'(releases offset 4), {JOBS}-1 (accepts offset 9)'),
    ('ShareFetch', 1, acknowledged(*[[(4, 4, 1)]] * 5), '-2 (offset 4) +2'),
    ('ShareFetch', 1, acknowledged([(-1, 3, 1), (9, 5, 1), (0, 2**63 - 1, 1)]), f'(offsets 0-{2**63 - 1})'),
    ('BeginQuorumEpoch', 0, of_quorum(LeaderId=2, LeaderEpoch=7), '__cluster_metadata-0 leader 2 epoch 7'),
    ('LeaderAndIsr', 2, {'ControllerId': 3}, 'Request controller 3'),
    ('UpdateMetadata', 5, {'ControllerId': 3}, 'Request controller 3'),
    ('SyncGroup', 2, {'MemberId': 'b', 'Assignments': [{'MemberId': 'a'}, {'MemberId': 'b'}]}, 'member=b'),
]
RESPONSES = [
    ('Fetch', 12, fetched(CurrentLeader=LEADER), 'Response no records, leader 2 epoch 7'),
    ('Fetch', 12, fetched(CurrentLeader=LEADER, ErrorCode=74), '__cluster_metadata-0 (leader is node 2, epoch 7)'),
    ('Fetch', 12, fetched('orders', CurrentLeader=LEADER) | {'ThrottleTimeMs': 5}, 'throttled 5ms no records\n'),
    ('Fetch', 12, fetched(SnapshotId=SNAPSHOT), 'no records, snapshot 1635 of epoch 6'),
    ('Fetch', 12, fetched(SnapshotId={'EndOffset': -1, 'Epoch': -1}), 'Response no records\n'),
    (
        'FetchSnapshot',
        0,
        {'Topics': [{'Name': '__cluster_metadata', 'Partitions': [FRAGMENT]}]},
        'snapshot 1635 of epoch 6, size 900 bytes, position 100 bytes',
    ),
    ('Vote', 0, of_quorum(**LEADER), 'refused __cluster_metadata-0, leader 2 epoch 7'),
    ('Vote', 0, of_quorum(LeaderId=-1, LeaderEpoch=7), 'refused __cluster_metadata-0\n'),
    ('UpdateRaftVoter', 0, {'CurrentLeader': LEADER}, 'leader 2 epoch 7'),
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
    lines = kafkatest.tshark('-r', capture, '-Ykafka').splitlines(keepends=True)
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
