"""Lets a single pass decode the first responses of a capture, whose API and client only later requests show.

At such a response, the run only reads ahead for those requests. A second run is told of them, and its lines are passed
on from that place. A capture without such a response is read once. See plugin/statistics/lookahead.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import json
import tempfile
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

STATISTIC = '-zkafka,ahead'
LINE = b'{"ahead":'


class Lookahead:
    def __init__(self) -> None:
        self.first_frame = 0  # of such a response; 0: none
        self.passed = 0  # The second run repeats this many lines.
        self._requests: list[str] = []

    def watch(self, lines: Iterable[bytes], stop: Callable[[], None]) -> Iterator[bytes]:
        """Yield the lines of the first run that later requests cannot change. `stop` ends its input."""
        for line in lines:
            if not line.startswith(LINE) or not line.endswith(b'\n'):
                if not self.first_frame:
                    self.passed += 1
                    yield line
            elif isinstance(value := json.loads(line)['ahead'], int):
                self.first_frame = value
            elif value != 'end':
                self._requests.append(value)
            elif self.first_frame:
                stop()

    @contextlib.contextmanager
    def option(self) -> Iterator[str]:
        """Yield the option of the second run. Thousands of connections would not fit into a command line."""
        with tempfile.TemporaryDirectory(prefix='kafkashark-') as folder:
            path = Path(folder, 'requests')
            path.write_text('\n'.join(self._requests), encoding='ascii')
            yield f'{STATISTIC},{path}'
