"""The feeds for a single file or pipe. A feed supplies the bytes that tshark reads from its standard input.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import io
import sys
from collections.abc import Iterator
from typing import IO

from kafkashark.base import pipes
from kafkashark.capture import file_kinds, late_secrets
from kafkashark.capture.archives import Member
from kafkashark.capture.capture_file import Secrets
from kafkashark.capture.compression import decompressed
from kafkashark.capture.merging import Feed, MergedCapture, Part
from kafkashark.capture.streams import CaptureError, Stream, chunks_of


class Unchanged(Feed):
    """A single capture, which tshark reads as it is, apart from its compression."""

    def __init__(self) -> None:
        super().__init__()
        self.error: Exception | None = None  # why the rest could not be read
        self._count = 0

    @property
    def bytes_read(self) -> int:
        return self._count

    def _pass_on(self, chunks: Iterator[bytes]) -> Iterator[bytes]:
        """Yield the chunks, and store the error that ends them. After stop(), an error is expected and ignored."""
        try:
            yield from chunks
        except (CaptureError, OSError) as error:
            self.error = None if self.is_stopping else error


class SingleFile(Unchanged):
    """A file or a member of an archive. Each call of chunks() reads it from its beginning, with `late` moved there."""

    def __init__(self, member: Member, late: list[Secrets]) -> None:
        super().__init__()
        self._member = member
        self._late = late

    def _read(self) -> Iterator[bytes]:
        self._count = 0
        with self._member.open() as file:
            for chunk in chunks_of(file):
                self._count += len(chunk)
                yield chunk

    def _decompress(self) -> Iterator[bytes]:
        stream = decompressed(Stream(self._read()))
        chunks = late_secrets.moved_ahead(stream, self._late) if self._late else stream.rest()
        for chunk in chunks:
            yield chunk
            if self.is_stopping:
                break

    def chunks(self) -> Iterator[bytes]:
        return self._pass_on(self._decompress())


class Pipe(Unchanged):
    """Standard input or a named pipe, which can be read only once.

    The constructor waits for the first bytes, and keeps them in `head`. It raises CaptureError if it cannot
    decompress them.
    """

    def __init__(self, path: str) -> None:
        super().__init__()
        file = io.FileIO(sys.stdin.fileno(), closefd=False) if path == '-' else io.FileIO(path)
        pipes.enlarge_pipe(file)
        self.stream, self.head = file_kinds.content(Stream(self._read(file)))

    def _read(self, file: IO[bytes]) -> Iterator[bytes]:
        for chunk in pipes.read_pipe(file, lambda: self.is_stopping):
            self._count += len(chunk)
            yield chunk

    def chunks(self) -> Iterator[bytes]:
        return self._pass_on(self.stream.rest())


class Rewritten(MergedCapture):
    """A pipe whose packets are written anew, because tshark 4.0 misreads times that are finer than a nanosecond."""

    def __init__(self, path: str, pipe: Pipe) -> None:
        super().__init__([Part(path, lambda _: io.BufferedReader(pipe.stream))])
        self._pipe = pipe

    def stop(self) -> None:
        super().stop()
        self._pipe.stop()
