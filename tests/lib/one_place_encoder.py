"""Writes a message with a mistake in one place of its schema, and says how that mistake is to be named.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import random
import re
import struct

from faulty_encoder import FaultyEncoder, Mistake, random_number, random_value
from kafkatraffic import NUMBERS, covers, unsigned_varint

INTEGERS = ('int8', 'int16', 'int32', 'int64')
KINDS = ('missing field', 'extra field', 'other width', 'other version', 'missing tag count', 'extra tag count')


@dataclasses.dataclass(frozen=True)
class Place:
    """A mistake of one of the KINDS. `path` has the names of the fields that lead to the faulty field or struct."""

    kind: str
    path: tuple[str, ...]


def is_tagged(field, version):
    return covers(field.get('taggedVersions', 'none'), version)


def neighbor_with(field, version):
    """The next version up or down that has the field, or None."""
    return next(
        (other for other in (version - 1, version + 1) if other >= 0 and covers(field['versions'], other)), None
    )


class OnePlaceEncoder(FaultyEncoder):
    """Without a place, it writes a valid message. `possible` collects the mistakes that could be made in it."""

    def __init__(self, name, version, place=None, seed=0):
        super().__init__(name, version, Mistake())
        self.place, self.rng = place, random.Random(seed)
        self.possible, self.path = {}, ()
        self.width = self.rng.choice(INTEGERS)

    def errs(self, kind, path):
        self.possible[Place(kind, path)] = True
        return self.place == Place(kind, path)

    def number(self, field, kind, value=None):
        """The value, or a random one, cut to the width of that kind."""
        size = struct.calcsize('>' + NUMBERS[kind])
        if value is None:
            value = random_number(self.rng, field, kind)
        return (value % 256**size).to_bytes(size)

    def foreign_field(self, field):
        """The field as the neighboring version has it, but with the lengths of this one."""
        other = FaultyEncoder(self.schema['name'], neighbor_with(field, self.version), Mistake())
        other.is_flexible = self.is_flexible
        return other.field(field, random_value(self.rng, other, field, field['type']))

    def member(self, field, value):
        kind, path = field['type'], (*self.path, field['name'])
        if kind in INTEGERS and self.errs('other width', path):
            while self.width == kind:
                self.width = self.rng.choice(INTEGERS)
            return self.number(field, self.width, value)
        if value and kind.startswith('[]') and self.members(field) is None and self.errs('extra tag count', path):
            return self.length(len(value), kind) + b''.join(self.value(field, kind[2:], one) + b'\0' for one in value)
        outer, self.path = self.path, path
        octets = self.field(field, value)
        self.path = outer
        return octets

    def struct(self, fields, values):
        octets, tagged = b'', {}
        for field in fields:
            name, path = field['name'], (*self.path, field['name'])
            if not covers(field['versions'], self.version):
                other = neighbor_with(field, self.version)
                if other is not None and not is_tagged(field, other) and self.errs('other version', path):
                    octets += self.foreign_field(field)
            elif not is_tagged(field, self.version):
                if self.errs('extra field', path):
                    octets += self.number({'name': 'Extra'}, self.width)
                if not self.errs('missing field', path):
                    octets += self.member(field, values[name])
            elif name in values:
                tagged[int(field['tag'])] = self.member(field, values[name])
        if not self.is_flexible:
            return octets + b'\0' if self.path and self.errs('extra tag count', self.path) else octets
        if self.errs('missing tag count', self.path):
            return octets
        octets += unsigned_varint(len(tagged))
        for tag, content in sorted(tagged.items()):
            octets += unsigned_varint(tag) + unsigned_varint(len(content)) + content
        return octets

    def is_mended_by(self, version):
        """Is the planted field absent from that version if it was left out, and present if it was added?"""
        field = {'fields': self.schema['fields'], 'type': ''}
        for name in self.place.path:
            field = next(member for member in self.members(field) if member['name'] == name)
        is_plain = covers(field['versions'], version) and not is_tagged(field, version)
        return is_plain == (self.place.kind == 'other version')

    def is_named_by(self, text):
        """Does the text of a likely mistake name the field or struct, and what is wrong with it?"""
        if other := re.search(r'is a valid v(\d+)', text):
            return self.place.kind in ('missing field', 'other version') and self.is_mended_by(int(other[1]))
        path = re.escape('.'.join(self.place.path))
        last = self.place.path[-1] if self.place.path else None
        size = struct.calcsize('>' + NUMBERS[self.width])
        patterns = {
            'missing field': rf' {path} is missing',
            'extra field': rf'an extra field of {size} bytes? at byte \d+ precedes {path}( |$)',
            'other width': rf' {path} at byte \d+ has {size} bytes? instead',
            'other version': rf' {path} is sent at byte',
            'missing tag count': rf'no tag count: (an element of )?{last} lacks'
            if last
            else 'last tag count is missing',
            'extra tag count': rf' {path} has a tag count',
        }
        return bool(re.search(patterns[self.place.kind], text))
