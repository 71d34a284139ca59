"""The table of `kafkashark list`. Its columns are fixed, because a line is printed before the next one is known.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from kafkashark.base import terminal
from kafkashark.base.terminal import columns_of, shortened
from kafkashark.base.wire_text import printable
from kafkashark.cli.exchange_lines import duration
from kafkashark.results import Exchange

WIDE = 140  # columns from which there is room for the time of day and the API's version
MIN_TEXT = 20  # columns of a line on a terminal that is too narrow for the table
ARROW, INDENT = ' → ', ' ' * 8
MAX_PARTITIONS = 5  # of a topic, which are named one by one; more become ranges
NOTABLE_QUEUE_MS = 10


def ranges(numbers: list[int]) -> str:
    known = set(numbers)
    firsts, lasts = (sorted(one for one in known if one + step not in known) for step in (-1, 1))
    return ','.join(
        str(first) if first == last else f'{first}-{last}' for first, last in zip(firsts, lasts, strict=True)
    )


def places(partitions: dict[str, list[int]]) -> Iterator[str]:
    for topic, numbers in partitions.items():
        if len(numbers) > MAX_PARTITIONS:
            yield f'{topic} partitions {ranges(numbers)}'
        else:
            yield from [f'{topic}-{number}' for number in numbers] or [topic]


def describe_errors(row: Exchange) -> Iterator[str]:
    """Yield each error once, with all that it applies to."""
    kinds: dict[tuple[str, str | None, str | None], dict[str, list[int]]] = {}
    for error in row['errors']:
        topics = kinds.setdefault((error['error'], error['group'], error['message']), {})
        if error['topic'] is not None:
            topics.setdefault(error['topic'], []).extend([] if error['partition'] is None else [error['partition']])
    for (name, group, message), topics in kinds.items():
        words = (
            f'error {name}' if name.lstrip('-').isdigit() else name,
            ', '.join(places(topics)),
            group and f'group={group}',
        )
        text = ' '.join(filter(None, words))
        if len(kinds) == 1 and not (topics or group):  # the response's text names a transaction, a user or the like
            text = row['response'] or text
        yield printable(text + (f': {message}' if message else ''))


def remarks(row: Exchange) -> Iterator[str]:
    """Yield what explains a response time, or a line that seems to be there twice."""
    elapsed, wait, queue = row['response_ms'] or 0, row['max_wait_ms'] or 0, row['queue_ms'] or 0
    if 0 < wait <= elapsed:
        yield f' [asked to wait {wait} ms]'
    if queue >= max(NOTABLE_QUEUE_MS, elapsed / 2):
        yield f' [{duration(queue)} behind earlier requests]'
    if row['second_leg']:
        yield ' [copy after NAT or a proxy]'


class Table:
    """In a pipe, each exchange has one whole line. A terminal gets shortened texts, but all of each error."""

    def __init__(self) -> None:
        self._width, self._has_colors = terminal.width(), terminal.has_colours()
        self._is_wide = not self._width or self._width >= WIDE
        self._name_width = 24 if self._is_wide else max((self._width or 0) // 8 + 5, 10)
        self._frame_width = len('Frame')
        self.has_shortened = False

    def _styled(self, text: str, style: bytes) -> str:
        return f'{style.decode()}{text}{terminal.RESET.decode()}' if self._has_colors else text

    def _cell(self, name: str, kept_end: int = 0) -> str:
        if self._width and columns_of(name) > self._name_width:
            end = name[len(name) - kept_end :]
            name, self.has_shortened = shortened(name, self._name_width - columns_of(end)) + end, True
        return name + ' ' * (self._name_width - columns_of(name))

    def _columns(self, frame: str, time: str, client: str, api: str, elapsed: str) -> str:
        """The instances of an application often differ only in the end of their client IDs."""
        self._frame_width = max(self._frame_width, len(frame))
        time = time.ljust(12) if self._is_wide else time.rjust(7)
        cells = frame.rjust(self._frame_width), time, self._cell(client, 4), self._cell(api), elapsed.rjust(6), ''
        return ('  ' if self._is_wide else ' ').join(cells)

    def heading(self) -> str:
        columns = self._columns('Frame', 'Time (UTC)' if self._is_wide else 'Second', 'Client', 'API', 'ms')
        return self._styled(f'{columns}Request{ARROW}response', terminal.BOLD) + '\n'

    def _start(self, row: Exchange) -> str:
        api = row['api'] or ('-' if row['api_key'] is None else f'key {row["api_key"]}')
        elapsed = row['response_ms']
        return self._columns(
            str(row['request_frame'] or row['response_frame']),
            row['time'].partition('T')[2][:12] if self._is_wide else f'{row["seconds"]:.3f}',
            printable(row['client_id'] or row['client']),
            f'{api} v{row["api_version"]}' if self._is_wide and row['api_version'] is not None else api,
            '-' if elapsed is None else f'{elapsed:.{int(elapsed < 1000)}f}',
        )

    def line(self, row: Exchange) -> str:
        start, file = self._start(row), row['request_file'] or row['response_file']
        asked = printable(f'[{row["unpaired"]}]' if row['request'] is None else row['request'] or '-')
        ended = printable(row['unpaired'] or '' if row['response'] is None else row['response'] or 'ok')
        failures = [*describe_errors(row), *[ended] * (row['outcome'] == 'unanswered')]
        ended = '; '.join(failures) or ended
        notes, place = ''.join(remarks(row)), printable(f' [in {file}]' if file else '')
        color = terminal.COLOURS[b'error' if row['errors'] else b'warning']
        if not self._width or columns_of(start + asked + ARROW + ended + notes + place) <= self._width:
            return f'{start}{asked}{ARROW}{self._styled(ended, color) if failures else ended}{notes}{place}\n'

        room = max(self._width - columns_of(start), MIN_TEXT)
        if failures:
            self.has_shortened |= columns_of(asked) > room
            failures[-1] += notes + place
            below = (one for text in failures for one in terminal.wrapped(f'→ {text}', self._width - len(INDENT), '  '))
            return f'{start}{shortened(asked, room)}\n' + ''.join(
                f'{INDENT}{self._styled(one, color)}\n' for one in below
            )
        self.has_shortened = True
        room -= len(ARROW)
        ended = shortened(ended + notes + place, max(room // 2, room - columns_of(asked)))
        return f'{start}{shortened(asked, room - columns_of(ended))}{ARROW}{ended}\n'
