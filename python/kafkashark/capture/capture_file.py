"""Reads the packets and the decryption secrets of a capture file.

pcap and pcapng are read here, also when they are compressed. Wireshark converts other formats first.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import enum
import io
import os
import struct
import tempfile
from collections.abc import Callable, Iterator
from typing import IO, NamedTuple

from kafkashark.base import system, wireshark

from . import compression, file_kinds
from .file_kinds import NO_CAPTURE, PCAP_MAGICS, PCAPNG_MAGIC
from .streams import CHUNK_SIZE, TRUNCATED, CaptureError, Stream, chunks_of, write_limited

# Frame number, time in nanoseconds since 1970, link type, length on the wire, captured bytes
Packet = tuple[int, int, int, int, bytes]

SECOND = 1_000_000_000
MAX_BLOCK_SIZE = 1 << 28  # above Wireshark's limits for packets and blocks
MAX_PACKET_SIZE = 1 << 18  # Wireshark's limit for the link types that carry IP
BUFFER_SIZE = 1 << 18
NO_TIMES = 'the packets have no timestamps'
UNTIMED = f'{NO_TIMES}, so nothing can be said about durations'

BYTE_ORDERS = {b'\x4d\x3c\x2b\x1a': '<', b'\x1a\x2b\x3c\x4d': '>'}

SECTION, INTERFACE, OBSOLETE_PACKET, SIMPLE_PACKET, ENHANCED_PACKET, SECRETS = 0x0A0D0D0A, 1, 2, 3, 6, 10
# Blocks that hold no packet but have a frame number in Wireshark: journal entries, custom blocks, Sysdig events
OTHER_FRAMES = {9, 0xBAD, 0x40000BAD, 0x204, 0x216, 0x221}
TIME_RESOLUTION, TIME_OFFSET = 9, 14  # options of an interface


class Trait(enum.Enum):
    """What reading has shown about a file."""

    COMPRESSED = enum.auto()
    CONVERTED = enum.auto()  # it is neither pcap nor pcapng
    FINE_TIMES = enum.auto()  # its unit is less than a nanosecond, which Wireshark 4.0 misreads
    NO_TIMES = enum.auto()  # it begins with Simple Packet Blocks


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


def read_pcapng(
    stream: IO[bytes], on_secrets: Callable[[Secrets], None], traits: set[Trait] | None = None
) -> Iterator[Packet]:
    traits = set() if traits is None else traits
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
            if not time:
                traits.add(Trait.NO_TIMES)
            yield frame, time, interfaces[0].link_type, length, field(body, 4, captured)
        elif kind == SECTION:
            interfaces = []
        elif kind == INTERFACE:
            interfaces.append(parse_interface(body, order))
            if interfaces[-1].units_per_second > SECOND:
                traits.add(Trait.FINE_TIMES)
        elif kind == SECRETS:
            secrets_type, size = struct.unpack_from(order + 'II', body)
            on_secrets(Secrets(secrets_type, field(body, 8, size)))
        elif kind in OTHER_FRAMES:
            frame += 1


@contextlib.contextmanager
def converted(stream: Stream, head: bytes) -> Iterator[IO[bytes]]:
    """Let Wireshark convert a capture to pcapng. editcap gets a file, because some formats need seeking."""
    editcap = None if compression.is_left_to_wireshark(head) else wireshark.find_program('editcap')
    with tempfile.TemporaryDirectory(prefix='kafkashark-') as folder, contextlib.ExitStack() as stack:
        path = os.path.join(folder, 'capture')
        source = stack.enter_context(open(path, 'w+b'))
        write_limited(stream.rest(), source)
        source.seek(0)
        command = [editcap, '-Fpcapng', path, '-'] if editcap else [wireshark.find_tshark(), '-r-', '-Fpcapng', '-w-']
        if editcap and head.startswith(file_kinds.K12_TEXT) and b'ETHER' in head:
            command.insert(1, '-Tether')  # the format has no interfaces, and editcap adds one only for a given type
        errors = stack.enter_context(tempfile.TemporaryFile())
        process = system.start(stack, command, stdin=source, stderr=errors)
        assert process.stdout
        yield stack.enter_context(process.stdout)
        process.wait()
        errors.seek(0)
        complaint = errors.read().decode(errors='replace').replace(f'"{path}"', '"-"').replace('editcap: ', '')
        hint = f'. {file_kinds.EXPLAIN}' * (head[0] == 0)  # as a message's size and its API key begin
        # Wireshark also opens files that hold no packets, such as JSON and images.
        if "can't be written as" in complaint or "isn't a capture file" in complaint:
            raise CaptureError(file_kinds.refusal(head) or f'{NO_CAPTURE} in a format that Wireshark knows{hint}')
        if process.returncode or 'The file "-"' in complaint:  # editcap succeeds even if it cannot read to the end
            message = TRUNCATED if 'cut short' in complaint else wireshark.error_message(complaint)
            raise CaptureError(file_kinds.refusal(head) or message)


def read_stream(source: Stream, on_secrets: Callable[[Secrets], None], traits: set[Trait]) -> Iterator[Packet]:
    if compression.decoder_for(source.head(compression.MAGIC_SIZE)):
        traits.add(Trait.COMPRESSED)
    stream, head = file_kinds.content(source)
    if not head:  # tcpdump has not yet flushed a new file
        return
    if not file_kinds.is_native(head) or file_kinds.needs_seeking(head):
        traits.add(Trait.CONVERTED)
        if file_kinds.is_archive(head) or head.startswith(bytes(file_kinds.HEAD_SIZE)):
            raise CaptureError(file_kinds.refusal(head) or f'{NO_CAPTURE}: it begins with nothing but zeros')
        count = 0
        with converted(stream, head) as output:
            for packet in read_pcapng(output, on_secrets, traits):
                count += 1
                yield packet
        if not count and (refusal := file_kinds.refusal(head)):
            raise CaptureError(refusal)
    elif head.startswith(PCAPNG_MAGIC):
        yield from read_pcapng(io.BufferedReader(stream, CHUNK_SIZE), on_secrets, traits)
    else:
        yield from read_pcap(io.BufferedReader(stream, CHUNK_SIZE))


def read_packets(
    file: IO[bytes], on_secrets: Callable[[Secrets], None], traits: set[Trait] | None = None
) -> Iterator[Packet]:
    """Yield the packets of a file that was just opened, pass its secrets to `on_secrets`, and add to `traits`.

    Raises CaptureError after the last packet that can be read, if that is not the end of the file.
    """
    try:
        yield from read_stream(Stream(chunks_of(file)), on_secrets, set() if traits is None else traits)
    except (struct.error, IndexError) as error:
        raise CaptureError('the file is damaged: a block is too short, or names no interface') from error


def time_traits(head: bytes) -> set[Trait]:
    """Return what the first bytes of a decompressed file show about its timestamps."""
    traits: set[Trait] = set()
    if head.startswith(PCAPNG_MAGIC):
        with contextlib.suppress(CaptureError):
            next(read_packets(io.BytesIO(head), lambda _: None, traits), None)
    return traits
