"""Keeps a dataset free of doubles when the same packets are scanned under two keys in turn.

An older NAME.gz in a ring buffer has a key of its own only while NAME is there. A file that was scanned may also turn
out to be a copy once a longer one arrives.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections

from .captures import OPEN, Capture, first_packet, key_of
from .output import Dataset


def times(dataset: Dataset, key: str) -> set[tuple[str, int]]:
    """Return the times of the first and the last TCP segment of a scanned file, as far as they are stored."""
    begin = (dataset.origin(f'{OPEN}/{key}.parquet') or {}).get('place', [0])[0]
    end = (dataset.origin(f'{key}.parquet') or {}).get('end')
    return {(name, time) for name, time in (('begin', begin), ('end', end)) if time}


def forget_doubles(scanned: list[Capture], dataset: Dataset) -> None:
    """Remove the results that earlier scans of the same packets have stored under another key."""
    stored = collections.defaultdict(set)
    for name in dataset.names():
        key = name.removesuffix('.parquet')
        stored[key].add(key)
        stored[key.rpartition('-')[0]].add(key)
    current = {capture.key for capture in scanned}
    for capture in scanned:
        for copy, _ in capture.copies:
            end = dict(times(dataset, copy.key)).get('end') if copy.key not in current else None
            if end and end >= (first_packet(copy) or (0, 0))[0]:  # otherwise the rows are of an overwritten file
                dataset.forget(copy.key)
        if others := stored[key_of(capture.identity)] - current:
            own = times(dataset, capture.key)
            for key in others:
                if own & times(dataset, key):
                    dataset.forget(key)
