#!/usr/bin/env python3
"""Small captures with keys and values by schemas, each after what a user saw: what must be shown of them.

    small.py [WORD]...          only checks that have a WORD in their name

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import os
import shutil
import struct
import sys
import tempfile
import zlib

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import kafkarecords
import kafkatest

VALUES = os.path.join(kafkatest.ROOT, 'pcaps', 'values')
varint = kafkarecords.varint


def text(octets):
    return varint(len(octets)) + octets


def produce(topic, records):
    return kafkatest.framed(kafkarecords.produce_request(kafkarecords.batch(records), topic.encode()))


def headed(schema_id, octets):
    """As Confluent's serializers write it."""
    return struct.pack('>bi', 0, schema_id) + octets


def record(name, **fields):
    return {'type': 'record', 'name': name, 'fields': [{'name': one, 'type': kind} for one, kind in fields.items()]}


class Shown:
    """A folder of schemas, file name -> schema, and a capture of records: a list of keys and values for each packet."""

    def __init__(self, schemas, *packets, http=()):
        self.work = tempfile.TemporaryDirectory()
        self.folder = os.path.join(self.work.name, 'schemas')
        self.path = os.path.join(self.work.name, 'made.pcap')
        os.chmod(self.work.name, 0o755)
        os.mkdir(self.folder)
        for name, schema in schemas.items():
            with open(os.path.join(self.folder, name), 'w', encoding='utf-8') as file:
                file.write(schema if isinstance(schema, str) else json.dumps(schema))
        capture = kafkatest.Capture()
        for request, answer in http:
            connection = capture.connection(8081)
            connection.send(True, request)
            connection.send(False, answer)
        connection = capture.connection()
        for records in packets:
            connection.stream(True, produce('t', [kafkarecords.record(i, *one) for i, one in enumerate(records)]))
        capture.write(self.path)
        self.options = ['-o', 'kafka.schema_folder:' + self.folder] if schemas else []

    def fields(self, *names):
        """The values of the fields, for each packet with a record."""
        return [row for row in kafkatest.fields(self.path, names, *self.options, '-Y', 'kafka.record')]

    def json(self):
        """For each packet with a record, its key and its value, from their JSON; None: there is none."""
        names = 'kafka.record.key.json', 'kafka.record.value.json'
        packets = json.loads(kafkatest.tshark('-r', self.path, *self.options, '-Y', 'kafka.record', '-T', 'json',
                                              '-e', names[0], '-e', names[1]))
        return [[json.loads(one['_source']['layers'].get(name, ['null'])[0]) for name in names] for one in packets]


# ------------------------------------------------------------------------------------------------------------- HTTP
def http(path, body, method=b'POST'):
    kind = b'Content-Type: application/json\r\nContent-Length: %d\r\n\r\n' % len(body)
    return method + b' ' + path + b' HTTP/1.1\r\nHost: a\r\n' + kind + body


def answer(body):
    return b'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n' % len(body) + body


def check_json_without_kafka(report):
    """With Kafka disabled, or the built-in dissector chosen, HTTP is dissected as without the plugin."""
    names = ['-Y', 'http', '-T', 'fields', '-e', 'frame.protocols']
    path = os.path.join(VALUES, 'registry.pcap')
    wanted = kafkatest.tshark('-r', path, *names, environment=kafkatest.BUILTIN)
    for options in ('--disable-protocol', 'kafka'), ('-o', 'kafka.use_plugin:FALSE'):
        found = kafkatest.tshark('-r', path, *options, *names)
        report.check('http:json' in found and 'http:media' in found and found == wanted,
                     'protocols with %s: %s' % (' '.join(options), found[:200]))


def check_other_services(report):
    """What other services have under paths like the registry's does not replace its schemas."""
    wrong = json.dumps({'id': 1, 'schema': '"long"'}).encode()
    shown = Shown({}, [(None, headed(1, text(b'ab')))], http=[
        (http(b'/subjects/t-value/versions', b'{"schema": "\\"string\\""}'), answer(b'{"id": 1}')),
        (http(b'/v1/schemas', wrong), answer(wrong)), (http(b'/api/ids/lookup', wrong), answer(wrong)),
        (http(b'/v1/schemas', wrong), answer(b'[' + wrong + b']'))])
    found = shown.fields('kafka.avro.string')
    report.check(found == [[['ab']]], 'the value of a known schema is %s' % found)


# ------------------------------------------------------------------------------------------------- captured schemas
def learned(schemas):
    """The topic _schemas: ID -> a schema and the IDs of those that it refers to."""
    values = [json.dumps({'subject': 's%d' % one, 'version': 1, 'id': one, 'schema': json.dumps(schema), 'references': [
        {'name': 'x', 'subject': 's%d' % other, 'version': 1} for other in others]}).encode()
        for one, (schema, others) in schemas.items()]
    return produce('_schemas', [kafkarecords.record(i, b'{}', value) for i, value in enumerate(values)])


def shown_of(messages, *names):
    """The values of the fields, for each message of a connection that has one."""
    with tempfile.TemporaryDirectory() as work:
        os.chmod(work, 0o755)
        path = os.path.join(work, 'made.pcap')
        capture = kafkatest.Capture()
        connection = capture.connection()
        for message in messages:
            connection.stream(True, message)
        capture.write(path)
        return kafkatest.fields(path, names, '-Y', ' || '.join(names))


def check_late_type(report):
    """A value before the schema has all its types does not keep later ones from being found by their fingerprint."""
    # the CRC-64-AVRO of {"name":"A","type":"record","fields":[{"name":"b","type":{"name":"B","type":"record", ...
    value = b'\xc3\x01' + struct.pack('<Q', 0x9a25840d19e2cbdb) + text(b'ab')
    single = produce('t', [kafkarecords.record(0, None, value)])
    outer, inner = learned({1: (record('A', b='B'), [])}), learned({2: (record('B', x='string'), [])})
    found = shown_of([outer, single, inner, single], 'kafka.avro.string')
    report.check(found[-1:] == [[['ab']]], 'found: %s' % found)


def check_many_references(report):
    """Schemas that refer to very many others, in vain, are given up, and those that need no others are not."""
    many = {100000 + i: (record('R%d' % i), []) for i in range(998)}
    many[200000] = ('long', list(many))
    lacking = {i: (record('L%d' % i, a='Missing'), [200000]) for i in range(1, 10500)}
    values = [kafkarecords.record(i, None, headed(one, b'ab')) for i, one in enumerate(lacking)]
    last = produce('t', [kafkarecords.record(0, None, headed(300000, text(b'ab')))])
    found = shown_of([learned(many), learned(lacking), produce('t', values), learned({300000: ('string', [])}), last],
                     'kafka.avro.string', '_ws.expert.message')
    report.check(any('Too many references' in line for row in found for line in row[1]) and found[-1][0] == ['ab'],
                 'found: %s' % str(found)[:500])


# ---------------------------------------------------------------------------------------------------------- filters
def check_changed_types(report):
    """A field that has got another type is found by its name in old and new values."""
    order = 'com.example.Order'
    shown = Shown({'1.avsc': record(order, id='string', amount='int'),
                   '2.avsc': record(order, id='string', amount='long'),
                   '3.avsc': record(order, id='string', amount=['null', 'double', 'string'])},
                  [(None, headed(1, text(b'a') + varint(150)))], [(None, headed(2, text(b'b') + varint(5000000000)))],
                  [(None, headed(3, text(b'c') + varint(1) + struct.pack('<d', 150.5)))],
                  [(None, headed(3, text(b'd') + varint(2) + text(b'much')))],
                  [(None, headed(3, text(b'e') + varint(0)))])
    name = 'kafka.avro.com_example_order.amount'
    for condition, wanted in ((name + ' >= 150', 'abc'), (name + ' > 150', 'bc'), (name + '.string == "much"', 'd'),
                              ('kafka.avro.int == 150', 'a')):
        found = [row[0][0] for row in kafkatest.fields(shown.path, ['kafka.avro.com_example_order.id'], *shown.options,
                                                       '-Y', condition)]
        report.check(found == list(wanted), '%s finds %s' % (condition, found))


def check_new_logical_type(report):
    """A number that has become a timestamp: the newest schema has the name, and the older one is found, too."""
    when = {'type': 'long', 'logicalType': 'timestamp-millis'}
    shown = Shown({'9.avsc': record('Value', at='long'), '10.avsc': record('Value', at=when)},
                  [(None, headed(9, varint(1700000000000)))], [(None, headed(10, varint(1700000000000)))])
    found = shown.fields('kafka.avro.value.at', 'kafka.avro.value.at.number')
    report.check(found[0] == [[], ['1700000000000']] and found[1][0] and not found[1][1], 'found: %s' % found)


def check_too_many_names(report):
    """Fields beyond the number that filters can have are said to have no names."""
    shown = Shown({'%d.avsc' % i: record('W%d' % i, **{'f%d' % j: 'int' for j in range(8000)}) for i in range(7)})
    _, complaint = kafkatest.tshark('-r', shown.path, *shown.options, stderr=True)
    report.check('6000 fields of Avro records have no filter name' in complaint, complaint[-300:])


# ----------------------------------------------------------------------------------------------------------- headers
def check_other_data(report):
    """Binary data that only looks like a header has no schema; an ID that the registry must have is unknown."""
    number, counted = struct.pack('>iii', 5, 6, 7), struct.pack('>i', 11) + b'java-client' + b'more'
    values = [(None, number)], [(None, counted)], [(None, headed(12, b'ab'))], [(None, headed(300, b'ab'))]
    found = Shown({}, *values).fields('kafka.registry.schema_id')
    report.check(found == [[[]], [[]], [['12']], [[]]], 'without a registry: %s' % found)
    found = Shown({'250.avsc': '"string"'}, *values).fields('kafka.registry.schema_id')
    report.check(found == [[[]], [[]], [['12']], [['300']]], 'with a folder: %s' % found)


def check_same_text(report):
    """An Avro schema and a JSON Schema with the same text are two schemas."""
    same = {'type': 'string', 'title': 'Name'}
    shown = Shown({'1.avsc': same, '2.json': same}, [(None, headed(1, text(b'ab')))], [(None, headed(2, b'"ab"'))])
    found = shown.fields('kafka.registry.schema')
    report.check(found == [[['string']], [['Name']]], 'found: %s' % found)


# ------------------------------------------------------------------------------------------------------ AWS, Apicurio
GUID = '0123456789ab4def8123456789abcdef'
# by their names: Box, Loaf, Loaf.Crumb, Loaf.HeatEntry (of the map), Loaf.Part, Loaf.Part.Grain
TYPES = 'package x; message Loaf { message Part { message Grain { } } /* map < */ map<string, int32> heat = 2;\n' \
        'message Crumb { } } message Box { int32 a = 1; }'


def glue(octets, is_compressed=False):
    """As the serializers for AWS Glue write it."""
    return bytes((3, 5 * is_compressed)) + bytes.fromhex(GUID) + (zlib.compress(octets) if is_compressed else octets)


def ref(name):
    """The type's name as Apicurio's serializers write it: Ref, a message of its own."""
    return bytes((len(name) + 2, 10, len(name))) + name


def check_glue_compression(report):
    """What AWS Glue's serializers have compressed is decoded, whatever its schema; if it is damaged, that is said."""
    names = 'kafka.registry.schema', 'kafka.avro.string', 'json.value.string', 'protobuf.field.number', \
        'kafka.expert.bad_compression'
    good = glue(text(b'ab'), True)
    for kind, schema, value, wanted in (
            ('avsc', '"string"', good, [['string'], ['ab'], [], [], []]),
            ('avsc', '"string"', good[:-1] + bytes((good[-1] ^ 1,)), [['string'], ['ab'], [], []]),
            ('avsc', '"string"', good[:20] + b'\xff' + good[21:], [['string'], [], [], []]),
            ('json', {'title': 'Note'}, glue(b'{"a": "b"}', True), [['Note'], [], ['b'], [], []]),
            ('proto', TYPES, glue(b'\0\x08\x05', True), [['x.Box'], [], [], ['1'], []])):
        found = Shown({GUID + '.' + kind: schema}, [(None, value)]).fields(*names)[0]
        report.check(found[:len(wanted)] == wanted and (len(wanted) == 5 or found[4]), '%s: %s' % (value.hex(), found))


def check_message_types(report):
    """Protobuf messages begin behind what names their type, which each registry's serializers write differently."""
    long_id, in_headers = struct.pack('>bq', 0, 7), [(b'apicurio.value.globalId', struct.pack('>q', 7))]
    message = b'\x08\x05'
    values = [((None, glue(bytes((i,)) + message)), name) for i, name in enumerate(
        ('x.Box', 'x.Loaf', 'x.Loaf.Crumb', 'x.Loaf.HeatEntry', 'x.Loaf.Part', 'x.Loaf.Part.Grain', ''))]
    values += [((None, headed(7, b'\0' + message)), 'x.Loaf'),
               ((None, headed(7, b'\4\0\2' + message)), 'x.Loaf.Crumb'),
               ((None, headed(7, ref(b'Box') + message)), 'x.Box'),
               ((None, long_id + ref(b'Loaf') + message), 'x.Loaf'),
               ((None, long_id + ref(b'Part') + b'\4\0\0' + message), 'x.Loaf.Part'),
               ((None, long_id + ref(b'Unknown') + message), ''), ((None, long_id + message), ''),
               ((None, ref(b'Box') + message, in_headers), 'x.Box'), ((None, message, in_headers), '')]
    found = Shown({GUID + '.proto': TYPES, '7.proto': TYPES}, *([value] for value, _ in values)).fields(
        'kafka.registry.schema', 'protobuf.field.number', 'protobuf.field.value', '_ws.expert.message')
    for (value, name), one in zip(values, found):
        doubts = [message.split(',')[0] for message in one.pop()][:1]
        wanted = [[name], ['1'], ['05'], []] if name else [[], ['1'], ['05'], ['Unknown Protobuf type']]
        report.check(one + [doubts] == wanted, '%s: %s, not %s' % (value[1].hex(), one, name))


def check_bad_indexes(report):
    """If Protobuf's indexes are not valid, that is said, and the bytes are there as data."""
    values = [headed(7, rest) for rest in (b'\x03abc', b'\x7eabc', b'\x04\x02', b'\xff' * 9)] + [glue(b'\xff' * 9)]
    found = Shown({GUID + '.proto': TYPES, '7.proto': TYPES}, *([(None, value)] for value in values)).fields(
        'kafka.registry.data', 'kafka.expert.bad_value')
    for value, one in zip(values, found):
        report.check(one[0] == [value[5 if value[0] == 0 else 18:].hex()] and one[1], '%s: %s' % (value.hex(), one))


# ------------------------------------------------------------------------------------------------------------- JSON
def check_whole_json(report):
    """Keys and values as JSON are told apart, and are there for JSON schemas, too."""
    note, title = record('Note', note='string'), {'type': 'object', 'title': 'Note'}
    shown = Shown({'1.avsc': note, '2.json': title, '3.avsc': '"bytes"'},
                  [(headed(1, text(b'k')), None)], [(headed(1, text(b'k')), headed(1, text(b'v')))],
                  [(headed(3, b'\1\xff'), headed(2, b'{"note": [1, "v"]}'))])
    found = shown.json()
    report.check(found == [[{'note': 'k'}, None], [{'note': 'k'}, {'note': 'v'}], ['01ff', {'note': [1, 'v']}]], found)


def check_valid_json(report):
    """What is given as JSON is JSON: nothing is cut, and characters beyond U+FFFF are as JSON has them."""
    flag = '\U0001f3f4\U000e0067\U000e007f \U000f0000 \t"'
    wide = record('Wide', **{'a_rather_long_name_of_a_column_%03d' % i: ['null', 'string'] for i in range(500)})
    nothing = record('N', **{'n' * 200 + str(i): 'null' for i in range(9)})
    empty = record('Empty', fields={'type': 'array', 'items': nothing})
    shown = Shown({'1.avsc': record('Note', note='string'), '2.avsc': wide, '3.avsc': empty, '4.json': '{}'},
                  [(None, headed(1, text(flag.encode())))], [(None, headed(2, bytes(500)))],
                  [(None, headed(1, varint(50) + b'cut'))], [(None, headed(3, varint(100) + b'\0'))],
                  [(None, headed(4, b'{"note":'))])
    found = [value for _, value in shown.json()]
    report.check(found[0] == {'note': flag}, 'a note: %s' % found[0])
    report.check(len(found[1]) == 500, 'a wide record: %s' % found[1])
    report.check(found[2:] == [None, None, None], 'not whole: %s' % found[2:])


def check_strict_json(report):
    """Data with a JSON schema is given as JSON only if it is JSON to the letter, however long it is."""
    good = [b'{"a": [1, -0.5e+3, "\\u00e9\\n", {}, [ ], true, null]}', b' 0 ', b'"%s"' % (b'x' * 1500000),
            b'[%s0]' % (b'{"n":-12.5},' * 100000)]
    bad = [b'{"a":0x1F}', b'{"a":$1F}', b'{"a":012}', b'{"a":.5}', b'{"a":1.}', b'{"a":"\\x"}', b'{"a":1} {"b":2}', b'[1,]',
           b'var a = {"b":1};', b'{"a":"\n"}', b'\xef\xbb\xbf{"a":1}', b'"\xff"', b'{"a" 1}', b'[' * 500 + b']' * 500]
    shown = Shown({'1.json': '{}'}, *([(None, headed(1, one))] for one in good + bad))
    found = [value for _, value in shown.json()]
    for one, value in zip(good, found):
        report.check(value == json.loads(one), '%.40s is %.40s' % (one, value))
    for one, value in zip(bad, found[len(good):]):
        report.check(value is None, '%.40s is %s' % (one, value))


# ----------------------------------------------------------------------------------------------------------- folders
def check_comments(report):
    """Comments are allowed in .avsc files, as Avro's own parser allows them."""
    schema = '// a {\n{"type": /* " */ "record", "name": "Note", "doc": "// \\" /*", "fields": [\n' \
             '{"name": "note", "type": "string"} // "\n]}'
    found = Shown({'1.avsc': schema}, [(None, headed(1, text(b'ab')))]).fields('kafka.avro.note.note')
    report.check(found == [[['ab']]], 'found: %s' % found)


def check_types_of_other_files(report):
    """A schema can have types that other files define, before or after it, whatever refers to them."""
    loaf, order = record('com.x.Loaf', kind='string'), record('com.x.Order', loaf='Loaf', next=['null', 'Order'])
    shown = Shown({'1.avsc': loaf, '2.avsc': order, '3.avsc': record('com.x.Box', order='com.x.Order', loaf='Loaf'),
                   '4.avsc': record('com.x.Late', later='Latest'), '5.avsc': record('com.x.Latest', note='string')},
                  [(None, headed(3, text(b'a') + varint(1) + text(b'b') + varint(0) + text(b'c')))],
                  [(None, headed(4, text(b'd')))])
    found = shown.fields('kafka.avro.string')
    report.check(found == [[['a', 'b', 'c']], [['d']]], 'found: %s' % found)


def check_other_registry(report):
    """If the folder has another schema for an ID, the capture's is used; if it has the same, filter names are there."""
    right = record('Right', cents='int')
    captured = answer(json.dumps({'schema': json.dumps(right, indent=1)}).encode())
    for schema, name, wanted in ((record('Other', wrong='long'), 'kafka.avro.other.wrong', []),
                                 (right, 'kafka.avro.right.cents', ['5'])):
        shown = Shown({'1.avsc': schema}, [(None, headed(1, varint(5)))],
                      http=[(http(b'/schemas/ids/1', b'', b'GET'), captured)])
        found = shown.json(), shown.fields(name)
        report.check(found == ([[None, {'cents': 5}]], [[wanted]]), '%s: %s' % (name, found))


def check_changed_files(report):
    """When a capture is loaded again, so are the folder's files, if they have changed."""
    if not shutil.which('sharkd'):
        kafkatest.skip_part('sharkd is not installed')
        return
    shown = Shown({'1.avsc': record('Old', a='string')}, [(None, headed(1, text(b'ab')))])
    with kafkatest.Sharkd() as sharkd:
        sharkd.ask('setconf', name='kafka.schema_folder', value=shown.folder)
        sharkd.ask('load', file=shown.path)
        before = sharkd.ask('frames', filter='kafka.avro.old.a == "ab"')
        with open(os.path.join(shown.folder, '1.avsc'), 'w', encoding='utf-8') as file:
            json.dump(record('Changed', a='string'), file)
        sharkd.ask('load', file=shown.path)
        after = sharkd.ask('frames', filter='kafka.avro.changed.a == "ab"')
    report.check(before and after and len(before) == len(after) == 1, 'before: %s, after: %s' % (before, after))


def check_odd_files(report):
    """What only has the name of a schema is not read: a pipe would block, and a disk image fill the memory."""
    shown = Shown({'1.avsc': '"string"'}, [(None, headed(1, text(b'ab')))])
    os.mkfifo(os.path.join(shown.folder, '2.avsc'))
    os.mkdir(os.path.join(shown.folder, '3.avsc'))
    with open(os.path.join(shown.folder, '4.json'), 'wb') as file:
        file.truncate(3 << 30)
    output, complaint = kafkatest.tshark('-r', shown.path, '-V', *shown.options, stderr=True)
    report.check('string: "ab"' in output and all(line in complaint for line in (
        '2.avsc: Not a regular file', '3.avsc: Not a regular file', '4.json: Longer than 64 MiB')), complaint)


def main():
    report = kafkatest.Report()
    for name, check in list(globals().items()):
        if name.startswith('check_') and (not sys.argv[1:] or any(word in name for word in sys.argv[1:])):
            check(report)
    report.end()


if __name__ == '__main__':
    main()
