"""Encodes the blocks of a pcapng file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

from .capture_file import ENHANCED_PACKET, INTERFACE, SECRETS, SECTION, TIME_RESOLUTION, Secrets

PACKET_HEADER = struct.Struct('<IIIIIII')
BLOCK_SIZE = struct.Struct('<I')
PADDINGS = [bytes(count) for count in range(4)]
COMMENT = 1  # an option of a block


def block(kind: int, body: bytes) -> bytes:
    body += bytes(-len(body) % 4)
    size = BLOCK_SIZE.pack(len(body) + 12)
    return struct.pack('<I', kind) + size + body + size


def comment_option(text: str) -> bytes:
    """Return the options of a block that has this comment."""
    data = text.encode(errors='replace')[:0xFFFF]
    return struct.pack('<HH', COMMENT, len(data)) + data + PADDINGS[-len(data) % 4] + bytes(4)


def section_block(options: bytes = b'') -> bytes:
    return block(SECTION, struct.pack('<IHHq', 0x1A2B3C4D, 1, 0, -1) + options)


def interface_block(link_type: int) -> bytes:
    """Return an interface with times in nanoseconds and no snapshot length."""
    return block(INTERFACE, struct.pack('<HxxIHHB3xI', link_type, 0, TIME_RESOLUTION, 1, 9, 0))


def secrets_block(secrets: Secrets) -> bytes:
    return block(SECRETS, struct.pack('<II', secrets.kind, len(secrets.data)) + secrets.data)


def append_packet(output: bytearray, interface: int, time: int, length: int, data: bytes, options: bytes = b'') -> None:
    padding = -len(data) % 4
    size = PACKET_HEADER.size + len(data) + padding + len(options) + 4
    output += PACKET_HEADER.pack(ENHANCED_PACKET, size, interface, time >> 32, time & 0xFFFFFFFF, len(data), length)
    output += data
    output += PADDINGS[padding] + options + BLOCK_SIZE.pack(size)
