"""Lists the changes of each leaf in a recorded run, and derives from the manual's rules which of them go unnoticed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import json
import math
import re
import struct
from collections.abc import Iterator
from datetime import datetime, timedelta
from functools import partial
from random import Random
from typing import Any, NamedTuple

from record_leaves import REMOVED, TIMESTAMP, Leaf, leaves_of
from recorded_runs import BROKER_PORT, COMPACTED, IGNORED, Run
from run_changes import Change, replace_in_records

UUID = re.compile(r'[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}')
ID = re.compile(UUID.pattern + r'|\b[0-9a-f]{32}\b')
TIME = re.compile(r'(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d+|)(Z|\+00:00)')
NANOSECONDS = TIMESTAMP + '.2'
# --compacted leaves out a repartition topic, and the changelog of a window store.
LEFT_OUT = 'sales-analytics-by-category-repartition', 'sales-analytics-activity-store-changelog'


class Place(NamedTuple):
    topic: str
    record: int  # an index into Run.records()
    part: str
    leaf: Leaf

    @property
    def path(self) -> str:
        return self.part + self.leaf.path


class Edit(NamedTuple):
    name: str
    new: Any
    row: str | None = None  # applies unless an option hides the leaf
    is_ignorable: bool = True  # whether --ignore hides the edit


def schemas_of(run: Run) -> dict[bytes, dict]:
    schemas = {}
    for packet in run.packets:
        if BROKER_PORT not in packet.ports and packet.recorded.startswith(b'HTTP/1.1 200'):
            response = json.loads(packet.recorded.partition(b'\r\n\r\n')[2])
            if 'id' in response:
                schemas[struct.pack('>xI', response['id'])] = response
    return schemas


def places_of(run: Run) -> Iterator[Place]:
    """Yield the leaves of all records that are neither aborted nor removed by compaction."""
    schemas = schemas_of(run)
    latest = {(write.topic, record.parts['key']): record for write, record in run.records()}
    for index, (write, record) in enumerate(run.records()):
        is_superseded = run.program == COMPACTED and record is not latest[write.topic, record.parts['key']]
        if write.is_aborted or is_superseded:
            continue
        for part, data in record.parts.items():
            for leaf in leaves_of(data, schemas):
                yield Place(write.topic, index, part, leaf)


def nearby(value: Any) -> Any:
    """Return a value that differs only slightly. Hexadecimal digits stay hexadecimal."""
    if isinstance(value, bool):
        return not value
    if isinstance(value, int):
        return value ^ 1
    if isinstance(value, float):
        return math.nextafter(value, math.inf)
    if isinstance(value, str):
        first = '2' if value.startswith('1') else '1'
        return first + value[1:]
    return [0] if value == [] else 0


def time_edits(time: re.Match, run: Run) -> Iterator[Edit]:
    seconds, fraction, zone = time.groups()
    age = run.packets[0].nanoseconds / 1e9 - datetime.fromisoformat(seconds + '+00:00').timestamp()
    row = 'Times' if abs(age) < 3600 else None
    time_at = datetime.fromisoformat(seconds)
    yield Edit('a second earlier', (time_at - timedelta(seconds=1)).isoformat() + fraction + zone, row)
    yield Edit('a year later', (time_at + timedelta(days=365)).isoformat() + fraction + zone)
    yield Edit('zone offset', seconds + fraction + '+02:00', row)
    yield Edit('precision', seconds + '.5' + zone, row)
    yield Edit('no zone', seconds + fraction, is_ignorable=False)
    yield Edit('no T', time[0].replace('T', ' '), is_ignorable=False)
    yield Edit('zero time', '1970-01-01T00:00:00' + zone, is_ignorable=False)


def id_edits(text: str, old: str, ids: collections.Counter, random: Random) -> Iterator[Edit]:
    row = row_of_id(old) if ids[old] == 1 else None
    yield Edit('new ID here', text.replace(old, nearby(old)), row)
    others = [other for other in ids if other != old and len(other) == len(old)]
    yield Edit('another ID of the run', text.replace(old, random.choice(others)))
    yield Edit('capital letters', text.replace(old, old.upper()))


def row_of_id(text: str) -> str:
    return 'UUIDs' if UUID.fullmatch(text) else 'Ignored values'


def edits_of(leaf: Leaf, run: Run, ids: collections.Counter, random: Random) -> Iterator[Edit]:
    """The first edit changes the value and keeps its type."""
    if leaf.is_timestamp:
        yield Edit('instant', nearby(leaf.value), 'Times')
        yield Edit('unit', leaf.value // 1000, 'Times' if leaf.path == NANOSECONDS else None)
    elif time := TIME.fullmatch(str(leaf.value)):
        yield from time_edits(time, run)
    elif found := ID.search(str(leaf.value)):
        yield from id_edits(leaf.value, found[0], ids, random)
    else:
        yield Edit('value', nearby(leaf.value))
    for name, new in leaf.other_types.items():
        yield Edit(name, new, is_ignorable=False)


def apply(place: Place, new: Any, run: Run) -> None:
    _, record = run.records()[place.record]
    data = place.leaf.replaced(new)
    if data is REMOVED:
        del record.parts[place.part]
    else:
        record.parts[place.part] = data


def changes_at(place: Place, run: Run, ids: collections.Counter, random: Random) -> Iterator[Change]:
    title = f'{place.topic} {place.path} of record {place.record}'
    edits = list(edits_of(place.leaf, run, ids, random))
    if place.topic in LEFT_OUT:
        yield Change(run.program, title, partial(apply, place, edits[0].new), 'Selection')
        return
    is_ignored = place.path in IGNORED[run.program]
    for edit in edits:
        row = 'Ignored values' if is_ignored and edit.is_ignorable else edit.row
        kind = place.leaf.encoding, edit.name, is_ignored, row
        yield Change(run.program, f'{title}: {edit.name}', partial(apply, place, edit.new), row, kind)
    for old in ID.findall(str(place.leaf.value)):
        if ids[old] > 1:
            replace = partial(replace_in_records, old=old.encode(), new=b'ffff' + old[4:].encode())
            row = row_of_id(old)
            yield Change(run.program, f'{title}: new ID everywhere', replace, row, (place.leaf.encoding, row))


def changes_by_path(run: Run, random: Random) -> Iterator[list[Change]]:
    """Yield the changes for each distinct path and type of a leaf in each topic, in one record that has this leaf."""
    paths = collections.defaultdict(list)
    ids: collections.Counter = collections.Counter()
    for place in places_of(run):
        paths[place.topic, place.path, type(place.leaf.value)].append(place)
        if place.topic not in LEFT_OUT and place.path not in IGNORED[run.program]:
            ids.update(ID.findall(str(place.leaf.value)))
    for places in paths.values():
        yield list(changes_at(random.choice(places), run, ids, random))
