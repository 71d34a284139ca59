"""Keeps a dataset free of doubles when the same packets are scanned under two keys in turn.

A key names the files that are made from a capture. NAME and NAME.gz usually share one. But while a ring buffer has both
with different packets, the older NAME.gz gets a suffix to its key, so its key may change between scans. A file that was
scanned may also turn out to be a partial copy of a longer file that arrives later.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
from typing import NamedTuple

from .captures import OPEN, Capture, first_packet, key_of
from .output import Dataset


class Times(NamedTuple):
    """The times of the first and the last TCP segment of a scanned file. One that is not stored is 0."""

    begin: int
    end: int

    def matches(self, other: 'Times') -> bool:
        has_same_begin = self.begin != 0 and self.begin == other.begin
        has_same_end = self.end != 0 and self.end == other.end
        return has_same_begin or has_same_end


def stored_times(dataset: Dataset, key: str) -> Times:
    held = dataset.origin(f'{OPEN}/{key}.parquet') or {}  # Only a file of a ring buffer has this.
    origin = dataset.origin(f'{key}.parquet') or {}
    begin, _ = held.get('place', (0, 0))  # The second member is the counter in the file's name.
    return Times(begin or 0, origin.get('end') or 0)


def has_stored_rows(dataset: Dataset, capture: Capture) -> bool:
    """Return whether the rows under a capture's key are its own, and not of an earlier file that it has overwritten."""
    end = stored_times(dataset, capture.key).end
    if not end:
        return False
    first_time, _ = first_packet(capture) or (0, 0)
    return end >= first_time


def forget_doubles(scanned: list[Capture], dataset: Dataset) -> None:
    """Remove the results that earlier scans of the same packets have stored under another key."""
    namesakes = collections.defaultdict(set)  # for each KEY, the stored keys of the forms KEY and KEY-SUFFIX
    for name in dataset.names():
        key = name.removesuffix('.parquet')
        without_suffix = key.rpartition('-')[0]
        namesakes[key].add(key)
        namesakes[without_suffix].add(key)
    current = {capture.key for capture in scanned}
    for capture in scanned:
        for copy, _ in capture.copies:
            if copy.key not in current and has_stored_rows(dataset, copy):
                dataset.forget(copy.key)
        if others := namesakes[key_of(capture.identity)] - current:
            own_times = stored_times(dataset, capture.key)
            for key in others:
                if own_times.matches(stored_times(dataset, key)):
                    dataset.forget(key)
