"""Gives Wireshark's programs a local file for a capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import os
import tempfile
from collections.abc import Iterator

from .captures import Capture, is_local, locate, reading


@contextlib.contextmanager
def local_copy(capture: Capture) -> Iterator[str]:
    """Return the path of a capture that Wireshark can read: its own, or that of a temporary copy."""
    filesystem, path = locate(capture.url)
    if is_local(filesystem):
        yield path
        return
    with tempfile.TemporaryDirectory() as folder:
        copy = os.path.join(folder, os.path.basename(capture.path.partition('::')[0]) or 'capture')
        with reading():
            filesystem.get_file(path, copy)
        yield copy
