"""Keeps the rows of a message in little memory. The Metadata response of a large cluster has millions of them.

They cannot be printed as they arrive, because later rows decide which bytes are concealed and which branches are drawn.
They may hold secrets, so they are compressed in memory rather than written to a file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import marshal
import zlib
from collections.abc import Iterable, Iterator
from typing import Any

Row = dict[str, Any]

CHUNK = 1000  # rows that are read, compressed or printed at once
BRANCH = '+-- '


class Rows:
    """A list that can only grow and be read in order. A reader must not change a row."""

    def __init__(self, rows: Iterable[Row] = ()) -> None:
        self._compressed: list[bytes] = []
        self._latest: list[Row] = []
        self._has_next_sibling = bytearray()  # by row: whether another one follows under the same parent
        self._path: list[tuple[int, int]] = []  # the depth and index of the last row and of its ancestors
        self.extend(rows)

    def extend(self, rows: Iterable[Row]) -> None:
        for row in rows:
            if len(self._latest) == CHUNK:
                self._compressed.append(zlib.compress(marshal.dumps(self._latest), zlib.Z_BEST_SPEED))
                self._latest = []
            self._latest.append(row)
            # Leave the rows that are not ancestors of this one. The one at the same depth is its previous sibling.
            while self._path and self._path[-1][0] >= row['depth']:
                depth, index = self._path.pop()
                self._has_next_sibling[index] = depth == row['depth']
            self._path.append((row['depth'], len(self._has_next_sibling)))
            self._has_next_sibling.append(False)

    def __iter__(self) -> Iterator[Row]:
        for chunk in self._compressed:
            yield from marshal.loads(zlib.decompress(chunk))
        yield from self._latest

    def tree(self) -> Iterator[tuple[str, Row]]:
        """Yield each row with the branches that are drawn before it."""
        branches = ''
        for row, has_next_sibling in zip(self, self._has_next_sibling, strict=True):
            width = len(BRANCH) * (row['depth'] - 1)
            branches = branches[:width].ljust(width)
            yield branches + BRANCH, row
            if has_next_sibling:  # a line leads to that sibling, past the children of this row
                branches += '|'
