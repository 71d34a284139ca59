"""Fills the column client_software in the files of a ring buffer.

A client names its software only when it connects, which may be in an earlier file. The metadata of the ring buffer's
own Parquet file lists the files that are done, so writing it commits the step.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import functools
from collections.abc import Iterable

import pyarrow
import pyarrow.compute as compute

from . import rings, rows
from .matching import connections
from .output import Dataset
from .parts import Part

MAX_IDLE_NS = 3600 * 10**9  # far above the 10 minutes after which a broker closes an idle connection by default
COLUMNS = 'request_time response_time stream client client_port server server_port api client_id client_software'


@dataclasses.dataclass
class Span:
    """The rows of a connection in one capture, or a single row of the ring buffer's own file."""

    file: str  # in the dataset
    key: str  # see keys_of()
    connection: str  # the addresses and ports, which a later connection may use again
    begin: int
    end: int
    client_id: str | None
    has_greeting: bool  # It has an ApiVersions exchange, in which a client would name its software.
    software: str | None

    def lacks_beginning(self) -> bool:
        return self.software is None and not self.has_greeting

    def continues(self, earlier: Span) -> bool:
        """Return whether it is the same connection as the previous span with its addresses and ports."""
        is_same_client = self.client_id == earlier.client_id or None in (self.client_id, earlier.client_id)
        return is_same_client and self.begin - earlier.end < MAX_IDLE_NS


def keys_of(table: pyarrow.Table, file: str) -> pyarrow.ChunkedArray:
    """Return a text for each row that identifies its span in the file."""
    number = rows.times(table)[0] if file.startswith(rings.JOINED) else table['stream'].fill_null(-1)
    return compute.binary_join_element_wise(connections(table), number.cast(rows.TEXT), ' ')


def spans_in(dataset: Dataset, file: str) -> list[Span]:
    totals = {
        'connection': 'min',
        'begin': 'min',
        'end': 'max',
        'client_id': 'min',
        'has_greeting': 'any',
        'software': 'min',
    }

    def reduced(table: pyarrow.Table) -> pyarrow.Table:
        grouped = table.group_by('key', use_threads=False).aggregate(list(totals.items()))
        return grouped.rename_columns({f'{name}_{total}': name for name, total in totals.items()})

    found = []
    for table in dataset.tables(file, COLUMNS.split()):
        begin, end = rows.times(table)
        columns = {
            'key': keys_of(table, file),
            'connection': connections(table),
            'begin': begin,
            'end': end,
            'client_id': table['client_id'],
            'has_greeting': compute.equal(table['api'], 'ApiVersions').fill_null(False),
            'software': table['client_software'],
        }
        found.append(reduced(pyarrow.table(columns)))
    return [Span(file, **span) for span in reduced(pyarrow.concat_tables(found)).to_pylist()] if found else []


def earlier_spans(dataset: Dataset, earlier: list[Part], spans: list[Span]) -> list[Span]:
    """Read the files before some spans, from the last one backwards, until each connection is found."""
    firsts = {span.connection: span for span in sorted(spans, key=lambda span: span.begin, reverse=True)}
    sought = {connection: span.begin for connection, span in firsts.items() if span.lacks_beginning()}
    found: list[Span] = []
    for part in reversed(earlier):
        if not sought or min(sought.values()) - part.end >= MAX_IDLE_NS:
            break
        for span in spans_in(dataset, part.name):
            found.append(span)
            if span.begin <= sought.get(span.connection, -1):
                del sought[span.connection]
    return found


def inherited(spans: Iterable[Span]) -> dict[str, dict[str, str]]:
    """Return the software that spans take from earlier ones, by file and key."""
    found: dict[str, dict[str, str]] = collections.defaultdict(dict)
    latest: dict[str, Span] = {}
    for span in sorted(spans, key=lambda span: span.begin):
        earlier = latest.get(span.connection)
        if earlier and earlier.software is not None and span.lacks_beginning() and span.continues(earlier):
            span.software = found[span.file][span.key] = earlier.software
            span.client_id = span.client_id or earlier.client_id
        latest[span.connection] = span
    return found


def with_software(file: str, names: dict[str, str], table: pyarrow.Table) -> pyarrow.Table:
    indexes = compute.index_in(keys_of(table, file), pyarrow.array(names.keys(), rows.TEXT))
    added = pyarrow.array(names.values(), rows.TEXT).take(indexes)
    return rows.with_column(table, 'client_software', compute.coalesce(table['client_software'], added))


def name_ring(dataset: Dataset, joined: str, members: list[Part]) -> None:
    origin = dataset.origin(joined)
    # A file without TCP segments has no place in time.
    ordered = sorted((part for part in members if part.end), key=lambda part: (part.begin, part.number))
    done = {part.id: f'{part.content} {part.source["version"]}' for part in ordered}
    pending = [part for part in ordered if origin.get('has_software', {}).get(part.id) != done[part.id]]
    if not pending:
        return

    # The files after a pending one may now get the software from it.
    start = ordered.index(pending[0])
    between = [span for span in spans_in(dataset, joined) if span.end >= pending[0].begin - MAX_IDLE_NS]
    own = [span for part in ordered[start:] for span in spans_in(dataset, part.name)]
    new = own + [span for span in between if span.end >= pending[0].begin]
    names = inherited([*earlier_spans(dataset, ordered[:start], new), *own, *between])

    origins = {file: dataset.origin(file) for file in names if file != joined}
    origins[joined] = origin | {'has_software': done}
    for file, metadata in origins.items():
        tables = map(functools.partial(with_software, file, names[file]), dataset.tables(file))
        dataset.write(file, tables, metadata.copy)


def name_all(dataset: Dataset, members: dict[str, list[Part]]) -> None:
    """Give each row the software that its connection has named. `members` has the files of each ring buffer."""
    for pattern, found in members.items():
        name_ring(dataset, rings.joined_file(pattern), found)
