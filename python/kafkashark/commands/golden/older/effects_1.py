"""The rules of format 1 of effects. Stored texts depend on them, also where they hide too much.

Every UUID is `uuid`, and every time and ignored value is `*`. The members of JSON keep their order.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from json.encoder import encode_basestring as quoted

from kafkashark.base import quoting
from kafkashark.base.quoting import FORMAT_KEYS, NULL, PLAIN_NAME, Record
from kafkashark.concealing import secret_apis
from kafkashark.concealing.secret_apis import MASK

from .. import members
from ..effects import notation
from ..effects.exchanges import TimeSpan
from ..effects.notation import HEADERS, UUID, Notation, RecordLine
from ..effects.placeholders import FIRST_UUID_DIGITS, UNDATED, YEAR_DIGITS, is_current
from ..effects.stores import SUPPRESS_HEADER, Changelog
from ..ignoring import Ignored

AGAIN = ' again'  # follows a key that has the same UUID as in the line above
JOIN_STORE = re.compile('SUBSCRIPTION-STATE-STORE|-subscription-store-|OUTERSHARED|-shared-join-store-')
WINDOWED_KEY = re.compile('0x.+00000.{11}(.{8})?')  # ends with a time in milliseconds, and maybe a sequence number
# A time in ISO 8601 or a UUID, from its first hyphen on.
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


def normalized(text: str, span: TimeSpan = UNDATED) -> str:
    """Replace UUIDs, and the times near the span of the capture. Without a span, replace all times."""
    if '-' not in text:
        return text
    parts = VARYING.split(text)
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


def header_value(header: Record) -> str:
    if 'value_format' in header:
        return '0x' + notation.bytes_of(header, 'value').hex()
    return NULL if header['value'] is None else quoted(header['value'])


class Notation1(Notation):
    def __init__(self, ignored: Ignored, span: TimeSpan) -> None:
        self._ignored = ignored
        self._span = span
        self.has_only_text = True  # no key or value so far was binary or had a schema

    def name(self, text: str) -> str:
        return quoting.quoted_if_unusual(normalized(secret_apis.concealed(text)))

    def field(self, value: object) -> str:
        return normalized(quoting.json_text(value))

    def _content(self, record: Record, part: str, paths: members.Paths | None = None) -> str:
        def masked(text: str) -> str:
            return members.in_json(text, paths) if paths else text

        if FORMAT_KEYS[part] in record or f'{part}_note' in record:
            self.has_only_text = False
        if record.get(FORMAT_KEYS[part]) != 'decoded':
            return quoting.undecoded_content(record, part, masked, notation.needs_quotes_loosely)
        text = masked(quoting.json_text(record[part]))
        schema = self.name(record.get(f'{part}_schema', 'decoded'))
        return f'{text} ({schema})'

    def _masked(self, record: Record, part: str) -> str:
        """Return the key or the value without what --ignore names."""
        if self._ignored.matches(part, f'kafka.record.{part}') and record[part] is not None:
            return MASK
        return self._content(record, part, self._ignored.paths_of(part))

    def _header(self, header: Record) -> str:
        key = notation.header_key(header)
        is_ignored = self._ignored.names and self._ignored.has_header(key)
        value = MASK if is_ignored else header_value(header)
        shown_key = key if PLAIN_NAME.fullmatch(key) else quoted(key)
        return f'{shown_key}={value}'

    def describe(self, record: Record) -> RecordLine:
        key = self._content(record, 'key')
        if self._ignored.names:
            shown_key = self._masked(record, 'key')
            rest = self._masked(record, 'value')
        else:
            shown_key = key
            rest = self._content(record, 'value')
        if record['headers']:
            rest += HEADERS + ', '.join(map(self._header, notation.sorted_headers(record)))
        deletes_key = rest == NULL and key != NULL
        value_hash = hash(record.get('value_base64') or record['value'])
        return RecordLine(key, normalized(shown_key, self._span), normalized(rest, self._span), value_hash, deletes_key)

    def repeated(self, record: RecordLine) -> RecordLine:
        """The search also finds a "uuid" that is no placeholder, as in the key {"uuid":*}."""
        if record.key != record.shown_key and UUID in record.shown_key:
            return record._replace(shown_key=record.shown_key + AGAIN)
        return record

    def _has_suppress_header(self, record: Record) -> bool:
        headers = notation.sorted_headers(record)
        if not headers or headers[0]['key'] != SUPPRESS_HEADER or 'value_format' not in headers[0]:
            return False
        return not self._ignored.has_header(SUPPRESS_HEADER)

    def is_intermediate(self, changelog: Changelog) -> bool:
        """One record is enough to leave out a changelog."""
        if JOIN_STORE.search(changelog.topic):
            return True
        for record in changelog.records:
            if WINDOWED_KEY.fullmatch(self._content(record, 'key')) or self._has_suppress_header(record):
                return True
        return False
