"""Keeps a dataset free of doubles when a ring buffer has both NAME and an older NAME.gz.

The older file has a key of its own only while the newer one is there, so it may be scanned under two keys in turn.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections

from .captures import OPEN, Capture, key_of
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
        if others := stored[key_of(capture.identity)] - current:
            own = times(dataset, capture.key)
            for key in others:
                if own & times(dataset, key):
                    dataset.forget(key)
