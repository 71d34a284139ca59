"""Holds the JSON lines of `kafkashark story` and `kafkashark clients` to the facts of story_facts.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import functools
import re

import story_sentences
from story_facts import HOST, delivered, has_failed, partitions_in, records_in
from story_sentences import Row, number
from story_values import Values, is_time

SLACK = 0.003  # seconds: the story cuts times to milliseconds
SUCCESS = re.compile(r'\w+( v\d+)?( empty| throttled)?')
OTHER_ROWS = re.compile(r'values also from (.*?)(?: and \d+ more)?')
ABRIDGED = re.compile(r'and \d+ more')  # It counts texts of the story, and nothing in the capture.


def differences(told, slack=0, **expected):
    for key, value in expected.items():
        if abs(told[key] - value) > slack:
            yield f'{key} is {value}, not {told[key]}'


def owner_of(line):
    return HOST if line['type'] == 'host' else line['client_id'], line['client']


def list_faults(facts, lines):
    """Yield what is false in the list of clients."""
    for line in lines:
        owner = owner_of(line)
        if owner[0] is HOST:
            failed = sum(len(facts.rows[owner].get(f'connect {how}', ())) for how in ('refused', 'no response'))
            ends = [(one['reply'] + one['close'] + [{}])[0] for one in facts.connections[owner] if one['client_hello']]
            rejected = sum(one.get('by') == 'broker' or one.get('protocol') == 'TLS alert' for one in ends)
            faults = list(differences(line, failed_connections=failed, failed_tls=rejected))
        else:
            events = [one for one in facts.exchanges[owner] if one.request['api_key'] is not None]
            times = [one.time for one in events] + [
                e['at'] for one in facts.connections[owner] for e in one['api_versions']
            ]
            errors = sum(map(has_failed, events))
            faults = list(differences(line, requests=len(times), errors=errors))
            faults += differences(line, SLACK, first=min(times, default=-1), last=max(times, default=-1))
        yield from (f'list: {line["client_id"]} at {line["client"]}: {fault}' for fault in faults)
    for owner in {owner for owner, found in facts.connections.items() if found} - set(map(owner_of, lines)):
        if owner[0] is not HOST:
            yield f'list: {owner} is missing'


def sum_over_groups(rows):
    """Return one row for each topic and direction of a client, because a Fetch does not name its group."""
    sums = {}
    for row in rows:
        total = sums.setdefault((row['topic'], row['direction']), row | {'records': 0, 'markers': 0})
        total['records'] += row['records']
        total['markers'] += row['markers']
        total['partial'] |= row['partial']
    return sums.values()


def table_faults(facts, lines):
    """Yield the false counts of `kafkashark clients`."""
    by_owner = collections.defaultdict(list)
    for line in lines:
        if line['client_id']:
            by_owner[owner_of(line)].append(line)
        elif (
            line['connections']
            > sum(
                bool(one['accept'] or not one['connect'])
                for name in (HOST, None, '')
                for one in facts.connections[name, line['client']]
            )
            and not line['total_bytes']
        ):
            yield f'clients: {line["client"]} has fewer than {line["connections"]} connections'
    for owner, rows in by_owner.items():
        events = [one for one in facts.exchanges[owner] if one.request['api_key'] is not None]
        connections = sum(bool(one['request']) for one in facts.connections[owner])
        faults = list(differences(rows[0], requests=len(events), connections=connections))
        events += facts.left_out[owner].get('without a captured request', [])
        for row in (row for row in sum_over_groups(rows) if row['topic'] and not row['partial']):
            messages = [one.request if row['direction'] == 'produced' else one.response for one in events]
            found = [
                one
                for message in messages
                for one in partitions_in(message)
                if one.topic in (row['topic'], row['topic_id'])
            ]
            markers = sum('control' in record for one in found for record in records_in(one))
            faults += differences(row, records=sum(map(delivered, found)), markers=markers)
        yield from (f'clients: {owner[0]}: {fault}' for fault in faults)


class Audit:
    """Checks one story."""

    def __init__(self, facts, story):
        self._facts, self._story, self._owner = facts, story, owner_of(story)
        self._rows, self._left_out = dict(facts.rows[self._owner]), dict(facts.left_out[self._owner])
        self._values = functools.cache(self._collect_values)
        for label in self._rows.keys() - {row['label'] for row in story['rows']}:
            if re.fullmatch(r'ApiVersions v\d+', label):
                self._left_out.setdefault('successful ApiVersions', []).extend(self._rows.pop(label))

    def _labels(self, start):
        return tuple(label for label in self._rows if f'{label} '.startswith(f'{start} '))

    def _collect_values(self, labels, side):
        return Values([one for label in labels for one in self._rows[label]], side, self._story['probable_topics'])

    def _holds_field(self, label, text, is_shared=True):
        """If `is_shared`, the row may have the values of the API's successful requests, and of all its responses."""
        text = text.removeprefix('returned ')
        siblings = self._labels(re.match(r'\w+( v\d+)?', label)[0])
        if match := OTHER_ROWS.fullmatch(text):
            return set(match[1].split(', ')) <= set(siblings) - {label}
        scopes = [((label,), 'request'), ((label,), 'response')]
        if is_shared:
            whole = tuple(one for one in siblings if not re.search(' (leave|incomplete|malformed)', one))
            successes = tuple(filter(SUCCESS.fullmatch, siblings))
            scopes += [(successes, 'request'), (whole, 'response'), (successes, 'response')]
        return not re.search(r'\d', text) or any(self._values(*scope).holds(text) for scope in scopes)

    def _row_faults(self, told):
        events = sorted(self._rows.get(told['label'], []), key=lambda one: one.time)
        if len(events) != told['count']:
            yield f'count is {len(events)}, not {told["count"]}'
            return
        siblings = [one for label in self._labels(told['api']) for one in self._rows[label]]
        requests = [one for one in self._facts.exchanges[self._owner] if one.request['api'] == told['api']]
        row = Row(told, events, siblings, self._story['probable_topics'], requests)
        yield from differences(told, SLACK, first=events[0].time, last=events[-1].time)
        yield from differences(
            told,
            records=sum(delivered(one) for _, one in row.partitions),
            responses=sum('direction' in one.response for one in events),
        )
        for cell in range(1, len(told['strip']) + 1):
            edge = cell * self._facts.seconds / len(told['strip'])
            low, high = (sum(one.time < edge + error for one in events) for error in (-SLACK, SLACK))
            if not low <= sum(told['strip'][:cell]) <= high:
                yield f'cell {cell} of the strip is false'
                break
        if told['median_ms'] is not None:
            low, high = row.median_range([one.ms for one in events if one.ms is not None] or [-1])
            yield from differences(told, (high - low) / 2 + 0.001, median_ms=(low + high) / 2)
        if 0 not in story_sentences.pause_counts(row) and not any(
            re.match(r'pause of|\d+ pauses', text) for text in told['measures']
        ):
            yield 'a pause is not marked'
        is_shared = any(map(OTHER_ROWS.fullmatch, told['fields']))
        for text in told['measures'] + told['fields']:
            verdict = story_sentences.holds(row, text)
            if verdict is None:
                verdict = ABRIDGED.fullmatch(text) or self._holds_field(told['label'], text, is_shared)
            if not verdict:
                yield f'false or unknown: {text}'

    def _change_faults(self, told):
        """A row has the changes of one second, unless it is the last one."""
        labels = tuple(label for label, found in self._rows.items() if found[0].request)
        sides = [self._values(self._labels(told['api']) or labels, side) for side in ('request', 'response')]

        def is_then(time):
            return told['first'] - SLACK <= time <= told['last'] + 1

        for text in (text for text in told['measures'] if not ABRIDGED.fullmatch(text)):
            before, _, new = text.partition(' → ')
            readings = [(word[1], before[word.end() :]) for word in re.finditer(r'((?:config )?\S+) ', before)]
            if not any(
                one.has_numbers(name, old) and one.has_numbers(name, new, is_then)
                for one in sides
                for name, old in readings
            ):
                yield f'false or unknown: {text}'

    def _holds_omission(self, text):
        structs = [
            s
            for one in self._facts.exchanges[self._owner]
            for m in (one.request, one.response)
            for s in m.get('structs', ())
        ]
        if match := re.fullmatch(r'the names of ([\d,]+) topic IDs?, which --topic-names supplies', text):
            return number(match[1]) == len({one.fields.get('topicId') for one in structs} & set(self._story['topics']))
        if match := re.fullmatch(r'the metadata of ([\d,]+) other topics?', text):
            return number(match[1]) <= len({one.topic for one in structs} - {'', *self._story['topics']})
        if match := re.fullmatch(
            r'([\d,]+) (?:requests? |responses? )?(?:with (?:at least )?([\d,]+) records?, )?(.*)', text
        ):
            events = self._left_out.pop(match[3], [])
            records = sum(delivered(one) for event in events if not event.request for one in event.partitions)
            return (number(match[1]), number(match[2])) == (len(events), records)
        return not re.search(r'\d', text)

    def _holds_end(self, text):
        match = re.fullmatch(r'No request was captured after (\S+), and no close for ([\d,]+) connections?\.', text)
        connections = self._facts.connections[self._owner]
        last = max((line['at'] for one in connections for line in one['request'] + one['api_versions']), default=-1)
        return match and is_time(match[1], last) and number(match[2]) == sum(not one['close'] for one in connections)

    def _holds_setting(self, text):
        api, *fields = re.split(r' (?=[\w.]+=)', text)
        return all(any(self._holds_field(label, field) for label in self._labels(api)) for field in fields)

    def faults(self):
        story = self._story
        yield from differences(story, seconds=self._facts.seconds, requests=len(self._facts.exchanges[self._owner]))
        for row in story['rows']:
            yield from (
                f'{row["label"]}: {fault}'
                for fault in (self._change_faults if row['is_change'] else self._row_faults)(row)
            )
        for check, texts in (
            (self._holds_omission, story['left_out']),
            (self._holds_end, [story['end']]),
            (self._holds_setting, story['settings']),
        ):
            yield from (f'false or unknown: {text}' for text in texts if text and not check(text))
        for label in (self._rows | self._left_out).keys() - {row['label'] for row in story['rows']}:
            yield f'{label} is missing'


def faults(facts, told):
    """`told` has the JSON lines of the list of clients, of the stories, and of the table of `clients`."""
    of_stories = [f'{story["name"]}: {fault}' for story in told['stories'] for fault in Audit(facts, story).faults()]
    return [*list_faults(facts, told['list']), *of_stories, *table_faults(facts, told['table'])]
