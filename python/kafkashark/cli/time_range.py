"""The options --from and --until. The plugin applies them, because only it knows when a piped capture begins.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import contextlib
import datetime
import re
from typing import Any, Literal, NamedTuple

from kafkashark.base.program import INVALID, Failure

from . import options
from .inputs import Inputs

NS_PER_MILLISECOND = 10**6
NS_PER_SECOND = 10**9
MILLISECOND_DIGITS = 3
NANOSECOND_DIGITS = 9
SECONDS_PER_DAY = 86400
DAY_NS = SECONDS_PER_DAY * NS_PER_SECOND
HALF_DAY_NS = DAY_NS // 2
MAX_SECONDS = 2**32 - 1  # the range of the plugin's clock
ANY_DATE = '2000-01-01'  # lets datetime convert a time of day to UTC
# Examples: 12, .5 and 12.5 s
SECONDS = re.compile(r'(?=\.?\d)(?P<whole>\d{0,20})(?:\.(?P<fraction>\d*))? ?s?', re.ASCII)
TIME = re.compile(
    r"""
    (?: (?P<date>\d{4}-\d\d-\d\d) [T ] )?                   # 2026-05-04T
    (?P<hour>\d\d?) : (?P<minute>\d\d)                      # 14:03
    (?: : (?P<second>\d\d) (?: [.,] (?P<fraction>\d+) )? )? # :20.125
    [ ]? (?: Z | UTC | (?P<zone>[+-]\d\d (?: :?\d\d )?) )?  # +01:00
    """,
    re.ASCII | re.VERBOSE,
)

# A bound counts from the first frame, from midnight in UTC, or from 1970. See plugin/message/time_range.h.
Origin = Literal['start', 'midnight', 'epoch']


class Bound(NamedTuple):
    origin: Origin
    ns: int  # after the origin


def nanoseconds(seconds: int, fraction: str | None) -> int:
    """Convert whole seconds and the digits after the decimal point. Seconds are clamped to the plugin's range."""
    clamped = min(max(seconds, 0), MAX_SECONDS)
    digits = (fraction or '').ljust(NANOSECOND_DIGITS, '0')
    return clamped * NS_PER_SECOND + int(digits[:NANOSECOND_DIGITS])


def clock_bound(time: re.Match[str]) -> Bound:
    """Convert a match of TIME. Raises ValueError if there is no such date or time."""
    date = time['date'] or ANY_DATE
    clock = ':'.join([time['hour'].zfill(2), time['minute'], time['second'] or '00'])
    zone = time['zone'] or 'Z'
    moment = datetime.datetime.fromisoformat(f'{date}T{clock}{zone}')
    seconds = int(moment.timestamp())
    if time['date']:
        return Bound('epoch', nanoseconds(seconds, time['fraction']))
    return Bound('midnight', nanoseconds(seconds % SECONDS_PER_DAY, time['fraction']))


def bound(text: str) -> Bound:
    if match := SECONDS.fullmatch(text.strip()):
        seconds = int(match['whole'] or 0)
        return Bound('start', nanoseconds(seconds, match['fraction']))
    if match := TIME.fullmatch(text.strip()):
        with contextlib.suppress(ValueError):
            return clock_bound(match)
    raise argparse.ArgumentTypeError(
        f'{text!r} is neither seconds into the capture (12.5) nor a time (14:03:20, 15:03+01:00 or 2026-05-04T14:03)'
    )


def end_bound(text: str) -> Bound:
    """Parse the value of --until. A time with milliseconds stands for the end of that millisecond.

    Users copy such a time from a printed line or a log, and expect the range to include that line.
    """
    end = bound(text)
    time = TIME.fullmatch(text.strip())
    if time and time['fraction'] and len(time['fraction']) == MILLISECOND_DIGITS:
        return Bound(end.origin, end.ns + NS_PER_MILLISECOND - 1)
    return end


def add_options(parser: argparse.ArgumentParser) -> None:
    text = 'begin at this second of the capture (12.5), time in UTC (14:03:20), or time with a zone (15:03+01:00)'
    group = options.help_group(parser, options.SELECTORS_TITLE)
    group.add_argument('--from', type=bound, metavar='TIME', help=text)
    group.add_argument('--until', type=end_bound, metavar='TIME', help='end at this time')


def check_order(first: Bound, last: Bound) -> None:
    """Raise Failure if the range ends before it begins. Bounds with different origins cannot be compared."""
    if first.origin != last.origin or first.ns <= last.ns:
        return
    if first.origin != 'midnight':
        raise Failure('--from is later than --until', INVALID)
    is_overnight = first.ns - last.ns >= HALF_DAY_NS  # as from 23:50 until 00:10
    if not is_overnight:
        raise Failure('--from is later than --until; for the next day, add dates', INVALID)


def given_bounds(arguments: argparse.Namespace) -> dict[str, Bound]:
    """Return the bounds that the user has given, by the names of their options. Raises Failure for an empty range."""
    bounds = {}
    for name in ('from', 'until'):
        if given := getattr(arguments, name, None):
            bounds[name] = given
    if 'from' in bounds and 'until' in bounds:
        check_order(bounds['from'], bounds['until'])
    return bounds


def times_of_day(bounds: dict[str, Bound]) -> list[int]:
    return [given.ns for given in bounds.values() if given.origin == 'midnight']


def within_capture(time_of_day: Bound, inputs: Inputs) -> Bound:
    """Give a time of day its date if it occurs more than half a day into the capture.

    The plugin must choose the day before it knows the length of the capture, so it may take the day before.
    """
    if inputs.start is None:
        return time_of_day
    elapsed = (time_of_day.ns - inputs.start) % DAY_NS
    if elapsed >= HALF_DAY_NS and inputs.lasts_until(inputs.start + elapsed):
        return Bound('epoch', inputs.start + elapsed)
    return time_of_day


def plugin_options(bounds: dict[str, Bound], inputs: Inputs) -> list[str]:
    has_one_time_of_day = len(times_of_day(bounds)) == 1  # For two, the plugin takes the first such period.
    words = []
    for name, given in bounds.items():
        needs_day = has_one_time_of_day and given.origin == 'midnight'
        origin, ns = within_capture(given, inputs) if needs_day else given
        words.append(f'-zkafka,only,{name}={origin}+{ns}')
    return words


def warnings(bounds: dict[str, Bound], inputs: Inputs, capture: dict[str, Any]) -> list[str]:
    """Return a warning if the capture is so long that a bound without a date may be meant for a later day.

    `capture` is as for hint().
    """
    match times_of_day(bounds):
        case []:
            return []
        case [first, last]:
            longest = max(DAY_NS - (last - first) % DAY_NS, HALF_DAY_NS)
        case _:
            longest = HALF_DAY_NS if inputs.start is None else DAY_NS
    if capture and duration_ns(capture) > longest:
        return [f'a time of day may have been taken for the wrong day, so add its date{hint(capture)}']
    return []


def duration_ns(capture: dict[str, Any]) -> int:
    return int(capture['end_ns'] - capture['begin_ns'])


def hint(capture: dict[str, Any]) -> str:
    """Return a sentence to append to a message, which says when the traffic begins and ends.

    `capture` is the line of -z kafka,transport that describes the whole capture.
    """
    first = datetime.datetime.fromtimestamp(capture['begin_ns'] // NS_PER_SECOND, datetime.UTC)
    last = datetime.datetime.fromtimestamp(capture['end_ns'] // NS_PER_SECOND, datetime.UTC)
    seconds = duration_ns(capture) / NS_PER_SECOND
    return f'. The traffic lasts {seconds:.3f} s, from {first:%Y-%m-%d %H:%M:%S} to {last:%Y-%m-%d %H:%M:%S} UTC'
