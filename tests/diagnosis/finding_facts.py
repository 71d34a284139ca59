"""The lines of `kafkashark messages --connections`, arranged for the audit of one finding.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import collections
import datetime
import functools
import itertools
import math
import re

FRAME = re.compile(r'\b[Ff]rame (\d+)')
SPAN = re.compile(r'\b(?:[Ii]n|[Ww]ithin|over) (\d+(?:\.\d+)?) s\b')


def seconds_of(text):
    whole, fraction = text.rstrip('Z').split('.')
    return datetime.datetime.fromisoformat(whole + '+00:00').timestamp() + float('.' + fraction)


def rounds_to(text, low, high):
    """Is a printed number the rounding of a value between the two?"""
    slack = 0.5 / 10 ** len(text.partition('.')[2]) + 1e-5
    return low - slack <= float(text) <= high + slack


def structs(node):
    if isinstance(node, dict):
        yield node
        node = list(node.values())
    for child in node if isinstance(node, list) else []:
        if isinstance(child, (dict, list)):
            yield from structs(child)


def values(node, *keys):
    if isinstance(node, Line):
        return [value for key in keys for value in node.fields.get(key, [])]
    if isinstance(node, list):
        return [value for child in node for value in values(child, *keys)]
    return [struct[key] for struct in structs(node) for key in keys if struct.get(key) is not None]


class Line(dict):
    @functools.cached_property
    def fields(self):
        """The values at any depth, by key."""
        found = collections.defaultdict(list)
        for struct in structs(self):
            for key, value in struct.items():
                if value is not None:
                    found[key].append(value)
        return found


def label_of(line):
    return f'{line["client_id"]} ({line["client"]})' if line.get('client_id') else line.get('client')


class Capture:
    def __init__(self, lines):
        lines = [Line(line) for line in lines]
        self.values = functools.cache(lambda key: values(lines, key))
        self.lines = [line for line in lines if not line.get('second_leg')]
        self.last_frame = lines[-1]['frame']
        self.at = collections.defaultdict(list)  # by frame
        self.labels = collections.defaultdict(set)  # by stream: who has sent requests on it
        for line in lines:
            self.at[line['frame']].append(line)
            self.labels[line.get('stream')].add(label_of(line))
        self.frames = sorted(self.at)
        self.answered = {line.get('request_frame') for line in lines}
        self.start = seconds_of(lines[-1]['time']) - lines[-1]['ms'] / 1000 - 0.001

    def time_of(self, frame):
        """The earliest and latest time of a frame. One without a line lies between its neighbors."""
        after = bisect.bisect_left(self.frames, frame)
        latest = seconds_of(self.at[self.frames[after]][0]['time'])
        if self.frames[after] == frame:
            return latest, latest
        return (seconds_of(self.at[self.frames[after - 1]][0]['time']) if after else self.start), latest

    def between(self, first, last):
        """The shortest and longest time from one frame to another."""
        start, end = self.time_of(first), self.time_of(last)
        return end[0] - start[1], end[1] - start[0]


class View:
    """What the lines show of the subject of a finding, and of the frames that it cites."""

    def __init__(self, capture, finding, findings=()):
        self.capture, self.finding, self.findings = capture, finding, findings
        self.text = f'{finding["summary"]}. {finding.get("evidence", "")}'
        self.frames = sorted({*finding['frames'], *map(int, FRAME.findall(self.text))})
        self.cited = [line for frame in self.frames for line in capture.at[frame]]
        if not all(capture.at[frame] for frame in self.frames):  # the line of a cut message is at its connection's end
            self.cited += [line for line in capture.lines if 'incomplete' in line and self.is_own(line)]
        self.exchanges = self.cited + [request for line in self.cited for request in self.request_of(line)]

    def request_of(self, line):
        requests = self.capture.at[line.get('request_frame')]
        return [one for one in requests if values(one, 'correlationId') == values(line, 'correlationId')]

    @functools.cached_property
    def periods(self):
        """The pairs of cited frames that can delimit a series: those with its duration, if the finding gives that."""
        span, pairs = SPAN.search(self.text), itertools.combinations_with_replacement(self.frames, 2)
        return [pair for pair in pairs if not span or rounds_to(span[1], *self.capture.between(*pair))]

    def is_own(self, line):
        """The members of a group may take turns at being stuck."""
        return (
            'client' not in self.finding
            or self.finding['cause'] == 'stuck_offset'
            or (label_of(self.finding) in self.capture.labels[line.get('stream')] | {line.get('client')})
        )

    def messages(self, direction, api='.*', test=bool):
        """Those of the finding's client. `api` is a regular expression."""
        return [
            line
            for line in self.capture.lines
            if line.get('direction') == direction
            and re.fullmatch(api, line['api'] or '')
            and self.is_own(line)
            and test(line)
        ]

    def requests(self, api='.*', test=bool):
        return self.messages('request', api, test)

    def responses(self, api='.*', test=bool):
        return self.messages('response', api, test)

    def errors(self, api, *codes):
        lines = self.responses(api, lambda line: {*codes} & {*values(line, 'errorCode')})
        return [line for line in lines if {*codes} & {*values(self.about(line), 'errorCode')}]

    def events(self, event, **members):
        return [line for line in self.capture.lines if line.items() >= {'event': event, **members}.items()]

    def own_events(self, event, **members):
        """Those between the hosts and endpoints of the listed frames, and of the finding's client."""
        ends = {(line.get('client'), line.get('broker')) for line in self.cited if 'event' in line}
        return [
            line
            for line in self.events(event, **members)
            if (not ends or (line['client'], line['broker']) in ends)
            and ('client_id' not in self.finding or self.is_own(line))
        ]

    def of_topic(self, line):
        """The parts of a message that are about the finding's topic, or about one without a name."""
        if 'topic' not in self.finding:
            return [line.get('body')]
        names, topic = line.get('topics', {}), self.finding['topic']
        return [
            struct
            for struct in structs(line.get('body'))
            if topic in values_at(struct, 'name', 'topic', 'topicName')
            or (not struct.get('name') and 'topicId' in struct and names.get(struct['topicId'], topic) == topic)
        ]

    def about(self, line):
        """The parts that are about the first partition that the finding names, or else about its topic."""
        named = re.search(re.escape(self.finding.get('topic', '\0')) + r'-(\d+)\b(?! \()', self.text)
        if not named:
            return self.of_topic(line)
        keys = 'index', 'partition', 'partitionIndex'
        return [struct for struct in structs(self.of_topic(line)) if int(named[1]) in values_at(struct, *keys)]

    def value(self, *keys):
        """The values of fields in the cited exchanges."""
        return values(self.exchanges, *keys)

    def offset(self, *keys):
        """Those for the finding's partition."""
        return values([self.about(line) for line in self.exchanges], *keys)

    def any_value(self, *keys):
        return [value for key in keys for value in self.capture.values(key)]

    def is_within(self, line, first, last):
        """A message that was cut off counts where it began."""
        if 'incomplete' not in line or line['frame'] <= last:
            return first <= line['frame'] <= last
        began = seconds_of(line['time']) - line.get('send_ms', line.get('receive_ms', 0)) / 1000
        return not self.capture.at[last] and began <= self.capture.time_of(last)[1]

    def series(self, lines, weigh=lambda line: 1):
        """The sum over each period, for all of these lines and for those of each cited connection."""
        return {
            sum(weigh(one) for one in lines if self.is_within(one, first, last) and stream in (None, one.get('stream')))
            for first, last in self.periods
            for stream in {None, *(line.get('stream') for line in self.cited if 'api' in line)}
        }

    def said(self, pattern):
        """Another number of the finding, which has a rule of its own."""
        return int(re.search(pattern.replace('#', r'(-?\d+)'), self.text)[1])

    def rates(self):
        lengths = [max(self.capture.between(*period)[1], 0.001) for period in self.periods]
        return [round_(self.finding['count'] / length) for length in lengths for round_ in (math.floor, math.ceil)]


def values_at(struct, *keys):
    return [struct.get(key) for key in keys]
