"""Unpacks the records that the plugin has shown as one item: see plugin/records/packed.h.

In that item, each record is `;KEY,VALUE,`, followed by `KEY,VALUE,` for each header. The parts are in hexadecimal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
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


def parts(text: str) -> Iterator[tuple[str, str, Iterator[tuple[str, str]]]]:
    """Yield the key, the value and the headers of each record."""
    for record in text.split(';')[1:]:
        key, value, *header_parts, _ = record.split(',')  # a comma ends the record
        yield key, value, zip(header_parts[::2], header_parts[1::2], strict=True)


@functools.lru_cache(maxsize=16)  # Most headers recur, but a value may be large.
def header_field(label: str, key: str, value: str, rewrite: Callable[[str], str]) -> Field:
    key_field = Field('key', rewrite(header_key(key)), (), tree.HEADER_KEY)
    return Field(label, '', (key_field, Field('value', rewrite(content(value)), (), HEADER_VALUE)), tree.HEADER)


def key_and_value(key: str, value: str, rewrite: Callable[[str], str]) -> list[Field]:
    """Return the fields of both. Their texts pass through `rewrite`."""
    key_field = NULL_KEY if key == NULL else Field('key', rewrite(content(key)), (), KEY)
    return [key_field, Field('value', rewrite(content(value)), (), VALUE)]


def whole_records(packed: Field) -> Iterator[Field]:
    """Yield the records as they would be if the plugin had not packed them."""
    for index, (key, value, headers) in enumerate(parts(packed.value)):
        # str changes nothing.
        elements = tuple([header_field(f'Header[{number}]', *header, str) for number, header in enumerate(headers)])
        array = Field('headers', '', elements, HEADERS) if elements else NO_HEADERS
        delta = Field('offsetDelta', str(index), (), OFFSET_DELTA)
        yield Field(f'Record[{index}]', '', (ATTRIBUTES, delta, *key_and_value(key, value, str), array), RECORD)


def stable_records(packed: Field) -> Iterator[list[Field]]:
    """Yield the fields that --stable shows of each record."""
    for key, value, headers in parts(packed.value):
        fields = key_and_value(key, value, varying.ids_as_kinds)
        yield fields + [header_field('Header', *header, varying.ids_as_kinds) for header in headers]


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
