"""Divides a live capture after whole packets, and adds a comment to one of them. Nothing else in it changes.

Only pcapng has comments, so pcap is converted. What is not understood is passed on, for tshark to report.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct
from collections.abc import Generator, Iterator

from . import writing
from .capture_file import ENHANCED_PACKET, MAX_BLOCK_SIZE, MAX_PACKET_SIZE, SECOND, SECTION
from .file_kinds import MAGIC_SIZE, PCAP_FILE_HEADER_SIZE, PCAP_MAGICS, PCAPNG_MAGIC
from .writing import BLOCK_HEADER, BLOCK_SIZE, PACKET_HEADER, PACKET_OVERHEAD

MIN_BLOCK_SIZE = BLOCK_HEADER.size + BLOCK_SIZE.size
MAX_LINK_TYPE = 0xFFFF  # Higher bits describe the frame check sequence.
LITTLE_ENDIAN = struct.pack('<I', writing.BYTE_ORDER_MAGIC)

# It yields whole blocks, and returns the bytes that it has received beyond them.
Division = Generator[bytes, None, bytes]


class Packets(bytes):
    """Blocks of pcapng, the last of which is an Enhanced Packet Block in little-endian order."""

    def with_comment(self, text: str) -> bytes:
        """Return the blocks with a first comment in the last one."""
        [size] = BLOCK_SIZE.unpack_from(self, len(self) - BLOCK_SIZE.size)
        start = len(self) - size
        *_, captured, _ = PACKET_HEADER.unpack_from(self, start)
        options = start + PACKET_HEADER.size + captured + -captured % 4
        if options > len(self) - BLOCK_SIZE.size:
            return self
        comment = writing.comment_option(text).removesuffix(writing.END_OF_OPTIONS)
        others = self[options : -BLOCK_SIZE.size] or writing.END_OF_OPTIONS
        body = self[start + BLOCK_HEADER.size : options] + comment + others
        return self[:start] + writing.block(ENHANCED_PACKET, body)


def at_least(size: int, data: bytes, chunks: Iterator[bytes]) -> bytes:
    """Extend the data to this size, unless the capture ends first."""
    parts = [data]
    missing = size - len(data)
    while missing > 0 and (chunk := next(chunks, None)) is not None:
        parts.append(chunk)
        missing -= len(chunk)
    return b''.join(parts)


def is_block(data: bytes, start: int) -> bool:
    kind, size = BLOCK_HEADER.unpack_from(data, start)
    if kind == SECTION:
        return data.startswith(LITTLE_ENDIAN, start + BLOCK_HEADER.size) and MIN_BLOCK_SIZE <= size <= MAX_BLOCK_SIZE
    return (PACKET_OVERHEAD if kind == ENHANCED_PACKET else MIN_BLOCK_SIZE) <= size <= MAX_BLOCK_SIZE


def divide_pcapng(data: bytes, chunks: Iterator[bytes]) -> Division:
    while len(data := at_least(MIN_BLOCK_SIZE, data, chunks)) >= MIN_BLOCK_SIZE and is_block(data, 0):
        data = at_least(BLOCK_HEADER.unpack_from(data)[1], data, chunks)
        end = 0
        last_kind = None
        while len(data) - end >= MIN_BLOCK_SIZE and is_block(data, end):
            kind, size = BLOCK_HEADER.unpack_from(data, end)
            if not data.startswith(BLOCK_SIZE.pack(size), end + size - BLOCK_SIZE.size):
                break
            end += size
            last_kind = kind
        if end == 0:
            break
        yield Packets(data[:end]) if last_kind == ENHANCED_PACKET else data[:end]
        data = data[end:]
    return data


def divide_pcap(data: bytes, chunks: Iterator[bytes]) -> Division:
    order, unit = PCAP_MAGICS[data[:MAGIC_SIZE]]
    header = struct.Struct(order + 'IIII')
    [link_type] = struct.unpack_from(order + 'I', data, PCAP_FILE_HEADER_SIZE - 4)
    if link_type > MAX_LINK_TYPE:
        return data
    yield writing.section_block() + writing.interface_block(link_type)

    data = data[PCAP_FILE_HEADER_SIZE:]
    while len(data := at_least(header.size, data, chunks)) >= header.size:
        data = at_least(header.size + min(header.unpack_from(data)[2], MAX_PACKET_SIZE), data, chunks)
        blocks = []
        end = 0
        while len(data) - end >= header.size:
            seconds, fraction, captured, length = header.unpack_from(data, end)
            start = end + header.size
            if captured > min(len(data) - start, MAX_PACKET_SIZE):
                break
            end = start + captured
            blocks.append(writing.packet_block(0, seconds * SECOND + fraction * unit, length, data[start:end]))
        if not blocks:  # The packet is cut short or too large, and so is this block.
            size = min(PACKET_OVERHEAD + captured + -captured % 4, MAX_BLOCK_SIZE)
            return PACKET_HEADER.pack(ENHANCED_PACKET, size, 0, 0, 0, captured, length) + data[header.size :]
        yield Packets(b''.join(blocks))
        data = data[end:]
    return BLOCK_SIZE.pack(ENHANCED_PACKET) if data else b''


def whole_packets(chunks: Iterator[bytes]) -> Iterator[bytes]:
    """Yield the capture in chunks. Those that end with a packet that can get a comment are Packets."""
    data = at_least(PCAP_FILE_HEADER_SIZE, b'', chunks)
    if data.startswith(PCAPNG_MAGIC):
        data = yield from divide_pcapng(data, chunks)
    elif data[:MAGIC_SIZE] in PCAP_MAGICS and len(data) >= PCAP_FILE_HEADER_SIZE:
        data = yield from divide_pcap(data, chunks)
    yield data
    yield from chunks
