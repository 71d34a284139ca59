"""Reads hex without offsets: alone, within the lines of a log, or with a label or a text column after each row.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import re
from collections.abc import Callable, Iterator
from typing import NamedTuple

from .dumps import MAX_DUE, MAX_NUMBER, MAX_ROWS, Dump, Misread, bytes_due, letters, resembles_message, size_field
from .framing import interrupts, request_in
from .surroundings import MAX_LINE, direction_word

NOTATION = 'hex'
Span = tuple[int, int]

SEPARATORS = re.compile(r'0[xX]|\\x')
WITHOUT_SEPARATORS = str.maketrans('', '', ' \t,:;|-')
BARE = re.compile(r'[ \t]*([\da-fA-F\\][\da-fA-FxX\\ \t,:|-]*)')
NOT_BARE = re.compile(r'(?a)(?<![0\\])[xX]|\\(?!x)|(?<![\w:-])(?:\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d)(?![\w:-])')
# Near misses are matched too, so that a mistyped byte is reported and not taken for the log's own words.
PAIR = r'(?:0x\w{1,2}|\d\w?|[a-z]\d|[a-f]{2})(?!\w)'
# Each style has its beginning and what continues it. A pattern keeps state for each repetition, so those are bounded.
STYLES = [
    *((f'{PAIR}(?:{gap}{PAIR}){{3}}', f'{gap}{PAIR}') for gap in ('(?:, ?| {1,2})', ':', '-')),
    (r'[\da-f]{4}(?: [\da-f]{4}(?!\w)){3}', r' (?:[\da-f]{2}){1,2}(?!\w)'),
    (r'[\da-f]{8}(?: (?:[\da-f]{2}){1,4}(?!\w)){2}', r' (?:[\da-f]{2}){1,4}(?!\w)'),
    (r'(?:0x)?[\da-f]{8}[\da-z]*', '(?!)'),
]
BEGINNING = re.compile(
    r'(?ia)(?<!\w)(?<!\d[:,])(?:' + '|'.join(f'({first})' for first, _ in STYLES) + r')|((?:\\x[\da-f]{2}){4})'
)
CONTINUATIONS = [re.compile(f'(?ia)(?:{rest}){{1,1000}}') for _, rest in [*STYLES, ('', r'\\x[\da-f]{2}')]]
# What joins digits to the rest of a file's name, a UUID or a number
NAME_BEFORE, NAME_AFTER = re.compile(r'(?a)(?<=/)|(?<=\w[.-])'), re.compile(r'(?a)_|[./-]\w')
# An offset as Kafka writes it, a time or an ID. In quotes or brackets, such digits may be a row.
NUMBER = re.compile(r'(?<!["\'`[])(?:0{8}[0-9]{0,12}|[1-9][0-9]{7,19}|0x(?!00)\w{8})')
ROW = re.compile(r'(?ia)[ \t|]*((?:(?:0x)?(?:[\da-f]{2}){1,128}[,:]?[ \t]+){1,256})(?=\S)')
BEFORE_LABEL = re.compile(r':[ \t]+|[ \t]{2,}|\t| (?=\|)')
VALUE_COLUMN = re.compile(r'((?:[\da-fA-F]{2} ?){1,7}) {2,}([1-9]\d*) ')
PAIRS = re.compile(r'(?ia)[ \t]*([\da-f]{2}(?: {1,2}[\da-f]{2}(?!\S)){0,255})  ')
WIDE_GAP = re.compile(r'[ \t]{2,}|\t')
SHORT_ROW = re.compile(r'(?ia)(?:[ ,:-]{0,2}(?:0x)?[\da-f]{2}){1,11}(?!\w| \w+(?: |$))')
TOKEN = re.compile(r'\w+|\S')
SINGLE_DIGIT = re.compile(r'(?ia)(?<![\w\\])(?!0x)\w(?=[\s,:])|(?<=[\s,:])\w$')
ROW_END = re.compile(r'(?m)[ \t,:\\]*$|  | \|| ?\.\.\.')
ELLIPSIS = re.compile(r' {0,3}(?:\.\.\.|\xe2\x80\xa6)')
PART = re.compile(r'.{1,30000}[ ,:]|.{1,30000}(?=\\)|.+')
HALF_ROW = 23  # characters of 8 bytes, after which many tools print two spaces
MIN_WRAPPED_ROW = 22  # characters; an offset has up to 20


class Run(NamedTuple):
    start: int
    end: int
    is_leading: bool = False  # it begins its line, and has the form of a row
    has_text: bool = False  # a text column follows
    is_in_name: bool = False


def text_column_row(text: str, start: int, end: int) -> Run | None:
    """Return the bytes of a row that are followed by the same bytes as text, as socat prints them."""
    if end - start > 1000 or not (row := PAIRS.match(text, start, end)):
        return None
    for cut in row.end(1), *(gap.start() for gap in WIDE_GAP.finditer(text, *row.span(1))):
        data, column = bytes.fromhex(text[row.start(1) : cut]), text[cut:end].encode('latin-1')
        if column.strip() and letters(column) == letters(data) and len(column.strip(b' |')) >= len(data.strip(b' |')):
            return Run(row.start(1), cut, True, True)
    return None


def runs_in(text: str, start: int, end: int) -> Iterator[Run]:
    while first := BEGINNING.search(text, start, end):
        start = first.end()
        while more := CONTINUATIONS[(first.lastindex or 0) - 1].match(text, start, end):
            start = more.end()
        is_in_name = NAME_BEFORE.match(text, first.start()) or NAME_AFTER.match(text, start, end)
        yield Run(first.start(), start, is_in_name=bool(is_in_name))


def longest_of(runs: list[Run]) -> Run | None:
    return max((run for run in runs if not run.is_in_name), key=lambda run: run.end - run.start, default=None)


def labelled_row(text: str, start: int, end: int) -> tuple[Run, bool] | None:
    """Return the bytes before a label, and whether a wide gap sets it apart. A label may begin like hex."""
    if not (row := ROW.match(text, start, end)):
        return None
    value = VALUE_COLUMN.match(text, *row.span(1))
    if value and int(value[1].replace(' ', ''), 16) == int(value[2]):
        return Run(row.start(1), value.start(1) + len(value[1].rstrip()), True), True
    half = row.start(1) + HALF_ROW, row.start(1) + HALF_ROW + 2
    gaps = BEFORE_LABEL.finditer(text, row.start(1), row.end() + 1)
    cuts = [gap.start() for gap in gaps if gap.start() < row.end() and (gap.end() == row.end() or gap.span() != half)]
    return Run(row.start(1), cuts[-1] if cuts else row.end() - 1, True), bool(cuts)


class Block:
    """The rows of one dump."""

    def __init__(self, text: str, first: Run) -> None:
        self.first = self.last = first
        self.word: str | None = None
        self.column = 0  # of the last row
        self.has_labels = False
        self.data = bytearray()
        self.row_ends: list[int] = []
        self.digit = ''  # of a byte that the end of a row has divided
        self.fault: Misread | None = None
        self._end = 0  # where the size fields lead
        self.add(text, first)

    def add(self, text: str, run: Run) -> None:
        self.last = run
        for part in PART.finditer(text, run.start, run.end):
            if not self.fault and (bad := SINGLE_DIGIT.search(part[0].rstrip())):
                self.fault = Misread(run.start, f'{bad[0]!r} is not a byte in hex')
            padded = re.sub(r'(?ia)(?<!\w)0x(?=\w(?!\w))', '0', part[0]) if 'x' in part[0] else part[0]  # Go has 0x0
            digits = self.digit + SEPARATORS.sub('', padded).translate(WITHOUT_SEPARATORS)
            if bad := re.search('[^0-9a-fA-F]', digits):
                pair = digits[bad.start() & ~1 :][:2]
                self.fault = self.fault or Misread(run.start, f'{pair!r} is not a byte in hex')
                digits = re.sub('[^0-9a-fA-F]', 'f', digits)
            self.data += bytes.fromhex(digits[: len(digits) & ~1])
            self.digit = digits[len(digits) & ~1 :]
        if len(self.row_ends) <= MAX_ROWS:
            self.row_ends.append(len(self.data))
        while self._end + 4 <= len(self.data):
            self._end += 4 + size if (size := size_field(self.data, self._end)) >= 2 else 1 << 40

    @property
    def is_complete(self) -> bool:
        return self._end == len(self.data) and not self.digit

    @property
    def is_due(self) -> bool:
        """Whether a plausible size field promises more."""
        return 0 < self._end - len(self.data) < MAX_DUE


class PlainHex:
    """Takes what the scanner leaves of each line."""

    def __init__(self, text: str, keep: Callable[[Dump], None]) -> None:
        self._found = keep
        self._text = text
        self._block: Block | None = None

    def add_comment(self, start: int, end: int) -> None:
        """A line with nothing but a comment may stand between the fields of a message, or announce another one."""
        if block := self._block:
            word = direction_word(comment := self._text[start:end].lower())
            is_body = 'body' in comment and (request_in(block.data) if word == 'request' else len(block.data) <= 5)
            block.has_labels = True
            if not block.last.is_leading or (word and not block.is_due and not is_body):
                self.close()

    def skip_comment(self, start: int, end: int) -> None:
        for run in runs_in(self._text, start, end):
            if len(data := bytes(Block(self._text, run).data)) > MAX_NUMBER // 2:
                self._found(Dump(run.start, run.end, data, NOTATION, False, fault='are in a comment'))

    def add_line(self, start: int, spans: list[Span], has_comment: bool, has_literal: bool) -> None:
        """`spans` are the parts of the line at `start` that are outside of comments and literals."""
        text, block = self._text, self._block
        if has_literal or len(spans) != 1:
            return self._add_runs(start, [run for span in spans for run in runs_in(text, *span)])
        if (bare := BARE.fullmatch(text, *spans[0])) and not NOT_BARE.search(text, *spans[0]):
            return self.add_row(start, Run(*bare.span(1), True), has_comment)
        runs = list(runs_in(text, *spans[0]))
        if row := self._labelled(start, spans[0][1], longest_of(runs)):
            return self.add_row(start, row, True)
        if block and not block.last.is_leading and not block.is_complete and block.column < MAX_LINE:
            # A last row may be too short to be recognized, but it has as many words before it as the row above.
            count = len(TOKEN.findall(text, block.last.start - block.column, block.last.start))
            token = next(itertools.islice(TOKEN.finditer(text, start, spans[0][1]), count, None), None)
            short = token and SHORT_ROW.match(text, token.start(), spans[0][1])
            if short and not any(run.start < short.end() and short.start() < run.end for run in runs):
                runs.append(Run(*short.span()))
        return self._add_runs(start, runs)

    def _add_runs(self, start: int, runs: list[Run]) -> None:
        """Only the longest run of a line may be a row. Digits within a name count only if they are a whole message."""
        if longest := longest_of(runs):
            self.add_row(start, longest, False)
        else:
            self.close()
        for run in (run for run in runs if run != longest):
            other = Block(self._text, run)
            if not other.fault and not other.digit and (not run.is_in_name or (other.is_complete and other.data)):
                self._keep(other)

    def _labelled(self, start: int, end: int, longest: Run | None) -> Run | None:
        """A log's lines may begin with a number too, so a row needs a label that is set apart, or a row above it."""
        if not (found := labelled_row(self._text, start, end)):
            return None
        (row, is_apart), block = found, self._block
        if block and not (block.last.is_leading and block.column == row.start - start):
            block = None
        if longest and longest.end > row.end:  # the label has hex too, or the row has a mistyped byte
            is_longer = longest.end - longest.start > 2 * (row.end - row.start) + 16
            if is_longer or (longest.start == row.start and not is_apart and not (block and block.has_labels)):
                return None
        if block and (block.is_due or (is_apart and block.has_labels)):
            return row
        return row if self._text.startswith(('00', '0x00'), row.start) and (is_apart or longest) else None

    def _continues(self, block: Block, run: Run, word: str | None) -> bool:
        """Rows within a log's lines are at their ends. A direction word may be repeated on each of them."""
        last = block.last
        if block.is_complete or (not last.has_text and ELLIPSIS.match(self._text, last.end)):
            return False
        may_begin = self._text.startswith(('00', '0x0', '\\x00'), run.start) or last is block.first
        if may_begin and not block.digit and interrupts(block.data, Block(self._text, run).data, last is block.first):
            return False
        if last.is_leading:
            return run.is_leading
        if word and (word != block.word or len(block.data) % 8):
            return False
        is_wrapped = resembles_message(block.data) and (block.is_due or last.end - last.start >= MIN_WRAPPED_ROW)
        return is_wrapped and all(one.is_leading or ROW_END.match(self._text, one.end) for one in (last, run))

    def add_row(self, start: int, run: Run, has_label: bool) -> None:
        word = None if run.is_leading else direction_word(self._text[max(start, run.start - 200) : run.start])
        if (block := self._block) and self._continues(block, run, word):
            block.add(self._text, run)
        else:
            self.close()
            block = self._block = Block(self._text, run)
        block.word, block.column, block.has_labels = word or block.word, run.start - start, has_label

    def close(self, star: int | None = None) -> None:
        """End the current dump. `star` is the position of a * that follows it."""
        block, self._block = self._block, None
        if block and star is not None:
            raise Misread(star, 'a * stands for repeated rows, and no offsets say how many; print them with -v')
        if block:
            self._keep(block)

    def _keep(self, block: Block) -> None:
        text, first, last, data = self._text, block.first, block.last, block.data
        if not first.is_leading and NUMBER.fullmatch(text, first.start, last.end):
            return
        is_abridged = not last.has_text and bool(ELLIPSIS.match(text, last.end))
        is_escaped = text.startswith('\\x', last.start)
        if is_escaped and '\\x' in text[last.end : last.end + 200].partition('\n')[0]:
            block.fault = Misread(last.start, 'the escapes are mixed with characters; put quotes around the string')
        if block.digit and not is_abridged:
            block.fault = block.fault or Misread(last.start, 'the hex has an odd number of digits')
        is_most = last.end - first.start > len(text) // 2
        if not block.fault:
            is_explicit = first.is_leading and (is_most or first.has_text or (len(data) >= 4 and not data[0]))
            missing, rows = None if is_abridged else 0, tuple(block.row_ends)
            self._found(Dump(first.start, last.end, bytes(data), NOTATION, is_explicit, missing, row_ends=rows))
        elif len(data) >= 8 and resembles_message(data):
            is_sized = abs(bytes_due(data)) <= len(data) // 4
            if first.is_leading or is_most or is_sized or (not data[0] and (len(data) >= 24 or is_escaped)):
                raise block.fault
        if block.fault and len(data) > MAX_NUMBER:
            self._found(Dump(first.start, last.end, bytes(data), NOTATION, False, fault='have a fault in their hex'))
