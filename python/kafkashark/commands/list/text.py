"""The table of `kafkashark list`: one line for each exchange in a pipe, and as few as possible on a terminal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterable, Iterator

from kafkashark.base import terminal
from kafkashark.base.terminal import columns_of, styled
from kafkashark.base.wire_text import printable
from kafkashark.results import Exchange

from . import brokers, outcomes, summaries
from .columns import Columns
from .details import Details, Rank, all_details, from_rank
from .members import Members
from .rows import Row

ARROW = ' → '
INDENT = ' ' * 8
# The lowest rank that is kept in each attempt to save a line. An epoch or a transactional ID may explain an error.
STEPS = [Rank.BOOKKEEPING, Rank.ECHO, Rank.CONTEXT, Rank.ESSENTIAL]
STEPS_WITH_ERROR = [Rank.BOOKKEEPING]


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


def describe_request(row: Row, request: summaries.Summary) -> str:
    exchange = row.exchange
    if exchange['probable_api']:
        return f'[probably this API; {exchange["unpaired"]}]'
    if row.earlier_frame:
        response = 'late response' if row.is_late else 'response'
        return f'[{response} to frame {row.earlier_frame}]'
    if exchange['request'] is None:
        return f'[{exchange["unpaired"]}]'
    return summaries.text_of(request) or '-'


class Table:
    """Formats exchanges. With `keeps_all`, which suits a short list, a terminal leaves out no detail."""

    def __init__(self, keeps_all: bool, is_live: bool) -> None:
        self._width = terminal.width() or 0  # It is 0 in a pipe.
        self._keeps_all = keeps_all
        self._columns = Columns(self._width, is_live)
        self._members = Members()
        self._heading = ''  # the last one that was printed
        self._previous_file: str | None = None
        self._brokers: set[str] = set()
        self._implied_broker: str | None = None  # that of the lines which name none
        self._addresses: dict[str | None, list[str]] = {}  # those that were last shown for each API
        self._has_left_out = False

    def add_brokers(self, addresses: Iterable[str]) -> None:
        """As soon as several brokers are known, each line names its own."""
        known = len(self._brokers)
        self._brokers.update(addresses)
        if self._width and len(self._brokers) > max(known, 1):
            self._columns.show_brokers(self._brokers)

    def format(self, rows: list[Row]) -> str:
        """Return the next lines of the table. Rows that are given together are aligned with each other."""
        self.add_brokers(row.exchange['broker'] for row in rows)
        self._columns.make_room([row.exchange for row in rows])
        if self._width:
            for row in rows:
                self._members.add(row)
        lines = self._new_heading()
        for row in rows:
            lines += self._lines_with_file(row)
        return ''.join(line + '\n' for line in lines)

    def format_next(self, row: Row) -> str:
        """Like format() for a single row. Most rows of a pipe need none of its steps."""
        exchange = row.exchange
        is_new_broker = exchange['broker'] not in self._brokers
        has_file = exchange['request_file'] or exchange['response_file']
        if self._width or not self._heading or is_new_broker or has_file or not outcomes.is_plain(row):
            return self.format([row])
        request = exchange['request'] or '-'
        response = exchange['response'] or 'ok'
        for remark in outcomes.remarks(row):
            response += remark.text
        return f'{self._columns.format(exchange)}{printable(request + ARROW + response)}{self._broker_remark(row)}\n'

    def remarks(self) -> Iterator[str]:
        if self._implied_broker and len(self._brokers) > 1:
            yield f'the first lines, which name no broker, belong to {self._implied_broker}'
        if self._has_left_out or self._columns.has_shortened:
            yield 'details are left out to fit the terminal; `| less -S` shows all'

    def _new_heading(self) -> list[str]:
        """A pipe gets one heading, and a terminal gets another whenever the columns have changed."""
        if self._heading and not self._width:
            return []
        heading = f'{self._columns.heading()}Request{ARROW}response'
        if not self._fits(heading):
            heading = self._columns.heading().rstrip()
        if heading == self._heading:
            return []
        self._heading = heading
        return [styled(heading)]

    def _lines_with_file(self, row: Row) -> list[str]:
        """With several files, a terminal gets the name of each above its exchanges. A pipe gets it in every line."""
        lines = self._fewest_lines(row)
        file = row.exchange['response_file'] if row.exchange['request'] is None else row.exchange['request_file']
        if file and not self._width:
            lines[-1] += printable(f' [in {file}]')
        elif file != self._previous_file:
            title = terminal.wrapped(printable(f'In {file}:'), self._width)
            lines = [*title, *lines]
        self._previous_file = file
        return lines

    def _repeats_addresses(self, row: Row) -> bool:
        """Return whether the previous response of this API had the same addresses, and remember them."""
        addresses = summaries.addresses(row.response)
        previous = self._addresses.get(row.exchange['api'])
        if addresses and not row.exchange['errors']:
            self._addresses[row.exchange['api']] = addresses
        return addresses == previous

    def _fewest_lines(self, row: Row) -> list[str]:
        """Leave out details, rank by rank, as far as that saves a line."""
        columns = self._columns.format(row.exchange)
        details = all_details(row)
        whole = self._lines(row, columns, details)
        if not self._width or self._keeps_all:
            return whole

        repeats_addresses = self._repeats_addresses(row)
        needs_member = self._members.are_several(row)
        best = whole
        tried = details
        has_error = outcomes.has_error(row)
        for lowest in STEPS_WITH_ERROR if has_error else STEPS:
            if len(best) == 1:
                break
            kept = from_rank(lowest, details, repeats_addresses, needs_member)
            if kept == tried:
                continue
            tried = kept
            lines = self._lines(row, columns, kept)
            drops_clutter = lowest <= Rank.ECHO and not has_error  # The lowest ranks get no room on a second line.
            if drops_clutter or len(lines) < len(best):
                best = lines
        if best != whole:
            self._has_left_out = True
        return best

    def _broker_remark(self, row: Row) -> str:
        """A pipe gets the broker at the end of the line, so that scripts find the other columns in fixed places."""
        has_several = len(self._brokers) > 1
        has_failed = row.exchange['outcome'] == 'unanswered' or outcomes.has_error(row)
        if has_failed or (has_several and not self._width):
            return ' ' + brokers.remark(row)
        if not has_several:
            self._implied_broker = row.exchange['broker']
        return ''

    def _fits(self, line: str) -> bool:
        return not self._width or columns_of(line) <= self._width

    def _continued(self, text: str, color: bytes | None = None, broker: str = '') -> list[str]:
        """Return a text as indented lines below the line of its exchange. The remark on the broker is not divided."""
        pieces = list(terminal.wrapped(text, self._width - len(INDENT), '  '))
        lines = [INDENT + colored(piece, color) for piece in pieces]
        if broker and not self._fits(INDENT + pieces[-1] + broker):
            lines.append(INDENT + ' ')
        lines[-1] += broker
        return lines

    def _lines(self, row: Row, columns: str, details: Details) -> list[str]:
        request = printable(describe_request(row, details.request))
        results = [printable(text) for text in outcomes.describe(row, details.response)]
        results[-1] += ''.join(remark.text for remark in details.remarks)
        response = '; '.join(results)
        broker = self._broker_remark(row)
        color = color_of(row.exchange)
        successes = printable(outcomes.describe_successes(row, details.response))
        ending = f'; {successes}{broker}' if successes else broker
        plain_pair = request + ARROW + response + ending
        pair = request + ARROW + colored(response, color) + ending

        if self._fits(columns + plain_pair):
            return [columns + pair]
        if self._fits(columns + request):
            lines = [columns + request]
        elif self._fits(INDENT + plain_pair):
            return [columns.rstrip(), INDENT + pair]
        else:
            lines = [columns.rstrip(), *self._continued(request)]
        for result in results[:-1]:
            lines += self._continued(f'→ {result}', color)
        lines += self._continued(f'→ {results[-1]}', color, broker)
        if successes:
            lines += self._continued(f'→ {successes}')
        return lines
