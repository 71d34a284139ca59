"""The findings of a ring buffer, in one file. They outlast the captures, so a window replaces only what it has seen.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import re

from . import findings, parts
from .dissection import Json
from .output import FINDINGS, Dataset
from .parts import Part
from .windows import Window

SUBJECT = 'cause', 'client', 'client_id', 'broker', 'topic', 'group'
QUANTITY = re.compile(r'(?<![-\w:.])\d[\d.,]*')  # not part of a name, such as the partition in orders-3


@dataclasses.dataclass
class Source:
    """Where a finding comes from. Files are given as Part.id."""

    first: str  # of its window
    last: str
    evidence: list[str]
    position: int  # the severity of its root cause, or of an earlier one that is less severe


Entry = tuple[Json, Source]


def subject(finding: Json) -> tuple[object, ...]:
    return *map(finding.get, SUBJECT), QUANTITY.sub('', finding.get('summary') or '')


def severity(finding: Json) -> int:
    return (*findings.SEVERITIES, finding['severity']).index(finding['severity'])


def weight(finding: Json) -> tuple[int, int]:
    return -severity(finding), finding.get('count') or 0


def entries_of(window: Window, found: list[Json]) -> list[Entry]:
    ids = {file.path: id for file, id in zip(window.files, window.ids, strict=True)}
    entries, position = [], 0
    for one in found:
        position = position if one.get('symptom_of') else max(position, severity(one))
        evidence = sorted({ids[one['file']], *(ids[place['file']] for place in one['locations'])})
        entries.append((one, Source(window.ids[0], window.ids[-1], evidence, position)))
    return entries


def is_superseded(source: Source, ids: set[str]) -> bool:
    """A finding in the last file of its window was made without knowing what follows."""
    return {source.first, source.last} <= ids or (source.last in source.evidence and set(source.evidence) <= ids)


def state_of(part: Part) -> str:
    return parts.digest(part.path, part.content, part.source['version'])


class RingFindings:
    """The file's metadata has a Source for each row, and the captures that have been read."""

    def __init__(self, dataset: Dataset, pattern: str, members: list[Part]) -> None:
        self.dataset, self.pattern = dataset, pattern
        self.members = {part.id: part for part in members}
        self.name = name_of(pattern)
        self.stored = origin = dataset.origin(f'{FINDINGS}/{self.name}') or {}
        # The state in which a file was last considered, and the content with which it was part of a window
        self.considered = {id: state for id, state in origin.get('considered', {}).items() if id in self.members}
        covered = origin.get('covered', {})
        self.covered = {id: part.content for id, part in self.members.items() if covered.get(id) == part.content}
        found = findings.load(dataset, self.name) if origin else []
        entries = zip(found, (Source(*source) for source in origin.get('sources', [])), strict=True)
        self.entries = [(one, source) for one, source in entries if self.members.keys() >= set(source.evidence)]
        self.is_changed = False
        self.is_whole = origin.get('is_whole', True)

    def is_pending(self, part: Part) -> bool:
        return self.considered.get(part.id) != state_of(part)

    def consider(self, part: Part) -> None:
        self.considered[part.id] = state_of(part)

    def add(self, window: Window, found: list[Json]) -> None:
        """Where windows overlap, a finding replaces an earlier one about the same subject only if it is weightier."""
        ids, new = set(window.ids), entries_of(window, found)
        old = [entry for entry in self.entries if not is_superseded(entry[1], ids)]
        overlapping = [one for one, source in old if ids & set(source.evidence)]
        best_old = {subject(one): weight(one) for one in sorted(overlapping, key=weight)}
        new = [
            entry
            for entry in new
            if subject(entry[0]) not in best_old or weight(entry[0]) > best_old[subject(entry[0])]
        ]
        repeated = {subject(one) for one, _ in new}
        old = [(one, source) for one, source in old if not (subject(one) in repeated and ids & set(source.evidence))]
        self.entries = sorted(new + old, key=lambda entry: entry[1].position)
        self.is_changed = True
        self.covered |= {id: self.members[id].content for id in ids}

    def write(self) -> None:
        """Commit the findings, and then remove those that the files had on their own."""
        origin = {'path': self.pattern, 'considered': self.considered, 'covered': self.covered}
        sources = [list(dataclasses.astuple(source)) for _, source in self.entries]
        if (origin := origin | {'sources': sources, 'is_whole': self.is_whole}) != self.stored or self.is_changed:
            findings.store(self.dataset, self.name, [dict(one, ring=self.pattern) for one, _ in self.entries], origin)
        for name in {self.members[id].name for id in self.covered} & set(self.dataset.names(FINDINGS)):
            self.dataset.remove(f'{FINDINGS}/{name}')


def name_of(pattern: str) -> str:
    return f'{findings.RING}{parts.digest(pattern)}.parquet'
