"""Avro data after a schema ID that fits both the binary encoding and the JSON encoding.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import re
import struct
from types import SimpleNamespace

import pytest

import commands
import kafkarecords
import kafkatest
import replaying
from kafkarecords import unsigned, varint
from traffic import Traffic, with_id

INT, LONG, FLOAT, DOUBLE, STRING, USER, CHOICE = range(1, 8)
USER_FIELDS = [{'name': 'id', 'type': 'long'}, {'name': 'name', 'type': 'string'}]
# The text null is the binary index 55, followed by three bytes.
BRANCHES = ['null', *({'type': 'fixed', 'name': f'F{index}', 'size': 3} for index in range(1, 56))]
SCHEMAS = {
    INT: 'int',
    LONG: 'long',
    FLOAT: 'float',
    DOUBLE: 'double',
    STRING: 'string',
    USER: {'type': 'record', 'name': 'User', 'fields': USER_FIELDS},
    CHOICE: BRANCHES,
}
DOUBT = 'the data fits both'
SEVEN = with_id(INT, b'7')  # also the binary -28
JSON_PROOF = with_id(INT, b'170')
BINARY_PROOF = with_id(INT, varint(1000))


def text(value):
    return json.dumps(value, separators=(',', ':')).encode()


# Each has its schema, a value whose JSON is no binary Avro, and a value whose JSON is.
KINDS = {
    'int': (INT, 170, 7),
    'long': (LONG, -5, 0),
    'float': (FLOAT, 101.25, 12.5),
    'double': (DOUBLE, 1.5, 12345.75),
    'string': (STRING, 'short', 'sixteen letters!'),
    'record': (USER, {'id': 1, 'name': 'eve'}, {'id': 1, 'name': 'x'}),
    'union': (CHOICE, {'F1': 'abc'}, None),
}
# Each has its records, and the last one's value and doubt.
TOPICS = {
    'binary': ([BINARY_PROOF, SEVEN], -28, None),
    'alone': ([SEVEN], -28, DOUBT),
    'only-digits': ([SEVEN, SEVEN], -28, DOUBT),
    'object-alone': ([with_id(USER, b'{"id":1,"name":"x"}')], {'id': 1, 'name': 'x'}, DOUBT),
    'json-then-binary': ([JSON_PROOF, BINARY_PROOF, SEVEN], -28, DOUBT),
    'binary-then-json': ([BINARY_PROOF, JSON_PROOF, SEVEN], -28, DOUBT),
    'binary-among-json': ([JSON_PROOF, BINARY_PROOF], 1000, None),
    'other-schema': ([with_id(LONG, b'170'), SEVEN], -28, DOUBT),
    'damage-is-no-proof': ([with_id(INT, b'\x80'), with_id(INT, b'"a"'), SEVEN], -28, DOUBT),
    'long-id': ([struct.pack('>bq', 0, INT) + data for data in (b'170', b'7')], 7, None),
    'no-digit': ([with_id(INT, varint(3))], 3, None),
    'length-like-a-space': ([with_id(STRING, varint(16) + b'"fourteen chars"')], '"fourteen chars"', None),
}
for kind, (schema_id, proof, value) in KINDS.items():
    TOPICS[f'json-{kind}'] = [with_id(schema_id, text(proof)), with_id(schema_id, text(value))], value, None


def batch_of(values=(), keys=()):
    pairs = [(None, value) for value in values] + [(key, None) for key in keys]
    records = [kafkarecords.record(index, key, value) for index, (key, value) in enumerate(pairs)]
    return kafkarecords.batch(records)


def produce(traffic, batch, topic='t', client='app'):
    request = kafkarecords.produce_request(batch, topic.encode(), client=client.encode())
    connection = traffic.connect(1, 200, 9092)
    frame = connection.request(request)
    name = struct.pack('>h', len(topic)) + topic.encode()
    connection.response(struct.pack('>ii', 1, 1) + name + struct.pack('>iihqqi', 1, 0, 0, 0, -1, 0))
    return frame


def fetch_by_id(traffic, topic_id, batch):
    """Add a Fetch v13, whose topic has no name."""
    connection = traffic.connect(1, 200, 9092)
    connection.request(struct.pack('>hhihbiiiibii', 1, 13, 1, -1, 0, -1, 500, 1, 1000, 0, 0, -1) + b'\1\1\1\0')
    partition = struct.pack('>ihqqqbi', 0, 0, 9, 9, 0, 0, -1) + unsigned(len(batch) + 1) + batch
    connection.response(struct.pack('>ibihi', 1, 0, 0, 0, 0) + b'\2' + topic_id + b'\2' + partition + b'\0\0\0')


@pytest.fixture(scope='module')
def folder(tmp_path_factory):
    directory = tmp_path_factory.mktemp('schemas')
    for number, schema in SCHEMAS.items():
        (directory / f'{number}.avsc').write_text(json.dumps(schema), 'utf-8')
    return directory


def output_of(command, path, folder, *options):
    return commands.run(commands.KAFKASHARK, command, path, '--schemas', folder, *options).stdout


def records_of(path, folder, *options):
    return [json.loads(line) for line in output_of('records', path, folder, *options).splitlines()]


def tshark(path, folder, *options):
    return kafkatest.tshark('-r', str(path), f'-okafka.schema_folder:{folder}', *options)


def shown(path, folder, frame, *options):
    """Return the value in a frame, and its expert infos."""
    fields = '-Tfields', '-ekafka.record.value.json', '-e_ws.expert.message'
    value, experts = tshark(path, folder, f'-Yframe.number=={frame}', *fields, *options).rstrip('\n').split('\t')
    return json.loads(value), experts


def details(path, folder, frame, *clicks):
    """Return the tree of a frame in the window."""
    opening = f'set=kafka.schema_folder:{folder}', f'start=0,1000,{path}', 'stop'
    closing = 'close', 'set=kafka.schema_folder:'
    return replaying.run(*opening, *clicks, f'details={frame},{frame}', *closing, is_window=True)


@pytest.fixture(scope='module')
def last_records(tmp_path_factory, folder):
    traffic = Traffic()
    for topic, (values, *_) in TOPICS.items():
        for one in values:
            produce(traffic, batch_of([one]), topic)
    traffic.write(path := tmp_path_factory.mktemp('topics') / 'topics.pcap')
    return {record['topic']: record for record in records_of(path, folder)}


@pytest.mark.parametrize('topic', TOPICS)
def test_earlier_records_decide_the_encoding(last_records, topic):
    _, expected, doubt = TOPICS[topic]
    record = last_records[topic]
    assert (record['value_format'], record['value']) == ('decoded', expected)
    assert [doubt in sentence for sentence in record.get('value_doubts', [])] == ([True] if doubt else [])


def test_keys_have_their_own_proofs(tmp_path, folder):
    traffic = Traffic()
    produce(traffic, batch_of([BINARY_PROOF], [JSON_PROOF]))
    produce(traffic, batch_of([SEVEN], [SEVEN]))
    traffic.write(path := tmp_path / 'keys.pcap')
    *_, with_value, with_key = records_of(path, folder)
    assert (with_value['value'], with_key['key']) == (-28, 7)
    assert 'doubts' not in json.dumps([with_value, with_key])


def test_the_inner_key_of_a_window_is_a_proof(tmp_path, folder):
    traffic = Traffic()
    start = struct.pack('>q', 1_700_000_000_000)
    produce(traffic, batch_of(keys=[JSON_PROOF + start, SEVEN + start]))
    traffic.write(path := tmp_path / 'window.pcap')
    last = records_of(path, folder, '--key-format', 'time-window')[-1]
    assert (last['key']['key'], last.get('key_doubts')) == (7, None)


def test_topics_without_names_have_their_own_proofs(tmp_path, folder):
    traffic = Traffic()
    for topic_id, value in (b'a', JSON_PROOF), (b'b', BINARY_PROOF), (b'a', SEVEN), (b'b', SEVEN):
        fetch_by_id(traffic, topic_id * 16, batch_of([value]))
    traffic.write(path := tmp_path / 'unnamed.pcap')
    records = records_of(path, folder)[2:]
    assert [(record['value'], record.get('value_doubts')) for record in records] == [(7, None), (-28, None)]


@pytest.fixture(scope='module')
def around(tmp_path_factory):
    """The JSON value 7 comes before and after the proof, which another client writes."""
    traffic = Traffic()
    early = produce(traffic, batch_of([SEVEN]))
    proof = produce(traffic, batch_of([JSON_PROOF]), client='other')
    late = produce(traffic, batch_of([SEVEN]), client='late')
    traffic.write(path := tmp_path_factory.mktemp('around') / 'around.pcap')
    return SimpleNamespace(path=path, early=early, proof=proof, late=late)


def test_only_a_record_before_the_proof_has_a_doubt(around, folder):
    value, experts = shown(around.path, folder, around.early)
    assert (value, DOUBT in experts) == (-28, True)
    assert shown(around.path, folder, around.late) == (7, '')


def test_a_record_has_a_doubt_if_a_selector_hides_the_proof(around, folder):
    (record,) = records_of(around.path, folder, '--client', 'late')
    assert DOUBT in record['value_doubts'][0]


@pytest.mark.parametrize('kind', [[], ['--stable'], ['--effects']], ids=str)
def test_golden_texts_have_the_proven_value(around, folder, kind):
    assert re.search(r' 7( \(int\))?$', output_of('golden', around.path, folder, *kind), re.MULTILINE)


def test_records_before_their_schema_are_proofs_for_the_next_ones(tmp_path):
    traffic = Traffic()
    connection = traffic.connect(1, 200, 9092)
    connection.request(kafkarecords.fetch_request())
    frame = connection.response(kafkarecords.fetch_response([batch_of([JSON_PROOF, SEVEN])]))
    traffic.call(f'/schemas/ids/{INT}', {'schema': '"int"'})
    traffic.write(path := tmp_path / 'late.pcap')
    assert tshark(path, '', '-2', '-Tfields', '-ekafka.record.value.json').split() == ['170,7']
    tree = details(path, '', frame)
    assert 'value: 7\n' in tree
    assert 'fits both' not in tree


def test_a_proof_ends_with_its_capture(tmp_path, around, folder):
    traffic = Traffic()
    frame = produce(traffic, batch_of([SEVEN]))
    traffic.write(path := tmp_path / 'alone.pcap')
    steps = f'start=0,1000,{around.path}', 'stop', f'start=0,1000,{path}', 'stop'
    assert DOUBT in details(path, folder, frame, *steps)
