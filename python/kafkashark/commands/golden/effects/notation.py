"""Writes names and records for the text. Users store the result, so it must not depend on Unicode's version.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import collections
import datetime
import functools
import re
from json.encoder import encode_basestring as quoted
from typing import Any, NamedTuple

from kafkashark import library
from kafkashark.concealing import secret_apis
from kafkashark.concealing.secret_apis import MASK

from .. import members
from ..ignoring import Ignored
from .exchanges import TimeSpan

Record = dict[str, Any]  # with the keys of `kafkashark records`

NULL = 'null'
EMPTY = '""'
UUID = 'uuid'
# Many tests delete their topics and groups at the end. The text still lists the records and offsets, with this note.
DELETED = ' (deleted later)'
AGAIN = ' again'  # follows a key that has the same UUID as in the line above
HEADERS = ' with headers '
# Kafka Streams' suppress() puts this header on its changelog records. The binary value is the version of their format.
SUPPRESS_HEADER = 'v'
PLAIN_NAME = re.compile(r'[\w.*:/@+-]+', re.ASCII)
CONTROLS = '\a\b\t\n\v\f\r\x1b'  # the control characters that the plugin accepts in a text
# A JSON object in the wire format of Confluent's Schema Registry. The plugin gives it as bytes if it lacks the schema.
FRAMED_JSON = re.compile(rb'\0(?P<schema_id>.{4})(?P<document>\{[\t\n\r -~\x80-\xff]*})', re.DOTALL)
# A time in ISO 8601 or a UUID, from its first hyphen on. A pattern that begins with a literal is ten times faster.
VARYING = re.compile(
    r"""-(?:
        (?<=\d{4}-)                 # after the year:
        (\d\d-\d\d[T ]\d\d:\d\d)    # from the month to the minute
        (:\d\d(?:[.,]\d+)?)         # the seconds
        (Z|[+-]\d\d:?\d\d|)         # the time zone, if any
    |
        (?<=[0-9a-fA-F]{8}-)        # after the first digits of a UUID:
        (?:[0-9a-fA-F]{4}-){3}
        (?<!0{8}-0{4}-.{10})        # one that begins with twelve zeros is not random
        [0-9a-fA-F]{12}
    )""",
    re.ASCII | re.VERBOSE,
)
PARTS_PER_MATCH = 1 + VARYING.groups  # split() returns the text before each match, and then its groups
YEAR_DIGITS = 4
FIRST_UUID_DIGITS = 8
SHORTEST_TIME = len('2000-01-01T00:00:00')  # a UUID is longer
HOUR = 3600
MAX_ZONE_OFFSET = 14 * HOUR
UNDATED = TimeSpan(0, 0)
FORMAT_KEYS = {'key': 'key_format', 'value': 'value_format'}


@functools.lru_cache(maxsize=4096)
def is_current(time: str, span: TimeSpan) -> bool:
    """Return whether a time is within an hour of the capture, so that the program may have read it from its clock.

    Pasted bytes have no capture time and are dated 1970. For them, every valid time counts as current.
    """
    try:
        moment = datetime.datetime.fromisoformat(time)
    except ValueError:
        return False
    if span.begin < HOUR:
        return True
    margin = HOUR
    if moment.tzinfo is None:  # it may be the local time of any zone
        moment = moment.replace(tzinfo=datetime.UTC)
        margin += MAX_ZONE_OFFSET
    return span.begin - margin <= moment.timestamp() <= span.end + margin


def normalized(text: str, span: TimeSpan = UNDATED) -> str:
    """Replace UUIDs, and the times near the span of the capture. Without a span, replace all times."""
    parts = VARYING.split(text)
    if len(parts) == 1:
        return text
    kept: list[str] = []
    for index in range(0, len(parts) - 1, PARTS_PER_MATCH):
        before, month_to_minute, seconds, zone = parts[index : index + PARTS_PER_MATCH]
        if month_to_minute is None:
            kept += before[:-FIRST_UUID_DIGITS], UUID
            continue
        year = before[-YEAR_DIGITS:]
        if is_current(f'{year}-{month_to_minute}{zone}', span):
            kept += before[:-YEAR_DIGITS], MASK
        else:
            kept += before, '-', month_to_minute, seconds, zone
    kept.append(parts[-1])
    return ''.join(kept)


def json_text(value: object) -> str:
    return library.encode(value).replace('\x7f', r'\u007f')


def name(text: str, is_verbatim: bool = False) -> str:
    """Return a name without secrets, and quoted if it has unusual characters. `is_verbatim` keeps UUIDs and times."""
    text = secret_apis.concealed(text)
    if not is_verbatim:
        text = normalized(text)
    return text if PLAIN_NAME.fullmatch(text) else json_text(text)


def text_content(text: str, paths: members.Paths | None) -> str:
    """Return a text with the ignored paths masked. It is quoted unless it looks like a JSON document on one line."""
    if paths:
        text = members.in_json(text, paths)
    ends = text[:1] + text[-1:]
    if ends not in ('{}', '[]'):
        return quoted(text)
    for control in CONTROLS:
        if control in text:
            return quoted(text)
    return text


def binary_content(data: bytes, paths: members.Paths | None) -> str:
    """Return bytes in hexadecimal, or as `{"id":1} (schema 7)` if they are a schema ID and JSON."""
    if framed := FRAMED_JSON.fullmatch(data):
        try:
            document = framed['document'].decode()
        except UnicodeDecodeError:
            pass
        else:
            schema_id = int.from_bytes(framed['schema_id'])
            return f'{text_content(document, paths)} (schema {schema_id})'
    return '0x' + data.hex()


def content(record: Record, part: str, paths: members.Paths | None = None, is_header: bool = False) -> str:
    """Return the part 'key' or 'value' as null, a quoted text, a JSON document, 0x and bytes, or JSON with its schema.

    `paths` are masked in JSON. With `is_header`, `record` is a header, in which no JSON is looked for.
    """
    value = record[part]
    form = record.get(FORMAT_KEYS[part])
    if form == 'decoded':
        text = json_text(value)
        if paths:
            text = members.in_json(text, paths)
        schema = name(record.get(f'{part}_schema', 'decoded'))
        return f'{text} ({schema})'
    if value is None:
        return NULL
    if form:  # 'base64'
        data = base64.b64decode(value)
        return '0x' + data.hex() if is_header else binary_content(data, paths)
    # Only a text that may be JSON needs the slower text_content().
    if value and not is_header and (paths or value[0] in '{['):
        return text_content(value, paths)
    return quoted(value)


def is_null(record: Record, part: str) -> bool:
    """Return whether the key or value is null on the wire, as opposed to bytes that decode to null."""
    return record[part] is None and record.get(FORMAT_KEYS[part]) != 'decoded'


class RecordLine(NamedTuple):
    """A record in the notation of the text."""

    key: str  # with nothing masked, so that it identifies the key
    shown_key: str  # without UUIDs, current times, and what --ignore names
    rest: str  # the value and the headers, likewise masked
    value_hash: int  # tells values apart that differ only in what is masked
    is_plain_tombstone: bool = False  # it has a key, a null value and no headers
    has_suppress_header: bool = False  # its first header is that of suppress(), and is not ignored


class Records:
    """Turns the records that the plugin has printed into RecordLines."""

    def __init__(self, ignored: Ignored, span: TimeSpan) -> None:
        # Counts the plugin's reasons why a key or value does not fit the format that the user has declared.
        self.notes: collections.Counter[str] = collections.Counter()
        self._ignored = ignored
        self._span = span
        self._shown_header_keys: dict[str, str] = {}  # a cache

    def _masked(self, record: Record, part: str) -> str:
        """Return the key or the value without what --ignore names."""
        if self._ignored.matches(part, f'kafka.record.{part}') and record[part] is not None:
            return MASK
        return content(record, part, self._ignored.paths_of(part))

    def _header(self, header: Record) -> str:
        key = header['key'] or ''
        if 'key_format' in header:
            key = content(header, 'key', is_header=True)
        if key not in self._shown_header_keys:
            self._shown_header_keys[key] = key if PLAIN_NAME.fullmatch(key) else quoted(key)
        if self._ignored.names and self._ignored.has_header(key):
            value = MASK
        else:
            value = content(header, 'value', is_header=True)
        return f'{self._shown_header_keys[key]}={value}'

    def describe(self, record: Record) -> RecordLine:
        key = content(record, 'key')
        if self._ignored.names:
            shown_key = self._masked(record, 'key')
            rest = self._masked(record, 'value')
        else:
            shown_key = key
            rest = content(record, 'value')

        is_plain_tombstone = False
        has_suppress_header = False
        if headers := record['headers']:
            # Some clients take the headers from a hash table, so only those with the same key keep their order.
            if len(headers) > 1:
                headers = sorted(headers, key=lambda header: header['key'] or '')
            rest += HEADERS + ', '.join(map(self._header, headers))
            if headers[0]['key'] == SUPPRESS_HEADER and headers[0].get('value_format') == 'base64':
                has_suppress_header = not self._ignored.has_header(SUPPRESS_HEADER)
        elif record['value'] is None:
            is_plain_tombstone = is_null(record, 'value') and not is_null(record, 'key')

        if 'key_note' in record or 'value_note' in record:
            note = record.get('value_note') or record['key_note']
            self.notes[note] += 1
        # These tests save the call for most texts, which cannot hold a time or a UUID.
        if '-' in shown_key and len(shown_key) >= SHORTEST_TIME:
            shown_key = normalized(shown_key, self._span)
        if '-' in rest and len(rest) >= SHORTEST_TIME:
            rest = normalized(rest, self._span)
        value_hash = hash(record.get('value_base64') or record['value'])
        # This runs for each record, and RecordLine(...) takes twice as long.
        return tuple.__new__(RecordLine, (key, shown_key, rest, value_hash, is_plain_tombstone, has_suppress_header))
