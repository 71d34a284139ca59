"""Checks each sentence of a story's row against the row's events. A sentence without a pattern here is a fault.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import itertools
import re
import statistics

from story_facts import batches_in, delivered, errors_in, nanoseconds, records_in
from story_values import is_same_topic, is_time, places_in

UNITS = {'ms': 1, 's': 1e3, 'min': 6e4, 'h': 36e5, 'd': 864e5, 'B': 1, 'kB': 1e3, 'MB': 1e6, 'GB': 1e9}
PARTS = {
    'AMOUNT': rf'(-?[\d.]+ (?:{"|".join(UNITS)}))',
    'COUNT': r'([\d,]+)',
    'TIME': r'(\d+\.\d)',
    'SHARE': r'(?: \(×(\d+)\))?',
    'MORE': r'(?: and (?:at least )?(\d+) more)?',
    'PEER': r'(?:\d+\.\d+\.[\d.:]+|\[?[\da-f]*:[\da-f:.\]]+)',
}
SAMPLE = 2000  # Beyond this many events, the manual promises only approximate medians.
CHECKS = []


@dataclasses.dataclass
class Row:
    told: dict  # The row as the story has it.
    events: list  # Its events, by time.
    siblings: list  # The events of all rows of its API.
    probable: dict
    requests: list  # All exchanges of its API, including those without a row.

    @property
    def partitions(self):
        return [(event, one) for event in self.events for one in event.partitions]

    def is_share(self, text, count):
        return int(text or len(self.events)) == count

    def median_range(self, values):
        if len(self.events) <= SAMPLE or len(values) < 2:
            return [statistics.median(values)] * 2
        return statistics.quantiles(values, n=5)[1:3]


def sentence(pattern):
    def register(check):
        CHECKS.append((re.compile(re.sub('|'.join(PARTS), lambda word: PARTS[word[0]], pattern)), check))
        return check

    return register


def holds(row, text):
    """Return None if the sentence has no pattern."""
    for pattern, check in CHECKS:
        if match := pattern.fullmatch(text.removeprefix('at least ')):
            return bool(check(row, *match.groups()))
    return None


def number(text):
    return int((text or '0').replace(',', ''))


def amount(text):
    """Return milliseconds or bytes, and how much rounding may have changed them."""
    digits, unit = text.split()
    return float(digits) * UNITS[unit], UNITS[unit] * (0.05 if '.' in digits else 0.5) + (0 if 'B' in unit else 2)


def is_amount(text, low, high=None):
    value, slack = amount(text)
    return low - slack <= value <= (low if high is None else high) + slack


def intervals(times):
    return [1000 * (after - before) for before, after in itertools.pairwise(times)]


def gaps(row):
    """Return the milliseconds and the start of each time in which no request of the API is under way, longest first."""
    spans = sorted(
        (one.time - one.request.get('send_ms', 0) / 1000, one.time + (one.ms or 0) / 1000) for one in row.requests
    )
    ends = itertools.accumulate((end for _, end in spans), max)
    found = [(1000 * (start - end), end) for end, (start, _) in zip(ends, spans[1:], strict=False)]
    return sorted((gap for gap in found if row.events[0].time <= gap[1] < row.events[-1].time), reverse=True)


def pause_counts(row):
    """Return the numbers of pauses that rounding allows. A pause exceeds 5 s and three usual intervals."""
    if len(row.events) < 3:
        return [0]
    middle = statistics.median_low if len(row.events) <= SAMPLE else statistics.mean
    usual, slack = middle(intervals(one.time for one in row.events)), 2
    for text in row.told['measures']:
        if text.startswith('in bursts every '):
            usual, slack = amount(text.removeprefix('in bursts every '))
    low, high = (sum(gap > max(5000, 3 * usual) + 3 * error for gap, _ in gaps(row)) for error in (slack, -slack))
    return range(low, high + 1)


@sentence('(?:pause of|COUNT pauses over AMOUNT, the longest) AMOUNT at TIME')
def pauses(row, count, limit, length, time):
    found = gaps(row)
    if limit:
        value, slack = amount(limit)
        low, high = (sum(gap > value + error for gap, _ in found) for error in (slack, -slack))
        if not low <= number(count) <= high:
            return False
    is_longest = any(gap >= found[0][0] - 2 and is_amount(length, gap) and is_time(time, at) for gap, at in found)
    return is_longest and number(count or '1') in pause_counts(row)


@sentence('(in bursts )?every AMOUNT')
def period(row, is_bursty, text):
    value, slack = amount(text)
    times = [one.time for one in row.events]
    for least in sorted(set(intervals(times)), reverse=True) if is_bursty else [0]:
        found = intervals([times[0], *itertools.compress(times[1:], (gap >= least for gap in intervals(times)))])
        near = sum(abs(gap - value) <= value / 4 + slack for gap in found)
        if near >= max(3, 0.75 * len(found)) and is_amount(text, statistics.median_low(found)):
            return True
    return False


@sentence(r'([\d.]+) a second on average')
def rate(row, text):
    return abs(float(text) * (row.events[-1].time - row.events[0].time) / (len(row.events) - 1) - 1) < 0.06


@sentence('trend (.*)')
def trends(row, text):
    first, last = row.events[0].time, row.events[-1].time
    third, is_sampled = (last - first) / 3, len(row.events) > SAMPLE
    parts = [[one for one in row.events if abs(one.time - end) <= third + 1e-9] for end in (first, last)]
    ranges = {
        'a second': lambda part: [
            (len(part) + sign * (1 + is_sampled * len(row.events) / 30)) / third for sign in (-1, 1)
        ],
        'records (median)': lambda part: row.median_range([sum(map(delivered, one.partitions)) for one in part]),
        'ms (median)': lambda part: row.median_range([one.ms for one in part if one.ms is not None]),
    }
    for trend in text.split(', '):
        before, _, after, unit = trend.split(' ', 3)
        for value, (low, high) in zip((before, after), map(ranges[unit], parts), strict=True):
            if not 0.95 * low <= float(value) <= 1.05 * high:
                return False
    return True


@sentence('(PEER(?:, PEER)*)MORE')
def peers(row, names, more):
    named, found = set(names.split(', ')), {one.peer for one in row.events}
    return named <= found and len(named) + number(more) == len(found)


@sentence(r'COUNT addresses(?: on port (\d+))?')
def peer_count(row, count, port):
    found = {one.peer for one in row.events}
    return len(found) == number(count) and (not port or all(one.endswith(f':{port}') for one in found))


@sentence('(PEER in .*?)MORE')
def peer_times(row, text, more):
    told = dict(part.split(' in ') for part in text.split(', '))
    times = {peer: [one.ms for one in row.events if one.peer == peer and one.ms is not None] for peer in told}
    is_whole = len(told) + number(more) == len({one.peer for one in row.events})
    return is_whole and all(times[peer] and is_amount(told[peer], *row.median_range(times[peer])) for peer in told)


@sentence('slowest AMOUNT at TIME')
def slowest(row, length, time):
    event = max(row.events, key=lambda one: one.ms or 0)
    is_late = event.ms > (event.request.get('body') or {}).get('maxWaitMs', 0) + 100
    return (
        is_late
        and is_amount(length, event.ms)
        and any(one.ms == event.ms and is_time(time, one.time) for one in row.events)
    )


@sentence(r'(?:(open for|none captured within) )?AMOUNT(?: to AMOUNT)?(?: (after [\w ]+))?SHARE')
def span(row, before, low, high, after, share):
    found = [one.spans[before or after] for one in row.events if (before or after) in one.spans]
    return row.is_share(share, len(found)) and is_amount(low, min(found)) and is_amount(high or low, max(found))


@sentence('(sending|receiving|retransmissions) took (?:up to )?AMOUNT')
def transfer(row, kind, length):
    key = {'sending': 'send_ms', 'receiving': 'receive_ms'}.get(kind, 'retransmit_ms')
    return is_amount(length, max((one.request | one.response).get(key, 0) for one in row.events))


@sentence('medians and trends from a sample')
def sample(row):
    return len(row.events) > SAMPLE


@sentence('throttled for up to AMOUNT')
def throttle(row, length):
    return is_amount(length, max(one.response['body']['throttleTimeMs'] for one in row.events))


@sentence(r'(?:(no error|[A-Z_]+|-?\d+) )?for (.*)')
def places(row, error, text):
    counts = collections.Counter()
    for event in row.events:
        structs = event.response.get('structs', ())
        failed = {
            one[:2] for one in structs if (error in errors_in(one) if error and error.isupper() else errors_in(one))
        }
        asked = {one.topic for one in event.request['structs']} - {topic for topic, _ in failed}
        counts.update(failed if failed and error != 'no error' else {(topic, None) for topic in asked})
    for group in text.split(', '):
        where, low, high = re.fullmatch(r'(.*?)(?: \(×(\d+)(?: to ×(\d+))?\))?', group).groups()
        for name, partition in places_in(where):
            count = sum(
                n for at, n in counts.items() if at[1] == partition and is_same_topic(name, at[0], row.probable)
            )
            if not count and partition is None:  # It is a group, a resource or another label.
                label = name.partition('…')[0]
                count = sum(
                    label in str([e.request.get('body'), e.response.get('body')]) or '#' in name for e in row.events
                )
                count = min(count, int(high or low or count))
            if not int(low or len(row.events)) <= count <= int(high or low or len(row.events)):
                return False
    return True


def record_bytes(event):
    """Return bounds, because a batch that the broker has cut off does not say how much of it was sent."""
    batches = [batch for one in event.partitions for batch in batches_in(one)]
    sizes = [(12 + one.get('batchLength', one.get('messageSize', 1e9)), one.get('partial')) for one in batches]
    if 'legacy' in event.carrier or 'malformed' in event.carrier:
        return 0, 1e9
    return sum(size for size, is_cut in sizes if not is_cut), sum(size for size, _ in sizes)


def ages(row):
    for event in row.events:
        found = [one for struct in event.partitions for one in records_in(struct) if 'control' not in one]
        if stamps := [one['timestamp'] for one in found if one.get('timestamp') not in (None, -1)]:
            yield nanoseconds(event.carrier) // 10**6 - min(stamps)


@sentence(
    r'COUNT records?(?: in COUNT batch(?:es)?)?, AMOUNT(?: \(largest AMOUNT at TIME\))?'
    r'(?:, age AMOUNT|, dated AMOUNT ahead)?(?: \(up to AMOUNT\)| \(some dated AMOUNT ahead\))?'
)
def records(row, *groups):
    count, batch_count, size, largest, time, age, ahead, oldest, newest = groups
    if newest:
        oldest = f'-{newest}'
    sizes, age = list(map(record_bytes, row.events)), age or ahead and f'-{ahead}'
    batches = sum(
        not batch.get('partial')
        and not any('control' in record for record in batch.get('records') or ())
        and 'legacy' not in event.carrier
        and (index == 0 or batch.get('magic') == 2 or batch.get('compression', 'NONE') != 'NONE')
        for event, one in row.partitions
        for index, batch in enumerate(batches_in(one))
    )
    top = [bounds for bounds, one in zip(sizes, row.events, strict=True) if time and is_time(time, one.time)]
    return (
        (number(count), number(batch_count)) == (row.told['records'], batches)
        and is_amount(size, *map(sum, zip(*sizes, strict=True)))
        and (not largest or any(is_amount(largest, max(sizes)[0], high) for _, high in top))
        and (not age or is_amount(age, *row.median_range(list(ages(row)))))
        and (not oldest or is_amount(oldest, max(ages(row), key=abs)))
    )


@sentence('AMOUNT in all')
def total_size(row, size):
    """The lines of `messages` have no size, so only the records give a bound."""
    return is_amount(size, row.told['total_bytes']) and row.told['total_bytes'] > sum(
        record_bytes(one)[0] for one in row.events
    )


@sentence(r'([\d,]+ in \S+(?:, [\d,]+ in \S+)+)MORE')
def records_by_topic(row, text, more):
    told, counts = [part.split(' in ') for part in text.split(', ')], collections.Counter()
    for _, one in row.partitions:
        counts[f'{row.probable[one.topic]}?' if one.topic in row.probable else one.topic] += delivered(one)
    return len(told) + number(more) == len(counts) and all(counts[topic] == number(count) for count, topic in told)


@sentence(r'COUNT (\w+) markers?')
def markers(row, count, kind):
    return number(count) == sum(
        one.get('control') == kind for _, struct in row.partitions for one in records_in(struct)
    )


@sentence('COUNT aborted records?')
def aborted(row, count):
    """The response lists some aborted transactions. The capture may have shown others."""
    listed = possible = 0
    for _, struct in row.partitions:
        starts = [(one['producerId'], one['firstOffset']) for one in struct.fields.get('abortedTransactions') or ()]
        for batch in (one for one in batches_in(struct) if one.get('attributes', 0) & 16 and not one.get('partial')):
            begun = [one for one in starts if one[0] == batch['producerId'] and one[1] <= batch['baseOffset']]
            if batch['attributes'] & 32:
                starts = [one for one in starts if one not in begun]
            else:
                listed, possible = listed + batch['recordsCount'] * bool(begun), possible + batch['recordsCount']
    return listed <= number(count) <= possible


def may_have_shape(record, shape):
    kinds = re.match(r'key (\w+).*?, value (\w+)', shape).groups()
    for part, kind in zip(('key', 'value'), kinds, strict=True):
        if (record.get(part) is None) != (kind == 'null') and f'{part}_format' not in record:
            return False
    return bool(record.get('headers')) == (', header' in shape)


@sentence(r'COUNT records? with (key .*): (?:first )?(\S+)-(\d+)(?:@(\d+))? at TIME')
def rare_shape(row, count, shape, *first):
    topic, partition, offset, time = first
    found = [(e, at, one) for e, at in row.partitions for one in records_in(at) if may_have_shape(one, shape)]
    return number(count) <= len(found) and any(
        is_time(time, event.carrier['at'])
        and is_same_topic(topic, at.topic, row.probable)
        and at.partition == int(partition)
        and offset in (None, str(record.get('offset')))
        for event, at, record in found
    )


@sentence('(?:COUNT records? with )?(key .*, value .*)')
def usual_shape(row, count, shape):
    found = sum(may_have_shape(one, shape) for _, struct in row.partitions for one in records_in(struct))
    return number(count or '1') <= found


@sentence('COUNT records? with other shapes')
def other_shapes(row, count):
    return number(count) < sum(len(records_in(one)) for _, one in row.partitions)


def positions(row):
    """Yield each place and time with a fetch offset, an offset after received records, or a high watermark."""
    for event in sorted(row.siblings, key=lambda one: one.response.get('frame', 1e9)):
        for one in event.request['structs'] + event.response.get('structs', []):
            for name in {'fetchOffset', 'highWatermark'} & one.fields.keys() if not errors_in(one) else ():
                yield one[:2], event, name, one.fields[name]
            for last in [batch for batch in batches_in(one) if not batch.get('partial')][-1:]:
                yield (
                    one[:2],
                    event,
                    'received',
                    last.get('baseOffset', last.get('offset', 0)) + last.get('lastOffsetDelta', 0) + 1,
                )


@sentence('skips past what it received: (.*?)MORE')
def skips(row, text, more):
    received, found = {}, []
    for place, event, name, offset in positions(row):
        if name == 'received':
            received[place] = max(received.get(place, 0), offset)
        elif name == 'fetchOffset' and offset > received.get(place, offset):
            found.append((place[0], f'{place[1]}] {received[place]}→{offset}', event.time))
    told = [re.fullmatch(r'(.*)\[(.*) at (.*)', part).groups() for part in text.split(', ')]
    return len(told) + number(more) <= len(found) and all(
        any(is_same_topic(topic, one[0], row.probable) and jump == one[1] and is_time(time, one[2]) for one in found)
        for topic, jump, time in told
    )


@sentence('COUNT offsets behind the high watermark at the last response for .*')
def lag(row, count):
    ends, reached = {}, {}
    for place, event, name, offset in positions(row):
        if event.response and not event.note and event.request['api_version'] == row.told['api_version']:
            (ends if name == 'highWatermark' else reached)[place] = offset
    return number(count) == sum(max(end - reached.get(place, end), 0) for place, end in ends.items())


@sentence('not idempotentSHARE')
def not_idempotent(row, share):
    return row.is_share(
        share, sum(any(batches_in(one)[0].get('producerId', -1) < 0 for one in e.partitions) for e in row.events)
    )


@sentence('(?!.* changes$)([a-z ]+)SHARE')
def note(row, text, share):
    return row.is_share(share, sum(one.note == text for one in row.events))
