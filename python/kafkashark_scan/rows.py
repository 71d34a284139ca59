"""Turns the lines of `tshark -z kafka,exchanges` into Arrow tables.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import re

import pyarrow
import pyarrow.compute as compute
import pyarrow.csv

from kafkashark.tshark import channel

pyarrow.set_memory_pool(pyarrow.system_memory_pool())       # the others give memory back too often

TIME = pyarrow.timestamp('ns', 'UTC')
TEXT = pyarrow.string()
TEXTS = pyarrow.list_(TEXT)
NUMBERS = pyarrow.list_(pyarrow.int64())

# The columns of the dataset. The files are not from tshark.
SCHEMA = pyarrow.schema([
    ('request_time', TIME), ('response_time', TIME), ('response_ms', pyarrow.float64()),
    ('stream', pyarrow.int64()), ('client', TEXT), ('client_port', pyarrow.int32()), ('server', TEXT),
    ('server_port', pyarrow.int32()),
    ('api', TEXT), ('version', pyarrow.int16()), ('correlation_id', pyarrow.int32()),
    ('client_id', TEXT), ('group', TEXT), ('transactional_id', TEXT),
    ('topics', TEXTS), ('topic_ids', TEXTS), ('partitions', TEXTS), ('errors', TEXTS),
    ('records', pyarrow.int64()), ('throttle_ms', pyarrow.int32()),
    ('request_bytes', pyarrow.int32()), ('response_bytes', pyarrow.int32()),
    ('request_frame', pyarrow.int64()), ('response_frame', pyarrow.int64()), ('unpaired', TEXT),
    ('request_file', TEXT), ('response_file', TEXT),
    # Since format 2
    ('send_ms', pyarrow.float64()), ('queue_ms', pyarrow.float64()), ('broker_ms', pyarrow.float64()),
    ('receive_ms', pyarrow.float64()), ('client_software', TEXT),
    ('topic_records', NUMBERS), ('topic_bytes', NUMBERS), ('topic_lag', NUMBERS), ('rebalance', pyarrow.int64()),
    ('second_leg', pyarrow.bool_()), ('incomplete', TEXT),
    # Since format 3
    ('retransmit_ms', pyarrow.float64()),
    # Since format 4
    ('probable_api', pyarrow.bool_()),
    # Since format 5
    ('routine', pyarrow.bool_())])
PER_TOPIC = 'topic_records', 'topic_bytes', 'topic_lag'         # lists that are parallel to `topics`

COLUMNS = [field for field in SCHEMA if not field.name.endswith('_file')]      # those that tshark writes

# What `unpaired` says of a row without its other half, and of one that only names frames, from the first column to the
# second: another capture may have more of the messages there.
LACKING = 'response not captured', 'request not captured'
CUT = 'cut'

BLOCK = 1 << 20                     # bytes that are parsed at a time
GROUP = 15000                       # rows that are handled and written together
ESCAPED = re.compile(r'(?:\\x[0-9a-f]{2})+|\\e')


def change(column, change_one):
    """Changes each different text once."""
    values = column.dictionary_encode()
    return pyarrow.array(map(change_one, values.dictionary.to_pylist()), TEXT).take(values.indices)


def decode_escapes(match: re.Match[str]) -> str:
    """Consecutive escapes are the bytes of UTF-8 text."""
    return '' if match[0] == '\\e' else bytes.fromhex(match[0].replace('\\x', '')).decode('utf-8', 'replace')


def unescape(column):
    """Replaces \\xNN, control characters, backslashes and commas, and \\e, an empty text."""
    if not compute.any(compute.match_substring(column, '\\')).as_py():
        return column
    return change(column, lambda text: ESCAPED.sub(decode_escapes, text))


def convert(column, kind, is_escaped):
    if kind not in (TEXT, TEXTS, NUMBERS):
        return column
    if column.null_count == len(column):
        return pyarrow.nulls(len(column), kind)
    if kind == TEXT:
        return unescape(column) if is_escaped else column
    lists = compute.split_pattern(column, ',')
    parts = unescape(lists.flatten()) if is_escaped else lists.flatten()
    if kind == NUMBERS:
        parts = compute.if_else(compute.equal(parts, ''), pyarrow.scalar(None, TEXT), parts).cast(kind.value_type)
    return pyarrow.ListArray.from_arrays(lists.offsets, parts, mask=column.is_null())


def copy(octets):
    """As Arrow's own memory: its threads may outlive Python, and must not have to release an object of Python's."""
    stream = pyarrow.BufferOutputStream()
    stream.write(octets)
    return pyarrow.BufferReader(stream.getvalue())


def parse(stream, router):
    """What tshark writes to a binary stream, in small tables of texts and numbers, and whether a text has escapes."""
    names = stream.readline().decode().rstrip('\n').split('\t')
    options = (
        pyarrow.csv.ParseOptions(delimiter='\t', quote_char=False),
        pyarrow.csv.ConvertOptions(
            column_types={field.name: TEXT if field.type in (TEXTS, NUMBERS) else field.type for field in COLUMNS},
            null_values=[''], strings_can_be_null=True, include_columns=[field.name for field in COLUMNS]))
    while lines := stream.read(BLOCK):
        lines += stream.readline()
        others, lines = channel.split_off_json(lines)
        router.read(others)
        if not lines:
            continue
        at_once = pyarrow.csv.ReadOptions(use_threads=False, column_names=names, block_size=len(lines))
        table = pyarrow.csv.read_csv(copy(lines), at_once, *options)
        if table['correlation_id'].null_count:      # Kafka 0.7: without IDs, its rows cannot be joined across files
            table = table.filter(compute.is_valid(table['correlation_id']))
        if len(table):
            yield table, b'\\' in lines


def take(parts):
    """One table of those that parse() returns, with lists. Empties `parts`, so that they do not stay in memory."""
    table = pyarrow.concat_tables([part for part, _ in parts]).combine_chunks()
    is_escaped = any(escaped for _, escaped in parts)
    parts.clear()
    return pyarrow.table([convert(table[field.name].chunk(0), field.type, is_escaped) for field in COLUMNS],
                         pyarrow.schema(COLUMNS))


def read(stream, router):
    """
    The rows that tshark writes, in tables of GROUP rows or a little more. Without files: see add_files(). JSON lines
    of other statistics go to the channel.Router.
    """
    waiting = []
    for part in parse(stream, router):
        waiting.append(part)
        if sum(len(table) for table, _ in waiting) >= GROUP:
            yield take(waiting)
    if waiting:
        yield take(waiting)


def add_files(table, path):
    """Adds the columns for the files, where all frames are of one."""
    for side in 'request', 'response':
        there = compute.is_valid(table['%s_frame' % side])
        table = table.append_column('%s_file' % side, compute.if_else(there, path, pyarrow.scalar(None, TEXT)))
    return table.select(SCHEMA.names).cast(SCHEMA)


def with_all_columns(table: pyarrow.Table) -> pyarrow.Table:
    """Add the columns that a table in an older format lacks, as nulls."""
    return pyarrow.table([table[field.name] if field.name in table.column_names else
                          pyarrow.nulls(len(table), field.type) for field in SCHEMA], SCHEMA)


def with_column(table: pyarrow.Table, name: str, values: list | pyarrow.Array | pyarrow.ChunkedArray) -> pyarrow.Table:
    """Replace the values of a column."""
    field = table.schema.field(name)
    column = pyarrow.array(values, field.type) if isinstance(values, list) else values
    return table.set_column(table.schema.get_field_index(name), field, column)


def is_unpaired(table: pyarrow.Table) -> pyarrow.ChunkedArray:
    return compute.is_in(table['unpaired'], pyarrow.array(LACKING))


def is_partial(table: pyarrow.Table) -> pyarrow.ChunkedArray:
    """Mark the rows that lack a message, or part of one."""
    return compute.or_(is_unpaired(table), table['incomplete'].is_valid())


def times(table: pyarrow.Table) -> tuple[pyarrow.ChunkedArray, pyarrow.ChunkedArray]:
    """Return the times of the first and of the last message of each row, in nanoseconds."""
    request, response = (table[name].cast(pyarrow.int64()) for name in ('request_time', 'response_time'))
    return compute.coalesce(request, response), compute.coalesce(response, request)


def as_numbers(schema):
    """The same schema with times as nanoseconds: Python's own have microseconds only."""
    return pyarrow.schema([(field.name, pyarrow.int64() if field.type == TIME else field.type) for field in schema])


def to_dictionaries(table):
    """The rows one by one, with times in nanoseconds."""
    return table.cast(as_numbers(SCHEMA)).to_pylist()


def from_dictionaries(found):
    return pyarrow.Table.from_pylist(list(found), as_numbers(SCHEMA)).cast(SCHEMA)
