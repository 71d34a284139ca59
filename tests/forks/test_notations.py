"""Unusual notations have the meaning of FieldSpec, StructSpec, StructRegistry and Versions in Kafka's generator.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct
import subprocess
from pathlib import Path

import kafkatest
from forking import api, field, lines_of, option, write

OVERRIDES = [
    field('Text', 'string', flexibleVersions='1', nullableVersions='2+'),
    field('Blob', 'bytes', flexibleVersions='none'),
    field('Last', 'int8'),
]


def decoded(folder, schemas, bodies):
    """Return the fields of flexible requests, whose versions count from 0."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    for version, body in enumerate(bodies):
        connection.request(struct.pack('>hhih', 600, version, version, 1) + b'c\0' + body + b'\0')
    capture.write(folder / 'odd.pcap')
    lines = lines_of(folder / 'odd.pcap', option(write(folder / 'schemas', schemas)))
    assert not any(line.get('malformed') for line in lines)
    return [line['body'] for line in lines]


def test_flexible_versions_of_a_field(tmp_path):
    bodies = [text + b'\0\0\0\1x\7' for text in (b'\0\2ab', b'\3ab', b'\xff\xff')]
    found = decoded(tmp_path, api('Odd', 600, OVERRIDES, [], '0-2', '0+'), bodies)
    assert [(body['text'], body['last']) for body in found] == [('ab', 7), ('ab', 7), (None, 7)]


def test_flexible_versions_of_a_field_in_generated_code(tmp_path, build_dir):
    folder = write(tmp_path / 'schemas', api('Odd', 600, OVERRIDES, [], '0-2', '0+'))
    paths = folder, Path(kafkatest.ROOT, 'schemas'), tmp_path / 'generated'
    subprocess.run([build_dir / 'generator/kafka-gen', 'generate', '--overlay', *paths], check=True)
    code = ' '.join(next(tmp_path.rglob('*odd_request.c')).read_text().split())
    assert (
        'if (r->version == 1) { kafka_string; } '
        'else { if (r->version >= 2) kafka_nullable_string_int16; else kafka_string_int16; } kafka_bytes_int32;'
    ) in re.sub(r'\(r, .*?\)', '', code)


def test_omitted_and_empty_members(tmp_path):
    fields = [
        field('Level', 'int8', 0, fields=[], about=None, tag=None, nullableVersions=''),
        field('Later', 'int8', 1),
        field('Text', 'string', ' 0+ ', flexibleVersions='', taggedVersions=''),
        field('Inline', '[]Nothing'),
        field('Shared', 'Empty'),
        field('Filled', 'Full', fields=[]),
        field('Tagged', 'int8', '', tag=0, taggedVersions='0+'),
    ]
    schemas = api('Odd', 600, fields, [], 0, '0+')
    del schemas['OddResponse']['fields']
    schemas['OddRequest']['commonStructs'] = [
        {'name': 'Empty', 'versions': '0+'},
        {'name': 'Full', 'versions': '0+', 'fields': [field('Size', 'int8')]},
    ]
    assert decoded(tmp_path, schemas, [b'\5' + b'\3ab' + b'\3\0\0' + b'\0' + b'\7\0']) == [
        {'level': 5, 'text': 'ab', 'inline': [{}, {}], 'shared': {}, 'filled': {'size': 7}}
    ]
