"""The files or the pipe on a command line, as one capture for tshark's standard input.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import gzip
import os
import re
import select
import stat
import sys
import zlib
from collections.abc import Iterator
from typing import IO

from .capture_file import GZIP_MAGIC, PCAP_MAGICS, PCAPNG_MAGIC, TRUNCATED, CaptureError
from .merging import Feed, MergedCapture, Part
from .program import Failure, warn

CAPTURE_NAME = re.compile(r'[^.].*\.p?cap(ng)?[-_.\d]*(\.(gz|zst|lz4))?', re.IGNORECASE)
CHUNK_SIZE = 1 << 18
POLL_SECONDS = 0.2  # how long a silent pipe delays stop()


def open_input(path: str) -> IO[bytes]:
    if path != '-':
        return open(path, 'rb')
    with contextlib.suppress(OSError):  # a redirected file is opened more than once; a pipe is not
        os.lseek(sys.stdin.fileno(), 0, os.SEEK_SET)
    return open(sys.stdin.fileno(), 'rb', closefd=False)


class Unchanged(Feed):
    """A single file or pipe, which tshark reads as it is."""

    def __init__(self, path: str, is_pipe: bool) -> None:
        super().__init__()
        self.is_pipe = is_pipe
        self._file = sys.stdin.fileno() if path == '-' else os.open(path, os.O_RDONLY)
        self._count = 0
        self.head = self._read() if is_pipe else b''

    @property
    def bytes_read(self) -> int:
        return self._count

    def _read(self) -> bytes:
        while not self.is_stopping:
            if select.select([self._file], [], [], POLL_SECONDS)[0]:
                return os.read(self._file, CHUNK_SIZE)
        return b''

    def chunks(self) -> Iterator[bytes]:
        if not self.is_pipe:
            os.lseek(self._file, 0, os.SEEK_SET)
        self._count = len(self.head)
        yield self.head
        while chunk := self._read():
            self._count += len(chunk)
            yield chunk


def natural_order(path: str) -> list[str]:
    return [piece.zfill(20) if piece.isdigit() else piece for piece in re.split(r'(\d+)', path)]


def expand(paths: list[str]) -> dict[str, os.stat_result]:
    """Replace folders with their captures, and drop files that are named twice."""
    found: dict[tuple[int, int], tuple[str, os.stat_result]] = {}
    for path in paths:
        members = [path]
        if path != '-' and os.path.isdir(path):
            members = [os.path.join(path, name) for name in os.listdir(path) if CAPTURE_NAME.fullmatch(name)]
            if not members:
                raise Failure(f'{path}: the folder has no .pcap or .pcapng file')
        for member in members:
            if member == '-' and sys.stdin.isatty():
                raise Failure('standard input is a terminal, not a capture')
            status = os.fstat(sys.stdin.fileno()) if member == '-' else os.stat(member)
            found.setdefault((status.st_dev, status.st_ino), (member, status))
    return dict(sorted(found.values(), key=lambda item: natural_order(item[0])))


def is_streamable(path: str) -> bool:
    """Return whether tshark can read the file from a pipe."""
    with open(path, 'rb') as file, contextlib.suppress(EOFError, zlib.error, gzip.BadGzipFile):
        magic = file.read(4)
        if magic.startswith(GZIP_MAGIC):
            file.seek(0)
            magic = gzip.GzipFile(fileobj=file).read(4)
        return magic in PCAP_MAGICS or magic == PCAPNG_MAGIC
    return False


class Inputs:
    """Raises Failure or OSError if an input is missing, or if none can be read."""

    feed: Feed

    def __init__(self, paths: list[str]) -> None:
        files = expand(paths)
        self.names = list(files)
        self.has_pipe = any(path == '-' or not stat.S_ISREG(status.st_mode) for path, status in files.items())
        self.size = None if self.has_pipe else sum(status.st_size for status in files.values())
        self.is_complete = True
        self.merged: MergedCapture | None = None
        first = self.names[0]
        if len(files) == 1 and self.has_pipe:
            self.feed = pipe = Unchanged(first, is_pipe=True)
            if not pipe.head:
                raise Failure(f'{self.label}: no data arrived')
            self.may_have_secrets = pipe.head[:4] not in PCAP_MAGICS
            return
        parts = self._open_parts()
        self.may_have_secrets = any(part.secrets for part in parts)
        if len(files) == 1 and is_streamable(first):
            self.feed = Unchanged(first, is_pipe=False)
        else:
            self.feed = self.merged = MergedCapture(parts)

    @property
    def label(self) -> str:
        return 'the captures' if len(self.names) > 1 else 'standard input' if self.names == ['-'] else self.names[0]

    def _open_parts(self) -> list[Part]:
        parts = []
        for path in self.names:
            try:
                parts.append(Part(path, open_input))
            except (CaptureError, OSError) as error:
                reason = (error.strerror if isinstance(error, OSError) else None) or str(error)
                if len(self.names) == 1:
                    raise Failure(f'{path}: {reason}') from error
                self.report(path, reason)
        if all(part.start is None for part in parts):
            raise Failure(f'{self.label}: there are no packets' if parts else 'none of the files could be read')
        return parts

    def report(self, name: str, fault: str) -> None:
        """Warn of a file that was not read to its end. One that is still being written is not a failure."""
        if fault == TRUNCATED:
            warn(f'{name}: {fault}; all packets before that one were read')
        else:
            warn(f'{name}: {fault}')
            self.is_complete = False

    def report_parts(self) -> None:
        for part in self.merged.parts if self.merged else ():
            if part.error:
                where = '' if part.error == TRUNCATED else f', after frame {part.frames}'
                self.report(part.path, part.error + where)
