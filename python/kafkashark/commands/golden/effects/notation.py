"""What all formats share in writing names and records. It must not depend on Unicode's version, as users store it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import abc
import base64
import re
from collections.abc import Callable
from json.encoder import encode_basestring as quoted
from typing import Any, NamedTuple

from kafkashark import library
from kafkashark.concealing import secret_apis

from ..tree import INDENT

Record = dict[str, Any]  # with the keys of `kafkashark records`

NULL = 'null'
EMPTY = '""'
UUID = 'uuid'  # stands for one of Kafka's own IDs, such as that of a topic
# Many tests delete their topics and groups at the end. The text still lists the records and offsets, with this note.
DELETED = ' (deleted later)'
HEADERS = ' with headers '
PLAIN_NAME = re.compile(r'[\w.*:/@+-]+', re.ASCII)
CONTROLS = '\a\b\t\n\v\f\r\x1b'  # the control characters that the plugin accepts in a text
# A JSON object in the wire format of Confluent's Schema Registry. The plugin gives it as bytes if it lacks the schema.
FRAMED_JSON = re.compile(rb'\0(?P<schema_id>.{4})(?P<document>\{[\t\n\r -~\x80-\xff]*})', re.DOTALL)
FORMAT_KEYS = {'key': 'key_format', 'value': 'value_format'}


def json_text(value: object) -> str:
    return library.encode(value).replace('\x7f', r'\u007f')


def quoted_if_unusual(name: str) -> str:
    return name if PLAIN_NAME.fullmatch(name) else json_text(name)


def verbatim_name(name: str) -> str:
    """Return a name for a warning or an error, in which only secrets are masked."""
    return quoted_if_unusual(secret_apis.concealed(name))


def needs_quotes(text: str) -> bool:
    """A key or a value is quoted unless it looks like a JSON document on one line."""
    if text[:1] + text[-1:] not in ('{}', '[]'):
        return True
    for control in CONTROLS:  # noqa: SIM110 (this is faster than any() and than a pattern)
        if control in text:
            return True
    return False


class FramedJson(NamedTuple):
    schema_id: int
    document: str


def framed_json(data: bytes) -> FramedJson | None:
    framed = FRAMED_JSON.fullmatch(data)
    if not framed:
        return None
    try:
        return FramedJson(int.from_bytes(framed['schema_id']), framed['document'].decode())
    except UnicodeDecodeError:
        return None


def bytes_of(record: Record, part: str) -> bytes:
    """Return the key or the value as it is on the wire. Null has no bytes."""
    if FORMAT_KEYS[part] in record:
        return base64.b64decode(record.get(f'{part}_base64') or record[part])
    return str(record[part] or '').encode()


def undecoded_content(record: Record, part: str, edit: Callable[[str], str] = str) -> str:
    """Return a key or a value that the plugin has not decoded, without any placeholder. `edit` may change its text."""
    text: str | None = record[part]
    if text is None:
        return NULL
    schema = ''
    if FORMAT_KEYS[part] in record:
        data = base64.b64decode(text)
        framed = framed_json(data)
        if not framed:
            return '0x' + data.hex()
        text = framed.document
        schema = f' (schema {framed.schema_id})'
    text = edit(text)
    if needs_quotes(text):
        text = quoted(text)
    return text + schema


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
