"""Writes names and records for the text. Users store the result, so it must not depend on Unicode's version.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import collections
import datetime
import functools
import re
from json.encoder import encode_basestring as quoted
from typing import Any

from kafkashark import library
from kafkashark.concealing import secret_apis
from kafkashark.concealing.secret_apis import MASK

from .. import members
from ..ignoring import Ignored

Record = dict[str, Any]  # with the keys of `kafkashark records`

UUID = 'uuid'
DELETED = ' (deleted later)'  # many tests clean up, and their texts should still have what they did
AGAIN = ' again'  # a key with the same UUID as in the line above
HEADERS = ' with headers '
PLAIN_NAME = re.compile(r'[\w.*:/@+-]+', re.ASCII)
CONTROLS = '\a\b\t\n\v\f\r\x1b'  # those that the plugin accepts in a text
FRAMED_JSON = re.compile(rb'\0(.{4})(\{[\t\n\r -~\x80-\xff]*})', re.DOTALL)  # after the ID of an unknown schema
# A time in ISO 8601 or a UUID, from its first hyphen on. A pattern that begins with a literal is ten times faster.
VARYING = re.compile(
    r'-(?:(?<=\d{4}-)(\d\d-\d\d[T ]\d\d:\d\d)(:\d\d(?:[.,]\d+)?)(Z|[+-]\d\d:?\d\d|)'
    r'|(?<=[0-9a-fA-F]{8}-)(?:[0-9a-fA-F]{4}-){3}(?<!0{8}-0{4}-.{10})[0-9a-fA-F]{12})',
    re.ASCII,
)
SHORTEST_TIME = len('2000-01-01T00:00:00')
HOUR = 3600
FORMAT_KEYS = {'key': 'key_format', 'value': 'value_format'}


@functools.lru_cache(maxsize=4096)
def is_current(time: str, span: tuple[int, int]) -> bool:
    """Return whether a program may have read a time from its clock. Pasted bytes are dated 1970."""
    try:
        moment = datetime.datetime.fromisoformat(time)
    except ValueError:
        return False
    seconds, margin = (
        moment.replace(tzinfo=moment.tzinfo or datetime.UTC).timestamp(),
        HOUR if moment.tzinfo else 15 * HOUR,
    )
    return span[0] < HOUR or span[0] - margin <= seconds <= span[1] + margin


def normalized(text: str, span: tuple[int, int] = (0, 0)) -> str:
    """Replace UUIDs, and the times near the span of the capture. Without a span, replace all times."""
    if len(text) < SHORTEST_TIME or len(parts := VARYING.split(text)) == 1:
        return text
    kept: list[str] = []
    for index in range(0, len(parts) - 1, 4):
        before, minute, seconds, zone = parts[index : index + 4]
        if not minute:
            kept += before[:-8], UUID
        elif is_current(f'{before[-4:]}-{minute}{zone}', span):
            kept += before[:-4], MASK
        else:
            kept += before, '-', minute, seconds, zone
    return ''.join([*kept, parts[-1]])


def json_text(value: object) -> str:
    return library.encode(value).replace('\x7f', r'\u007f')


def name(text: str, is_verbatim: bool = False) -> str:
    text = secret_apis.concealed(text)
    text = text if is_verbatim else normalized(text)
    return text if PLAIN_NAME.fullmatch(text) else json_text(text)


def content(record: Record, part: str, paths: members.Paths | None = None, is_quoted: bool = False) -> str:
    """Return a key or a value: null, a quoted text, a JSON document, 0x and its bytes, or JSON with its schema."""
    value, form, suffix = record[part], record.get(FORMAT_KEYS[part]), ''
    if value and not (form or paths) and (is_quoted or value[0] not in '{['):  # the most common case
        return quoted(value)
    if form == 'decoded':
        text = members.in_json(json_text(value), paths) if paths else json_text(value)
        return f'{text} ({name(record.get(f"{part}_schema", "decoded"))})'
    if value is None:
        return 'null'
    if form:
        data = base64.b64decode(value)
        framed = None if is_quoted else FRAMED_JSON.fullmatch(data)
        if not framed or framed[2].decode(errors='ignore').encode() != framed[2]:
            return '0x' + data.hex()
        value, suffix = framed[2].decode(), f' (schema {int.from_bytes(framed[1])})'
    text = members.in_json(value, paths) if paths else value
    is_document = text[:1] + text[-1:] in ('{}', '[]') and not any(map(text.__contains__, CONTROLS))
    return (text if is_document and not is_quoted else quoted(text)) + suffix


class Records:
    """Turns each record into its key, its key as the text shows it, the rest of its line, and a hash of its value."""

    def __init__(self, ignored: Ignored, span: tuple[int, int]) -> None:
        self.notes: collections.Counter[str] = collections.Counter()  # why declared formats did not fit
        self._ignored, self._span = ignored, span
        self._headers: dict[str, str] = {}  # the beginning of each, by its key

    def _part(self, record: Record, part: str) -> str:
        if self._ignored.matches(part, f'kafka.record.{part}') and record[part] is not None:
            return MASK
        return content(record, part, self._ignored.paths_of(part))

    def _header(self, header: Record) -> str:
        key = content(header, 'key', is_quoted=True) if 'key_format' in header else header['key'] or ''
        if key not in self._headers:
            self._headers[key] = key if PLAIN_NAME.fullmatch(key) else quoted(key)
        is_ignored = self._ignored.names and self._ignored.has_header(key)
        return f'{self._headers[key]}={MASK if is_ignored else content(header, "value", is_quoted=True)}'

    def __call__(self, record: Record) -> tuple[str, str, str, int]:
        key = content(record, 'key')
        if self._ignored.names:
            shown, rest = self._part(record, 'key'), self._part(record, 'value')
        else:
            shown, rest = key, content(record, 'value')
        if record['headers']:  # some clients take them from a hash table, so only those with one key keep their order
            headers = record['headers']
            headers = sorted(headers, key=lambda header: header['key'] or '') if len(headers) > 1 else headers
            rest += HEADERS + ', '.join(map(self._header, headers))
        if 'key_note' in record or 'value_note' in record:
            self.notes[record.get('value_note') or record['key_note']] += 1
        shown, rest = normalized(shown, self._span), normalized(rest, self._span)
        return key, shown, rest, hash(record.get('value_base64') or record['value'])
