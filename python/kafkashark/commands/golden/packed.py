"""Unpacks the records that the plugin has shown as one item: see plugin/records/packed.h.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import itertools
from collections.abc import Callable, Iterator

from . import item_text, tree, varying
from .tree import PACKED, Field

ATTRIBUTES = Field('attributes', '0', name='kafka.record.attributes')
NULL_KEY = Field('key', 'null', name='kafka.record.key')


@functools.lru_cache(maxsize=4096)
def header_key(digits: str) -> str:
    """The plugin packs only keys that need no quotes."""
    return varying.without_times_and_uuids(bytes.fromhex(digits).decode())


def content(digits: str) -> str:
    return 'null' if digits == '-' else item_text.user_bytes(bytes.fromhex(digits)) if digits else '(empty)'


def records(packed: Field, with_ids: Callable[[str], str]) -> Iterator[tuple[Field, Field, list[tuple[Field, Field]]]]:
    """Yield the key, the value and the headers of each record. `with_ids` may change the IDs in them."""
    for record in packed.value.split(';')[1:]:
        key, value, *rest = record.split(',')
        headers = [
            (
                Field('key', with_ids(header_key(rest[index])), (), tree.HEADER_KEY),
                Field('value', with_ids(content(rest[index + 1])), (), 'kafka.record.header.value'),
            )
            for index in range(0, len(rest) - 1, 2)
        ]
        yield (
            NULL_KEY if key == '-' else Field('key', with_ids(content(key)), (), 'kafka.record.key'),
            Field('value', with_ids(content(value)), (), 'kafka.record.value'),
            headers,
        )


def whole_records(packed: Field) -> Iterator[Field]:
    for index, (key, value, pairs) in enumerate(records(packed, str)):
        headers = tuple(Field(f'Header[{at}]', '', pair, tree.HEADER) for at, pair in enumerate(pairs))
        array = Field('headers', '' if headers else '0 elements', headers, 'kafka.record.headers')
        delta = Field('offsetDelta', str(index), name='kafka.record.offset_delta')
        yield Field(f'Record[{index}]', '', (ATTRIBUTES, delta, key, value, array), 'kafka.record')


def stable_records(packed: Field) -> Iterator[list[Field]]:
    """Yield the fields that --stable shows of each record."""
    for key, value, pairs in records(packed, varying.without_numbers):
        yield [key, value, *(Field('Header', '', pair, tree.HEADER) for pair in pairs)] if pairs else [key, value]


def unpacked(field: Field) -> Field:
    parts = (
        whole_records(child) if child.name == PACKED else [unpacked(child) if child.children else child]
        for child in field.children
    )
    return field.having(itertools.chain.from_iterable(parts))
