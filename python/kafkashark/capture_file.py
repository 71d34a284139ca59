"""Reads the packets and the decryption secrets of a capture file.

pcap and pcapng are read here, also when compressed with gzip. Other formats and compressions are converted by another
program first.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import gzip
import io
import shutil
import struct
import subprocess
import tempfile
import zlib
from collections.abc import Callable, Iterator
from typing import IO, Any, NamedTuple

from . import wireshark

# Frame number, time in nanoseconds since 1970, link type, length on the wire, captured bytes
Packet = tuple[int, int, int, int, bytes]

SECOND = 1_000_000_000
MAX_BLOCK_SIZE = 1 << 28  # above Wireshark's limits for packets and blocks
MAX_PACKET_SIZE = 1 << 18  # Wireshark's limit for the link types that carry IP
BUFFER_SIZE = 1 << 18
TRUNCATED = 'the file ends in the middle of a packet'
NO_CAPTURE = "the file isn't a capture file"

GZIP_MAGIC = b'\x1f\x8b'
DECOMPRESSORS = {b'\x28\xb5\x2f\xfd': 'zstd', b'\x04\x22\x4d\x18': 'lz4'}
# The byte order, and the nanoseconds in a unit of time
PCAP_MAGICS = {
    b'\xd4\xc3\xb2\xa1': ('<', 1000),
    b'\xa1\xb2\xc3\xd4': ('>', 1000),
    b'\x4d\x3c\xb2\xa1': ('<', 1),
    b'\xa1\xb2\x3c\x4d': ('>', 1),
}
PCAPNG_MAGIC = b'\x0a\x0d\x0d\x0a'
BYTE_ORDERS = {b'\x4d\x3c\x2b\x1a': '<', b'\x1a\x2b\x3c\x4d': '>'}

SECTION, INTERFACE, OBSOLETE_PACKET, SIMPLE_PACKET, ENHANCED_PACKET, SECRETS = 0x0A0D0D0A, 1, 2, 3, 6, 10
# Blocks that hold no packet but have a frame number in Wireshark: journal entries, custom blocks, Sysdig events
OTHER_FRAMES = {9, 0xBAD, 0x40000BAD, 0x204, 0x216, 0x221}
TIME_RESOLUTION, TIME_OFFSET = 9, 14  # options of an interface


class CaptureError(Exception):
    """A capture cannot be read, or not to its end."""


class Secrets(NamedTuple):
    """The content of a Decryption Secrets Block."""

    kind: int
    data: bytes


class Interface(NamedTuple):
    link_type: int
    snap_length: int
    units_per_second: int
    offset: int  # nanoseconds


def read_exactly(stream: IO[bytes], size: int, limit: int = MAX_BLOCK_SIZE) -> bytes:
    if not 0 <= size <= limit:
        raise CaptureError(f'the file is damaged: it has a length of {size} bytes')
    # In pieces, so that a wrong length allocates no more than the file holds.
    data = stream.read(min(size, BUFFER_SIZE))
    if len(data) == size:
        return data
    whole = bytearray(data)
    while len(whole) < size:
        if not (data := stream.read(min(size - len(whole), BUFFER_SIZE))):
            raise CaptureError(TRUNCATED)
        whole += data
    return bytes(whole)


def read_pcap(stream: IO[bytes]) -> Iterator[Packet]:
    header = read_exactly(stream, 24)
    order, unit = PCAP_MAGICS[header[:4]]
    link_type = struct.unpack_from(order + 'I', header, 20)[0] & 0xFFFF
    unpack, frame = struct.Struct(order + 'IIII').unpack, 0
    while header := stream.read(16):
        if len(header) < 16:
            raise CaptureError(TRUNCATED)
        seconds, fraction, captured, length = unpack(header)
        frame += 1
        data = read_exactly(stream, captured, MAX_PACKET_SIZE)
        yield frame, seconds * SECOND + fraction * unit, link_type, length, data


def parse_interface(body: bytes, order: str) -> Interface:
    link_type, snap_length = struct.unpack_from(order + 'HxxI', body)
    units, offset, position = 1_000_000, 0, 8
    while position + 4 <= len(body):
        code, size = struct.unpack_from(order + 'HH', body, position)
        if code == TIME_RESOLUTION and size == 1:
            (exponent,) = struct.unpack_from('B', body, position + 4)
            units = 2 ** (exponent & 0x7F) if exponent & 0x80 else 10**exponent
        elif code == TIME_OFFSET and size == 8:
            offset = struct.unpack_from(order + 'q', body, position + 4)[0] * SECOND
        position += 4 + size + -size % 4
    return Interface(link_type, snap_length, units, offset)


def read_blocks(stream: IO[bytes]) -> Iterator[tuple[int, str, bytes]]:
    """Yield the type, byte order and body of each pcapng block."""
    order = '<'
    while header := stream.read(8):
        if len(header) < 8:
            raise CaptureError(TRUNCATED)
        if header.startswith(PCAPNG_MAGIC):
            header += read_exactly(stream, 4)
            order = BYTE_ORDERS.get(header[8:], '')
            if not order:
                raise CaptureError('the file is damaged: a section has no byte order')
        kind, size = struct.unpack_from(order + 'II', header)
        rest = read_exactly(stream, size + -size % 4 - len(header))
        if rest[-4:] != header[4:8]:
            raise CaptureError('the file is damaged: the two lengths of a block differ')
        yield kind, order, rest[:-4]


def field(body: bytes, start: int, size: int) -> bytes:
    if start + size > len(body):
        raise CaptureError('the file is damaged: a block is shorter than its content')
    return body[start : start + size]


def read_pcapng(stream: IO[bytes], on_secrets: Callable[[Secrets], None]) -> Iterator[Packet]:
    interfaces: list[Interface] = []
    frame = time = 0
    for kind, order, body in read_blocks(stream):
        if kind in (ENHANCED_PACKET, OBSOLETE_PACKET):
            layout = 'IIIII' if kind == ENHANCED_PACKET else 'HxxIIII'
            index, high, low, captured, length = struct.unpack_from(order + layout, body)
            link_type, _, units, offset = interfaces[index]
            time = (high << 32 | low) * SECOND // units + offset
            frame += 1
            yield frame, time, link_type, length, field(body, 20, captured)
        elif kind == SIMPLE_PACKET:  # it has no time, and takes that of the packet before it
            (length,) = struct.unpack_from(order + 'I', body)
            captured = min(length, interfaces[0].snap_length or length)
            frame += 1
            yield frame, time, interfaces[0].link_type, length, field(body, 4, captured)
        elif kind == SECTION:
            interfaces = []
        elif kind == INTERFACE:
            interfaces.append(parse_interface(body, order))
        elif kind == SECRETS:
            secrets_type, size = struct.unpack_from(order + 'II', body)
            on_secrets(Secrets(secrets_type, field(body, 8, size)))
        elif kind in OTHER_FRAMES:
            frame += 1


class Rewound(io.RawIOBase):
    """A stream whose first bytes were read to recognize it. Unlike seeking, this works for pipes."""

    def __init__(self, head: bytes, rest: IO[bytes]) -> None:
        self.head, self.rest = head, rest

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        data = self.head or getattr(self.rest, 'read1', self.rest.read)(len(buffer))
        self.head = b''
        buffer[: len(data)] = data
        return len(data)


@contextlib.contextmanager
def converted(file: IO[bytes], magic: bytes) -> Iterator[IO[bytes]]:
    """Run a program that decompresses the file or converts it to pcapng, and return its output."""
    name = DECOMPRESSORS.get(magic)
    decompressor = name and shutil.which(name)  # starts much faster than tshark
    command = [decompressor, '-dc'] if decompressor else [wireshark.find_tshark(), '-r-', '-Fpcapng', '-w-']
    with contextlib.ExitStack() as stack:
        if isinstance(file, io.BufferedReader) and isinstance(file.raw, io.FileIO) and file.seekable():
            source: IO[bytes] = file.raw
        else:
            source = stack.enter_context(tempfile.TemporaryFile())
            source.write(magic)
            shutil.copyfileobj(file, source)
        source.seek(0)
        errors = stack.enter_context(tempfile.TemporaryFile())
        process = stack.enter_context(
            subprocess.Popen(command, stdin=source, stdout=subprocess.PIPE, stderr=errors, start_new_session=True)
        )
        stack.callback(process.kill)
        assert process.stdout
        yield process.stdout
        if process.wait():
            errors.seek(0)
            message = wireshark.error_message(errors.read().decode(errors='replace'))
            # Wireshark also opens files that hold no packets, such as JSON and images.
            raise CaptureError(NO_CAPTURE if "can't be written as" in message else message)


def read_stream(file: IO[bytes], on_secrets: Callable[[Secrets], None], depth: int = 0) -> Iterator[Packet]:
    magic = file.read(4)
    stream = io.BufferedReader(Rewound(magic, file), BUFFER_SIZE)
    if magic in PCAP_MAGICS:
        yield from read_pcap(stream)
    elif magic == PCAPNG_MAGIC:
        yield from read_pcapng(stream, on_secrets)
    elif not magic:  # tcpdump has not yet flushed a new file
        return
    elif depth > 1:  # decompressed and converted already
        raise CaptureError(NO_CAPTURE)
    elif magic.startswith(GZIP_MAGIC):
        unpacked: Any = gzip.GzipFile(fileobj=stream)
        yield from read_stream(unpacked, on_secrets, depth + 1)
    else:
        with converted(file, magic) as output:
            yield from read_stream(output, on_secrets, depth + 1)


def read_packets(file: IO[bytes], on_secrets: Callable[[Secrets], None]) -> Iterator[Packet]:
    """Yield the packets of a file that was just opened, and pass its secrets to `on_secrets`.

    Raises CaptureError after the last packet that can be read, if that is not the end of the file.
    """
    try:
        yield from read_stream(file, on_secrets)
    except EOFError as error:
        raise CaptureError(TRUNCATED) from error
    except (struct.error, IndexError) as error:
        raise CaptureError('the file is damaged: a block is too short, or names no interface') from error
    except (zlib.error, gzip.BadGzipFile) as error:
        raise CaptureError(f'the file is damaged: {error}') from error
