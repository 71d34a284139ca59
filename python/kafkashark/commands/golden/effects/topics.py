"""Lists the records of each topic: those that a consumer with read_committed gets, and those that finally failed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import operator
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from kafkashark.base.program import Failure

from ..tree import INDENT
from . import drafts, facts
from .failed_writes import FailedWrites
from .notation import DELETED, RecordLine
from .scope import Scope
from .stores import Changelog
from .writes import FULLY_ACKNOWLEDGED, NO_KEYS, Topic, Topics, Write

Batch = tuple[int, list[RecordLine]]  # a partition, and records for it
Records = list[RecordLine]  # the records of a partition, in their order
Run = str  # lines that stay together when the text is sorted, such as those of one key

INTERMEDIATE = '(intermediate results of Kafka Streams, which --compacted leaves out)'


class Block(NamedTuple):
    """A title with the records below it."""

    shown_topic: str
    fault: str  # empty if the records were written
    runs: list[Run]
    delivery: str = ''  # ends the title

    def place(self) -> tuple[str, str, str]:
        """Return what the blocks are sorted by."""
        return drafts.shape_of(self.shown_topic), self.fault, self.delivery

    def text(self) -> str:
        title = f'failed to write to {self.shown_topic}: {self.fault}' if self.fault else f'wrote to {self.shown_topic}'
        return '\n'.join([title + self.delivery, *self.runs])


def sorted_texts(blocks: list[Block]) -> Iterator[str]:
    """Sort blocks by their titles. If masks have made these alike, sort them by their records."""
    for _, group in itertools.groupby(sorted(blocks, key=Block.place), Block.place):
        alike = list(group)
        if len(alike) == 1:
            yield alike[0].text()
        else:
            alike.sort(key=lambda block: list(map(drafts.shape_of, block.runs)))
            yield from drafts.with_ties((drafts.shape_of(text), text) for text in map(Block.text, alike))


def compacted(log: Records, drops_tombstones: bool) -> Records:
    """Keep the last record of each key, and all records without a key."""
    last_places = {record.key: place for place, record in enumerate(log)}
    kept = []
    for place, record in enumerate(log):
        if drops_tombstones and record.deletes_key:
            continue
        if record.key in NO_KEYS or last_places[record.key] == place:
            kept.append(record)
    return kept


def with_delivery(write: Write) -> list[RecordLine]:
    """Return the records of a write, for a topic whose writes are not all delivered in the same way."""
    if write.delivery == FULLY_ACKNOWLEDGED:
        return write.records
    return [record._replace(rest=f'{record.rest}; {write.delivery}') for record in write.records]


class TopicLines:
    def __init__(self, scope: Scope, topics: Topics) -> None:
        self._scope = scope
        self._rules = scope.rules
        self._failed_writes = FailedWrites(scope)
        self._lives: dict[str, list[Topic]] = collections.defaultdict(list)  # by name
        for (name, _), topic in topics.items():
            self._lives[name].append(topic)

    def _logs(self, batches: Iterable[Batch]) -> dict[str, Records]:
        """Return the records by the words for their partition."""
        logs: dict[str, Records] = collections.defaultdict(list)
        for partition, records in batches:
            logs[self._scope.in_partition(partition)] += records
        return logs

    def _runs_of_keys(self, logs: dict[str, Records], is_ordered: bool) -> list[Run]:
        """Return a run for each key, which is sorted unless `is_ordered`, and one for each record without a key."""
        runs = []
        for in_partition, log in logs.items():
            by_key: dict[str, list[str]] = collections.defaultdict(list)
            for record in log:
                if record.key in NO_KEYS:
                    runs.append(record.text(in_partition))
                elif is_ordered and record.key in by_key:
                    by_key[record.key].append(self._rules.notation.repeated(record).text(in_partition))
                else:
                    by_key[record.key].append(record.text(in_partition))
            for lines in by_key.values():
                runs.append('\n'.join(lines if is_ordered else drafts.in_order(lines)))
        return runs

    def _is_intermediate(self, name: str, writes: list[Write]) -> bool:
        if not self._scope.is_changelog(name):
            return self._scope.is_repartition_topic(name)
        records = [record for write in writes for record in write.changelog_records]
        changelog = Changelog(name, records, self._scope.cleanup_policies.get(name), self._lives)
        return self._rules.is_intermediate(changelog)

    def _written(self, name: str, writes: list[Write], marks_delivery: bool) -> list[Run]:
        """Return the lines for the visible writes of a topic."""
        scope = self._scope
        for write in writes:
            if not write.is_whole:
                raise Failure(f'the records in {scope.cite_request(write.exchange)} cannot all be decoded')
        if self._rules.is_compacted and self._is_intermediate(name, writes):
            scope.undecoded.forget(name)
            return [INDENT + INTERMEDIATE]

        if not scope.ignores_partitions():
            writes.sort(key=operator.attrgetter('generation', 'offset'))
        if marks_delivery:
            logs = self._logs((write.partition, with_delivery(write)) for write in writes)
        else:
            logs = self._logs((write.partition, write.records) for write in writes)
        if self._rules.is_compacted:
            # The cache of Kafka Streams may drop a deleted key before it is ever written to the changelog.
            is_changelog = scope.is_changelog(name)
            logs = {words: compacted(log, drops_tombstones=is_changelog) for words, log in logs.items()}
        if scope.ignores_order(name):
            return self._runs_of_keys(logs, is_ordered=False)
        if self._rules.keeps_order:
            return ['\n'.join(record.text(words) for record in log) for words, log in logs.items() if log]
        # Several tasks write each key of a repartition topic, in any order.
        return self._runs_of_keys(logs, is_ordered=not scope.is_repartition_topic(name))

    def _written_blocks(self, name: str, topic: Topic) -> Iterator[Block]:
        """Yield a block for the records that remain in a topic, and one for those that were deleted later."""
        deletions = {partition: self._scope.last_deletion(name, partition=partition) for partition in topic.logs}
        by_note: dict[str, list[Write]] = collections.defaultdict(list)
        for write in topic.writes:
            if write.is_selected and write.is_visible:
                note = DELETED if write.exchange.request_position < deletions[write.partition] else ''
                by_note[note].append(write)
        for note, writes in by_note.items():
            deliveries = sorted({write.delivery for write in writes})
            delivery = ''
            if self._rules.shows_delivery and deliveries != [FULLY_ACKNOWLEDGED]:
                delivery = f' ({" or ".join(deliveries)})'
            if runs := self._written(name, writes, marks_delivery=self._rules.shows_delivery and len(deliveries) > 1):
                yield Block(self._scope.shown_topic(name) + note, '', drafts.in_order(runs), delivery)

    def _failed_blocks(self, name: str, lives: list[Topic]) -> Iterator[Block]:
        """Yield a block for each fault.

        `lives` has a Topic for each period between creations and deletions of this name. They are searched together,
        because a write may fail before the topic is created, and its retry succeed afterwards.
        """
        writes = itertools.chain.from_iterable(topic.writes for topic in lives)
        by_fault: dict[str, list[Batch]] = collections.defaultdict(list)
        for failed in self._failed_writes.final_failures(writes):
            by_fault[failed.fault.text].append((failed.write.partition, [failed.record]))
        for fault, batches in by_fault.items():
            runs = self._runs_of_keys(self._logs(batches), is_ordered=False)
            yield Block(self._scope.shown_topic(name), fault, drafts.in_order(runs))

    def lines(self) -> Iterator[str]:
        blocks: list[Block] = []
        for name, lives in self._lives.items():
            if name not in facts.internal_topics():
                for topic in lives:
                    blocks.extend(self._written_blocks(name, topic))
            blocks.extend(self._failed_blocks(name, lives))
        yield from sorted_texts(blocks)
        self._failed_writes.warn_of_omissions()
