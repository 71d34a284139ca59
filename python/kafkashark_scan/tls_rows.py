"""Adds to a capture's rows those of TLS connections whose handshake is in an earlier file of the ring buffer.

A "window" is consecutive files that were read as one capture (windows.py), so that tshark has seen those handshakes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import Counter
from collections.abc import Iterable
from typing import NamedTuple

import pyarrow
import pyarrow.compute as compute

from . import rows, topics
from .dissection import count_values
from .output import Dataset

ENDPOINTS = 'client', 'client_port', 'server', 'server_port'


class Counts(NamedTuple):
    """The number of rows of each connection."""

    complete: Counter[str]
    partial: Counter[str]


def load(dataset: Dataset, name: str) -> pyarrow.Table:
    return pyarrow.concat_tables([rows.SCHEMA.empty_table(), *dataset.tables(name)])


def connections(table: pyarrow.Table) -> pyarrow.ChunkedArray:
    """Return the connection of each row, as a text such as "192.0.2.1 40000 192.0.2.2 9093"."""
    columns = [table[name].cast(rows.TEXT) for name in ENDPOINTS]
    return compute.binary_join_element_wise(*columns, ' ')


def connections_in(dataset: Dataset, names: Iterable[str]) -> set[str]:
    found: set[str] = set()
    for name in names:
        for table in dataset.tables(name):
            found.update(connections(table).unique().to_pylist())
    return found


def counts(table: pyarrow.Table, paths: set[str]) -> Counts:
    """Count the complete and the partial rows of each connection.

    `paths` are the current names of the captures. A row may still cite its response by a former name, as after that
    file was compressed. Such a row counts as partial, so that the window's row replaces it.
    """
    is_current = compute.is_in(table['response_file'], pyarrow.array([*paths, None], rows.TEXT))
    is_complete = compute.and_(is_current, compute.invert(rows.is_partial(table)))
    connection_of_row = connections(table)
    return Counts(
        complete=count_values(connection_of_row.filter(is_complete)),
        partial=count_values(connection_of_row.filter(compute.invert(is_complete))),
    )


def is_improved(connection: str, old: Counts, new: Counts) -> bool:
    if new.complete[connection] != old.complete[connection]:
        return new.complete[connection] > old.complete[connection]
    # A change in either direction is an improvement. More partial rows mean that the window has decrypted more. Fewer
    # mean that a request which is cut at the end of this file has gone to the file that completes it.
    return new.partial[connection] != old.partial[connection]


def replace(dataset: Dataset, name: str, staged: str, candidates: set[str], paths: set[str]) -> None:
    """Replace the rows of those connections in the file `name` that a window has read better.

    The file `staged` has the window's rows for the same capture. Only the connections in `candidates` may be replaced.
    `paths` are the current names of the ring buffer's captures.
    """
    own = load(dataset, name)
    window = load(dataset, staged)
    old = counts(own, paths)
    new = counts(window, paths)
    present = candidates & {*old.partial, *new.partial, *new.complete}
    improved = pyarrow.array([connection for connection in present if is_improved(connection, old, new)], rows.TEXT)
    if len(improved) == 0:
        return
    added = window.filter(compute.is_in(connections(window), improved))
    # The window numbers TCP streams across its files, so take the numbers from the capture's own rows.
    own_indexes = compute.index_in(connections(added), connections(own).combine_chunks())
    added = rows.with_column(added, 'stream', own['stream'].take(own_indexes))
    known = topics.Topics()
    added = known.learn(added)
    origin = dataset.origin(name)
    origin['topics'] = origin['topics'] | known.names
    origin['unknown'] = sorted({*origin['unknown'], *known.unknown})
    kept = own.filter(compute.invert(compute.is_in(connections(own), improved)))
    dataset.write(name, [kept, added], origin.copy)
