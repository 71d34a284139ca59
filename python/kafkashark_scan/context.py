"""Corrects the columns that depend on earlier files of a ring buffer.

A lag needs the last fetch, a rebalance its beginning, and the time in a queue the preceding request. So the rows take
these values from a "window", which is consecutive files that were read as one capture (windows.py).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from collections.abc import Iterable

import pyarrow
import pyarrow.compute as compute
import pyarrow.parquet

from . import merging, rows
from .output import Dataset

KEYS = ['client_port', 'server_port', 'correlation_id', 'request_time', 'response_time']
VALUES = ['topic_lag', 'rebalance', 'queue_ms', 'broker_ms']
SCHEMA = pyarrow.schema(map(rows.SCHEMA.field, KEYS + VALUES))


def stage(dataset: Dataset, name: str, tables: Iterable[pyarrow.Table]) -> None:
    """Write the values of a window's rows to a temporary file."""
    with dataset.create(name) as file, pyarrow.parquet.ParquetWriter(file, SCHEMA, use_dictionary=False) as writer:
        for table in tables:
            writer.write_table(table.select(SCHEMA.names))


def keys_of(table: pyarrow.Table) -> pyarrow.ChunkedArray:
    numbers = merging.rough_keys(table), *rows.times(table)
    return compute.binary_join_element_wise(*(column.cast(rows.TEXT) for column in numbers), ' ')


def revised(dataset: Dataset, staged: str, since: int, table: pyarrow.Table) -> pyarrow.Table:
    """Give the window's values to the exchanges that were answered from the time `since` on."""
    times = table['response_time']
    times = times.filter(compute.greater_equal(times, pyarrow.scalar(since, rows.TIME)))
    if not len(times):
        return table
    bounds, time = compute.min_max(times), compute.field('response_time')
    is_wanted = (time >= bounds['min']) & (time <= bounds['max']) & time.isin(times.combine_chunks())
    with dataset.filesystem.open(dataset.name(staged), 'rb') as file:
        window = pyarrow.parquet.read_table(file, filters=is_wanted, use_threads=False)
    indexes = compute.index_in(keys_of(table), keys_of(window).combine_chunks())
    for name in VALUES:
        values, is_found = window[name].take(indexes), indexes.is_valid()
        if name in rows.PER_TOPIC:  # Without a topic's name, a row may list it twice.
            fits = compute.equal(compute.list_value_length(values), compute.list_value_length(table['topics']))
            is_found = compute.fill_null(fits, False)
        table = rows.with_column(table, name, compute.if_else(is_found, values, table[name]))
    return table


def revise(dataset: Dataset, staged: str, names: Iterable[str], since: int) -> None:
    """Correct some files of the dataset. Rows before the time `since` may have had more context than this window."""
    correct = functools.partial(revised, dataset, staged, since)
    for name in names:
        if any(correct(table) != table for table in dataset.tables(name, [*SCHEMA.names, 'topics'])):
            dataset.write(name, map(correct, dataset.tables(name)), dataset.origin(name).copy)
    dataset.remove(staged)
