"""Puts the counts, times and sizes of a row into words.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from collections.abc import Iterator
from statistics import median, median_low
from typing import NamedTuple

from kafkashark.base.program import counted

from . import shares, words
from .rhythm import LONG, Rhythm
from .rows import ABORTED_SHAPE, OTHER_SHAPE, UNKNOWN, Event, Row, Shape, known_median

FACTOR = 3  # Times and rates differ notably if one is this many times the other.
SLOWER_MS = 100  # A median response time must also exceed that multiple by this much.
SLOWEST_MS = 500  # A single response time must exceed that multiple, and the long poll, by this much.
MIN_RESPONSES = 3  # from a broker, for comparing it with the others
MIN_TREND_EVENTS = 20  # in the first or the last third of a row
LARGEST_FACTOR = 10  # The largest payload is mentioned if it exceeds this many usual ones by LARGEST_BYTES.
LARGEST_BYTES = 10_000
OLDEST_FACTOR = 2  # The highest age is mentioned if it exceeds this many usual ones by OLDEST_MS.
OLDEST_MS = 500
AHEAD_MS = 1000  # Records whose timestamps lie further in the future are "dated ahead".
UNUSUAL_AGE_MS = 10_000
# A row shows its total size if the bytes other than records reach LARGE_ROW in all, and LARGE_EXCHANGE on average.
LARGE_ROW = 100_000
LARGE_EXCHANGE = 1000
MAX_RARE_SHAPES = 3  # that are shown beside the usual one


class Measure(NamedTuple):
    """A statement about a row."""

    text: str
    unusual: str = ''  # a keyword for what is unusual about it, if anything


def limited(measures: list[Measure], limit: int) -> list[Measure]:
    """Return the first measures, followed by one such as `and 5 more` if any are left out."""
    shown = words.shown_count(len(measures), limit)
    if shown == len(measures):
        return measures
    return [*measures[:shown], Measure(f'and {len(measures) - shown} more')]


def is_much_slower(slow_ms: float, fast_ms: float) -> bool:
    return slow_ms > FACTOR * fast_ms + SLOWER_MS


def usual_of(values: list[float]) -> float:
    """Return the value with which an outlier is compared. The median of two values would include half the outlier."""
    return median_low(value for value in values if value != UNKNOWN)


def describe_peers(row: Row, events: list[Event]) -> Measure:
    """Name or count the addresses of a row, of which a broker may have several. `events` is the row's sample."""
    if comparison := compare_peers(row, events):
        return comparison
    count = len(row.peers)
    ports = {peer.rpartition(':')[2] for peer in row.peers}
    if row.api == 'connect' and not row.outcome and len(ports) == 1 and count > 2:
        return Measure(f'{count} addresses on port {ports.pop()}')
    if count == 1 or row.is_failure or row.api in ('connect', 'ApiVersions'):
        return Measure(words.join_limited(sorted(row.peers), limit=3))
    return Measure(f'{count} addresses')


def compare_peers(row: Row, events: list[Event]) -> Measure | None:
    """List the median response times of the peers, if one is much slower than another."""
    times_by_peer: dict[float, list[float]] = defaultdict(list)
    for event in events:
        if event.ms != UNKNOWN:
            times_by_peer[event.peer].append(event.ms)

    medians = {}
    reliable_medians = []
    for peer, number in row.peers.items():
        if times := times_by_peer.get(number):
            medians[peer] = median(times)
            if len(times) >= MIN_RESPONSES:
                reliable_medians.append(medians[peer])
    if not reliable_medians or not is_much_slower(max(reliable_medians), min(reliable_medians)):
        return None
    slowest_first = sorted(medians, key=lambda peer: -medians[peer])
    texts = [f'{peer} in {words.duration(medians[peer])}' for peer in slowest_first]
    texts += sorted(row.peers.keys() - medians.keys())
    return Measure(words.join_limited(texts, limit=4), 'brokers')


def describe_events(row: Row, events: list[Event], activity: Rhythm) -> Iterator[Measure]:
    """Yield all measures but those of peers and shapes.

    `events` is the row's sample, and `activity` has all requests of its API.
    """
    yield from describe_errors(row)
    yield from describe_durations(row, events)
    for note, count in row.notes.most_common():
        yield Measure(shares.marked(note, count, row.count))
    yield from describe_rhythm(row, events, activity)
    yield from describe_transfers(row)
    if row.throttle.count:
        yield Measure(f'throttled for up to {words.duration(row.throttle.value)}')
    if row.record_bytes:
        yield from describe_records(row, events)
    if row.total_bytes - row.record_bytes >= max(LARGE_ROW, LARGE_EXCHANGE * row.count):
        yield Measure(f'{words.size(row.total_bytes)} in all', 'bytes')
    if len(events) < row.count and (row.record_bytes or row.median_ms() is not None):
        yield Measure('medians and trends from a sample')


def describe_errors(row: Row) -> Iterator[Measure]:
    """Say where each error occurred. A single error is not named, because the row's label does that."""
    for error in sorted(row.error_places):
        where = shares.places(row.error_places[error], row.count)
        if not where:
            continue
        if row.has_several_errors:
            yield Measure(f'{error} for {where}')
        else:
            yield Measure(f'for {where}')


def describe_durations(row: Row, events: list[Event]) -> Iterator[Measure]:
    if row.median_ms() is not None:
        usual = usual_of([event.ms for event in events])
        if row.slowest.value > max(FACTOR * usual, row.long_poll) + SLOWEST_MS:
            yield Measure(f'slowest {words.duration(row.slowest.value)} at {row.slowest.time:.1f}', 'slowest')
    if row.lifetimes.count:
        yield Measure(shares.marked(f'open for {row.lifetimes}', row.lifetimes.count, row.count))
    if row.waits.count:
        yield Measure(shares.marked(f'none captured within {row.waits}', row.waits.count, row.count))

    commonest_first = sorted(row.idle, key=lambda api: -row.idle[api].count)
    limit = 2 if row.is_failure else 1
    for api in commonest_first[:limit]:
        idle = row.idle[api]
        yield Measure(shares.marked(f'{idle} after {api}', idle.count, row.count))


def describe_rhythm(row: Row, events: list[Event], activity: Rhythm) -> Iterator[Measure]:
    times = [event.time for event in events]
    timing = row.rhythm.describe(times, row.count, row.first, row.last, activity)
    if timing.frequency:
        yield Measure(timing.frequency)
    if timing.pauses:
        yield Measure(timing.pauses, 'pause' if row.is_steady else '')
    if row.is_steady:
        trends = ', '.join(describe_trends(row, events, timing.has_gap))
        if trends:
            yield Measure(f'trend {trends}', 'trend')


def describe_trends(row: Row, events: list[Event], has_gap: bool) -> Iterator[str]:
    """Compare the rate, the records and the response time in the first and the last third of the row's time."""
    third = (row.last - row.first) / 3
    early = [event for event in events if event.time <= row.first + third]
    late = [event for event in events if event.time >= row.last - third]
    if third < LONG or not early or not late or max(len(early), len(late)) < MIN_TREND_EVENTS:
        return

    if not has_gap:  # A gap would look like a lower rate.
        scale = row.count / len(events)
        early_rate = scale * len(early) / third
        late_rate = scale * len(late) / third
        yield from describe_trend(early_rate, late_rate, 'a second', damping=0)

    early_records = median(event.records for event in early)
    late_records = median(event.records for event in late)
    yield from describe_trend(early_records, late_records, 'records (median)', damping=0.2)

    early_ms = known_median([event.ms for event in early])
    late_ms = known_median([event.ms for event in late])
    if early_ms is not None and late_ms is not None:
        yield from describe_trend(early_ms, late_ms, 'ms (median)', damping=50)


def describe_trend(before: float, after: float, unit: str, damping: float) -> Iterator[str]:
    """Yield a text if the values differ notably. `damping` is added to both, so that tiny values make no trend."""
    if max(before, after) + damping >= FACTOR * (min(before, after) + damping):
        yield f'{words.rounded(before)} → {words.rounded(after)} {unit}'


def describe_transfers(row: Row) -> Iterator[Measure]:
    verb = 'took up to' if row.count > 1 else 'took'
    for phase, longest in row.transfers.items():
        if phase in row.slow_transfers:
            yield Measure(f'{phase} {verb} {words.duration(longest)}', phase)


def describe_records(row: Row, events: list[Event]) -> Iterator[Measure]:
    text = counted(row.records, 'record')
    if row.is_damaged:
        text = f'at least {text}'
    if row.batches:
        noun = 'batches' if row.batches > 1 else 'batch'
        text += f' in {row.batches:,} {noun}'
    text += f', {words.size(row.record_bytes)}'
    usual_size = usual_of([event.size for event in events])
    if row.largest.value > LARGEST_FACTOR * usual_size + LARGEST_BYTES:
        text += f' (largest {words.size(row.largest.value)} at {row.largest.time:.1f})'

    unusual = ''
    ages = [event.age for event in events]
    age = known_median(ages)
    if age is not None:
        text += f', {describe_age(age, usual_of(ages), row.oldest.value)}'
        if abs(age) > UNUSUAL_AGE_MS:
            unusual = 'age'
    yield Measure(text, unusual)

    if len(row.topic_records) > 1:
        counts = [f'{count:,} in {words.safe(topic)}' for topic, count in row.topic_records.most_common()]
        yield Measure(words.join_limited(counts, limit=6))


def describe_age(median_ms: float, usual_ms: float, extreme_ms: float) -> str:
    """Describe the ages of records. `extreme_ms` is the one that is furthest from zero."""
    if median_ms < -AHEAD_MS:
        return f'dated {words.duration(-median_ms)} ahead'
    text = f'age {words.duration(median_ms)}'
    if abs(extreme_ms) <= OLDEST_FACTOR * abs(usual_ms) + OLDEST_MS:
        return text
    if extreme_ms < 0:
        return f'{text} (some dated {words.duration(-extreme_ms)} ahead)'
    return f'{text} (up to {words.duration(extreme_ms)})'


def describe_shapes(row: Row) -> Iterator[Measure]:
    """Yield the usual shape, transaction markers and aborted records, and then the rarest shapes.

    The shape of a record is the format of its key and value, such as `key text, value JSON`.
    """
    shapes = row.shapes
    data_shapes = [name for name, shape in shapes.items() if shape.is_data and name != OTHER_SHAPE]
    known = sum(shapes[name].count for name in [*data_shapes, ABORTED_SHAPE] if name in shapes)
    # The records that could not be read, and those beyond the limit of shapes, may have any shape.
    bound = 'at least ' if known < row.records or OTHER_SHAPE in shapes or row.is_damaged else ''

    rarest_first = sorted(data_shapes, key=lambda name: (shapes[name].count, name))
    if rarest_first:
        usual = rarest_first.pop()
        text = words.safe(usual)
        if rarest_first or bound:
            text = f'{bound}{counted(shapes[usual].count, "record")} with {text}'
        yield Measure(text)
    for name in sorted(shapes):
        if name == ABORTED_SHAPE:  # The capture need not show how each transaction has ended.
            yield Measure(f'at least {counted(shapes[name].count, name)}')
        elif not shapes[name].is_data:
            yield Measure(bound + counted(shapes[name].count, name))
    for name in rarest_first[:MAX_RARE_SHAPES]:
        yield Measure(bound + describe_rare_shape(name, shapes[name]), 'shape')
    if others := rarest_first[MAX_RARE_SHAPES:]:
        count = sum(shapes[name].count for name in others)
        yield Measure(f'{bound}{counted(count, "record")} with other shapes', 'shape')


def describe_rare_shape(name: str, shape: Shape) -> str:
    _, topic, partition = shape.place
    where = f'{words.safe(topic)}-{partition}'
    if shape.offset is not None:
        where += f'@{shape.offset}'
    if shape.count > 1:
        where = f'first {where}'
    records = counted(shape.count, 'record')
    return f'{records} with {words.safe(name)}: {where} at {shape.time:.1f}'
