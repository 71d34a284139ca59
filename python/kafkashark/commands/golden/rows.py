"""Makes the items and the fields of the rows that the plugin prints: see plugin/statistics/item_lines.c.

Each distinct value and struct has only one row, so it is also converted only once. Most new rows are *containers*:
structs that differ from earlier ones in a value far below them. A container gets its field at once, but an Item only
if something looks at it, as the search for secrets may.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from collections.abc import Sequence
from typing import Any

from kafkashark.tshark import channel

from . import conversion, items, labels, packed, secrets, tree
from .items import Frame, Item, Message
from .tree import Field

MAX_UNPACKED = 2000  # characters of packed records; the fields of more would be kept for too long


def is_container(item: Item) -> bool:
    """Return whether the field of an item would have nothing but its title and the fields of its children."""
    is_usual = item.name not in conversion.SPECIAL and not item.may_be_secret
    return is_usual and item.kind in (items.STRUCT, items.ARRAY) and item.field is not None


@functools.cache
def is_only_fact(name: str, kind: str, is_hidden: bool, is_computed: bool) -> bool:
    """Return whether such an item is a number that no text shows, as each message's correlation ID is."""
    return kind == items.INTEGER and (is_hidden or not conversion.is_shown_field(name, is_computed))


class Rows:
    """The rows that the plugin may still refer to, by their numbers."""

    def __init__(self, unpacks: bool) -> None:
        """If `unpacks` is set, small batches get whole records at once, which is faster than packed.unpacked()."""
        self._unpacks = unpacks
        self._items: list[Item | list[int]] = []  # A container keeps its row until its item is needed.
        self._fields: list[Field | None] = []
        self._containers: dict[int, Item] = {}  # the items without children that are the first part of such a row
        self._unusual: set[int] = set()  # the items that their parents must look at
        self._labelled: dict[int, Item] = {}  # those of other dissectors, as they were before labels.read()

    def add(self, rows: list[list[Any]]) -> None:
        field_numbered = self._fields.__getitem__
        for row in rows:
            if type(row[0]) is str:
                self._add_alone(row)
                continue
            alone = self._containers.get(row[0])
            numbers = row[1:]
            fields = tuple(filter(None, map(field_numbered, numbers)))
            if not (alone and fields and self._unusual.isdisjoint(numbers)):
                self._add_item(self._with_children(row))
                continue
            if self._unpacks and fields[-1].name == tree.PACKED and len(fields[-1].value) <= MAX_UNPACKED:
                fields = (*fields[:-1], *packed.whole_records(fields[-1]))
            self._items.append(row)
            self._fields.append(Field(alone.title, '', fields, alone.name))

    def _add_alone(self, row: list[Any]) -> None:
        number = len(self._items)
        item = Item(*row)
        if is_only_fact(item.name, item.kind, item.is_hidden, item.is_computed):
            self._items.append(item)
            self._fields.append(None)
            return
        if item.kind == items.LABEL:
            self._labelled[number] = Item(*row)
        self._add_item(item)
        if is_container(item):
            self._containers[number] = item

    def _add_item(self, item: Item) -> None:
        if item.kind == items.LABEL:
            labels.read(item)
        item.field = conversion.field_of(item)
        item.may_be_secret = secrets.is_suspect(item)
        if item.may_be_secret or conversion.concerns_parent(item):
            self._unusual.add(len(self._items))
        self._items.append(item)
        self._fields.append(item.field)

    def _with_children(self, row: list[int]) -> Item:
        alone = self._labelled.get(row[0]) or self.item(row[0])
        return alone.with_children(tuple(map(self.item, row[1:])))

    def item(self, number: int) -> Item:
        item = self._items[number]
        if isinstance(item, list):
            item = self._with_children(item)
            item.field = self._fields[number]
            self._items[number] = item
        return item

    def _layer(self, number: int) -> Item:
        """Return the item of a message without making those of the containers in it."""
        row = self._items[number]
        if not isinstance(row, list):
            return row
        layer = self._containers[row[0]].with_children(Children(self, row[1:]))
        layer.field = self._fields[number]
        return layer

    def frame(self, line: channel.ItemFrame, size: int) -> Frame:
        messages = []
        for layer, *numbers in line['messages']:
            facts = {fact.name: fact for fact in map(self.item, reversed(numbers))}  # the first of each name counts
            messages.append(Message(self._layer(layer), facts))
        return Frame(line['frame'], list(map(self.item, line['transport'])), messages, size)


class Children(Sequence[Item]):
    """Items that are made when they are first looked at."""

    def __init__(self, rows: Rows, numbers: list[int]) -> None:
        self._rows = rows
        self._numbers = numbers

    def __len__(self) -> int:
        return len(self._numbers)

    def __getitem__(self, index: Any) -> Any:
        return self._rows.item(self._numbers[index])
