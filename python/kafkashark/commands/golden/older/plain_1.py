"""Writes format 1 of the plain text, from the PDML of a whole capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import re
from typing import NamedTuple
from xml.etree.ElementTree import Element

from kafkashark.tshark import plugin

from .. import experts, formats, labels, reader, tree, values, varying
from ..pdml import packets as all_packets
from ..source import Source
from ..tree import INDENT
from . import cut_labels, label_values, pdml_items

# The last parts of the filter names of the fields that are left out. A `pair` may have the token of OAUTHBEARER.
LEFT_OUT = re.compile(r'(\w+_)?(len|length|size|tagged_fields|correlation_id|crc|timestamp_delta|throttle_time)|pair')
# The values of kafka.incomplete with which a message is in the text: absent, snaplen and not_reassembled.
SHOWN_IF_INCOMPLETE = None, '2', '5'


class Connection(NamedTuple):
    client: str
    messages: list[Element]


def first_value(element: Element, name: str) -> str | None:
    """Return the value of the first field with this filter name, at any depth."""
    found = element.find(f".//field[@name='{name}']")
    return None if found is None else found.get('show')


def is_shown(item: Element) -> bool:
    if item.get('hide') == 'yes' or item.get('size') == '0':
        return False
    name = item.get('name', '')
    if LEFT_OUT.fullmatch(name.split('.')[-1]) or name.startswith('kafka.error.'):
        return False
    return bool(name) or not experts.is_unlisted(pdml_items.LabelledItem(item))


def normalized_value(item: Element) -> str:
    """Return the value of a field, or a placeholder if it varies between runs."""
    placeholder = varying.placeholder(item.get('name', ''), item.get('show', ''))
    return placeholder or varying.without_times_and_uuids(label_values.whole_value(item))


def shown_children(item: Element) -> list[Element]:
    return [child for child in item if is_shown(child)]


def joined_values(name: str, children: list[Element]) -> str:
    """Return one line for a struct or an array. The elements of an array do not repeat its name."""
    parts = []
    for child in children:
        child_name = label_values.label_of(child).name
        value = normalized_value(child)
        parts.append(value if child_name == name else f'{child_name}: {value}')
    return f'{name}: ' + ', '.join(parts)


def item_lines(item: Element) -> list[str]:
    """Return the lines of an item. One that has only values below it takes one line, if that is not too long."""
    label = label_values.label_of(item)
    children = shown_children(item)
    if not children and label.value:
        return [f'{label.name}: {normalized_value(item)}']
    if children and not any(map(shown_children, children)):
        line = joined_values(label.name, children)
        if tree.fits_on_line(line):
            return [line]
    lines = [label.name]
    for child in children:
        lines += [INDENT + line for line in item_lines(child)]
    return lines


def message_lines(client: str, layer: Element) -> list[str]:
    """Return the title of a message, and the fields of its body."""
    lines = [f'{client}: {labels.title_in(layer.get("showname", "")).text}']
    for part in shown_children(layer):
        if part.get('name') in ('', 'kafka.request_header', 'kafka.response_header'):
            continue
        for field in shown_children(part) or [part]:
            lines += [INDENT + line for line in item_lines(field)]
    return lines


def exchanges(messages: list[Element]) -> list[list[Element]]:
    """Group the messages of a connection: each request with its response, and any other message alone."""
    found = []
    waiting = {}
    for layer in messages:
        correlation_id = first_value(layer, 'kafka.correlation_id')
        if layer.find("field[@name='kafka.request_header']") is not None:
            waiting[correlation_id] = [layer]
            found.append(waiting[correlation_id])
        elif correlation_id in waiting:
            waiting.pop(correlation_id).append(layer)
        else:
            found.append([layer])
    return found


def remove_value_names(pdml: Element) -> None:
    """Reduce the fields in values.UNNAMED_IN to their numbers."""
    for body in pdml.iter('field'):
        if name := values.UNNAMED_IN.get(body.get('name', '')):
            for item in body.iterfind(f".//field[@name='{name}']"):
                number = item.get('show')
                item.set('showname', f'{label_values.label_of(item).name}: {number}')
                item.set('name', f'{name}.unnamed')  # otherwise label_values.written() would name the number again


def packets(capture: str, options: list[str], cut_mark: str | None = None) -> Element:
    """Return the dissection of a capture as PDML. For `cut_mark`, see cut_labels.py."""
    root = Element('pdml')
    root.extend(all_packets(capture, options))
    pdml_items.join_record_lengths(root)
    if cut_mark:
        cut_labels.cut_items(root, cut_mark)
    remove_value_names(root)
    return root


def selected_packets(source: Source, cut_mark: str | None) -> Element:
    root = packets(source.capture, [*source.options, plugin.OWN_TOPICS], cut_mark)
    is_selected = reader.frame_test(source.capture, source.options, source.selection)
    root[:] = [packet for packet in root if is_selected(pdml_items.frame_number(packet))]
    return root


def conceal(pdml: Element) -> int:
    """Conceal the secrets in place, and return their number."""
    return pdml_items.conceal(pdml.findall("packet/proto[@name='kafka']"))


def connections(pdml: Element) -> list[Connection]:
    """Return the connections in the order of their client IDs."""
    streams = collections.defaultdict(list)
    for packet in pdml:
        for layer in packet.findall("proto[@name='kafka']"):
            if first_value(layer, 'kafka.incomplete') in SHOWN_IF_INCOMPLETE:
                streams[reader.stream_of(pdml_items.transport_of(packet))].append(layer)
    found = []
    for messages in streams.values():
        client_id = first_value(messages[0], 'kafka.exchange.client_id') or 'no client ID'
        found.append(Connection(varying.mark_uuids(client_id), messages))
    return sorted(found, key=lambda connection: varying.ids_as_kinds(connection.client))


def normalized(pdml: Element) -> list[str]:
    """Return the lines of the text. Of consecutive exchanges with the same request, it has only the last one."""
    lines: list[str] = []
    for connection in connections(pdml):
        lines.append(f'connection of {connection.client}')
        previous_request = None
        previous_start = len(lines)
        for exchange in exchanges(connection.messages):
            messages = [message_lines(connection.client, layer) for layer in exchange]
            if messages[0] == previous_request:
                del lines[previous_start:]
            previous_request = messages[0]
            previous_start = len(lines)
            lines.extend(itertools.chain.from_iterable(messages))
    return [formats.without_controls(line) for line in varying.numbered(lines)]
