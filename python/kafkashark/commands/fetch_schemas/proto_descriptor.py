"""Converts a FileDescriptorProto in base64 to the text of a .proto file.

Confluent's Python serializer registers schemas in this form, and Apicurio returns them unchanged. The field numbers are
those of descriptor.proto. The protobuf package is not used because the .deb's programs need only the standard library.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import re
from collections import defaultdict
from collections.abc import Iterator
from io import BytesIO

BASE64 = re.compile(r'[A-Za-z0-9+/=\r\n]+')
TYPE_NAMES = (
    'double float int64 uint64 int32 fixed64 fixed32 bool string group message bytes uint32 enum '
    'sfixed32 sfixed64 sint32 sint64'
)
TYPES = dict(enumerate(TYPE_NAMES.split(), 1))
LABELS = {2: 'required', 3: 'repeated'}
VARINT, LENGTH_DELIMITED = 0, 2  # wire types
FIXED_SIZES = {1: 8, 5: 4}
INVALID = 'neither a .proto file nor a descriptor in base64'

NAME = 1
FILE_PACKAGE, FILE_IMPORT, FILE_MESSAGE, FILE_ENUM, FILE_SYNTAX = 2, 3, 4, 5, 12
MESSAGE_FIELD, MESSAGE_NESTED, MESSAGE_ENUM, MESSAGE_ONEOF = 2, 3, 4, 8
FIELD_NUMBER, FIELD_LABEL, FIELD_TYPE, FIELD_TYPE_NAME, FIELD_DEFAULT, FIELD_OPTIONS = 3, 4, 5, 6, 7, 8
FIELD_ONEOF, FIELD_PROTO3_OPTIONAL = 9, 17
OPTION_PACKED = 2
ENUM_VALUE = 2
VALUE_NUMBER = 2


def read_varint(stream: BytesIO) -> int:
    value = 0
    for shift in range(0, 64, 7):
        for byte in stream.read(1):
            value |= (byte & 0x7F) << shift
            if byte < 0x80:
                return value - (value >> 63 << 64)
    raise ValueError(INVALID)


class Message:
    """The fields of a serialized message, by number."""

    def __init__(self, data: bytes) -> None:
        self.integers: dict[int, int] = {}
        self.strings: dict[int, list[bytes]] = defaultdict(list)
        stream = BytesIO(data)
        while stream.tell() < len(data):
            number, wire_type = divmod(read_varint(stream), 8)
            if wire_type == VARINT:
                self.integers[number] = read_varint(stream)
                continue
            size = read_varint(stream) if wire_type == LENGTH_DELIMITED else FIXED_SIZES.get(wire_type, -1)
            if not 0 <= size <= len(data) - stream.tell():
                raise ValueError(INVALID)
            self.strings[number].append(stream.read(size))

    def text(self, number: int) -> str:
        return b''.join(self.strings[number][-1:]).decode()

    def children(self, number: int) -> list['Message']:
        return [Message(one) for one in self.strings[number]]


def field_text(field: Message, default_label: str) -> str:
    kind = TYPES.get(field.integers.get(FIELD_TYPE, 0), '')
    if kind == 'group':
        return ''
    label = LABELS.get(field.integers.get(FIELD_LABEL, 0), default_label)
    default, options = field.text(FIELD_DEFAULT), ''
    if re.fullmatch(r'[\w .-]+', default):
        options = f'[default = "{default}"]' if kind in ('string', 'bytes') else f'[default = {default}]'
    for one in field.children(FIELD_OPTIONS):
        if OPTION_PACKED in one.integers:
            options = '[packed = true]' if one.integers[OPTION_PACKED] else '[packed = false]'
    number = field.integers.get(FIELD_NUMBER, '')
    return f'{label} {field.text(FIELD_TYPE_NAME) or kind} {field.text(NAME)} = {number} {options};'


def type_lines(messages: list[Message], enums: list[Message], default_label: str) -> Iterator[str]:
    """A map stays what it is in a descriptor and on the wire: a repeated message with a key and a value."""
    for message in messages:
        yield f'message {message.text(NAME)} {{'
        oneofs = defaultdict(list)
        for field in message.children(MESSAGE_FIELD):
            if field.integers.get(FIELD_PROTO3_OPTIONAL):
                yield field_text(field, 'optional')
            elif FIELD_ONEOF in field.integers:
                oneofs[field.integers[FIELD_ONEOF]].append(field_text(field, ''))
            else:
                yield field_text(field, default_label)
        for index, oneof in enumerate(message.children(MESSAGE_ONEOF)):
            if index in oneofs:
                yield from (f'oneof {oneof.text(NAME)} {{', *oneofs[index], '}')
        yield from type_lines(message.children(MESSAGE_NESTED), message.children(MESSAGE_ENUM), default_label)
        yield '}'
    for enum in enums:
        yield f'enum {enum.text(NAME)} {{'
        yield from (f'{one.text(NAME)} = {one.integers.get(VALUE_NUMBER, 0)};' for one in enum.children(ENUM_VALUE))
        yield '}'


def proto_text(schema: str) -> str:
    """The text of a schema in either form, which has yet to be parsed. Raises ValueError for an invalid descriptor."""
    if not BASE64.fullmatch(schema.rstrip()):
        return schema
    file = Message(base64.b64decode(schema))
    is_proto2 = file.text(FILE_SYNTAX) in ('', 'proto2')
    lines = [] if is_proto2 else ['syntax = "proto3";']
    lines += [f'package {name.decode()};' for name in file.strings[FILE_PACKAGE] if name]
    lines += [f'import "{name.decode()}";' for name in file.strings[FILE_IMPORT]]
    try:
        lines += type_lines(file.children(FILE_MESSAGE), file.children(FILE_ENUM), 'optional' if is_proto2 else '')
    except RecursionError:
        raise ValueError('types are nested too deeply') from None
    return '\n'.join(lines)
