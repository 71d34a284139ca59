"""What a dataset knows about each file of a ring buffer, and which files continue each other.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import functools
import hashlib
import itertools
import json
import math
from collections.abc import Iterable
from typing import Any

from . import captures, copies, frames, ring_names, rows
from .captures import OPEN, Unusable
from .output import Dataset

Row = dict[str, Any]
Endpoints = frozenset[tuple[str, int]]


def digest(*values: object) -> str:
    return hashlib.sha256(json.dumps(values).encode()).hexdigest()[:12]


def boundary_file(path: str, version: str, ranges: frames.Ranges) -> str:
    """Name the frames that a task leaves in the scan's temporary folder. They may have secrets."""
    return f'{digest(path, version, ranges)}.pcapng'


def identity(origin: dict[str, Any], source: dict[str, Any]) -> list[str]:
    """Return Part.id and Part.content, from the metadata of a capture's file in OPEN and of its exchanges."""
    return origin.get('identity') or [
        digest(ring_names.uncompressed(origin['path']), origin['place'][0], origin.get('user_options')),
        digest(source.get('end', math.inf), origin['ranges'], source['options'], source['keys']),
    ]


def endpoints(row: Row) -> Endpoints:
    """Identify a connection without regard to which side is the client: without requests, that is a guess."""
    return frozenset([(row['client'], row['client_port']), (row['server'], row['server_port'])])


class Part:
    """One scanned file of a ring buffer."""

    def __init__(self, dataset: Dataset, name: str, source: dict[str, Any]) -> None:
        origin = dataset.origin(f'{OPEN}/{name}')
        self.dataset, self.name, self.source = dataset, name, source
        self.frames_file = f'{OPEN}/{name.removesuffix(".parquet")}.pcapng'
        self.path: str = origin['path']
        self.ring: str = origin['ring']
        self.begin, self.number = origin['place']
        self.end = source.get('end', math.inf)  # format 1 does not have it
        # `id` stays the same when the file grows or is compressed. `content` changes whenever its rows may.
        self.id, self.content = identity(origin, source)

    def ranges(self) -> frames.Ranges:
        """Return the frames at the start and end of the file that other files may continue."""
        return self.dataset.origin(f'{OPEN}/{self.name}')['ranges']

    def stored_rows(self) -> list[Row]:
        tables = map(rows.with_all_columns, self.dataset.tables(f'{OPEN}/{self.name}'))
        return [row for table in tables for row in rows.to_dictionaries(table)]

    def partial_rows(self) -> list[Row]:
        """Return the rows that were held back because another file may complete them."""
        return [row for row in self.stored_rows() if row['unpaired'] in rows.LACKING or row['incomplete']]

    @functools.cached_property
    def cuts(self) -> dict[Endpoints, list[tuple[int, int, int]]]:
        found = collections.defaultdict(list)
        for row in self.stored_rows():
            if row['unpaired'] == rows.CUT:
                found[endpoints(row)].append((row['request_frame'], row['response_frame'], row['stream']))
        return found

    def stream(self, row: Row) -> int | None:
        """Return the TCP stream of a row that starts in this file, or None if its connection is not cut there."""
        frame = row['request_frame'] or row['response_frame']
        return next((stream for first, last, stream in self.cuts[endpoints(row)] if first <= frame <= last), None)

    def copy_frames(self, target: str, job: dict[str, Any]) -> bool:
        """Write the frames at the start and end to a local file. False if they are gone."""
        if not (ranges := self.ranges()):
            return False
        scratch = Dataset(job['scratch']), boundary_file(self.path, self.source['version'], ranges)
        for folder, name in scratch, (self.dataset, self.frames_file):  # the latter is from an earlier release
            if folder.filesystem.exists(folder.name(name)):
                folder.filesystem.get_file(folder.name(name), target)
                return True
        return self.extract(ranges, target, job)

    def extract(self, ranges: frames.Ranges, target: str, job: dict[str, Any]) -> bool:
        """Copy frames from the capture to a local file. False if the capture has changed or is gone."""
        capture = captures.unchanged(self.source, job['urls'])
        if not capture:
            return False
        try:
            with copies.local_copy(capture) as local, open(target, 'wb') as file:
                frames.extract(local, ranges, file)
        except Unusable:
            if captures.unchanged(self.source, job['urls']):
                raise
        return bool(captures.unchanged(self.source, job['urls']))


def overlaps(parts: list[Part]) -> int:
    """Count the files that were mostly captured at the same time as their predecessor."""
    return sum(
        2 * (min(one.end, other.end) - other.begin) > min(one.end - one.begin, other.end - other.begin)
        for one, other in itertools.pairwise(parts)
    )


def split_by_number(parts: list[Part], position: int) -> list[list[Part]]:
    groups = collections.defaultdict(list)
    for part in parts:
        groups[tuple(ring_names.numbers(part.path)[position : position + 1])].append(part)
    return list(groups.values())


def sequences(unordered: Iterable[Part]) -> list[list[Part]]:
    """Put files with the same name pattern in the order of their packets, with one list for each capture process.

    In kafka-01-1200.pcap, either number could be a time. If files overlap in time, several processes wrote them, and
    the number that separates them with the fewest groups and remaining overlaps identifies the host.
    """
    parts = sorted(unordered, key=lambda part: (part.begin, part.number, part.path))
    if ring_names.is_dumpcap(parts[0].path) or not overlaps(parts):
        return [parts]
    positions = range(max(len(ring_names.numbers(part.path)) for part in parts))
    splits = [split_by_number(parts, position) for position in positions]
    # The comparison with no split at all keeps a ring together when the clock was set back once.
    best = min([[parts], *splits], key=lambda groups: len(groups) + 2 * sum(map(overlaps, groups)))
    return best if len(best) == 1 else [sequence for group in best for sequence in sequences(group)]
