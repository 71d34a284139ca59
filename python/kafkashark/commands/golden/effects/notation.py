"""What all formats share in writing names and records. It must not depend on Unicode's version, as users store it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import abc
import base64
from typing import NamedTuple

from kafkashark.base.quoting import FORMAT_KEYS, NULL, Record, has_brackets, quoted_if_unusual
from kafkashark.concealing import secret_apis

from ..tree import INDENT

EMPTY = '""'
UUID = 'uuid'  # stands for one of Kafka's own IDs, such as that of a topic
# Many tests delete their topics and groups at the end. The text still lists the records and offsets, with this note.
DELETED = ' (deleted later)'
HEADERS = ' with headers '
CONTROLS = '\a\b\t\n\v\f\r\x1b'  # the control characters that the plugin accepts in a text


def verbatim_name(name: str) -> str:
    """Return a name for a warning or an error, in which only secrets are masked."""
    return quoted_if_unusual(secret_apis.concealed(name))


def needs_quotes_loosely(text: str) -> bool:
    """Format 1 and early texts of format 2 quote a key or a value unless it looks like a JSON document on one line."""
    if not has_brackets(text):
        return True
    for control in CONTROLS:  # noqa: SIM110 (this is faster than any() and than a pattern)
        if control in text:
            return True
    return False


def bytes_of(record: Record, part: str) -> bytes:
    """Return the key or the value as it is on the wire. Null has no bytes."""
    if FORMAT_KEYS[part] in record:
        return base64.b64decode(record[f'{part}_base64' if f'{part}_base64' in record else part])
    return str(record[part] or '').encode()


def header_key(header: Record) -> str:
    """Return the key of a header as --ignore names it: as text, or else in hexadecimal."""
    if 'key_format' in header:
        return '0x' + bytes_of(header, 'key').hex()
    return header['key'] or ''


def sorted_headers(record: Record) -> list[Record]:
    """Some clients take the headers from a hash table, so only those with the same key keep their order."""
    return sorted(record['headers'], key=lambda header: header['key'] or '')


class RecordLine(NamedTuple):
    """A record in the notation of the text."""

    key: str  # identifies the key; it equals `shown_key` unless something in it is masked
    shown_key: str  # a draft, with placeholders and without what --ignore names
    rest: str  # the value and the headers, likewise
    value_hash: int  # tells values apart that differ only in what is masked
    deletes_key: bool = False  # it is a tombstone

    def text(self, in_partition: str) -> str:
        """Return the indented line. Only a fixed key has a fixed partition, so other lines leave that out."""
        if self.key == NULL:
            return INDENT + self.rest
        if self.key == EMPTY or self.key != self.shown_key:
            return f'{INDENT}{self.shown_key}: {self.rest}'
        return f'{INDENT}{self.key}{in_partition}: {self.rest}'


class Notation(abc.ABC):
    """How one format writes what may vary between runs. The results are drafts: see drafts.py."""

    @abc.abstractmethod
    def name(self, text: str) -> str:
        """Return a name without secrets, and quoted if it has unusual characters."""

    @abc.abstractmethod
    def field(self, value: object) -> str:
        """Return the value of a setting, or of another field of a request, as JSON."""

    @abc.abstractmethod
    def describe(self, record: Record) -> RecordLine:
        """Convert a record that the plugin has printed."""

    def repeated(self, record: RecordLine) -> RecordLine:
        """Return a record as it is shown below another one with the same key."""
        return record
