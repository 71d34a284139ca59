"""kafkashark list shortens a summary by its parts, so a name may look like any word or sign of that summary.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import kafkatest
from kafkatraffic import Traffic

NAMES = ['billing', 'order service', 'a,b', 'a;b', 'a member=b', 'NOT_COORDINATOR']


@pytest.fixture
def path(tmp_path):
    return tmp_path / 'traffic.pcap'


@pytest.fixture
def responses(kafkashark, path):
    """Return the text after each arrow, without the broker that stands beside an error."""

    def run(net):
        net.write(path)
        text, _ = kafkashark('list', path)
        responses = [line.partition(' → ')[2] for line in text.splitlines()[1:]]
        return [response.partition(' [broker ')[0] for response in responses]

    return run


def find_coordinators(client, names):
    client.ask('FindCoordinator', 4, KeyType=0, CoordinatorKeys=names)
    client.answer(Coordinators=[{'Key': name, 'NodeId': 1, 'Host': 'kafka', 'Port': 9092} for name in names])


def test_a_response_repeats_no_part_of_the_group_of_its_request(responses):
    net = Traffic()
    client = net.connect()
    for name in NAMES:
        find_coordinators(client, [name])
        client.ask('Heartbeat', 0, GroupId=name, MemberId=name).answer()
    assert responses(net) == ['broker 1 kafka:9092', 'ok'] * len(NAMES)


def test_a_new_member_id_stays_although_it_begins_like_the_old_one(responses):
    net = Traffic()
    client = net.connect()
    client.ask('JoinGroup', 0, GroupId='billing', MemberId='my shop-1').answer(GenerationId=4, MemberId='my shop-2')
    assert responses(net) == ['generation 4 member=my shop-2']


def test_several_groups_keep_their_names(responses):
    net = Traffic()
    find_coordinators(net.connect(), ['a', 'b'])
    assert responses(net) == ['2 groups: group=a broker 1 kafka:9092; group=b broker 1 kafka:9092']


def describe_credentials(results):
    net = Traffic()
    net.connect().ask('DescribeUserScramCredentials', 0, Users=None).answer(Results=results)
    return net


def test_a_semicolon_in_a_name_does_not_repeat_the_error(responses):
    net = describe_credentials([{'User': 'a;b', 'ErrorCode': 91, 'ErrorMessage': 'No such user'}])
    assert responses(net) == ['RESOURCE_NOT_FOUND user=a;b: No such user']


def test_an_error_is_listed_although_its_name_is_within_that_of_another(responses):
    """The summary names three errors. Code 19 is NOT_ENOUGH_REPLICAS, and 20 is NOT_ENOUGH_REPLICAS_AFTER_APPEND."""
    codes = {'a': 20, 'b': 91, 'c': 92, 'd': 19}
    net = describe_credentials([{'User': user, 'ErrorCode': code} for user, code in codes.items()])
    (response,) = responses(net)
    assert response.endswith('user=c; 1 more error; NOT_ENOUGH_REPLICAS')


def parts_of_requests(path):
    *lines, _ = kafkatest.tshark('-r', path, '-qzkafka,list', '-zkafka,switch,facts').splitlines()
    return [json.loads(line)['request'] for line in lines]


def test_each_part_has_its_role(path):
    net = Traffic()
    net.connect().ask('Heartbeat', 0, GroupId='a b', GenerationId=5, MemberId='c').answer()
    net.write(path)
    expected = [['group_id', ' group=a b', 0], ['generation_id', ' generation 5', 5], ['member_id', ' member=c', 0]]
    assert parts_of_requests(path) == [expected]


def test_the_parts_end_where_the_summary_is_cut(path):
    """The Info column keeps 239 bytes of a longer text. The lengths move that cut across the start of the last part."""
    net = Traffic()
    client = net.connect()
    expected = []
    for length in range(80, 101):
        group, instance, member = 'g' * 100, 'i' * length, 'm' * 100
        fields = {'GroupId': group, 'InstanceId': instance, 'MemberId': member, 'MemberEpoch': 1234567890}
        client.ask('ConsumerGroupHeartbeat', 0, SubscribedTopicNames=None, TopicPartitions=None, **fields).answer()
        expected.append(f' group={group} member epoch 1234567890 instance={instance} member={member}'[:239] + '…')
    net.write(path)
    requests = parts_of_requests(path)
    assert [''.join(text for _, text, _ in parts) for parts in requests] == expected
    assert [kind for kind, _, _ in requests[0]] == ['group_id', 'member_epoch', 'group_instance_id', 'cut']
    assert [kind for kind, _, _ in requests[-1]] == ['group_id', 'member_epoch', 'cut']


@pytest.mark.parametrize('count', [2, 7])
def test_error_keeps_the_details_of_the_summary(responses, count):
    failed = [{'Index': index, 'ErrorCode': 6} for index in range(count)]
    failed[1]['CurrentLeader'] = {'LeaderId': 2}
    net = Traffic()
    net.connect().ask('Produce', 11, Acks=1).answer(
        Responses=[{'Name': 'orders', 'PartitionResponses': failed}],
        NodeEndpoints=[{'NodeId': 2, 'Host': 'two', 'Port': 9092}],
        ThrottleTimeMs=873,
    )
    places = 'orders-0, ' if count == 2 else 'orders partitions 0-6, including '
    assert responses(net) == [f'NOT_LEADER_OR_FOLLOWER {places}orders-1 (leader is node 2 at two:9092) throttled 873ms']


def test_details_stay_with_their_own_error(responses):
    topics = [
        {'Name': name, 'ErrorCode': 36, 'ErrorMessage': f'{name} exists', 'NumPartitions': count}
        for name, count in [('x', 3), ('y', 7)]
    ]
    net = Traffic()
    net.connect().ask('CreateTopics', 7).answer(Topics=topics)
    assert responses(net) == [
        'TOPIC_ALREADY_EXISTS x: x exists (3 partitions); TOPIC_ALREADY_EXISTS y: y exists (7 partitions)'
    ]


def test_throttle_time_is_shown_beside_any_selected_error(kafkashark, path):
    topics = [{'Name': name, 'PartitionResponses': [{'ErrorCode': code}]} for name, code in [('x', 29), ('y', 3)]]
    net = Traffic()
    net.connect().ask('Produce', 8, Acks=1).answer(Responses=topics, ThrottleTimeMs=40)
    net.write(path)
    assert 'TOPIC_AUTHORIZATION_FAILED x-0 throttled 40ms' in kafkashark('list', path, '--errors', '--topic=x')[0]
