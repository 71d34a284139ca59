"""Finds the rows of two readings that are of the same exchange.

Two rows match if they have a message in common. A message is known by its connection, correlation ID, direction and
size. That is not enough, because some clients repeat their IDs, and a later connection may get the same ports. So the
two copies of a message must also have the same time, or be the only ones that are close to each other.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from collections.abc import Iterable, Iterator
from typing import NamedTuple

import pyarrow
import pyarrow.compute as compute
lazy import duckdb

from . import rows
from .captures import Unusable
from .merging import MAX_WAIT_NS, RETRANSMISSION_NS

ENDS = ['client', 'client_port', 'server', 'server_port']
TIMES_AND_SIZES = ['request_time', 'response_time', 'request_bytes', 'response_bytes']
COLUMNS = [*ENDS, *TIMES_AND_SIZES, 'api', 'correlation_id', 'errors', 'unpaired', 'incomplete']
COMPLETE = 0b1111  # the completeness() of a row that lacks nothing
ROWS_AT_ONCE = 50_000  # Comparing takes about 1 kB for each row, so large readings are compared in slices.
MAX_WAIT = MAX_WAIT_NS // 1000

# These queries read the outlines `old` and `new`. All times are in microseconds, which every format of captures keeps.
MESSAGES = """
    with both_rows as (select *, false as is_new from old union all select *, true from new),
    messages as (
        select *, true as is_request, request_bytes as size, request_time as time, response_time as other_time
        from both_rows where request_time is not null
        union all
        select *, false, response_bytes, response_time, request_time from both_rows where response_time is not null
    )"""
PAIRS = f"""{MESSAGES},
    -- A frame may have several equal messages. The first of one reading then belongs to the first of the other.
    numbered as (
        select *, row_number() over (partition by is_new, key, is_request, size, time order by other_time, index) as nth
        from messages
    ),
    copies as (
        select key, is_request, size, time, bool_or(is_incomplete) as is_incomplete,
            min(index) filter (not is_new) as old_index, min(index) filter (is_new) as new_index
        from numbered group by key, is_request, size, time, nth
    ),
    neighbors as (
        select *, lead(copies) over alike as next,
            count(*) over (alike range between {MAX_WAIT} preceding and {MAX_WAIT} following) as count
        from copies window alike as (partition by key, is_request, size order by time)
    )
    select old_index, new_index, 0 as distance, false as are_fragments
    from copies where old_index is not null and new_index is not null
    union
    -- An incomplete message has the time of its first frame, and a capture may have only a retransmission.
    select coalesce(old_index, next.old_index), coalesce(new_index, next.new_index), next.time - time,
        count = 2 and is_incomplete and next.is_incomplete
    from neighbors
    where (old_index is null) <> (next.old_index is null) and (new_index is null) <> (next.new_index is null)
        and (old_index is null or new_index is null)
        and (time between $begin and $end or next.time between $begin and $end)
        and (is_incomplete and next.time - time < {MAX_WAIT}
            or count = 2 and next.time - time < {RETRANSMISSION_NS // 1000})
"""


class Span(NamedTuple):
    """A time span in microseconds."""

    begin: int = 0
    end: int = 2**63 - 1

    def __and__(self, other: Span) -> Span:
        return Span(max(self.begin, other.begin), min(self.end, other.end))

    def meets(self, other: Span) -> bool:
        return self.begin <= other.end and other.begin <= self.end

    def is_within(self, other: Span) -> bool:
        return self & other == self


def connections(table: pyarrow.Table) -> pyarrow.ChunkedArray:
    """Return the connection of each row as a text. It does not depend on which side was taken for the client."""
    client, server = (
        compute.binary_join_element_wise(table[side], table[f'{side}_port'].cast(rows.TEXT), ' ')
        for side in ('client', 'server')
    )
    ends = compute.min_element_wise(client, server), compute.max_element_wise(client, server)
    return compute.binary_join_element_wise(*ends, ' ')


def completeness(table: pyarrow.Table) -> pyarrow.ChunkedArray:
    """Return a number for each row that is greater if the row has more of its exchange."""
    # A reading without the schemas of a fork has the exchanges of its APIs, but not their content.
    is_named = compute.invert(compute.starts_with(table['api'], 'Unknown'))
    has_both = compute.and_(table['request_time'].is_valid(), table['response_time'].is_valid())
    merits = has_both, table['incomplete'].is_null(), compute.invert(rows.is_unpaired(table)), is_named
    rank = pyarrow.scalar(0, pyarrow.int8())
    for merit in merits:  # Each one outweighs all later ones.
        rank = compute.add(compute.add(rank, rank), compute.fill_null(merit, False).cast(pyarrow.int8()))
    return rank


def reduced(table: pyarrow.Table, numbers: dict[str, int]) -> pyarrow.Table:
    names = connections(table).combine_chunks().dictionary_encode()
    known = [numbers.setdefault(name, len(numbers)) for name in names.dictionary.to_pylist()]
    connection = pyarrow.array(known, pyarrow.int32()).take(names.indices)
    columns = {
        'connection': connection,
        'key': compute.add(compute.shift_left(connection.cast(pyarrow.int64()), 32), table['correlation_id']),
        'rank': completeness(table),
        'is_partial': rows.is_partial(table),
        'is_incomplete': table['incomplete'].is_valid(),
        'has_errors': table['errors'].is_valid(),
    }
    for side in 'request', 'response':
        columns[f'{side}_time'] = compute.divide(table[f'{side}_time'].cast(pyarrow.int64()), 1000)
        columns[f'{side}_bytes'] = table[f'{side}_bytes']
    return pyarrow.table(columns)


def outline(tables: Iterable[pyarrow.Table], numbers: dict[str, int]) -> pyarrow.Table:
    """Reduce rows to the few numbers by which they are compared. `numbers` numbers the connections of all readings."""
    found = [reduced(table, numbers) for table in tables] or [reduced(rows.SCHEMA.empty_table(), numbers)]
    table = pyarrow.concat_tables(found)
    return table.append_column('index', pyarrow.arange(0, len(table)))


def with_keys_of(table: pyarrow.Table, other: pyarrow.Table) -> pyarrow.Table:
    """Return the rows of an outline that may match one of another. The first step saves memory."""
    for name in 'connection', 'key':
        table = table.filter(compute.is_in(table[name], other[name].unique()))
    return table


def slices(table: pyarrow.Table, bits: int) -> Iterator[pyarrow.Table]:
    """Divide an outline into 2**bits tables, so that equal keys are in the same one."""
    numbers = compute.bit_wise_and(compute.add(table['key'], table['connection']), 2**bits - 1)
    for number in range(2**bits):
        yield table.filter(compute.equal(numbers, number))


@functools.cache
def database() -> duckdb.DuckDBPyConnection:
    return duckdb.connect(config={'threads': 1, 'temp_directory': '', 'autoinstall_known_extensions': False})


def query(text: str, old: pyarrow.Table, new: pyarrow.Table, common: Span) -> pyarrow.Table:
    """Run a query on slices of two outlines, and concatenate the results. Both captures cover the `common` span."""
    if len(old) > len(new):
        old = with_keys_of(old, new)
    else:
        new = with_keys_of(new, old)
    bits = (min(len(old), len(new)) // ROWS_AT_ONCE).bit_length()
    results = []
    with database().cursor() as cursor:
        cursor.execute('set enable_progress_bar = false')
        for old_slice, new_slice in zip(slices(old, bits), slices(new, bits), strict=True):
            cursor.register('old', old_slice).register('new', new_slice)
            try:
                results.append(cursor.sql(text, params=common._asdict()).to_arrow_table())
            except duckdb.OutOfMemoryException as error:
                raise Unusable('there is not enough memory to compare the rows of two captures') from error
    return pyarrow.concat_tables(results)


def pairs(old: pyarrow.Table, new: pyarrow.Table, common: Span) -> pyarrow.Table:
    """Return the rows that match, in the columns old_index and new_index.

    Their times differ by `distance`. If they `are_fragments`, both are incomplete, and no other row could match.
    """
    found = query(PAIRS, old, new, common)
    for name in 'request_bytes', 'response_bytes':
        is_equal = compute.equal(old[name].take(found['old_index']), new[name].take(found['new_index']))
        found = found.filter(compute.fill_null(is_equal, True))
    return found
