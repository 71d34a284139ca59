"""Schemas, as anyone can send them to the topic _schemas, that make values cost more than their size.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import gzip
import json
import os
import random
import struct
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkarecords
import kafkatest
from carriers import produce
from kinds import into
from messages import several

FILTER = '-Y kafka.avro.long==7'        # looks into all values, and shows none
ENDLESS = kafkarecords.varint(2**62)    # a number of elements
KINDS = []
kind = into(KINDS)


def record(name, fields):
    return {'type': 'record', 'name': name, 'fields': [{'name': field, 'type': kind} for field, kind in fields]}


def learned(schemas, first=1, **more):
    """
    A Produce request with schemas, whose IDs begin with `first`; `more` is what else the registry says of each. Those
    that are text are no JSON, or JSON already.
    """
    records = [kafkarecords.record(0, b'{}', json.dumps({
        'subject': 's%d' % i, 'version': 1, 'id': i, 'schema': schema if isinstance(schema, str) else json.dumps(schema),
        **more}).encode()) for i, schema in enumerate(schemas, first)]
    return True, produce('_schemas', kafkarecords.batch(records, kafkarecords.GZIP, crc=0,
                                                        payload=kafkarecords.gzipped(b''.join(records))))


def reference(number):
    """To the schema with that ID, as learned() names it."""
    return {'name': 'x', 'subject': 's%d' % number, 'version': 1}


def values(octets, count, schemas=1):
    """A Produce request with that many records of a value; the IDs take turns."""
    records = [kafkarecords.record(0, None, struct.pack('>bi', 0, i % schemas + 1) + octets) for i in range(count)]
    return True, produce('t', kafkarecords.batch(records, crc=0))


@kind('-V', memory=430)
def endless_record():
    """A record that contains itself, and so has no end, in 10,000 values"""
    return several(learned([record('A', [('a', 'A')])]), values(b'xx', 10000))


@kind('-V', memory=500, times=12)
def array_of_nothing():
    """2^62 elements that take no byte, in each of 5,000 values: what a value can have depends on its length"""
    return several(learned([{'type': 'array', 'items': 'null'}]), values(ENDLESS + b'x', 5000))


@kind('-V', ['-o', 'gui.max_tree_items:100000'], memory=230, times=25)
def many_elements():
    """25 million booleans in an array, and 8 million entries in a map: what no line has room for needs no memory"""
    size = 25000000
    array = struct.pack('>bi', 0, 1) + kafkarecords.varint(size) + b'\1' * size + b'\0'
    entries = struct.pack('>bi', 0, 2) + kafkarecords.varint(size // 3) + b'\2a\1' * (size // 3) + b'\0'
    key = random.Random(1).randbytes(4000)      # no real data is compressed to a thousandth, and none of it is read
    batches = [kafkarecords.batch([], kafkarecords.GZIP, count=1, crc=0, payload=kafkarecords.gzipped(
        kafkarecords.record(0, key, value))) for value in (array, entries)]
    return several(learned([{'type': 'array', 'items': 'boolean'}, {'type': 'map', 'values': 'boolean'}]),
                   *[(True, produce('t', batch)) for batch in batches])


@kind(FILTER, times=12)
def doubling_records():
    """Records that have the next one twice, 60 times: 2^60 values in none of 5,000 bytes"""
    schema = record('R0', [('a', 'null')])
    for i in range(60):
        schema = record('R%d' % (i + 1), [('a', schema), ('b', schema['name'])])
    return several(learned([schema]), values(b'xx', 5000))


@kind('-V', memory=430, times=12)
def wide_record():
    """A record of 20,000 fields that are null, in 5,000 values"""
    return several(learned([record('W', [('f%d' % i, 'null') for i in range(20000)])]), values(b'x', 5000))


@kind('-T fields -e kafka.record.value.json', memory=430, times=12)
def json_of_wide_record():
    """The same as JSON, 200,000 times: a packet has room for so much text, whatever values make of their bytes"""
    fields = [('f%d' % i, 'null') for i in range(900)]
    return several(learned([record('W', fields)]), values(b'', 200000))


@kind('-V')
def deep_schema():
    """Arrays in each other, 100,000 deep, as a schema, and records that are 1,000 deep as a value"""
    deep = '{"type":"array","items":' * 30000 + '"null"' + '}' * 30000
    nested = record('N', [('n', ['null', 'N'])])
    return several(learned([deep, nested]), values(b'\2' * 1000 + b'\0', 100, 2))


@kind('-V')
def long_names():
    """A namespace of 100,000 bytes that 5,000 types would have in their names"""
    types = [record('R%d' % i, []) for i in range(5000)]
    schema = record('All', [('f%d' % i, one) for i, one in enumerate(types)])
    return several(learned([{**schema, 'namespace': 'n' * 100000}]), values(b'x', 1000))


@kind('-V', memory=130, times=12)
def long_places():
    """20,000 numbers, 100 records deep below fields with long names: their place is no longer than a line"""
    name, number = 'n' * 490, kafkarecords.varint(20000)
    below = record('A', [(name, ['A', {'type': 'array', 'items': 'long'}])])
    return several(learned([below]), values(b'\0' * 100 + b'\2' + number + b'\2' * 20000 + b'\0', 1))


@kind('-V', memory=130, times=12)
def long_keys():
    """20,000 numbers in a map below a key of 30,000 bytes: their lines have room for a part of it"""
    key, number = kafkarecords.varint(30000) + b'k' * 30000, kafkarecords.varint(20000)
    maps = {'type': 'map', 'values': {'type': 'map', 'values': 'long'}}
    return several(learned([maps]), values(b'\2' + key + number + b'\0\2' * 20000 + b'\0\0', 1))


@kind('-V', memory=430, times=12)
def schemas_of_schemas():
    """1,000 schemas that refer to the same one of 500 KB, which is compiled for each"""
    large = record('Large', [('f%d' % i, 'long') for i in range(15000)])
    users = [record('U%d' % i, [('a', 'long'), ('b', 'Large')]) for i in range(1000)]
    return several(learned([large]), learned([large, *users]), values(b'\0\0', 5000, 1001))


# The tree takes this memory, and its items are larger in Wireshark 5.0. For this capture, the built-in dissector needs
# 124 MiB there, and 101 MiB in 4.0.
@kind('-V', memory=430 * (124 / 101 if kafkatest.series() >= (5, 0) else 1), counts={'kafka.registry.schema=ppp': 10000},
      part=4)
def types_of_protobuf(part=1):
    """A .proto file of 50,000 message types, and 50,000 values that each name another one. 10,000 are kept."""
    text = 'package %s;\n' % ('p' * (50000 // part)) + '\n'.join('message M%d {}' % i for i in range(50000 // part))
    schema = json.dumps({'id': 1, 'schemaType': 'PROTOBUF', 'schema': text}).encode()
    records = [kafkarecords.record(0, None, b'\0\0\0\0\1' + kafkarecords.varint(1) + kafkarecords.varint(i) + b'\x08\1')
               for i in range(50000 // part)]
    return several((True, produce('_schemas', kafkarecords.batch([kafkarecords.record(0, b'{}', schema)], crc=0))),
                   (True, produce('t', kafkarecords.batch(records, crc=0))))


@kind('-V', counts={'kafka.registry.fingerprint': 1})
def chain_of_records():
    """1,000 records in a list, each with the one before in 190 unions: flat to read, and deep to write"""
    text = ','.join('{"type":"record","name":"r%d","fields":[{"name":"f","type":%s"r%d"%s}]}' % (
        i, '[' * 190, i - 1, ']' * 190) for i in range(1, 1000))
    single_object = kafkarecords.record(0, None, b'\xc3\x01' + b'12345678abc')
    return several(learned(['[{"type":"fixed","name":"r0","size":1},%s]' % text]),
                   learned(['"r999"'], 2, references=[reference(1)]),
                   (True, produce('t', kafkarecords.batch([single_object], crc=0))))


@kind('-V', counts={'kafka.avro.int': 30})
def references_in_circles():
    """30 schemas that refer to all of them, 5 times, and to 1,000 that are missing"""
    every = [reference(i) for i in range(1, 31)] * 5 + [reference(0)] * 1000
    return several(learned([' ' * i + '"int"' for i in range(30)], references=every), values(b'\2', 30, 30))


@kind('-V', counts={'kafka.avro.long': 5, 'kafka.avro.string': 1})
def greedy_schemas():
    """Schemas that refer to large ones and to themselves, before one that does no such thing"""
    large = record('Large', [('f%d' % i, 'long') for i in range(20000)])
    greedy = [record('G%d' % i, [('a', 'long'), ('b', ['null', 'Large'])]) for i in range(5)]
    return several(learned([large]), learned(greedy, 2, references=[reference(i) for i in range(1, 7)] * 100),
                   learned([record('Modest', [('a', 'string')])], 7),
                   *[(True, produce('t', kafkarecords.batch([kafkarecords.record(0, None, value)], crc=0))) for value in
                     [struct.pack('>bi', 0, i) + b'\2\0' for i in range(2, 7)] + [struct.pack('>bi', 0, 7) + b'\2a']])


@kind('-V', memory=120, counts={'kafka.avro.string': 1}, part=4)
def schemas_that_fill_the_memory(part=1):
    """20 schemas with 9,000 records each, in namespaces of 490 bytes, before one that needs little"""
    types = ','.join('{"name":"f","type":{"type":"record","name":"r%d","fields":[]}}' % i for i in range(9000 // part))
    large = ['{"type":"record","name":"r","namespace":"%s","fields":[%s]}' % (space * 490, types)
             for space in 'abcdefghijklmnopqrst']
    modest = kafkarecords.record(0, None, struct.pack('>bi', 0, 21) + b'\2a')
    return several(*[learned([schema], i) for i, schema in enumerate(large, 1)], values(b'', 20, 20),
                   learned([record('Modest', [('a', 'string')])], 21),
                   (True, produce('t', kafkarecords.batch([modest], crc=0))))


@kind('-V')
def copies_of_a_namespace():
    """13,000 records in a namespace of 495 bytes, in a schema that 130 others refer to"""
    types = ','.join('{"name":"f","type":{"type":"record","name":"%x","fields":[]}}' % (i % 4096) for i in range(13000))
    schema = '{"type":"record","name":"r","namespace":"%s","fields":[%s]}' % ('n' * 495, types)
    return several(learned([schema]), *[learned([' ' * 1000000 + str(i)], 500 + i) for i in range(8)],
                   learned([' ' * i + '"int"' for i in range(130)], 2, references=[reference(1)]),
                   values(b'\2', 130, 130))


@kind(memory=130, counts={'kafka.expert.ignored_schema': 0}, part=4)
def json_behind_json(part=1):
    """80 values of _schemas with a string behind an array of 18,000 arrays, which is parsed but must not be kept"""
    records = [kafkarecords.record(0, b'{}', b'[' + b'[],' * 18000 + b'[]] "schema"')]
    return several(*[(True, produce('_schemas', kafkarecords.batch(records, kafkarecords.GZIP, crc=0,
                                                                   payload=kafkarecords.gzipped(b''.join(records)))))
                     for _ in range(80 // part)])


@kind('-V', counts={'kafka.registry.schema': 28, '_ws.expert.message=a limit on JSON is reached': 28}, part=4)
def schemas_of_numbers(part=1):
    """28 schemas that are no schemas but 500,000 numbers each, and a value for each of them. None is parsed."""
    numbers = '[' + '1,' * 500000
    count = 28 // part
    return several(learned(['%s%d]' % (numbers, i) for i in range(count)]), values(b'\2', count, count))


@kind(memory=100, times=12, counts={'kafka.expert.ignored_schema': 1})
def numbers_beside_schemas():
    """30 values of _schemas with 500,000 numbers each, half of them with a schema: parsing one takes half a second"""
    numbers = b'[' + b'1,' * 500000 + b'1]'
    records = b''.join(kafkarecords.record(i, b'{}', b'{"%s":"","a":%s}' % ((b'schema', b'b')[i % 2], numbers))
                       for i in range(30))
    return several((True, produce('_schemas', kafkarecords.batch([], kafkarecords.GZIP, count=30, crc=0,
                                                                 payload=kafkarecords.gzipped(records)))))


@kind('-V', memory=30, part=4)
def long_subjects(part=1):
    """The same schema in 100 subjects, whose names have a million bytes each"""
    return several(*[learned(['"int"'], i, subject='%d' % i + 's' * 1000000) for i in range(100 // part)])


@kind('-V', memory=150, part=4)
def long_types_of_protobuf(part=1):
    """20 .proto files, each with 80,000 messages in one whose name is long"""
    return several(*[learned(['//%d\nmessage %s{%s}' % (i, 'm' * 290, 'message a{}' * (80000 // part))], i,
                             schemaType='PROTOBUF')
                     for i in range(1, 21)], values(b'\0abc', 20, 20))


@kind(memory=120, part=4)
def requests_without_answer(part=1):
    """200 connections in which a registry is given a schema of a million bytes, and does not answer"""
    capture = kafkatest.Capture()
    body = gzip.compress(json.dumps({'schema': 'x' * 1000000}).encode())
    for _ in range(200 // part):
        capture.connection().send(True, b'POST /subjects/a/versions HTTP/1.1\r\nHost: a\r\n'
                                  b'Content-Type: application/json\r\nContent-Encoding: gzip\r\n'
                                  b'Content-Length: %d\r\n\r\n' % len(body) + body)
    return capture


@kind('-V', memory=400, part=4)
def fingerprints(part=1):
    """40,000 schemas, each before a value that may have the fingerprint of any of them"""
    def some(first):
        return b''.join(kafkarecords.record(2 * i, None, b'{"schemaType":"JSON","schema":"%d"}' % (first + i)) +
                        kafkarecords.record(2 * i + 1, None, b'\xc3\1' + bytes(8)) for i in range(10000))
    return several(*[(True, produce('_schemas', kafkarecords.batch([], crc=0, count=20000, last_offset_delta=19999,
                                                                  payload=some(first))))
                     for first in range(0, 40000 // part, 10000)])
