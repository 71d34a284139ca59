"""Lets a single pass decode the first responses of a capture, whose API only later requests show.

At such a response, the run only reads ahead for those requests. A second run is told of them, and its lines are passed
on from that place. A capture without such a response is read once. See plugin/statistics/lookahead.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from collections.abc import Callable, Iterable, Iterator

STATISTIC = '-zkafka,ahead'
LINE = b'{"ahead":'
MAX_REQUESTS = 1000  # These fit into a command line on Windows.


class Lookahead:
    def __init__(self) -> None:
        self.has_begun = False
        self.passed = 0  # The second run repeats this many lines.
        self._requests: list[str] = []

    def watch(self, lines: Iterable[bytes], stop: Callable[[], None]) -> Iterator[bytes]:
        """Yield the lines of the first run that later requests cannot change. `stop` ends its input."""
        for line in lines:
            if not line.startswith(LINE) or not line.endswith(b'\n'):
                if not self.has_begun:
                    self.passed += 1
                    yield line
            elif (text := json.loads(line)['ahead']) == 'begin':
                self.has_begun = True
            elif text != 'end':
                self._requests.append(text)
            elif self.has_begun:
                stop()

    def options(self) -> list[str]:
        """Return the additional options of the second run."""
        return [','.join([STATISTIC, *self._requests[:MAX_REQUESTS]])] if self._requests else []
