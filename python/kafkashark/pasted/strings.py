"""Reads bytes that are written as a string with escapes, as by Python, Go, Rust, JSON and strace.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import json
import re

from .dumps import MAX_DUE, MAX_ROWS, Dump, Misread, bytes_due, sizes_add_up
from .framing import interrupts

NOTATION = 'escaped string'
OPENER = re.compile(r"""(?a)(?<![\\\w])b?["']""")
# What follows the last backslash of a cut line: a part of an escape, or a line that does not continue the string
CUT = r"""(?:x\w?|u\w{0,3}|\d\d?|)(?:\.\.\.)?(?<!\\)$|\n[^"'\\\n]*(?:$|(?:[ =(]|\bb)["'][\w\\]\S)"""
# A pattern keeps state for each repetition of a group, so long strings are matched in parts.
PARTS = {quote: re.compile(rf'(?ms)[^{quote}\\\n]*(?:\\(?!{CUT}).[^{quote}\\\n]*){{0,1000}}') for quote in '"\''}
BYTE_ESCAPE = re.compile(r'(?<!\\)\\+(?:x[\da-fA-F]{2}|0|u00[01])')
ESCAPE = r'\\(?:x(?P<hex>[\da-fA-F]{2})|(?P<octal>%s)|u(?P<code>[\da-fA-F]{4})|U(?P<wide>[\da-fA-F]{8})|\n\s*|(.))'
ESCAPE_IN_RUST, ESCAPE_ELSEWHERE = (re.compile(ESCAPE % octal, re.ASCII) for octal in ('0', '[0-7]{1,3}'))
ESCAPES = dict(zip('abefnrtv\\\'"/', b'\a\b\x1b\f\n\r\t\v\\\'"/', strict=True))
RUST_ZERO = re.compile(r'\\0(?![0-7]{2})')
REPLACED = re.compile(r'\xef\xbf\xbd|(?<!\\)\\ufffd')  # a program has taken the bytes for UTF-8
# What may stand between the parts of one string
JOINT = re.compile(r"""(?a)(?:[\s+\\]|(,)|(?:#|//).*\n){0,200}?(b?["'])""")
NOT_ASCII = re.compile(r'[\x80-\xff]|\\[uU]')
HEAD = 40  # characters, within which a string without a b shows that it holds bytes


class Quoted:
    """A string that begins with the quote at `start`, or with the b before that."""

    def __init__(self, text: str, start: int) -> None:
        self._text, self.start = text, start
        self.has_prefix = text[start] == 'b'
        self._quote = text[start + self.has_prefix]
        self._bounds = [start + self.has_prefix + 1]
        while (part := PARTS[self._quote].match(text, self._bounds[-1])) and part[0]:
            self._bounds.append(part.end())
        self.is_closed = text.startswith(self._quote, self._bounds[-1])
        self.end = self._bounds[-1] + self.is_closed
        self._span = self._bounds[0], self._bounds[-1]
        self._escape = BYTE_ESCAPE.search(text, *self._span)
        # A JSON log escapes the backslashes of a string that it quotes.
        self.is_escaped_twice = bool(self._escape and self._escape[0].count('\\') == 2)

    @property
    def holds_bytes(self) -> bool:
        """A quote before the first escape shows that this is a log's own text, or no string at all."""
        if not self._escape or self.has_prefix:
            return bool(self._escape)
        head = self._text[self._bounds[0] : min(self._bounds[0] + HEAD, self._bounds[-1])]
        before = head[: self._escape.start() - self._bounds[0]]
        return not before or (len(BYTE_ESCAPE.findall(head)) > 1 and not re.search('["\']', before))

    def has(self, text: str) -> bool:
        return self._text.find(text, *self._span) >= 0

    def inner_text(self) -> str:
        body = self._text[slice(*self._span)]
        with contextlib.suppress(ValueError):
            return str(json.loads(f'"{body}"'.encode('latin-1')).encode().decode('latin-1'))
        return '\\'.join(part.replace(f'\\{self._quote}', self._quote) for part in body.split('\\\\'))

    def data(self, is_latin: bool = False) -> bytes:
        """In Rust, a digit after \\0 is a character. JSON and Java have \\u00ff for a byte; Go has it for UTF-8."""
        is_latin = is_latin or bool(self._escape and self._escape[0].startswith('\\u000'))
        is_rust = self.has_prefix and self._quote == '"' and RUST_ZERO.search(self._text, *self._span)

        def replace(escape: re.Match[str]) -> str:
            if escape['hex'] or escape['octal']:
                return chr(int(escape['hex'], 16) if escape['hex'] else int(escape['octal'], 8))
            if code := escape['code'] or escape['wide']:
                return chr(int(code, 16)).encode('latin-1' if is_latin else 'utf-8').decode('latin-1')
            return chr(ESCAPES[escape[5]]) if escape[5] else ''

        def unescaped(start: int, end: int) -> bytes:
            part = self._text[start:end].encode('latin-1').decode() if is_latin else self._text[start:end]
            return (ESCAPE_IN_RUST if is_rust else ESCAPE_ELSEWHERE).sub(replace, part).encode('latin-1')

        with contextlib.suppress(KeyError, ValueError, OverflowError):
            if not REPLACED.search(self._text, *self._span):
                return b''.join(map(unescaped, self._bounds, self._bounds[1:]))
        raise Misread(self.start, 'the string has an escape or a character that stands for no byte')


def strings_within(outer: Quoted) -> list[Dump]:
    inner, at = outer.inner_text(), 0
    found: list[Dump] = []
    try:
        while opener := OPENER.search(inner, at):
            found += (dumps := read(inner, opener.start(), is_nested=True))
            at = dumps[-1].end if dumps else opener.end()
            if not found and BYTE_ESCAPE.search(inner, 0, min(opener.start(), HEAD)):
                break
        if not found or BYTE_ESCAPE.match(inner):  # the string is the bytes, without quotes of their own
            found = read('"' + re.sub(r'(\\.)|"', lambda one: one[1] or '\\"', inner) + '"', 0, is_nested=True)
    except Misread as fault:
        fault.position = outer.start
        raise
    for dump in found:
        dump.start, dump.end = outer.start, outer.end
    return found


def continuation(text: str, last: Quoted, data: bytearray) -> Quoted | None:
    """Return the next part of a string. Other strings may follow a whole message, or be the next in a list."""
    if not last.is_closed or not (joint := JOINT.match(text, last.end)):
        return None
    following, due = Quoted(text, joint.start(2)), bytes_due(data)
    if not following.is_closed or following.has_prefix != last.has_prefix or text.startswith(('=', ':'), following.end):
        return None
    if joint[1]:
        return following if last.has_prefix and 0 < due < MAX_DUE else None
    return following if due or following.holds_bytes else None


def read(text: str, start: int, is_nested: bool = False) -> list[Dump]:
    """Return the bytes of the string at `start` and of those that continue it; nothing if it is ordinary text."""
    first = last = Quoted(text, start)
    if first.is_escaped_twice:
        return strings_within(first) if first.is_closed and not is_nested else []
    if not first.holds_bytes:
        return []
    is_explicit = first.has_prefix or first.has('\\x00')
    if not first.is_closed and not (first.has('\\x00\\x') or first.has('\\0\\0')):
        return []
    parts, data = [first], bytearray(first.data() if first.is_closed else first.data().removesuffix(b'...'))
    ends = [len(data)]
    while (following := continuation(text, last, data)) and not interrupts(data, following.data(), last is first):
        data += (last := following).data()
        if len(parts) <= MAX_ROWS:
            parts.append(last)
            ends.append(len(data))
    # Node prints the bytes above 159 as characters.
    if not sizes_add_up(data) and NOT_ASCII.search(text, start, last.end):
        with contextlib.suppress(Misread):
            latin = b''.join(part.data(is_latin=True) for part in parts)
            data = bytearray(latin) if parts[-1] is last and sizes_add_up(latin) else data
    missing = None if text.startswith('...', last.end) or not last.is_closed else 0
    return [Dump(start, last.end, bytes(data), NOTATION, is_explicit, missing, row_ends=tuple(ends))]
