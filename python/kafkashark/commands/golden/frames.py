"""Reads the items of a capture from the plugin's statistic kafka,items: see plugin/statistics/item_lines.c.

The plugin prints each distinct value and struct only once, so each is also converted only once.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from kafkashark.tshark import channel, plugin

from . import conversion, items, labels, pdml, secrets, selection
from .items import Frame, Item, Message
from .tree import Field

# The fields of the other layers
PDU_FIELDS = 'ipv4_src', 'ipv4_dst', 'ipv6_src', 'ipv6_dst', 'src_port', 'dst_port'
CONNECTION = 'tcp.stream', *(f'exported_pdu.{name}' for name in PDU_FIELDS)
ADDRESSES = 'ip.src', 'ip.dst', 'ipv6.src', 'ipv6.dst', 'tcp.srcport', 'tcp.dstport'
# What is looked up in a message as a whole
FACTS = """
    api_key api_version correlation_id client_id exchange.client_id response_frame no_response after_close
    dropped_by_broker incomplete broker expert.*
"""
# The hidden and computed items that are looked up in their places
KEPT = 'expert.* incomplete *.status record.*.json format_mismatch successes_omitted schema_file topic_name'
FOREIGN_KEPT = 'protobuf', 'protobuf.field.name'
ALL_MESSAGES = re.compile(r'kafka( && \(kafka\))?')


def statistic(condition: str, has_selectors: bool, keeps_hidden: bool = False) -> str:
    """Return the option for the statistic, with the rules that say which items are needed."""
    transport = [*CONNECTION, *ADDRESSES] if has_selectors else CONNECTION
    hidden = [*conversion.LEFT_OUT, conversion.FRAMING]
    kept = [*(f'kafka.{name}' for name in KEPT.split()), *FOREIGN_KEPT]
    if has_selectors:
        kept += selection.KINDS
    if keeps_hidden:
        kept.append('kafka.*')
    facts = [*(f'kafka.{name}' for name in FACTS.split()), *transport]
    signed = {'-': hidden, '+': kept, '=': facts}
    rules = ' '.join(sign + pattern for sign, patterns in signed.items() for pattern in patterns)
    # The first part of this filter is always true. It only makes Wireshark add those fields.
    return f'-zkafka,items,{rules},(kafka || {" || ".join(transport)}) && ({condition})'


def split_off_filter(options: Sequence[str]) -> tuple[list[str], str]:
    """Return tshark's other options, and the last of its display filters, which is the one that counts."""
    others = []
    condition = 'kafka'
    words = iter(options)
    for word in words:
        if word.startswith('-Y'):
            condition = word.removeprefix('-Y') or next(words)
        else:
            others.append(word)
    return others, condition


def is_container(item: Item) -> bool:
    """Return whether the field of an item would have nothing but its title and the fields of its children."""
    is_usual = item.name not in conversion.SPECIAL and not item.may_be_secret
    return is_usual and item.kind in (items.STRUCT, items.ARRAY) and item.field is not None


class Rows:
    """The items of the rows that the plugin may still refer to, by their numbers."""

    def __init__(self) -> None:
        self._items: list[Item] = []
        self._fields: list[Field | None] = []
        self._containers: set[int] = set()
        self._unusual: set[int] = set()  # the items that their parents must look at
        self._labelled: dict[int, Item] = {}  # those of other dissectors, as they were before labels.read()

    def add(self, rows: list[list[Any]]) -> None:
        known = self._items
        item_numbered = known.__getitem__
        field_numbered = self._fields.__getitem__
        for row in rows:
            if type(row[0]) is str:
                item = self._new_item(row)
                if is_container(item):
                    self._containers.add(len(known))
            else:
                alone, *numbers = row
                children = tuple(map(item_numbered, numbers))
                fields = tuple(filter(None, map(field_numbered, numbers)))
                # Most new rows are structs that differ from earlier ones in a single value far below them.
                if fields and alone in self._containers and self._unusual.isdisjoint(numbers):
                    item = known[alone].with_children(children)
                    item.field = Field(item.title, '', fields, item.name)
                else:
                    item = self._examined(self._labelled.get(alone, known[alone]).with_children(children))
            known.append(item)
            self._fields.append(item.field)

    def _new_item(self, row: list[Any]) -> Item:
        item = Item(*row)
        if item.kind == items.LABEL:
            self._labelled[len(self._items)] = Item(*row)
        return self._examined(item)

    def _examined(self, item: Item) -> Item:
        if item.kind == items.LABEL:
            labels.read(item)
        item.field = conversion.field_of(item)
        item.may_be_secret = secrets.is_suspect(item)
        if item.may_be_secret or conversion.concerns_parent(item):
            self._unusual.add(len(self._items))
        return item

    def frame(self, line: channel.ItemFrame, size: int) -> Frame:
        known = self._items
        messages = []
        for layer, *numbers in line['messages']:
            facts = {known[number].name: known[number] for number in reversed(numbers)}  # the first of each name counts
            messages.append(Message(known[layer], facts))
        return Frame(line['frame'], [known[number] for number in line['transport']], messages, size)


def read(capture: str, options: Sequence[str], has_selectors: bool, warns: bool = True, keeps_hidden: bool = False) -> Iterator[Frame]:
    """Yield the frames that have messages and match the display filter."""
    others, condition = split_off_filter(options)
    if ALL_MESSAGES.fullmatch(condition):
        others.append(plugin.PACKED)
    else:  # Some fields need work in the first pass, which knows only this filter.
        others += '-Y', condition
    rows = Rows()
    other_lines = []  # of another statistic, or cut short by tshark's death
    size = 0
    with pdml.output_of(capture, [*others, '-q', statistic(condition, has_selectors, keeps_hidden)], warns) as output:
        for line in output:
            kind = channel.kind_of(line)
            size += len(line)
            if kind is channel.ItemRows:
                rows.add(channel.decode(channel.ItemRows, line)['rows'])
            elif kind is channel.ItemFrame:
                yield rows.frame(channel.decode(channel.ItemFrame, line), size)
                size = 0
            elif kind is channel.ItemReset:
                rows = Rows()
            else:
                other_lines.append(line)
    if warns:
        pdml.warn_of_omissions(pdml.transport_in(other_lines))
