"""Info, list, clients, story, the statistics and kafka.records_total count the same records.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import csv
import json
import re
import struct

import pytest

import commands
import kafkarecords
import kafkatest
from kafkatraffic import Traffic, batch

TRANSACTIONAL = 0x10
TRANSACTIONAL_CONTROL = 0x30
GZIP = 1
TOO_LOW = 'The count of records is too low in frame'
COUNT = re.compile(r': (\d+)(?: of \d+)? records?\b')


def marker(offset, commits=True):
    outcome = kafkarecords.record(0, struct.pack('>hh', 0, commits), bytes(6))
    return kafkarecords.batch([outcome], attributes=TRANSACTIONAL_CONTROL, base_offset=offset)


def wrapper(count, magic=1, key=None, cut=0):
    inner = b''.join(kafkarecords.message(offset, None, b'v', magic) for offset in range(count))
    return kafkarecords.message(count - 1, key, kafkarecords.gzipped(inner[: len(inner) - cut]), magic, GZIP)


def fetched(folder, records):
    net = Traffic()
    net.connect('shop').fetch(0, Records=records, HighWatermark=100)
    net.write(folder / 'fetch.pcap')
    return folder / 'fetch.pcap'


def shared(folder, records, ranges):
    partition = {
        'Records': records,
        'AcquiredRecords': [{'FirstOffset': first, 'LastOffset': last, 'DeliveryCount': 1} for first, last in ranges],
    }
    topic_id = bytes(range(16))
    net = Traffic()
    client = net.connect('shop')
    client.ask('ShareFetch', 1, GroupId='billing', Topics=[{'TopicId': topic_id, 'Partitions': [{}]}])
    client.answer(Responses=[{'TopicId': topic_id, 'Partitions': [partition]}])
    net.write(folder / 'share.pcap')
    return folder / 'share.pcap'


def command(*words):
    return commands.run(commands.KAFKASHARK, *words).stdout


def total(capture, *options):
    text = kafkatest.tshark('-r', capture, '-Tfields', '-ekafka.records_total', *options)
    return sum(map(int, re.findall(r'\d+', text)))


def in_story(capture, client):
    lines = map(json.loads, command('story', capture, client, '--json').splitlines())
    return sum(row['records'] for line in lines for row in line.get('rows', ()))


def counts_by_view(capture, client):
    condition = f'-Ykafka.exchange.client_id == "{client}"'
    table = command('clients', capture, '--client', client)
    texts = {
        'Info': COUNT.findall(kafkatest.tshark('-r', capture, condition)),
        'list': COUNT.findall(command('list', capture, '--client', client)),
        'clients': re.findall(r'(?:fetched|produced) +\S+ +\S+ +\d+ +(\d+)', table),
    }
    counts = {view: sum(map(int, numbers)) for view, numbers in texts.items()}
    exchanges = csv.DictReader(kafkatest.tshark('-qr', capture, '-zkafka,exchanges').splitlines(), delimiter='\t')
    own = [row for row in exchanges if row['client_id'] == client]
    tree = kafkatest.tshark('-qr', capture, f'-zkafka,tree,{condition.removeprefix("-Y")}')
    rows = map(json.loads, command('clients', capture, '--json', '--client', client).splitlines())
    return counts | {
        'story': in_story(capture, client),
        'field': total(capture, condition),
        'tree': sum(map(int, re.findall(r'Records (?:fetched|produced) +(\d+)', tree))),
        'exchanges': sum(int(row['records']) for row in own),
        'topic_records': sum(int(row['topic_records'] or 0) for row in own if row['topic_records'].isdigit()),
        'clients --json': sum(row['records'] for row in rows),
    }


def assert_count(capture, client, expected):
    counts = counts_by_view(capture, client)
    assert counts == dict.fromkeys(counts, expected)


def test_the_sample_with_transactions():
    """The producer writes two transactions of ten records, and the consumer fetches both with four markers."""
    assert_count(kafkatest.captures()['java44-txn'], 'java-ctp', 20)


@pytest.mark.parametrize(
    ('records', 'count', 'markers', 'text'),
    [
        (batch(1) + marker(1), 1, 1, '1 record and 1 marker'),
        (marker(0) + batch(3, 1) + marker(4), 3, 2, '3 records and 2 markers'),
        (marker(0), 0, 1, '1 marker'),
    ],
    ids=['one of each', 'several', 'only a marker'],
)
def test_markers_are_named_apart(tmp_path, records, count, markers, text):
    capture = fetched(tmp_path, records)
    assert_count(capture, 'shop', count)

    details = kafkatest.tshark('-r', capture, '-Okafka')
    assert f'orders-0: {text} from 0' in details
    assert f'partition 0, {text} [lag' in details

    row = json.loads(command('clients', capture, '--json').splitlines()[0])
    assert (row['records'], row['markers']) == (count, markers)
    assert row['records_per_batch'] == (count or None)


@pytest.mark.parametrize(
    ('ranges', 'count'),
    [([(0, 9)], 8), ([(2, 6)], 4), ([(0, 0), (2, 2), (8, 9)], 3), ([(4, 4)], 0), ([(5, 8), (0, 3)], 8)],
)
def test_a_share_consumer_gets_the_records_that_it_has_acquired(tmp_path, ranges, count):
    capture = shared(tmp_path, batch(4) + marker(4) + batch(4, 5) + marker(9), ranges)
    assert_count(capture, 'shop', count)


@pytest.mark.parametrize(
    ('ranges', 'unacquired'),
    [([(0, 7)], []), ([(2, 6)], [0, 1, 7]), ([(4, 5), (0, 1), (7, 7)], [2, 3, 6]), ([(1, 1), (2, 2), (0, 6)], [7])],
)
def test_records_marks_and_shapes_omit_what_is_not_acquired(tmp_path, ranges, unacquired):
    capture = shared(tmp_path, batch(4) + batch(4, 4), ranges)
    records = map(json.loads, command('records', capture, '--offset', '0-').splitlines())
    assert [record['offset'] for record in records if 'unacquired' in record] == unacquired
    assert command('records', capture, '--text').count('[not acquired]') == len(unacquired)

    response = json.loads(kafkatest.tshark('-r', capture, '-qzkafka,outlines').splitlines()[1])
    assert [count for _, count, _, _ in response['records'][0]['shapes']] == [8 - len(unacquired)]


def of_producer(octets):
    """Return the batch as one of the producer 7."""
    changed = bytearray(octets)
    struct.pack_into('>qhi', changed, 43, 7, 0, 0)
    struct.pack_into('>I', changed, 17, kafkarecords.crc32c(changed[21:]))
    return bytes(changed)


@pytest.mark.parametrize(('first', 'counts'), [(0, ['4']), (2, ['2']), (5, [])])
def test_story_counts_only_the_aborted_records_that_are_acquired(tmp_path, first, counts):
    aborted = kafkarecords.batch([kafkarecords.record(i, None, b'v') for i in range(4)], attributes=TRANSACTIONAL)
    records = of_producer(aborted) + of_producer(marker(4, commits=False)) + batch(2, 5)
    story = command('story', shared(tmp_path, records, [(first, 6)]), 'shop')
    assert re.findall(r'(\d+)\s+aborted\s+record', story) == counts


@pytest.mark.parametrize('name', ['old-1.1.1-mixed-formats', 'old-0.8.2.2-sarama', 'kafka07-made'])
def test_compressed_messages_of_old_formats_in_the_samples(name):
    capture = kafkatest.captures()[name]
    listed = len(command('records', capture).splitlines())
    assert total(capture) == total(capture, '-Wn') == total(capture, '-2') == listed


@pytest.mark.parametrize(('magic', 'key'), [(0, None), (1, None), (1, b'key')])
def test_views_that_do_not_decompress_say_so(tmp_path, magic, key):
    capture = fetched(tmp_path, wrapper(5, magic, key) + kafkarecords.message(5, None, b'v', magic))
    assert total(capture) == in_story(capture, 'shop') == 6
    assert re.search(r'Records fetched +6 ', kafkatest.tshark('-r', capture, '-qzkafka,tree'))
    assert 'orders-0: compressed records' in kafkatest.tshark('-r', capture)
    assert 'orders-0: compressed records' in command('list', capture)
    assert re.search(r' [1-6]\+ ', command('clients', capture))


@pytest.mark.parametrize(
    ('records', 'option', 'count', 'warns'),
    [
        (wrapper(5), '-n', '5', False),
        (wrapper(5), '-okafka.decompress:FALSE', '', True),
        (wrapper(5), '-okafka.headers_only:TRUE', '', True),
        (wrapper(5, cut=1), '-n', '4', True),
        (kafkarecords.message(0, None, b'not gzip', 1, GZIP), '-n', '', True),
        (kafkarecords.message(0, None, None, 1, GZIP), '-n', '', True),
    ],
    ids=['whole', 'not decompressed', 'skipped', 'cut', 'corrupt', 'null'],
)
def test_a_count_that_is_too_low_has_a_warning(tmp_path, records, option, count, warns):
    capture = fetched(tmp_path, records)
    text, log = kafkatest.tshark('-r', capture, option, '-Tfields', '-ekafka.records_total', stderr=True)
    assert text.strip() == count
    assert (TOO_LOW in log) == warns
