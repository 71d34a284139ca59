#!/usr/bin/env python3
"""Checks that keys and values behind a schema registry are shown value by value, at their bytes.

    check.py captures           pcaps/values: what real serializers wrote, with the truth beside it
    check.py random [COUNT [SEED]]
                                random schemas and values, one in each Produce request
    check.py cut                values that end too early: what fits is shown, and where it ends

In the record's part of the tree each value of the truth must be an item of exactly its bytes, whose line has the name of
the field and the value; for a logical type its text. The truth is from pcaps/make/clients/python/values/avrowalk.py,
which was proved against fastavro.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier of values-captures: quick, sampled
# Tier of values-cut: quick

import collections
import json
import lzma
import math
import os
import re
import struct
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import kafkarecords
import kafkatest
import sampling

FOLDER = os.path.join(kafkatest.ROOT, 'pcaps', 'values')
GENERATOR = os.path.join(kafkatest.ROOT, 'pcaps', 'make', 'clients', 'python', 'values', 'avrogen.py')
SCHEMAS = 'kafka.schema_folder:'
HOLD_SCHEMAS = 'registry', 'guids', 'topic'     # their schemas are in the capture
PARTS = {'kafka.record.key': 'key', 'kafka.record.value': 'value'}
NUMBER = re.compile(r'-?(?:nan|inf(?:inity)?|\d+(?:\.\d+)?(?:e[-+]?\d+)?)')
PLAIN = re.compile(r'[^\w \-.,:;/+@=()]')       # what is not written as it is in a line
FILTERS = ['kafka.registry.schema_id == 2', 'kafka.avro.bakery_orders_order.price > 80', 'kafka.avro.enum == "OAT"',
           'kafka.avro.field == "loaves.price"', 'kafka.registry.schema == "bakery.orders.Loaf"', 'json.key == "paid"',
           'kafka.record.value.json contains "croissant"', 'protobuf.field.number == 2']
LONG, SHOWN = 100, 60                           # characters of a text that may be cut, and that must be there


def has_value(leaf, text):
    """Does the text, in lower case, say what the value is?"""
    value, meaning = leaf.get('value'), leaf.get('text')
    if meaning is not None and str(meaning).lower() in text:
        return True
    if value is None or isinstance(value, bool):
        return {None: 'null', True: 'true', False: 'false'}[value] in text
    if isinstance(value, (int, float)) or leaf['type'] in ('float', 'double'):
        number = float(value)
        return any(math.isclose(float(one), number, rel_tol=1e-6) or math.isnan(float(one)) and math.isnan(number)
                   for one in NUMBER.findall(text))
    parts = PLAIN.split(str(value))
    return all(part.lower() in text for part in (parts if len(str(value)) < LONG else parts[:1]) if len(part) < SHOWN)


def faults(record, item, part):
    """Those of the truth's values that are not in the record, whose key or value is `part`."""
    start = part.end - len(record['octets']) // 2
    places = collections.defaultdict(str)
    for one in item.walk():
        if one is not part:
            places[one.start - start, one.size] += ' %s %s' % (one.label, one.show)
            places['size', one.size] += ' %s %s' % (one.label, one.show)
    for leaf in record['leaves']:
        name = re.sub(r'\[[^]]*\]', '', leaf['path'].split('.')[-1]).lower()
        spans = {(leaf['offset'], leaf['length']), tuple(leaf.get('data', (leaf['offset'], leaf['length'])))}
        if record.get('unpacked'):      # what was decompressed has offsets of its own
            spans = {('size', leaf['length'])}
        if not any(name in places[span].lower() and has_value(leaf, places[span].lower()) for span in spans):
            yield '%s (%s %s) at %d, %d octets' % (leaf['path'], leaf['type'], leaf.get('text', leaf['value']),
                                                   leaf['offset'], leaf['length'])


def records_of(packets):
    """All keys and values: (part, octets in hexadecimal, its item, that of the record)."""
    for packet in packets:
        for message in packet.messages():
            for record in message.walk():
                for item in record.visible():
                    if item.name in PARTS:
                        yield PARTS[item.name], item.show.replace(':', ''), item, record


def check(report, name, truth, capture, *options):
    """Each record of the truth must be there, once at least, and be right each time that it is."""
    wanted = {(one['part'], one['octets']): one for one in truth if one.get('leaves')}
    seen = set()
    for part, octets, item, record in records_of(kafkatest.packets(capture, *options)):
        one = wanted.get((part, octets))
        if not one:
            continue
        seen.add((part, octets))
        wrong = list(faults(one, record, item))
        report.check(not wrong, '%s: %s %s of %s: %d of %d values are not shown, first %s' % (
            name, one['topic'], one['offset'], part, len(wrong), len(one['leaves']), wrong[:1]))
    report.check(wanted and len(seen) == len(wanted), '%s: %d of %d keys and values are found' % (
        name, len(seen), len(wanted)))


def lines_below(item):
    for one in item.visible():
        # Wireshark 4.6 puts its truncation mark after the name if the field is registered with that name.
        yield re.sub(r'^(\w+) \[…\]:', r'[…] \1:', one.label)
        yield from lines_below(one)


def lines(capture, *options):
    """What is shown in all keys and values; a schema's line without where it was learned."""
    return [re.sub(r', from .*', '', line) for _, _, item, _ in records_of(kafkatest.packets(capture, *options))
            for line in [item.label, *lines_below(item)]]


def check_json(report):
    """Whole values as JSON, for scripts: these have no type that other readers write in another way."""
    with lzma.open(os.path.join(FOLDER, 'registry.truth.jsonl.xz'), 'rt', encoding='utf-8') as truth:
        wanted = [one['decoded'] for one in map(json.loads, truth) if one['topic'] == 'bakery-visits']
    packets = json.loads(kafkatest.tshark('-2', '-r', os.path.join(FOLDER, 'registry.pcap'), '-T', 'json',
                                          '-e', 'kafka.record.key.json', '-e', 'kafka.record.value.json'))
    found = [json.loads(text) for one in packets for texts in one['_source']['layers'].values() for text in texts]
    report.check(wanted and all(one in found for one in wanted), 'as JSON, there are %s, not %s' % (found[:2], wanted[:2]))


def check_filters(report):
    """
    Without -V and -T, nothing but the filter asks for what is in the records: it must find what it finds in whole trees.
    """
    options = ['-o', SCHEMAS + os.path.join(FOLDER, 'folder.schemas'), '-Y']
    capture = os.path.join(FOLDER, 'folder.pcap')
    for text in FILTERS:
        listed = kafkatest.tshark('-r', capture, *options, text).splitlines()
        whole = kafkatest.fields(capture, ['frame.number'], *options, text)
        report.check(whole and [line.split()[0] for line in listed] == [row[0][0] for row in whole],
                     '%s finds %d packets, but %d in whole trees' % (text, len(listed), len(whole)))


def check_exported(report):
    """Exported values have the ending of what their schema is for."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o777)
        kafkatest.tshark('-q', '-r', os.path.join(FOLDER, 'registry.pcap'), '--export-objects', 'kafka,' + folder)
        endings = {(name.split('-')[1], name.rsplit('.', 1)[1]) for name in os.listdir(folder)}
    for topic, ending in (('orders', 'avro'), ('visits', 'avro'), ('proto', 'pb'), ('json', 'bin')):
        found = {one for name, one in endings if name == topic}
        report.check(found == {ending}, 'values of %s are exported as %s, not as %s' % (topic, found, ending))


def check_captures(report):
    check_exported(report)
    check_json(report)
    check_filters(report)
    names = sorted(file[:-len('.pcap')] for file in os.listdir(FOLDER) if file.endswith('.pcap'))
    names.remove('apicurio')            # its truth has no offsets: see test_real_apicurio.py
    for name in sampling.chosen(names):
        capture = os.path.join(FOLDER, name + '.pcap')
        with lzma.open(os.path.join(FOLDER, name + '.truth.jsonl.xz'), 'rt', encoding='utf-8') as truth:
            options = [] if name in HOLD_SCHEMAS else ['-o', SCHEMAS + os.path.join(FOLDER, name + '.schemas')]
            check(report, name, map(json.loads, truth), capture, *options)
    with tempfile.TemporaryDirectory() as work:
        os.chmod(work, 0o755)
        whole, part = os.path.join(FOLDER, 'registry.pcap'), os.path.join(work, 'part.pcap')
        with open(part, 'wb') as file:          # by whoever runs tshark, who may not write there
            file.write(subprocess.run([kafkatest.TSHARK, '-r', whole, '-Y', 'tcp.port == 9092', '-F', 'pcap', '-w', '-'],
                                      check=True, capture_output=True).stdout)
        by_http, by_folder = lines(whole), lines(part, '-o', SCHEMAS + os.path.join(FOLDER, 'registry.schemas'))
        report.check(by_http and by_http == by_folder, 'with the folder other lines are shown than with HTTP: %s' % [
            pair for pair in zip(by_http, by_folder) if pair[0] != pair[1]][:2])


def records_field(number, value):
    """The value in one of the message formats, compressed or not."""
    if number % 4 == 1:
        return kafkarecords.message(0, None, value, number // 4 % 2)
    records = [kafkarecords.record(0, None, value)]
    if number % 4 == 3:
        return kafkarecords.batch(records, kafkarecords.GZIP, payload=kafkarecords.gzipped(records[0]))
    return kafkarecords.batch(records)


def make(work, pairs):
    """A Produce request for each pair of schema and value, with the header of Confluent's serializers."""
    os.chmod(work, 0o755)
    folder, path = os.path.join(work, 'schemas'), os.path.join(work, 'made.pcap')
    os.mkdir(folder)
    capture, ids, truth = kafkatest.Capture(), {}, []
    connection = capture.connection()
    for number, pair in enumerate(pairs):
        text = json.dumps(pair['schema'])
        if text not in ids:
            ids[text] = len(ids) + 1
            with open(os.path.join(folder, '%d.avsc' % ids[text]), 'w', encoding='utf-8') as file:
                file.write(text)
        value = struct.pack('>bi', 0, ids[text]) + bytes.fromhex(pair['octets'])
        connection.stream(True, kafkatest.framed(
            kafkarecords.produce_request(records_field(number, value), b'pairs', number, b'c')))
        for leaf in pair['leaves']:
            leaf['offset'] += 5
            if 'data' in leaf:
                leaf['data'][0] += 5
        truth.append({'topic': text[:200], 'offset': number, 'part': 'value', 'octets': value.hex(),
                      'leaves': pair['leaves'], 'broken': pair.get('broken')})
    capture.write(path)
    return truth, path, folder


def check_random(report, count='300', seed='1'):
    with tempfile.TemporaryDirectory() as work:
        out = os.path.join(work, 'pairs')
        subprocess.run([sys.executable, '-B', GENERATOR, '--seed', seed, '--pairs', count, '--out', out], check=True,
                       stdout=subprocess.DEVNULL)
        with open(out, encoding='utf-8') as pairs:
            truth, path, folder = make(work, map(json.loads, pairs))
        check(report, 'seed ' + seed, truth, path, '-o', SCHEMAS + folder)


def check_cut(report):
    with tempfile.TemporaryDirectory() as work, lzma.open(os.path.join(FOLDER, 'pairs-cut.jsonl.xz')) as pairs:
        truth, path, folder = make(work, map(json.loads, pairs))
        found = [one for one in records_of(kafkatest.packets(path, '-o', SCHEMAS + folder)) if one[0] == 'value']
        report.check(len(found) == len(truth), '%d of %d values are found' % (len(found), len(truth)))
        for one, (_, octets, item, record) in zip(truth, found):
            name = 'value %d' % one['offset']
            wrong = list(faults(one, record, item))
            report.check(octets == one['octets'] and not wrong, '%s: not shown though it fits: %s' % (name, wrong[:1]))
            infos, rest = item.find('kafka.expert.bad_value'), item.find('kafka.avro.rest')
            report.check(bool(infos) == bool(one['broken']), '%s: %s, but there is %s' % (name, one['broken'], infos))
            shown = max([leaf['offset'] + leaf['length'] for leaf in one['leaves']], default=5)
            begin = item.end - len(octets) // 2
            report.check(not rest or (rest[0].end == item.end and begin + shown <= rest[0].start), '%s: the rest is %s' % (
                name, rest))


def main():
    report = kafkatest.Report()
    {'captures': check_captures, 'random': check_random, 'cut': check_cut}[sys.argv[1]](report, *sys.argv[2:])
    report.end()


if __name__ == '__main__':
    main()
