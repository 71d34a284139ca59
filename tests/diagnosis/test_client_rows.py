"""A row of the table of clients states only what holds for its records and partitions.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct

import pytest

import kafkarecords
import replaying
from kafkatraffic import Traffic, batch

OFFSET_OUT_OF_RANGE = 1
NOT_LEADER_OR_FOLLOWER = 6


class Clients(Traffic):
    def output(self, *options):
        self.write(self.path)
        return replaying.run('--only-pass', *options, self.path)

    def text(self, statistic='clients'):
        return ' '.join(self.output(f'-zkafka,{statistic}').split())

    def cells(self, *keys, select='client=app'):
        lines = self.output(f'-zkafka,select,{select}', '-zkafka,clients,json').splitlines()
        return [[row[key] for key in keys] for row in map(json.loads, lines)]


@pytest.fixture
def net(tmp_path):
    clients = Clients()
    clients.path = tmp_path / 'traffic.pcap'
    return clients


def write(client, records, acks=-1, partition=0, base=0, **request):
    data = [{'Name': 'orders', 'PartitionData': [{'Index': partition, 'Records': records}]}]
    client.ask('Produce', 7, Acks=acks, TopicData=data, **request)
    if acks != 0:
        client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'Index': partition, 'BaseOffset': base}]}])


def read(client, count=5, end=5, partition=0, **request):
    records = batch(count)
    return client.fetch(
        0, request=request, PartitionIndex=partition, HighWatermark=end, LastStableOffset=end, Records=records
    )


def heartbeat(net, group):
    return net.connect().ask('Heartbeat', 2, GroupId=group, GenerationId=1, MemberId='a').answer()


def assignment(partition):
    return struct.pack('>hih6siii', 0, 1, 6, b'orders', 1, partition, -1)


def marker(offset):
    return kafkarecords.batch([kafkarecords.record(0, b'\0\0\0\1', bytes(6))], attributes=0x30, base_offset=offset)


@pytest.mark.parametrize('order', [(0, -1, 0, -1), (-1, -1, 0, 0)])
def test_acks_and_idempotence_have_their_records(net, order):
    for acks in order:
        write(net.connect(), batch(20, sequence=0) if acks else batch(3), acks)
    assert 'acks=0 (6 records), all (40 records);' in net.text()
    assert 'idempotent (40 records), not idempotent (6 records);' in net.text()
    [[acks, idempotent, mixed]] = net.cells('acks', 'idempotent', 'mixed_settings')
    assert (acks, idempotent) == (None, None)
    assert {'setting': 'acks', 'value': 'all', 'records': 40} in mixed


def test_the_names_of_one_process_are_not_stated_for_another(net):
    client = net.connect().ask('ApiVersions', 3, ClientSoftwareName='franz', ClientSoftwareVersion='1').answer()
    client.ask('SaslHandshake', 1, Mechanism='PLAIN').answer()
    client.ask('SaslAuthenticate', 0, AuthBytes=b'\0ann\0password').answer()
    write(client, batch(2), TransactionalId='t')
    assert 'franz 1; user ann; transactional ID t; acks=all;' in net.text()
    assert net.cells('mixed_settings') == [[[]]]
    write(net.connect(), batch(7))
    assert 'franz 1 (2 records); user ann (2 records); transactional ID t (2 records); acks=all;' in net.text()


def test_a_library_from_another_connection_is_marked(net):
    net.connect().ask('ApiVersions', 3, ClientSoftwareName='franz', ClientSoftwareVersion='1').answer()
    write(net.connect(), batch())
    assert 'franz 1 (in other requests);' in net.text()
    assert net.cells('software', 'mixed_settings') == [['franz 1', []]]


def test_racks_have_their_records(net):
    brokers = [{'NodeId': i, 'Host': f'10.0.0.{i}', 'Port': 9092, 'Rack': f'zone-{i}'} for i in (2, 3, 4)]
    read(net.connect().ask('Metadata', 4).answer(Brokers=brokers), 2)
    read(net.connect(broker='10.0.0.3'), 5, partition=1, RackId='zone-3')
    net.connect(broker='10.0.0.4').fetch(0, request={'RackId': 'zone-4'}, PartitionIndex=2)
    assert 'rack zone-3 (5 records); broker rack zone-2 (2 records), zone-3 (5 records);' in net.text()


def test_each_group_of_a_client_has_its_own_row(net):
    read(net.resume('audit'), 3)
    read(net.resume('billing'), 5)
    keys = 'group', 'records', 'repeated_records', 'lag'
    assert sorted(net.cells(*keys)) == [['audit', 3, 0, 2], ['billing', 5, 0, 0]]
    read(net.resume('audit'), 4)
    assert net.cells(*keys, select='group=audit') == [['audit', 7, 3, 1]]


@pytest.mark.parametrize('begin', [heartbeat, Traffic.resume])
def test_groups_that_cannot_be_told_apart_repeat_nothing(net, begin):
    for client in [begin(net, 'audit'), begin(net, 'billing')]:
        read(client)
    assert net.cells('records', 'repeated_records', 'lag', 'mixed_groups') == [[10, 0, None, True]]
    assert 'may include the fetches of several groups' in net.text()


def test_one_group_repeats_what_it_read_before_it_resumed(net):
    read(net.connect(late=True))
    read(net.resume('billing'))
    assert net.cells('group', 'records', 'repeated_records') == [['billing', 10, 5]]


def test_a_group_is_not_stated_for_the_topic_of_another_process(net):
    net.resume('billing', topic='refunds')
    read(net.connect())
    assert net.cells('topic', 'group') == [['orders', None]]


def test_a_group_is_not_stated_for_another_topic_on_its_connection(net):
    shared = read(net.resume('audit'))
    net.resume('billing', topic='refunds')
    shared.ask('Fetch', 11, Topics=[{'Topic': 'refunds', 'Partitions': [{'FetchOffset': 0}]}]).answer()
    shared.fetch(5, HighWatermark=6, Records=kafkarecords.batch([kafkarecords.record(0, b'k', b'v')], base_offset=5))
    assert sorted(net.cells('topic', 'group', 'records')) == [['orders', 'audit', 6], ['refunds', 'billing', 0]]


def test_markers_are_neither_repeated_records_nor_progress(net):
    client = net.connect()
    for _ in range(2):
        client.fetch(0, HighWatermark=8, Records=batch(7) + marker(7))
    client.fetch(8, HighWatermark=9, Records=marker(8))
    [[repeated, first, last]] = net.cells('repeated_records', 'first_progress', 'last_progress')
    assert (repeated, first) == (7, last)


@pytest.mark.parametrize(('end', 'lag', 'cell'), [(5, None, 'unknown'), (8, 3, '3+')])
@pytest.mark.parametrize('source', ['assignment', 'metadata', 'write'])
def test_a_lag_without_an_unread_partition_is_marked(net, source, end, lag, cell):
    if source == 'assignment':
        net.connect().join(1, partitions=(0, 1))
    elif source == 'metadata':
        net.connect('admin').metadata(leaders=(1, 1))
    else:
        write(net.connect('writer'), batch(), partition=1)
    read(net.connect(), end=end)
    assert net.cells('partitions', 'lag', 'partial_lag') == [[1, lag, True]]
    assert f' {cell} - lag unknown in at least 1 partition;' in net.text()


def test_the_partitions_of_other_members_are_not_missing(net):
    read(net.connect().metadata(leaders=(1, 1)).join(1, members='ab')).commit(5)
    assert net.cells('lag', 'commit_lag', 'partial_lag') == [[0, 0, False]]


def test_a_partition_whose_owner_never_fetches_is_missing(net):
    read(net.connect().join(1, members='ab')).commit(5)
    other = net.connect('other').ask('SyncGroup', 2, GroupId='billing', GenerationId=1, MemberId='b')
    other.answer(Assignment=assignment(1))
    assert net.cells('commit_lag', 'partial_commit_lag') == [[None, True]]
    read(other, partition=1)
    assert net.cells('commit_lag', 'partial_commit_lag') == [[0, False]]


def test_a_partition_that_the_leader_assigns_to_nobody_is_missing(net):
    client = net.connect().join(1)
    assignments = [{'MemberId': 'a', 'Assignment': assignment(0)}]
    client.ask('SyncGroup', 2, GroupId='billing', GenerationId=1, MemberId='a', Assignments=assignments)
    read(client.answer(Assignment=assignment(0)))
    assert net.cells('lag') == [[0]]
    write(net.connect('writer'), batch(), partition=1)
    assert net.cells('lag') == [[None]]


@pytest.mark.parametrize(('end', 'commit_lag'), [(0, 0), (9, None)])
def test_a_partition_without_a_commit_is_missing_unless_it_is_empty(net, end, commit_lag):
    client = read(net.connect().join(1, partitions=(0, 1))).commit(5)
    client.fetch(end, PartitionIndex=1, HighWatermark=end, LastStableOffset=end)
    assert net.cells('lag', 'commit_lag') == [[0, commit_lag]]


@pytest.mark.parametrize('is_closed', [False, True])
def test_the_lag_is_unknown_where_the_client_has_lost_the_leader(net, is_closed):
    lost = read(net.connect(broker='10.0.0.3'), partition=1)
    if is_closed:
        lost.close()
    else:
        lost.fetch(5, PartitionIndex=1, ErrorCode=NOT_LEADER_OR_FOLLOWER, HighWatermark=-1)
    net.pause(20000)
    read(net.connect())
    assert net.cells('lag') == [[None]]
    read(net.connect(), partition=1)
    assert net.cells('lag') == [[0]]


@pytest.mark.parametrize('resumes_first', [False, True])
def test_another_connection_ends_the_refusal_of_an_offset(net, resumes_first):
    first = net.resume('billing') if resumes_first else net.connect()
    first.fetch(0, ErrorCode=OFFSET_OUT_OF_RANGE, HighWatermark=-1).close()
    assert net.cells('lag') == [[None]]
    read(net.connect() if resumes_first else net.resume('billing'), end=8)
    assert net.cells('lag') == [[3]]


def test_a_missing_request_may_have_been_a_write(net):
    client = net.connect().metadata().produce(batch())
    del net.frames[-2]
    client.metadata()
    assert 'no Produce' not in net.text()
    assert 'at least 2 requests' in net.text()


def test_a_missing_response_may_have_been_progress(net):
    client = net.connect().produce(batch())
    del net.frames[-1]
    client.metadata()
    assert ' unknown - - ' in net.text()


@pytest.mark.parametrize(
    ('client_id', 'api', 'is_broker'),
    [
        ('broker-3-txn-marker-sender', 'WriteTxnMarkers', True),
        ('AddPartitionsManager-client-3', 'AddPartitionsToTxn', True),
        ('adminclient-3', 'WriteTxnMarkers', False),
        ('3', 'AddPartitionsToTxn', False),
    ],
)
def test_the_helpers_of_a_broker_are_that_broker(net, client_id, api, is_broker):
    net.connect(client_id).ask(api, 1).answer().produce(batch())
    assert ('Broker 3' in net.text('diagnosis')) == is_broker


def test_the_last_progress_is_not_stated_if_the_last_write_had_acks_0(net):
    client = net.connect()
    write(client, batch())
    net.pause(20000)
    write(client, batch(), acks=0)
    assert 'after 0.0 s acks=0' in net.text()


@pytest.mark.parametrize('versions', [(7, 13), (13, 7)])
@pytest.mark.parametrize('order', [(-1, 0), (0, -1)])
def test_the_last_write_decides_if_a_topic_is_written_by_name_and_by_id(net, versions, order):
    topics = {7: {'Name': 'orders'}, 13: {'TopicId': bytes(range(16))}}
    for version, acks in zip(versions, order, strict=True):
        topic = topics[version]
        client = net.connect()
        client.ask('Produce', version, Acks=acks, TopicData=[topic | {'PartitionData': [{'Records': batch()}]}])
        if acks != 0:
            client.answer(Responses=[topic | {'PartitionResponses': [{}]}])
    net.connect().ask('Metadata', 12).answer(Topics=[topics[7] | topics[13]])
    assert net.cells('topic', 'records') == [['orders', 2]]
    assert ('after 0.0 s acks=0' in net.text()) == (order[-1] == 0)


def test_consumers_that_only_resume_from_different_groups_repeat_nothing(net):
    for group in 'audit', 'billing':
        coordinator = net.connect()
        coordinator.ask('OffsetFetch', 5, GroupId=group, Topics=[{'Name': 'orders', 'PartitionIndexes': [0]}])
        coordinator.answer(Topics=[{'Name': 'orders', 'Partitions': [{'CommittedOffset': 0}]}])
        read(net.connect())
    assert net.cells('records', 'repeated_records', 'mixed_groups') == [[10, 0, True]]


def test_each_group_selects_a_row_that_they_may_share(net):
    for group in 'audit', 'billing':
        heartbeat(net, group)
        read(net.connect(late=True))
    assert net.cells('records', 'mixed_groups', select='group=audit') == [[10, True]]


def test_the_first_response_of_a_second_leg_is_not_counted(net):
    legs = net.connect(late=True), net.connect(broker='10.0.0.3', late=True)
    answer = [{'Topic': 'orders', 'Partitions': [{'HighWatermark': 5, 'Records': batch(5)}]}]
    for leg in legs:
        leg.request_bytes('Fetch', 11)  # It was sent before the capture began.
        leg.answer(Responses=answer)
    for leg in legs:
        leg.stream(True, leg.produce_bytes(batch(sequence=0)))
    rows = map(json.loads, net.output('-zkafka,clients,json').splitlines())
    assert [(row['direction'], row['records']) for row in rows] == [('fetched', 5), ('produced', 1)]
