"""Leaves one row of each exchange that several files of a dataset have from the same packets.

This is the last step that changes rows, so it also covers those that were joined or decrypted across the files of a
ring buffer. A row is removed only while another file has one that is at least as complete, so the step is safe to
interrupt. The file RECORD says that it has ended.

Captures that have packets in common form a "group". The groups are recorded beforehand, because the rows that prove
them are removed. All files of a ring buffer are in the same group, and so are its joined rows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import itertools
import json
import sys
from collections.abc import Iterable, Iterator

import pyarrow
import pyarrow.compute as compute

from . import findings, parts, replacement, rings
from .dissection import Json
from .output import Dataset
from .reading import Reading, begins_of
from .sharing import Comparer, Verdict

RECORD = '_overlaps.json'  # A dataset has it only if some of its captures overlap in time.
OVERLAPPING = 'some of its packets are in {} too. Their exchanges count once, but both keep their findings'

Pair = tuple[Reading, Reading]


def is_capture(reading: Reading) -> bool:
    """The other files of a dataset have the joined rows of a ring buffer."""
    return 'size' in reading.origin


def simultaneous(readings: Iterable[Reading], pending: set[str]) -> Iterator[Pair]:
    """Yield the pairs that overlap in time and have a pending key. The reading that begins earlier comes first."""
    active: list[Reading] = []  # those that have not ended yet
    for reading in sorted(readings, key=lambda reading: (reading.span.begin, reading.key)):
        active = [other for other in active if other.span.end >= reading.span.begin]
        yield from ((other, reading) for other in active if reading.key in pending or other.key in pending)
        active.append(reading)


def joined_files(reading: Reading) -> list[str]:
    ring = reading.origin.get('ring')
    return [rings.joined_file(ring)] if ring else []


def row_files(reading: Reading) -> list[str]:
    """Return the files that may have the rows of a capture."""
    return [reading.file(), *joined_files(reading)]


def names_of(reading: Reading) -> list[str]:
    """Return what stands for a reading in a group. Its key would not do, because other traffic may get that."""
    if not is_capture(reading):
        return [reading.file()]
    return [str(begin) for begin in begins_of(reading.origin) if begin] + joined_files(reading)


class Groups:
    def __init__(self, recorded: list[list[str]]) -> None:
        self.by_name = {name: group for group in map(frozenset, recorded) for name in group}

    def of(self, reading: Reading) -> frozenset[str]:
        return next((self.by_name[name] for name in names_of(reading) if name in self.by_name), frozenset())

    def has_both(self, one: Reading, other: Reading) -> bool:
        return bool(self.of(one)) and self.of(one) is self.of(other)

    def unite(self, *readings: Reading) -> None:
        names = {name for reading in readings for name in names_of(reading)}
        if not names <= self.of(readings[0]):
            united = frozenset(names).union(*(self.by_name.get(name, ()) for name in names))
            self.by_name.update(dict.fromkeys(united, united))

    def recorded(self) -> list[list[str]]:
        return sorted(map(sorted, set(self.by_name.values())))


def remove_doubles(pairs: Iterable[Pair], comparer: Comparer) -> None:
    """Of two equal rows, that of the earlier reading stays, because it has seen more of what led up to it."""
    masks: dict[Reading, pyarrow.ChunkedArray] = {}
    named: set[frozenset[str]] = set()  # the pairs of files or ring buffers that have had their warning
    for earlier, later in pairs:
        old, new = (comparer.outline_of(reading, with_held_rows=False) for reading in (later, earlier))
        choice = replacement.choose(old, new, earlier.span & later.span, is_replacing=False)
        first, second = (findings.ring_of(reading.origin) for reading in (earlier, later))
        if choice.shares_rows and first != second and frozenset((first, second)) not in named:
            named.add(frozenset((first, second)))
            print(f'{second}: warning: {OVERLAPPING.format(first)}', file=sys.stderr)
        for reading, side in (later, choice.old), (earlier, choice.new):
            if not side.keeps_all():
                masks[reading] = compute.and_(side.kept, masks.get(reading, True))
    for reading, mask in masks.items():
        reading.write(replacement.selected(reading.own_rows(), mask))


def states(dataset: Dataset) -> dict[str, str]:
    """Return a text for each key that changes whenever its file gains rows, and at some other times."""
    return {name.removesuffix('.parquet'): parts.digest(origin) for name, origin in dataset.origins().items()}


def store(dataset: Dataset, compared: dict[str, str], groups: Groups) -> None:
    with dataset.create(RECORD) as file:
        file.write(json.dumps({'compared': compared, 'groups': groups.recorded()}).encode())


def count_once(dataset: Dataset) -> None:
    """Compare the files that have changed since the last call with those that overlap them."""
    record: Json = {'compared': {}, 'groups': []}
    with contextlib.suppress(FileNotFoundError):
        record = json.loads(dataset.filesystem.cat_file(dataset.name(RECORD)))
    pending = {key for key, state in states(dataset).items() if record['compared'].get(key) != state}
    if not pending:
        return
    groups = Groups(record['groups'])
    # Pasted bytes get the same made-up times and addresses.
    origins = {name: origin for name, origin in dataset.origins().items() if not origin.get('text')}
    readings = [Reading(dataset, name.removesuffix('.parquet'), origin) for name, origin in origins.items()]
    for reading in filter(groups.of, readings):
        groups.unite(reading)  # It may be new in its ring buffer, or have absorbed another reading.

    comparer = Comparer()
    has_overlaps = bool(record['compared'])
    undecided: set[frozenset[str]] = set()  # These pairs of files may share a message that one has only in part.
    for one, other in simultaneous(filter(is_capture, readings), pending):
        has_overlaps = True
        if one.shares_connection(other) and not groups.has_both(one, other):
            verdict = comparer.compare(one, other)
            if verdict == Verdict.SAME:
                groups.unite(one, other)
            elif verdict == Verdict.UNKNOWN:
                undecided |= {frozenset(pair) for pair in itertools.product(row_files(one), row_files(other))}
    if groups.recorded() != record['groups']:
        store(dataset, record['compared'], groups)
    names = set().union(*undecided)
    candidates = [reading for reading in readings if groups.of(reading) or reading.file() in names]
    related = (
        (one, other)
        for one, other in simultaneous(candidates, pending)
        if (groups.has_both(one, other) or {one.file(), other.file()} in undecided) and one.shares_connection(other)
    )
    remove_doubles(related, comparer)
    if has_overlaps:
        store(dataset, states(dataset), groups)
