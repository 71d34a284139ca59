"""Finds, sorts and opens the files that a command line names. The path - stands for standard input.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import os
import re
import stat
import sys
from collections.abc import Iterator
from typing import IO

from kafkashark.base import pipes, system
from kafkashark.base.program import Failure
from kafkashark.capture import file_names
from kafkashark.capture.streams import open_local


def shown(path: str) -> str:
    """Return the name of an input for a message."""
    return 'standard input' if path == '-' else path


def open_input(path: str) -> IO[bytes]:
    return pipes.open_standard_input() if path == '-' else open_local(path)


def status_of(path: str) -> os.stat_result:
    return os.fstat(sys.stdin.fileno()) if path == '-' else os.stat(path)


def is_pipe(path: str) -> bool:
    """Return whether an input is neither a file nor a folder, nor missing. It may then be a live capture."""
    try:
        mode = status_of(path).st_mode
    except OSError:
        return False
    return not (stat.S_ISREG(mode) or stat.S_ISDIR(mode))


def natural_order(text: str) -> list[str | int]:
    """Return a sort key by which 2 comes before 10. The order of stored golden texts depends on it."""
    parts = re.split(r'([0-9]{1,20})', text)  # the numbers have the odd indexes: ['ring', '10', '.pcap']
    return [int(part) if index % 2 == 1 else part for index, part in enumerate(parts)]


def distinct(files: dict[str, os.stat_result]) -> dict[str, os.stat_result]:
    """Return each file once, sorted by name. A file with several names keeps the one that was given first."""
    names: dict[object, str] = {}
    for path, status in files.items():
        names.setdefault(system.file_identity(path, status), path)
    return {path: files[path] for path in sorted(names.values(), key=natural_order)}


def files_in(folder: str) -> list[str]:
    """Return the paths of the files directly in a folder. An unreadable folder has none."""
    top_level = next(os.walk(folder), None)
    if top_level is None:
        return []
    _, _, names = top_level
    return [os.path.join(folder, name) for name in names]


class Folder:
    """The captures in a folder, without its subfolders. The constructor raises Failure if there are none."""

    def __init__(self, folder: str) -> None:
        paths = [os.path.join(folder, name) for name in os.listdir(folder)]
        self._files = [path for path in paths if not os.path.isdir(path)]
        self._subfolders = sorted(set(paths).difference(self._files))
        self.captures = file_names.select(self._files, file_names.open_regular)
        if not self.captures:
            holdings = file_names.holdings(self._files, map(os.path.basename, self._subfolders))
            raise Failure(f'{folder}: the folder has no .pcap or .pcapng file; {holdings}{self._advice()}')

    def _advice(self) -> str:
        """Return the sentences to append for a folder without captures. A broker has a subfolder for each partition."""
        files = itertools.chain(self._files, itertools.chain.from_iterable(map(files_in, self._subfolders)))
        advice = file_names.advice_on_segments(files, file_names.open_regular)
        if self._subfolders and not advice:
            return '. Subfolders are only read if they are named'
        return advice

    def passed_over(self) -> Iterator[tuple[str, str]]:
        """Yield a path and a warning for each capture that is not read, and for each subfolder with captures."""
        for path in file_names.passed_over(self._files, self.captures, file_names.open_regular):
            yield path, file_names.PASSED_OVER
        for path in self._subfolders:
            if any(map(file_names.is_capture_name, files_in(path))):
                yield path, 'skipped, because a subfolder is read only if it is named'
