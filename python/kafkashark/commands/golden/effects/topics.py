"""Lists the records of each topic: those that a consumer with read_committed gets, and those that finally failed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import operator
import re
from collections.abc import Iterable, Iterator

from kafkashark.base.program import Failure, counted, warn

from ..tree import INDENT
from . import facts
from .exchanges import HIDDEN, NO_RESPONSE
from .facts import ACCEPTED
from .notation import AGAIN, DELETED, HEADERS, UUID
from .producers import ABORTED, OPEN
from .scope import Scope
from .writes import MAY_BE_APPENDED, NO_KEYS, Line, Topic, Topics, Write

UNREAD: Line = 'null', 'null', '(records that cannot be decoded)', 0
JOIN_STORE = re.compile('SUBSCRIPTION-STATE-STORE|-subscription-store-|OUTERSHARED|-shared-join-store-')
WINDOWED_KEY = re.compile('0x.+00000.{11}(.{8})?')  # ends with a time in milliseconds, and maybe a sequence number
INTERMEDIATE = '(intermediate results of Kafka Streams, which --compacted leaves out)'


def has_bookkeeping(name: str, changelog: list[Write]) -> bool:
    """Return whether a store is that of a join, of windows or sessions, or of suppress(), which adds a header."""
    records = (record for write in changelog for record in write.records)
    is_join = JOIN_STORE.search(name) is not None
    return is_join or any(WINDOWED_KEY.fullmatch(key) or f'{HEADERS}v=0x' in rest for key, _, rest, _ in records)


class TopicLines:
    def __init__(self, scope: Scope, is_compacted: bool) -> None:
        self._scope, self._is_compacted = scope, is_compacted
        self._uncommitted: list[Write] = []
        self._repeated: list[Write] = []  # once for each record that was sent again, and may be there twice

    def _runs(self, writes: Iterable[tuple[int, list[Line]]], is_compacted: bool, is_sorted: bool) -> list[list[str]]:
        """Return the lines of each key in their order. Each record without a key stands alone."""
        has_partitions, keeps_order = not self._scope.ignores_partitions(), not (is_compacted or is_sorted)
        by_partition: dict[str, dict[str, list[str]]] = collections.defaultdict(lambda: collections.defaultdict(list))
        alone = []
        for partition, records in writes:
            place = f' in partition {partition}' if has_partitions else ''
            by_key = by_partition[place]
            for key, shown, rest, _ in records:
                if key in NO_KEYS:
                    alone.append([INDENT + rest if key == 'null' else f'{INDENT}{shown}: {rest}'])
                elif key == shown:
                    by_key[key].append(f'{INDENT}{shown}{place}: {rest}')
                else:
                    mark = AGAIN * (keeps_order and key in by_key and UUID in shown)
                    by_key[key].append(f'{INDENT}{shown}{mark}: {rest}')
        runs = [run for by_key in by_partition.values() for run in by_key.values()]
        return alone + ([run[-1:] for run in runs] if is_compacted else list(map(sorted, runs)) if is_sorted else runs)

    def _written(self, name: str, writes: list[Write]) -> list[list[str]]:
        if damaged := next((write for write in writes if not write.is_whole), None):
            raise Failure(f'the records in {self._scope.request(damaged.exchange)} cannot all be decoded')
        is_intermediate = self._scope.is_repartition_topic(name)  # several tasks write each key there
        is_state = self._is_compacted and self._scope.is_changelog(name)
        if is_intermediate and self._is_compacted or is_state and has_bookkeeping(name, writes):
            return [[INDENT + INTERMEDIATE]]
        if not self._scope.ignores_partitions():
            writes.sort(key=operator.attrgetter('position'))
        runs = self._runs(((write.partition, write.records) for write in writes), self._is_compacted, is_intermediate)
        if is_state:  # the cache may drop a key before it is ever written
            return [run for run in runs if not run[0].endswith(': null')]
        return runs

    def _fault(self, write: Write) -> str:
        """Return why a write has failed, if that does not depend on the moment at which its transaction ended."""
        transaction, outcome = write.transaction, write.outcome
        if not transaction or transaction.outcome == ACCEPTED:
            return self._scope.known(outcome, write.exchange)
        if transaction.outcome not in (OPEN, ABORTED):
            return f'{self._scope.known(transaction.outcome, transaction.exchange)} at the commit'
        if transaction.is_left_open and outcome in (ACCEPTED, HIDDEN):
            self._uncommitted.append(write)
        is_given_up = not transaction.is_left_open and (outcome == NO_RESPONSE or facts.is_transient(outcome))
        return ACCEPTED if is_given_up or outcome == HIDDEN else outcome

    def _failed(self, writes: Iterable[Write]) -> Iterable[tuple[Write, Line, str]]:
        """Return the records that were not sent again after a fault. A retry may be in other batches."""
        failed: dict[object, tuple[Write, Line, str]] = {}
        for write in writes:
            fault = write.is_selected and (write.outcome or write.transaction) and self._fault(write)
            if not (fault or failed):
                continue
            for record in write.records + [UNREAD] * (not write.is_whole):
                identity: object = record
                if write.transaction:  # the application repeats it, with new times and other intermediate values
                    identity = record[0] if self._is_compacted and record[0] not in NO_KEYS else record[:3]
                earlier = failed.get(identity)
                if earlier and earlier[0] is not write and write.exchange.sent > earlier[0].exchange.answered:
                    del failed[identity]
                    if earlier[2].startswith(MAY_BE_APPENDED) and earlier[1] == record:
                        self._repeated.append(earlier[0])
                if fault:
                    failed[identity] = write, record, fault
        return failed.values()

    def _blocks(self, name: str, lives: list[Topic]) -> Iterator[tuple[str, str, list[list[str]]]]:
        """Yield the name of a topic as it is shown, a fault or ACCEPTED, and the runs of lines below their title."""
        for topic in lives if name not in facts.internal_topics() else ():
            visible: dict[str, list[Write]] = collections.defaultdict(list)
            deletions = {number: self._scope.last_deletion(name, None, number) for number in topic.logs}
            for write in topic.writes:
                if write.is_selected and write.is_visible:
                    visible[DELETED * (write.exchange.sent < deletions[write.partition])].append(write)
            for note, writes in visible.items():
                if runs := self._written(name, writes):
                    yield self._scope.topic(name) + note, ACCEPTED, sorted(runs)
        failed: dict[str, list[tuple[int, list[Line]]]] = collections.defaultdict(list)
        for write, record, fault in self._failed(write for topic in lives for write in topic.writes):
            failed[fault].append((write.partition, [record]))
        for fault, records in failed.items():
            yield self._scope.topic(name), fault, sorted(self._runs(records, is_compacted=False, is_sorted=True))

    def lines(self, topics: Topics) -> Iterator[str]:
        lives: dict[str, list[Topic]] = collections.defaultdict(list)
        for (name, _), topic in topics.items():
            lives[name].append(topic)
        for name, fault, runs in sorted(block for one in lives.items() for block in self._blocks(*one)):
            yield f'failed to write to {name}: {fault}' if fault else f'wrote to {name}'
            yield from itertools.chain.from_iterable(runs)
        self._warn()

    def _warn(self) -> None:
        if self._uncommitted:
            count = counted(sum(len(write.records) for write in self._uncommitted), 'record')
            example = self._scope.request(self._uncommitted[0].exchange)
            warn(f'left out: {count} of transactions that do not end in the capture, as in {example}')
        if self._repeated:
            count, example = counted(len(self._repeated), 'record'), self._scope.request(self._repeated[0].exchange)
            warn(f'warning: a retry may have written {count} twice, as in {example}; the text has no such copy')
