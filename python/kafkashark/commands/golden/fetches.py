"""Finds the offsets at which a consumer starts or to which it seeks, for `golden --stable`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import math
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from . import tree
from .records import is_remarkable
from .requests import number
from .shelf import Shelf, Shelved
from .tree import Exchange, Field

Key = tuple[str, str]  # the name or else the ID of a topic, and a partition

TOPIC_NAME, TOPIC_ID, PARTITION = 'kafka.topic_name', 'kafka.topic_id', 'kafka.partition_id'
STARTS, STARTS_AGAIN = 'starts at', 'starts again at'
IS_CONTROL = Field('isControl', 'True')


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


@dataclasses.dataclass(slots=True)
class Cursor:
    """Where a client reads a partition on one connection."""

    stream: str
    request: Field  # the last one that has named the partition
    asked: int
    expected: set[int]  # the offsets that go on from there; empty if the client has a reason to choose another


@dataclasses.dataclass(slots=True)
class Partition:
    reached: set[int] = dataclasses.field(default_factory=set)  # all offsets that go on after a response
    cursors: dict[str, Cursor] = dataclasses.field(default_factory=dict)  # by stream
    last: Cursor | None = None
    lowest: float = math.inf  # of the offsets that the client has asked for
    end: int = 0  # of the records that it has received
    committed: int = -1
    group: str = ''  # at the last Fetch
    # The client's count of rebalances at its last Fetch, and when it has looked up `committed`
    fetched_after: int = 0
    looked_up_after: int = 0

    def is_resumed(self, offset: int, rebalances: int) -> bool:
        """After a rebalance, a consumer goes back to the committed offset, or to any one that it has kept itself."""
        if self.fetched_after == rebalances or not self.lowest <= offset <= self.end:
            return False
        return self.looked_up_after < rebalances or self.committed in (-1, offset)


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

    def __init__(self, shelf: Shelf, shows_jumps: bool) -> None:
        self._shows_jumps = shows_jumps
        self._partitions: dict[Key, Partition] = collections.defaultdict(Partition)
        self._rebalances = self._requests = 0
        self._group = ''  # of the last rebalance
        self._last_request: dict[str, int] = {}  # by stream
        self._starting: Shelved[tuple[int, Field, list[Start]]] = Shelved(shelf)

    def _own_key(self, key: Key) -> Key:
        """Format 2 does not tell topics apart by their UUIDs, and takes only the last of them in a response."""
        return key if self._shows_jumps else (tree.without_numbers(key[0]), key[1])

    def _partition(self, key: Key) -> Partition:
        return self._partitions[self._own_key(key)]

    def add(self, exchange: Exchange) -> None:
        if exchange.api == 'Fetch':
            if exchange.request:
                self._add_request(exchange.stream, exchange.request)
            answers = partitions(exchange.response) if exchange.response else ()
            for key, answer in {self._own_key(key): answer for key, answer in answers}.items():
                self._add_answer(exchange.stream, key, answer)
        elif is_rebalance(exchange):
            self._rebalances += 1
            self._group = exchange.request.get('GroupId') if exchange.request else self._group
        elif exchange.api == 'OffsetFetch' and exchange.response:
            for key, struct in partitions(exchange.response):
                partition, committed = self._partition(key), number(struct.get('CommittedOffset'))
                if partition.looked_up_after < self._rebalances and committed is not None:
                    partition.committed = committed
                    partition.looked_up_after, partition.fetched_after = self._rebalances, -1
        elif exchange.api == 'OffsetForLeaderEpoch' and exchange.request:  # the client discards what it has fetched
            for key, _ in partitions(exchange.request):
                for cursor in self._partition(key).cursors.values():
                    cursor.expected.clear()

    def _add_request(self, stream: str, request: Field) -> None:
        self._requests += 1
        self._last_request[stream] = self._requests
        self._ask(stream, request, ((key, number(one.get('FetchOffset'))) for key, one in partitions(request)))

    def _ask(self, stream: str, request: Field, offsets: Iterable[tuple[Key, int | None]]) -> None:
        moves = (self._move(stream, request, key, offset) for key, offset in offsets if offset is not None)
        if starts := list(filter(None, moves)):
            self._starting.append((self._requests, request, starts))

    def _move(self, stream: str, request: Field, key: Key, offset: int) -> Start | None:
        partition, is_jump, former_stream = self._partition(key), False, None
        own, last = partition.cursors.get(stream), partition.last
        if not self._shows_jumps or partition.group != self._group:  # a consumer of another group begins anew
            partition.group = self._group
        elif partition.is_resumed(offset, self._rebalances):
            partition.reached.add(offset)
        elif own and own.expected:  # it may have read on from another leader
            is_jump = offset not in own.expected if own is last else offset < min(own.expected)
        elif last and last.expected and not own:  # it may have missed the last response
            is_jump, former_stream = offset < last.asked, last.stream
        partition.last = partition.cursors[stream] = Cursor(stream, request, offset, {offset})
        partition.lowest, partition.fetched_after = min(partition.lowest, offset), self._rebalances
        is_new = offset not in partition.reached
        return Start(key, offset, is_new, is_jump, former_stream) if is_new or is_jump else None

    def _add_answer(self, stream: str, key: Key, answer: Field) -> None:
        partition, offsets = self._partitions[key], list(next_offsets(answer))
        cursor = partition.cursors.get(stream)
        if self._shows_jumps and offsets and cursor and cursor.expected and cursor.asked not in cursor.expected:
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
        for position, request, starts in self._starting:
            labels = {}
            for key, offset, is_new, is_jump, former_stream in starts:
                is_seek = is_jump and (former_stream is None or self._last_request[former_stream] < position)
                if is_seek or is_new:
                    labels[key] = STARTS_AGAIN if is_seek and (key, offset) in started else STARTS
                    started.add((key, offset))
            yield with_starts(request, labels)
