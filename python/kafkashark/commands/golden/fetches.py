"""Finds the offsets at which a consumer starts or to which it seeks, for `golden --stable`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import math
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from kafkashark.base.program import Failure

from . import tree
from .records import is_remarkable
from .requests import number
from .shelf import Shelf, Shelved
from .tree import Exchange, Field

Key = tuple[str, str]  # the name or else the ID of a topic, and a partition

TOPIC_NAME, TOPIC_ID, PARTITION = 'kafka.topic_name', 'kafka.topic_id', 'kafka.partition_id'
STARTS, STARTS_OVER = 'starts at', 'starts over at'
IS_CONTROL, NO_REPLICA = Field('isControl', 'True'), Field('ReplicaId', 'CONSUMER (-1)')
FIRST_WITH_TOPIC_IDS = 13  # of the versions of Fetch


def versions(used: set[str]) -> set[str]:
    """The Java client fetches by name while it lacks the ID of a topic, as after it has lost its connections."""
    return {version for version in used if (number(version[1:]) or 0) >= FIRST_WITH_TOPIC_IDS} or used


def topic_in(struct: Field, outer: str) -> str:
    for child in struct.children:
        if child.name == TOPIC_NAME:
            return child.value
        if child.name == TOPIC_ID:
            outer = child.value
    return outer


def partition_in(struct: Field) -> str | None:
    for child in struct.children:
        if child.name == PARTITION:
            return child.value
    return None


def partitions(field: Field, topic: str = '') -> Iterator[tuple[Key, Field]]:
    if (partition := partition_in(field)) is not None:
        yield (topic, partition), field
        return
    topic = topic_in(field, topic)
    for child in field.children:
        if child.children:
            yield from partitions(child, topic)


def next_offsets(partition: Field) -> Iterator[int]:
    """Yield the offsets at which a consumer may go on after a response. Some do not skip the last control batches."""
    records = next((child for child in partition.children if child.label == 'Records'), partition)
    for batch in reversed(records.children):
        base = number(batch.get('baseOffset') or batch.get('offset'))
        if base is None or batch.label.startswith('Partial'):
            continue
        yield base + (number(batch.get('lastOffsetDelta')) or 0) + 1
        if not any(IS_CONTROL in child.children for child in batch.children if child.label == 'attributes'):
            return
        yield base


def is_rebalance(exchange: Exchange) -> bool:
    """In the newer group protocols, the response to a heartbeat has an assignment only if that has changed."""
    if exchange.api.endswith('GroupHeartbeat'):
        return any(field.name == PARTITION for field in exchange.response.walk()) if exchange.response else False
    return exchange.api in ('JoinGroup', 'SyncGroup')


def forgotten(request: Field) -> Iterator[Key]:
    """Yield the partitions that a request removes from its fetch session."""
    for array in (child for child in request.children if child.label == 'ForgottenTopicsData'):
        for topic in array.children:
            name = topic.get('Topic') or topic.get('TopicId')
            yield from ((name, one.value) for one in topic.walk() if one.label == 'Partitions' and not one.children)


@dataclasses.dataclass(slots=True)
class Connection:
    """All times in this module are those of Exchange.times."""

    fetched_at: int = 0
    session_began_at: int = 0  # the last request that has named all of its partitions


@dataclasses.dataclass(slots=True)
class Cursor:
    """Where a client reads a partition on one connection."""

    stream: str
    connection: Connection
    request: Field  # the last one that has named the partition
    asked: int
    asked_at: int
    expected: set[int]  # the offsets that go on from there; empty after an error, when the client may choose any
    is_forgotten: bool = False  # by the fetch session
    is_validated: bool = False  # by a new leader, for which the client has discarded the last response

    @property
    def fetched_at(self) -> int:
        """Each request of a fetch session repeats the offsets that it does not name."""
        is_implied = not self.is_forgotten and self.asked_at >= self.connection.session_began_at
        return self.connection.fetched_at if is_implied else self.asked_at


@dataclasses.dataclass(slots=True)
class Partition:
    reached: set[int] = dataclasses.field(default_factory=set)  # all offsets that go on after a response
    cursors: dict[str, Cursor] = dataclasses.field(default_factory=dict)  # by stream
    last: Cursor | None = None
    lowest: float = math.inf  # of the offsets that the client has asked for
    end: int = 0  # of the records that it has received
    group: str = ''  # at the last Fetch
    committed: int = -1
    looked_up_at: int = 0  # the first OffsetFetch after a rebalance, which has returned `committed`

    def is_resumed(self, offset: int, rebalanced_at: int) -> bool:
        """After a rebalance, a consumer goes back to the committed offset, or to any one that it has kept itself."""
        if not self.last or self.last.fetched_at > max(rebalanced_at, self.looked_up_at):
            return False
        if self.looked_up_at >= rebalanced_at and self.committed != -1:
            return offset == self.committed  # another member may have read on
        return self.lowest <= offset <= self.end


class Start(NamedTuple):
    key: Key
    offset: int
    is_new: bool  # no response has led to it
    is_jump: bool  # the client was at another offset
    # The connection on which it was, if that is another one. If this goes on, two consumers only share a client ID.
    former_stream: str | None


def with_starts(field: Field, labels: dict[Key, str], topic: str = '') -> Field:
    """Leave out the offsets of a request, except for the partitions in `labels`."""
    if (partition := partition_in(field)) is None:
        topic = topic_in(field, topic)
        return field.having([with_starts(one, labels, topic) if one.children else one for one in field.children])
    fields = [child for child in field.children if child.label != 'FetchOffset']
    if (label := labels.get((topic, partition))) and (offset := field.get('FetchOffset')):
        fields.append(Field(label, '', (Field(label, offset),)))
    return field.having(fields)


class Fetches:
    """Follows all exchanges of one client. A text of format 2 has only the starts that are new."""

    def __init__(self, shelf: Shelf, is_format_3: bool) -> None:
        self._is_format_3 = is_format_3
        self._partitions: dict[Key, Partition] = collections.defaultdict(Partition)
        self._time = self._rebalanced_at = 0  # the first is that of the current request
        self._group = ''  # of the last rebalance
        self._is_incomplete = False  # the plugin has left out partitions that may explain an offset
        self._connections: dict[str, Connection] = collections.defaultdict(Connection)  # by stream
        self._starting: Shelved[tuple[int, Field, list[Start]]] = Shelved(shelf)

    def _own_key(self, key: Key) -> Key:
        """Format 2 does not tell topics apart by their UUIDs, and takes only the last of them in a response."""
        return key if self._is_format_3 else (tree.without_numbers(key[0]), key[1])

    def _partition(self, key: Key) -> Partition:
        return self._partitions[self._own_key(key)]

    def add(self, exchange: Exchange) -> None:
        self._time, answered_at = exchange.times
        if exchange.api == 'Fetch':
            if exchange.request:
                offsets = ((key, number(one.get('FetchOffset'))) for key, one in partitions(exchange.request))
                self._ask(exchange.stream, exchange.request, offsets)
            answers = partitions(exchange.response) if exchange.response else ()
            for key, answer in {self._own_key(key): answer for key, answer in answers}.items():
                self._add_answer(exchange.stream, key, answer)
            if exchange.request:
                self._follow_session(exchange.stream, exchange.request)
        elif is_rebalance(exchange):
            self._rebalanced_at = max(self._rebalanced_at, answered_at)  # a client fetches on until the response
            self._group = exchange.request.get('GroupId') if exchange.request else self._group
        elif exchange.api == 'OffsetFetch' and exchange.response:
            self._is_incomplete |= tree.is_cut(exchange.response)
            for key, struct in partitions(exchange.response):
                partition, committed = self._partition(key), number(struct.get('CommittedOffset'))
                if partition.looked_up_at < self._rebalanced_at and committed is not None:
                    partition.committed, partition.looked_up_at = committed, answered_at
        elif exchange.api == 'OffsetForLeaderEpoch' and exchange.request:
            self._is_incomplete |= tree.is_cut(exchange.request)
            for key, _ in partitions(exchange.request):
                for cursor in self._partition(key).cursors.values():
                    cursor.is_validated = True

    def _follow_session(self, stream: str, request: Field) -> None:
        connection = self._connections[stream]
        for key in forgotten(request):
            if cursor := self._partition(key).cursors.get(stream):
                cursor.asked_at, cursor.is_forgotten = cursor.fetched_at, True
        connection.fetched_at = self._time
        if request.get('SessionEpoch') != '*':  # only the initial and the final epoch are not normalized
            connection.session_began_at = self._time

    def _ask(self, stream: str, request: Field, offsets: Iterable[tuple[Key, int | None]]) -> None:
        moves = (self._move(stream, request, key, offset) for key, offset in offsets if offset is not None)
        if starts := list(filter(None, moves)):
            self._starting.append((self._time, request, starts))

    def _move(self, stream: str, request: Field, key: Key, offset: int) -> Start | None:
        partition, is_jump, former_stream = self._partition(key), False, None
        own, last = partition.cursors.get(stream), partition.last
        if not self._is_format_3 or partition.group != self._group:  # a consumer of another group begins anew
            partition.group = self._group
        elif partition.is_resumed(offset, self._rebalanced_at):
            partition.reached.add(offset)
        elif own and own.expected and own.is_validated:
            is_jump = offset < own.asked
        elif own and own.expected:  # it may have read on from another leader
            is_jump = offset not in own.expected if own is last else offset < min(own.expected)
        elif last and last.expected and not own:  # it may have missed the last response
            is_jump, former_stream = offset < last.asked, last.stream
        cursor = Cursor(stream, self._connections[stream], request, offset, self._time, {offset})
        partition.last = partition.cursors[stream] = cursor
        partition.lowest = min(partition.lowest, offset)
        is_new = offset not in partition.reached
        return Start(key, offset, is_new, is_jump, former_stream) if is_new or is_jump else None

    def _add_answer(self, stream: str, key: Key, answer: Field) -> None:
        partition, offsets = self._partitions[key], list(next_offsets(answer))
        cursor = partition.cursors.get(stream)
        if self._is_format_3 and offsets and cursor and cursor.expected and cursor.asked not in cursor.expected:
            self._ask(stream, cursor.request, [(key, cursor.asked)])  # a fetch session implies an unchanged offset
        partition.reached.update(offsets)
        partition.end = max([partition.end, *offsets])
        if not (cursor := partition.cursors.get(stream)):
            return
        if is_remarkable(answer):  # an error, a bad CRC, or a log that the client must truncate
            cursor.expected.clear()
        elif ahead := {offset for offset in offsets if offset >= cursor.asked}:
            cursor.expected = ahead

    def starting_requests(self) -> Iterator[Field]:
        """Yield the requests with only the offsets that do not go on from an earlier response.

        Whether a seek goes back or forward depends on how far the client has fetched ahead, so both have one label.
        """
        started: set[tuple[Key, int]] = set()
        for time, request, starts in self._starting:
            if self._is_incomplete:
                raise Failure(tree.INCOMPLETE)
            labels = {}
            for key, offset, is_new, is_jump, former_stream in starts:
                is_seek = is_jump and (former_stream is None or self._connections[former_stream].fetched_at < time)
                if is_seek or is_new:
                    labels[key] = STARTS_OVER if is_seek and (key, offset) in started else STARTS
                    started.add((key, offset))
            yield self.shown(request, labels)

    def shown(self, request: Field, labels: dict[Key, str]) -> Field:
        """Only older versions say that a consumer is no replica, and a client may fall back to one: see versions()."""
        request = with_starts(request, labels)
        return request.having(one for one in request.children if one != NO_REPLICA) if self._is_format_3 else request
