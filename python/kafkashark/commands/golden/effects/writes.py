"""Finds out which batches the brokers have appended, and in which order.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses

from . import facts, notation
from .exchanges import NO_RESPONSE, UNANSWERED, Exchange
from .facts import ACCEPTED
from .producers import ABORTED, Producer, Producers, Transaction
from .scope import Scope

Line = tuple[str, str, str, int]  # see notation.Records
Position = tuple[int, int]  # the generation of a log, and an offset

NO_KEYS = 'null', '""'  # librdkafka also picks a random partition for an empty key
MAY_BE_APPENDED = NO_RESPONSE, 'REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'
ALREADY_WRITTEN = 'DUPLICATE_SEQUENCE_NUMBER'


@dataclasses.dataclass(slots=True)
class Write:
    """The records of one partition in a request, and in its retries if the producer is idempotent."""

    exchange: Exchange  # the attempt that has the outcome
    outcome: str
    partition: int
    records: list[Line]
    is_selected: bool
    is_whole: bool
    transaction: Transaction | None = None
    position: Position = (0, 0)

    @property
    def is_visible(self) -> bool:
        return self.outcome == ACCEPTED and (not self.transaction or self.transaction.outcome == ACCEPTED)


class Log:
    """The accepted writes of a partition. A new generation begins when its offsets start over, as in a new cluster."""

    def __init__(self) -> None:
        self.writes: list[Write] = []
        self.batches: dict[tuple[Producer, int], Write] = {}  # by sequence number, whatever their outcome
        self.generation = 0
        self.lacks_offsets = False  # as with acks=0
        self._end = 0
        self._known_since = 0  # the position of the response that has shown that end

    def append(self, write: Write, offset: int, is_retry: bool) -> None:
        if offset < 0:
            self.lacks_offsets, offset = True, self._end
        else:
            if offset < self._end and not is_retry and write.exchange.sent > self._known_since:
                self.generation, self._end = self.generation + 1, 0
            if offset >= self._end:
                self._end, self._known_since = offset + len(write.records), write.exchange.answered
        write.position = self.generation, offset
        self.writes.append(write)

    def add_to_holes(self, doubtful: list[Write], is_new: bool) -> None:
        """Accept writes without an acknowledgement if they fill exactly the offsets that no other write has got."""
        known = sorted((write.position[1], len(write.records), write.exchange.answered) for write in self.writes)
        if self.generation or self.lacks_offsets or not known:
            return
        offset, places = 0 if is_new else known[0][0], []
        rest = iter(doubtful)
        for start, count, answered in known:
            while offset < start and (write := next(rest, None)) and write.exchange.sent < answered:
                places.append((write, offset))
                offset += len(write.records)
            if offset != start:
                return
            offset += count
        for write, offset in places if len(places) == len(doubtful) else ():
            write.outcome = ACCEPTED
            self.append(write, offset, is_retry=True)


class Topic:
    def __init__(self) -> None:
        self.writes: list[Write] = []  # in the order of their first requests
        self.logs: dict[int, Log] = collections.defaultdict(Log)
        self.transactional_producers: set[int] = set()

    def is_scattered(self) -> bool:
        """Return whether any record has no fixed key, and so no fixed partition."""
        return any(key != shown or key in NO_KEYS for write in self.writes for key, shown, _, _ in write.records)


Topics = dict[tuple[str, int], Topic]  # by name and life: see Scope.lives


class Writes:
    """It also keeps the writes that are not selected, because they explain committed offsets."""

    def __init__(self, scope: Scope, producers: Producers) -> None:
        self.topics: Topics = collections.defaultdict(Topic)
        self.notation = notation.Records(scope.ignored, scope.span)
        self._scope, self._producers = scope, producers

    def current(self, name: str) -> Topic:
        """Return the topic that has this name since its last creation or deletion."""
        return self.topics[name, self._scope.lives.get(name, 0)]

    def add(self, exchange: Exchange) -> None:
        scope = self._scope
        results = {(row[0], row[1]): row for row in exchange.response or ()}
        for sent_topic, partition, producer_id, epoch, sequence, is_transactional, is_whole, rows in exchange.request:
            if result := results.get((sent_topic, partition)):
                outcome, offset = facts.outcome_of(result[2]), result[3]
            else:
                outcome, offset = exchange.silence if exchange.expects_response else ACCEPTED, -1
            name = scope.topic_in(None, sent_topic)
            scope.last_uses[exchange.client_id, name] = exchange.sent
            topic, records = self.current(name), list(map(self.notation, rows))
            outcome = ACCEPTED if outcome == ALREADY_WRITTEN else outcome
            write = Write(exchange, outcome, partition, records, scope.selects(exchange, name), is_whole)
            log = topic.logs[partition]
            if producer_id >= 0:
                producer = self._producers.find(exchange, producer_id, epoch)
                if (earlier := log.batches.get((producer, sequence))) and self._retry(log, earlier, write, offset):
                    continue
                log.batches[producer, sequence] = write
                if is_transactional:
                    write.transaction = producer.join(exchange)
                    topic.transactional_producers.add(producer_id)
            topic.writes.append(write)
            if outcome == ACCEPTED:
                log.append(write, offset, is_retry=False)

    def add_duplicates(self) -> None:
        """Without idempotence, a broker may append both an attempt that seems to fail and its retry."""
        for (_, life), topic in self.topics.items():
            doubtful: dict[int, list[Write]] = collections.defaultdict(list)
            for write in topic.writes if not topic.transactional_producers else ():
                if write.outcome in MAY_BE_APPENDED and write.is_whole:
                    doubtful[write.partition].append(write)
            for partition, writes in doubtful.items():
                topic.logs[partition].add_to_holes(writes, is_new=life > 0)

    def add_markers(self, exchange: Exchange) -> None:
        """An administrator can abort a transaction in one partition (KIP-664), and its producer does not notice."""
        if self._scope.is_broker(exchange.connection, exchange.client_id):
            return  # a coordinator's markers have the epoch of the next transaction (KIP-890), which may have begun
        responses = exchange.response['body']['markers'] if exchange.response else ()
        results = {marker['producerId']: marker['topics'] for marker in responses}
        for marker in exchange.request['body']['markers'] if exchange.request else ():
            transaction = self._producers.named_in(exchange, marker).transaction
            if marker['transactionResult'] or not transaction or transaction.is_over:
                continue
            for topic in results.get(marker['producerId'], ()):
                aborted = {one['partitionIndex'] for one in topic['partitions'] if not one['errorCode']}
                for write in self.current(topic['name']).writes:
                    if write.transaction is transaction and write.partition in aborted:
                        write.transaction = Transaction(exchange, ABORTED, is_over=True)

    def _retry(self, log: Log, earlier: Write, write: Write, offset: int) -> bool:
        """Take a write with the sequence number of an earlier one. Return whether both are the same write."""
        if write.records != earlier.records:
            return False
        if earlier.outcome == ACCEPTED:
            return write.outcome != ACCEPTED or offset in (-1, earlier.position[1]) or log.lacks_offsets
        if earlier.transaction and earlier.transaction.is_over:  # a rejected number is used again
            return False
        if write.outcome == ACCEPTED or earlier.outcome not in UNANSWERED:
            earlier.exchange, earlier.outcome, earlier.is_selected = write.exchange, write.outcome, write.is_selected
        if write.outcome == ACCEPTED:
            log.append(earlier, offset, is_retry=True)
        return True
