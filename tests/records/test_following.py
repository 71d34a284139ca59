"""Links between batches, outcomes of transactions, the bytes of a record's parts, and the topics of fetch sessions.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
from xml.etree import ElementTree

import pytest

import kafkarecords
import kafkatest
from kafkatraffic import Traffic

TRANSACTIONAL, CONTROL, LOG_APPEND_TIME = 0x10, 0x20, 0x08
ABORTED, COMMITTED = '1', '2'
LINKS = 'produced_in', 'fetched_in', 'outcome', 'end_txn_in'
FIELDS = *(f'kafka.record_batch.{name}' for name in LINKS), 'kafka.topic_name', 'kafka.record.header.pair'


def batch(value, offset=0, producer=-1, attributes=0, key=None, headers=()):
    record = kafkarecords.record(0, key, value.encode(), headers)
    octets = bytearray(kafkarecords.batch([record], attributes, offset))
    struct.pack_into('>qhi', octets, 43, producer, 0, offset if producer >= 0 else -1)
    struct.pack_into('>I', octets, 17, kafkarecords.crc32c(octets[21:]))
    return bytes(octets)


def marker(offset, producer, commits):
    return batch('\0' * 6, offset, producer, TRANSACTIONAL | CONTROL, struct.pack('>hh', 0, commits))


def last(client):
    return str(len(client.capture.frames))


def topic_field(topic, name):
    return {'TopicId' if isinstance(topic, bytes) else name: topic}


def produce(client, topic, records, offset=0, error=0, acks=-1, **request):
    named = topic_field(topic, 'Name')
    data = [{**named, 'PartitionData': [{'Records': records}]}]
    frame = last(client.ask('Produce', 13 if 'TopicId' in named else 7, Acks=acks, TopicData=data, **request))
    if acks == 0:
        client.outstanding.pop()
    else:
        client.answer(Responses=[{**named, 'PartitionResponses': [{'BaseOffset': offset, 'ErrorCode': error}]}])
    return frame


def fetch(client, topic, records, isolation=0, **partition):
    named = topic_field(topic, 'Topic')
    client.ask('Fetch', 13 if 'TopicId' in named else 11, IsolationLevel=isolation)
    return last(client.answer(Responses=[{**named, 'Partitions': [{'Records': records, **partition}]}]))


def end(client, producer, commits, error=0):
    frame = last(client.ask('EndTxn', 1, TransactionalId='tx', ProducerId=producer, Committed=commits))
    client.answer(ErrorCode=error)
    return frame


def add_links(traffic, expect):
    east, west = traffic.connect().metadata(), traffic.connect(broker='10.0.0.3')
    west.metadata((('10.0.0.3', 9092),), cluster='west')

    def linked(case, produced, *fetched):
        expect(case, produced, fetched_in=','.join(fetched))
        for frame in fetched:
            expect(case, frame, produced_in=produced)

    linked('twice', produce(east, 'a', batch('a'), 5), *(fetch(east, 'a', batch('a', 5)) for _ in range(2)))
    linked('acks=0', produce(east, 'b', batch('b'), acks=0), fetch(east, 'b', batch('b', 9)))
    expect('retry', produce(east, 'c', batch('c'), -1, error=19), fetched_in='')
    linked('retry', produce(east, 'c', batch('c'), 3), fetch(east, 'c', batch('c', 3)))
    copies = [produce(east, 'd', batch('d'), offset) for offset in (0, 1)]
    expect('duplicates', fetch(east, 'd', batch('d') + batch('d', 1)), produced_in=','.join(copies))
    linked('append time', produce(east, 'e', batch('e')), fetch(east, 'e', batch('e', attributes=LOG_APPEND_TIME)))
    old = [kafkarecords.message(offset, None, b'f') for offset in (0, 7)]
    linked('format 0', produce(east, 'f', old[0], 7), fetch(east, 'f', old[1]))
    linked('topic ID', produce(east, b'g' * 16, batch('g')), fetch(east, b'g' * 16, batch('g')))
    expect('recreated', fetch(east, b'h' * 16, batch('g')), produced_in='')
    expect('other content', fetch(east, 'a', batch('z', 5)), produced_in='')
    expect('other topic', fetch(east, 'z', batch('a', 5)), produced_in='')
    expect('other cluster', fetch(west, 'a', batch('a', 5)), produced_in='')

    data = [{'Name': 'i', 'PartitionData': [{'Records': batch('i')}]}]
    produced = last(east.ask('Produce', 7, Acks=-1, TopicData=data))
    linked('before the response', produced, fetch(traffic.connect('follower'), 'i', batch('i', 4)))
    east.answer(Responses=[{'Name': 'i', 'PartitionResponses': [{'BaseOffset': 4}]}])


def add_transactions(traffic, expect):
    client = traffic.connect()

    def written(value, offset, producer):
        return batch(value, offset, producer, TRANSACTIONAL)

    first = produce(client, 't', written('commit', 0, 1), TransactionalId='tx')
    expect('commit', first, outcome=COMMITTED, end_txn_in=end(client, 1, True))
    second = produce(client, 't', written('by EndTxn', 2, 1), 2, TransactionalId='tx')
    end(client, 1, True, error=120)
    ended = end(client, 1, False)
    for frame in second, fetch(client, 't', written('by EndTxn', 2, 1)):
        expect('abort after a failed commit', frame, outcome=ABORTED, end_txn_in=ended)
    expect('open', produce(client, 't', written('open', 4, 1), 4, TransactionalId='tx'), outcome='', end_txn_in='')

    records = written('by list', 0, 2) + marker(1, 2, False) + written('after', 2, 2)
    listed = fetch(client, 'u', records, 1, AbortedTransactions=[{'ProducerId': 2, 'FirstOffset': 0}])
    expect('listed', listed, outcome=f'{ABORTED},{COMMITTED}')
    expect('marker', fetch(client, 'v', written('by marker', 0, 3) + marker(1, 3, False)), outcome=ABORTED)
    expect('marker after a gap', fetch(client, 'w', written('gap', 0, 4)), outcome='')
    fetch(client, 'w', marker(5, 4, False))


def add_lost_ends(traffic, expect):
    """A transaction commits, but the capture lacks a part of its EndTxn. The next one aborts with the same epoch."""

    def write(client, producer, offset):
        records = batch('lost', offset, producer, TRANSACTIONAL)
        return produce(client, f'lost{producer}', records, offset, TransactionalId='tx')

    def add(client, producer, partition=0):
        topics = [{'Name': f'lost{producer}', 'Partitions': [partition]}]
        fields = {'V3AndBelowTransactionalId': 'tx', 'V3AndBelowProducerId': producer, 'V3AndBelowTopics': topics}
        client.ask('AddPartitionsToTxn', 1, **fields).answer()

    client = traffic.connect()
    first = write(client, 5, 0)
    end(client, 5, True)
    del traffic.frames[-2:]
    client.heartbeat()  # its response shows that the capture lacks the bytes
    second = write(client, 5, 2)
    expect('after a gap', second, outcome=ABORTED, end_txn_in=end(client, 5, False))
    expect('before a gap', first, outcome='', end_txn_in='')

    client = traffic.connect()
    expect('added again', write(client, 6, 0), outcome='', end_txn_in='')
    add(client, 6)
    second = write(client, 6, 2)
    add(client, 6, partition=1)
    expect('another partition added', second, outcome=ABORTED, end_txn_in=end(client, 6, False))

    client = traffic.connect()
    expect('lost response', write(client, 7, 0), outcome='', end_txn_in=end(client, 7, True))
    del traffic.frames[-1]
    end(client, 7, False)


def add_session(traffic, expect):
    client = traffic.connect()
    both = [{'Topic': name, 'Partitions': [{'Partition': 0}, {'Partition': 1}]} for name in 'xy']
    for epoch, request, names in (
        (0, {'Topics': both}, 'x,y'),
        (1, {}, 'x,y'),
        (2, {'ForgottenTopicsData': [{'Topic': 'x', 'Partitions': [0]}]}, 'x,y'),
        (3, {'ForgottenTopicsData': [{'Topic': 'x', 'Partitions': [1]}]}, 'y'),
        (4, {}, 'y'),
        (0, {'Topics': both[:1]}, 'x'),
        (-1, {}, ''),
    ):
        frame = last(client.ask('Fetch', 11, SessionEpoch=epoch, **request))
        if 'ForgottenTopicsData' not in request:
            expect('session', frame, topic_name=names)
        expect('session', last(client.answer()), topic_name=names)


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    traffic, expected = Traffic(), []

    def expect(case, frame, **values):
        expected.append((case, frame, values))

    for add in add_links, add_transactions, add_lost_ends, add_session:
        add(traffic, expect)
    parts = batch('', key=b'key', headers=[(b'tenant', b'acme'), (b'flag', None), (b'no', b''), (b'bin', b'\0\xff\1')])
    expect('headers', produce(traffic.connect(), 'parts', parts), pair='tenant=acme,flag,no=,bin=0x00ff01')
    path = str(tmp_path_factory.mktemp('following') / 'traffic.pcap')
    traffic.write(path, 262144)
    return path, expected


def test_fields(capture):
    path, expected = capture
    lines = kafkatest.tshark('-2', '-r', path, '-Tfields', *(f'-e{field}' for field in FIELDS)).splitlines()
    names = [field.rpartition('.')[2] for field in FIELDS]
    rows = {str(number): dict(zip(names, line.split('\t'), strict=True)) for number, line in enumerate(lines, 1)}
    assert [(case, frame, {name: rows[frame][name] for name in values}) for case, frame, values in expected] == expected


def test_filters_in_one_pass(capture):
    path, expected = capture
    lines = kafkatest.tshark('-r', path, '-Ykafka.record_batch.produced_in || kafka.topic_name == "y"').splitlines()
    found = {line.split()[0] for line in lines}
    assert found >= {frame for _, frame, one in expected if one.get('produced_in') or 'y' in one.get('topic_name', '')}


def test_aborted_records_in_one_pass(capture):
    rows = map(json.loads, kafkatest.tshark('-r', capture[0], '-qzkafka,records').splitlines())
    aborted = [(row['direction'], row['value']) for row in rows if row.get('aborted')]
    assert aborted == [('fetched', 'by EndTxn'), ('fetched', 'by list'), ('fetched', 'by marker')]


@pytest.mark.parametrize(
    ('listed', 'has_markers'),
    [((4, 0, 6), True), ((6, 4, 0), False), ((), True), ((0, 2, 4, 6), True)],
    ids=['unsorted', 'markers unreadable', 'list too short', 'list too long'],
)
def test_aborted_transactions_in_any_order(tmp_path, listed, has_markers):
    """Of four transactions, only the second is committed. Without their keys, markers only end a transaction."""
    traffic, records = Traffic(), b''
    for offset in range(0, 8, 2):
        records += batch('data', offset, 7, TRANSACTIONAL)
        unreadable = batch('', offset + 1, 7, TRANSACTIONAL | CONTROL, struct.pack('>hh', 0, 9))
        records += marker(offset + 1, 7, offset == 2) if has_markers else unreadable
    aborted = [{'ProducerId': 7, 'FirstOffset': offset} for offset in listed]
    fetch(traffic.connect(), 'a', records, isolation=1, AbortedTransactions=aborted)
    rows = map(json.loads, traffic.run(tmp_path, '-qzkafka,records').splitlines())
    assert [row['offset'] for row in rows if row.get('aborted')] == [0, 4, 6]


def test_markers_say_how_the_transaction_ended(capture):
    lines = kafkatest.tshark('-r', capture[0], '-Okafka', '-Ykafka.topic_name == "v"').splitlines()
    marked = [line.strip() for line in lines if line.endswith(', ABORT')]
    assert marked == ['RecordBatch v2: offset 1, 1 record, control, ABORT', 'Record[0]: offset 1, ABORT']


def test_bytes_are_the_content(capture):
    pdml = ElementTree.fromstring(kafkatest.tshark('-r', capture[0], '-Ykafka.record.header.pair', '-Tpdml'))
    for name, content in ('key', b'key'), ('value', b''), ('header.key', b'tenant'), ('header.value', b'acme'):
        item = pdml.find(f".//field[@name='kafka.record.{name}']")
        assert (int(item.get('size')), item.get('value', '')) == (len(content), content.hex())


def test_text_of_a_value_is_whole_or_empty(tmp_path):
    longest = 'x' * (1 << 20)
    texts = ['a longer text', 'short', 'größer', longest]
    others = [b'\xff', b'a\0b', b'', None, longest.encode() + b'x']
    traffic = Traffic()
    records = [kafkarecords.record(0, None, value) for value in [*map(str.encode, texts), *others]]
    produce(traffic.connect(), 'a', kafkarecords.batch(records, crc=0))
    printed = traffic.run(tmp_path, '-Ykafka.record', '-Tjson', '-ekafka.record.value.text')
    [packet] = json.loads(printed)
    assert packet['_source']['layers']['kafka.record.value.text'] == texts + [''] * len(others)


def test_one_pass_forgets_only_old_batches(tmp_path):
    traffic = Traffic()
    client = traffic.connect()
    old, recent, other = (kafkarecords.message(0, None, value) for value in (b'old', b'recent', b'other'))
    produce(client, 'a', old)
    fetch(client, 'b', other * 30000)
    produced = produce(client, 'a', recent)
    fetch(client, 'b', other * 15000)
    fetch(client, 'a', old + recent)
    field = 'kafka.record_batch.produced_in'
    assert traffic.run(tmp_path, '-Y', field, '-Tfields', '-e', field).split() == [produced]


def test_a_read_filter_leaves_no_links_to_removed_frames(tmp_path):
    """A removed frame passes its number on to the next one, so several batches have the same frame and offset."""
    traffic = Traffic()
    removed, kept = traffic.connect().heartbeat(), traffic.connect()
    produce(removed, 'a', batch('a'), 0)
    removed.ask('Produce', 7, Acks=-1, TopicData=[{'Name': 'a', 'PartitionData': [{'Records': batch('b')}]}])
    produce(kept, 'a', batch('c'), 1)
    removed.answer(Responses=[{'Name': 'a', 'PartitionResponses': [{'BaseOffset': 2}]}])
    for client in removed, removed, kept:
        fetch(client, 'a', batch('a') + batch('c', 1) + batch('b', 2))
    produce(kept, 't', batch('t', 0, 1, TRANSACTIONAL), TransactionalId='tx')
    end(removed, 1, True)
    kept.heartbeat()
    fields = '-eframe.number', *(f'-e{field}' for field in FIELDS[: len(LINKS)])
    lines = traffic.run(tmp_path, '-2', '-Rtcp.stream == 1 && kafka', '-Tfields', *fields).splitlines()
    assert [line.split('\t') for line in lines if not line.strip().isdigit()] == [
        ['1', '', '4', '', ''],
        ['4', '1', '', '', ''],
        ['5', '', '', COMMITTED, ''],
    ]
