"""Finds the runs of hex digits in one line of text. plain_hex.py decodes them, and joins those of several lines.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from .dumps import letters

# A line with only hex digits and separators
BARE = re.compile(r'[ \t]*(?P<hex>[\da-fA-F\\][\da-fA-FxX\\ \t,:|-]*)')
# What shows that such a line is something else: a stray x or backslash, a date, or a time
NOT_BARE = re.compile(r'(?a)(?<![0\\])[xX]|\\(?!x)|(?<![\w:-])(?:\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d)(?![\w:-])')

# One byte. Near misses such as "0g" match too, so that they are reported and not taken for the log's own words.
PAIR = r'(?:0x\w{1,2}|\d\w?|[a-z]\d|[a-f]{2})(?!\w)'
ESCAPED_BYTE = r'\\x[\da-f]{2}'
NEVER = '(?!)'


class Style(NamedTuple):
    """The patterns for one way to write hex."""

    beginning: str
    continuation: str


def pairs_with(gap: str) -> Style:
    return Style(f'{PAIR}(?:{gap}{PAIR}){{3}}', f'{gap}{PAIR}')


WORD_STYLES = [
    pairs_with('(?:, ?| {1,2})'),  # 00 00 00 1f, or 0x00, 0x00, 0x00, 0x1f
    pairs_with(':'),
    pairs_with('-'),
    Style(r'[\da-f]{4}(?: [\da-f]{4}(?!\w)){3}', r' (?:[\da-f]{2}){1,2}(?!\w)'),  # 0000 001f 0012 0003
    Style(r'[\da-f]{8}(?: (?:[\da-f]{2}){1,4}(?!\w)){2}', r' (?:[\da-f]{2}){1,4}(?!\w)'),  # 0000001f 0012 0003
    Style(r'(?:0x)?[\da-f]{8}[\da-z]*', NEVER),  # 0000001f00120003
]
ESCAPED_STYLE = Style(f'(?:{ESCAPED_BYTE}){{4}}', ESCAPED_BYTE)  # Only this one may begin within a word.
WORD_BEGINNINGS = '|'.join(f'({style.beginning})' for style in WORD_STYLES)
BEGINNING = re.compile(rf'(?ia)(?<!\w)(?<!\d[:,])(?:{WORD_BEGINNINGS})|({ESCAPED_STYLE.beginning})')
# The key is the style's group in BEGINNING. Each repetition costs `re` memory, so a long run takes several matches.
CONTINUATIONS = {
    group: re.compile(f'(?ia)(?:{style.continuation}){{1,1000}}')
    for group, style in enumerate([*WORD_STYLES, ESCAPED_STYLE], 1)
}
# What joins digits to the rest of a file's name, a UUID or a number
NAME_BEFORE = re.compile(r'(?a)(?<=/)|(?<=\w[.-])')
NAME_AFTER = re.compile(r'(?a)_|[./-]\w')

# Hex before other words, as in "00 12   API key"
HEX_BEFORE_WORDS = re.compile(r'(?ia)[ \t|]*(?P<hex>(?:(?:0x)?(?:[\da-f]{2}){1,128}[,:]?[ \t]+){1,256})(?=\S)')
BEFORE_LABEL = re.compile(r':[ \t]+|[ \t]{2,}|\t| (?=\|)')
# Hex before its decimal value, as in "00 12   18 (ApiVersions)"
VALUE_COLUMN = re.compile(r'(?P<hex>(?:[\da-fA-F]{2} ?){1,7}) {2,}(?P<decimal>[1-9]\d*) ')
HALF_ROW = 23  # characters of 8 bytes, after which many tools print two spaces

# Single bytes before two spaces, as in "00 02 6f 6b  ..ok"
HEX_BEFORE_TEXT = re.compile(r'(?ia)[ \t]*(?P<hex>[\da-f]{2}(?: {1,2}[\da-f]{2}(?!\S)){0,255})  ')
WIDE_GAP = re.compile(r'[ \t]{2,}|\t')
MAX_TEXT_ROW = 1000  # characters in a line with a text column


class Run(NamedTuple):
    """Where a line has hex, as positions in the text."""

    start: int
    end: int
    is_leading: bool = False  # It begins its line like a row, and is not within a log message.
    has_text_column: bool = False  # The same bytes follow as text.
    is_in_name: bool = False  # It is a part of a longer name, such as 00000000000000000120.log.

    @property
    def width(self) -> int:
        return self.end - self.start


class LabelledRow(NamedTuple):
    run: Run
    is_apart: bool  # A wide gap, a colon or a bar sets the label apart from the hex.


def runs_in(text: str, start: int, end: int) -> Iterator[Run]:
    position = start
    while beginning := BEGINNING.search(text, position, end):
        position = beginning.end()
        continuation = CONTINUATIONS[beginning.lastindex or 0]
        while more := continuation.match(text, position, end):
            position = more.end()
        is_in_name = bool(NAME_BEFORE.match(text, beginning.start()) or NAME_AFTER.match(text, position, end))
        yield Run(beginning.start(), position, is_in_name=is_in_name)


def longest_of(runs: list[Run]) -> Run | None:
    """Return the longest run that is not a part of a name."""
    return max((run for run in runs if not run.is_in_name), key=lambda run: run.width, default=None)


def bare_row(text: str, start: int, end: int) -> Run | None:
    """Return the hex of a line that has nothing else."""
    row = BARE.fullmatch(text, start, end)
    if not row or NOT_BARE.search(text, start, end):
        return None
    return Run(*row.span('hex'), is_leading=True)


def text_column_row(text: str, start: int, end: int) -> Run | None:
    """Return the hex of a line in which the same bytes follow as text, as socat prints them."""
    if end - start > MAX_TEXT_ROW:
        return None
    row = HEX_BEFORE_TEXT.match(text, start, end)
    if not row:
        return None
    hex_start = row.start('hex')
    # The text column may itself begin like hex, so the hex may end at an earlier gap.
    gaps = [gap.start() for gap in WIDE_GAP.finditer(text, *row.span('hex'))]
    for hex_end in [row.end('hex'), *gaps]:
        data = bytes.fromhex(text[hex_start:hex_end])
        column = text[hex_end:end].encode('latin-1')
        is_long_enough = len(column.strip(b' |')) >= len(data.strip(b' |'))
        if column.strip() and is_long_enough and letters(column) == letters(data):
            return Run(hex_start, hex_end, is_leading=True, has_text_column=True)
    return None


def labelled_row(text: str, start: int, end: int) -> LabelledRow | None:
    """Return the hex of a line in which a label follows. The label may itself begin like hex, as in "12 (size)"."""
    row = HEX_BEFORE_WORDS.match(text, start, end)
    if not row:
        return None
    hex_start = row.start('hex')
    value = VALUE_COLUMN.match(text, *row.span('hex'))
    if value and int(value['hex'].replace(' ', ''), 16) == int(value['decimal']):
        hex_end = hex_start + len(value['hex'].rstrip())
        return LabelledRow(Run(hex_start, hex_end, is_leading=True), is_apart=True)

    # The label begins after the last wide gap, other than the one in the middle of a row.
    hex_end = row.end() - 1  # The match includes the blank before the label.
    is_apart = False
    middle = hex_start + HALF_ROW
    # The search includes the character after the match, so that BEFORE_LABEL can see a bar there.
    for gap in BEFORE_LABEL.finditer(text, hex_start, row.end() + 1):
        is_middle = gap.span() == (middle, middle + 2) and gap.end() != row.end()
        if gap.start() < row.end() and not is_middle:
            hex_end = gap.start()
            is_apart = True
    return LabelledRow(Run(hex_start, hex_end, is_leading=True), is_apart)
