"""kafkashark records, compared with what Kafka's own classes and the serializers of schema registries read.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import base64
import json
import lzma
import re
import shutil
import struct
import sys
from collections import Counter
from pathlib import Path

import pytest

import kafkarecords
import kafkatest
from kafkatraffic import Traffic

PCAPS = Path(kafkatest.ROOT, 'pcaps')


def parse(output):
    return [json.loads(line, parse_constant=pytest.fail) for line in output.split('\n')[:-1]]


def restore(record, name):
    """The bytes of a key or value in hexadecimal, restored as the manual describes."""
    form = record.get(f'{name}_format')
    if form:
        return base64.b64decode(record[f'{name}_base64' if form == 'decoded' else name]).hex()
    return None if record[name] is None else record[name].encode().hex()


def batch(*pairs, **options):
    return kafkarecords.batch([kafkarecords.record(delta, *pair) for delta, pair in enumerate(pairs)], **options)


@pytest.mark.parametrize('run', ['random-1', 'random-2', 'partial-3'])
def test_kafkas_classes_read_the_same(kafkashark, tmp_path, monkeypatch, run):
    monkeypatch.setattr(sys, 'path', [str(Path(kafkatest.ROOT, 'tests/oracle')), *sys.path])
    import archive

    archive.unpack(PCAPS / f'oracle/{run}.tar.xz', tmp_path)
    expected = Counter(
        (
            case['frame'],
            record['offset'] if case['dir'] == 'response' else None,
            None if record['timestamp'] == -1 else record['timestamp'],
            bool(one.get('control')),
            record['key'],
            record['value'],
            tuple((header['key'].encode().hex(), header['value']) for header in record.get('headers', ())),
        )
        for case in parse((tmp_path / 'cases.jsonl').read_text())
        for field in case.get('records') or ()
        for one in field['batches']
        for record in one['records']
    )
    found = Counter(
        (
            record['frame'],
            record['offset'] if record['direction'] == 'fetched' else None,
            record['timestamp'],
            'control' in record,
            restore(record, 'key'),
            restore(record, 'value'),
            tuple((restore(header, 'key'), restore(header, 'value')) for header in record['headers']),
        )
        for record in parse(kafkashark('records', tmp_path / 'cases.pcap')[0])
    )
    assert expected
    assert found == expected


@pytest.mark.parametrize('name', ['franz-go-1.22', 'java39-mix', 'old-0.8.2.2-sarama', 'old-0.10.2.2-sarama'])
def test_produced_record_has_the_offset_at_which_it_is_fetched(kafkashark, name):
    places = {'produced': {}, 'fetched': {}}
    for record in parse(kafkashark('records', kafkatest.captures()[name])[0]):
        places[record['direction']][record['topic'], record['partition'], record['offset']] = restore(record, 'value')
    both = places['produced'].keys() & places['fetched'].keys()
    assert len(both) > 10
    assert {place: places['produced'][place] for place in both} == {place: places['fetched'][place] for place in both}


def test_values_are_decoded_by_their_schemas(kafkashark, tmp_path):
    folder = tmp_path / 'the "schemas"'
    shutil.copytree(PCAPS / 'values/folder.schemas', folder)
    kafkashark('fetch-schemas', '--offline', folder)
    records = parse(kafkashark('records', '--schemas', folder, PCAPS / 'values/folder.pcap')[0])
    by_bytes = {restore(record, 'value'): record for record in records}
    with lzma.open(PCAPS / 'values/folder.truth.jsonl.xz', 'rt', encoding='utf-8') as file:
        truths = [one for one in map(json.loads, file) if one['part'] == 'value' and 'decoded' in one]

    compared = Counter()
    for truth in truths:
        record, expected = by_bytes[truth['octets']], truth['decoded']
        if truth['topic'] == 'bakery-visits' or truth['type'] == 'JSON':
            assert record['value'] == expected
        elif truth.get('name') == 'bakery.orders.Order' and truth['type'] == 'PROTOBUF':
            assert record['value_schema'] == truth['name']
            for name in 'id', 'paid', 'ratio', 'text', 'place', 'crumbs':
                assert record['value'].get(name) == expected.get(name)
        else:
            continue
        compared[truth['type']] += 1
    assert compared.keys() == {'AVRO', 'JSON', 'PROTOBUF'}


@pytest.fixture(scope='module')
def traffic(tmp_path_factory):
    made = Traffic()
    client = made.connect('till')

    def produce(records, acks=-1, topic='orders'):
        client.ask('Produce', 7, Acks=acks, TopicData=[{'Name': topic, 'PartitionData': records}])

    produce(
        [
            {'Index': 3, 'Records': batch((b'a', b'one'), (b'b', None, [(b'h', b'\xff'), (b'h', None)]))},
            {'Index': 4, 'Records': batch((b'a', b'refused'))},
        ]
    )
    answers = [{'Index': 4, 'ErrorCode': 6, 'BaseOffset': -1}, {'Index': 3, 'BaseOffset': 70}]
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': answers}])
    marker = batch((struct.pack('>hh', 0, 0), struct.pack('>hi', 0, 9)), attributes=0x30, base_offset=72)
    client.fetch(70, PartitionIndex=3, Records=batch((b'a', b'one'), base_offset=70) + marker)
    client.fetch(73, PartitionIndex=3, Records=batch((b'lost', b''), attributes=kafkarecords.GZIP, payload=b'no gzip'))
    produce([{'Records': batch((b'\x00\xfe', b'"frame":1\n\x1b'))}], acks=0, topic='audit')
    produce([{'Records': batch((b'a', b''))}], topic='audit')
    path = tmp_path_factory.mktemp('records') / 'traffic.pcap'
    made.write(path)
    return path


def columns(output, *names):
    return [tuple(record.get(name) for name in names) for record in parse(output)]


def test_what_became_of_each_record(kafkashark, traffic):
    output, errors = kafkashark('records', traffic)
    assert columns(output, 'direction', 'topic', 'partition', 'offset', 'error', 'unpaired', 'control', 'value') == [
        ('produced', 'orders', 3, 70, None, None, None, 'one'),
        ('produced', 'orders', 3, 71, None, None, None, None),
        ('produced', 'orders', 4, None, 'NOT_LEADER_OR_FOLLOWER', None, None, 'refused'),
        ('fetched', 'orders', 3, 70, None, None, None, 'one'),
        ('fetched', 'orders', 3, 72, None, None, 'ABORT', {'CoordinatorEpoch': 9}),
        ('produced', 'audit', 0, None, None, 'no response expected', None, '"frame":1\n\x1b'),
        ('produced', 'audit', 0, None, None, 'response not captured', None, ''),
    ]
    assert set(columns(output, 'client', 'client_id', 'broker')) == {('10.0.0.1', 'till', '10.0.0.2:9092')}
    assert parse(output)[1]['headers'] == [
        {'key': 'h', 'value': '/w==', 'value_format': 'base64'},
        {'key': 'h', 'value': None},
    ]
    assert '\x1b' not in output
    assert 'Records are missing from 1 message, first in frame' in errors


def test_warning_names_the_file_and_its_frame(kafkashark, split, traffic, tmp_path):
    frame = int(re.search(r'first in frame (\d+):', kafkashark('records', traffic)[1])[1])
    files = split(traffic, tmp_path, 1000)  # of one frame each
    assert f'first in frame 1 of {files[frame - 1]}:' in kafkashark('records', tmp_path)[1]


def test_selection(kafkashark, traffic):
    output = kafkashark('records', '--key', 'a', traffic, '--topic', 'orders')[0]
    assert columns(output, 'direction', 'partition') == [('produced', 3), ('produced', 4), ('fetched', 3)]
    assert columns(kafkashark('records', '--key', 'b', '--key', 'AP4=', traffic)[0], 'key') == [('b',), ('AP4=',)]
    assert 'none of the 7 records matches' in kafkashark('records', '--key', 'c', traffic, status=1)[1]


def test_ring_names_the_file_and_its_frame(kafkashark, traffic, split, tmp_path):
    whole = parse(kafkashark('records', '-', stdin=traffic.read_bytes())[0])
    count = len(kafkatest.tshark('-r', traffic).splitlines())
    files = split(traffic, tmp_path, count)
    expected = [record | {'file': str(files[record['frame'] - 1]), 'frame': 1} for record in whole]
    assert parse(kafkashark('records', *reversed(files))[0]) == expected


def test_filter_of_the_statistic_keeps_the_offsets(traffic):
    output = kafkatest.tshark('-q', '-r', traffic, '-z', 'kafka,records,kafka.partition_id == 4 && tcp.dstport == 9092')
    assert columns(output, 'offset') == [(70,), (71,), (None,)]


def test_listing_leaves_display_filters_intact():
    options = ['-r', PCAPS / 'values/registry.pcap', '-Ykafka.registry.schema_id', '-Tfields', '-eframe.number']
    frames = kafkatest.tshark(*options).split()
    assert len(frames) > 1
    assert [line for line in kafkatest.tshark(*options, '-zkafka,records').splitlines() if line.isdigit()] == frames


def test_truncated_partition_does_not_repeat_the_one_before(tmp_path):
    made = Traffic()
    partitions = [{'PartitionIndex': index, 'Records': batch((None, b'x' * 200))} for index in range(2)]
    made.connect().ask('Fetch', 11).answer(Responses=[{'Topic': 'orders', 'Partitions': partitions}])
    output = made.run(tmp_path, '-qz', 'kafka,records', snaplen=max(map(len, made.frames)) - 100)
    assert columns(output, 'partition') == [(0,)]
