"""The findings of a ring buffer, in one file.

The findings are kept after the ring's older captures are deleted. So a window of files (windows.py) replaces only
those findings whose captures it has read again.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from typing import NamedTuple

from . import findings, parts
from .dissection import Json
from .output import FINDINGS, Dataset
from .parts import Part
from .windows import Window

SUBJECT = 'cause', 'client', 'client_id', 'broker', 'topic', 'group'
QUANTITY = re.compile(r'(?<![-\w:.])\d[\d.,]*')  # a number that is not part of a name, unlike the 3 in orders-3


class Source(NamedTuple):
    """Where a finding comes from. Files are given as Part.id. The metadata stores the members in this order."""

    first: str  # the first file of its window
    last: str  # the last file of its window
    evidence: list[str]  # the files that it cites
    position: int  # its sort key among the findings of all windows: see entries_of()


class Entry(NamedTuple):
    finding: Json
    source: Source

    def cites_any(self, ids: set[str]) -> bool:
        return not ids.isdisjoint(self.source.evidence)


def subject(finding: Json) -> tuple[object, ...]:
    """Return a key that is equal for findings which differ only in their counts and durations."""
    wording = QUANTITY.sub('', finding.get('summary') or '')
    return *map(finding.get, SUBJECT), wording


def severity_rank(finding: Json) -> int:
    """Return 0 for an error, and greater numbers for less severe findings."""
    if finding['severity'] in findings.SEVERITIES:
        return findings.SEVERITIES.index(finding['severity'])
    return len(findings.SEVERITIES)


def weight(finding: Json) -> tuple[int, int]:
    """Return a sort key that is greater for a more severe finding, and then for a more frequent one."""
    return -severity_rank(finding), finding.get('count') or 0


def entries_of(window: Window, found: list[Json]) -> list[Entry]:
    """Return the findings of a window with their sources.

    Their positions follow the severity, but never decrease. Sorting by them thus keeps the order within each window,
    and keeps each symptom after its root cause.
    """
    ids = {file.path: part_id for file, part_id in zip(window.files, window.ids, strict=True)}
    entries = []
    position = 0
    for finding in found:
        if not finding.get('symptom_of'):
            position = max(position, severity_rank(finding))
        paths = [finding['file'], *(location['file'] for location in finding['locations'])]
        evidence = sorted({ids[path] for path in paths})
        entries.append(Entry(finding, Source(window.ids[0], window.ids[-1], evidence, position)))
    return entries


def is_superseded(source: Source, ids: set[str]) -> bool:
    """Return whether a window with the files `ids` can judge a finding at least as well as the one that has made it."""
    if source.first in ids and source.last in ids:
        return True
    # A finding in the last file of its window was made without knowing what follows.
    return source.last in source.evidence and ids.issuperset(source.evidence)


def state_of(part: Part) -> str:
    return parts.digest(part.path, part.content, part.source['version'])


class RingFindings:
    """Loads, updates and writes the file. Its metadata has a Source for each row, and the captures that were read."""

    def __init__(self, dataset: Dataset, pattern: str, members: list[Part]) -> None:
        self.dataset = dataset
        self.pattern = pattern
        self.members = {part.id: part for part in members}
        self.name = f'{findings.RING}{parts.digest(pattern)}.parquet'
        self.stored = dataset.origin(f'{FINDINGS}/{self.name}') or {}
        # For each file, its state_of() when a scan last put it in a window, or found that it needs none
        considered = self.stored.get('considered', {})
        self.considered = {part_id: state for part_id, state in considered.items() if part_id in self.members}
        # For each file that a window has read and that has not changed since, its Part.content
        covered = self.stored.get('covered', {})
        self.covered = {part.id: part.content for part in self.members.values() if covered.get(part.id) == part.content}
        self.entries = self.load_entries()
        self.is_changed = False
        # Whether each window had all files of its capture process
        self.is_whole = self.stored.get('is_whole', True)

    def load_entries(self) -> list[Entry]:
        """Return the stored findings, without those that cite a file which is not in the dataset any more."""
        if not self.stored:
            return []
        found = findings.load(self.dataset, self.name)
        sources = [Source(*source) for source in self.stored.get('sources', [])]
        entries = []
        for finding, source in zip(found, sources, strict=True):
            if all(part_id in self.members for part_id in source.evidence):
                entries.append(Entry(finding, source))
        return entries

    def is_pending(self, part: Part) -> bool:
        return self.considered.get(part.id) != state_of(part)

    def consider(self, part: Part) -> None:
        """Record that a file is not pending until it changes."""
        self.considered[part.id] = state_of(part)

    def add(self, window: Window, found: list[Json], supersedes: bool) -> None:
        """Add the findings of a window. If it `supersedes` them, remove those of earlier windows with its files.

        Where windows overlap, a finding replaces an earlier one about the same subject only if it has more weight.
        """
        ids = set(window.ids)
        old = [entry for entry in self.entries if not (supersedes and is_superseded(entry.source, ids))]
        overlapping = [entry.finding for entry in old if entry.cites_any(ids)]
        greatest_weights = {subject(finding): weight(finding) for finding in sorted(overlapping, key=weight)}
        new = []
        for entry in entries_of(window, found):
            old_weight = greatest_weights.get(subject(entry.finding))
            if old_weight is None or weight(entry.finding) > old_weight:
                new.append(entry)
        new_subjects = {subject(entry.finding) for entry in new}
        kept = []
        for entry in old:
            is_replaced = entry.cites_any(ids) and subject(entry.finding) in new_subjects
            if not is_replaced:
                kept.append(entry)
        self.entries = sorted(new + kept, key=lambda entry: entry.source.position)
        self.is_changed = True
        for part_id in ids:
            self.covered[part_id] = self.members[part_id].content

    def write(self) -> None:
        """Commit the findings, and then remove those that the files had on their own."""
        origin = {
            'path': self.pattern,
            'considered': self.considered,
            'covered': self.covered,
            'sources': [list(entry.source) for entry in self.entries],
            'is_whole': self.is_whole,
        }
        if self.is_changed or origin != self.stored:
            found = [dict(entry.finding, ring=self.pattern) for entry in self.entries]
            findings.store(self.dataset, self.name, found, origin)
        covered_names = {self.members[part_id].name for part_id in self.covered}
        for name in covered_names & set(self.dataset.names(FINDINGS)):
            self.dataset.remove(f'{FINDINGS}/{name}')
