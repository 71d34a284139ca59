"""The TCP payload in pcapng files, as bytes that can be overwritten in place.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import collections
import dataclasses
import itertools
import os
import struct
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.capture.capture_file import ENHANCED_PACKET
from kafkashark.tshark import runner

from . import frames, tshark

FIELDS = 'tcp.stream', 'tcp.srcport', 'tcp.dstport', 'tcp.seq_raw', 'tcp.hdr_len', 'tcp.len', 'frame.len'
MAX_IP_LENGTH = 0xFFFF

# The blocks of pcapng
CAPTURED_LENGTH_AT = 20
ENHANCED_PACKET_HEADER = 28
SIMPLE_PACKET_HEADER = 12
BLOCK_TRAILER = 4


class Direction(NamedTuple):
    """One direction of a TCP stream. A position counts the bytes in a direction."""

    stream: int
    source_port: int
    destination_port: int


class Span(NamedTuple):
    start: int
    end: int  # the position after its last byte


class Run(NamedTuple):
    """A copy of consecutive bytes of a direction."""

    position: int
    data: bytearray

    @property
    def end(self) -> int:
        return self.position + len(self.data)


@dataclasses.dataclass
class Segment:
    position: int
    payload: memoryview  # Writing to it changes the content of the pcapng file.


def reassemble(segments: list[Segment]) -> list[Run]:
    """Return the bytes of a direction in their order. Each hole begins another run."""
    runs: list[Run] = []
    for segment in sorted(segments, key=lambda segment: segment.position):
        if not runs or segment.position > runs[-1].end:
            runs.append(Run(segment.position, bytearray()))
        overlap = runs[-1].end - segment.position
        runs[-1].data.extend(segment.payload[overlap:])
    return runs


def run_at(runs: list[Run], position: int) -> Run:
    index = bisect.bisect_right(runs, position, key=lambda run: run.position) - 1
    return runs[max(index, 0)]


def keep_only(segments: list[Segment], spans: list[Span]) -> None:
    """Set all payload outside of the spans to zero."""
    remaining = collections.deque(sorted(spans))
    for segment in sorted(segments, key=lambda segment: segment.position):
        while remaining and remaining[0].end <= segment.position:
            remaining.popleft()
        kept = bytearray(len(segment.payload))
        for span in remaining:
            if span.start >= segment.position + len(kept):
                break
            start = max(span.start - segment.position, 0)
            end = max(span.end - segment.position, 0)
            kept[start:end] = segment.payload[start:end]
        segment.payload[:] = kept


def erase(segments: list[Segment], spans: list[Span]) -> None:
    """Set all payload within the spans to zero."""
    between = []
    position = 0
    for span in sorted(spans):
        if span.start < span.end:
            if position < span.start:
                between.append(Span(position, span.start))
            position = max(position, span.end)
    end = max(segment.position + len(segment.payload) for segment in segments)
    keep_only(segments, [*between, Span(position, max(position, end))])


def packets(content: bytearray) -> Iterator[memoryview]:
    """Yield the captured bytes of each frame of a pcapng file that editcap wrote."""
    offset = 0
    while offset < len(content):
        kind, length = frames.BLOCK_HEADER.unpack_from(content, offset)
        if kind == ENHANCED_PACKET:
            (captured_length,) = struct.unpack_from('=I', content, offset + CAPTURED_LENGTH_AT)
            start = offset + ENHANCED_PACKET_HEADER
            yield memoryview(content)[start : start + captured_length]
        elif kind not in frames.METADATA_BLOCKS:
            yield memoryview(content)[offset + SIMPLE_PACKET_HEADER : offset + length - BLOCK_TRAILER]
        offset += max(length, frames.BLOCK_HEADER.size)


def tcp_fields(files: list[str], options: list[str]) -> list[str]:
    """Return a line with FIELDS for each frame of consecutive files. In a tunnel, they are of the innermost header."""
    joined = os.path.join(os.path.dirname(files[0]), 'redacted.pcapng')
    tshark.append(files, joined)
    arguments = ['-nr', joined, *runner.COMMON_OPTIONS, *options, '--disable-protocol=kafka']
    arguments += ['-Tfields', '-Eoccurrence=l', *(f'-e{name}' for name in FIELDS)]
    return tshark.run(tshark.program(), *arguments).splitlines()


def directions(contents: list[bytearray], lines: list[str]) -> dict[Direction, list[Segment]]:
    """Return the segments of pcapng files, given their tcp_fields(). Frames without a TCP header become zeros."""
    found: dict[Direction, list[Segment]] = collections.defaultdict(list)
    first_sequences: dict[Direction, int] = {}
    all_packets = itertools.chain.from_iterable(map(packets, contents))
    for packet, line in zip(all_packets, lines, strict=True):
        cells = (int(cell or 0) for cell in line.split('\t'))
        stream, source, destination, sequence, header_size, length, frame_length = cells
        header_at = packet.tobytes().find(struct.pack('>HHI', source, destination, sequence))
        if not header_size or header_at < 0:
            packet[:] = bytes(len(packet))
            continue
        payload_at = header_at + header_size
        if frame_length - payload_at - length > MAX_IP_LENGTH:  # The IP length has wrapped, so this is no trailer.
            length = frame_length - payload_at
        if length:
            direction = Direction(stream, source, destination)
            first_sequence = first_sequences.setdefault(direction, sequence)
            # Sequence numbers wrap around. The first segment is put in the middle, so that earlier bytes can follow.
            position = (sequence - first_sequence + 2**31) % 2**32
            found[direction].append(Segment(position, packet[payload_at : payload_at + length]))
    return found
