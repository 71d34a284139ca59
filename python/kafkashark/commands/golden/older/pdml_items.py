"""Takes the items of messages from the labels in PDML, in place of the plugin's data.

This serves the texts that are made of labels: format 1, those with cut labels, and those of any format that were
written with a preference that changes the layout of the tree.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json
from collections.abc import Callable, Iterator, Sequence
from typing import Any
from xml.etree.ElementTree import Element

from .. import item_text, items, labels, pdml, secrets
from ..items import Frame, Item, Message, Wants
from . import compact, label_values, masked_items

# The plugin shows the length of a record's key, value or header as an item before the content.
RECORD_LENGTHS = frozenset(f'kafka.record.{part}.length' for part in ('key', 'value', 'header.key', 'header.value'))
SIZE_OF_ITEM = 50  # in the unit of Frame.size

Relabel = Callable[[Element], None]  # changes the labels of a message before they are read


class LabelledItem(Item):
    """An item that passes each change on to its element, because the labels of other items may repeat its value."""

    __slots__ = 'element', 'is_listed'

    def __init__(self, element: Element, parent_label: str = '') -> None:
        self.element = element
        name = element.get('name', '')
        line = element.get('showname', '')
        label = label_values.label_of(element)
        super().__init__(name, label.name, items.LABEL, element.get('show', ''), line, element.get('value', ''))
        self.is_hidden = element.get('hide') == 'yes'
        self.is_computed = element.get('size') == '0'
        self.is_listed = bool(line) and line in parent_label
        self.children = [LabelledItem(child, line if element.tag == 'field' else '') for child in element]
        self.wording = label_values.whole_value(element)
        labels.guess_kind(self, line)
        if name == 'kafka.api_key':
            self.text = label.value.partition(' (')[0]
        elif name == 'kafka':
            self.title = labels.title_in(line).text
            self.kind = items.LEGACY if line.startswith('Kafka 0.7') else items.STRUCT

    def __reduce__(self) -> tuple[Any, ...]:
        return LabelledItem, (self.element,)

    @property
    def is_legible(self) -> bool:
        return self.is_listed or not self.is_hidden

    def with_children(self, children: Sequence[Item]) -> Item:
        """No other message shares this item, so it needs no copy."""
        return self

    def replace(self, text: str) -> None:
        super().replace(text)
        masked_items.replace(self.element, text)

    def replace_bytes(self, value: bytes) -> None:
        super().replace_bytes(value)
        text = value.decode(errors='replace')
        masked_items.relabel(self.element, f'"{item_text.escaped(text)}"')
        self.element.attrib.update(show=value.hex(':'), value=value.hex())
        self.element[:] = [child for child in self.element if child.get('name', '').endswith('.json')]
        for child in self.element:
            quoted = json.dumps(text, ensure_ascii=False)
            child.attrib.update(show=quoted, showname=f'{label_values.label_of(child).name}: {quoted}', value='')

    def after_concealing(self) -> Item:
        return LabelledItem(self.element) if masked_items.conceal_in_ancestors(self.element) else self


def join_record_lengths(element: Element) -> None:
    """Make each of the RECORD_LENGTHS a part of the key or value that follows it.

    An empty key or value has no bytes of its own, so the text would otherwise leave it out as a computed item.
    """
    parents = [parent for parent in element.iter('field') if len(parent) > 1]
    for parent in parents:
        for length, content in itertools.pairwise(list(parent)):
            if length.get('name') in RECORD_LENGTHS:
                content.set('size', str(int(length.get('size', 0)) + int(content.get('size', 0))))
                parent.remove(length)


def message_of(layer: Element) -> Message:
    item = LabelledItem(layer)
    item.may_be_secret = True
    return Message(item, items.first_of_each(item.walk()))


def transport_of(packet: Element) -> list[Item]:
    """Return the fields of all layers but Kafka's, beginning with the outermost."""
    fields = (field for layer in packet if layer.get('name') != 'kafka' for field in layer.iter('field'))
    return [Item(field.get('name', ''), '', items.STRING, field.get('show', '')) for field in fields]


def frame_number(packet: Element) -> int:
    general_information = packet[0]
    return int(general_information[0].get('show', ''))


def read(
    capture: str, options: Sequence[str], wants: Wants, warns: bool = True, relabel: Relabel | None = None
) -> Iterator[Frame]:
    """Yield the frames of a capture, as frames.read() does."""
    is_compact = pdml.layout_of(options) == pdml.COMPACT
    for packet in pdml.packets(capture, options, wants.selectable, warns):
        layers = packet.findall("proto[@name='kafka']")
        for layer in layers:
            if is_compact:
                compact.restore(layer)
            join_record_lengths(layer)
            if relabel:
                relabel(layer)
        size = SIZE_OF_ITEM * sum(1 for _ in packet.iter())
        yield Frame(frame_number(packet), transport_of(packet), list(map(message_of, layers)), size)


def conceal(layers: list[Element]) -> int:
    """Change the messages of a capture in place. Return the number of values that were concealed."""
    concealer = secrets.Concealer()
    messages = list(map(message_of, layers))
    for message in messages:
        concealer.mask(message)
    for message in messages:
        concealer.finish(message)
    return concealer.count
