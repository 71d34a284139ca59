"""The items of a dissected message as data: their names, their kinds and their values.

frames.py gets them from the plugin, and conversion.py turns them into the fields of a text.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import json
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

lazy from .tree import Field

# The kinds of items. plugin/statistics/item_row.h describes the value and the text of each.
STRUCT = 'struct'
LEGACY = 'legacy'
ARRAY = 'array'
INTEGER = 'integer'
LONG = 'long'
BITS = 'bits'
REAL = 'real'
BOOLEAN = 'boolean'
UUID = 'uuid'
STRING = 'string'
BYTES = 'bytes'
TEXT = 'text'
NULL = 'null'
EMPTY_STRING = 'empty_string'
EMPTY_BYTES = 'empty_bytes'
LABEL = 'label'
WITH_BYTES = BYTES, TEXT

TITLE = re.compile(r'(?P<api>.*?)(?: (?P<version>v-?\d+))? (?:Request|Response)\b')
BREAKS = re.compile(r'\r\n|[\t\r\n]')
CONTROL = re.compile('[\0-\x1f\x7f]')
NO_CHARACTERS = re.compile('[\ufffe\uffff]')


def on_one_line(text: str) -> str:
    """Return a string as the texts have a long one: with spaces for tabs and line ends, and other controls escaped."""
    if text.isprintable():
        return text
    text = CONTROL.sub(lambda control: f'\\x{ord(control[0]):x}', BREAKS.sub(' ', text))
    return NO_CHARACTERS.sub('\ufffd', text)


@dataclasses.dataclass(slots=True, eq=False)
class Item:
    """Many messages may share an item, so only a copy may be changed. Its first members are those of a row."""

    name: str  # the filter name, which is empty for an item that is only text
    title: str  # its name in a golden text, such as `Acks` or `FetchTopic[0]`
    kind: str
    value: str = ''
    text: str = ''
    data: str = ''  # the bytes of a string in hexadecimal, with any length in front
    is_hidden: bool = False
    is_computed: bool = False  # it has no bytes
    children: Sequence[Item] = ()
    wording: str | None = None  # its value in a golden text, if that does not follow from the other members
    field: Field | None = None  # see conversion.field_of()
    may_be_secret: bool = False  # see secrets.is_suspect()

    @property
    def is_legible(self) -> bool:
        """Whether a reader of the tree can see the value."""
        return not self.is_hidden

    def walk(self) -> Iterator[Item]:
        """Yield this item and all below it, in the order of the tree."""
        waiting = [self]
        while waiting:
            item = waiting.pop()
            yield item
            waiting += reversed(item.children)

    def child(self, name: str) -> Item | None:
        return next((child for child in self.children if child.name == name), None)

    def as_bytes(self) -> bytes:
        """Return the value if it consists of bytes, and otherwise none."""
        return bytes.fromhex(self.value) if self.kind in WITH_BYTES else b''

    def with_children(self, children: Sequence[Item]) -> Item:
        own = self.name, self.title, self.kind, self.value, self.text, self.data, self.is_hidden, self.is_computed
        return Item(*own, children, self.wording)

    def replace(self, text: str) -> None:
        """Give the item another value, and remove its bytes and the items below it."""
        self.kind = STRING
        self.value = text
        self.data = ''
        self.children = ()
        self.wording = on_one_line(text)

    def replace_bytes(self, value: bytes) -> None:
        """Give a record's value other bytes. The items below it stay only if they show it as a string."""
        self.value = value.hex()
        self.children = [child for child in self.children if child.name.endswith('.json')]
        for child in self.children:
            child.value = json.dumps(value.decode(errors='replace'), ensure_ascii=False)

    def after_concealing(self) -> Item:
        """Return the item of a message once all of its secrets have been replaced."""
        return self


Facts = dict[str, Item]  # the first item of some filter names, such as kafka.correlation_id


def first_of_each(items: Iterable[Item]) -> Facts:
    facts: Facts = {}
    for item in items:
        facts.setdefault(item.name, item)
    return facts


def value_of(facts: Facts, name: str) -> str | None:
    """Return the value of the field with this filter name, or None if there is none."""
    return facts[name].value if name in facts else None


class Title(NamedTuple):
    text: str  # such as `Fetch v4 Request`
    api: str  # the whole text, if that names no API
    version: str  # such as `v4`, or empty


def title_in(text: str) -> Title:
    match = TITLE.match(text)
    if not match:
        return Title(text, text, '')
    return Title(match[0], match['api'], match['version'] or '')


class Message(NamedTuple):
    layer: Item  # Its title is that of the message.
    facts: Facts


class Wants(NamedTuple):
    """What a reader of frames needs beyond the items of a stable text."""

    selectable: bool = False  # the addresses and the names that selectors look at
    hidden: bool = False  # all hidden and computed items
    whole_records: bool = False  # It would unpack all records anyway.


class Frame(NamedTuple):
    number: int
    transport: list[Item]  # the addresses, ports and streams of the other layers, beginning with the outermost
    messages: list[Message]
    size: int  # grows with the memory that the frame adds to the earlier ones
