"""Reads bytes that are written as a list of numbers, as by Go, Rust, Java, Elixir and Node.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from array import array

from .dumps import COMMENT, Dump, Misread, size_field, sizes_add_up

NOTATION = 'list of numbers'
ERLANG_BRACKET = '<<'  # Elixir has it too.
NODE_BRACKET = '<Buffer '
OPENER = re.compile(r'<<|<Buffer |[\[{(<](?![G-Zg-z])')
BYTE_TYPE = re.compile(r'(?i)byte|u8|uint8|buffer|vec!')
MAX_TYPE_DISTANCE = 20  # characters before the bracket that are searched for BYTE_TYPE
ITEM = re.compile(
    r'(?a)[\s,]*(?:'
    rf'(?P<skipped>\(byte\)|(?:{COMMENT.pattern})(?:(?<=\*/)|.*))'  # Java's cast, or a comment
    r'|(?P<end>[\]})>]|\Z)'
    r'|(?P<more>\.\.\.(?: \d{1,9} more \w+)?)'  # "...", or Node's "... 9 more bytes"
    r"""|(?P<text>"[^"\\\n]*"|b?'[^'\\]')"""  # "orders", 'a' or b'a'
    r'|(?P<word>[^\s,\[\]{}()<>/]{1,40}|.))'
)
NUMBER = re.compile(
    r'(?ia)(?:(?P<sign>-?)(?:0x|16#)(?P<prefixed>[\da-f]{1,2})'  # 0x1f, or Erlang's 16#1f
    r'|(?P<digits>-?\d{1,3})'  # 31, which may be decimal or hex
    r'|(?P<hex>[\da-f]{1,2}))'  # 1f
    r'(?:_?[ui]8)?'  # Rust's suffix
)
QUOTED_NUMBER = re.compile(r"""(?ia)['"](?:0x[\da-f]{1,2}|[\da-f]{2})['"]""")
SIZED_SEGMENT = re.compile(r'\d+::?\d')  # Erlang's 18:16, or Elixir's 18::16
ONLY_NUMBERS = re.compile(r'(?a)[\d\s,-]+')
MIN_ITEMS = 4
HEAD_ITEMS = 8  # This many items show whether a list begins like a message.
FIRST_WORD_CODE = 256
MAX_WORDS = 60000  # The codes of all distinct words must fit into 16 bits.
MAX_COLUMN = 100  # A list that begins farther to the right does not continue a list in the line above.


def value_of(word: str, base: int) -> int | None:
    """Return the byte that a word stands for, if any. `base` applies to numbers without a prefix such as 0x."""
    number = NUMBER.fullmatch(word)
    if not number or (number['hex'] and base == 10):
        return None
    if number['prefixed']:
        value = int(number['sign'] + number['prefixed'], 16)
    else:
        value = int(number['digits'] or number['hex'], base)
    return value & 0xFF if -128 <= value < 256 else None


def is_zero_padded(word: str) -> bool:
    """Return whether a number is written like 07, which is usual only in hex."""
    return len(word) == 2 and word[0] == '0'


class Items:
    """The items of a list, which are read from `start` on.

    The base of the numbers is known only after the whole list has been read. Until then, each item is kept as a code:
    the value of a quoted character, or FIRST_WORD_CODE plus the index of a number's spelling in `words`.
    """

    def __init__(self, text: str, start: int) -> None:
        self.codes = array('H')
        self.words: dict[str, int] = {}  # each distinct number as it is written, with its first position in the text
        self.missing: int | None = 0  # as in Dump
        self.is_closed = False
        self.fault: Misread | None = None
        self.first = start  # the position of the first item
        self.end = start
        self._code_of: dict[str, int] = {}
        self._has_quoted_numbers = False  # as in ['00', '1f']
        self._read(text, start)

    def _read(self, text: str, start: int) -> None:
        for item in ITEM.finditer(text, start):
            kind = item.lastgroup or ''
            word = item[kind]
            if code := self._code_of.get(word):
                self.codes.append(code)
                continue
            if not self.codes:
                self.first = item.start(kind)
                self._has_quoted_numbers = bool(QUOTED_NUMBER.fullmatch(word))
            if kind == 'end':
                self.is_closed = bool(word)
                self.end = item.end() if self.is_closed else item.start()
                return
            self._add_item(kind, word, item.start(kind))
            if self.fault:
                return

    def _add_item(self, kind: str, word: str, position: int) -> None:
        if kind == 'more':
            self.missing = int(word.split()[1]) if ' ' in word else None
        elif kind == 'text' and self.codes and not self._has_quoted_numbers:
            characters = word.removeprefix('b')[1:-1]
            self.codes.extend(characters.encode('latin-1'))
        elif kind != 'skipped' or self._is_prose(word):
            self._add_number(word, position)

    def _is_prose(self, comment: str) -> bool:
        """Return whether a seeming comment after the first number closes the bracket, as in "(100 % sure)"."""
        return len(self.codes) == 1 and comment.count(')') > comment.count('(')

    def _add_number(self, word: str, position: int) -> None:
        if self._has_quoted_numbers:
            word = word.strip('\'"')
        if not NUMBER.fullmatch(word) or len(self.words) > MAX_WORDS:
            self.fault = Misread(position, f'{word[:20]!r} is not a byte')
            return
        if word not in self.words:
            self._code_of[word] = FIRST_WORD_CODE + len(self.words)
            self.words[word] = position
        self.codes.append(self._code_of[word])

    def _head(self) -> list[str]:
        """Return the numbers among the first items, as they are written."""
        words = list(self.words)
        return [words[code - FIRST_WORD_CODE] for code in self.codes[:HEAD_ITEMS] if code >= FIRST_WORD_CODE]

    def begins_like_message(self) -> bool:
        """Return whether two or three of the first four numbers are 0, as in a size field."""
        zeros = [word for word in self._head()[:4] if not word.strip('0x')]
        return len(self.codes) >= HEAD_ITEMS and len(zeros) in (2, 3)

    def in_base(self, base: int) -> bytes:
        """Return the bytes, given the base of the numbers without a prefix. Raises Misread."""
        if self.fault:
            raise self.fault
        value_by_code = list(range(FIRST_WORD_CODE))  # The code of a quoted character is its value.
        for word, position in self.words.items():
            value = value_of(word, base)
            if value is None:
                raise Misread(position, f'{word!r} is not a byte')
            value_by_code.append(value)
        return bytes(map(value_by_code.__getitem__, self.codes))

    def data(self) -> bytes:
        """Return the bytes. Numbers without a prefix are decimal, unless their digits or the size field suggest hex."""
        if not all(re.fullmatch('[0-9a-fA-F]{1,2}', word) for word in self.words):
            padded = [word for word in self._head() if is_zero_padded(word)]
            return self.in_base(16 if len(padded) > 1 else 10)
        if any(not word.isdigit() or is_zero_padded(word) for word in self.words):
            return self.in_base(16)
        decimal = self.in_base(10)
        hexadecimal = self.in_base(16)
        if sizes_add_up(hexadecimal) and not sizes_add_up(decimal):
            return hexadecimal
        return decimal


def bracket_at(text: str, start: int) -> str:
    for bracket in ERLANG_BRACKET, NODE_BRACKET:
        if text.startswith(bracket, start):
            return bracket
    return text[start]


def list_above(text: str, start: int, bracket: str) -> Items | None:
    """Return the items of a list that begins in the same column of the line above, if there is one."""
    above_end = text.rfind('\n', max(start - MAX_COLUMN, 0), start)
    if above_end <= 0:
        return None
    column = start - above_end - 1
    above_start = text.rfind('\n', 0, above_end) + 1
    above = text[above_start + column : above_end]
    return Items(above, len(bracket)) if above.startswith(bracket) else None


def read(text: str, start: int) -> list[Dump]:
    """Return the bytes of the list whose bracket is at `start`; nothing if it is a list of something else."""
    bracket = bracket_at(text, start)
    items = Items(text, start + len(bracket))
    if not items.codes:
        if items.fault and bracket == ERLANG_BRACKET and SIZED_SEGMENT.match(text, items.first, items.first + 9):
            raise Misread(start, 'segments with sizes are not read; print the binary with inspect(limit: :infinity)')
        return []
    if len(items.codes) < MIN_ITEMS:  # Such a short list counts only as the last row of several.
        if items.fault:
            return []
        above = list_above(text, start, bracket)
        if not above or len(above.codes) < MIN_ITEMS:
            return []
        items.words.update(above.words)  # The numbers of that row help to find the base.

    has_type = bool(BYTE_TYPE.search(text, max(start - MAX_TYPE_DISTANCE, 0), start))
    is_most_of_text = items.end - start > len(text) // 2
    is_explicit = bracket in (ERLANG_BRACKET, NODE_BRACKET) or has_type or is_most_of_text
    try:
        data = items.in_base(16) if bracket == NODE_BRACKET else items.data()
        if not items.is_closed:
            raise Misread(items.end, 'the list of bytes ends without its closing bracket')
    except Misread:
        if is_explicit or items.begins_like_message():
            raise
        return []
    return [Dump(start, items.end, data, NOTATION, is_explicit, items.missing)]


def read_bare(text: str) -> list[Dump]:
    """Return the bytes of a text that has only numbers, such as "0 0 0 23 0 18"; nothing for any other text."""
    beginning = text[:1000].lstrip()[:200]
    head = re.findall(r'[^\s,]+', beginning)[:HEAD_ITEMS]
    if len(head) < HEAD_ITEMS or head.count('0') < 2 or not ONLY_NUMBERS.fullmatch(text):
        return []
    items = Items(text, 0)
    data = items.data()
    is_base_ambiguous = max(map(len, items.words)) == 2 and '-' not in text
    if is_base_ambiguous and not sizes_add_up(data):
        raise Misread(
            items.first,
            f'the numbers may be decimal or hex, and the size field ({size_field(data)}) fits neither. '
            'Put [ ] around decimal numbers, or 0x before hex ones',
        )
    return [Dump(items.first, items.end, data, NOTATION)]
