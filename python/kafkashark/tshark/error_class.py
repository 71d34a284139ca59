"""Recovers the error codes in a jar, which has Kafka's enumeration Errors only as a class file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import struct

# The constant pool, by chapter 4.4 of the Java Virtual Machine Specification: tags, and the sizes of other entries.
UTF8, STRING, WIDE = 1, 8, (5, 6)
SIZES = {3: 4, 4: 4, 5: 8, 6: 8, 7: 2, 8: 2, 9: 4, 10: 4, 11: 4, 12: 4, 15: 3, 16: 2, 17: 4, 18: 4, 19: 2, 20: 2}
NUMBER = rb'[\x02-\x08]|\x10.|\x11..'  # iconst_m1 to iconst_5, bipush or sipush
# How javac creates a constant: new, dup, ldc or ldc_w of its name, its ordinal, and then its first argument.
CONSTANT = re.compile(rb'\xbb..\x59(?:\x12(.)|\x13(..))(?:%s)(%s)' % (NUMBER, NUMBER), re.S)
ICONST_0 = 3


def read_pool(compiled: bytes) -> tuple[dict[int, bytes], int]:
    """Return the string constants by their index, and the offset after the pool."""
    texts, strings, index, at = {}, {}, 1, 10
    while index < struct.unpack_from('>H', compiled, 8)[0]:
        tag, first = struct.unpack_from('>BH', compiled, at)
        if tag == UTF8:
            texts[index] = compiled[at + 3 : at + 3 + first]
        elif tag == STRING:
            strings[index] = first
        at += 3 + first if tag == UTF8 else 1 + SIZES[tag]
        index += 1 + (tag in WIDE)
    return {index: texts[text] for index, text in strings.items()}, at


def java_source(compiled: bytes) -> bytes:
    """Return the constants as Errors.java has them, or nothing if the class file is not understood."""
    try:
        strings, end = read_pool(compiled)
    except (KeyError, struct.error):
        return b''
    lines = []
    for index, wide_index, number in CONSTANT.findall(compiled, end):
        name = strings.get(int.from_bytes(index or wide_index), b'')
        code = int.from_bytes(number[1:], signed=True) if number[1:] else number[0] - ICONST_0
        if re.fullmatch(rb'[A-Z][A-Z0-9_]*', name):
            lines.append(b'%s(%d, null),\n' % (name, code))
    return b''.join(lines)
