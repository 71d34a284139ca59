"""Reads bytes that are written in base64, on one line or on several.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import re

from .dumps import Dump, Misread, resembles_message, size_field
from .interruptions import interrupts

NOTATION = 'base64'
YAML_TAG = '!!binary |'
# Zero bytes are written as A. A message begins with a zero, and a body without a header soon has several.
OPENER = re.compile(
    r'(?a)(?<![\w+/-])(?:A|(?=[A-Za-z\d+/]{1,60}AAA))[\w+/-]{10}'  # a word with such zeros
    r'|\A *[\w+/-]{11}'  # any word at the start of the text
    r'|!!binary \|$'  # Wireshark's Follow Stream as YAML
)
WORD = re.compile(r'(?a)\s*(?P<digits>[\w+/-]*)(?P<padding>={0,2})')
# A word on the next line, which ends with that line, with a closing quote, or with "..."
NEXT_LINE = re.compile(
    r'(?am)[ \t]*\n[ \t]*(?P<digits>[\w+/-]*)(?P<padding>={0,2})(?<=\S)(?=[ \t]*$|["\'](?!\w)|\.\.\.)'
)
MIN_WIDTH = 32  # Tools do not wrap base64 into shorter lines.
HEAD_LENGTH = 100  # This many characters decide whether a word is base64.


def decoded(digits: str) -> bytes:
    """Decode base64 in either alphabet, without its padding."""
    if len(digits) % 4 == 1:  # The last digit is less than a byte.
        digits = digits[:-1]
    return base64.urlsafe_b64decode(digits + '==')  # The decoder requires padding, and ignores any surplus.


def decoded_word(word: str) -> bytes:
    """Decode a whole word with its padding. Raises ValueError if it is not base64."""
    match = WORD.fullmatch(word)
    if not match or len(match['digits']) % 4 == 1:
        raise ValueError('the word is not base64')
    return decoded(match['digits'])


def resembles_hex(head: str, is_padded: bool) -> bool:
    """Return whether the head of a word is more likely hex, perhaps with a few mistyped digits."""
    not_hex = len(re.findall('[^0-9a-fA-Fx-]', head))
    if not not_hex and not is_padded:
        return True
    return not_hex <= len(head) // 10 and not head.startswith('AA')


def has_zeros(head: str) -> bool:
    """Return whether the head of a word has the zero bytes that are typical of a message."""
    data = decoded(head)
    return resembles_message(data) or (len(head) >= MIN_WIDTH and b'\0\0\0' in data)


def unwrap(text: str, first: re.Match[str]) -> tuple[str, re.Match[str]]:
    """Return the digits of a word together with those of the lines that continue it, and the last line's match."""
    digits = bytearray(first['digits'], 'ascii')
    message_length = 4 + size_field(decoded(first['digits'][:HEAD_LENGTH]))
    full_width = max(len(digits), MIN_WIDTH)
    last = first
    while not last['padding'] and len(last['digits']) >= full_width:
        if len(digits) * 3 == message_length * 4:  # The message is complete: 4 digits are 3 bytes.
            break
        following = NEXT_LINE.match(text, last.end())
        if not following:
            break
        if last is first and interrupts(decoded(first['digits']), decoded(following['digits']), is_second=True):
            break
        digits += following['digits'].encode()
        last = following
    return digits.decode(), last


def read(text: str, start: int) -> list[Dump]:
    """Return the bytes of the word at `start` and of the lines that continue it; nothing if it is not base64."""
    is_yaml = text.startswith(YAML_TAG, start)
    first = WORD.match(text, start + len(YAML_TAG) if is_yaml else start)
    assert first
    head = first['digits'][:HEAD_LENGTH]
    if not is_yaml and resembles_hex(head, is_padded=bool(first['padding'])):
        return []
    # Any long word consists of digits of base64. Without other evidence, it is read only if it is the whole text.
    must_be_alone = not is_yaml and not has_zeros(head)
    if must_be_alone and start > 0:
        return []

    digits, last = unwrap(text, first)
    is_alone = start == 0 and not text[last.end() :].strip()
    if must_be_alone and not is_alone:
        return []
    data = decoded(digits)
    is_explicit = is_yaml
    if is_alone and (resembles_message(data) or last['padding'] or re.search('[+/]|AA', digits)):
        is_explicit = True

    is_abridged = text.startswith('...', last.end())
    if len(digits) % 4 == 1 and not is_abridged:
        if is_explicit or head.startswith('AAA'):
            raise Misread(last.end() - 1, 'the base64 has a character too few or too many')
        return []
    missing = None if is_abridged else 0
    return [Dump(first.start('digits'), last.end(), data, NOTATION, is_explicit, missing, is_stream=is_yaml)]
