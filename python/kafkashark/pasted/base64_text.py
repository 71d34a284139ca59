"""Reads bytes that are written in base64, on one line or on several.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import re

from .dumps import Dump, Misread, resembles_message, size_field
from .framing import interrupts

NOTATION = 'base64'
YAML_TAG = '!!binary |'
# A message begins with a 0, which is an A, and a body soon has several. Others must be the whole text, or YAML.
OPENER = re.compile(r'(?a)(?<![\w+/-])(?:A|(?=[A-Za-z\d+/]{1,60}AAA))[\w+/-]{10}|\A *[\w+/-]{11}|!!binary \|$')
WORD = re.compile(r'(?a)\s*([\w+/-]*)(={0,2})')
NEXT_LINE = re.compile(r'(?am)[ \t]*\n[ \t]*([\w+/-]*)(={0,2})(?<=\S)(?=[ \t]*$|["\'](?!\w)|\.\.\.)')
MIN_WIDTH = 32  # of lines that are wrapped


def decoded(word: str) -> bytes:
    return base64.urlsafe_b64decode(word[: len(word) - (len(word) % 4 == 1)] + '==')


def read(text: str, start: int) -> list[Dump]:
    """Return the bytes of the word at `start` and of the lines that continue it; nothing if it is another word."""
    is_yaml = text.startswith(YAML_TAG, start)
    first = last = WORD.match(text, start + len(YAML_TAG) * is_yaml)
    assert first and last
    head = first[1][:100]
    others = len(re.findall('[^0-9a-fA-Fx-]', head))
    is_hex = not (others or first[2]) or (others <= len(head) // 10 and not head.startswith('AA'))
    has_zeros = resembles_message(decoded(head)) or (len(head) >= MIN_WIDTH and bytes(3) in decoded(head))
    if not is_yaml and (is_hex or (start and not has_zeros)):
        return []

    word, whole = bytearray(first[1], 'ascii'), 4 + size_field(decoded(head))
    while not last[2] and len(last[1]) >= max(len(first[1]), MIN_WIDTH) and len(word) * 3 != whole * 4:
        following = NEXT_LINE.match(text, last.end())
        if not following or (last is first and interrupts(decoded(first[1]), decoded(following[1]), True)):
            break
        word += (last := following)[1].encode()
    data = decoded(word.decode())
    is_alone = not start and not text[last.end() :].strip()
    is_explicit = is_yaml or (is_alone and bool(resembles_message(data) or last[2] or re.search(b'[+/]|AA', word)))
    if not (is_explicit or is_alone or has_zeros):
        return []
    if len(word) % 4 == 1 and not text.startswith('...', last.end()):
        if is_explicit or head.startswith('AAA'):
            raise Misread(last.end() - 1, 'the base64 has a character too few or too many')
        return []
    missing = None if text.startswith('...', last.end()) else 0
    return [Dump(first.start(1), last.end(), data, NOTATION, is_explicit, missing, is_stream=is_yaml)]
