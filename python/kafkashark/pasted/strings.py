"""Reads bytes that are written as a string with escapes, as by Python, Go, Rust, JSON and strace.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import itertools
import json
import re

from .dumps import MAX_DUE, MAX_ROWS, Dump, Misread, bytes_due, sizes_add_up
from .interruptions import interrupts

NOTATION = 'escaped string'
OPENER = re.compile(r"""(?a)(?<![\\\w])b?["']""")
# What follows the last backslash of a line that was cut off
CUT = (
    r'(?:x\w?|u\w{0,3}|\d\d?|)(?:\.\.\.)?(?<!\\)$'  # an incomplete escape, such as "x0..."
    r"""|\n[^"'\\\n]*(?:$|(?:[ =(]|\bb)["'][\w\\]\S)"""  # a next line without escapes, or with a string of its own
)
# The content of a string, for each kind of quote. Each repetition costs `re` memory, so it is matched in chunks.
CHUNKS = {quote: re.compile(rf'(?ms)[^{quote}\\\n]*(?:\\(?!{CUT}).[^{quote}\\\n]*){{0,1000}}') for quote in '"\''}
BYTE_ESCAPE = re.compile(r'(?<!\\)\\+(?:x[\da-fA-F]{2}|0|u00[01])')  # Unlike \n, these are rare in ordinary text.
# One escape, such as \x1f, \37, \u001f, \U0000001f or \n, or a backslash at the end of a line. The %s is replaced with
# the pattern of the language's octal digits.
ESCAPE = (
    r'\\(?:x(?P<hex>[\da-fA-F]{2})|(?P<octal>%s)|u(?P<code>[\da-fA-F]{4})|U(?P<wide>[\da-fA-F]{8})'
    r'|\n\s*|(?P<character>.))'
)
ESCAPE_IN_RUST = re.compile(ESCAPE % '0', re.ASCII)  # Rust has no octal escapes, so a digit after \0 is a character.
ESCAPE_ELSEWHERE = re.compile(ESCAPE % '[0-7]{1,3}', re.ASCII)
ESCAPED_CHARACTERS = dict(zip('abefnrtv\\\'"/', '\a\b\x1b\f\n\r\t\v\\\'"/', strict=True))
RUST_ZERO = re.compile(r'\\0(?![0-7]{2})')
# The replacement character shows that a program has taken the bytes for UTF-8, and has lost some of them.
REPLACED = re.compile(r'\xef\xbf\xbd|(?<!\\)\\ufffd')
# What may stand between the parts of one string: spaces, plus signs, backslashes, commas and comments
JOINT = re.compile(r"""(?a)(?:[\s+\\]|(?P<comma>,)|(?:#|//).*\n){0,200}?(?P<opener>b?["'])""")
COMMENT_IN_JOINT = re.compile('(?:#|//).*')
NOT_ASCII = re.compile(r'[\x80-\xff]|\\[uU]')
HEAD_LENGTH = 40  # A string without the prefix b must show within this many characters that it holds bytes.


def unescaped(chunk: str, escapes: re.Pattern[str], is_latin: bool) -> bytes:
    """Return the bytes of a chunk of a string. Characters beyond ASCII stand for their UTF-8, unless `is_latin`."""
    encoding = 'latin-1' if is_latin else 'utf-8'

    def replace(escape: re.Match[str]) -> str:
        if escape['hex']:
            return chr(int(escape['hex'], 16))
        if escape['octal']:
            return chr(int(escape['octal'], 8))
        if code := escape['code'] or escape['wide']:
            return chr(int(code, 16)).encode(encoding).decode('latin-1')
        if escape['character']:
            return ESCAPED_CHARACTERS[escape['character']]
        return ''  # The string continues on the next line.

    if is_latin:  # The scanner has replaced each character with the bytes of its UTF-8.
        chunk = chunk.encode('latin-1').decode()
    return escapes.sub(replace, chunk).encode('latin-1')


class Quoted:
    """A string that begins with the quote at `start`, or with the prefix b before that quote."""

    def __init__(self, text: str, start: int) -> None:
        self._text = text
        self.start = start
        self.has_prefix = text[start] == 'b'
        quote_position = start + 1 if self.has_prefix else start
        self._quote = text[quote_position]

        self._content_start = self._content_end = quote_position + 1
        self._chunk_bounds = [self._content_start]
        while True:
            chunk = CHUNKS[self._quote].match(text, self._content_end)
            if not chunk or not chunk[0]:
                break
            self._content_end = chunk.end()
            self._chunk_bounds.append(self._content_end)
        self.is_closed = text.startswith(self._quote, self._content_end)
        self.end = self._content_end + 1 if self.is_closed else self._content_end

        self._first_escape = self._search(BYTE_ESCAPE)
        # A JSON log escapes the backslashes of a string that it quotes.
        self.is_escaped_twice = self._first_escape is not None and self._first_escape[0].count('\\') == 2

    def _search(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        return pattern.search(self._text, self._content_start, self._content_end)

    def has(self, text: str) -> bool:
        return self._text.find(text, self._content_start, self._content_end) >= 0

    @property
    def holds_bytes(self) -> bool:
        """Whether the string holds binary data, and not ordinary text."""
        if not self._first_escape:
            return False
        first_offset = self._first_escape.start() - self._content_start
        if self.has_prefix or first_offset == 0:
            return True
        head_end = min(self._content_start + HEAD_LENGTH, self._content_end)
        head = self._text[self._content_start : head_end]
        # If a quote precedes the first escape, as in "sent b'\0\0'", the bytes belong to the inner string.
        has_inner_quote = re.search('["\']', head[:first_offset])
        return not has_inner_quote and len(BYTE_ESCAPE.findall(head)) > 1

    def inner_text(self) -> str:
        """Return the content with one level of escapes removed."""
        content = self._text[self._content_start : self._content_end]
        try:
            inner: str = json.loads(f'"{content}"'.encode('latin-1'))
            return inner.encode().decode('latin-1')
        except ValueError:  # It is not JSON, so only its quotes and backslashes are unescaped.
            escaped_quote = '\\' + self._quote
            return '\\'.join(part.replace(escaped_quote, self._quote) for part in content.split('\\\\'))

    def data(self, is_latin: bool = False) -> bytes:
        """Return the bytes of the string. With `is_latin`, each character is one byte. Raises Misread."""
        # JSON and Java write a zero as \u0000, and mean one byte by \u00ff. Go writes \x00, and means UTF-8 by \u00ff.
        if self._first_escape and self._first_escape[0].startswith('\\u000'):
            is_latin = True
        is_rust = self.has_prefix and self._quote == '"' and self._search(RUST_ZERO)
        escapes = ESCAPE_IN_RUST if is_rust else ESCAPE_ELSEWHERE
        if not self._search(REPLACED):
            chunks = (self._text[start:end] for start, end in itertools.pairwise(self._chunk_bounds))
            with contextlib.suppress(KeyError, ValueError, OverflowError):
                return b''.join(unescaped(chunk, escapes, is_latin) for chunk in chunks)
        raise Misread(self.start, 'the string has an escape or a character that stands for no byte')


def in_quotes(content: str) -> str:
    """Put double quotes around a text, and escape those within it that are not escaped yet."""
    escaped = re.sub(r'(?P<escape>\\.)|"', lambda match: match['escape'] or '\\"', content)
    return f'"{escaped}"'


def read_inner(inner: str) -> list[Dump]:
    """Return the strings of bytes in the unescaped content of another string."""
    found: list[Dump] = []
    position = 0
    while opener := OPENER.search(inner, position):
        dumps = read(inner, opener.start(), is_nested=True)
        found += dumps
        position = dumps[-1].end if dumps else opener.end()
        if not found and BYTE_ESCAPE.search(inner, 0, min(opener.start(), HEAD_LENGTH)):
            break  # The bytes have begun before this quote, so it is one of them.
    if not found or BYTE_ESCAPE.match(inner):  # The whole content is the bytes, without quotes of their own.
        return read(in_quotes(inner), 0, is_nested=True)
    return found


def strings_within(outer: Quoted) -> list[Dump]:
    """Return the bytes in a string that is escaped twice. Dumps and faults get the position of that outer string."""
    try:
        dumps = read_inner(outer.inner_text())
    except Misread as fault:
        fault.position = outer.start
        raise
    for dump in dumps:
        dump.start = outer.start
        dump.end = outer.end
    return dumps


def is_text_after_length(string: Quoted, before: bytearray) -> bool:
    """Return whether a string has no escapes, and the bytes before it end with its length, which may be compact."""
    if not before or string.has('\\'):
        return False
    length = string.end - string.start - len("b''")
    return before[-1] in (length, length + 1)


def is_one_expression(text: str, parts: list[Quoted]) -> bool:
    """Return whether the syntax shows that the parts are one string, and not one string on each line of a log."""
    if len(parts) < 2:
        return False
    first, second = parts[:2]
    joint = COMMENT_IN_JOINT.sub('', text[first.end : second.start])
    before = text[max(first.start - HEAD_LENGTH, 0) : first.start].rstrip()
    return ',' not in joint and (bool(joint.strip()) or before.endswith('('))


def continuation(text: str, last: Quoted, data: bytearray) -> Quoted | None:
    """Return the string after `last` if it may be the next part of `data`, as in b'\\0\\2' b'ok'."""
    if not last.is_closed:
        return None
    joint = JOINT.match(text, last.end)
    if not joint:
        return None
    following = Quoted(text, joint.start('opener'))
    is_key = text.startswith(('=', ':'), following.end)
    if not following.is_closed or following.has_prefix != last.has_prefix or is_key:
        return None
    due = bytes_due(data)
    if joint['comma']:  # The items of a list are joined only if the size field or a length promises more.
        is_promised = 0 < due < MAX_DUE or (due != 0 and is_text_after_length(following, data))
        return following if last.has_prefix and is_promised else None
    if due == 0 and not following.holds_bytes:  # Ordinary text follows a whole message.
        return None
    return following


def read_parts(text: str, first: Quoted) -> Dump:
    """Return the bytes of a string and of the parts that continue it."""
    data = bytearray(first.data())
    if not first.is_closed:
        data = data.removesuffix(b'...')
    parts = [first]
    ends = [len(data)]
    last = first
    while following := continuation(text, last, data):
        following_data = following.data()
        if interrupts(data, following_data, is_second=last is first):
            break
        data += following_data
        last = following
        if len(parts) <= MAX_ROWS:
            parts.append(last)
            ends.append(len(data))

    # Node prints the bytes above 159 as characters. Only the size field can tell those from text in UTF-8.
    has_all_parts = parts[-1] is last
    if has_all_parts and not sizes_add_up(data) and NOT_ASCII.search(text, first.start, last.end):
        with contextlib.suppress(Misread):
            latin = b''.join(part.data(is_latin=True) for part in parts)
            if sizes_add_up(latin):
                data = bytearray(latin)

    is_explicit = first.has_prefix or first.has('\\x00')
    is_abridged = text.startswith('...', last.end) or not last.is_closed
    missing = None if is_abridged else 0
    row_ends = () if is_one_expression(text, parts) else tuple(ends)
    return Dump(first.start, last.end, bytes(data), NOTATION, is_explicit, missing, row_ends=row_ends)


def read(text: str, start: int, is_nested: bool = False) -> list[Dump]:
    """Return the bytes of the string at `start` and of those that continue it; nothing if it is ordinary text."""
    first = Quoted(text, start)
    if first.is_escaped_twice:
        return strings_within(first) if first.is_closed and not is_nested else []
    if not first.holds_bytes:
        return []
    # A quote that is never closed may be a stray one, so it needs more evidence.
    if not first.is_closed and not (first.has('\\x00\\x') or first.has('\\0\\0')):
        return []
    return [read_parts(text, first)]
