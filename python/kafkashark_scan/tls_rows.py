"""Adds to a capture's rows those of TLS connections whose handshake is in an earlier file of the ring buffer.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import Counter
from collections.abc import Iterable

import pyarrow
import pyarrow.compute as compute

from . import rows, topics
from .output import Dataset

ENDPOINTS = 'client', 'client_port', 'server', 'server_port'


def load(dataset: Dataset, name: str) -> pyarrow.Table:
    return pyarrow.concat_tables([rows.SCHEMA.empty_table(), *dataset.tables(name)])


def connections(table: pyarrow.Table) -> pyarrow.ChunkedArray:
    return compute.binary_join_element_wise(*(table[name].cast(rows.TEXT) for name in ENDPOINTS), ' ')


def connections_in(dataset: Dataset, names: Iterable[str]) -> set[str]:
    tables = (table for name in names for table in dataset.tables(name))
    return {connection for table in tables for connection in connections(table).unique().to_pylist()}


def counts(table: pyarrow.Table, paths: set[str]) -> tuple[Counter[str], ...]:
    """Count the complete rows of each connection, and the others. A row that names a renamed file is not complete."""
    is_current = compute.is_in(table['response_file'], pyarrow.array([*paths, None], rows.TEXT))
    is_complete = compute.and_(is_current, compute.invert(rows.is_partial(table)))
    values = (connections(table).filter(mask).value_counts() for mask in (is_complete, compute.invert(is_complete)))
    return tuple(Counter({one['values']: one['counts'] for one in found.to_pylist()}) for found in values)


def replace(dataset: Dataset, name: str, staged: str, candidates: set[str], paths: set[str]) -> None:
    """Replace the rows of the connections that a window has read better than the file `name` has them."""
    own, window = load(dataset, name), load(dataset, staged)
    (had, had_partial), (has, has_partial) = counts(own, paths), counts(window, paths)
    # A request that the file has only in part belongs to the file that completes it.
    changed = set((has - had) + (has_partial - had_partial) + (had_partial - has_partial))
    improved = pyarrow.array([one for one in changed & candidates if has[one] >= had[one]], rows.TEXT)
    if not len(improved):
        return
    added = window.filter(compute.is_in(connections(window), improved))
    streams = own['stream'].take(compute.index_in(connections(added), connections(own).combine_chunks()))
    known = topics.Topics()
    added = known.learn(rows.with_column(added, 'stream', streams))
    origin = dataset.origin(name)
    origin |= {'topics': origin['topics'] | known.names, 'unknown': sorted({*origin['unknown'], *known.unknown})}
    kept = own.filter(compute.invert(compute.is_in(connections(own), improved)))
    dataset.write(name, [kept, added], origin.copy)
