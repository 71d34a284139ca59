"""The plain and the stable text change with each digit and letter of a value that a schema has decoded.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import re
import struct

import pytest

import kafkarecords
from kafkatraffic import Traffic
from pairs import run

PROTO = """syntax = "proto3"; import "google/protobuf/timestamp.proto";
message Order { string note = 1; double rate = 2; sint64 cents = 3; google.protobuf.Timestamp created = 4;
map<string, string> tags = 5; }"""
TIMESTAMP = {'type': 'long', 'logicalType': 'timestamp-millis'}
AVRO = {'type': 'record', 'name': 'Visit', 'fields': [{'name': 'booked', 'type': TIMESTAMP}]}
SECONDS = 1_500_000_000  # in July 2017
KINDS = pytest.mark.parametrize('kind', [[], ['--stable']], ids=['plain', 'stable'])


def sized(number, content):
    return bytes([number << 3 | 2]) + kafkarecords.unsigned(len(content)) + content


def order(note='a', rate=1.5):
    time = sized(4, b'\x08' + kafkarecords.unsigned(SECONDS))
    return b'\0\0\0\0\1\0' + sized(1, note.encode()) + b'\x11' + struct.pack('<d', rate) + b'\x18\3' + time


def visit(booked):
    return b'\0\0\0\0\2' + kafkarecords.unsigned(2 * booked)


@pytest.fixture
def text_of(tmp_path):
    (schemas := tmp_path / 'schemas').mkdir()
    (schemas / '1.proto').write_text(PROTO)
    (schemas / '2.avsc').write_text(json.dumps(AVRO))

    def write(value, *options):
        (traffic := Traffic()).connect().produce(kafkarecords.batch([kafkarecords.record(0, None, value)]))
        traffic.write(path := tmp_path / 'a.pcap')
        return run(path, '--schemas', schemas, *options)[0]

    return write


@KINDS
def test_a_protobuf_message_is_one_line_of_json_below_its_schema_id(text_of, kind):
    note = 'n' * 500
    lines = [line.strip() for line in text_of(order(note, rate=1.5e-7), *kind).splitlines()]
    assert f'data: {{"cents":-2,"created":"2017-07-14T02:40:00.000000000Z","note":"{note}","rate":1.5e-07}}' in lines
    assert 'schemaId: 1' in lines


@KINDS
def test_a_path_hides_a_member_of_a_protobuf_message(text_of, kind):
    text = text_of(order('11111111-2222-3333-4444-555555555555'), *kind, '--ignore=value.created.seconds')
    assert re.search(r'{"cents":-2,"created":\*,"note":"uuid(-1)?","rate":1.5}', text)


def test_the_order_of_a_map_and_a_time_in_a_string_do_not_count(text_of):
    first, second = (sized(5, sized(1, key) + sized(2, b'2026-01-02T03:04:05Z')) for key in (b'a', b'b'))
    text = text_of(order() + second + first)
    assert '"tags":{"a":"*","b":"*"}' in text
    assert text == text_of(order() + first + second)


def test_a_message_that_does_not_fit_its_schema_has_all_its_bytes(text_of):
    value = order() + sized(3, b'no number')
    assert f'bytes: {value.hex()}\n' in text_of(value)


@KINDS
def test_a_timestamp_in_the_wrong_unit_is_not_normalized(text_of, kind):
    assert 'booked: *' in text_of(visit(1000 * SECONDS), *kind)
    assert 'booked: 1970-01-18T08:40:00.000Z' in text_of(visit(SECONDS), *kind)


def test_a_time_of_1970_in_a_text_is_still_normalized(text_of):
    assert 'value: "at *"' in text_of(b'at 1970-01-18T08:40:00Z')
