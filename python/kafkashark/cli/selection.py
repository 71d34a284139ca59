"""The selectors of the commands that list messages or records. The plugin applies those of `diagnose` and `clients`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import ipaddress
import json
import re
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator
from typing import Any

from kafkashark.base.program import INVALID, Failure, counted, warn
from kafkashark.base.terminal import Progress
from kafkashark.concealing import secret_apis
from kafkashark.concealing.message_secrets import Json
from kafkashark.tshark.runner import HEADERS_ONLY

from . import mistakes, options, reading
from .inputs import Inputs

# Fields that may name a topic. Any other string, such as a group ID, may equal a topic's name by chance.
TOPIC_FIELD = re.compile(r'(?i:.*topic.*)|name|resourceName')
LOOKUPS = {'broker': '-zkafka,brokers', 'group': '-zkafka,clients,json'}
NOUNS = {'api': 'APIs', 'client': 'clients', 'topic': 'topics', 'group': 'groups', 'broker': 'brokers'}


def topics_in(value: Any, field: str = '') -> Iterator[tuple[str, str]]:
    """Yield the fields that may hold a topic's name or ID, with their values."""
    if isinstance(value, str) and TOPIC_FIELD.fullmatch(field):
        yield field, value
    elif isinstance(value, dict):
        for key in value.keys() - {'records'}:
            yield from topics_in(value[key], key)
    elif isinstance(value, list):
        for element in value:
            yield from topics_in(element, field)


def host_of(broker: str) -> str:
    return re.sub(r'^\[(.*)](:\d+)?$|^([^:]*):\d+$', r'\1\3', broker)


def is_address(text: str) -> bool:
    try:
        return bool(ipaddress.ip_address(text))
    except ValueError:
        return False


class Lookup(reading.Probe):
    """A pass that finds what only the whole capture shows: the members of groups, and the addresses of brokers."""

    def __init__(self, inputs: Inputs, tcp: list[str], statistics: list[str]) -> None:
        super().__init__(inputs, tcp, [*HEADERS_ONLY, '-okafka.find_causes:FALSE', *statistics])
        self.lines: list[Json] = []

    def add(self, line: bytes) -> None:
        self.lines.append(json.loads(line))


class Selection:
    """Takes the lines of one capture in their order. A line must match one value of each kind that is given."""

    def __init__(self, arguments: argparse.Namespace) -> None:
        self.given = {kind: set(values) for kind in NOUNS if (values := getattr(arguments, kind, None))}
        self._arguments = arguments
        self._seen: dict[str, set[str]] = defaultdict(set)  # until a line is selected
        self._has_selected = False
        self._unmatched = {(kind, value) for kind, values in self.given.items() for value in values}
        self._readers: set[tuple[str, ...]] = set()  # address, client ID and topic
        self._unnamed = 0
        self._legacy_requests: dict[int, deque[tuple[int, bool]]] = defaultdict(deque)  # by stream

    def look_up(self, inputs: Inputs, decoding: list[str], progress: Progress, are_records: bool = False) -> None:
        """Read the inputs once more for brokers, and for groups because no record names its group."""
        kinds = sorted(self.given.keys() & ({'broker', 'group'} if are_records else {'broker'}))
        if inputs.has_pipe:
            for kind in kinds:
                if kind == 'group' or not all(is_address(host_of(broker)) for broker in self.given[kind]):
                    remedy = ', or give the IP address of the broker' * (kind == 'broker')
                    raise Failure(f'--{kind} needs to read the capture twice; save it to a file{remedy}', INVALID)
        elif kinds:
            self._unmatched = {(kind, value) for kind, value in self._unmatched if kind not in kinds}
            words = [*decoding, *(LOOKUPS[kind] for kind in kinds), *options.plugin_selectors(self._arguments, kinds)]
            for line in reading.read_best(lambda tcp: Lookup(inputs, tcp, words), inputs, decoding, progress).lines:
                if line['type'] == 'broker':
                    self.given['broker'].add(line['broker'])
                elif line['direction'] == 'fetched':
                    self._readers.add((line['client'], line['client_id'] or '', line['topic']))

    def _match(self, kind: str, values: set[str]) -> bool:
        self._unmatched.difference_update((kind, value) for value in values)
        return bool(values)

    def _has_topic(self, line: Json) -> bool:
        wanted = self.given['topic']
        if 'body' not in line:  # a record
            names, ids = [line['topic'], line.get('topic_id')], {line['topic']} & {line.get('topic_id')}
        else:
            known, found = line.get('topics') or {}, list(topics_in([line['body'], *embedded_in(line)]))
            names = [*known.values(), *(value for _, value in found)]
            ids = {value for field, value in found if field == 'topicId' and value.strip('A')} - known.keys()
        self._unnamed += bool(ids) and wanted.isdisjoint(names)
        return self._match('topic', wanted.intersection(names))

    def _legacy_has_topic(self, message: Json) -> bool:
        """In Kafka 0.7, only requests name topics. Responses come in their order, and there are none to writes."""
        waiting = self._legacy_requests[message['stream']]
        if message['direction'] == 'request':
            has_topic = self._has_topic(message)
            if 'produce' not in str(message['api']).lower():
                waiting.append((message['frame'], has_topic))
            return has_topic
        while waiting and message['request_frame']:
            frame, has_topic = waiting.popleft()
            if frame >= message['request_frame']:
                return has_topic
        self._unnamed += 1
        return False

    def _has(self, kind: str, line: Json) -> bool:
        wanted, names = self.given[kind], []
        if kind == 'api':
            names = [
                line['api'],
                *(api for api in wanted if api.lower() in (str(line['api']).lower(), str(line['api_key']))),
            ]
        elif kind == 'client':
            names = [line.get('client_id') or line.get('client'), line.get('client')]
        elif kind == 'broker' and 'broker' in line:
            names = [line['broker'], host_of(line['broker'])]
        elif kind == 'group' and 'body' in line:
            names = line.get('groups', [])
        elif kind == 'group' and line['direction'] == 'fetched':
            client_id = secret_apis.concealed(line['client_id'] or '')
            return any((line['client'], client_id, line.get(key)) in self._readers for key in ('topic', 'topic_id'))
        if not self._has_selected:
            self._seen[kind].update(filter(None, names[:1]))
        return self._match(kind, wanted.intersection(names))

    def matches(self, line: Json, is_candidate: bool = True, ignored: Iterable[str] = ()) -> bool:
        """Take a line of kafka,messages, kafka,wire or kafka,records. Another option may have ruled it out already."""
        kinds = self.given.keys() - ignored
        is_selected = all([is_candidate, *(self._has(kind, line) for kind in kinds if kind != 'topic')])
        if line.get('topic') is not None and not self._has_selected:
            self._seen['topic'].add(line['topic'])
        if is_selected and 'topic' in kinds:
            is_selected = self._legacy_has_topic(line) if line.get('legacy') else self._has_topic(line)
        self._has_selected |= is_selected
        return is_selected

    def hint(self) -> str:
        """Return sentences that name what the capture has, for the selectors that match none of that."""
        seen = {kind: set(map(secret_apis.concealed, self._seen[kind])) for kind in self.given}
        return ''.join(mistakes.suggestion(self.given[kind], seen[kind], NOUNS[kind]) for kind in self.given)

    def unmatched(self, noun: str) -> list[str]:
        """Return a sentence for each value that has matched nothing, although others have."""
        values = sorted(self._unmatched) if self._has_selected else []
        return [
            f'--{kind} {secret_apis.concealed(value)!r} matches none of the selected {noun}s' for kind, value in values
        ]

    def forget_omissions(self) -> None:
        """Call this before the same lines are matched again."""
        self._unnamed = 0

    def warn_of_omissions(self, noun: str) -> None:
        for sentence in self.unmatched(noun):
            warn(sentence)
        if self._unnamed:
            which = f'{counted(self._unnamed, noun)} {"of" if noun == "record" else "with"} topics'
            warn(f'left out: {which} whose names were not known; --topic-names supplies them')


def embedded_in(message: Json) -> list[Json]:
    return [*message.get('subscriptions', []), *message.get('assignments', [])]
