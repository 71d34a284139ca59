"""Finds the leaves of a key, value or header in JSON, Avro, Protobuf or plain text, and replaces them in its bytes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
import sys
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import kafkatest
from kafkarecords import unsigned, varint, with_length
from recorded_messages import Reader

sys.path.append(str(Path(kafkatest.ROOT, 'pcaps/make/clients/python/values')))
import avrowalk

REMOVED = object()
AVRO_AT = 5  # after the magic byte and the schema's ID
PROTOBUF_AT = 6  # after the index of the message type, too
# The only Protobuf type in the recordings is shipping.Notification. These are the paths of its nested messages.
TIMESTAMP = '.5'
MAP_ENTRY = '.6'
VARINT = 0
LENGTH_DELIMITED = 2


class Leaf(NamedTuple):
    encoding: str
    path: str  # without the indexes of arrays
    value: Any
    replaced: Callable[[Any], Any]  # returns the whole key, value or header with something else in this place
    other_types: dict[str, Any]  # what else the encoding allows in this place, by the name of the change
    is_timestamp: bool = False  # whether the schema declares this number as a part of a time


def with_member(encode: Callable, parent: Any, name: str | int, new: Any) -> bytes:
    changed = parent.copy()
    if new is REMOVED:
        del changed[name]
    else:
        changed[name] = new
    return encode(changed)


def json_leaves(node: Any, path: str, encode: Callable) -> Iterator[Leaf]:
    if node and isinstance(node, dict):
        for name, member in node.items():
            yield from json_leaves(member, f'{path}.{name}', partial(with_member, encode, node, name))
    elif node and isinstance(node, list):
        for index, element in enumerate(node):
            yield from json_leaves(element, path, partial(with_member, encode, node, index))
    else:
        retyped = 7 if isinstance(node, str) else json.dumps(node)
        yield Leaf('JSON', path, node, encode, {'type': retyped, 'null': None, 'removal': REMOVED})


def json_encoder(data: bytes) -> Callable[[Any], bytes]:
    """Return a function that writes JSON with the same spacing, so that only the edit changes the bytes."""
    separators = (', ', ': ') if b'": ' in data else (',', ':')

    def encode(document: Any) -> bytes:
        return json.dumps(document, separators=separators, ensure_ascii=False).encode()

    assert encode(json.loads(data)) == data
    return encode


def with_avro(data: bytes, item: dict, new: Any) -> bytes:
    start = item['offset']
    rest = data[start + item['length'] :]
    # In the recorded schemas, null is the first of two branches. Zero is a valid string and a valid long.
    if new is None:
        return data[: start - 1] + varint(0) + rest
    if item['type'] == 'null':
        return data[: start - 1] + varint(1) + varint(0) + rest
    if item['type'] == 'string':
        encoded = with_length(new.encode())
    elif item['type'] == 'double':
        encoded = struct.pack('<d', new)
    elif item['type'] == 'boolean':
        encoded = bytes([new])
    else:
        encoded = varint(new)
    return data[:start] + encoded + rest


def avro_leaves(data: bytes, schema: str) -> Iterator[Leaf]:
    _, items, marks, _ = avrowalk.walk(avrowalk.Schema(schema), data, AVRO_AT)
    optional = {mark['path'] for mark in marks if mark['kind'] == 'branch' and mark['index'] == 1}
    for item in items:
        path = '.' + item['path'] + item.get('role', '')
        value = item.get('index', item['value'])  # An enum has an index.
        other_types = {'null': None} if item['path'] in optional else {}
        is_timestamp = item.get('logical') == 'timestamp-millis'
        yield Leaf('Avro', path, value, partial(with_avro, data, item), other_types, is_timestamp)


def with_field(encode: Callable, before: bytes, number: int, after: bytes, new: Any) -> bytes:
    if isinstance(new, str):
        new = new.encode()
    if new is REMOVED:
        field = b''
    elif isinstance(new, int):
        field = unsigned(number << 3 | VARINT) + unsigned(new)
    else:
        field = unsigned(number << 3 | LENGTH_DELIMITED) + unsigned(len(new)) + new
    return encode(before + field + after)


def protobuf_leaves(data: bytes, parent: str, encode: Callable) -> Iterator[Leaf]:
    reader = Reader(data)
    while (start := reader.tell()) < len(data):
        number, wire_type = divmod(reader.unsigned(), 8)
        value: Any = reader.unsigned()
        if wire_type == LENGTH_DELIMITED:
            value = reader.read(value)
        path = f'{parent}.{number}'
        replaced = partial(with_field, encode, data[:start], number, data[reader.tell() :])
        if path == MAP_ENTRY:
            key = next(protobuf_leaves(value, path, replaced)).value
            yield from protobuf_leaves(value, f'{path}.{key}', replaced)
        elif path == TIMESTAMP:
            yield from protobuf_leaves(value, path, replaced)
        elif parent == TIMESTAMP:
            yield Leaf('Protobuf', path, value, replaced, {'type': 'x'}, is_timestamp=True)
        elif wire_type == VARINT:
            # A decoder that ignores the wire type would take the length of this string for the number.
            yield Leaf('Protobuf', path, value, replaced, {'type': 'x' * value, 'removal': REMOVED})
        else:
            yield Leaf('Protobuf', path, value.decode(), replaced, {'type': 7, 'removal': REMOVED})


def plain_bytes(new: Any) -> Any:
    return new.encode('latin-1') if isinstance(new, str) else new


def leaves_of(data: bytes, schemas: dict[bytes, dict]) -> list[Leaf]:
    """`schemas` has the registry's responses, indexed by the bytes with which their values begin."""
    if schema := schemas.get(data[:AVRO_AT]):
        if schema['schemaType'] == 'AVRO':
            return list(avro_leaves(data, schema['schema']))
        return list(protobuf_leaves(data[PROTOBUF_AT:], '', lambda message: data[:PROTOBUF_AT] + message))
    if data.startswith(b'{') and data.endswith(b'}'):
        return list(json_leaves(json.loads(data), '', json_encoder(data)))
    return [Leaf('plain', '', data.decode('latin-1'), plain_bytes, {'null': None, 'removal': REMOVED})]
