"""Checks what a story says of the values of fields, such as `fetchOffset: orders[0]=0→20 (still since 9.0)`.

A history of integers is compared with the series of its field and partition. Of any other value, such as a host or an
assignment, each number must occur in a struct that has the field.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import collections
import itertools
import json
import re

from story_facts import batches_in, errors_in

Sample = collections.namedtuple('Sample', 'time value source')
INTEGER = r'(-?\d+)'
NOTE = re.compile(r' \((?:all )?((?:back|highest|still since|from|until) [^()]*|\d+ changes)\)')
OFFSET_KINDS = {
    -1: 'latest',
    -2: 'earliest',
    -3: 'max timestamp',
    -4: 'earliest local',
    -5: 'latest tiered',
    -6: 'earliest pending upload',
}
ON_THE_WIRE = {
    'assignment': ('assignedPartitions', 'topicPartitions', 'assignment'),
    'subscription': ('topics',),
    'A': ('addresses',),
    'AAAA': ('addresses',),
}


def is_time(text, seconds):
    return abs(float(text) - seconds) <= 0.053


def places_in(text, topic=''):
    """Yield the topics and partitions of `orders[0,2..9] refunds`. `topic` is for a list that begins with `[`."""
    for name, numbers in re.findall(r'(?=\S)([^\s\[]*)(?:\[(.*?)\])?', re.sub(r' and \d+ more$', '', text)):
        if not numbers:
            yield name, None
        for low, high in re.findall(r'(-?\d+)(?:\.\.(\d+))?', numbers.partition('…')[0]):
            yield from ((name or topic, number) for number in range(int(low), int(high or low) + 1))


def is_same_topic(shown, topic, probable):
    start, is_cut, _ = shown.partition('…')
    return shown in (topic, f'{probable.get(topic)}?') or bool(is_cut) and topic.startswith(start)


class Values:
    """The fields of the requests or of the responses of some events, in the order in which the exchanges ended."""

    def __init__(self, events, side, probable):
        self._probable, self._by_name = probable, collections.defaultdict(list)
        for event in sorted(events, key=lambda one: one.response.get('frame', 1e9 + one.request['frame'])):
            message = getattr(event, side)
            for struct in message.get('structs', ()):
                fields = struct.fields | (batches_in(struct)[0] if side == 'request' and batches_in(struct) else {})
                for name in fields:
                    self._by_name[name].append((event, message['at'], struct, fields))

    def series(self, name):
        """Return the samples by topic and partition."""
        found, kind = collections.defaultdict(list), re.fullmatch(r'((?:earliest|latest|timed|max)[a-z ]*)Offset', name)
        for event, time, struct, fields in self._by_name['offset' if kind else name]:
            value = fields['offset' if kind else name]
            if kind and kind[1] not in offsets_asked(event, struct) or errors_in(struct) and name != 'leaderId':
                continue
            if isinstance(value, list):
                value = len(value) if name == 'members' else value[0] if len(value) == 1 else str(value)
            source = (
                event.request.get('stream'),
                name == 'baseSequence' and (fields['producerId'], fields['producerEpoch']),
            )
            if value is not None and not (value == -1 and name in ('rebalanceTimeoutMs', 'baseSequence')):
                found[struct.topic, struct.partition].append(Sample(time, value, source))
        return found

    def at(self, series, topic, partition):
        return [
            sample
            for place, samples in series.items()
            if partition == place[1] and is_same_topic(topic, place[0], self._probable)
            for sample in samples
        ]

    def has_numbers(self, name, text, time=None):
        names = ('name',) if name.startswith('config ') else ON_THE_WIRE.get(name, (name,))
        found = [one for key in names for one in self._by_name[key]]
        found = [one for one in found if not time or time(one[1]) or time(one[0].time)]
        text = re.sub(r'\S*…| \(\d+ in all\)| and \d+ more|#\d+|SHA_\d+|\S+\?', ' ', text)
        lacking = set(re.findall(r'\d+', text))
        for event, _, struct, fields in found:
            if not lacking:
                break
            if ' bytes' in text and isinstance(fields.get(name), str):
                lacking.discard(str(len(base64.b64decode(fields[name]))))
            context = [fields, struct[:2], event.request.get('topics'), event.response.get('topics')]
            lacking -= set(re.findall(r'\d+', json.dumps(context, ensure_ascii=False)))
            for other in event.request['structs'] + event.response.get('structs', []) if lacking else []:
                labels = [other.topic, *(value for value in other.fields.values() if isinstance(value, str))]
                lacking -= set(re.findall(r'\d+', ' '.join(labels)))
        return bool(found) and not lacking

    def holds(self, text):
        """Return whether a field's text is true of these values."""
        if match := re.fullmatch(r'(\w+) changes ×(\d+)', text):
            return int(match[2]) == sum(len(steps(one)) for one in self.series(match[1]).values())
        if match := re.fullmatch(r'((\w+)=.*) \(×(\d+)\)', text):
            names = ON_THE_WIRE.get(match[2], [match[2]])
            return int(match[3]) <= sum(len(self._by_name[name]) for name in names) and self.holds(match[1])
        if not (match := re.fullmatch(r'((?:[a-z]+ )*[\w.-]+)(=|: )(.*)', text)):
            return False
        name, separator, rest = match.groups()
        series = self.series(name)
        if match := re.fullmatch(r'(\d+) of (\d+) partitions move(?:, by ([-\d,]+) in all)?(?:, with (.*))?', rest):
            moved = [one[-1].value - one[0].value for one in series.values() if steps(one)]
            is_counted = (len(moved), len(series)) == (int(match[1]), int(match[2]))
            is_total = is_counted and match[3] in (None, f'{sum(moved):,}')
            return is_total and (not match[4] or self._hold_groups(name, series, match[4]))
        if separator == ': ':
            return self._hold_groups(name, series, rest)
        everywhere = series.get(('', None)) or sorted(itertools.chain(*series.values()), key=lambda one: one.time)
        return self._holds_history(name, everywhere, rest, is_exact=len(series) == 1 or rest.isdigit())

    def _hold_groups(self, name, series, text):
        text, _, shared = text.partition(' (all ')
        text, more = re.fullmatch(r'(.*?)(?: and (\d+) more)?', text).groups()
        topic = ''
        for group in re.split(r', (?![^(]*\))', text):
            where, _, history = group.partition('=') if '=' in group else ('', '', group)
            history += f' ({shared}' * bool(shared)
            places = list(places_in(where, topic))
            partitions = [place for place in places if place[1] is not None]
            topic = places[-1][0] if places else ''
            found = [self.at(series, *place) for place in partitions] or [list(itertools.chain(*series.values()))]
            if not all(self._holds_history(name, one, history, bool(places) and places == partitions) for one in found):
                return False
        return not more or int(more) <= sum(map(len, series.values())) or not series

    def _holds_history(self, name, samples, text, is_exact):
        """Unless `is_exact`, the samples may be those of several groups or nodes, and need only have the values."""
        notes = [note for found in NOTE.findall(text) for note in re.split(r', (?!first)', found)]
        text, values = NOTE.sub('', text), [one.value for one in samples]
        match = re.fullmatch(f'{INTEGER}( at first|→|\\.\\.|){INTEGER}?', text)
        if not match or not values or not all(type(value) is int for value in values):
            times = [note.rpartition(' ')[2] for note in notes if not note.endswith('changes')]
            is_dated = all(self.has_numbers(name, '', lambda at, time=time: is_time(time, at)) for time in times)
            is_counted = not samples or all(int(n.split()[0]) < len(samples) for n in notes if n.endswith('changes'))
            return is_dated and is_counted and self.has_numbers(name, text) and not (match and is_exact and not values)
        first, last = int(match[1]), int(match[3] or match[1])
        ends = {'→': (values[0], values[-1]), ' at first': (values[0],) * 2}.get(match[2], (min(values), max(values)))
        is_exact = is_exact and not has_crossed(samples)
        is_true = ends == (first, last) if is_exact else {first, last} <= set(values)
        return is_true and all(holds_note(note, samples, is_exact) for note in notes)


def offsets_asked(event, struct):
    asked = (one.fields.get('timestamp') for one in event.request['structs'] if one[:2] == struct[:2])
    return {OFFSET_KINDS.get(one, 'timed') for one in asked}


def steps(samples):
    return [(old, new) for old, new in itertools.pairwise(samples) if old.value != new.value]


def has_crossed(samples):
    """Return whether a value falls from one connection or producer to the next, which leaves their order open."""
    return any(new.value < old.value and new.source != old.source for old, new in steps(samples))


def holds_note(note, samples, is_exact):
    if match := re.fullmatch(f'back (?:×(\\d+), first )?{INTEGER}→{INTEGER} at (\\S+)', note):
        count, old, new = (int(number or 1) for number in match.groups()[:3])
        backs = [pair for pair in steps(samples) if pair[1].value < pair[0].value]
        before, after = zip(*backs[:1], strict=True) if is_exact and backs else (samples, samples)
        is_there = any(one.value == new and is_time(match[4], one.time) for one in after)
        return is_there and any(one.value == old for one in before) and (count == len(backs) or not is_exact)
    word, _, number = note.rpartition(' ')
    if word == 'highest':
        values = [one.value for one in samples]
        return int(number) in ([max(values)] if is_exact else values)
    meant = {'from': samples[:1], 'until': samples[-1:], 'still since': [new for _, new in steps(samples)[-1:]]}
    return word in meant and any(is_time(number, one.time) for one in (meant[word] if is_exact else samples))
