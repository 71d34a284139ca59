"""Writes a user's file beside the old one and renames it, so that a failure leaves the old one whole.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import os
import shutil
from collections.abc import Iterator
from typing import IO


@contextlib.contextmanager
def replacing(path: str | os.PathLike[str]) -> Iterator[IO[bytes]]:
    """Yield a file that takes the place and the mode of `path` if the block ends without an exception."""
    if os.path.exists(path) and not os.path.isfile(path):  # such as /dev/stdout
        with open(path, 'wb') as file:
            yield file
        return
    target = os.path.realpath(path)
    partial = os.path.join(os.path.dirname(target), f'.kafkashark-{os.urandom(6).hex()}.tmp')
    try:
        with open(partial, 'xb') as file:
            with contextlib.suppress(OSError):
                shutil.copymode(target, partial)
            yield file
        os.replace(partial, target)
    except OSError as error:
        error.filename = os.fspath(path) if error.filename == partial else error.filename
        raise
    finally:
        with contextlib.suppress(OSError):
            os.remove(partial)
