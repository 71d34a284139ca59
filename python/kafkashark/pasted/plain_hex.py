"""Reads hex without offsets: alone, within the lines of a log, or with a label or a text column after each row.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import re
from collections.abc import Callable

from . import quoted_hex
from .dumps import (
    MAX_DUE,
    MAX_NUMBER,
    MAX_ROWS,
    MIN_LEGACY_MESSAGE,
    Dump,
    Misread,
    bytes_due,
    resembles_message,
    size_field,
)
from .framing import client_id_in, request_in
from .hex_runs import Run, bare_row, labelled_row, longest_of, runs_in
from .interruptions import interrupts
from .surroundings import MAX_LINE, direction_word

NOTATION = 'hex'
Span = tuple[int, int]  # a start and an end in the text

PREFIX = re.compile(r'0[xX]|\\x')
PREFIX_OF_ONE_DIGIT = re.compile(r'(?ia)(?<!\w)0x(?=\w(?!\w))')  # Go prints 0x7 for 0x07.
WITHOUT_SEPARATORS = str.maketrans('', '', ' \t,:;|-')
NOT_A_DIGIT = re.compile('[^0-9a-fA-F]')
SINGLE_DIGIT = re.compile(r'(?ia)(?<![\w\\])(?!0x)\w(?=[\s,:])|(?<=[\s,:])\w$')  # the 7 in "00 7 00"
# A long run is decoded in chunks to save memory. They end between two bytes where possible.
CHUNK = re.compile(r'.{1,30000}[ ,:]|.{1,30000}(?=\\)|.+')
# Digits that are a number in a log, and not bytes: an offset such as 00000000000000000120, a time such as
# 1797526297000, or an ID such as 0x1f2e3d4c. After a quote or a bracket they may be bytes, so they do not match there.
NUMBER = re.compile(r'(?<!["\'`[])(?:0{8}[0-9]{0,12}|[1-9][0-9]{7,19}|0x(?!00)\w{8})')
# A few bytes that no word follows: "6f 6b", but not "12 bytes"
SHORT_ROW = re.compile(r'(?ia)(?:[ ,:-]{0,2}(?:0x)?[\da-f]{2}){1,11}(?!\w| \w+(?: |$))')
TOKEN = re.compile(r'\w+|\S')
ROW_END = re.compile(r'(?m)[ \t,:\\]*$|  | \|| ?\.\.\.')  # the end of the line, another column, or "..."
ELLIPSIS = re.compile(r' {0,3}(?:\.\.\.|\xe2\x80\xa6)')
MIN_WRAPPED_ROW = 22  # characters; a shorter run may be a Kafka offset, which has up to 20 digits
MAX_CONTEXT = 200  # characters before or after a run that are searched
MAX_RESPONSE_HEADER = 5  # bytes of a correlation ID and empty tagged fields
UNREACHABLE = 1 << 40  # an offset beyond the end of any dump


class Block:
    """The rows of one dump, and their bytes."""

    def __init__(self, text: str, first: Run) -> None:
        self.first = first
        self.last = first
        self.direction: str | None = None  # as in Dump
        self.column = 0  # where the last row begins in its line
        self.has_labels = False
        self.data = bytearray()
        self.row_ends: list[int] = []
        self.odd_digit = ''  # the first half of a byte that the end of a row has divided
        self.fault: Misread | None = None
        self._message_end = 0  # the offset at which the last message ends, according to the size fields
        self.add(text, first)

    def add(self, text: str, run: Run) -> None:
        self.last = run
        for chunk in CHUNK.finditer(text, run.start, run.end):
            self._decode(chunk[0])
        if len(self.row_ends) <= MAX_ROWS:
            self.row_ends.append(len(self.data))
        while self._message_end + 4 <= len(self.data):
            size = size_field(self.data, self._message_end)
            if size >= MIN_LEGACY_MESSAGE:
                self._message_end += 4 + size
            else:
                self._message_end = UNREACHABLE

    def _decode(self, chunk: str) -> None:
        """Append the bytes of a chunk.

        Decoding goes on after a typo, because a typo is an error only if the bytes turn out to resemble a message.
        """
        if single := SINGLE_DIGIT.search(chunk.rstrip()):
            self._note_typo(single[0])
        if 'x' in chunk:
            chunk = PREFIX_OF_ONE_DIGIT.sub('0', chunk)
        digits = self.odd_digit + PREFIX.sub('', chunk).translate(WITHOUT_SEPARATORS)
        if typo := NOT_A_DIGIT.search(digits):
            pair_start = typo.start() - typo.start() % 2
            self._note_typo(digits[pair_start : pair_start + 2])
            digits = NOT_A_DIGIT.sub('f', digits)  # A placeholder keeps the later bytes at their offsets.
        even_length = len(digits) - len(digits) % 2
        self.data += bytes.fromhex(digits[:even_length])
        self.odd_digit = digits[even_length:]

    def _note_typo(self, word: str) -> None:
        if not self.fault:
            self.fault = Misread(self.last.start, f'{word!r} is not a byte in hex')

    @property
    def is_complete(self) -> bool:
        """Whether the bytes end where the size fields say."""
        return self._message_end == len(self.data) and not self.odd_digit

    @property
    def expects_more(self) -> bool:
        """Whether a plausible size field promises more."""
        return 0 < self._message_end - len(self.data) < MAX_DUE


def announces_message(comment: str, block: Block) -> bool:
    """Return whether a comment such as "# response" announces another message than the one in the block."""
    direction = direction_word(comment)
    if not direction or block.expects_more:
        return False
    if 'body' not in comment:
        return True
    # After a header, "# request body" or "# response body" announces the rest of the same message.
    if direction == 'request':
        return not request_in(block.data)
    return len(block.data) > MAX_RESPONSE_HEADER


class PlainHex:
    """Collects rows of hex into dumps, from the parts of each line that no other reader has taken.

    It passes each finished dump to `keep`. In its methods, `start` is the position at which a line begins.
    """

    def __init__(self, text: str, keep: Callable[[Dump], None]) -> None:
        self._keep = keep
        self._text = text
        self._block: Block | None = None  # the dump that the next row may continue

    def add_comment(self, start: int, end: int) -> None:
        """Take a line with only a comment. It may stand between the fields of a message, or announce another one."""
        if block := self._block:
            block.has_labels = True
            if not block.last.is_leading or announces_message(self._text[start:end].lower(), block):
                self.close()

    def skip_comment(self, comment_start: int, end: int) -> None:
        """Keep any long hex in a comment as a faulty dump, so that the user learns that it was left out."""
        for run in runs_in(self._text, comment_start, end):
            data = bytes(Block(self._text, run).data)
            if len(data) > MAX_NUMBER // 2:
                self._keep(Dump(run.start, run.end, data, NOTATION, is_explicit=False, fault='are in a comment'))

    def add_star(self, start: int) -> None:
        """Take a line with only a *. Raises Misread if it follows a row."""
        if self._block:
            raise Misread(start, 'a * stands for repeated rows, and no offsets say how many; print them with -v')

    def add_strings(self, position: int) -> int | None:
        """Take a series of strings with hex whose first quote is at a position. Return its end, if there is one."""
        block = None
        for run in quoted_hex.series_at(self._text, position):
            if block and self._continues_string(block, run):
                block.add(self._text, run)
            else:
                self.close()
                block = self._block = Block(self._text, run)
        if not block:
            return None
        self.close()
        return block.last.end + 1

    def _continues_string(self, block: Block, run: Run) -> bool:
        """Return whether the syntax or the size field joins a string to a block. If not, pieces.py may still do so."""
        if quoted_hex.has_operator(self._text, block.last):
            return True
        row = Block(self._text, run)
        if self._is_column_before(block, row):
            return False
        if block.odd_digit:
            return True
        if interrupts(block.data, row.data, is_second=block.last is block.first):
            return False
        return block.expects_more and not client_id_in(block.data, 0)

    def _is_column_before(self, block: Block, row: Block) -> bool:
        """Return whether a block is a number or a time that precedes a message, as in a line of CSV."""
        if block.last.end - block.first.start >= MIN_WRAPPED_ROW or row.odd_digit or not resembles_message(row.data):
            return False
        if block.odd_digit:
            return row.is_complete or row.first.width >= MIN_WRAPPED_ROW
        return row.is_complete and bytes_due(block.data) != len(row.data) and block.last is block.first

    def add_line(self, start: int, spans: list[Span], has_comment: bool, has_literal: bool) -> None:
        """Take the `spans` of a line, which are its parts outside of comments and literals."""
        runs: list[Run] = []
        if has_literal or len(spans) != 1:
            for span in spans:
                runs += runs_in(self._text, *span)
            self._add_runs(start, runs)
            return
        span_start, end = spans[0]
        if row := bare_row(self._text, span_start, end):
            self.add_row(start, row, has_label=has_comment)
            return
        runs += runs_in(self._text, span_start, end)
        if row := self._credible_labelled_row(start, end, longest_of(runs)):
            self.add_row(start, row, has_label=True)
            return
        short = self._short_last_row(start, end)
        if short and not any(run.start < short.end and short.start < run.end for run in runs):
            runs.append(short)
        self._add_runs(start, runs)

    def _short_last_row(self, start: int, end: int) -> Run | None:
        """Return the last row of a dump in a log, which may be too short for runs_in().

        It is recognized by having as many words before it as the row above.
        """
        block = self._block
        if not block or block.last.is_leading or block.is_complete or block.column >= MAX_LINE:
            return None
        prefix_above = TOKEN.findall(self._text, block.last.start - block.column, block.last.start)
        after_prefix = itertools.islice(TOKEN.finditer(self._text, start, end), len(prefix_above), None)
        token = next(after_prefix, None)
        if not token:
            return None
        row = SHORT_ROW.match(self._text, token.start(), end)
        return Run(*row.span()) if row else None

    def _add_runs(self, start: int, runs: list[Run]) -> None:
        """Take the longest run of a line as a row, and each other one as a dump of its own."""
        if longest := longest_of(runs):
            self.add_row(start, longest, has_label=False)
        else:
            self.close()
        for run in runs:
            if run == longest:
                continue
            block = Block(self._text, run)
            if block.fault or block.odd_digit:
                continue
            is_whole_message = block.is_complete and len(block.data) > 0
            if is_whole_message or not run.is_in_name:
                self._finish(block)

    def _credible_labelled_row(self, start: int, end: int, longest: Run | None) -> Run | None:
        """Return the hex before a label, unless it may be just a number at the start of a log's line.

        `longest` is the longest run that runs_in() has found in the line.
        """
        labelled = labelled_row(self._text, start, end)
        if not labelled:
            return None
        row = labelled.run
        above = self._block_in_column(row.start - start)
        has_labels_above = above is not None and above.has_labels
        if longest and longest.end > row.end:
            if longest.width > 2 * row.width + 16:  # The seeming label has much more hex than the row.
                return None
            if longest.start == row.start and not labelled.is_apart and not has_labels_above:
                return None  # The seeming label begins with a mistyped byte of the row.
        if (above and above.expects_more) or (labelled.is_apart and has_labels_above):
            return row
        begins_with_zero = self._text.startswith(('00', '0x00'), row.start)
        if begins_with_zero and (labelled.is_apart or longest):
            return row
        return None

    def _block_in_column(self, column: int) -> Block | None:
        """Return the current block if its last row leads its line, and begins in this column."""
        block = self._block
        if block and block.last.is_leading and block.column == column:
            return block
        return None

    def add_row(self, start: int, run: Run, has_label: bool) -> None:
        """Continue the current dump with a row, or begin another one."""
        direction = None
        if not run.is_leading:
            direction = direction_word(self._text[max(start, run.start - MAX_CONTEXT) : run.start])
        block = self._block
        if block and self._continues(block, run, direction):
            block.add(self._text, run)
        else:
            self.close()
            block = self._block = Block(self._text, run)
        block.direction = direction or block.direction
        block.column = run.start - start
        block.has_labels = has_label

    def _continues(self, block: Block, run: Run, direction: str | None) -> bool:
        """Return whether a run is the next row of a block. `direction` is from the words before the run."""
        last = block.last
        if block.is_complete or self._is_abridged(last):
            return False
        is_second = last is block.first
        may_begin_message = is_second or self._text.startswith(('00', '0x0', '\\x00'), run.start)
        if may_begin_message and not block.odd_digit:
            row = Block(self._text, run)
            if interrupts(block.data, row.data, is_second):
                return False
        if last.is_leading:
            return run.is_leading

        # A log may repeat the direction before each row. Its full rows then have a multiple of 8 bytes.
        if direction and (direction != block.direction or len(block.data) % 8):
            return False
        is_wrapped = resembles_message(block.data) and (block.expects_more or last.width >= MIN_WRAPPED_ROW)
        return is_wrapped and self._ends_like_row(last) and self._ends_like_row(run)

    def _ends_like_row(self, run: Run) -> bool:
        return run.is_leading or bool(ROW_END.match(self._text, run.end))

    def _is_abridged(self, run: Run) -> bool:
        """Return whether "..." follows a run. In a text column, the dots would stand for unprintable bytes."""
        return not run.has_text_column and bool(ELLIPSIS.match(self._text, run.end))

    def _is_escaped(self, run: Run) -> bool:
        return self._text.startswith('\\x', run.start)

    def _is_most_of_text(self, block: Block) -> bool:
        return block.last.end - block.first.start > len(self._text) // 2

    def close(self) -> None:
        """End the current dump."""
        if block := self._block:
            self._block = None
            self._finish(block)

    def _finish(self, block: Block) -> None:
        """Keep a block as a dump. Raises Misread if it has a fault, and is evidently meant as a message."""
        first = block.first
        if not first.is_leading and NUMBER.fullmatch(self._text, first.start, block.last.end):
            return
        dump = Dump(first.start, block.last.end, bytes(block.data), NOTATION, is_explicit=False)
        fault = self._fault_of(block)
        if not fault:
            begins_with_zero = len(dump.data) >= 4 and dump.data[0] == 0
            if first.is_leading:
                dump.is_explicit = first.has_text_column or begins_with_zero or self._is_most_of_text(block)
            dump.missing = None if self._is_abridged(block.last) else 0
            if not quoted_hex.has_operator(self._text, first):
                dump.row_ends = tuple(block.row_ends)
            self._keep(dump)
        elif self._is_meant_as_message(block):
            raise fault
        elif len(dump.data) > MAX_NUMBER:
            dump.fault = 'have a fault in their hex'
            self._keep(dump)

    def _fault_of(self, block: Block) -> Misread | None:
        last = block.last
        if self._is_escaped(last):
            rest_of_line = self._text[last.end : last.end + MAX_CONTEXT].partition('\n')[0]
            if '\\x' in rest_of_line:
                return Misread(last.start, 'the escapes are mixed with characters; put quotes around the string')
        if not block.fault and block.odd_digit and not self._is_abridged(last):
            return Misread(last.start, 'the hex has an odd number of digits')
        return block.fault

    def _is_meant_as_message(self, block: Block) -> bool:
        """Return whether faulty hex is so much like a message that it is unlikely to be other words of a log."""
        data = block.data
        if len(data) < 8 or not resembles_message(data):
            return False
        is_size_close = abs(bytes_due(data)) <= len(data) // 4
        if block.first.is_leading or self._is_most_of_text(block) or is_size_close:
            return True
        is_longer_than_hash = len(data) >= 4 + MAX_NUMBER
        return data[0] == 0 and (is_longer_than_hash or self._is_escaped(block.last))
