"""Flattens the bodies of messages to field, place and value, and keeps how each value has changed.

It knows some field names, but no API. The bodies are those of `-z kafka,outlines`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from collections import defaultdict
from collections.abc import Callable, Container
from typing import Any, NamedTuple

from kafkashark.concealing.message_secrets import Json

from . import field_names as names
from . import words
from .words import NOWHERE, Place

IN_SYNC = ' (in sync '  # follows the ID of a leader if some replicas are not
MAX_STEPS = 3  # changes of a value that are kept with their times
MAX_PLACES = 50_000  # of a table
NO_TOPIC_ID = 'A' * 22
BASIC_APIS = 'Produce', 'Fetch', 'Metadata'  # every broker offers them


class Source(NamedTuple):
    """The exchange that a value comes from."""

    stream: int = -1
    sent: float = 0.0  # the time of the request
    producer: tuple[int, int] | None = None  # the ID and epoch to which a sequence number belongs


class Series:
    """The values of one field at one place."""

    __slots__ = (
        'back',
        'backs',
        'began',
        'changed',
        'changes',
        'first',
        'high',
        'low',
        'seen',
        'source',
        'steps',
        'value',
    )

    def __init__(self, time: float, value: Any, source: Source) -> None:
        self.source = source  # of the current value
        self.began = self.changed = self.seen = time
        self.first = self.value = value
        self.low = self.high = value if type(value) is int else None  # None unless all values are integers
        self.changes = self.backs = 0
        self.steps: tuple[tuple[float, Any, Any], ...] = ()  # the first changes: time, old value, new value
        self.back: tuple[float, Any, Any] | None = None  # the first step back

    def change(self, time: float, value: Any, source: Source) -> None:
        """A lower number is no step back if two exchanges have crossed, or if a new producer epoch has begun."""
        old, is_restart = self.value, source.producer != self.source.producer
        if (
            source.stream != self.source.stream
            and source.sent <= self.changed
            and type(value) is type(old) is int
            and value < old
        ):
            self.low = None if self.low is None else min(self.low, value)
            return
        self.source = source
        if self.changes < MAX_STEPS:
            self.steps += ((time, old, value),)
        self.changes += 1
        self.value, self.changed = value, time
        if type(value) is not int or self.high is None or self.low is None:
            self.low = self.high = None
        elif value > self.high:
            self.high = value
        elif value < old:
            self.low = min(self.low, value)
            if not is_restart:
                self.backs += 1
                self.back = self.back or (time, old, value)


Table = dict[Place, dict[str, Series]]


@functools.lru_cache(maxsize=4096)
def is_skipped(name: str, is_request: bool) -> bool:
    return bool(names.SKIPPED.fullmatch(name) or is_request and names.SKIPPED_IN_REQUESTS.fullmatch(name))


def simplify(node: Json, parent: str) -> None:
    """Join the fields of a struct that belong together."""
    if 'host' in node and 'port' in node:
        host, port = node['host'], node.pop('port')
        node['host'] = host and (f'[{host}]:{port}' if ':' in host else f'{host}:{port}')
    if 'isrNodes' in node and 'replicaNodes' in node and 'leaderId' in node:
        in_sync, replicas = node.pop('isrNodes') or [], node.pop('replicaNodes') or []
        if len(in_sync) != len(replicas):
            share = f'{words.numbers(in_sync) or "none"} of {words.numbers(replicas)}'
            node['leaderId'] = f'{node["leaderId"]}{IN_SYNC}{share})'
    if parent == 'configs' and 'name' in node:
        is_default = node.get('isDefault') or node.get('configSource') == 'DEFAULT_CONFIG'
        name, value, operation = words.safe(node['name']), node.get('value', ''), node.get('configOperation', 'SET')
        node.clear()
        if not is_default:
            node[f'config {name}'] = value if operation == 'SET' else f'({operation} {value}'.rstrip() + ')'


class Flattener:
    """Adds the messages of one client to tables. `topics` are those that it uses; others appear only on request."""

    def __init__(self, name_of: Callable[[str], str], topics: Container[str], has_groups: bool) -> None:
        self.delivered: dict[Place, int] = {}  # the offset after the last fetched record
        self.skips: list[tuple[float, Place, int, int]] = []  # the first fetch offsets beyond that
        self.skip_count = 0
        self.is_full = False  # values were dropped
        self.unused_topics: set[str] = set()
        self.requested_topics: set[str] = set()  # of the last request
        self.errors: dict[str, list[Place]] = defaultdict(list)  # of the last response
        self.name_of = name_of
        self._source = Source()
        self._topics = topics
        self._labels = ('groupId', *names.LABELS) if has_groups else names.LABELS
        self._asked: dict[Place, str] = {}  # which offsets the request asks for, such as the latest
        self._subject = NOWHERE  # what the whole request asks about
        self._time = 0.0
        self._is_request = True
        self._failed: Table = {}

    def add_request(self, table: Table, time: float, message: Json) -> None:
        self._time, self._is_request, body = time, True, message['body'] or {}
        self._source = Source(message['stream'], time)
        self.requested_topics.clear()
        self._asked.clear()
        self.errors.clear()
        self._subject = (str(body.pop('key')), '', None) if 'key' in body else NOWHERE
        if 'given member-id' in body.get('reason', ''):  # this only repeats MEMBER_ID_REQUIRED
            del body['reason']
        if body.get('rebalanceTimeoutMs') == -1:  # In a heartbeat, this means that it is unchanged.
            del body['rebalanceTimeoutMs']
        self._add(table, body, NOWHERE, '')
        for subscription in message.get('subscriptions', ())[:1]:
            subscription['subscription'] = subscription.pop('topics', None)
            self._add(table, subscription, NOWHERE, '')

    def add_response(self, table: Table, failed: Table, time: float, message: Json) -> None:
        """Add the response to the last request. Values beside an error code go to `failed`."""
        self._time, self._is_request, self._failed, body = time, False, failed, message['body'] or {}
        if 'members' in body:
            body['members'] = len(body['members'] or ())
        if offered := body.get('apiKeys'):
            body['lacks'] = list(set(BASIC_APIS).difference(api.get('apiKey') for api in offered))
        if isinstance(body.get('assignment'), str) and 'assignments' in message:
            del body['assignment']
        elif body.get('assignment') == '0 bytes':
            body['assignment'] = 'nothing'
        self._add(table, body, self._subject, '')
        for assignment in message.get('assignments', ()):
            self._add(table, assignment, (assignment.get('member_id', ''), '', None), '')

    def add_values(
        self, table: Table, time: float, place: Place, values: Json, producer: tuple[int, int] | None = None
    ) -> None:
        """Add values that are in no body."""
        self._time, source = time, self._source
        self._source = Source(source.stream, source.sent, producer)
        self._add(table, values, place, '')
        self._source = source

    def _locate(self, node: Json, place: Place, parent: str, index: int | None) -> Place | None:
        """Return the place of a struct, or None for an unused topic. `index` is given if its list has several."""
        if '@topic' in node or '@id' in node:
            name, identifier = node.get('@topic'), node.get('@id', NO_TOPIC_ID)
            topic = name or self.name_of(identifier)
            if self._is_request:
                self.requested_topics.add(topic)
            elif topic not in self._topics and topic not in self.requested_topics:
                if len(self.unused_topics) < MAX_PLACES:
                    self.unused_topics.add(topic)
                return None
            elif name and identifier != NO_TOPIC_ID:
                node['topicId'] = identifier
            place = place[0], topic, None
        elif 'host' in node or parent and '@partition' not in node:
            simplify(node, parent)
            label = next((str(node.pop(name)) for name in self._labels if parent and name in node), None)
            if label is None and index is not None and place[2] is None and parent != 'configs':
                texts = [name for name, value in node.items() if type(value) is str and name != '@error']
                label = node.pop(texts[0]) if texts else f'#{index + 1}'
            if label:
                place = f'{place[0]} {label}'.strip(), place[1], place[2]
        if '@partition' in node:
            place = place[0], place[1], node.pop('@partition')
            if 'isrNodes' in node:
                simplify(node, parent)
            elif 'timestamp' in node and self._is_request:
                asked = node.pop('timestamp')
                self._asked[place] = asked.partition('_TIMESTAMP')[0].lower() if isinstance(asked, str) else 'timed'
            elif 'offset' in node and place in self._asked:
                node[f'{self._asked[place]}Offset'] = node.pop('offset')
                node.pop('timestamp', None)
        return place

    def _summarize(self, name: str, items: list[Any]) -> str | None:
        """Return a list as one value, unless it has structs with fields of their own."""
        if not items:
            return 'nothing' if name.endswith(names.LISTS_OF_PARTITIONS) else ''
        first = items[0]
        if type(first) is not dict:
            is_numeric = all(type(item) is int for item in items)
            return words.numbers(items) if is_numeric else ','.join(sorted({str(item) for item in items}))
        if name == 'protocols':
            return ','.join(item.get('name', '') for item in items)
        if len(first) == 2 and type(found := first.get('partitions')) is list and found and type(found[0]) is int:
            named = ((next(iter(item.values()), ''), item.get('partitions') or ()) for item in items)
            return words.places(('', self.name_of(str(topic)), one) for topic, found in named for one in found)
        return None

    def _add(self, table: Table, node: Json, outer: Place, parent: str, index: int | None = None) -> None:
        place = self._locate(node, outer, parent, index)
        if place is None:
            return
        if '@error' in node and not self._is_request:
            self.errors[str(node['@error'])].append(place)
            table, node = self._failed, node | (node.get('currentLeader') or {})
            node = {name: value for name, value in node.items() if name in names.KEPT_WITH_ERRORS}
        fields = table.get(place)
        if fields is None:
            if len(table) >= MAX_PLACES:
                self.is_full = True
                return
            fields = table[place] = {}
        time = self._time
        for name, value in node.items():
            series = fields.get(name)
            if series is not None and series.value == value:  # by far the most frequent case
                series.seen, series.source = time, self._source
                continue
            if value is None or series is None and is_skipped(name, self._is_request):
                continue
            if type(value) is dict:
                self._add(table, value, place, name)
                continue
            if type(value) is list:
                items, value = value, self._summarize(name, value)
                if value is None:
                    for position, item in enumerate(items):
                        self._add(table, item, place, name, position if len(items) > 1 else None)
                    continue
                series = fields.get(name := names.RENAMED.get(name, name))
            if series is None:
                fields[name] = Series(time, value, self._source)
                continue
            series.seen = time
            if series.value != value:
                if name == 'fetchOffset' and value > self.delivered.get(place, value) and value > series.value:
                    self._skip(place, value)
                series.change(time, value, self._source)

    def _skip(self, place: Place, offset: int) -> None:
        self.skip_count += 1
        if len(self.skips) < MAX_STEPS:
            self.skips.append((self._time, place, self.delivered[place], offset))
        del self.delivered[place]
