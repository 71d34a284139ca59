"""Lists the records of each topic: those that a consumer with read_committed gets, and those that finally failed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import operator
import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from kafkashark.base.program import Failure

from ..tree import INDENT
from . import facts
from .failed_writes import FailedWrites
from .notation import AGAIN, DELETED, NULL, UUID, RecordLine
from .scope import Scope
from .writes import NO_KEYS, Topic, Topics, Write

Batch = tuple[int, list[RecordLine]]  # a partition, and records for it
Run = list[str]  # the lines of one key, which stay together when the text is sorted

JOIN_STORE = re.compile('SUBSCRIPTION-STATE-STORE|-subscription-store-|OUTERSHARED|-shared-join-store-')
WINDOWED_KEY = re.compile('0x.+00000.{11}(.{8})?')  # ends with a time in milliseconds, and maybe a sequence number
INTERMEDIATE = '(intermediate results of Kafka Streams, which --compacted leaves out)'


class Block(NamedTuple):
    """A title with the records below it. The text is sorted by these members."""

    shown_topic: str
    fault: str  # empty if the records were written
    runs: list[Run]


def has_bookkeeping(name: str, changelog: list[Write]) -> bool:
    """Return whether a changelog holds internal state of Kafka Streams: of joins, windows, sessions or suppress()."""
    if JOIN_STORE.search(name):
        return True
    for write in changelog:
        for record in write.records:
            if WINDOWED_KEY.fullmatch(record.key) or record.has_suppress_header:
                return True
    return False


class TopicLines:
    def __init__(self, scope: Scope, is_compacted: bool) -> None:
        self._scope = scope
        self._is_compacted = is_compacted
        self._failed_writes = FailedWrites(scope, is_compacted)

    def _runs(self, batches: Iterable[Batch], marks_repeats: bool = False, deletes_keys: bool = False) -> list[Run]:
        """Return the lines of each key in their order. Each record without a key is a run of its own.

        Keys with different UUIDs look alike, so with `marks_repeats` the later lines of such a key have AGAIN.
        With `deletes_keys`, a tombstone is not listed, and removes the earlier lines of its key.
        """
        has_partitions = not self._scope.ignores_partitions()
        by_partition: dict[str, dict[str, Run]] = collections.defaultdict(lambda: collections.defaultdict(list))
        runs = []
        for partition, records in batches:
            in_partition = f' in partition {partition}' if has_partitions else ''
            by_key = by_partition[in_partition]
            for record in records:
                key = record.key
                if deletes_keys and record.is_plain_tombstone:
                    by_key.pop(key, None)
                elif key == NULL:
                    runs.append([INDENT + record.rest])
                elif key in NO_KEYS:
                    runs.append([f'{INDENT}{record.shown_key}: {record.rest}'])
                elif key == record.shown_key:
                    by_key[key].append(f'{INDENT}{key}{in_partition}: {record.rest}')
                else:
                    # The key varies between captures, and so does its partition, which is therefore left out.
                    # The search for UUID also finds a "uuid" that is no placeholder, as in the key {"uuid":*}.
                    # Texts that users have stored have AGAIN there too, so the search must stay as it is.
                    is_repeat = marks_repeats and key in by_key and UUID in record.shown_key
                    mark = AGAIN if is_repeat else ''
                    by_key[key].append(f'{INDENT}{record.shown_key}{mark}: {record.rest}')
        for by_key in by_partition.values():
            runs.extend(by_key.values())
        return runs

    def _written(self, name: str, writes: list[Write]) -> list[Run]:
        """Return the lines for the visible writes of a topic."""
        for write in writes:
            if not write.is_whole:
                raise Failure(f'the records in {self._scope.cite_request(write.exchange)} cannot all be decoded')
        is_repartition = self._scope.is_repartition_topic(name)
        is_changelog = self._scope.is_changelog(name)
        if self._is_compacted:
            is_intermediate = is_repartition or (is_changelog and has_bookkeeping(name, writes))
            if is_intermediate:
                return [[INDENT + INTERMEDIATE]]

        if not self._scope.ignores_partitions():
            writes.sort(key=operator.attrgetter('generation', 'offset'))
        batches = ((write.partition, write.records) for write in writes)
        if self._is_compacted:
            # The cache of Kafka Streams may drop a deleted key before it is ever written to the changelog.
            return [run[-1:] for run in self._runs(batches, deletes_keys=is_changelog)]
        if is_repartition:  # several tasks write each key there, in any order
            return [sorted(run) for run in self._runs(batches)]
        return self._runs(batches, marks_repeats=True)

    def _written_blocks(self, name: str, topic: Topic) -> Iterator[Block]:
        """Yield a block for the records that remain in a topic, and one for those that were deleted later."""
        deletions = {partition: self._scope.last_deletion(name, partition=partition) for partition in topic.logs}
        by_note: dict[str, list[Write]] = collections.defaultdict(list)
        for write in topic.writes:
            if write.is_selected and write.is_visible:
                note = DELETED if write.exchange.request_position < deletions[write.partition] else ''
                by_note[note].append(write)
        for note, writes in by_note.items():
            if runs := self._written(name, writes):
                yield Block(self._scope.shown_topic(name) + note, fault='', runs=sorted(runs))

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
            runs = [sorted(run) for run in self._runs(batches)]
            yield Block(self._scope.shown_topic(name), fault, sorted(runs))

    def lines(self, topics: Topics) -> Iterator[str]:
        lives_by_name: dict[str, list[Topic]] = collections.defaultdict(list)
        for (name, _), topic in topics.items():
            lives_by_name[name].append(topic)
        blocks: list[Block] = []
        for name, lives in lives_by_name.items():
            if name not in facts.internal_topics():
                for topic in lives:
                    blocks.extend(self._written_blocks(name, topic))
            blocks.extend(self._failed_blocks(name, lives))
        for block in sorted(blocks):
            if block.fault:
                yield f'failed to write to {block.shown_topic}: {block.fault}'
            else:
                yield f'wrote to {block.shown_topic}'
            yield from itertools.chain.from_iterable(block.runs)
        self._failed_writes.warn_of_omissions()
