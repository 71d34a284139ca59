"""The table of `kafkashark list`. Its columns are fixed, because a line is printed before the next one is known.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from kafkashark.base import terminal
from kafkashark.base.terminal import columns_of, shortened, styled
from kafkashark.base.wire_text import printable
from kafkashark.results import Exchange

from . import outcomes
from .rows import Row

ARROW = ' → '
INDENT = ' ' * 8

# These widths are in columns of the terminal.
WIDE_TERMINAL = 140  # From this width on, there is room for the time of day and the API's version.
MIN_TEXT_WIDTH = 20  # The request and the response get this much, even if the line then overflows.
BOTH_TEXTS_WIDTH = 45  # With less room, a long response is abbreviated to "ok…" in favor of the request.
MAX_NAME_WIDTH = 24
MIN_NAME_WIDTH = 10
TIME_OF_DAY_WIDTH = len('14:03:59.999')
SECONDS_WIDTH = len('999.999')
RESPONSE_TIME_WIDTH = 6

# A shortened client ID keeps its last characters, because the instances of an application often differ only there.
KEPT_END_OF_CLIENT = 4


def color_of(exchange: Exchange) -> bytes | None:
    if exchange['routine']:
        return terminal.COLOURS[b'note']
    if exchange['errors']:
        return terminal.COLOURS[b'error']
    if exchange['outcome'] == 'unanswered':
        return terminal.COLOURS[b'warning']
    return None


def colored(text: str, color: bytes | None) -> str:
    return styled(text, color) if color else text


def api_name(exchange: Exchange) -> str:
    if exchange['api']:
        return exchange['api']
    return '-' if exchange['api_key'] is None else f'key {exchange["api_key"]}'


def response_time(milliseconds: float | None) -> str:
    if milliseconds is None:
        return '-'
    return f'{milliseconds:.1f}' if milliseconds < 1000 else f'{milliseconds:.0f}'


def describe_request(exchange: Exchange) -> str:
    if exchange['probable_api']:  # The doubt comes first, because a terminal may shorten the text.
        return f'[probably this API; {exchange["unpaired"]}]'
    if exchange['request'] is None:
        return f'[{exchange["unpaired"]}]'
    return exchange['request'] or '-'


def shortened_pair(request: str, response: str, width: int, is_uneventful: bool) -> str:
    """Fit both texts into a width. Each gets half of it, and also what the other does not need."""
    room = width - len(ARROW)
    response_room = max(room // 2, room - columns_of(request))
    if is_uneventful and room < BOTH_TEXTS_WIDTH and columns_of(response) > response_room:
        response = 'ok…'
    else:
        response = shortened(response, response_room)
    request = shortened(request, room - columns_of(response))
    return request + ARROW + response


class Table:
    """Formats exchanges for a pipe or a terminal.

    In a pipe, each exchange has one whole line. On a terminal, long texts are shortened, but errors continue on further
    lines. With `wraps_all`, which suits a short list, all texts continue in that way.
    """

    def __init__(self, wraps_all: bool) -> None:
        self._width = terminal.width() or 0  # It is 0 in a pipe.
        self._wraps_all = wraps_all
        self._previous_file: str | None = None
        self._is_wide = not self._width or self._width >= WIDE_TERMINAL
        if self._is_wide:
            self._name_width = MAX_NAME_WIDTH
        else:
            self._name_width = max(self._width // 8 + 5, MIN_NAME_WIDTH)  # 15 of 80 columns
        self._frame_width = len('Frame')
        self.has_shortened = False

    def _name_cell(self, name: str, kept_end: int = 0) -> str:
        if self._width and columns_of(name) > self._name_width:
            end = name[len(name) - kept_end :]
            name = shortened(name, self._name_width - columns_of(end)) + end
            self.has_shortened = True
        return name + ' ' * (self._name_width - columns_of(name))

    def _align(self, frame: str, time: str, client: str, api: str, milliseconds: str) -> str:
        self._frame_width = max(self._frame_width, len(frame))
        cells = [
            frame.rjust(self._frame_width),
            time.ljust(TIME_OF_DAY_WIDTH) if self._is_wide else time.rjust(SECONDS_WIDTH),
            self._name_cell(client, KEPT_END_OF_CLIENT),
            self._name_cell(api),
            milliseconds.rjust(RESPONSE_TIME_WIDTH),
        ]
        gap = '  ' if self._is_wide else ' '
        return gap.join(cells) + gap

    def heading(self) -> str:
        time = 'Time (UTC)' if self._is_wide else 'Second'
        columns = self._align('Frame', time, 'Client', 'API', 'ms')
        return styled(f'{columns}Request{ARROW}response') + '\n'

    def _fixed_columns(self, exchange: Exchange) -> str:
        frame = exchange['response_frame'] if exchange['request'] is None else exchange['request_frame']
        client = printable(exchange['client_id'] or exchange['client'])
        api = api_name(exchange)
        if self._is_wide:
            _, _, time_of_day = exchange['time'].partition('T')
            time = time_of_day[:TIME_OF_DAY_WIDTH]
            if exchange['api_version'] is not None:
                api += f' v{exchange["api_version"]}'
        else:
            time = f'{exchange["seconds"]:.3f}'
        return self._align(str(frame), time, client, api, response_time(exchange['response_ms']))

    def _continued(self, text: str, color: bytes | None = None) -> Iterator[str]:
        """Yield a text as indented lines below the line of its exchange."""
        for line in terminal.wrapped(text, self._width - len(INDENT), '  '):
            yield INDENT + colored(line, color)

    def _lines(self, row: Row) -> Iterator[str]:
        columns = self._fixed_columns(row.exchange)
        request = printable(describe_request(row.exchange))
        results = [printable(text) for text in outcomes.describe(row)]
        response = '; '.join(results)
        color = color_of(row.exchange)
        if not self._width or columns_of(columns + request + ARROW + response) <= self._width:
            yield columns + request + ARROW + colored(response, color)
            return

        room = max(self._width - columns_of(columns), MIN_TEXT_WIDTH)
        has_failed = row.exchange['outcome'] in ('error', 'unanswered')
        if not has_failed and not self._wraps_all:
            self.has_shortened = True
            yield columns + shortened_pair(request, response, room, outcomes.is_uneventful(row))
            return

        if columns_of(request) <= room:
            yield columns + request
        elif self._wraps_all:
            yield columns.rstrip()
            yield from self._continued(request)
        else:
            self.has_shortened = True
            yield columns + shortened(request, room)
        for result in results:
            yield from self._continued(f'→ {result}', color)

    def format(self, row: Row) -> str:
        """Return the lines of an exchange.

        If several files are read, a terminal gets the name of each above its exchanges. A pipe gets it in every line.
        """
        lines = list(self._lines(row))
        file = row.exchange['response_file'] if row.exchange['request'] is None else row.exchange['request_file']
        if file and not self._width:
            lines[-1] += printable(f' [in {file}]')
        elif file != self._previous_file:
            title = terminal.wrapped(printable(f'In {file}:'), self._width)
            lines = [*title, *lines]
        self._previous_file = file
        return '\n'.join(lines) + '\n'
