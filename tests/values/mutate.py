#!/usr/bin/env python3
"""Schemas and values that are wrong, together: nothing may crash, and nothing may depend on when it is looked at.

    mutate.py ORDER [COUNT [SEED]]

Takes random schemas and values, changes both, and writes a capture in which the registry's topic has the schemas and
another one the values. ORDER, the program of tests/connections/order.c, dissects it several times; it can be one that was
built with sanitizers (cmake -DKAFKASHARK_SANITIZE=address,undefined).

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import copy
import glob
import json
import os
import random
import struct
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path[:0] = [os.path.join(HERE, '..', 'lib'), os.path.join(HERE, '..', '..', 'pcaps', 'make', 'clients', 'python',
                                                              'values')]
import avrogen
import kafkarecords
import kafkatest

ODD = [None, True, -1, 0, 2**31, 2**63 - 1, 1e300, '', '.', 'a.b', 'no such type', 'record', 'bytes', [], {}, ['null'], [[]],
       {'type': 'fixed', 'name': 'F', 'size': 2**40}, {'type': 'fixed', 'name': 'G', 'size': 2**31 - 1},
       {'type': 'bytes', 'logicalType': 'decimal', 'precision': 99, 'scale': 99}, {'type': 'map'}, {'name': 'x'}]
HOSTILE = [b'\0', b'\1', b'\x7f', b'\x80', b'\xff' * 9 + b'\1', b'\xfe' + b'\xff' * 8 + b'\1', b'\x80' * 12, b'\2' * 40]


def places(node, path=()):
    """All places in JSON: paths of keys and indexes."""
    yield path
    for key, inner in node.items() if isinstance(node, dict) else enumerate(node) if isinstance(node, list) else ():
        yield from places(inner, path + (key,))


def at(node, path):
    for key in path:
        node = node[key]
    return node


def change_schema(rng, schema):
    """Puts a part of the schema, or something odd, in the place of another."""
    root = [copy.deepcopy(schema)]
    for _ in range(rng.choice([1, 1, 2, 5])):
        every = list(places(root))[1:]
        path = rng.choice(every)
        new = copy.deepcopy(at(root, rng.choice(every)) if rng.random() < 0.5 else rng.choice(ODD))
        at(root, path[:-1])[path[-1]] = new
    text = json.dumps(root[0])
    if rng.random() < 0.1:
        cut = rng.randrange(len(text))
        text = text[:cut] + rng.choice(['', '{', '"', ']', '/*', '\\']) + text[cut + rng.randrange(3):]
    return text


def change_value(rng, octets):
    octets = bytearray(octets)
    for _ in range(rng.choice([0, 1, 1, 2, 5])):
        place = rng.randrange(len(octets) + 1)
        octets[place:place + rng.randrange(3)] = rng.choice(HOSTILE)
    return bytes(octets)


def produce(number, topic, records):
    return kafkatest.framed(kafkarecords.produce_request(kafkarecords.batch(records), topic.encode(), number))


def write(path, count, seed):
    rng = random.Random(seed)
    capture = kafkatest.Capture()
    connection = capture.connection()
    for number, (schema, _, _, _, octets) in enumerate(avrogen.pairs(seed, count)):
        text = change_schema(rng, schema) if rng.random() < 0.9 else json.dumps(schema)
        entry = {'subject': 's%d' % number, 'version': 1, 'id': number + 1, 'schema': text,
                 'references': [{'name': 'x', 'subject': 's%d' % rng.randrange(number + 1), 'version': 1}]}
        connection.stream(True, produce(2 * number, '_schemas', [kafkarecords.record(0, b'{}', json.dumps(entry).encode())]))
        header = struct.pack('>bi', 0, number + 1)
        values = [kafkarecords.record(i, None, header + change_value(rng, octets)) for i in range(3)]
        connection.stream(True, produce(2 * number + 1, 't', values))
    capture.write(path)


def main():
    program, count, seed = sys.argv[1], int((sys.argv[2:] or [500])[0]), int((sys.argv[3:] or [1])[0])
    report = kafkatest.Report()
    with tempfile.TemporaryDirectory() as folder:
        mutated = os.path.join(folder, 'seed-%d.pcap' % seed)
        write(mutated, count, seed)
        for path in [mutated, *sorted(glob.glob(os.path.join(kafkatest.ROOT, 'pcaps', 'values', '*.pcap')))]:
            run = subprocess.run([program, path], capture_output=True)
            report.check(run.returncode == 0, '%s: exit code %d: %s' % (
                os.path.basename(path), run.returncode, (run.stdout + run.stderr).decode('utf-8', 'replace')[-3000:]))
    report.end()


if __name__ == '__main__':
    main()
