"""kafkashark list keeps the outcome of an exchange at every width, and names its broker.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import re
from pathlib import Path

import pytest

import kafkatest
from kafkashark.commands.list import brokers, details, summaries
from kafkatraffic import ACK, FIN, Traffic, batch
from terminals import on_terminal

MEMBER = 'billing-1-aebfbe78-69ca-4ade-ad29-2050196d90d0'
CLUSTER = [('10.0.0.2', 9092), ('10.0.0.3', 9092), ('10.0.0.4', 9092)]


@pytest.fixture
def entries(kafkashark, tmp_path):
    """Return the heading and each exchange, with single spaces in place of padding and line breaks."""

    def run(net, columns, *options):
        path = tmp_path / 'traffic.pcap'
        net.write(path)
        if columns:
            variables = kafkashark.environment | {'NO_COLOR': '1'}
            text = on_terminal([*kafkashark.program, 'list', path, *options], columns, **variables)
            assert max(map(len, text.splitlines())) <= columns
        else:
            text, _ = kafkashark('list', path, *options)
        return [' '.join(entry.split()) for entry in re.split(r'\n(?! {8})', text.rstrip())]

    return run


def texts(entries):
    """Return what follows the five columns of a narrow table without brokers."""
    return [entry.split(' ', 5)[5] for entry in entries[1:]]


def consumer():
    net = Traffic()
    client = net.connect('billing-consumer')
    client.ask('Heartbeat', 2, GroupId='billing', GenerationId=7, MemberId=MEMBER).answer()
    client.ask('Fetch', 11, MaxWaitMs=500, Topics=[{'Topic': 'orders', 'Partitions': [{'FetchOffset': 5}]}])
    net.pause(500)
    client.answer()
    client.fetch(5, Records=batch(3, offset=5)).commit(8)
    return net


def test_a_narrow_terminal_leaves_out_whole_details(entries):
    assert texts(entries(consumer(), 80)) == [
        'group=billing → ok',
        'orders-0@5 → no records',
        'orders-0@5 → 3 records from 5',
        'orders-0@8 group=billing → ok',
    ]


@pytest.mark.parametrize(('columns', 'options'), [(None, []), (200, []), (80, ['--slowest=9'])])
def test_nothing_is_left_out_of_a_pipe_a_wide_terminal_or_a_ranking(entries, columns, options):
    text = '\n'.join(entries(consumer(), columns, *options))
    assert f'group=billing generation 7 member={MEMBER} → ok' in text
    assert 'no records [asked to wait 500 ms]' in text
    assert 'orders-0@5 → orders-0: 3 records from 5' in text


@pytest.mark.parametrize('columns', [60, 80, 100])
def test_the_outcome_stays_at_every_width(entries, columns):
    topic = 'orders-of-the-department-for-long-names'
    net = Traffic()
    client = net.connect('billing-consumer').join(4, partitions=(0, 2, 5))
    client.ask('Fetch', 11, Topics=[{'Topic': topic, 'Partitions': [{'Partition': 0}, {'Partition': 1}]}])
    partition = {'PartitionIndex': 1, 'Records': batch(12)}
    client.answer(ThrottleTimeMs=70, Responses=[{'Topic': topic, 'Partitions': [partition]}])
    client.ask('InitProducerId', 0, TransactionalId=topic).answer(ProducerId=4711, ProducerEpoch=3)
    leave = {'MemberEpoch': -1, 'MemberId': MEMBER, 'SubscribedTopicNames': None, 'TopicPartitions': None}
    client.ask('ConsumerGroupHeartbeat', 0, GroupId=topic, **leave).answer(MemberEpoch=-1, Assignment=None)
    join, sync, fetch, init, heartbeat = texts(entries(net, columns))
    assert join.endswith('→ generation 4 with 1 member')
    assert sync.endswith('→ assigned orders-0, orders-2, orders-5')
    assert fetch == f'{topic}-0@0, {topic}-1@0 → throttled 70ms {topic}-1: 12 records from 0'
    assert init == f'transaction={topic} → producer 4711 epoch 3'
    assert heartbeat == f'group={topic} leaves → has left'


@pytest.mark.parametrize('columns', [None, 80])
def test_no_record_is_lost_beside_an_error_or_among_many_partitions(entries, columns):
    net = Traffic()
    partitions = [{'PartitionIndex': index, 'Records': batch(index + 1)} for index in range(5)]
    partitions.append({'PartitionIndex': 5, 'ErrorCode': 1})
    net.connect().ask('Fetch', 11).answer(Responses=[{'Topic': 'a', 'Partitions': partitions}])
    _, fetch = entries(net, columns)
    assert '→ OFFSET_OUT_OF_RANGE a-5' in fetch
    assert 'no error: a-0: 1 record from 0, a-1: 2 records from 0, a-2: 3 records from 0 +2 with 9 records' in fetch


def test_a_detail_stays_if_the_exchange_is_about_it(entries):
    net = Traffic()
    client = net.connect('billing-consumer')
    client.ask('EndTxn', 0, TransactionalId='billing', ProducerId=7, ProducerEpoch=2).answer(ErrorCode=47)
    client.ask('LeaveGroup', 3, GroupId='billing', Members=[{'GroupInstanceId': 'pod-1'}]).answer()
    for _ in range(2):
        nodes = [{'BrokerId': node, 'Host': host, 'Port': port} for node, (host, port) in enumerate(CLUSTER)]
        client.ask('DescribeCluster', 0).answer(Brokers=nodes)
    fenced, removed, _, described = texts(entries(net, 80))
    assert 'transaction=billing producer 7 epoch 2 → INVALID_PRODUCER_EPOCH' in fenced
    assert removed == 'group=billing instance=pod-1 → ok'
    assert described.endswith('10.0.0.4:9092')


def test_client_ids_are_cut_where_they_stay_distinct(entries):
    net = Traffic()
    for region in 'east', 'west':
        net.connect(f'harbor-and-dock-dispatch-{region}-service-producer').heartbeat()
    assert [entry.split()[2] for entry in entries(net, 80)[1:]] == ['…east-service-producer', '…west-service-producer']


def test_metadata_counts_partitions_and_repeats_only_addresses_that_change(entries):
    net = Traffic()
    client = net.connect()
    for cluster in CLUSTER, CLUSTER, CLUSTER[:2], CLUSTER:
        client.metadata(cluster, leaders=[1] * 4)
    assert texts(entries(net, 80)) == [
        'orders → orders (4 partitions) 10.0.0.2:9092, 10.0.0.3:9092, 10.0.0.4:9092',
        'orders → orders (4 partitions)',
        'orders → orders (4 partitions) 10.0.0.2:9092, 10.0.0.3:9092',
        'orders → orders (4 partitions) 10.0.0.2:9092, 10.0.0.3:9092, 10.0.0.4:9092',
    ]


def test_each_ranked_kind_is_a_role_of_the_info_column_or_a_remark():
    roles = json.loads(Path(kafkatest.ROOT, 'schemas', 'names.json').read_text('utf-8'))['info']
    kinds = {*details.RANKS, *details.GRANTED, *details.OWNERS, *summaries.PARTIES}
    assert kinds - roles.keys() == {'wait', 'queue'}


def test_a_single_broker_is_named_only_beside_an_error(entries):
    net = Traffic()
    net.connect().heartbeat(error=16).metadata().heartbeat(error=16)
    for columns in None, 80:
        heading, early, metadata, later = entries(net, columns)
        assert 'broker' not in (heading + metadata).lower()
        assert early.endswith('NOT_COORDINATOR group=billing [broker 10.0.0.2:9092]')
        assert later.endswith('NOT_COORDINATOR group=billing [broker 1 at 10.0.0.2:9092]')


def two_brokers(requests_to_first=1):
    net = Traffic()
    first = net.connect('first')
    for _ in range(requests_to_first):
        first.heartbeat()
    net.connect('second', broker='10.0.0.3').heartbeat()
    return net


def test_with_several_brokers_even_the_first_line_names_one(entries):
    assert [entry.split()[3] for entry in entries(two_brokers(), 80)] == ['Broker', '.2', '.3']
    assert [entry.split()[3] for entry in entries(two_brokers(), 160)[1:]] == ['10.0.0.2:9092', '10.0.0.3:9092']
    _, line = entries(two_brokers(), None, '--client=first')
    assert line.split()[2:6] == ['first', 'Heartbeat', 'v2', '1.0']
    assert line.endswith('→ ok [broker 10.0.0.2:9092]')


def test_a_broker_that_appears_late_adds_the_column(entries, kafkashark, tmp_path):
    *_, before, heading, after = entries(two_brokers(2001), 80)
    assert [entry.split()[3] for entry in (before, heading, after)] == ['Heartbeat', 'Broker', '.3']
    output, remarks = kafkashark('list', tmp_path / 'traffic.pcap')
    assert len(output.splitlines()) == 1 + 2002
    assert 'name no broker, belong to 10.0.0.2:9092' in remarks


@pytest.mark.parametrize(
    'names',
    [
        {'127.0.0.1:9092': ':9092', '127.0.0.1:9192': ':9192'},
        {'10.0.0.1:9092': '.1:9092', '10.0.0.1:9094': '.1:9094', '10.0.0.2:9092': '.2:9092'},
        {'10.0.1.7:9092': '.1.7', '10.0.2.7:9092': '.2.7'},
        {'10.0.0.7:9092': '10.0.0.7', '11.0.0.7:9092': '11.0.0.7'},
        {'[::1]:9092': '[::1]', '127.0.0.1:9092': '.1', '[fd00::1]:9092': '::1]'},
    ],
)
def test_short_names_tell_brokers_apart(names):
    assert brokers.short_names(set(names)) == names


def answered_after_close(seconds):
    net = Traffic()
    client = net.connect().ask('Heartbeat', 2, GroupId='billing')
    net.pause(seconds * 1000)
    client.control(True, FIN | ACK)
    client.answer()
    return net


def test_a_response_is_called_late_only_if_it_was_overdue(entries):
    assert entries(answered_after_close(0), None)[1].endswith('→ ok [after the client had closed the connection]')
    assert entries(answered_after_close(3), None)[1].endswith('→ ok [late, after the client had closed the connection]')
    _, request, response = entries(answered_after_close(3), None, '--errors')
    assert 'no response before the client closed the connection after 3.0 s' in request
    assert ' 3002 [late response to frame 4] → ok group=billing' in response


def test_a_response_follows_up_only_on_a_listed_failure(entries):
    assert entries(answered_after_close(3), None, '--errors', '--from=1') == ['']


def test_members_with_one_client_id_keep_the_ends_of_their_ids(entries):
    net = Traffic()
    for group, member in ('a', MEMBER), ('a', MEMBER[:-4] + '77e1'), ('b', MEMBER):
        net.connect('rdkafka').ask('Heartbeat', 2, GroupId=group, GenerationId=7, MemberId=member).answer()
    first, second, single = texts(entries(net, 80))
    assert first.endswith(' member=…90d0 → ok')
    assert second.endswith(' member=…77e1 → ok')
    assert 'member' not in single


def test_shortened_client_ids_of_two_applications_stay_distinct(entries):
    net = Traffic()
    for application in 'harbor', 'quarry':
        for region in 'east', 'west':
            net.connect(f'{application}-and-dock-dispatch-{region}-service-producer').heartbeat()
    assert len({entry.split()[2] for entry in entries(net, 80)[1:]}) == 4


def test_the_error_of_a_second_group_is_not_among_the_successes(entries):
    net = Traffic()
    partitions = [{'PartitionIndex': 0, 'ErrorCode': 88}, {'PartitionIndex': 1, 'CommittedOffset': 7}]
    groups = [{'GroupId': name, 'Topics': [{'Name': 'a', 'Partitions': partitions}]} for name in 'gh']
    groups.append({'GroupId': 'i', 'ErrorCode': 16})
    net.connect().ask('OffsetFetch', 8, Groups=[{'GroupId': name} for name in 'ghi']).answer(Groups=groups)
    _, line = entries(net, None)
    assert line.endswith('group=i; no error: a-1@7 group=g; no error: a-1@7 group=h [broker 10.0.0.2:9092]')


def test_the_error_of_a_group_names_no_topic_of_the_request(entries):
    net = Traffic()
    client = net.connect()
    client.ask('ConsumerGroupHeartbeat', 0, GroupId='g', SubscribedTopicNames=['a']).answer(ErrorCode=16)
    client.ask('OffsetCommit', 2, GroupId='g', Topics=[{'Name': 'a', 'Partitions': [{}]}])
    client.answer(Topics=[{'Name': 'a', 'Partitions': [{'ErrorCode': 16}]}])
    _, heartbeat, commit = entries(net, None, '--errors', '--topic=a')
    assert '→ NOT_COORDINATOR group=g' in heartbeat
    assert '→ NOT_COORDINATOR a-0 group=g' in commit


def test_a_summary_prefers_the_partitions_of_selected_topics(entries):
    net = Traffic()
    asked = [{'Partition': index, 'FetchOffset': 5} for index in range(3)]
    fetched = [{'PartitionIndex': index, 'Records': batch(2)} for index in range(3)]
    client = net.connect().ask('Fetch', 11, Topics=[{'Topic': name, 'Partitions': asked} for name in 'ab'])
    client.answer(Responses=[{'Topic': 'a', 'Partitions': fetched}, {'Topic': 'b', 'Partitions': fetched[:1]}])
    _, line = entries(net, None, '--topic=b')
    assert 'b-0@5, b-1@5, b-2@5 +3' in line
    assert line.endswith('→ b-0: 2 records from 0, a-0: 2 records from 0, a-1: 2 records from 0 +1 with 2 records')


@pytest.mark.parametrize('first_records', [None, b''])
def test_counted_records_do_not_depend_on_the_first_partition(entries, first_records):
    net = Traffic()
    partitions = [{'PartitionIndex': index, 'Records': batch(2)} for index in range(5)]
    partitions[0]['Records'] = first_records
    net.connect().ask('Fetch', 11).answer(Responses=[{'Topic': 'a', 'Partitions': partitions}])
    assert entries(net, None)[1].endswith('+1 with 2 records')
