"""Values that real serializers write in unusual ways, damaged Protobuf, and faulty .proto files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import json
import struct
from types import SimpleNamespace

import pytest

import commands
import kafkatest
from kafkarecords import varint
from traffic import Traffic, sized, with_id

STRING, INT64, SINT64 = 9, 3, 18  # types of descriptor.proto


def described(name, *fields, nested=b''):
    """A DescriptorProto. Each field has a name and a type, and they are numbered from 1."""
    parts = [sized(1, name)]
    for number, (field, kind) in enumerate(fields, 1):
        parts.append(sized(2, sized(1, field) + bytes([0x18, number, 0x20, 1, 0x28, kind])))
    return b''.join(parts) + nested


ENTRY = described(b'StockEntry', (b'key', STRING), (b'value', INT64)) + sized(7, b'\x38\1')
NESTED = ENTRY, described(b'Placed', (b'who', STRING), (b'cents', SINT64)), described(b'Late', (b'days', INT64))
DESCRIPTOR = sized(2, b'shop') + sized(4, described(b'Order', nested=b''.join(sized(3, one) for one in NESTED)))
# A registry makes such a text from a descriptor.
DECLARED_ENTRY = """syntax = "proto3"; package text;
message Order {
  repeated StockEntry stock = 1;
  message StockEntry { string key = 1; int64 value = 2; option map_entry = true; }
  message Placed { string who = 1; sint64 cents = 2; }
  message Late { int64 days = 1; }
}"""
BOX = 'syntax = "proto3"; package box; message Box { string label = 1; Box inner = 2; }'
CUSTOMER = {
    'type': 'record',
    'name': 'Customer',
    'fields': [{'name': 'name', 'type': 'string'}, {'name': 'age', 'type': 'int'}],
}
ITEMS = {'type': 'array', 'items': ['boolean', 'double', {'type': 'enum', 'name': 'shop.Size', 'symbols': ['S', 'L']}]}
BASKET = {'bread': [{'boolean': True}, {'double': 1.5}, {'double': 'NaN'}, {'shop.Size': 'L'}]}
FILES = {
    '1.proto': base64.b64encode(DESCRIPTOR).decode(),
    '2.proto': DECLARED_ENTRY,
    '3.proto': BOX,
    '4.avsc': json.dumps(CUSTOMER),
    '5.avsc': '"long"',
    '6.avsc': '["null", "string"]',
    '8.avsc': json.dumps({'type': 'map', 'values': ITEMS}),
}
PLACED = sized(1, b'eve') + b'\x10\x0d'
LATE = b'\x08\4'
HUGE = b'\x0a\x83\x80\x80\x80\x08abc'  # a field whose length is above 2^31
LABEL = sized(1, b'kept')


def nested(index):
    return varint(2) + varint(0) + varint(index)


def in_header(schema_id, indexes=b''):
    return [(b'__value_schema_id', with_id(schema_id, indexes))]


# Each has its bytes, its headers, its JSON, and a part of its doubt.
DECODED = {
    'avro-json': (with_id(4, b'{"name":"eve","age":41}'), [], {'name': 'eve', 'age': 41}, None),
    'avro-json-long-id': (struct.pack('>bq', 0, 4) + b'{"age":1,"name":""}', [], {'name': '', 'age': 1}, None),
    'avro-json-number': (with_id(5, b'1250'), [], 1250, 'a number as text'),
    'avro-json-union': (with_id(6, b'{"string":"x"}'), [], {'string': 'x'}, None),
    'avro-json-null': (with_id(6, b'null'), [], None, None),
    'avro-json-nested': (with_id(8, json.dumps(BASKET).encode()), [], BASKET, None),
    'avro-binary': (with_id(4, b'\6eve' + varint(41)), [], {'name': 'eve', 'age': 41}, None),
    'avro-binary-digit': (with_id(5, b'6'), [], 27, 'the data fits both'),
    'empty': (b'', in_header(3, b'\0'), {}, None),
}
for schema_id in 1, 2:
    DECODED |= {
        f'javascript-first-{schema_id}': (
            with_id(schema_id, nested(0) + PLACED),
            [],
            {'who': 'eve', 'cents': -7},
            None,
        ),
        f'javascript-last-{schema_id}': (with_id(schema_id, nested(1) + LATE), [], {'days': 4}, None),
        f'python-first-{schema_id}': (with_id(schema_id, nested(1) + PLACED), [], {'who': 'eve', 'cents': -7}, None),
        f'python-last-{schema_id}': (with_id(schema_id, nested(2) + LATE), [], {'days': 4}, None),
        f'either-{schema_id}': (with_id(schema_id, nested(1)), [], {}, 'Order.Late if the serializer leaves map'),
    }
NOT_AVRO = {
    'other-member': with_id(4, b'{"name":"eve","size":41}'),
    'more-members': with_id(4, b'{"name":"eve","age":41,"size":1}'),
    'other-types': with_id(4, b'{"name":5,"age":"x"}'),
    'other-symbol': with_id(8, b'{"bread":[{"shop.Size":"XL"}]}'),
    'other-branch': with_id(8, b'{"bread":[{"int":1}]}'),
    'other-element': with_id(8, b'{"error":{"a":"b"}}'),
    'cut-json': with_id(4, b'{"name":"eve","age":41'),
    'text-for-number': with_id(5, b'"1250"'),
}
STAYS_EMPTY = {'no-header': [], 'unknown-schema': in_header(77), 'needs-bytes': in_header(4)}
DAMAGED = {
    'huge': with_id(3, b'\0' + LABEL + HUGE),
    'huge-inside': with_id(3, b'\0' + LABEL + sized(2, HUGE)),
    'overflowing': with_id(3, b'\0' + LABEL + b'\x0a\xfe\xff\xff\xff\x07abc'),
}


def write_folder(folder, files):
    folder.mkdir()
    for name, text in files.items():
        (folder / name).write_text(text, 'utf-8')
    return folder


def read_records(path, folder):
    result = commands.run(commands.KAFKASHARK, 'records', path, '--schemas', folder)
    return {record['topic']: record for record in map(json.loads, result.stdout.splitlines())}, result.stderr


@pytest.fixture(scope='module')
def sample(tmp_path_factory):
    directory = tmp_path_factory.mktemp('special')
    traffic = Traffic()
    for topic, (data, headers, *_) in DECODED.items():
        traffic.produce(topic, data, headers)
    for topic, data in (NOT_AVRO | DAMAGED).items():
        traffic.produce(topic, data)
    for topic, headers in STAYS_EMPTY.items():
        traffic.produce(topic, b'', headers)
    traffic.produce('tombstone', None, in_header(3, b'\0'))
    traffic.write(path := directory / 'special.pcap')
    records, warnings = read_records(path, write_folder(directory / 'schemas', FILES))
    return SimpleNamespace(records=records, warnings=warnings)


@pytest.mark.parametrize('topic', DECODED)
def test_a_value_is_decoded_with_its_own_type(sample, topic):
    *_, value, doubt = DECODED[topic]
    record = sample.records[topic]
    assert (record['value_format'], record.get('value_named', record['value'])) == ('decoded', value)
    assert [doubt in text for text in record.get('value_doubts', [])] == ([True] if doubt else [])


@pytest.mark.parametrize('topic', NOT_AVRO)
def test_json_of_another_shape_is_not_taken_for_avro(sample, topic):
    assert sample.records[topic]['value_format'] == 'base64'
    assert sample.records[topic]['value_note']


@pytest.mark.parametrize('topic', STAYS_EMPTY)
def test_an_empty_value_without_a_fitting_schema_stays_empty(sample, topic):
    assert sample.records[topic]['value'] == ''


def test_a_tombstone_with_a_schema_in_its_header_stays_null(sample):
    assert sample.records['tombstone']['value'] is None


@pytest.mark.parametrize('topic', DAMAGED)
def test_a_huge_length_is_invalid_protobuf(sample, topic):
    assert sample.records[topic]['value_note'] == 'A Protobuf field is invalid or incomplete'
    assert 'Dissector bug' not in sample.warnings


def test_the_fields_before_a_huge_length_stay_in_the_tree(tmp_path):
    traffic = Traffic()
    traffic.produce('plain', LABEL + HUGE)
    traffic.write(path := tmp_path / 'huge.pcap')
    tree = kafkatest.tshark('-r', str(path), '-V', '-dkafka.topic==plain,protobuf')
    assert 'Dissector bug' not in tree
    assert tree.count('Field(1)') == 1
    assert 'A Protobuf field is invalid or incomplete' in tree


# Each has the line of its first faulty statement.
FAULTY = {
    'field-without-semicolon': ('message M {\n string a = 1\n string b = 2;\n}', 2),
    'last-field-without-semicolon': ('message M {\n string a = 1;\n string b = 2\n}', 3),
    'syntax-without-semicolon': ('syntax = "proto3"\npackage p;\nmessage M { string a = 1; }', 1),
    'option-without-semicolon': ('message M {\n option deprecated = true\n string a = 1;\n}', 2),
    'no-equals-sign': ('message M {\n string a 1;\n}', 2),
    'no-number': ('message M {\n string a = ;\n}', 2),
    'no-name': ('message M {\n string = 1;\n}', 2),
    'unclosed': ('syntax = "proto3";\nmessage M {\n string a = 1;\n', 2),
    'closed-twice': ('message M {\n string a = 1;\n}\n}', 4),
    'enum-value': ('message M { string a = 1; }\nenum E {\n A = 0\n B = 1;\n}', 3),
}
VALID = """// a comment with a brace }
syntax = "proto2";;
package a.b;
import public "other.proto";
option java_package = "com." 'example';
option (file) = { name: "x" list: [1, 2] inner { a: -1e-5 } };
message M {
  optional string a = 1 [default = "};", (rules).text = { min: 1 }];
  map<string, .a.b.M> by_name = 0x2;
  repeated group Line = 3 { required int32 message = 1; }
  oneof choice { option (must) = true; int32 option = 4; E enum = 5; }
  reserved 6, 8 to 9;
  reserved "old", "older";
  extensions 100 to max [verification = UNVERIFIED];
  enum E { option allow_alias = true; reserved = 0; NEGATIVE = -1 [deprecated = true]; message = 2; reserved -5; };
  extend google.protobuf.FieldOptions { optional int32 rank = 50000; }
}
export message Other {}
service S { rpc Call (M) returns (stream M) { option idempotent = true; } rpc Ping (M) returns (M); }
"""


def test_only_a_file_with_a_syntax_error_gets_a_warning(tmp_path):
    texts = {topic: text for topic, (text, _) in FAULTY.items()} | {'valid': VALID}
    traffic = Traffic()
    files = {}
    for schema_id, (topic, text) in enumerate(texts.items(), 1):
        files[f'{schema_id}.proto'] = text
        traffic.produce(topic, with_id(schema_id, b'\0' + LABEL))
    traffic.write(path := tmp_path / 'syntax.pcap')
    records, warnings = read_records(path, write_folder(tmp_path / 'schemas', files))
    for topic, (_, line) in FAULTY.items():
        assert any(f'syntax error in line {line},' in doubt for doubt in records[topic]['value_doubts']), topic
    assert 'syntax error' not in json.dumps(records['valid'])
    assert 'syntax error' in warnings
