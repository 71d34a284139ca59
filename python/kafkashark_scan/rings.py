"""Maintains the rows that belong to no single file of a ring buffer.

A task holds back the frames and the partial rows at the start and end of its file (task.py). They are joined once
(joining.py), and the rows go to one Parquet file for each ring. Then the frames are deleted, except for those of
exchanges that a later file may finish, which are stored without secrets and records (redaction.py). The metadata of
the Parquet file lists the joined files and their remaining frames, so writing it commits the whole step.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import hashlib
import shutil
import sys
import tempfile
from pathlib import Path

import pyarrow
import pyarrow.compute as compute

from . import frames, merging, parts, ring_names, rows, topics, tshark
from .captures import OPEN
from .dissection import Json
from .joining import Excerpt, Joiner
from .output import MADE, Dataset
from .parts import Part, Row

JOINED = 'joined-'  # the prefix of a ring buffer's own Parquet file
BATCH_BYTES = 256 << 20  # of frames for one run of tshark; limits temporary files
NEIGHBORS = 20  # files on each side that are joined again with a file that has changed or arrives out of order


def joined_file(pattern: str) -> str:
    return f'{JOINED}{hashlib.sha256(pattern.encode()).hexdigest()[:12]}.parquet'


def carry_file(part_id: str, ranges: frames.Ranges) -> str:
    return f'{OPEN}/unfinished-{parts.digest(part_id, ranges)}.pcapng'


class Ring:
    """The files with one name pattern."""

    def __init__(self, dataset: Dataset, pattern: str, members: list[Part]) -> None:
        self.dataset, self.pattern, self.members = dataset, pattern, members
        self.name = joined_file(pattern)
        origin = dataset.origin(self.name) or {}
        # Format 1 has neither key. It kept all frames, so its rows are joined again.
        self.joined: dict[str, Json] = origin.get('parts', {})
        self.carried = {part.id: origin['carried'][part.id] for part in members if part.id in origin.get('carried', {})}
        self.redacted = set(origin.get('redacted', []))  # the carried frames that lack more than their records
        self.has_software: dict[str, str] = origin.get('has_software', {})  # see software.py
        self.needs_redaction = bool(self.carried) and not origin.get('lacks_records')  # as in earlier releases
        self.state = {part.id: {'path': part.path, 'content': part.content} for part in members}
        self.pending = {part for part in members if self.joined.get(part.id, {}).get('content') != part.content}
        self.by_path = collections.defaultdict(list)
        for part in members:
            if part.id in self.joined:      # by the name that its stored rows have
                self.by_path[ring_names.uncompressed(self.joined[part.id]['path'])].append(part)
        # A file with another name pattern may have some packets of any other file: see admission.py.
        self.has_moved_files = any(ring_names.pattern(part.path) != pattern for part in members)
        self.table = rows.SCHEMA.empty_table()

    def part_of(self, row: Row, side: str) -> Part | None:
        """Return the file of a stored row's request or response, or None if it was removed or replaced."""
        known = self.by_path[ring_names.uncompressed(row[f'{side}_file'])]
        later = [part for part in known if row[f'{side}_time'] <= part.end]
        return min(later, key=lambda part: part.end, default=None)

    def take_rows(self, paths: set[str], since: int = 0) -> list[Row]:
        """Remove the rows of some files from the table, and return them."""
        wanted = pyarrow.array(paths, rows.TEXT)
        taken = compute.or_(*(compute.is_in(self.table[name], wanted) for name in ('request_file', 'response_file')))
        _, last = rows.times(self.table)
        taken = compute.and_(taken, compute.greater_equal(last, since))
        found, self.table = self.table.filter(taken), self.table.filter(compute.invert(taken))
        return rows.to_dictionaries(found)

    def add_rows(self, found: list[Row]) -> None:
        self.table = pyarrow.concat_tables([self.table, rows.from_dictionaries(found)])

    def revise_rows(self) -> None:
        """Follow files that were compressed or renamed, and drop the rows of files that were removed or replaced."""
        valid = []
        for row in self.take_rows({old['path'] for key, old in self.joined.items() if self.state.get(key) != old}):
            found = {side: part for side in merging.sides(row) if (part := self.part_of(row, side))}
            if len(found) == len(merging.sides(row)):
                valid.append(row | {f'{side}_file': part.path for side, part in found.items()})
            else:
                self.pending.update(found.values())
        self.add_rows(valid)

    def files_to_join(self, sequence: list[Part]) -> list[Part]:
        """Return the pending files, with their neighbors unless they simply continue the sequence."""
        last = max((index for index, part in enumerate(sequence) if part.id in self.joined), default=-1)
        if not self.joined.keys() <= self.state.keys():
            last += 1  # the next file may replace one that was already joined
        chosen = set()
        for index, part in enumerate(sequence):
            if part in self.pending and part.end:  # a file without TCP segments has no place in time
                reach = NEIGHBORS if index <= last else 0
                chosen.update(sequence[max(index - reach, 0) : index + reach + 1])
        return [part for part in sequence if part in chosen]

    def join_batch(self, joiner: Joiner) -> None:
        involved = joiner.involved()
        related = self.members if self.has_moved_files else involved
        earlier = self.take_rows({one.path for one in related}, min(one.begin for one in involved))
        self.add_rows(joiner.join(earlier))

    def join(self, joiner: Joiner, chosen: list[Part]) -> None:
        for part in joiner.sequence:
            ranges = self.carried.pop(part.id, None)
            if ranges and self.dataset.filesystem.exists(stored := self.dataset.name(carry_file(part.id, ranges))):
                excerpt = joiner.excerpts[part] = Excerpt(joiner.new_file(), ranges)
                if not (part.id in self.redacted and part.extract(ranges, excerpt.file, joiner.job)):
                    self.dataset.filesystem.get_file(stored, excerpt.file)
                    excerpt.is_redacted = part.id in self.redacted
            self.redacted.discard(part.id)
        for part in chosen:
            joiner.add(part)
            if joiner.added_bytes >= BATCH_BYTES or part is chosen[-1]:
                self.join_batch(joiner)
        if joiner.excerpts and not chosen:
            joiner.read()
        joiner.redact()
        for part, excerpt in joiner.excerpts.items():
            self.carried[part.id] = excerpt.ranges
            if excerpt.is_redacted:
                self.redacted.add(part.id)
            with open(excerpt.file, 'rb') as source, self.dataset.create(carry_file(part.id, excerpt.ranges)) as target:
                shutil.copyfileobj(source, target)

    def add_unjoined(self, sequence: list[Part], chosen: list[Part], job: Json) -> None:
        """Add the rows that files have held back, as they are. The files stay pending."""
        joiner = Joiner(sequence, job, '')
        joiner.added = chosen
        self.join_batch(joiner)
        for part in chosen:
            self.state[part.id]['content'] = None

    def update(self, job: Json) -> bool:
        """Returns whether all files were joined."""
        if self.state == self.joined and not self.needs_redaction:
            return True
        if self.joined:
            self.table = pyarrow.concat_tables([self.table, *self.dataset.tables(self.name)])
            self.revise_rows()
        is_joined = True
        for sequence in parts.sequences(self.members):
            if (chosen := self.files_to_join(sequence)) or self.needs_redaction:
                before = self.table, dict(self.carried), set(self.redacted)
                try:
                    with tempfile.TemporaryDirectory() as folder:
                        self.join(Joiner(sequence, job, folder), chosen)
                except tshark.Killed as error:
                    print('%s: warning: %s; its files are not joined' % (self.pattern, error), file=sys.stderr)
                    self.table, self.carried, self.redacted = before
                    is_joined = False
                    if chosen:
                        self.add_unjoined(sequence, chosen, job)
        known = topics.Topics()
        table = known.learn(self.table)
        origin = {'path': self.pattern, 'parts': self.state, 'carried': self.carried, **known.described()}
        origin['redacted'] = sorted(self.redacted & self.carried.keys())
        origin['has_software'] = self.has_software
        origin['lacks_records'] = is_joined or not self.needs_redaction
        self.dataset.write(self.name, [table], origin.copy)
        return is_joined


def join_all(dataset: Dataset, job: Json) -> tuple[dict[str, list[Part]], set[str]]:
    """
    Join the new files of all ring buffers, and delete the frames that are no longer needed. Returns the files of each
    ring buffer, and the ring buffers that could not be joined.
    """
    origins = dataset.origins()
    members = collections.defaultdict(list)
    for name in dataset.names(OPEN):
        # An interrupted task may have written only one of the two files.
        if name in origins and origins[name]['version'] == (dataset.origin(f'{OPEN}/{name}') or {}).get('version'):
            part = Part(dataset, name, origins[name])
            members[part.ring].append(part)
    needed, unjoined = set(), set()
    for pattern, found in members.items():
        ring = Ring(dataset, pattern, found)
        if not ring.update(job):
            unjoined.add(pattern)
        needed |= {ring.name, *(carry_file(*item) for item in ring.carried.items())}
    joined = {name for name, origin in origins.items() if 'size' not in origin}
    kept = {f'{OPEN}/{name}' for name in dataset.listed(OPEN) if MADE.fullmatch(name) and name.endswith('.pcapng')}
    for name in (joined | kept) - needed:
        dataset.remove(name)
    for path in Path(job['scratch']).iterdir():
        path.unlink()
    return members, unjoined
