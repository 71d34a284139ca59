"""Writes a user's file or folder beside the old one and renames it, so that a failure leaves the old one whole.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import errno
import os
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from . import system

NO_SPACE = errno.ENOSPC, errno.EDQUOT, errno.EFBIG
DESCRIPTORS = '/dev/std', '/dev/fd/', '/proc/'  # these paths name a file that is already open


@contextlib.contextmanager
def beside(target: str | Path, shown: str | os.PathLike[str]) -> Iterator[Path]:
    """Yield an unused path next to `target`, and afterwards delete whatever is still at that path.

    The user does not know the temporary path, so an OSError about it is raised again with the file name `shown`.
    """
    partial = Path(os.path.dirname(target), f'.kafkashark-{os.urandom(6).hex()}.tmp')
    try:
        yield partial
    except OSError as error:
        is_failed_write = error.errno in NO_SPACE and not error.filename
        names_partial = partial.name in str(error.filename) or partial.name in str(error.filename2)
        if is_failed_write or names_partial:
            raise OSError(error.errno, error.strerror, os.fspath(shown)) from error
        raise
    finally:
        with contextlib.suppress(OSError):
            if partial.is_dir():
                shutil.rmtree(partial)
            else:
                partial.unlink()


def is_written_in_place(path: str | os.PathLike[str]) -> bool:
    """Return whether a path names an open descriptor, a device or a pipe, which a rename must not replace."""
    if os.fspath(path).startswith(DESCRIPTORS):
        return True
    return os.path.exists(path) and not os.path.isfile(path)


@contextlib.contextmanager
def replacing(
    path: str | os.PathLike[str], follow_symlinks: bool = True, is_private: bool = False
) -> Iterator[IO[bytes]]:
    """Yield a file that takes the place and the mode of `path` if the block ends without an exception.

    With `is_private`, which is for files with records, only the owner may read it.
    """
    target = os.path.realpath(path) if follow_symlinks else os.fspath(path)
    with beside(target, path) as partial:
        if is_written_in_place(path):
            with open(path, 'wb') as file:
                yield file
        else:
            with system.new_file(partial, like=target, is_private=is_private) as file:
                yield file
            os.replace(partial, target)


def replace_folder(folder: Path, files: dict[str, bytes]) -> None:
    """Give a folder exactly these files. A rename cannot replace a folder, so the old one is moved aside first."""
    with beside(folder, shown=folder) as old, beside(folder, shown=folder) as new:
        new.mkdir(parents=True)
        for name, content in files.items():
            with system.new_file(new / name, like=folder / name) as file:
                file.write(content)
        with system.postponed_signals():
            if folder.exists():
                shutil.copymode(folder, new)
                folder.rename(old)
            try:
                new.rename(folder)
            except OSError:
                if old.exists():
                    old.rename(folder)
                raise
