#!/usr/bin/env python3
"""Fuzzes the loader of kafka.message_schemas with mutated schemas, and dissects messages with what it has loaded.

    overlay.py FUZZ-OVERLAY [--seed N] [--count N]

After a failure, the folder of schemas is kept as fuzz-overlay/ in the current folder.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import json
import random
import re
import shutil
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1] / 'lib'))
import exchanges
import kafkatest
import kafkatraffic

ROOT = Path(kafkatest.ROOT)
PER_PROCESS = 200
TYPES = 'bool int8 int16 uint16 int32 uint32 int64 float64 uuid string bytes records varint varlong'.split()  # noqa: SIM905
RANGES = 'none', '0', '0+', '1+', '0-1', '3+', '2-9', '12+', '900-1000', '0-1001', '5-2'
ODD = None, True, -1, 0, 1.5, 32767, 2**31, '', 'é\n', [], {}, [{}], 'A' * 300
FIELD_NAMES = [key for key in json.loads((ROOT / 'schemas/names.json').read_bytes())['fields'] if key.isalnum()]
ERRORS = 'NONE(0, null),\nMINE({}, "a"),\n/* GONE(7, */ YOURS( {} ,\n'
# The constant pool of Errors.class, and the instructions with which javac creates two of its constants
COMPILED_ERRORS = (
    b'\xca\xfe\xba\xbe\0\0\0\x37\0\x07'
    b'\x05\0\0\0\0\0\0\0\0\x01\0\x04NONE\x08\0\x03\x01\0\x04MINE\x08\0\x05'
    b'\xbb\0\x01\x59\x12\x04\x03\x03\xbb\0\x01\x59\x13\0\x06\x10\x78\x11\x01\xf5'
)
# The folders for APIs and for records in a jar and in a checkout
LAYOUTS = [
    ('common/message', 'common/metadata'),
    ('clients/src/main/resources/common/message', 'group-coordinator/src/main/resources/common/message'),
]


def objects_in(schema):
    for field in schema.get('fields', []) + schema.get('commonStructs', []):
        yield schema, field
        yield from objects_in(field)


def mutate_field(chance, parent, field):
    """Most changes keep the schema valid, so that its messages are dissected."""
    choice = chance.randrange(12)
    if choice < 3 and 'fields' not in field:
        field['type'] = chance.choice(['', '', '[]']) + chance.choice(TYPES)
        field.pop('nullableVersions', None)
    elif choice < 6:
        field['name'] = chance.choice(FIELD_NAMES)
    elif choice < 8 and field in parent.get('fields', []):
        parent['fields'].remove(field)
    elif choice == 8:
        parent.setdefault('fields', []).append(json.loads(json.dumps(field)))
    elif choice == 9:
        chance.shuffle(parent.get('fields', []))
    elif choice == 10:
        field[chance.choice(['versions', 'nullableVersions', 'taggedVersions'])] = chance.choice(RANGES)
    else:
        field['entityType'] = chance.choice(['topicName', 'groupId', 'brokerId', 'records', 'apiVersions', 'acks'])


def mutated_text(chance, schema):
    for _ in range(chance.randrange(4)):
        if found := list(objects_in(schema)):
            mutate_field(chance, *chance.choice(found))
    if chance.random() < 0.1:
        schema[chance.choice(['validVersions', 'flexibleVersions'])] = chance.choice(RANGES)
    if chance.random() < 0.1:
        victim = chance.choice([schema, *(field for _, field in objects_in(schema))])
        victim[chance.choice([*victim, 'tag', 'bits', 'length', 'topic', 'about'])] = chance.choice(ODD)
    text = bytearray(json.dumps(schema, indent=1).encode())
    while chance.random() < 0.1:
        at = chance.randrange(len(text) + 1)
        text[at : at + chance.randrange(3)] = chance.choice([b'', b'"', b'\\', b'/*', b'//', b'[' * 99, b'\xff', b'\0'])
    return text


def write_folder(chance, folder, by_key):
    folder.mkdir()
    lines = []
    for key in chance.sample(sorted(by_key), 4):
        name, samples = by_key[key]
        new_key = chance.choice([key] * 5 + [chance.randrange(100), 32767])
        new_name = chance.choice([name] * 3 + [f'Private{key}'])
        for side in 'Request', 'Response':
            schema = json.loads(json.dumps(kafkatraffic.schema(name + side)))
            schema.update(name=new_name + side, apiKey=new_key)
            if chance.random() < 0.95:
                (folder / f'{name}{side}.json').write_bytes(mutated_text(chance, schema))
        for sample in chance.choices(samples, k=6):
            lines += struct.pack('>h', new_key) + sample.request[2:], sample.response
    others = [*sorted((ROOT / 'schemas/data').iterdir()), *sorted((ROOT / 'schemas/rpc').glob('*Header.json')) * 5]
    for path in chance.sample(others, 3):
        (folder / path.name).write_bytes(mutated_text(chance, json.loads(path.read_bytes())))
    (folder / 'Errors.java').write_text(ERRORS.format(chance.randrange(-2, 140), chance.randrange(-40000, 40000)))
    (folder / 'messages').write_text('\n'.join(kafkatest.framed(message).hex() for message in lines))


def compile_errors(chance, folder):
    content = bytearray(COMPILED_ERRORS)
    while chance.random() < 0.7:
        at = chance.randrange(len(content) + 1)
        content[at : at + chance.choice([0, 1, 1, 1, 2, 99])] = chance.randbytes(chance.randrange(3))
    if chance.random() < 0.05:
        content += bytes(2**20)
    (folder / 'Errors.java').unlink()
    path = folder / 'org/apache/kafka/common/protocol/Errors.class'
    path.parent.mkdir(parents=True)
    path.write_bytes(content)


def rearrange(chance, folder):
    """Give some of the plain folders compiled error codes or another layout, and leave a few without schemas."""
    if chance.random() < 0.02:
        for path in folder.glob('*.*'):
            path.unlink()
        return
    if chance.random() < 0.5:
        compile_errors(chance, folder)
    if chance.random() < 0.3:
        apis, records = chance.choice(LAYOUTS)
        for path in sorted(folder.glob('*.json')):
            place = folder / (records if (ROOT / 'schemas/data' / path.name).exists() else apis)
            place.mkdir(parents=True, exist_ok=True)
            path.rename(place / path.name)


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument('program')
    parser.add_argument('--seed', type=int, default=1)
    parser.add_argument('--count', type=int, default=PER_PROCESS)
    arguments = parser.parse_args()
    chance = random.Random(arguments.seed)
    layout_chance = random.Random(arguments.seed)
    with tempfile.TemporaryDirectory() as scratch:
        apis = json.loads((ROOT / 'generated/smallest_messages.json').read_bytes())['apis']
        by_key = {facts['key']: (name, []) for name, facts in apis.items()}
        for exchange in exchanges.of_oracle(scratch, ('smallest', 'random-2')):
            if len(exchange.request) < 20000 and len(exchange.response) < 20000:
                by_key[exchange.key][1].append(exchange)
        for first in range(0, arguments.count, PER_PROCESS):
            folders = [Path(scratch, str(number)) for number in range(first, min(first + PER_PROCESS, arguments.count))]
            for folder in folders:
                write_folder(chance, folder, by_key)
                rearrange(layout_chance, folder)
            run = subprocess.run([arguments.program, *folders], capture_output=True, text=True, errors='replace')
            if run.returncode:
                shutil.rmtree('fuzz-overlay', ignore_errors=True)
                shutil.copytree(re.findall(r'^/.*', run.stdout, re.M)[-1], 'fuzz-overlay')
                sys.exit(f'{run.stderr[-6000:]}\nThe schemas are in {Path("fuzz-overlay").resolve()}')
            for folder in folders:
                shutil.rmtree(folder)
    print(f'{arguments.count} folders with the seed {arguments.seed}: no fault')


if __name__ == '__main__':
    main()
