"""Keeps the slowest exchanges for `list --slowest`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import heapq
import json
from collections.abc import Iterator

from kafkashark.concealing.message_secrets import Json


class Ranking:
    """Ranks by response time, less the wait that the request asked for. Of equal exchanges, the earlier comes first."""

    def __init__(self, size: int, ranks_joins: bool) -> None:
        self._size, self._ranks_joins = size, ranks_joins
        self._heap: list[tuple[float, int, str]] = []  # as JSON, a line takes much less memory
        self._added = 0
        self.joins = 0  # that were left out
        self.unknown = 0  # responses whose time or whose requested wait is unknown

    def add(self, line: Json) -> None:
        wait = 0 if line['waits_for_group'] else line['max_wait_ms']
        if line['waits_for_group'] and not self._ranks_joins:
            self.joins += 1
        elif wait is None or 'response_ms' not in line:
            self.unknown += 'response_frame' in line
        elif len(self._heap) < self._size or line['response_ms'] - wait > self._heap[0][0]:
            self._added += 1
            push = heapq.heappush if len(self._heap) < self._size else heapq.heappushpop
            push(self._heap, (line['response_ms'] - wait, -self._added, json.dumps(line)))

    def lines(self) -> Iterator[Json]:
        return (json.loads(text) for *_, text in sorted(self._heap, reverse=True))
