"""Writes random messages from the schemas, correctly or with a mistake that the author of an encoder might make.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import pathlib
import struct

import kafkatest
from kafkatraffic import NUMBERS, Encoder, batch, covers, schema, unsigned_varint

NAMES = ('a', 'orders', 'billing', 'broker-1.test', 'retention.ms', 'consumer-billing-1-' + 'f3a9c2d1' * 4, 'x' * 200)


def versions_of_all_messages():
    """Yields the API, whether the message is a request, and the version."""
    for path in sorted(pathlib.Path(kafkatest.ROOT, 'schemas', 'rpc').glob('*Request.json')):
        for version in range(100):
            if covers(schema(path.stem)['validVersions'], version):
                yield path.stem.removesuffix('Request'), True, version
                yield path.stem.removesuffix('Request'), False, version


def random_number(rng, field, kind):
    if kind == 'bool':
        return rng.random() < 0.5
    if field['name'].endswith('ErrorCode'):
        return rng.choice((0, 0, 0, 3, 29))
    if kind in ('int8', 'int16'):
        return rng.choice((-1, 0, 1, 2))
    if kind == 'uint16':
        return 9092
    large = rng.randrange(2**41 if kind == 'int64' else 2**20)
    return rng.choice((-1, 0, 0, 1, rng.randrange(100), large))


def random_value(rng, encoder, field, kind):
    if kind.startswith('[]'):
        return [random_value(rng, encoder, field, kind[2:]) for _ in range(rng.choice((0, 1, 1, 1, 2, 3)))]
    if kind in NUMBERS:
        return random_number(rng, field, kind)
    if kind == 'string':
        return rng.choice(NAMES) if rng.random() < 0.9 else ''
    if kind == 'uuid':
        return rng.randbytes(16)
    if kind == 'bytes':
        return rng.randbytes(rng.randrange(20))
    if kind == 'records':
        return batch(rng.randrange(1, 4))
    return random_struct(rng, encoder, encoder.members(field))


def random_struct(rng, encoder, fields):
    values = {}
    for field in fields:
        is_tagged = covers(field.get('taggedVersions', 'none'), encoder.version)
        if not covers(field['versions'], encoder.version) or (is_tagged and rng.random() < 0.5):
            continue
        is_null = encoder.is_nullable(field) and rng.random() < 0.3
        values[field['name']] = None if is_null else random_value(rng, encoder, field, field['type'])
    return values


@dataclasses.dataclass(frozen=True)
class Mistake:
    """What an encoder does wrong. Wrong counts and lengths are compact exactly if the version is not flexible."""

    counts: bool = False
    lengths: bool = False
    nested_tag_counts: bool = False
    tagged_tag_counts: bool = False
    markers: bool = False
    client_id: bool = False


class FaultyEncoder(Encoder):
    """`made` is the part of the mistake that has changed the bytes."""

    def __init__(self, name, version, mistake):
        super().__init__(name, version)
        self.mistake, self.made = mistake, Mistake()
        self.open_structs = self.open_tags = 0

    def makes(self, part):
        if getattr(self.mistake, part):
            self.made = dataclasses.replace(self.made, **{part: True})
        return getattr(self.mistake, part)

    def length(self, number, kind):
        if not self.makes('counts' if kind.startswith('[]') else 'lengths'):
            return super().length(number, kind)
        if self.is_flexible:
            return struct.pack('>h' if kind == 'string' else '>i', number)
        return unsigned_varint(number + 1)

    def field(self, field, value):
        is_tagged = covers(field.get('taggedVersions', 'none'), self.version)
        self.open_tags += is_tagged
        octets = super().field(field, value)
        self.open_tags -= is_tagged
        has_marker = isinstance(value, dict) and self.is_nullable(field)
        return octets[1:] if has_marker and self.makes('markers') else octets

    def struct(self, fields, values):
        part = 'tagged_tag_counts' if self.open_tags else 'nested_tag_counts'
        is_bare = self.is_flexible and self.open_structs > 0 and self.makes(part)
        if is_bare:  # Without a count, it cannot have tagged fields.
            tagged = [field['name'] for field in fields if covers(field.get('taggedVersions', 'none'), self.version)]
            values = {name: value for name, value in values.items() if name not in tagged}
        self.open_structs += 1
        octets = super().struct(fields, values)
        self.open_structs -= 1
        return octets[:-1] if is_bare else octets

    def header(self, client_id):
        """With the correlation ID 1."""
        if self.schema['type'] == 'response':
            return struct.pack('>i', 1) + bytes(self.is_flexible and self.schema['name'] != 'ApiVersionsResponse')
        octets = struct.pack('>hhi', self.schema['apiKey'], self.version, 1)
        if (self.schema['name'], self.version) == ('ControlledShutdownRequest', 0):
            return octets
        length = -1 if client_id is None else len(client_id)
        octets += unsigned_varint(length + 1) if self.makes('client_id') else struct.pack('>h', length)
        return octets + (client_id or '').encode() + bytes(self.is_flexible)

    def body(self, values):
        return self.struct(self.schema['fields'], values)
