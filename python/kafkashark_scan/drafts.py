"""The files that a task has made from a capture, before they become part of the dataset.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
from collections.abc import Iterator

from .output import Dataset


class Draft(Dataset):
    """Writes files into a dataset's folder, but leaves them under their temporary names. See admission.py."""

    def __init__(self, url: str) -> None:
        super().__init__(url)
        self.files: dict[str, str] = {}  # for each name in the dataset, the temporary name

    def publish(self, temporary: str, name: str) -> None:
        self.files[name] = temporary.removeprefix(self.name(''))

    @contextlib.contextmanager
    def discarded_on_failure(self) -> Iterator[None]:
        try:
            yield
        except BaseException:
            with contextlib.suppress(OSError):  # The next scan removes what is left.
                for temporary in self.files.values():
                    self.remove(temporary)
            raise
