"""Finds out which batches the brokers have appended, and in which order.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
from collections.abc import Sequence

from kafkashark.base import quoting

from . import facts, notation
from .exchanges import NO_RESPONSE, UNANSWERED, Exchange
from .facts import ACCEPTED
from .producers import ABORTED, Producer, Producers, Transaction
from .scope import Scope
from .stores import CHANGELOG

NO_KEYS = quoting.NULL, notation.EMPTY  # librdkafka also picks a random partition for an empty key
NO_OFFSET = -1
# After these outcomes, the leader may have the batch in its log although the producer sees a failure.
MAY_BE_APPENDED = NO_RESPONSE, 'REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'
ALREADY_WRITTEN = 'DUPLICATE_SEQUENCE_NUMBER'
ALL_ACKS = -1
# How records are delivered. The text mentions the first only beside another.
FULLY_ACKNOWLEDGED = 'acks=all'
IN_TRANSACTIONS = 'in transactions'


@dataclasses.dataclass(slots=True)
class Write:
    """The records of one partition in a request, and in its retries if the producer is idempotent."""

    exchange: Exchange  # the attempt from which `outcome` comes
    outcome: str
    partition: int
    records: list[notation.RecordLine]
    is_selected: bool
    is_whole: bool  # all its records could be decoded
    acks: int | None  # None in Kafka 0.7, which never acknowledges a write
    changelog_records: Sequence[quoting.Record] = ()  # as the plugin has printed them, if --compacted needs that
    transaction: Transaction | None = None
    generation: int = 0  # of the Log that has accepted it
    offset: int = 0  # of its first record in that Log

    @property
    def is_visible(self) -> bool:
        """Whether a consumer with read_committed gets the records."""
        return self.outcome == ACCEPTED and (not self.transaction or self.transaction.outcome == ACCEPTED)

    @property
    def delivery(self) -> str:
        if self.acks != ALL_ACKS:
            acks = f'acks={self.acks or 0}'
            return f'{IN_TRANSACTIONS} with {acks}' if self.transaction else acks
        return IN_TRANSACTIONS if self.transaction else FULLY_ACKNOWLEDGED


class Log:
    """The accepted writes of a partition. A new generation begins when its offsets start over, as in a new cluster."""

    def __init__(self) -> None:
        self.writes: list[Write] = []
        self.batches: dict[tuple[Producer, int], Write] = {}  # by producer and sequence number, whatever their outcome
        self.generation = 0
        self.lacks_offsets = False  # as with acks=0
        self._end = 0  # the offset after the last known record
        self._known_since = 0  # the position of the response that has shown that end

    def append(self, write: Write, offset: int, is_retry: bool) -> None:
        """Add an accepted write at its base offset, or at the end if that is unknown."""
        if offset < 0:
            self.lacks_offsets = True
            offset = self._end
        else:
            # Within one log, only a retry or a request that was already in flight gets an offset before the end.
            if offset < self._end and not is_retry and write.exchange.request_position > self._known_since:
                self.generation += 1
                self._end = 0
            if offset >= self._end:
                self._end = offset + len(write.records)
                self._known_since = write.exchange.response_position
        write.generation = self.generation
        write.offset = offset
        self.writes.append(write)

    def add_if_retry(self, earlier: Write, write: Write, offset: int) -> bool:
        """Merge a write into an earlier one with the same sequence number if it is a retry. Return whether it is."""
        if write.records != earlier.records:
            return False
        # After an accepted write, the same batch is a retry unless the broker has accepted it at another offset.
        if earlier.outcome == ACCEPTED:
            return write.outcome != ACCEPTED or offset in (NO_OFFSET, earlier.offset) or self.lacks_offsets
        # A rejected batch leaves its sequence number free. If a later transaction uses that number, it is no retry.
        if earlier.transaction and earlier.transaction.is_over:
            return False
        # An unanswered attempt may have been appended, so a failed retry does not replace its outcome.
        if write.outcome == ACCEPTED or earlier.outcome not in UNANSWERED:
            earlier.exchange = write.exchange
            earlier.outcome = write.outcome
            earlier.is_selected = write.is_selected
        if write.outcome == ACCEPTED:
            self.append(earlier, offset, is_retry=True)
        return True

    def add_to_holes(self, doubtful: list[Write], is_new: bool) -> None:
        """Accept writes without an acknowledgement if they fill exactly the offsets that no other write has got.

        `is_new` says that the topic began in the capture, so that a hole may also precede the first accepted write.
        """
        if self.generation > 0 or self.lacks_offsets or not self.writes:
            return
        accepted = sorted(
            self.writes, key=lambda write: (write.offset, len(write.records), write.exchange.response_position)
        )
        next_offset = 0 if is_new else accepted[0].offset
        unplaced = collections.deque(doubtful)
        offsets = []
        for following in accepted:
            while next_offset < following.offset and unplaced:
                write = unplaced.popleft()
                if write.exchange.request_position >= following.exchange.response_position:
                    # The write was sent too late to be in this hole.
                    return
                offsets.append(next_offset)
                next_offset += len(write.records)
            if next_offset != following.offset:
                return
            next_offset += len(following.records)
        if unplaced:
            return
        for write, offset in zip(doubtful, offsets, strict=True):
            write.outcome = ACCEPTED
            self.append(write, offset, is_retry=True)


class Topic:
    """The writes in one life of a topic. A new life begins whenever a topic of that name is created or deleted."""

    def __init__(self) -> None:
        self.writes: list[Write] = []  # in the order of their first requests
        self.logs: dict[int, Log] = collections.defaultdict(Log)  # by partition
        self.transactional_producers: set[int] = set()

    def is_scattered(self) -> bool:
        """Return whether any record has no fixed key, and so no fixed partition."""
        for write in self.writes:
            for record in write.records:
                if record.key != record.shown_key or record.key in NO_KEYS:
                    return True
        return False


Topics = dict[tuple[str, int], Topic]  # by name, and by the position at which the life began, or 0


class Writes:
    """Collects the writes of all topics. It also keeps those that are not selected, which explain committed offsets."""

    def __init__(self, scope: Scope, producers: Producers) -> None:
        self.topics: Topics = collections.defaultdict(Topic)
        self._scope = scope
        self._producers = producers

    def current(self, name: str) -> Topic:
        """Return the topic that has this name since its last creation or deletion."""
        return self.topics[name, self._scope.life_starts.get(name, 0)]

    def _note_records(self, topic: str, write: Write, records: list[quoting.Record]) -> None:
        """Keep what is needed of the records besides their lines."""
        if write.is_selected:
            self._scope.undecoded.add(topic, records)
        if self._scope.rules.is_compacted and topic.endswith(CHANGELOG):
            write.changelog_records = records

    def add(self, exchange: Exchange) -> None:
        """Take a Produce. Its request and its response are lists with a row for each partition."""
        scope = self._scope
        results = {}
        for name_or_id, partition, code, offset in exchange.response or ():
            results[name_or_id, partition] = facts.outcome_of(code), offset

        for batch in exchange.request:
            name_or_id, partition, acks, producer_id, epoch, sequence, is_transactional, is_whole, rows = batch
            if result := results.get((name_or_id, partition)):
                outcome, offset = result
            else:
                outcome = exchange.missing_outcome if exchange.expects_response else ACCEPTED
                offset = NO_OFFSET
            if outcome == ALREADY_WRITTEN:
                outcome = ACCEPTED
            name = scope.topic_name(None, name_or_id)
            scope.last_uses[exchange.client_id, name] = exchange.request_position
            records = list(map(scope.notation.describe, rows))
            write = Write(exchange, outcome, partition, records, scope.selects(exchange, name), is_whole, acks)
            self._note_records(name, write, rows)

            topic = self.current(name)
            log = topic.logs[partition]
            if producer_id >= 0:  # the producer is idempotent
                producer = self._producers.find(exchange, producer_id, epoch)
                earlier = log.batches.get((producer, sequence))
                if earlier and log.add_if_retry(earlier, write, offset):
                    continue
                log.batches[producer, sequence] = write
                if is_transactional:
                    write.transaction = producer.join(exchange)
                    topic.transactional_producers.add(producer_id)
            topic.writes.append(write)
            if outcome == ACCEPTED:
                log.append(write, offset, is_retry=False)

    def add_duplicates(self) -> None:
        """Accept the writes that seemed to fail, if the offsets of the others prove that they were appended.

        Without idempotence, a broker may append both such an attempt and its retry.
        """
        for (_, began), topic in self.topics.items():
            if topic.transactional_producers:  # their markers take offsets too, so a hole proves nothing
                continue
            doubtful: dict[int, list[Write]] = collections.defaultdict(list)
            for write in topic.writes:
                if write.outcome in MAY_BE_APPENDED and write.is_whole:
                    doubtful[write.partition].append(write)
            for partition, writes in doubtful.items():
                topic.logs[partition].add_to_holes(writes, is_new=began > 0)

    def add_markers(self, exchange: Exchange) -> None:
        """Take a WriteTxnMarkers, with which an administrator aborts a transaction in single partitions (KIP-664).

        The producer does not notice that, and may still commit its writes to other partitions.
        """
        if self._scope.is_broker(exchange.connection, exchange.client_id):
            return  # a coordinator's markers have the epoch of the next transaction (KIP-890), which may have begun
        if not exchange.request:
            return
        responses = exchange.response['body']['markers'] if exchange.response else ()
        results = {marker['producerId']: marker['topics'] for marker in responses}
        for marker in exchange.request['body']['markers']:
            transaction = self._producers.named_in(exchange, marker).transaction
            is_commit = marker['transactionResult']
            if is_commit or not transaction or transaction.is_over:
                continue
            for topic in results.get(marker['producerId'], ()):
                aborted = {result['partitionIndex'] for result in topic['partitions'] if not result['errorCode']}
                for write in self.current(topic['name']).writes:
                    if write.transaction is transaction and write.partition in aborted:
                        write.transaction = Transaction(exchange, ABORTED, is_over=True)
