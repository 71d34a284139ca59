"""Admits new readings to a dataset. No other module removes or renames the files that were made from a capture.

A "reading" is what one task has made from a capture. The same traffic may have been read before: under this name,
because the file has grown or the options have changed, or under another, because it was copied, renamed or compressed.
Such readings become one, whose rows replacement.py chooses. The reading of other traffic that had the same name stays,
under a new key.

An "origin" is the metadata of a reading. Its "state" is the members that say which file was read, and how.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import itertools
import json
from collections.abc import Iterator

import pyarrow

from kafkashark.base import system
from kafkashark.base.program import counted
from kafkashark.capture import duplicates
from kafkashark.capture.file_names import uncompressed

from . import captures, options, outcomes, parts, ports, replacement, rows
from .captures import OPEN, Capture, Unusable
from .dissection import Json
from .output import FINDINGS, OUTCOMES, Dataset, files_of

STATE = 'path', 'size', 'version', 'keys', 'options'
DIAGNOSIS = 'unread_tls', 'left_connections'  # the members of an origin that belong to its findings
ELSEWHERE = 'workers have written, but nothing is here. It must be the same folder for all'


def state_of(origin: Json) -> str:
    return json.dumps([origin.get(name) for name in STATE])


def end_of(origin: Json) -> int:
    """Return the time of the last TCP segment. Format 1 has only that of the last row."""
    end: int = origin.get('end') or origin['latest']
    return end


def overlap(one: Json, other: Json) -> bool:
    begins = [origin.get('begin') or origin['earliest'] for origin in (one, other)]
    return bool(max(begins) <= min(end_of(one), end_of(other)))


def marks(origin: Json) -> list[tuple[str, int]]:
    """Return the times that a copy of a capture has too, the best first. Earlier formats lack some."""
    return [(name, origin[name]) for name in ('begin', 'earliest', 'end') if origin.get(name)]


def begin_alike(old: Json, new: Json) -> bool:
    return any(mark in marks(new) for mark in marks(old)[:1])


def with_copy(origin: Json, copy: Json) -> Json:
    """Record that the packets of another file are all in this reading, so that the next scan skips that file."""
    copies = {**origin.get('copies', {}), **copy.get('copies', {}), copy['path']: state_of(copy)}
    copies.pop(origin['path'], None)
    return origin | {'copies': copies}


def renamed(table: pyarrow.Table, old: str, new: str) -> pyarrow.Table:
    for name in 'request_file', 'response_file':
        paths = rows.change(table[name].combine_chunks(), lambda path: new if path == old else path)
        table = rows.with_column(table, name, paths)
    return table


@dataclasses.dataclass
class Reading:
    dataset: Dataset
    key: str
    origin: Json
    files: dict[str, str]  # for each name that it has or will have in the dataset, the present name

    def file(self, folder: str = '') -> str:
        return f'{folder}/{self.key}.parquet'.lstrip('/')

    def own_rows(self) -> Iterator[pyarrow.Table]:
        tables: Iterator[pyarrow.Table] = self.dataset.tables(self.files[self.file()])
        return tables

    def held_rows(self) -> Iterator[pyarrow.Table]:
        """Yield the rows that another file of its ring buffer may complete."""
        if self.file(OPEN) in self.files:
            for table in map(rows.with_all_columns, self.dataset.tables(self.files[self.file(OPEN)])):
                yield table.filter(table['correlation_id'].is_valid())  # The others only name frames.

    def all_rows(self) -> Iterator[pyarrow.Table]:
        return itertools.chain(self.own_rows(), self.held_rows())

    def write(self, tables: Iterator[pyarrow.Table]) -> None:
        self.dataset.write(self.files[self.file()], tables, self.origin.copy)

    def absorb(self, old: 'Reading', choice: replacement.Choice) -> None:
        """Add all that an earlier reading of the same traffic has beyond this one."""
        origin, earlier = self.origin, old.origin
        # Held rows stay in the file of their ring buffer, as long as the capture belongs to that.
        stored = old.own_rows() if origin['ring'] == earlier.get('ring') else old.all_rows()
        kept = (table.filter(mask) for table, mask in zip(stored, choice.old, strict=False))
        if end_of(origin) >= end_of(earlier):
            kept = (renamed(table, earlier['path'], origin['path']) for table in kept)
        own = (table.filter(mask) for table, mask in zip(self.own_rows(), choice.new, strict=False))

        self.origin = with_copy(origin, earlier) | {
            'end': max(end_of(origin), end_of(earlier)),
            'topics': earlier['topics'] | origin['topics'],
            'unknown': sorted({*origin['unknown'], *(earlier['unknown'] if choice.missed else ())}),
            'missed': choice.missed_complete,
        }
        if old.file(OPEN) in old.files:
            self.origin['part_id'] = parts.identity(self.dataset.origin(old.file(OPEN)), earlier).id
        if choice.missed_complete > choice.gained:
            self.take_diagnosis(old)
        elif end_of(origin) == end_of(earlier) and self.file(OUTCOMES) in self.files:
            # The outcomes of its ring buffer stay valid, because the other files may be gone.
            self.origin['capture_id'] = outcomes.capture_id(earlier)
            outcomes.rename_capture(self.dataset, self.files[self.file(OUTCOMES)], self.origin['capture_id'])
        self.write(filter(len, itertools.chain(own, kept)))

    def take_diagnosis(self, old: 'Reading') -> None:
        """Keep the findings of an earlier reading, because it has seen more of the traffic."""
        for folder in FINDINGS, OUTCOMES:
            replaced = self.files.pop(self.file(folder), None)
            if replaced:
                self.dataset.remove(replaced)
            if old.file(folder) in old.files:
                self.files[self.file(folder)] = old.file(folder)
        self.origin |= {name: old.origin[name] for name in DIAGNOSIS if name in old.origin}
        self.origin['capture_id'] = outcomes.capture_id(old.origin)


class Readings:
    """The readings in a dataset."""

    def __init__(self, dataset: Dataset, job: Json) -> None:
        self.dataset = dataset
        self.job = job
        self.origins: dict[str, Json] = {}  # by key
        self.copies: set[str] = set()  # the states of the files that were found to be copies
        self.candidates: dict[object, set[str]] = collections.defaultdict(set)  # the keys that had each path or mark
        for name, origin in dataset.origins().items():
            if 'size' in origin:
                self.note(name.removesuffix('.parquet'), origin)
        self.joined_rings = {origin['ring'] for origin in self.origins.values() if origin.get('ring')}

    def note(self, key: str, origin: Json) -> None:
        self.origins[key] = origin
        self.copies.update(origin.get('copies', {}).values())
        for sign in uncompressed(origin['path']), *marks(origin)[:1]:
            self.candidates[sign].add(key)

    def is_done(self, capture: Capture) -> bool:
        """Return whether a capture was read as it is now, and with all that is known by now."""
        given = options.stored(ports.options(self.job, capture.ring))
        state = json.dumps([capture.path, capture.size, capture.version, self.job['keys'], given])
        origin = self.origins.get(capture.key, {})
        if state == state_of(origin):
            return not capture.ring or captures.was_in_ring(origin)
        return state in self.copies

    def stored(self, key: str) -> Reading:
        files = {name: name for name in files_of(key) if self.dataset.filesystem.exists(self.dataset.name(name))}
        return Reading(self.dataset, key, self.origins[key], files)

    def other_file(self, origin: Json, capture: Capture) -> Capture | None:
        """Return the file that a reading was made from, if it still exists beside the capture."""
        return None if origin['path'] == capture.path else captures.unchanged(origin, self.job['urls'])

    def relatives(self, capture: Capture, new: Json) -> Iterator[tuple[Reading, bool]]:
        """Yield the readings that may have the same traffic, and whether that is certain without their rows."""
        keys = {capture.key}.union(*(self.candidates[sign] for sign in (uncompressed(capture.path), *marks(new))))
        for key in sorted(keys & self.origins.keys()):
            old = self.origins[key]
            has_same_name = key == capture.key or uncompressed(old['path']) == uncompressed(capture.path)
            is_unchanged = all(old[name] == new[name] for name in ('path', 'size', 'version'))
            has_no_packets = key == capture.key and not end_of(old) and not old['rows']
            is_certain = begin_alike(old, new) or has_no_packets or is_unchanged
            if is_certain or (has_same_name and overlap(old, new)):
                other = self.other_file(old, capture)
                if not other or has_no_packets or captures.copies_among((other, capture)):
                    yield self.stored(key), is_certain

    def is_preferred(self, capture: Capture, new: Json, old: Json, choice: replacement.Choice) -> bool:
        """Return whether a capture takes the place of a file with another name that has the same traffic."""
        if choice.gained or end_of(new) > end_of(old):
            return True
        if choice.missed or end_of(new) < end_of(old):
            return False
        if old.get('ring') in self.joined_rings and old['ring'] != capture.ring:
            return False  # Its rows were joined with those of its neighbors, which may be gone.
        if not self.other_file(old, capture):
            return True
        # The result must not depend on which task ends first.
        return bool((not capture.ring, capture.path) < (not old.get('ring'), old['path']))

    def admit(self, capture: Capture, files: dict[str, str]) -> Iterator[tuple[str, str]]:
        """Make the files of a Draft part of the dataset. Yield the path and the text of each warning."""
        origin = self.dataset.origin(files[f'{capture.key}.parquet'])
        if not origin:
            raise Unusable(f'{self.dataset.url}: {ELSEWHERE}')
        new = Reading(self.dataset, capture.key, origin, dict(files))
        absorbed = set()
        for old, is_certain in self.relatives(capture, origin):
            choice = replacement.choose(old.all_rows(), new.all_rows())
            if not is_certain and not choice.shared:
                continue
            old_path = old.origin['path']
            if old.key != capture.key and uncompressed(old_path) != uncompressed(capture.path):
                if not self.is_preferred(capture, new.origin, old.origin, choice):
                    self.discard(files, origin, old)
                    yield capture.path, duplicates.Copy(old_path, is_intact=True).warning(old_path)
                    return
                if self.other_file(old.origin, capture):
                    yield old_path, duplicates.Copy(capture.path, is_intact=True).warning(capture.path)
            new.absorb(old, choice)
            absorbed.add(old.key)
            if choice.missed_complete and not capture.ring:  # In a ring buffer, the other files may decrypt them.
                exchanges = counted(choice.missed_complete, 'exchange')
                yield capture.path, f'this scan could not read {exchanges} of an earlier scan, whose rows stay'
        with system.postponed_signals():
            if capture.key in self.origins.keys() - absorbed:
                self.set_aside(capture.key)
                if not capture.ring:
                    yield capture.path, 'the file now has other traffic; the rows of its earlier traffic stay too'
            self.publish(new, absorbed)

    def discard(self, files: dict[str, str], origin: Json, original: Reading) -> None:
        for temporary in files.values():
            self.dataset.remove(temporary)
        original.origin = with_copy(original.origin, origin)
        original.write(original.own_rows())
        self.note(original.key, original.origin)

    def set_aside(self, key: str) -> None:
        origin = self.origins.pop(key)
        new_key = f'{key}-{parts.digest(origin["version"], origin["size"], marks(origin))}'
        self.dataset.rename(key, new_key)
        self.note(new_key, origin)

    def publish(self, new: Reading, absorbed: set[str]) -> None:
        for name in files_of(new.key):
            if name not in new.files:
                self.dataset.remove(name)
            elif new.files[name] != name:
                self.dataset.publish(self.dataset.name(new.files[name]), name)
        for key in absorbed - {new.key}:
            self.dataset.forget(key)
            del self.origins[key]
        self.note(new.key, self.dataset.origin(new.file()))
