"""Reads the frames at the boundaries of consecutive files as one capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import os
import tempfile

from . import dissection, frames, merging, rows, tshark
from .dissection import Json
from .parts import Part, Row

MAX_WAIT_NS = 3600 * 10**9  # for a response; far above the 5 minutes that a JoinGroup may take by default
MAX_CARRIED_BYTES = 256 << 20  # five Fetch responses of the default fetch.max.bytes
MAX_UNDECODED_FRAMES = 64  # a connection with more frames and no message header is not readable Kafka


@dataclasses.dataclass
class Excerpt:
    """Some frames of a capture, in a local pcapng file."""

    file: str
    ranges: frames.Ranges


class Joiner:
    """Joins the files of one capture process, batch by batch. Between batches, only unfinished exchanges are kept."""

    def __init__(self, sequence: list[Part], job: Json, folder: str) -> None:
        self.sequence, self.job, self.folder = sequence, job, folder
        self.excerpts: dict[Part, Excerpt] = {}
        self.added: list[Part] = []
        self.added_bytes = 0

    def new_file(self) -> str:
        descriptor, path = tempfile.mkstemp('.pcapng', dir=self.folder)
        os.close(descriptor)
        return path

    def add(self, part: Part) -> None:
        """Add the start and end of a file to the next batch."""
        self.added.append(part)
        if part.copy_frames(file := self.new_file()):
            self.excerpts[part] = Excerpt(file, part.ranges())
            self.added_bytes += os.path.getsize(file)

    def involved(self) -> set[Part]:
        """Return the files whose rows the batch may repeat. TCP may retransmit the end of the file before it."""
        return {*self.excerpts, *self.added, self.sequence[max(self.sequence.index(self.added[0]) - 1, 0)]}

    def join(self, earlier: list[Row]) -> list[Row]:
        """Read the batch, and return `earlier` with the rows that it adds or completes."""
        involved = self.involved()
        unread = set(self.added) - self.excerpts.keys()
        joined = self.read() if self.excerpts else []
        # At the start of a file, record bytes can resemble a response. It counts only if the joined frames confirm it.
        confirmed = {key for row in joined for key in merging.messages(row)}
        own = [
            row
            for part in self.added
            for row in part.partial_rows()
            if row['request_frame'] or part in unread or part.stream(row) is None or merging.messages(row) & confirmed
        ]
        self.added, self.added_bytes = [], 0
        return merging.merge(merging.published(involved, earlier + own + joined), earlier, own, joined)

    def read(self) -> list[Row]:
        """Dissect the excerpts, and return rows with the files, frames and streams of the original captures."""
        parts = [part for part in self.sequence if part in self.excerpts]
        places = [(part, frame) for part in parts for frame in frames.expand(self.excerpts[part].ranges)]
        capture = os.path.join(self.folder, 'joined.pcapng')
        tshark.append([self.excerpts[part].file for part in parts], capture)
        with dissection.dissect(capture, dict(self.job, options=self.added[-1].source['options'])) as result:
            found = [row for table in result.tables() for row in rows.to_dictionaries(rows.add_files(table, ''))]
        decoded = {row['stream'] for row in found}
        unfinished = collections.defaultdict(list)
        for cut in result.cuts:
            numbers = list(frames.expand(cut['frames']))
            if cut['at'] == 'end' and (cut['stream'] in decoded or len(numbers) <= MAX_UNDECODED_FRAMES):
                for part, frame in (places[number - 1] for number in numbers):
                    unfinished[part].append((frame, frame))
        self.carry({part: frames.merge(unfinished[part]) for part in parts})
        for row in found:
            part = places[(row['request_frame'] or row['response_frame']) - 1][0]
            for side in merging.sides(row):
                source, row[f'{side}_frame'] = places[row[f'{side}_frame'] - 1]
                row[f'{side}_file'] = source.path
            row['stream'] = part.stream(row)
        return [row for row in found if row['stream'] is not None]

    def carry(self, unfinished: dict[Part, frames.Ranges]) -> None:
        """Reduce the excerpts to these frames. Beyond the limits, the oldest rows stay incomplete or unpaired."""
        size = 0
        for part, ranges in reversed(unfinished.items()):
            old = self.excerpts.pop(part)
            if ranges and size < MAX_CARRIED_BYTES and self.added[-1].begin - part.end < MAX_WAIT_NS:
                self.excerpts[part] = Excerpt(self.new_file(), ranges)
                with open(self.excerpts[part].file, 'wb') as file:
                    frames.select(old.file, old.ranges, ranges, file)
                    size += file.tell()
            os.remove(old.file)
