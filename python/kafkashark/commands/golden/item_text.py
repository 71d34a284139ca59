"""Writes strings and bytes as the plain and the stable text show them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

from kafkashark.concealing import secret_apis

from . import items, tree, varying
from .items import Item

LONGEST_TEXT = 100  # bytes; longer text is escaped differently
# A string with a NUL, invalid UTF-8 or a backslash, or one that looks like a null or an empty string
AMBIGUOUS = re.compile(r'[\0\ufffd\\]|^(null|"")$')


def escaped(text: str) -> str:
    """Write each ASCII control character as Python does in a string literal."""
    return items.CONTROL.sub(lambda control: repr(control[0])[1:-1], text)


def long_string(value: str, is_quoted: bool) -> str:
    text = items.on_one_line(value)
    return f'"{text}"' if is_quoted else text


def long_text(data: bytes) -> str:
    text = data.decode('utf-8', 'backslashreplace')
    return f'"{escaped(text)}"'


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


def string_content(item: Item) -> bytes:
    """Return the bytes of an item that may be a string, without its length."""
    data = bytes.fromhex(item.data) if len(item.data) % 2 == 0 else b''
    if item.name == tree.HEADER_KEY:  # its length is another item
        return data if re.search('[\0\ufffd]', data.decode(errors='replace')) else b''
    return without_length(data)


def ambiguous_string(item: Item) -> str | None:
    """Return a string in quotes and with escapes if it would otherwise look like another one, and else None."""
    content = string_content(item)
    text = content.decode(errors='replace')
    is_string = text.partition('\0')[0] == item.value  # Wireshark ends it at a NUL
    if not is_string or not AMBIGUOUS.search(text) or items.on_one_line(item.value) != item.value:
        return None
    with_escapes = content.replace(b'\\', b'\\\\').decode(errors='backslashreplace')
    shown = escaped(secret_apis.concealed(with_escapes))
    return varying.without_times_and_uuids(f'"{shown}"')
