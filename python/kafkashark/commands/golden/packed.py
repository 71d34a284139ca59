"""Unpacks the records that the plugin has shown as one item: see plugin/records/packed.h.

In that item, each record is `;KEY,VALUE,`, followed by `KEY,VALUE,` for each header. The parts are in hexadecimal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from collections.abc import Callable, Iterator

from . import item_text, tree, varying
from .tree import PACKED, Field

NULL = '-'  # in place of the digits
ATTRIBUTES = Field('attributes', '0', name='kafka.record.attributes')
NULL_KEY = Field('key', 'null', name='kafka.record.key')


@functools.lru_cache(maxsize=4096)
def header_key(digits: str) -> str:
    """Return the key of a header. It needs no quotes, or the plugin would not have packed it."""
    return varying.without_times_and_uuids(bytes.fromhex(digits).decode())


def content(digits: str) -> str:
    if digits == NULL:
        return 'null'
    if not digits:
        return '(empty)'
    return item_text.user_bytes(bytes.fromhex(digits))


def records(packed: Field, rewrite: Callable[[str], str]) -> Iterator[list[Field]]:
    """Yield the fields of each record: its key, its value, and then its headers. Their texts pass through `rewrite`."""
    for record in packed.value.split(';')[1:]:
        key, value, *header_parts = record.split(',')
        fields = [
            NULL_KEY if key == NULL else Field('key', rewrite(content(key)), (), 'kafka.record.key'),
            Field('value', rewrite(content(value)), (), 'kafka.record.value'),
        ]
        for index in range(0, len(header_parts) - 1, 2):  # the last part is empty, because a comma ends the record
            key_field = Field('key', rewrite(header_key(header_parts[index])), (), tree.HEADER_KEY)
            value_field = Field('value', rewrite(content(header_parts[index + 1])), (), 'kafka.record.header.value')
            fields.append(Field('Header', '', (key_field, value_field), tree.HEADER))
        yield fields


def header_array(headers: list[Field]) -> Field:
    if not headers:
        return Field('headers', '0 elements', (), 'kafka.record.headers')
    elements = [Field(f'Header[{index}]', '', header.children, tree.HEADER) for index, header in enumerate(headers)]
    return Field('headers', '', tuple(elements), 'kafka.record.headers')


def whole_records(packed: Field) -> Iterator[Field]:
    """Yield the records as they would be if the plugin had not packed them."""
    for index, (key, value, *headers) in enumerate(records(packed, rewrite=str)):  # str changes nothing
        delta = Field('offsetDelta', str(index), name='kafka.record.offset_delta')
        yield Field(f'Record[{index}]', '', (ATTRIBUTES, delta, key, value, header_array(headers)), 'kafka.record')


def stable_records(packed: Field) -> Iterator[list[Field]]:
    """Yield the fields that --stable shows of each record."""
    return records(packed, rewrite=varying.ids_as_kinds)


def unpacked(field: Field) -> Field:
    """Return a tree with whole records in place of the packed ones."""
    children: list[Field] = []
    for child in field.children:
        if child.name == PACKED:
            children += whole_records(child)
        elif child.children:
            children.append(unpacked(child))
        else:
            children.append(child)
    return field.with_children(children)
