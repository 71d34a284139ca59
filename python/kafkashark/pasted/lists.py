"""Reads bytes that are written as a list of numbers, as by Go, Rust, Java, Elixir and Node.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from array import array

from .dumps import COMMENT, Dump, Misread, size_field, sizes_add_up

NOTATION = 'list of numbers'
OPENER = re.compile(r'<<|<Buffer |[\[{(<](?![G-Zg-z])')
TYPE = re.compile(r'(?i)byte|u8|uint8|buffer|vec!')
ITEM = re.compile(
    rf'(?a)[\s,]*(?:(?P<skipped>\(byte\)|(?:{COMMENT.pattern})(?:(?<=\*/)|.*))|(?P<end>[\]}})>]|\Z)'
    r"""|(?P<more>\.\.\.(?: \d{1,9} more \w+)?)|(?P<text>"[^"\\\n]*"|b?'[^'\\]')|(?P<word>[^\s,\[\]{}()<>/]{1,40}|.))"""
)
NUMBER = re.compile(r'(?ia)(?:(-?)(?:0x|16#)([\da-f]{1,2})|(-?\d{1,3})|([\da-f]{1,2}))(?:_?[ui]8)?')
QUOTED_NUMBER = re.compile(r"""(?ia)['"](?:0x[\da-f]{1,2}|[\da-f]{2})['"]""")
ONLY_NUMBERS = re.compile(r'(?a)[\d\s,-]+')
MIN_ITEMS = 4


def value_of(word: str, base: int) -> int | None:
    """`base` is that of numbers without 0x."""
    number = NUMBER.fullmatch(word)
    if not number or (number[4] and base == 10):
        return None
    value = int(number[1] + number[2], 16) if number[2] else int(number[3] or number[4], base)
    return value & 0xFF if -128 <= value < 256 else None


class Items:
    """Reads a list from `start` on. Each item is kept as a code: a character's value, or 256 and above for a word."""

    def __init__(self, text: str, start: int) -> None:
        self.codes = array('H')
        self.words: dict[str, tuple[int, int]] = {}  # the code and the first position
        self.missing: int | None = 0
        self.is_closed = False
        self.fault: Misread | None = None
        self.first = self.end = start  # where the items begin, and where the list ends
        is_quoted = False
        for item in ITEM.finditer(text, start):
            kind = item.lastgroup or ''
            word = item[kind]
            if known := self.words.get(word):
                self.codes.append(known[0])
                continue
            position = item.start(kind)
            self.first = self.first if self.codes else position
            is_quoted = is_quoted or (not self.codes and bool(QUOTED_NUMBER.fullmatch(word)))
            if kind == 'end':
                self.is_closed = bool(word)
                self.end = item.end() if word else item.start()
                return
            if kind == 'more':
                self.missing = int(word.split()[1]) if ' ' in word else None
            elif kind == 'text' and self.codes and not is_quoted:
                self.codes.extend(word.removeprefix('b')[1:-1].encode('latin-1'))
            elif kind == 'skipped' and (len(self.codes) != 1 or word.count(')') <= word.count('(')):
                continue  # but (100 % sure) has no comment
            elif not self._add(word.strip('\'"') if is_quoted else word, position):
                return

    def _add(self, word: str, position: int) -> bool:
        if not NUMBER.fullmatch(word) or len(self.words) > 60000:
            self.fault = Misread(position, f'{word[:20]!r} is not a byte')
            return False
        self.codes.append(self.words.setdefault(word, (256 + len(self.words), position))[0])
        return True

    def head(self) -> list[str]:
        """Return the words among the first eight items."""
        words = list(self.words)[:8]
        return [words[code - 256] for code in self.codes[:8] if code >= 256]

    def in_base(self, base: int) -> bytes:
        if self.fault:
            raise self.fault
        values = list(range(256))
        for word, (_, position) in self.words.items():
            if (value := value_of(word, base)) is None:
                raise Misread(position, f'{word!r} is not a byte')
            values.append(value)
        return bytes(map(values.__getitem__, self.codes))

    def data(self) -> bytes:
        """Numbers without 0x are decimal, unless their digits or the size field say that they are hex."""
        if not all(re.fullmatch('[0-9a-fA-F]{1,2}', word) for word in self.words):
            return self.in_base(16 if sum(len(word) == 2 and word[0] == '0' for word in self.head()) > 1 else 10)
        if any(not word.isdigit() or (len(word) == 2 and word[0] == '0') for word in self.words):
            return self.in_base(16)
        decimal, hexadecimal = self.in_base(10), self.in_base(16)
        return hexadecimal if sizes_add_up(hexadecimal) and not sizes_add_up(decimal) else decimal


def list_above(text: str, start: int, bracket: str) -> Items:
    """Return the items of a list that begins in the same column of the line above, if there is one."""
    end = text.rfind('\n', max(start - 100, 0), start)
    above = text[text.rfind('\n', 0, end) + start - end : end] if end > 0 else ''
    return Items(above if above.startswith(bracket) else '', len(bracket))


def read(text: str, start: int) -> list[Dump]:
    """Return the bytes of the list whose bracket is at `start`; nothing if it is a list of something else."""
    bracket = next(one for one in ('<<', '<Buffer ', text[start]) if text.startswith(one, start))
    items = Items(text, start + len(bracket))
    if items.fault and not items.codes and bracket == '<<' and re.match(r'\d+::?\d', text[items.first :][:9]):
        raise Misread(start, 'segments with sizes are not read; print the binary with inspect(limit: :infinity)')
    if len(items.codes) < MIN_ITEMS:  # It may be the last row of several.
        if items.fault or not items.codes or len((above := list_above(text, start, bracket)).codes) < MIN_ITEMS:
            return []
        items.words |= above.words  # They show the base.
    is_explicit = len(bracket) > 1 or bool(TYPE.search(text, max(start - 20, 0), start))
    is_explicit |= items.end - start > len(text) // 2
    try:
        data = items.in_base(16) if bracket == '<Buffer ' else items.data()
        if not items.is_closed:
            raise Misread(items.end, 'the list of bytes ends without its closing bracket')
    except Misread:
        if is_explicit or (len(items.codes) >= 8 and sum(not word.strip('0x') for word in items.head()[:4]) in (2, 3)):
            raise
        return []
    return [Dump(start, items.end, data, NOTATION, is_explicit, items.missing)]


def read_bare(text: str) -> list[Dump]:
    """Read a text of nothing but numbers, which have neither brackets nor leading zeros to say their base."""
    first = re.findall(r'[^\s,]+', text[:1000].lstrip()[:200])[:8]
    if len(first) < 8 or first.count('0') < 2 or not ONLY_NUMBERS.fullmatch(text):
        return []
    items = Items(text, 0)
    data = items.data()
    if max(map(len, items.words)) == 2 and '-' not in text and not sizes_add_up(data):
        raise Misread(
            items.first,
            f'the numbers may be decimal or hex, and the size field ({size_field(data)}) fits neither. '
            'Put [ ] around decimal numbers, or 0x before hex ones',
        )
    return [Dump(items.first, items.end, data, NOTATION)]
