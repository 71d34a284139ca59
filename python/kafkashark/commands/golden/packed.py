"""Unpacks the records that the plugin has shown as one item: see plugin/records/packed.h.

In that item, each record is `;KEY,VALUE,`, followed by `KEY,VALUE,` for each header. The parts are in hexadecimal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import itertools
from collections.abc import Callable, Iterator

from . import conversion, item_text, items, tree, varying
from .items import Item
from .tree import PACKED, Field

NULL = '-'  # in place of the digits
# Filter names
RECORD = 'kafka.record'
OFFSET_DELTA = 'kafka.record.offset_delta'
KEY = 'kafka.record.key'
VALUE = 'kafka.record.value'
HEADERS = 'kafka.record.headers'
HEADER_VALUE = 'kafka.record.header.value'

ATTRIBUTES = Field('attributes', '0', name='kafka.record.attributes')
NULL_KEY = Field('key', 'null', name=KEY)
NO_HEADERS = Field('headers', '0 elements', name=HEADERS)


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


def parts(text: str) -> Iterator[tuple[str, str, Iterator[tuple[str, ...]]]]:
    """Yield the key, the value and the headers of each record."""
    for record in text.split(';')[1:]:
        key, value, *header_parts, _ = record.split(',')  # a comma ends the record
        yield key, value, itertools.batched(header_parts, 2, strict=True)


def records(packed: Field, rewrite: Callable[[str], str]) -> Iterator[list[Field]]:
    """Yield the fields of each record: its key, its value, and then its headers. Their texts pass through `rewrite`."""
    for key, value, headers in parts(packed.value):
        fields = [
            NULL_KEY if key == NULL else Field('key', rewrite(content(key)), (), KEY),
            Field('value', rewrite(content(value)), (), VALUE),
        ]
        for header, header_value in headers:
            key_field = Field('key', rewrite(header_key(header)), (), tree.HEADER_KEY)
            value_field = Field('value', rewrite(content(header_value)), (), HEADER_VALUE)
            fields.append(Field('Header', '', (key_field, value_field), tree.HEADER))
        yield fields


def header_array(headers: list[Field]) -> Field:
    if not headers:
        return NO_HEADERS
    elements = [Field(f'Header[{index}]', '', header.children, tree.HEADER) for index, header in enumerate(headers)]
    return Field('headers', '', tuple(elements), HEADERS)


def whole_records(packed: Field) -> Iterator[Field]:
    """Yield the records as they would be if the plugin had not packed them."""
    for index, (key, value, *headers) in enumerate(records(packed, rewrite=str)):  # str changes nothing
        delta = Field('offsetDelta', str(index), (), OFFSET_DELTA)
        yield Field(f'Record[{index}]', '', (ATTRIBUTES, delta, key, value, header_array(headers)), RECORD)


def stable_records(packed: Field) -> Iterator[list[Field]]:
    """Yield the fields that --stable shows of each record."""
    return records(packed, rewrite=varying.ids_as_kinds)


def unpacked(field: Field) -> Field:
    """Return a tree with whole records in place of the packed ones."""
    if not tree.traits_of(field) & tree.PACKED_RECORDS:
        return field
    children: list[Field] = []
    for child in field.children:
        if child.name == PACKED:
            children += whole_records(child)
        else:
            children.append(unpacked(child) if child.children else child)
    return field.with_children(children)


def part_item(name: str, title: str, digits: str) -> Item:
    if digits == NULL:
        return Item(name, title, items.NULL)
    return Item(name, title, items.BYTES if digits else items.EMPTY_BYTES, digits)


def record_items(packed: Item) -> Iterator[Item]:
    """Yield the items that the plugin would have given the records, had it not packed them."""
    for index, (key, value, headers) in enumerate(parts(packed.text)):
        elements = []
        for number, (header, header_value) in enumerate(headers):
            pair = [
                Item(tree.HEADER_KEY, 'key', items.STRING, bytes.fromhex(header).decode()),
                part_item(HEADER_VALUE, 'value', header_value),
            ]
            elements.append(Item(tree.HEADER, f'Header[{number}]', items.STRUCT, children=pair))
        members = [
            Item(ATTRIBUTES.name, ATTRIBUTES.label, items.INTEGER, ATTRIBUTES.value),
            Item(OFFSET_DELTA, 'offsetDelta', items.INTEGER, str(index)),
            part_item(KEY, 'key', key),
            part_item(VALUE, 'value', value),
            Item(HEADERS, 'headers', items.ARRAY, str(len(elements)), children=elements),
        ]
        yield Item(RECORD, f'Record[{index}]', items.STRUCT, children=members)


def own_copy(item: Item) -> Item:
    """Return a copy of a tree of items in which secrets can be concealed: it shares nothing, and nothing is packed."""
    children: list[Item] = []
    for child in item.children:
        if conversion.is_packed(child):
            children += record_items(child)
        else:
            children.append(own_copy(child))
    return item.with_children(children)
