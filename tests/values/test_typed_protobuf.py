"""A Protobuf value has the names and types of its schema, also if Wireshark's search path lacks that schema.

The encodings are from https://protobuf.dev/programming-guides/encoding/.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import re
import struct

import pytest

import commands
import kafkashark
import kafkatest
from kafkarecords import unsigned
from traffic import Traffic, sized, with_id

SCHEMA = """syntax = "proto3"; package shop;
message Refund { sint64 cents = 1; float weight = 2; bool paid = 3; repeated sint32 steps = 4; Refund part = 5; }"""
DATA = b'\x08\3' + b'\x15' + struct.pack('<f', 2.5) + b'\x18\1' + sized(4, b'\1\2') + sized(5, b'\x08\5') + b'\x48\7'
VALUE = {'cents': -2, 'weight': 2.5, 'paid': True, 'steps': [-1, 1], 'part': {'cents': -3}, '9': 7}
TEXT_FOR_NUMBER = sized(1, b'x')


@pytest.fixture(scope='module', params=['capture', 'folder'])
def source(request, tmp_path_factory):
    """Return a capture, and a folder of schemas that has no subfolder for Wireshark."""
    folder = tmp_path_factory.mktemp('schemas')
    traffic = Traffic()
    if request.param == 'capture':
        traffic.call('/schemas/ids/1', {'schemaType': 'PROTOBUF', 'schema': SCHEMA})
    else:
        (folder / '1.proto').write_text(SCHEMA)
    for topic, data in ('refunds', DATA), ('defaults', b''), ('misfits', TEXT_FOR_NUMBER):
        traffic.produce(topic, with_id(1, b'\0' + data))
    traffic.write(path := tmp_path_factory.mktemp('capture') / 'refunds.pcap')
    return path, folder


def output(source, command, *options):
    path, folder = source
    return commands.run(commands.KAFKASHARK, command, path, '--schemas', folder, *options).stdout


def search_path(folder):
    return f'-ouat:protobuf_search_paths:"{folder}","TRUE"'


def test_records_and_messages(source, monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    path, folder = source
    (record,) = kafkashark.records(path, schemas=folder, topic='refunds')
    request = json.loads(output(source, 'messages', '--topic=refunds'))
    (in_message,) = request['body']['topicData'][0]['partitionData'][0]['records'][0]['records']
    assert record['value'] == in_message['value'] == VALUE
    assert 'value_named' not in record


def test_another_version_in_the_search_path_changes_no_value(tmp_path):
    (tmp_path / '1.proto').write_text(SCHEMA.replace('sint64 cents', 'uint64 points'))
    commands.run(commands.KAFKASHARK, 'fetch-schemas', '--offline', tmp_path)
    (tmp_path / '2.proto').write_text(SCHEMA)
    traffic = Traffic()
    traffic.produce('refunds', with_id(2, b'\0' + DATA))
    traffic.write(path := tmp_path / 'refunds.pcap')
    record = json.loads(output((path, tmp_path), 'records'))
    assert record['value'] == VALUE
    assert 'value_doubts' not in record
    assert 'cents = -2 (sint64)' in output((path, tmp_path), 'explain', '--all')
    options = '-r', str(path), f'-okafka.schema_folder:{tmp_path}', search_path(tmp_path / 'protobuf')
    for condition, is_in_doubt in ('kafka.record', False), ('protobuf.field.name == "weight"', True):
        tree = kafkatest.tshark(*options, '-Y', condition, '-Okafka')
        assert 'cents = -2 (sint64)' in tree
        assert 'points' not in tree
        assert ('Field names are from 1.proto, another version' in tree) == is_in_doubt


@pytest.mark.parametrize('lacks', ['type', 'import'])
def test_types_that_only_the_search_path_has(tmp_path, lacks):
    """The preference table names the type, or the registry's schema imports a file that the user has added."""
    (own := tmp_path / 'own').mkdir()
    (own / 'rate.proto').write_text('syntax = "proto3"; message Rate { double rate = 1; sint32 step = 2; }')
    (own / 'loan.proto').write_text(loan := 'syntax = "proto3"; import "rate.proto"; message Loan { Rate now = 1; }')
    data = sized(1, b'\x09' + struct.pack('<d', 1.5e-7) + b'\x10\3')
    traffic = Traffic()
    options = ['-r', str(path := tmp_path / 'loans.pcap'), search_path(own)]
    if lacks == 'type':
        options.append('-ouat:kafka_topics:"loans","value","none","protobuf","Loan"')
    else:
        traffic.call('/schemas/ids/1', {'schemaType': 'PROTOBUF', 'schema': loan})
        data = with_id(1, b'\0' + data)
    traffic.produce('loans', data)
    traffic.write(path)

    value = {'now': {'rate': 1.5e-7, 'step': -2}}
    assert json.loads(kafkatest.tshark(*options, '-qzkafka,records'))['value'] == value
    found = kafkatest.tshark(*options, '-Ykafka.protobuf.long == -2', '-Tfields', '-ekafka.record.value.json')
    assert json.loads(found) == value
    assert 'rate = 1.5e-07 (double)' in kafkatest.tshark(*options, '-Okafka')


def test_without_a_type_wiresharks_items_stay(tmp_path):
    traffic = Traffic()
    traffic.produce('loans', b'\x08\3')
    traffic.write(path := tmp_path / 'loans.pcap')
    assert 'Uint32: 3' in kafkatest.tshark('-r', str(path), '-dkafka.topic==loans,protobuf', '-Okafka')


def test_symbols_of_enums(tmp_path):
    (tmp_path / '1.proto').write_text("""syntax = "proto3"; message Order { repeated State states = 1; }
        enum State { option allow_alias = true; NEW = 0 [(note) = { text: "}" }]; reserved 2; ; LOST = - 0x10; }""")
    traffic = Traffic()
    traffic.produce('orders', with_id(1, b'\0\x08\0\x08\2\x08' + unsigned(2**64 - 16)))
    traffic.write(path := tmp_path / 'orders.pcap')
    tree = kafkatest.tshark('-r', str(path), f'-okafka.schema_folder:{tmp_path}', '-Okafka')
    assert re.findall('states = (.*)', tree) == ['0 (enum NEW)', '2 (enum)', '-16 (enum LOST)']


@pytest.mark.parametrize(
    'before',
    [
        'message X; message A { }',
        'message A { int32 a = 1 [packed = true; }',
        'message A { int32 a = 1 }',
        'message A {} }',
    ],
)
def test_a_syntax_error_does_not_hide_or_renumber_later_types(tmp_path, before):
    (tmp_path / '1.proto').write_text(f'syntax = "proto3"; {before} message B {{ sint64 cents = 1; }}')
    traffic = Traffic()
    traffic.produce('refunds', with_id(1, b'\2\2' + b'\x08\3'))  # one index, which is 1
    traffic.write(path := tmp_path / 'refunds.pcap')
    record = json.loads(output((path, tmp_path), 'records'))
    assert (record['value_schema'], record['value']) == ('B', {'cents': -2})
    assert 'syntax error' in record['value_doubts'][0]


def test_no_break_spaces_are_spaces(tmp_path):
    (tmp_path / '2.proto').write_text(SCHEMA.replace(' ', '\xa0'), 'utf-8')
    traffic = Traffic()
    traffic.produce('refunds', with_id(2, b'\0' + DATA))
    traffic.write(path := tmp_path / 'refunds.pcap')
    record = json.loads(output((path, tmp_path), 'records'))
    assert (record['value'], record.get('value_doubts')) == (VALUE, None)


def test_explain(source):
    text = output(source, 'explain', '--all', '--topic=refunds')
    assert re.findall(r'-- Field(.*) \[0x\w+, (\d+)B]', text) == [
        ('(1): cents = -2 (sint64)', '2'),
        ('(2): weight = 2.5 (float)', '5'),
        ('(3): paid = true (bool)', '2'),
        ('(4): steps = [-1,1] (sint32)', '4'),
        ('(4): steps = -1 (sint32)', '1'),
        ('(4): steps = 1 (sint32)', '1'),
        ('(5): part (message)', '4'),
        ('(1): cents = -3 (sint64)', '2'),
        ('(9): <UNKNOWN> = 7 (unknown)', '2'),
    ]


def test_explain_shows_the_bytes_of_a_field_that_does_not_fit(source):
    text = output(source, 'explain', '--all', '--topic=misfits')
    assert 'The sint64 field cents has the wire type LEN' in text
    assert re.findall(r'cents = (.*?\))', text) == ['0x78 (not a valid sint64)']


def test_the_field_with_the_whole_value(source):
    path, folder = source
    options = '-Ykafka.record', f'-okafka.schema_folder:{folder}', '-Tfields', '-ekafka.record.value.json'
    refund, defaults, misfit = kafkatest.tshark('-r', str(path), *options).splitlines()
    assert (json.loads(refund), defaults, misfit) == (VALUE, '{}', '')


def test_wiresharks_items_serve_only_filters(source):
    path, folder = source
    options = '-r', str(path), f'-okafka.schema_folder:{folder}', '-Yprotobuf.field.number == 9'
    tree = kafkatest.tshark(*options, '-Okafka')
    assert 'Field(1): cents = -2 (sint64)' in tree
    assert 'Uint32' not in tree
    assert kafkatest.tshark(*options, '-Tfields', '-ekafka.protobuf.field') == 'cents,weight,paid,steps,part,cents\n'
