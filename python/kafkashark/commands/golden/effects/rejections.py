"""Identifies the records that a share group has rejected. They are shown by their content, because offsets may vary.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import collections
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from kafkashark.base.quoting import Record

from ..tree import INDENT
from .exchanges import Exchange
from .notation import RecordLine
from .scope import Scope
from .writes import Log, Writes


class Partition(NamedTuple):
    topic_id: str
    number: int


def merged(ranges: Iterable[range]) -> list[range]:
    """Join the ranges that touch, so that it does not matter how a consumer has batched its acknowledgements."""
    joined: list[range] = []
    for offsets in sorted(ranges, key=lambda offsets: offsets.start):
        if joined and offsets.start <= joined[-1].stop:
            joined[-1] = range(joined[-1].start, max(joined[-1].stop, offsets.stop))
        else:
            joined.append(offsets)
    return joined


def written_records(log: Log) -> dict[int, RecordLine]:
    """Return the records of a partition by their offsets, if these are certain."""
    records: dict[int, RecordLine] = {}
    if not log.lacks_offsets and log.generation == 0:
        for write in log.writes:
            if write.is_whole:
                records.update(enumerate(write.records, write.offset))
    return records


def unseen(first: int, last: int, in_partition: str) -> str:
    offsets = f'offset {first}' if first == last else f'offsets {first} to {last}'
    return f'{INDENT}({offsets}{in_partition}, whose content is not in the capture)'


class Rejections:
    def __init__(self, scope: Scope, writes: Writes) -> None:
        self._scope = scope
        self._writes = writes
        self._fetched: dict[Partition, dict[int, Record]] = collections.defaultdict(dict)  # and then by offset
        self._logs: dict[Partition, Log] = {}

    def add(self, exchange: Exchange) -> None:
        """Take a ShareFetch or a ShareAcknowledge, and note where the records of its partitions can be found."""
        if not exchange.response:
            return
        for topic in exchange.response['body']['responses']:
            life = self._writes.current(self._scope.topic_name(None, topic['topicId']))
            for result in topic['partitions']:
                partition = Partition(topic['topicId'], result['partitionIndex'])
                self._logs.setdefault(partition, life.logs[partition.number])
                for batch in result.get('records') or ():
                    for record in batch.get('records', ()):
                        record.pop('timestamp', None)  # which the consumer has not set
                        self._fetched[partition][record['offset']] = record

    def lines(self, partition: Partition, rejected: Iterable[range]) -> Iterator[str]:
        scope = self._scope
        in_partition = scope.in_partition(partition.number)
        fetched = self._fetched[partition]
        written = written_records(self._logs.get(partition, Log()))
        known = sorted(fetched.keys() | written.keys())
        for offsets in merged(rejected):
            # The length of a range is a number from the wire, so only the known offsets in it are visited.
            position = offsets.start
            for offset in known[bisect.bisect_left(known, offsets.start) : bisect.bisect_left(known, offsets.stop)]:
                if offset > position:
                    yield unseen(position, offset - 1, in_partition)
                position = offset + 1
                if offset in fetched:
                    scope.undecoded.add(partition.topic_id, [fetched[offset]])
                    yield scope.notation.describe(fetched[offset]).text(in_partition)
                else:
                    yield written[offset].text(in_partition)
            if position < offsets.stop:
                yield unseen(position, offsets.stop - 1, in_partition)
