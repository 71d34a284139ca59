"""The table of `kafkashark list`. Its columns are fixed, because a line is printed before the next one is known.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator

from kafkashark.base import terminal
from kafkashark.base.terminal import columns_of, shortened, styled
from kafkashark.base.wire_text import printable
from kafkashark.cli.exchange_lines import duration
from kafkashark.results import Exchange

WIDE = 140  # columns from which there is room for the time of day and the API's version
MIN_TEXT = 20  # columns of a line on a terminal that is too narrow for the table
ARROW, INDENT = ' → ', ' ' * 8
MAX_PARTITIONS = 5  # of a topic, which are named one by one; more become ranges
NOTABLE_QUEUE_MS = 10
BOTH_TEXTS = 45  # columns below which only the request is worth showing in part
PARTY = re.compile(r'(?:^| )((?:group|transaction|member)=[^ ,]+)')
NOTABLE = re.compile(r'throttled|refused|[A-Z]+_[A-Z]+')  # in a response without an error code of its own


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


def describe_unplaced(response: str, errors: list[tuple[str, str | None]]) -> list[str]:
    """For errors without a topic or a group, the text of the response names the transaction, the user or the like."""
    if len(errors) == 1 and ';' not in response:
        return [': '.join(filter(None, [response, errors[0][1]]))]
    return [response] + [': '.join(filter(None, one)) for one in errors if one[1] or one[0] not in response]


def describe_errors(row: Exchange) -> Iterator[str]:
    """Yield each error once, with all that it applies to."""
    kinds: dict[tuple[str, str | None, str | None], dict[str, list[int]]] = {}
    for error in row['errors']:
        topics = kinds.setdefault((error['error'], error['group'], error['message']), {})
        if error['topic'] is not None:
            topics.setdefault(error['topic'], []).extend([] if error['partition'] is None else [error['partition']])
    if kinds and not any(topics or group for (_, group, _), topics in kinds.items()):
        yield from describe_unplaced(row['response'] or '', [(name, message) for name, _, message in kinds])
        return
    for (name, group, message), topics in kinds.items():
        words = 'error' * name.lstrip('-').isdigit(), name, ', '.join(places(topics)), group and f'group={group}'
        yield ' '.join(filter(None, words)) + (f': {message}' if message else '')


def remarks(row: Exchange) -> Iterator[str]:
    """Yield what explains an error, a response time, or a line that seems to be there twice."""
    elapsed, wait, queue = row['response_ms'] or 0, row['max_wait_ms'] or 0, row['queue_ms'] or 0
    if row['routine']:
        yield ' [routine]'
    if row['after_close']:
        yield ' [after the client had closed the connection]'
    if 0 < wait <= elapsed:
        yield f' [asked to wait {wait} ms]'
    if queue >= max(NOTABLE_QUEUE_MS, elapsed / 2):
        yield f' [{duration(queue)} behind earlier requests]'
    if row['second_leg']:
        yield ' [copy after NAT or a proxy]'


def describe_response(row: Exchange) -> str:
    """Leave out the group, transaction or member that the request has named."""
    text = row['response'] or ''
    if '=' in text and ';' not in text:  # several entries keep their names
        named = set(PARTY.findall(row['request'] or ''))
        text = PARTY.sub(lambda party: '' if party[1] in named else party[0], text)
    return text.lstrip(', ') or 'ok'


def color_of(row: Exchange) -> bytes | None:
    if row['errors']:
        return terminal.COLOURS[b'note' if row['routine'] else b'error']
    return terminal.COLOURS[b'warning'] if row['outcome'] == 'unanswered' else None


class Table:
    """In a pipe, each exchange has one whole line. A terminal gets shortened texts, but all of each error.

    With `is_whole`, for a short list, all texts continue on further lines.
    """

    def __init__(self, is_whole: bool) -> None:
        self._width, self._is_whole = terminal.width(), is_whole
        self._file: str | None = None
        self._is_wide = not self._width or self._width >= WIDE
        self._name_width = 24 if self._is_wide else max((self._width or 0) // 8 + 5, 10)
        self._frame_width = len('Frame')
        self.has_shortened = False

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
        return styled(f'{columns}Request{ARROW}response') + '\n'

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

    def _cut(self, asked: str, ended: str, room: int, is_plain: bool) -> str:
        self.has_shortened = True
        room -= len(ARROW)
        share = max(room // 2, room - columns_of(asked))
        is_dropped = is_plain and room < BOTH_TEXTS and columns_of(ended) > share and not NOTABLE.search(ended)
        ended = 'ok…' if is_dropped else shortened(ended, share)
        return f'{shortened(asked, room - columns_of(ended))}{ARROW}{ended}'

    def _lines(self, row: Exchange) -> Iterator[str]:
        start, notes = self._start(row), ''.join(remarks(row))
        asked = printable(f'[{row["unpaired"]}]' if row['request'] is None else row['request'] or '-')
        results = list(describe_errors(row)) or [
            row['unpaired'] or '' if row['response'] is None else describe_response(row)
        ]
        results = [*map(printable, results[:-1]), printable(results[-1]) + notes]
        ended, color = '; '.join(results), color_of(row)
        if not self._width or columns_of(start + asked + ARROW + ended) <= self._width:
            yield f'{start}{asked}{ARROW}{styled(ended, color) if color else ended}'
            return
        room = max(self._width - columns_of(start), MIN_TEXT)
        if not (color or self._is_whole):
            yield start + self._cut(asked, ended, room, row['outcome'] == 'ok' and not row['after_close'])
            return
        if self._is_whole and columns_of(asked) > room:
            yield start.rstrip()
            yield from (INDENT + one for one in terminal.wrapped(asked, self._width - len(INDENT), '  '))
        else:
            self.has_shortened |= columns_of(asked) > room
            yield start + shortened(asked, room)
        for text in results:
            for one in terminal.wrapped(f'→ {text}', self._width - len(INDENT), '  '):
                yield INDENT + (styled(one, color) if color else one)

    def line(self, row: Exchange) -> str:
        """With several files, a terminal gets the name of one above its frames, and a pipe gets it in each line."""
        lines, file = list(self._lines(row)), row['request_file'] or row['response_file']
        if file and not self._width:
            lines[-1] += printable(f' [in {file}]')
        elif file != self._file:
            lines[:0] = terminal.wrapped(printable(f'In {file}:'), self._width)
        self._file = file
        return '\n'.join(lines) + '\n'
