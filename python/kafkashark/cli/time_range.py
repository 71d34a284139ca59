"""The options --from and --until. The plugin applies them, because only it knows when a piped capture begins.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import contextlib
import datetime
import re
from typing import Any, NamedTuple

from kafkashark.base.program import INVALID, Failure

SECOND, DAY = 10**9, 86400
HALF_DAY = DAY * SECOND // 2
MAX_SECONDS = 2**32 - 1  # of the plugin's clock
SECONDS = re.compile(r'(?=\.?\d)(?P<whole>\d{0,20})(?:\.(?P<fraction>\d*))? ?s?', re.ASCII)
TIME = re.compile(
    r'(?:(?P<date>\d{4}-\d\d-\d\d)[T ])?(?P<hour>\d\d?)(?P<minute>:\d\d)'
    r'(?:(?P<second>:\d\d)(?:[.,](?P<fraction>\d+))?)? ?(?:Z|UTC|(?P<zone>[+-]\d\d(?::?\d\d)?))?',
    re.ASCII,
)


class Bound(NamedTuple):
    origin: str  # see plugin/message/time_range.h
    ns: int


def with_fraction(origin: str, seconds: int, fraction: str | None) -> Bound:
    return Bound(origin, min(max(seconds, 0), MAX_SECONDS) * SECOND + int((fraction or '')[:9].ljust(9, '0')))


def bound(text: str) -> Bound:
    if match := SECONDS.fullmatch(text.strip()):
        return with_fraction('start', int(match['whole'] or 0), match['fraction'])
    if match := TIME.fullmatch(text.strip()):
        clock = f'{match["hour"]:0>2}{match["minute"]}{match["second"] or ""}{match["zone"] or "Z"}'
        with contextlib.suppress(ValueError):
            seconds = int(datetime.datetime.fromisoformat(f'{match["date"] or "2000-01-01"}T{clock}').timestamp())
            origin, seconds = ('epoch', seconds) if match['date'] else ('midnight', seconds % DAY)
            return with_fraction(origin, seconds, match['fraction'])
    raise argparse.ArgumentTypeError(
        f'{text!r} is neither seconds into the capture (12.5) nor a time (14:03:20, 15:03+01:00 or 2026-05-04T14:03)'
    )


def end_bound(text: str) -> Bound:
    """A time that was copied from a line or from a log includes all of its millisecond."""
    found, match = bound(text), TIME.fullmatch(text.strip())
    return found._replace(ns=found.ns + 999_999) if match and len(match['fraction'] or '') == 3 else found


def add_options(parser: argparse.ArgumentParser) -> None:
    text = 'begin at this second of the capture (12.5), time in UTC (14:03:20), or time with a zone (15:03+01:00)'
    parser.add_argument('--from', type=bound, metavar='TIME', help=text)
    parser.add_argument('--until', type=end_bound, metavar='TIME', help='end at this time')


def plugin_options(arguments: argparse.Namespace) -> list[str]:
    """Raises Failure for an empty range. Two times of day may lie on either side of midnight."""
    given = {name: getattr(arguments, name, None) for name in ('from', 'until')}
    first, last = given.values()
    if first and last and first.origin == last.origin and first > last:
        is_overnight = first.origin == 'midnight' and first.ns - last.ns >= HALF_DAY
        if not is_overnight:
            raise Failure(
                '--from is later than --until' + '; for the next day, add dates' * (first.origin == 'midnight'), INVALID
            )
    return [f'-zkafka,only,{name}={one.origin}+{one.ns}' for name, one in given.items() if one]


def doubts(options: list[str], capture: dict[str, Any]) -> list[str]:
    """The plugin chooses the day of a time before it knows how long the capture is. `capture` is as for hint()."""
    if (
        capture
        and any('=midnight+' in option for option in options)
        and capture['end_ns'] - capture['begin_ns'] > HALF_DAY
    ):
        return [f'a time of day may have been taken for the wrong day, so add its date{hint(capture)}']
    return []


def hint(capture: dict[str, Any]) -> str:
    """Return a sentence on the times in a line of kafka,transport, for a user whose range has matched nothing."""
    first, last = (
        datetime.datetime.fromtimestamp(capture[key] // SECOND, datetime.UTC) for key in ('begin_ns', 'end_ns')
    )
    seconds = (capture['end_ns'] - capture['begin_ns']) / SECOND
    return f'. The traffic lasts {seconds:.3f} s, from {first:%Y-%m-%d %H:%M:%S} to {last:%Y-%m-%d %H:%M:%S} UTC'
