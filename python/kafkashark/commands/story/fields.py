"""Flattens the bodies of messages into tables, which have a series of values for each place and field.

This module knows some field names, but no API. The bodies are those of `-z kafka,outlines`, in which the keys
`@topic`, `@id`, `@partition` and `@error` stand for the topic name, topic ID, partition and error code of any struct.

A place is what a value belongs to, such as ('', 'orders', 0) for a partition. series.py defines series and tables.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from collections import defaultdict
from collections.abc import Callable, Container
from typing import Any, NamedTuple

from kafkashark.cli.selection import host_and_port
from kafkashark.concealing.message_secrets import Json

from . import field_names as names
from . import words
from .field_names import NO_BYTES, NO_TOPIC_ID
from .series import MAX_PLACES, MAX_STEPS, Leader, Series, Source, Table
from .words import NOWHERE, Place

BASIC_APIS = {'Produce', 'Fetch', 'Metadata'}  # Every broker offers these.


class Skip(NamedTuple):
    """A fetch offset beyond the records that the consumer has received."""

    time: float
    place: Place
    expected: int
    offset: int


@functools.lru_cache(maxsize=4096)
def is_skipped(name: str, is_request: bool) -> bool:
    if is_request and names.SKIPPED_IN_REQUESTS.fullmatch(name):
        return True
    return bool(names.SKIPPED.fullmatch(name))


def join_related_fields(struct: Json, parent: str) -> None:
    """Replace the fields of a struct that belong together by one field. `parent` is the field that holds the struct."""
    if 'host' in struct and 'port' in struct:
        port = struct.pop('port')
        if struct['host']:
            struct['host'] = host_and_port(struct['host'], port)
    if 'isrNodes' in struct and 'replicaNodes' in struct and 'leaderId' in struct:
        in_sync = struct.pop('isrNodes') or []
        replicas = struct.pop('replicaNodes') or []
        if len(in_sync) != len(replicas):
            in_sync_text = words.numbers(in_sync) or 'none'
            struct['leaderId'] = Leader(struct['leaderId'], f'{in_sync_text} of {words.numbers(replicas)}')
    if parent == 'configs' and 'name' in struct:
        join_config(struct)


def join_config(config: Json) -> None:
    """Reduce a configuration entry to the field `config NAME`, or to nothing if it has its default value."""
    is_default = config.get('isDefault') or config.get('configSource') == 'DEFAULT_CONFIG'
    name = words.safe(config['name'])
    value = config.get('value', '')
    operation = config.get('configOperation', 'SET')
    if operation != 'SET':
        action = f'{operation} {value}'.rstrip()
        value = f'({action})'
    config.clear()
    if not is_default:
        config[f'config {name}'] = value


def is_topic_with_partitions(struct: Json) -> bool:
    """Return whether a struct is like {'topic': 'orders', 'partitions': [0, 1]}. The topic's key varies."""
    partitions = struct.get('partitions')
    if len(struct) != 2 or type(partitions) is not list or not partitions:
        return False
    return type(partitions[0]) is int


class Flattener:
    """Adds the messages of one client to tables. It modifies the messages.

    `name_of` turns a topic ID into a name. `topics` are those that the client uses. Any other topic in a response is
    left out, unless the request has named it.
    """

    def __init__(self, name_of: Callable[[str], str], topics: Container[str], has_several_groups: bool) -> None:
        self.delivered: dict[Place, int] = {}  # the highest offset after a fetched record
        self.skips: list[Skip] = []  # the first ones
        self.skip_count = 0
        self.is_full = False  # A table has reached MAX_PLACES, so values were dropped.
        self.unused_topics: set[str] = set()
        self._name_of = name_of
        self._topics = topics
        self._labels = ('groupId', *names.LABELS) if has_several_groups else names.LABELS

        # The remaining attributes describe the current exchange.
        self.requested_topics: set[str] = set()
        self.errors: dict[str, list[Place]] = defaultdict(list)
        self._source = Source()
        self._offset_kinds: dict[Place, str] = {}  # which offset the request asks for, such as `latest`
        self._subject = NOWHERE  # what the whole request asks about, such as the key of a FindCoordinator
        self._time = 0.0
        self._is_request = True
        self._error_table: Table = {}

    def add_request(self, table: Table, time: float, message: Json, row_bit: int) -> None:
        """Begin an exchange, and add the fields of its request."""
        self._time = time
        self._is_request = True
        self._source = Source(message['stream'], time, row_bit)
        self.requested_topics.clear()
        self._offset_kinds.clear()
        self.errors.clear()

        body = message['body'] or {}
        self._subject = NOWHERE
        if 'key' in body:
            self._subject = str(body.pop('key')), '', None
        if 'given member-id' in body.get('reason', ''):  # Java's consumer says this after each MEMBER_ID_REQUIRED.
            del body['reason']
        if body.get('rebalanceTimeoutMs') == -1:  # In a heartbeat, this means that it is unchanged.
            del body['rebalanceTimeoutMs']
        self._add_struct(table, body, NOWHERE)

        if subscriptions := message.get('subscriptions'):
            subscription = subscriptions[0]  # A JoinGroup repeats it for each assignor.
            subscription['subscription'] = subscription.pop('topics', None)
            self._add_struct(table, subscription, NOWHERE)

    def add_response(self, table: Table, error_table: Table, time: float, message: Json) -> None:
        """Add the response to the last request. The fields of a struct with an error code go to `error_table`."""
        self._time = time
        self._is_request = False
        self._error_table = error_table

        body = message['body'] or {}
        if 'incomplete' in message or 'malformed' in message:  # These lists may have had more elements.
            body.pop('members', None)
            body.pop('apiKeys', None)
        if 'members' in body:
            body['members'] = len(body['members'] or ())
        if offered := body.get('apiKeys'):
            body['lacks'] = list(BASIC_APIS - {api.get('apiKey') for api in offered})
        if isinstance(body.get('assignment'), str) and 'assignments' in message:
            del body['assignment']  # This is only the size of the bytes that `assignments` has in decoded form.
        elif body.get('assignment') == NO_BYTES:
            body['assignment'] = 'nothing'
        self._add_struct(table, body, self._subject)

        for assignment in message.get('assignments', ()):
            member = assignment.get('member_id', ''), '', None
            self._add_struct(table, assignment, member)

    def add_values(
        self, table: Table, time: float, place: Place, values: Json, producer: tuple[int, int] | None = None
    ) -> None:
        """Add values from outside a body, such as those of a batch. A sequence number needs its `producer`."""
        self._time = time
        source = self._source
        self._source = Source(source.stream, source.sent, source.row_bit, producer)
        self._add_struct(table, values, place)
        self._source = source

    def _add_struct(self, table: Table, struct: Json, outer: Place, parent: str = '', index: int | None = None) -> None:
        """Add the fields of a struct, and of the structs within it.

        `parent` is the name of the field that holds the struct, and `outer` is the place of that field. `index` is the
        position of the struct in a list of several.
        """
        place = self._locate(struct, outer, parent, index)
        if place is None:
            return
        if '@error' in struct and not self._is_request:
            self.errors[str(struct['@error'])].append(place)
            table = self._error_table
            with_leader = struct | (struct.get('currentLeader') or {})
            struct = {name: value for name, value in with_leader.items() if name in names.KEPT_WITH_ERRORS}

        fields = table.get(place)
        if fields is None:
            if len(table) >= MAX_PLACES:
                self.is_full = True
                return
            fields = table[place] = {}

        for name, value in struct.items():
            series = fields.get(name)
            if series is not None and series.value == value:  # This is by far the most frequent case.
                series.repeat(self._time, self._source)
            elif value is None or (series is None and is_skipped(name, self._is_request)):
                continue
            elif type(value) is dict:
                self._add_struct(table, value, place, name)
            elif type(value) is list:
                self._add_list(table, place, name, value)
            else:
                self._add_value(fields, place, name, value)

    def _add_list(self, table: Table, place: Place, name: str, items: list[Any]) -> None:
        """Add a list as one value if a short text can express it, or else add each of its structs."""
        if not items:
            text = 'nothing' if name.endswith(names.LISTS_OF_PARTITIONS) else ''
        elif type(items[0]) is not dict:
            if all(type(item) is int for item in items):
                text = words.numbers(items)
            else:
                text = ','.join(sorted({str(item) for item in items}))
        elif name == 'protocols':
            text = ','.join(item.get('name', '') for item in items)
        elif is_topic_with_partitions(items[0]):
            text = self._describe_partitions(items)
        elif len(items) == 1:
            self._add_struct(table, items[0], place, name)
            return
        else:
            for index, item in enumerate(items):
                self._add_struct(table, item, place, name, index)
            return
        self._add_value(table[place], place, names.RENAMED.get(name, name), text)

    def _describe_partitions(self, topics: list[Json]) -> str:
        places: list[Place] = []
        for struct in topics:
            name_or_id = next(iter(struct.values()), '')
            topic = self._name_of(str(name_or_id))
            for partition in struct.get('partitions') or ():
                places.append(('', topic, partition))
        return words.places(places)

    def _add_value(self, fields: dict[str, Series], place: Place, name: str, value: Any) -> None:
        series = fields.get(name)
        if series is None:
            fields[name] = Series(self._time, value, self._source)
            return
        if series.value == value:
            series.repeat(self._time, self._source)
            return
        if name == 'fetchOffset':
            expected = self.delivered.get(place)
            if expected is not None and value > expected and value > series.value:
                self._add_skip(Skip(self._time, place, expected, value))
        series.change(self._time, value, self._source)

    def _add_skip(self, skip: Skip) -> None:
        self.skip_count += 1
        if len(self.skips) < MAX_STEPS:
            self.skips.append(skip)
        del self.delivered[skip.place]

    def _locate(self, struct: Json, outer: Place, parent: str, index: int | None) -> Place | None:
        """Return the place of a struct, or None for an unused topic. Also join or rename the fields that need it."""
        label, topic, partition = outer
        if '@topic' in struct or '@id' in struct:
            used_topic = self._read_topic(struct)
            if used_topic is None:
                return None
            topic = used_topic
            partition = None
        elif 'host' in struct or (parent and '@partition' not in struct):
            join_related_fields(struct, parent)
            if partition is not None or parent == 'configs':
                index = None  # The partition, or the name of the configuration, is enough to identify the values.
            if own_label := self._pop_label(struct, parent, index):
                label = f'{label} {own_label}'.strip()

        if '@partition' not in struct:
            return label, topic, partition
        place = label, topic, struct.pop('@partition')
        if 'isrNodes' in struct:
            join_related_fields(struct, parent)
        elif 'timestamp' in struct or 'offset' in struct:
            self._name_offset(struct, place)
        return place

    def _read_topic(self, struct: Json) -> str | None:
        """Return the topic of a struct, or None if the client neither uses it nor has asked for it."""
        name = struct.get('@topic')
        topic_id = struct.get('@id', NO_TOPIC_ID)
        topic: str = name or self._name_of(topic_id)
        if self._is_request:
            self.requested_topics.add(topic)
        elif topic not in self._topics and topic not in self.requested_topics:
            if len(self.unused_topics) < MAX_PLACES:
                self.unused_topics.add(topic)
            return None
        elif name and topic_id != NO_TOPIC_ID:
            struct['topicId'] = topic_id  # A change of this field shows that the topic was created again.
        return topic

    def _pop_label(self, struct: Json, parent: str, index: int | None) -> str:
        """Remove and return the value that identifies a nested struct, or return '' if it needs none.

        A struct with an `index` always needs one. If it has no known label, its first string or its position is used.
        """
        if not parent:
            return ''
        for name in self._labels:
            if name in struct:
                return str(struct.pop(name))
        if index is None:
            return ''
        for name, value in struct.items():
            if type(value) is str and name != '@error':
                del struct[name]
                return value
        return f'#{index + 1}'

    def _name_offset(self, struct: Json, place: Place) -> None:
        """Name the offset of a ListOffsets response after the timestamp in its request, as in `latestOffset`."""
        if 'timestamp' in struct and self._is_request:
            timestamp = struct.pop('timestamp')
            if isinstance(timestamp, str):  # one of Kafka's constants, such as LATEST_TIMESTAMP
                self._offset_kinds[place] = timestamp.partition('_TIMESTAMP')[0].lower()
            else:
                self._offset_kinds[place] = 'timed'
        elif 'offset' in struct and place in self._offset_kinds:
            kind = self._offset_kinds[place]
            struct[f'{kind}Offset'] = struct.pop('offset')
            struct.pop('timestamp', None)
