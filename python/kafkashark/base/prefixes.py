"""Measures the common beginning of two strings, or of two lists of lines.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Sequence


def common_length(old: Sequence[str], new: Sequence[str]) -> int:
    """Return the number of equal lines or characters with which both begin. Slices compare faster than items."""
    low = 0
    high = min(len(old), len(new))
    while low < high:
        middle = (low + high + 1) // 2
        if old[low:middle] == new[low:middle]:
            low = middle
        else:
            high = middle - 1
    return low
