"""Keeps the slowest exchanges for `list --slowest`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import heapq
import json
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.tshark import channel


class Entry(NamedTuple):
    """Of two entries, the greater one ranks higher."""

    excess_ms: float  # the response time, less the wait that the request asked for
    negated_arrival: int  # Of two exchanges with the same time, the earlier one ranks higher.
    json: str  # The line takes much less memory as a text.


class Ranking:
    """Ranks exchanges by their response time, less the wait that the request asked for.

    Joins (JoinGroup and SyncGroup) wait for the other members on purpose, so they are skipped unless `ranks_joins`.
    """

    def __init__(self, size: int, ranks_joins: bool) -> None:
        self._size = size
        self._ranks_joins = ranks_joins
        self._heap: list[Entry] = []
        self._arrivals = 0
        self.skipped_joins = 0
        self.skipped_unknown = 0  # responses whose time or whose requested wait is unknown

    def add(self, line: channel.Exchange) -> None:
        if line['waits_for_group'] and not self._ranks_joins:
            self.skipped_joins += 1
            return
        if 'response_frame' not in line:
            return
        wait_ms = 0 if line['waits_for_group'] else line['max_wait_ms']
        if wait_ms is None or 'response_ms' not in line:
            self.skipped_unknown += 1
            return

        excess_ms = line['response_ms'] - wait_ms
        if len(self._heap) == self._size:
            fastest = self._heap[0]
            if excess_ms <= fastest.excess_ms:
                return
            heapq.heappop(self._heap)
        self._arrivals += 1
        heapq.heappush(self._heap, Entry(excess_ms, -self._arrivals, json.dumps(line)))

    def lines(self) -> Iterator[channel.Exchange]:
        """Yield the lines that were kept, the slowest first."""
        for entry in sorted(self._heap, reverse=True):
            yield json.loads(entry.json)
