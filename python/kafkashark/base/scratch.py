"""Temporary files whose errors name their folder, which is often on another disk than the user's files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import io
import os
import tempfile
import weakref
from collections.abc import Iterator
from typing import IO, Any


class RawFile(io.FileIO):
    def write(self, data: Any) -> int:
        try:
            return super().write(data)
        except OSError as error:
            reason = f'{error.strerror}. Set TMPDIR to another temporary folder'
            raise OSError(error.errno, reason, tempfile.gettempdir()) from error


def unnamed_file(owner: object, buffer_size: int = io.DEFAULT_BUFFER_SIZE) -> IO[bytes]:
    """Return a file that lasts as long as `owner`. Its buffer is then dropped, so a failed write is not repeated."""
    with tempfile.TemporaryFile(buffering=0) as created:
        raw = RawFile(os.dup(created.fileno()), 'r+')
    file = io.BufferedRandom(raw, buffer_size)
    # The finalizer holds the buffered file, which would otherwise be collected, and flushed, before it runs.
    weakref.finalize(owner, lambda: file.raw.close())
    return file


@contextlib.contextmanager
def named_file(name: str, content: bytes) -> Iterator[str]:
    """Yield the path of a file with this content in a private folder, for tshark to read."""
    with tempfile.TemporaryDirectory(prefix='kafkashark-') as folder:
        path = os.path.join(folder, name)
        with io.BufferedWriter(RawFile(path, 'x')) as file:
            file.write(content)
        yield path
