"""The table of clients, and the all-clear that shows its first rows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import json
import pathlib
import re
import uuid

import pytest

import kafkarecords
import kafkatest
import replaying
from kafkatraffic import Traffic, batch
from scenarios import scenario

NOT_ENOUGH_REPLICAS, UNSUPPORTED_VERSION = 19, 35
CAPTURES = kafkatest.captures() | {
    path.name: path for path in sorted(pathlib.Path(kafkatest.ROOT, 'pcaps').glob('*/*.pcap*'))
}
HEADERS_ONLY = '-okafka.headers_only:TRUE'


def rows_of(path, *options):
    return list(map(json.loads, replaying.run('--only-pass', *options, '-zkafka,clients,json', path).splitlines()))


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def path(net, tmp_path):
    """Call it to write the capture."""

    def write(snaplen=262144):
        net.write(tmp_path / 'traffic.pcap', snaplen)
        return tmp_path / 'traffic.pcap'

    return write


def pick(row, *keys):
    return [row[key] for key in keys]


def write(client, count, base, partition=0):
    client.stream(True, client.produce_bytes(batch(count, sequence=base), partition))
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'Index': partition, 'BaseOffset': base}]}])


@pytest.mark.parametrize('name', CAPTURES)
def test_counts_agree_with_the_lines_of_records(name):
    options = [f'-d{word}' for word in kafkatest.options(name) if re.fullmatch(r'tcp.port==\d+,kafka', word)]
    lines = rows_of(CAPTURES[name], *options, '-zkafka,records')
    records = [one for one in lines if 'type' not in one and 'second_leg' not in one]
    # A line may have an ID whose name comes later, so only the total of such a client can be compared.
    with_ids = {one['client_id'] for one in records if one['topic'] == one.get('topic_id')}

    def subject(one):
        topic = None if one['client_id'] in with_ids else one['topic']
        return one['client'], one['client_id'] or None, topic, one['direction']

    listed = collections.Counter(map(subject, records))
    for rows in [one for one in lines if 'type' in one], rows_of(CAPTURES[name], *options, HEADERS_ONLY):
        counted = collections.Counter()
        for row in rows:
            counted[subject(row)] += row['records'] + row['markers'] + row['unacquired_records']
        partial = {subject(row) for row in rows if row['partial']}
        if any('Kafka 0.7' in row['removed_versions'] for row in rows):
            assert partial
            continue
        assert set((listed - counted) + (counted - listed)) <= partial
        if name.startswith(('java', 'franz', 'kafkajs', 'kcat')) and 'quorum' not in name:
            assert not any(row['partial'] for row in rows if row['topic'])


def test_a_producer(net, path):
    writer = net.connect('till')
    writer.ask('ApiVersions', 3, ClientSoftwareName='franz', ClientSoftwareVersion='1.2').answer()
    write(writer, 4, 0)
    net.pause(2000)
    write(writer, 2, 0, partition=700)
    (row,) = rows_of(path())
    assert pick(row, 'client', 'client_id', 'software', 'topic') == ['10.0.0.1', 'till', 'franz 1.2', 'orders']
    assert pick(row, 'direction', 'partitions', 'records', 'bytes') == ['produced', 2, 6, len(batch(4) + batch(2))]
    assert pick(row, 'acks', 'compression', 'idempotent', 'records_per_batch') == [-1, 'none', True, 3]
    assert pick(row, 'removed_versions', 'lag', 'group', 'partial') == [[], None, None, False]
    assert row['first_contact'] <= row['first_progress'] < row['last_progress']


def test_rejected_and_unconfirmed_records_count_but_are_no_progress(net, path):
    rejected = net.connect('rejected')
    for _ in range(2):
        rejected.produce(batch(3), error=NOT_ENOUGH_REPLICAS)
    data = [{'Name': 'orders', 'PartitionData': [{'Records': batch(1)}]}]
    net.connect('careless').ask('Produce', 7, Acks=0, TopicData=data)
    found = [pick(row, 'client_id', 'records', 'acks', 'last_progress') for row in rows_of(path())]
    assert found == [['rejected', 6, -1, None], ['careless', 1, 0, None]]


def test_the_lag_of_a_consumer_that_hangs_grows_with_the_writes(net, path):
    reader = net.connect('reader')
    reader.fetch(0, HighWatermark=5, LastStableOffset=5, Records=batch(5))
    reader.join(1).fetch(5, HighWatermark=8, LastStableOffset=8, Records=batch(3, 5))
    topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 5}]}]
    reader.ask('OffsetCommit', 7, GroupId='billing', Topics=topics)
    reader.answer(Topics=[{'Name': 'orders', 'Partitions': [{}]}])
    write(net.connect('writer'), 40, 8)
    row = rows_of(path())[0]
    assert pick(row, 'client_id', 'group', 'records', 'lag', 'commit_lag') == ['reader', 'billing', 8, 40, 43]


def test_a_consumer_that_fetches_but_does_not_commit_comes_first(net, path):
    write(net.connect('writer'), 40, 0, partition=1)
    reader = net.connect('reader').join(1).fetch(0, HighWatermark=8, LastStableOffset=8, Records=batch(8))
    topics = [{'Name': 'orders', 'Partitions': [{'CommittedOffset': 2}]}]
    reader.ask('OffsetCommit', 7, GroupId='billing', Topics=topics)
    reader.answer(Topics=[{'Name': 'orders', 'Partitions': [{}]}])
    reader.fetch(8, HighWatermark=8, LastStableOffset=8)
    titles, first = replaying.page(path()).partition('what you expect:\n')[2].splitlines()[:2]
    assert titles.endswith('Lag  Commit lag')
    assert first.startswith('reader') and first.split()[-2:] == ['0', '6']


def test_racks(net, path):
    reader = net.connect('reader').ask('Metadata', 4)
    brokers = [{'NodeId': i, 'Host': f'10.0.0.{i}', 'Port': 9092, 'Rack': f'zone-{i}'} for i in (2, 3)]
    reader.answer(Brokers=brokers).fetch(0, request={'RackId': 'zone-3'}, HighWatermark=1, Records=batch())
    assert [pick(row, 'rack', 'broker_rack') for row in rows_of(path())] == [['zone-3', 'zone-2']]


def test_clients_that_do_nothing_have_a_row(net, path):
    net.connect().client_hello('kafka.test')
    net.connect('probe').ask('ApiVersions', 0).answer()
    spare = net.connect('spare').join(1, partitions=())
    size = spare.next[True] - 1000 + spare.next[False] - 5000
    found = [pick(row, 'client_id', 'group', 'topic', 'direction', 'records') for row in rows_of(path())]
    assert found == [['spare', 'billing', None, None, 0], [None, None, None, None, 0], ['probe', None, None, None, 0]]
    lines = replaying.run('--only-pass', '-zkafka,clients', path()).splitlines()
    assert lines[1].split(None, 2) == [
        'spare',
        '10.0.0.1',
        f'no Produce or Fetch request; 2 requests, 1 connection, {size} B; group billing',
    ]


def test_a_response_from_before_the_first_request_belongs_to_the_client_of_its_connection(net, path):
    net.connect(late=True).close()
    for name, offset in ('first', 10), ('second', 20):
        reader = net.connect(name, late=True)
        reader.request_bytes('Fetch', 11)
        partition = {'HighWatermark': offset + 1, 'Records': batch(1, offset)}
        reader.answer(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])
        reader.fetch(offset + 1, HighWatermark=offset + 3, Records=batch(2, offset + 1))
    found = [pick(row, 'client_id', 'records', 'lag') for row in rows_of(path())]
    assert sorted(found) == [['first', 3, 10], ['second', 3, 0]]


def test_the_table_does_not_count_markers(net, path):
    marker = kafkarecords.batch([kafkarecords.record(0, b'\0\0\0\1', bytes(6))], attributes=0x30, base_offset=7)
    net.connect().fetch(0, HighWatermark=8, Records=batch(7) + marker)
    assert [pick(row, 'records', 'markers') for row in rows_of(path())] == [[7, 1]]
    assert replaying.run('--only-pass', '-zkafka,clients', path()).splitlines()[1].split()[6] == '7'


def test_a_response_that_is_cut_off_is_no_progress(net, path):
    client = net.connect().ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{}]}])
    partitions = [{'PartitionIndex': i, 'HighWatermark': 5, 'Records': batch(5, size=50)} for i in range(2)]
    client.send(False, client.response_bytes(Responses=[{'Topic': 'orders', 'Partitions': partitions}])[:-100])
    client.close()
    assert [pick(row, 'batches', 'first_progress', 'last_progress') for row in rows_of(path())] == [[2, None, None]]


def test_a_topic_id_whose_name_comes_late_has_one_row(net, path):
    topic, reader = uuid.UUID(int=77).bytes, net.connect('reader')
    write(net.connect('writer'), 1, 0)

    def fetch(offset):
        reader.ask('Fetch', 13, ReplicaId=-1, Topics=[{'TopicId': topic, 'Partitions': [{'FetchOffset': offset}]}])
        reader.answer(Responses=[{'TopicId': topic, 'Partitions': [{'HighWatermark': 9, 'Records': batch(2, offset)}]}])

    fetch(0)
    reader.ask('Metadata', 10).answer(Topics=[{'Name': 'orders', 'TopicId': topic}])
    fetch(2)
    rows = rows_of(path(), '-zkafka,select,client=reader')
    assert [pick(row, 'topic', 'partitions', 'records', 'lag') for row in rows] == [['orders', 1, 4, 5]]


@pytest.mark.parametrize(('lost', 'produced', 'fetched'), [(-2, [4, True], [6, False]), (-1, [6, False], [4, True])])
def test_a_count_is_partial_if_a_whole_message_with_records_is_missing(net, path, lost, produced, fetched):
    """The capture lacks either the requests or the responses of the second round."""
    writer, reader = net.connect('writer'), net.connect('reader')
    for offset in 0, 2, 4:
        writer.produce(batch(2))
        reader.fetch(offset, HighWatermark=6, Records=batch(2, offset))
        if offset == 2:
            del net.frames[lost - 2], net.frames[lost]
    rows = {row['client_id']: pick(row, 'records', 'partial') for row in rows_of(path())}
    assert rows == {'writer': produced, 'reader': fetched}


@pytest.mark.parametrize('is_new_connection', [False, True])
def test_a_missing_request_marks_the_client_that_produces(net, path, is_new_connection):
    """Either the connection has no other Produce request, or another client ID uses it afterwards."""
    writer = net.connect('writer').produce(batch(2))
    if is_new_connection:
        writer = net.connect('writer').metadata()
    writer.produce(batch(2))
    del net.frames[-2]
    writer.client_id = 'writer' if is_new_connection else 'admin'
    writer.metadata()
    assert [pick(row, 'client_id', 'records') for row in rows_of(path()) if row['partial']] == [['writer', 2]]


def test_a_count_from_cut_messages_is_partial(net, path):
    net.connect('reader').fetch(0, HighWatermark=6, Records=batch(3, size=200) + batch(3, 3, size=200))
    assert [row['partial'] for row in rows_of(path(snaplen=300))] == [True]
    assert '+: The count is partial' in replaying.run('--only-pass', '-zkafka,clients', path(snaplen=300))


@pytest.mark.parametrize(('error', 'notes'), [(0, 1), (UNSUPPORTED_VERSION, 0)])
def test_removed_versions_are_a_note_if_the_broker_accepts_them(net, path, error, notes):
    client = net.connect('old')
    client.stream(True, client.produce_bytes(b'', version=2))
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': error}]}])
    client.stream(True, client.produce_bytes(batch(), version=3))
    client.answer()
    assert [row['removed_versions'] for row in rows_of(path())] == [['Produce v2']]
    found = [one for one in replaying.findings(path()) if one['cause'] == 'outdated_version']
    assert [(one['severity'], one['summary'].split(': ')[1]) for one in found] == [('note', 'Produce v2')] * notes


@scenario('Produce v2')
def outdated_version(net, faulty):
    client = net.connect('old')
    client.stream(True, client.produce_bytes(batch(), version=2 if faulty else 3))
    client.answer()


def test_names_stay_text_and_fit_a_terminal(net, path):
    client = net.connect('\x1b[2J\n' + 'é' * 5000)
    token = b'\0Endpoint=sb://bus.example/;SharedAccessKey=c2VjcmV0c2VjcmV0\0password'
    client.ask('SaslHandshake', 1, Mechanism='PLAIN').answer().ask('SaslAuthenticate', 0, AuthBytes=token).answer()
    write(client, 1, 0)
    (row,) = rows_of(path())
    assert row['user'].endswith('SharedAccessKey=*')
    assert row['client_id'].isprintable()
    assert replaying.run('--only-pass', '-zkafka,clients', path()).splitlines()[1].startswith(row['client_id'] + ' ')
    terminal = {'KAFKASHARK_COLUMNS': '150'}
    lines = kafkatest.tshark('-r', str(path()), '-qzkafka,clients', environment=terminal).splitlines()
    assert row['client_id'] in ''.join(map(str.strip, lines[2:]))
    assert all(line.isprintable() and len(line) <= 150 and 'c2Vj' not in line for line in lines)


def test_offsets_at_the_limit_do_not_overflow_the_lag(net, path):
    reader, most = net.connect('reader'), 2**63 - 1
    for partition in range(3):
        reader.fetch(0, PartitionIndex=partition, HighWatermark=most, LastStableOffset=most)
    assert [row['lag'] for row in rows_of(path())] == [most]


def test_the_all_clear_shows_the_first_rows(net, path):
    for number in range(10):
        write(net.connect(f'till-{number}'), number + 1, 0, partition=number)
    page = replaying.page(path())
    assert page.startswith('No known problem found.\n')
    assert [line.split()[0] for line in page.splitlines() if ' produced ' in line] == [
        f'till-{number}' for number in range(9, 1, -1)
    ]
    assert 'All 10 rows: kafkashark clients' in page


def test_a_rejected_record_counts_if_its_topic_is_named_while_it_is_in_flight(net, path):
    topic = {'TopicId': bytes(range(16))}
    other, writer = net.connect('other').produce(batch()), net.connect('writer')
    writer.ask('Produce', 13, Acks=-1, TopicData=[topic | {'PartitionData': [{'Records': batch(3)}]}])
    other.ask('Metadata', 12).answer(Topics=[topic | {'Name': 'orders'}])
    writer.answer(Responses=[topic | {'PartitionResponses': [{'ErrorCode': NOT_ENOUGH_REPLICAS}]}])
    assert [row['unacknowledged_records'] for row in rows_of(path()) if row['client_id'] == 'writer'] == [3]


@pytest.mark.parametrize(('has_other', 'time'), [(False, '13:22'), (True, '14:02')])
def test_progress_in_a_stuck_partition_ends_with_its_last_commit(net, path, has_other, time):
    reader = net.connect().join(1, partitions=(0, 1)).fetch(0, HighWatermark=5, Records=batch(5))
    net.pause(2000)
    reader.commit(5)
    for count in range(2, 7):
        net.pause(8000)
        reader.fetch(5, HighWatermark=5 + count, Records=batch(count, 5)).heartbeat()
        if has_other:
            reader.fetch(count, PartitionIndex=1, HighWatermark=count + 1, Records=batch(1, count))
    assert [row['last_progress'][14:19] for row in rows_of(path())] == [time]
