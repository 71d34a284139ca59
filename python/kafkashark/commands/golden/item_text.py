"""Reads the name and the value of one item of PDML, as the plain and the stable text show them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import re
import sys
from typing import NamedTuple
from xml.etree.ElementTree import Element

from kafkashark.concealing import secret_apis

from . import pdml, tree, values, varying

USER_FIELD = re.compile(r'kafka\.avro\..*|(?!kafka\.).*')  # the filter name of a field in a decoded key or value
BITS = re.compile(r'^[.01 ]+ = ')  # begins the label of a field of a bitmask, as in `.... .010 = compression`
VARINT = re.compile(rb'^[\x80-\xff]*[\0-\x7f]')
CONTROL = re.compile('[\0-\x1f\x7f]')
# This matches the label of any layer, such as `Kafka, Fetch v4 Request`, up to its summary.
TITLE = re.compile(r'(?:Kafka(?: 0\.7)?, )?(?P<text>(?P<api>.*?)(?: (?P<version>v-?\d+))? (?:Request|Response)\b|.*)')
# A string with a NUL, invalid UTF-8 or a backslash, or one that looks like a null or an empty string
AMBIGUOUS = re.compile(r'[\0\ufffd\\]|^(null|"")$')


class Label(NamedTuple):
    """The line that Wireshark shows for a field."""

    name: str
    value: str
    is_whole: bool  # neither Wireshark nor the plugin has cut the value


class Title(NamedTuple):
    text: str  # such as `Fetch v4 Request`
    api: str  # the whole text, if that names no API
    version: str  # such as `v4`, or empty


@functools.lru_cache(maxsize=4096)
def without_marks(start: str) -> str:
    """Return the name in a label without the diagram of its bits, and without Wireshark's mark of a cut."""
    return sys.intern(re.sub(r' \[(…|truncated)\]$', '', BITS.sub('', start)))


def label(item: Element) -> Label:
    line = item.get('showname') or item.get('show', '')
    start, _, value = line.partition(': ')
    is_cut = start.endswith((' […]', ' [truncated]')) or value.endswith(('…', '...'))
    return Label(without_marks(start), value, not is_cut)


def title_of(layer: Element) -> Title:
    match = TITLE.match(layer.get('showname', ''))
    assert match
    return Title(match['text'], match['api'] or match['text'], match['version'] or '')


def escaped(text: str) -> str:
    """Write each ASCII control character as Python does in a string literal."""
    return CONTROL.sub(lambda control: repr(control[0])[1:-1], text)


def whole_value(item: Element) -> str:
    """Return the value of a field to its end, with the times and UUIDs in it normalized."""
    name = item.get('name', '')
    show = item.get('show', '')
    shown = label(item)
    is_quoted = shown.value.startswith('"')
    is_long_text = is_quoted and len(show) > len('00:') * values.LONGEST_TEXT and pdml.is_bytes(show)
    if is_long_text or not shown.is_whole:
        text = uncut_value(show, is_quoted)
    elif USER_FIELD.fullmatch(name):
        text = shown.value
    else:
        text = values.written(name, shown.name, show, shown.value)
    return varying.without_times_and_uuids(text)


def uncut_value(show: str, is_quoted: bool) -> str:
    """Write a value from PDML's attribute `show`, which is never cut. Bytes are text if their label has quotes."""
    if not pdml.is_bytes(show):
        text = show
    elif is_quoted:
        text = pdml.to_bytes(show).decode('utf-8', 'backslashreplace')
    else:
        text = show.replace(':', '')
    return f'"{escaped(text)}"' if is_quoted else escaped(text)


def normalized_value(item: Element) -> str:
    """Return the value of a field, or a placeholder if it varies between runs."""
    return varying.placeholder(item.get('name', ''), item.get('show', '')) or whole_value(item)


def user_bytes(data: bytes) -> str:
    """Return a record's key or value as quoted text, or else in hexadecimal."""
    try:
        text = data.decode().replace('\\', '\\\\')
    except UnicodeDecodeError:
        return data.hex()
    if not text.isprintable():
        if not re.sub('[\t\r\n]', '', text).isprintable():
            return data.hex()
        text = escaped(text)
    return varying.without_times_and_uuids(f'"{text}"')


def without_length(data: bytes) -> bytes:
    """Return the content of a string on the wire. It is empty if the bytes do not begin with their length."""
    size = len(data)
    # A compact length is a varint, and 1 more than the length of the content.
    int16 = [(size - 2) >> 8, (size - 2) & 0xFF]
    compact_in_one_byte = [size]
    compact_in_two_bytes = [((size - 1) & 0x7F) | 0x80, (size - 1) >> 7]
    for prefix in int16, compact_in_one_byte, compact_in_two_bytes:
        if list(data[: len(prefix)]) == prefix:
            return data[len(prefix) :]
    return b''


def string_content(item: Element) -> bytes:
    """Return the bytes of an item that may be a string, without its length."""
    digits = item.get('value', '')
    data = bytes.fromhex(digits) if len(digits) % 2 == 0 else b''
    if item.get('name') == tree.HEADER_KEY:  # its length is a signed varint
        key = VARINT.sub(b'', data)
        if re.search('[\0\ufffd]', key.decode(errors='replace')):
            return key
    return without_length(data)


def ambiguous_string(item: Element) -> str | None:
    """Return a string in quotes and with escapes if Wireshark shows it like another one, and otherwise None."""
    content = string_content(item)
    text = content.decode(errors='replace')
    is_string = text.partition('\0')[0] == item.get('show', '')  # Wireshark ends it at a NUL
    if not is_string or not AMBIGUOUS.search(text):
        return None
    with_escapes = content.replace(b'\\', b'\\\\').decode(errors='backslashreplace')
    shown = escaped(secret_apis.concealed(with_escapes))
    return varying.without_times_and_uuids(f'"{shown}"')


def other_bits(item: Element) -> str:
    """Describe the bits that are set in a bitmask, but belong to none of the fields below it."""
    digits = item.get('value', '')
    if not digits.strip('0'):
        return ''
    masks = []
    for child in item:
        if diagram := BITS.match(child.get('showname', '')):
            positions = re.sub('[^.01]', '', diagram[0])  # each digit is a bit of this field
            masks.append(int(positions.replace('0', '1').replace('.', '0'), 2))
    if not masks:
        return ''
    bits = int(digits, 16)
    for mask in masks:
        bits &= ~mask
    return f'other bits {bits:#x}' if bits else ''
