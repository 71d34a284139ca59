"""Puts the counts, times and sizes of a row into words.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from collections.abc import Iterator
from statistics import median_low
from typing import NamedTuple

from kafkashark.base.program import counted

from . import shares, words
from .rhythm import LONG
from .rows import UNKNOWN, Event, Row, Shape, known_median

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


def describe_peers(row: Row, events: list[Event]) -> Measure:
    """Name or count the brokers or other servers of a row. `events` is the row's sample."""
    if comparison := compare_peers(row, events):
        return comparison
    count = len(row.peers)
    ports = {peer.rpartition(':')[2] for peer in row.peers}
    if row.api == 'connect' and not row.outcome and len(ports) == 1 and count > 2:
        return Measure(f'{count} brokers on port {ports.pop()}')
    if count == 1 or row.is_failure or row.api in ('connect', 'ApiVersions'):
        return Measure(words.join_limited(sorted(row.peers), limit=3))
    noun = 'brokers' if row.peers_are_brokers else 'servers'
    return Measure(f'{count} {noun}')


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
            medians[peer] = median_low(times)
            if len(times) >= MIN_RESPONSES:
                reliable_medians.append(medians[peer])
    if not reliable_medians or not is_much_slower(max(reliable_medians), min(reliable_medians)):
        return None
    slowest_first = sorted(medians, key=lambda peer: -medians[peer])
    texts = [f'{peer} in {words.duration(medians[peer])}' for peer in slowest_first]
    return Measure(words.join_limited(texts, limit=4), 'brokers')


def describe_events(row: Row, events: list[Event]) -> Iterator[Measure]:
    """Yield all measures but those of peers and shapes. `events` is the row's sample."""
    yield from describe_errors(row)
    yield from describe_durations(row)
    for note, count in row.notes.most_common():
        yield Measure(shares.marked(note, count, row.count))
    yield from describe_rhythm(row, events)
    yield from describe_transfers(row)
    if row.throttle.count:
        yield Measure(f'throttled for up to {words.duration(row.throttle.value)}')
    if row.record_bytes:
        yield from describe_records(row, events)
    if row.total_bytes - row.record_bytes >= max(LARGE_ROW, LARGE_EXCHANGE * row.count):
        yield Measure(f'{words.size(row.total_bytes)} in all', 'bytes')


def describe_errors(row: Row) -> Iterator[Measure]:
    """Say where each error occurred. A single error is not named, because the row's label does that."""
    for error in sorted(row.error_places):
        where = shares.places(row.error_places[error], row.count)
        if not where:
            continue
        if len(row.error_places) == 1:
            yield Measure(f'for {where}')
        else:
            yield Measure(f'{error} for {where}')


def describe_durations(row: Row) -> Iterator[Measure]:
    usual = row.median_ms()
    if usual is not None and row.slowest.value > max(FACTOR * usual, row.long_poll) + SLOWEST_MS:
        yield Measure(f'slowest {words.duration(row.slowest.value)} at {row.slowest.time:.1f}', 'slowest')
    if row.lifetimes.count:
        yield Measure(shares.marked(f'open for {row.lifetimes}', row.lifetimes.count, row.count))
    if row.waits.count:
        yield Measure(shares.marked(f'none within {row.waits}', row.waits.count, row.count))

    commonest_first = sorted(row.idle, key=lambda api: -row.idle[api].count)
    limit = 2 if row.is_failure else 1
    for api in commonest_first[:limit]:
        idle = row.idle[api]
        yield Measure(shares.marked(f'{idle} after {api}', idle.count, row.count))


def describe_rhythm(row: Row, events: list[Event]) -> Iterator[Measure]:
    times = [event.time for event in events]
    timing = row.rhythm.describe(times, row.count, row.last - row.first)
    if timing.frequency:
        yield Measure(timing.frequency)
    if timing.pauses:
        yield Measure(timing.pauses, 'pause' if row.is_steady else '')
    if row.is_steady:
        trends = ', '.join(describe_trends(row, events, has_pause=bool(timing.pauses)))
        if trends:
            yield Measure(f'trend {trends}', 'trend')


def describe_trends(row: Row, events: list[Event], has_pause: bool) -> Iterator[str]:
    """Compare the rate, the records and the response time in the first and the last third of the row's time."""
    third = (row.last - row.first) / 3
    early = [event for event in events if event.time <= row.first + third]
    late = [event for event in events if event.time >= row.last - third]
    if third < LONG or not early or not late or max(len(early), len(late)) < MIN_TREND_EVENTS:
        return

    if not has_pause:  # A pause would look like a lower rate.
        scale = row.count / len(events)
        early_rate = scale * len(early) / third
        late_rate = scale * len(late) / third
        yield from describe_trend(early_rate, late_rate, 'a second', damping=0)

    early_records = median_low(event.records for event in early)
    late_records = median_low(event.records for event in late)
    yield from describe_trend(early_records, late_records, 'records each', damping=0.2)

    early_ms = median_low(max(event.ms, 0) for event in early)
    late_ms = median_low(max(event.ms, 0) for event in late)
    yield from describe_trend(early_ms, late_ms, 'ms', damping=50)


def describe_trend(before: float, after: float, unit: str, damping: float) -> Iterator[str]:
    """Yield a text if the values differ notably. `damping` is added to both, so that tiny values make no trend."""
    if max(before, after) + damping >= FACTOR * (min(before, after) + damping):
        yield f'{words.rounded(before)} → {words.rounded(after)} {unit}'


def describe_transfers(row: Row) -> Iterator[Measure]:
    transfers = {'sending': row.sending, 'receiving': row.receiving, 'retransmissions': row.retransmitting}
    for kind, times in transfers.items():
        if not times.count:
            continue
        longest = words.duration(times.value)
        text = f'{kind} took up to {longest}' if times.count > 1 else f'{kind} took {longest}'
        if row.count > 1:
            text += f' (×{times.count})'
        yield Measure(text, kind)


def describe_records(row: Row, events: list[Event]) -> Iterator[Measure]:
    text = counted(row.records, 'record')
    if row.batches:
        noun = 'batches' if row.batches > 1 else 'batch'
        text += f' in {row.batches:,} {noun}'
    text += f', {words.size(row.record_bytes)}'
    usual_size = median_low(event.size for event in events)
    if row.largest.value > LARGEST_FACTOR * usual_size + LARGEST_BYTES:
        text += f' (largest {words.size(row.largest.value)} at {row.largest.time:.1f})'

    unusual = ''
    age = known_median([event.age for event in events])
    if age is not None:
        text += f', {describe_age(age, row.oldest.value)}'
        if abs(age) > UNUSUAL_AGE_MS:
            unusual = 'age'
    yield Measure(text, unusual)

    if len(row.topic_records) > 1:
        counts = [f'{count:,} in {words.safe(topic)}' for topic, count in row.topic_records.most_common()]
        yield Measure(words.join_limited(counts, limit=6))


def describe_age(usual_ms: float, oldest_ms: float) -> str:
    if usual_ms < -AHEAD_MS:
        return f'dated {words.duration(-usual_ms)} ahead'
    text = f'age {words.duration(usual_ms)}'
    if abs(oldest_ms) > OLDEST_FACTOR * abs(usual_ms) + OLDEST_MS:
        text += f' (up to {words.duration(oldest_ms)})'
    return text


def describe_shapes(shapes: dict[str, Shape]) -> Iterator[Measure]:
    """Yield the usual shape, transaction markers and aborted records, and then the rarest shapes.

    The shape of a record is the format of its key and value, such as `key text, value JSON`.
    """
    data_shapes = [name for name, shape in shapes.items() if shape.is_data]
    rarest_first = sorted(data_shapes, key=lambda name: (shapes[name].count, name))
    if rarest_first:
        usual = rarest_first.pop()
        yield Measure(words.safe(usual))
    for name in sorted(shapes):
        if not shapes[name].is_data:
            yield Measure(counted(shapes[name].count, name))
    for name in rarest_first[:MAX_RARE_SHAPES]:
        yield describe_rare_shape(name, shapes[name])
    if others := rarest_first[MAX_RARE_SHAPES:]:
        count = sum(shapes[name].count for name in others)
        yield Measure(f'{counted(count, "record")} with other shapes', 'shape')


def describe_rare_shape(name: str, shape: Shape) -> Measure:
    _, topic, partition = shape.place
    where = f'{words.safe(topic)}-{partition}'
    if shape.offset is not None:
        where += f'@{shape.offset}'
    if shape.count > 1:
        where = f'first {where}'
    records = counted(shape.count, 'record')
    return Measure(f'{records} with {words.safe(name)}: {where} at {shape.time:.1f}', 'shape')
