"""Feeds several capture files to one tshark as one capture, and maps its frame numbers back.

    capture = MergedCapture([Part(path) for path in paths])
    with subprocess.Popen([tshark, '-r', '-', ...], stdin=PIPE, stdout=PIPE) as process:
        with capture.feeding(process.stdin):
            output = process.stdout.read()
    path, frame = capture.locate(number)

Packets are merged by time, and those of each file keep their order. A file is open only while its packets are due, and
there may be any number of files, even if they overlap in time.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import abc
import bisect
import contextlib
import heapq
import math
import threading
from array import array
from collections import deque
from collections.abc import Generator, Iterable, Iterator
from typing import IO

from kafkashark.base import system

from .capture_file import TRUNCATED, CaptureError, Packet, Secrets, Trait, read_packets
from .file_names import Opener
from .streams import CHUNK_SIZE, open_local, reason
from .writing import append_packet, comment_option, interface_block, secrets_block, section_block

MAX_TIME = (1 << 64) - 1


class Part:
    """One file of a capture.

    The constructor reads up to the first packet. It raises OSError, or CaptureError if the file is not a capture.
    """

    def __init__(self, path: str, opener: Opener = open_local) -> None:
        self.path = path
        self.frames = 0  # the number of the last frame that was merged
        self.error: str | None = None  # why the packets after that frame are missing
        self.secrets: list[Secrets] = []
        self.traits: set[Trait] = set()
        self._opener = opener
        self._file: IO[bytes] | None = None
        self._bytes_read = 0
        self.is_pipe = False
        packets = self._read()
        try:
            first = next(packets, None)
        except CaptureError as error:
            if str(error) != TRUNCATED:
                raise
            first, self.error = None, TRUNCATED  # the newest file of a ring buffer has only just begun
        self.start = first[1] if first else None  # nanoseconds since 1970
        self.fingerprint = hash(first)  # a copy of the file has the same
        self._pipe = (first, packets) if first and self.is_pipe else None
        if not self._pipe:
            packets.close()
        self._bytes_read = 0

    def _read(self) -> Generator[Packet, None, None]:
        with self._opener(self.path) as file:
            self.is_pipe = not file.seekable()
            self._file = file
            try:
                yield from read_packets(file, self.secrets.append, self.traits)
            finally:
                self._bytes_read, self._file = self.bytes_read, None

    @property
    def bytes_read(self) -> int:
        """How much of the file has been merged. Any thread may ask."""
        file = self._file
        with contextlib.suppress(OSError, ValueError):  # a pipe, or just closed
            return getattr(file, 'raw', file).tell() if file else self._bytes_read
        return self._bytes_read

    def packets(self) -> Generator[Packet, None, None]:
        """Yield all packets that can be read. A fault ends them, and is kept in `error`."""
        self.error = None
        try:
            if self._pipe:
                yield self._pipe[0]
                yield from self._pipe[1]
            else:
                yield from self._read()
        except (CaptureError, OSError) as error:
            self.error = reason(error)


def origin_comment(path: str, frame: int) -> bytes:
    """Return the options of a packet that begins a run of frames. diagnosis/core/origins.c reads the comment."""
    return comment_option(f'Frame {frame} of {path}')


class Feed(abc.ABC):
    """A capture as a stream of bytes for tshark."""

    def __init__(self) -> None:
        self.is_stopping = False

    @property
    @abc.abstractmethod
    def bytes_read(self) -> int:
        """How much of the input has been read. Any thread may ask."""

    @abc.abstractmethod
    def chunks(self) -> Iterator[bytes | bytearray]:
        """Yield the stream from its beginning."""

    def stop(self) -> None:
        """End the stream early. Any thread or signal handler may call this."""
        self.is_stopping = True

    def write(self, output: IO[bytes]) -> None:
        """Write the stream to a file or pipe, and leave that open."""
        for chunk in self.chunks():
            output.write(chunk)
            output.flush()

    @contextlib.contextmanager
    def feeding(self, pipe: IO[bytes]) -> Iterator[None]:
        """Write the stream to tshark's standard input in a thread, and close it.

        Within the block, read tshark's output to the end, or end tshark: leaving it waits for the thread.
        """
        failures: list[Exception] = []

        def feed() -> None:
            try:
                with pipe:
                    self.write(pipe)
            except Exception as error:
                if not system.is_broken_pipe(error):  # otherwise tshark has ended, and its exit status tells why
                    failures.append(error)

        thread = threading.Thread(target=feed, daemon=True)
        thread.start()
        yield
        thread.join()
        if failures:
            raise failures[0]


class InMemory(Feed):
    """A small capture that the program has made."""

    bytes_read = 0

    def __init__(self, capture: bytes) -> None:
        super().__init__()
        self._capture = capture

    def chunks(self) -> Iterator[bytes]:
        yield self._capture


class MergedCapture(Feed):
    """Several files as one pcapng stream. It can be written more than once, unless a part is a pipe."""

    def __init__(self, parts: Iterable[Part]) -> None:
        """Parts that begin at the same time keep the given order."""
        super().__init__()
        self.parts = sorted(parts, key=lambda part: math.inf if part.start is None else part.start)
        self.has_origin_comments = True
        self._reset()

    def _reset(self) -> None:
        self.frames = 0
        # For each run of consecutive frames of one part: its first merged frame, the part, and its first frame there
        self._run_starts, self._run_parts, self._run_frames = array('I'), array('I'), array('I')

    @property
    def bytes_read(self) -> int:
        return sum(part.bytes_read for part in self.parts)

    def locate(self, frame: int) -> tuple[str, int]:
        """Return the path and the frame number there of a frame that tshark has been given. Any thread may ask."""
        if not 1 <= frame <= self.frames:
            raise IndexError(f'the capture has no frame {frame}')
        run = bisect.bisect_right(self._run_starts, frame) - 1
        return self.parts[self._run_parts[run]].path, self._run_frames[run] + frame - self._run_starts[run]

    def _packets(self) -> Generator[tuple[int, Packet], None, None]:
        """Yield the packets of all parts by time, each with the index of its part."""
        waiting = deque((part.start, index) for index, part in enumerate(self.parts) if part.start is not None)
        heap: list[tuple[int, int, Packet, Generator[Packet, None, None]]] = []
        while waiting or heap:
            if waiting and (not heap or waiting[0] < heap[0][:2]):
                index = waiting.popleft()[1]
                packets = self.parts[index].packets()
                if first := next(packets, None):
                    heapq.heappush(heap, (first[1], index, first, packets))
                continue
            _, index, packet, packets = heapq.heappop(heap)
            yield index, packet
            time, other = min(heap[0][:2] if heap else (math.inf, 0), waiting[0] if waiting else (math.inf, 0))
            limit = time if index < other else time - 1
            for packet in packets:
                if packet[1] > limit:
                    heapq.heappush(heap, (packet[1], index, packet, packets))
                    break
                yield index, packet

    def chunks(self) -> Iterator[bytearray]:
        """Yield the pcapng stream. The secrets at the start of any file come first, as an earlier one may need them."""
        self._reset()
        output = bytearray(section_block())
        interfaces: dict[int, int] = {}  # by link type
        written: set[Secrets] = set()
        known = [0] * len(self.parts)  # how many secrets of each part have been considered
        previous = None

        def add_secrets(index: int) -> None:
            secrets = self.parts[index].secrets
            for one in secrets[known[index] :]:
                if one not in written:
                    written.add(one)
                    output.extend(secrets_block(one))
            known[index] = len(secrets)

        for index in range(len(self.parts)):
            add_secrets(index)
        for index, (frame, time, link_type, length, data) in self._packets():
            part = self.parts[index]
            if link_type not in interfaces:
                interfaces[link_type] = len(interfaces)
                output += interface_block(link_type)
            if len(part.secrets) > known[index]:
                add_secrets(index)
            options = b''
            if index != previous or frame != part.frames + 1:
                self._run_parts.append(index)
                self._run_frames.append(frame)
                self._run_starts.append(self.frames + 1)  # last, because locate() may be running
                previous = index
                options = origin_comment(part.path, frame) if self.has_origin_comments else b''
            part.frames = frame
            self.frames += 1

            append_packet(output, interfaces[link_type], time if 0 <= time <= MAX_TIME else 0, length, data, options)
            if self.is_stopping:
                break
            if len(output) >= CHUNK_SIZE or part.is_pipe:
                yield output
                output = bytearray()
        yield output
