"""What a dataset knows about each file of a ring buffer, and which files continue each other.

Each such file has two Parquet files in the dataset. One has its exchanges. The other, in the folder OPEN, has the rows
at its start and end that a neighboring file may complete.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import functools
import hashlib
import itertools
import json
import math
from collections.abc import Iterable
from typing import Any, NamedTuple

from . import captures, copies, frames, ring_names, rows
from .captures import OPEN, Unusable
from .output import Dataset

Row = dict[str, Any]
Endpoints = frozenset[tuple[str, int]]


class Identity(NamedTuple):
    id: str  # stays the same when the file grows, is compressed, or is read with other options
    content: str  # changes whenever the file's rows may change


class Cut(NamedTuple):
    """Frames of a connection at the start or the end of a file, which another file may continue."""

    first_frame: int
    last_frame: int
    stream: int


def digest(*values: object) -> str:
    return hashlib.sha256(json.dumps(values).encode()).hexdigest()[:12]


def boundary_file(path: str, version: str, ranges: frames.Ranges) -> str:
    """Return the file name for a capture's cut frames. They may have secrets, so they stay in a temporary folder."""
    return f'{digest(path, version, ranges)}.pcapng'


def identity(origin: dict[str, Any], source: dict[str, Any]) -> Identity:
    """Identify a capture by the metadata of its file in OPEN (`origin`), and by that of its exchanges (`source`)."""
    if stored := origin.get('identity'):  # credentials.py keeps the identity when it changes the metadata.
        return Identity(*stored)
    begin, _ = origin['place']  # the time of its first TCP segment, and the counter in its name
    own_id = digest(ring_names.uncompressed(origin['path']), begin, origin.get('user_options'))
    return Identity(
        id=source.get('part_id') or own_id,  # A capture that was read again keeps the ID of its first reading.
        content=digest(source.get('end', math.inf), origin['ranges'], source['options'], source['keys']),
    )


def endpoints(row: Row) -> Endpoints:
    """Identify a connection without regard to which side is the client: without requests, that is a guess."""
    return frozenset([(row['client'], row['client_port']), (row['server'], row['server_port'])])


class Part:
    """One scanned file of a ring buffer."""

    def __init__(self, dataset: Dataset, name: str, source: dict[str, Any]) -> None:
        origin = dataset.origin(f'{OPEN}/{name}')
        self.dataset = dataset
        self.name = name  # of the Parquet file with its exchanges
        self.source = source  # the metadata of that file
        self.path: str = origin['path']
        self.ring: str = origin['ring']
        self.begin, self.number = origin['place']  # the time of its first TCP segment, and the counter in its name
        self.end = source.get('end', math.inf)  # the time of its last TCP segment, which format 1 does not have
        self.id, self.content = identity(origin, source)

    def ranges(self) -> frames.Ranges:
        """Return the frames at the start and end of the file that other files may continue."""
        return self.dataset.origin(f'{OPEN}/{self.name}')['ranges']

    def stored_rows(self) -> list[Row]:
        """Return the rows of its file in OPEN: the partial exchanges, and a row for each cut."""
        found: list[Row] = []
        for table in self.dataset.tables(f'{OPEN}/{self.name}'):
            found += rows.to_dictionaries(rows.with_all_columns(table))
        return found

    def partial_rows(self) -> list[Row]:
        """Return the rows that were held back because another file may complete them."""
        return [row for row in self.stored_rows() if row['unpaired'] in rows.LACKING or row['incomplete']]

    @functools.cached_property
    def cuts(self) -> dict[Endpoints, list[Cut]]:
        found = collections.defaultdict(list)
        for row in self.stored_rows():
            if row['unpaired'] == rows.CUT:
                cut = Cut(first_frame=row['request_frame'], last_frame=row['response_frame'], stream=row['stream'])
                found[endpoints(row)].append(cut)
        return found

    def stream(self, row: Row) -> int | None:
        """Return the TCP stream of a row that starts in this file, or None if its connection is not cut there."""
        frame = row['request_frame'] or row['response_frame']
        for cut in self.cuts[endpoints(row)]:
            if cut.first_frame <= frame <= cut.last_frame:
                return cut.stream
        return None

    def copy_frames(self, target: str, job: dict[str, Any]) -> bool:
        """Write the frames at the start and end to a local file. Return False if there are none, or they are gone."""
        ranges = self.ranges()
        if not ranges:
            return False
        key = self.name.removesuffix('.parquet')
        places = [
            (Dataset(job['scratch']), boundary_file(self.path, self.source['version'], ranges)),
            (self.dataset, f'{OPEN}/{key}.pcapng'),  # Earlier releases kept the frames here.
        ]
        for folder, name in places:
            if folder.filesystem.exists(folder.name(name)):
                folder.filesystem.get_file(folder.name(name), target)
                return True
        return self.extract(ranges, target, job)

    def extract(self, ranges: frames.Ranges, target: str, job: dict[str, Any]) -> bool:
        """Copy frames from the capture to a local file. Return False if the capture has changed or is gone."""
        capture = captures.unchanged(self.source, job['urls'])
        if not capture:
            return False
        try:
            with copies.local_copy(capture) as local, open(target, 'wb') as file:
                frames.extract(local, ranges, file)
        except Unusable:
            if captures.unchanged(self.source, job['urls']):
                raise
        # The capture may have been overwritten while its frames were copied.
        return bool(captures.unchanged(self.source, job['urls']))


def overlaps(parts: list[Part]) -> int:
    """Count the files that were mostly captured at the same time as their predecessor."""
    count = 0
    for earlier, later in itertools.pairwise(parts):
        shared_time = min(earlier.end, later.end) - later.begin
        shorter_duration = min(earlier.end - earlier.begin, later.end - later.begin)
        if 2 * shared_time > shorter_duration:
            count += 1
    return count


def split_by_number(parts: list[Part], position: int) -> list[list[Part]]:
    """Group files by one of the numbers in their names. `position` counts those numbers from 0."""
    groups = collections.defaultdict(list)
    for part in parts:
        numbers = ring_names.numbers(part.path)
        number = numbers[position] if position < len(numbers) else None
        groups[number].append(part)
    return list(groups.values())


def cost_of_split(groups: list[list[Part]]) -> int:
    """Rate a division of files into capture processes. The lowest cost wins.

    An overlap costs as much as two groups. With equal weights, a split that adds one group to remove one overlap would
    only tie with no split, and two simultaneous files of two hosts would stay together.
    """
    return len(groups) + 2 * sum(map(overlaps, groups))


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
    best = min([[parts], *splits], key=cost_of_split)
    if len(best) == 1:
        return best
    found = []
    for group in best:
        found += sequences(group)
    return found
