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
        (?<=\d{4}-)                                     # after the year:
        (\d\d-\d\d[T ]\d\d:\d\d):(?:[0-5]\d|60)         # from the month to the minute, and the seconds
        (?:
            \.(?![0-9a-fA-F]{8}-[0-9a-fA-F]{4}-)\d+     # a fraction, unless a UUID begins there
        |
            ,\d{3,9}(?=[\]Z ]|[+-]\d\d:?\d\d(?![\w-]))  # a fraction after a comma, but not the next column of CSV
        |
            (?<="\d{4}-\d\d-\d\d[ ].{8}),\d{3}(?=\\*")  # the same in a string of its own, as Python's logging has it
        )?
        (Z|[+-](?![0-9a-fA-F]{8})[01]\d:?(?:00|30|45)|) # the zone, unless a UUID begins there
    |
        (?<=[0-9a-fA-F]{8}-)                            # after the first digits of a UUID:
        (?:[0-9a-fA-F]{4}-){3}
        (?<!0{8}-0{4}-.{10})(?<![fF]{8}-[fF]{4}-.{10})  # one that begins like the nil or the max UUID is not random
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
TICKS_PER_SECOND = {
    'seconds': 1,
    None: 10**3,
    'microseconds': 10**6,
    'nanoseconds': 10**9,
}  # by a timestamp's wrong unit
# A time in another year was not read from a clock. It is a special value, or seconds that were taken for milliseconds.
REAL_YEARS = range(1971, 9999)
# patterns.py puts this before an ID of 32 hexadecimal digits. Unlike a control character, it survives being quoted.
# It begins with a letter, because digits could continue the fraction of a time.
ID_MARK = 'x' + os.urandom(16).hex()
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
    if match and match[1] and int(text[:YEAR_DIGITS]) in REAL_YEARS:
        return form_of(text, match[2])
    return None


def times_in(lines: Iterable[str]) -> frozenset[str]:
    """Return the times that a text has kept. One that overlaps the previous time cannot be masked, and is left out."""
    times = set()
    for line in lines:
        end = 0
        for match in VARYING.finditer(line):
            start = start_of(match)
            if match[1] and start >= end:
                end = match.end()
                times.add(line[start:end])
    return frozenset(times)


class Times(NamedTuple):
    """Which times get a placeholder. By default, these are the ones close to the capture."""

    kept: frozenset[str] = frozenset()  # these never do
    # A stored placeholder may stand for a constant of the test that was close to an earlier capture. So a check masks
    # earlier times too, except those that differ from a kept one only after the seconds.
    masks_earlier: bool = False


class Placeholders:
    def __init__(self, span: TimeSpan, times: Times, keeps_uuids: bool) -> None:
        self._span = span
        self._times = times
        # Where a time ends depends on what follows it, which quotes and placeholders have changed in a stored text.
        self._kept_seconds = {time[:SHORTEST_TIME] for time in times.kept}
        self._keeps_uuids = keeps_uuids

    def _time(self, time: str, zone: str) -> str:
        to_minute = time[: len('2000-01-01T00:00')]
        may_be_earlier = self._times.masks_earlier and int(time[:YEAR_DIGITS]) in REAL_YEARS
        span = self._span
        if may_be_earlier and time[:SHORTEST_TIME] not in self._kept_seconds:
            span = TimeSpan(min(span.begin, HOUR), span.end)  # A dated capture stays dated: see is_current().
        if time in self._times.kept or not is_current(to_minute + zone, span):
            return time
        return form_of(time, zone)

    def is_from_clock(self, timestamp: int, wrong_unit: str | None) -> bool:
        """Return whether a record's timestamp is within an hour of the capture. Pasted bytes have no such time."""
        seconds = timestamp / TICKS_PER_SECOND[wrong_unit]
        return self._span.begin >= HOUR and self._span.begin - HOUR <= seconds <= self._span.end + HOUR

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
            hyphen, end = match.span()
            if match[1]:
                start = hyphen - YEAR_DIGITS
                placeholder = self._time(text[start:end], match[2])
            elif self._keeps_uuids:
                continue
            else:
                start = hyphen - FIRST_UUID_DIGITS
                uuid = text[start:end]
                in_lower_case = uuid.lower()
                name = 'uuid' if uuid == in_lower_case else 'UUID'
                placeholder = f'<{name}{UUID_MARK}{in_lower_case}>'
            if start >= copied:
                pieces += text[copied:start], placeholder
                copied = end
        pieces.append(text[copied:])
        return ''.join(pieces)
