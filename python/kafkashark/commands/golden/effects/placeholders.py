"""Finds the UUIDs and the times in a text, and replaces them by placeholders that keep their form.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import datetime
import functools
import os
import re
from collections.abc import Iterable
from typing import NamedTuple

from .drafts import UUID_MARK
from .exchanges import TimeSpan

# A time in ISO 8601 or a UUID, from its first hyphen on. A pattern that begins with a literal is ten times faster.
VARYING = re.compile(
    r"""-(?:
        (?<=\d{4}-)                                 # after the year:
        (\d\d-\d\d[T ]\d\d:\d\d):\d\d               # from the month to the minute, and the seconds
        (?:[.,](?![0-9a-fA-F]{8}-[0-9a-fA-F]{4}-)   # a fraction, but not the beginning of a UUID,
            (?:(?<=\.)\d+|\d{3}(?!\d)))?            # and after a comma only as loggers write it
        (Z|[+-](?![0-9a-fA-F]{8}|\d{4}-\d\d-)\d\d:?\d\d|)   # a zone, but not the beginning of a UUID or a date
    |
        (?<=[0-9a-fA-F]{8}-)                        # after the first digits of a UUID:
        (?:[0-9a-fA-F]{4}-){3}
        (?<!0{8}-0{4}-.{10})                        # one that begins with twelve zeros is not random
        [0-9a-fA-F]{12}
    )""",
    re.ASCII | re.VERBOSE,
)
YEAR_DIGITS = 4
FIRST_UUID_DIGITS = 8
SHORTEST_TIME = len('2000-01-01T00:00:00')  # a UUID is longer
HOUR = 3600
MAX_ZONE_OFFSET = 14 * HOUR
UNDATED = TimeSpan(0, 0)
# A time before this year was not read from a clock. It is a zero value, or seconds that were taken for milliseconds.
FIRST_REAL_YEAR = '1971'
# patterns.py puts this before an ID of 32 hexadecimal digits. Unlike a control character, it survives being quoted.
ID_MARK = os.urandom(16).hex()
MARKED_ID = re.compile(ID_MARK + '(.{8})(.{4})(.{4})(.{4})(.{12})')
PLACEHOLDER = re.compile(r'<((?i:uuid|hex)(?:-\d+)?>|YYYY-MM-DD[T ]hh:mm:ssZ?>)')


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


def start_of(match: re.Match[str]) -> int:
    """Return where the time or the UUID begins that VARYING has found."""
    return match.start() - (YEAR_DIGITS if match[1] else FIRST_UUID_DIGITS)


def form_of(time: str, zone: str) -> str:
    """Return the placeholder of a time, which shows its separator and whether it has a zone.

    Which zone that is depends on the machine, and Java, Go and Python leave out a fraction that happens to be zero.
    """
    separator = 'T' if 'T' in time else ' '
    any_zone = 'Z' if zone else ''
    return f'<YYYY-MM-DD{separator}hh:mm:ss{any_zone}>'


def form_if_time(text: str) -> str | None:
    match = VARYING.fullmatch(text, YEAR_DIGITS)
    if match and match[1] and text >= FIRST_REAL_YEAR:
        return form_of(text, match[2])
    return None


def times_in(lines: Iterable[str]) -> frozenset[str]:
    times = set()
    for line in lines:
        for match in VARYING.finditer(line):
            if match[1]:
                times.add(line[start_of(match) : match.end()])
    return frozenset(times)


class Times(NamedTuple):
    """Which times get a placeholder. By default, these are the ones close to the capture."""

    kept: frozenset[str] = frozenset()  # these never do
    masks_all_others: bool = False


class Placeholders:
    def __init__(self, span: TimeSpan, times: Times, keeps_uuids: bool) -> None:
        self._span = span
        self._times = times
        self._keeps_uuids = keeps_uuids

    def _time(self, time: str, zone: str) -> str:
        to_minute = time[: len('2000-01-01T00:00')]
        span = UNDATED if self._times.masks_all_others and time >= FIRST_REAL_YEAR else self._span
        if time in self._times.kept or not is_current(to_minute + zone, span):
            return time
        return form_of(time, zone)

    def _uuid(self, uuid: str) -> str:
        if self._keeps_uuids:
            return uuid
        in_lower_case = uuid.lower()
        name = 'uuid' if uuid == in_lower_case else 'UUID'
        return f'<{name}{UUID_MARK}{in_lower_case}>'

    def draft(self, text: str) -> str:
        """Return a text with placeholders: see drafts.py."""
        if '<' in text:
            text = PLACEHOLDER.sub(r'\\u003c\1', text)  # Text from the wire must not pass for a placeholder.
        if '-' in text and len(text) >= SHORTEST_TIME:
            text = self._with_placeholders(text)
        if ID_MARK in text:
            text = MARKED_ID.sub(rf'<hex{UUID_MARK}\1-\2-\3-\4-\5>', text)
        return text

    def _with_placeholders(self, text: str) -> str:
        pieces: list[str] = []
        copied = 0
        for match in VARYING.finditer(text):
            start = start_of(match)
            if start < copied:
                continue
            pieces.append(text[copied:start])
            copied = match.end()
            found = text[start:copied]
            pieces.append(self._time(found, match[2]) if match[1] else self._uuid(found))
        pieces.append(text[copied:])
        return ''.join(pieces)
