"""Encodes the blocks of a pcapng file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

from .capture_file import ENHANCED_PACKET, INTERFACE, SECRETS, SECTION, TIME_RESOLUTION, Secrets

LITTLE_ENDIAN = '<'  # the byte order of the files that we write
BLOCK_HEADER = struct.Struct('<II')  # the type and the total size
PACKET_HEADER = struct.Struct('<IIIIIII')  # a BLOCK_HEADER and the fixed fields of an Enhanced Packet Block
BLOCK_SIZE = struct.Struct('<I')  # Each block ends with a copy of its size.
PACKET_OVERHEAD = PACKET_HEADER.size + BLOCK_SIZE.size
PADDINGS = [bytes(count) for count in range(4)]

BYTE_ORDER_MAGIC = 0x1A2B3C4D
MAJOR_VERSION = 1
MINOR_VERSION = 0
UNKNOWN_SECTION_SIZE = -1
NO_SNAP_LENGTH = 0

COMMENT = 1  # an option of a block
NANOSECONDS = b'\x09'  # the value of TIME_RESOLUTION for 10**-9 seconds
MAX_OPTION_SIZE = 0xFFFF
END_OF_OPTIONS = bytes(4)


def padded(data: bytes) -> bytes:
    """Return the data with zeros up to a multiple of 4 bytes."""
    return data + PADDINGS[-len(data) % 4]


def block(kind: int, body: bytes, order: str = LITTLE_ENDIAN) -> bytes:
    body = padded(body)
    size = BLOCK_HEADER.size + len(body) + BLOCK_SIZE.size
    return struct.pack(order + 'II', kind, size) + body + struct.pack(order + 'I', size)


def only_option(code: int, value: bytes) -> bytes:
    """Return the options of a block that has just this one."""
    return struct.pack('<HH', code, len(value)) + padded(value) + END_OF_OPTIONS


def comment_option(text: str) -> bytes:
    """Return the options of a block that has this comment."""
    return only_option(COMMENT, text.encode(errors='replace')[:MAX_OPTION_SIZE])


def section_block(options: bytes = b'') -> bytes:
    fields = struct.pack('<IHHq', BYTE_ORDER_MAGIC, MAJOR_VERSION, MINOR_VERSION, UNKNOWN_SECTION_SIZE)
    return block(SECTION, fields + options)


def interface_block(link_type: int) -> bytes:
    """Return an interface with times in nanoseconds and no snapshot length."""
    fields = struct.pack('<HxxI', link_type, NO_SNAP_LENGTH)
    return block(INTERFACE, fields + only_option(TIME_RESOLUTION, NANOSECONDS))


def secrets_block(secrets: Secrets, order: str = LITTLE_ENDIAN) -> bytes:
    """`order` is that of the section which gets the block, in the notation of the module struct."""
    fields = struct.pack(order + 'II', secrets.kind, len(secrets.data))
    return block(SECRETS, fields + secrets.data, order)


def packet_block(interface: int, time: int, length: int, data: bytes, options: bytes = b'') -> bytes:
    """Return an Enhanced Packet Block. `time` is in nanoseconds since 1970, and `length` is that on the wire.

    This does not use block(), which would copy each packet several times.
    """
    captured = len(data)
    padding = -captured % 4
    size = PACKET_OVERHEAD + captured + padding + len(options)
    header = PACKET_HEADER.pack(ENHANCED_PACKET, size, interface, time >> 32, time & 0xFFFFFFFF, captured, length)
    return b''.join((header, data, PADDINGS[padding], options, BLOCK_SIZE.pack(size)))
