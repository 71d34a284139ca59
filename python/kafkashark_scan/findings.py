"""The second table of a dataset: the output of `tshark -z kafka,findings` for each capture or ring buffer.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
from datetime import datetime
from typing import Any

import pyarrow
import pyarrow.parquet

from .output import FINDINGS, SOURCE, Dataset
from .rows import TIME

Json = dict[str, Any]

RING = 'joined-'  # the prefix of a ring buffer's file: ring_findings.py
SEVERITIES = 'error', 'warning', 'note'
TEXT_COLUMNS = 'cause severity summary evidence advice filter client client_id broker topic group symptom_of file'
SCHEMA = pyarrow.schema(
    [
        *((name, pyarrow.string()) for name in TEXT_COLUMNS.split()),
        ('frames', pyarrow.list_(pyarrow.int64())),
        ('count', pyarrow.int64()),
        ('rank', pyarrow.int32()),  # the position within its capture or ring buffer; 1 is the most important finding
        ('time', TIME),
        ('ring', pyarrow.string()),
        ('locations', pyarrow.list_(pyarrow.struct([('file', pyarrow.string()), ('frame', pyarrow.int64())]))),
        ('end_time', TIME),
        *((name, pyarrow.string()) for name in ('harm', 'activity', 'outcome')),
        ('harm_ms', pyarrow.int64()),
    ]
)


def parse_time(time: str | datetime | None) -> datetime | None:
    return datetime.fromisoformat(time) if isinstance(time, str) else time


def store(dataset: Dataset, name: str, found: list[Json], origin: Json | None = None) -> None:
    """Keys without a column are left out."""
    rows = [
        dict(one, rank=rank, time=parse_time(one.get('time')), end_time=parse_time(one.get('end_time')))
        for rank, one in enumerate(found, 1)
    ]
    table = pyarrow.Table.from_pylist(rows, SCHEMA.with_metadata({SOURCE: json.dumps(origin)} if origin else {}))
    with dataset.create(f'{FINDINGS}/{name}') as file:
        pyarrow.parquet.write_table(table, file, compression='zstd')


def write(dataset: Dataset, key: str, path: str, found: list[Json]) -> None:
    """Store the findings of one capture."""

    def located(one: Json) -> Json:
        return dict(one, file=path, locations=[{'file': path, 'frame': frame} for frame in one.get('frames') or ()])

    store(dataset, f'{key}.parquet', list(map(located, found)))


def table_of(dataset: Dataset, name: str) -> pyarrow.Table:
    with dataset.filesystem.open(dataset.name(f'{FINDINGS}/{name}'), 'rb') as file:
        return pyarrow.parquet.ParquetFile(file).read(use_threads=False)


def load(dataset: Dataset, name: str) -> list[Json]:
    return table_of(dataset, name).to_pylist()


def read(dataset: Dataset) -> pyarrow.Table:
    tables = [table_of(dataset, name) for name in dataset.names(FINDINGS)]
    return pyarrow.concat_tables([SCHEMA.empty_table(), *tables], promote_options='default')


def ring_origins(dataset: Dataset) -> dict[str, Json]:
    """Return the metadata of each file that has the findings of a ring buffer."""
    names = [name for name in dataset.names(FINDINGS) if re.fullmatch(rf'{RING}\w+\.parquet', name)]
    return {name: origin for name in names if (origin := dataset.origin(f'{FINDINGS}/{name}'))}


def revise(dataset: Dataset) -> None:
    """Apply what other files show: the names of topic IDs, and that a ring with an idle file has Kafka traffic.

    Files of earlier releases get the columns that they lack.
    """
    origins, rings = dataset.origins(), ring_origins(dataset)
    names = {topic: name for origin in origins.values() for topic, name in origin['topics'].items()}
    active = {origin.get('ring') or origin['path'] for origin in origins.values() if origin['rows']}
    unnamed = {origin.get('ring') or origin['path'] for origin in origins.values() if origin['unknown']}
    for file in (origins.keys() | rings.keys()) & set(dataset.names(FINDINGS)):
        origin = rings.get(file) or origins[file]
        ring = origin['path'] if file in rings else origin.get('ring')
        has_unnamed = ring in unnamed if file in rings else origin['unknown']
        resolved = {'topic_ids_without_names': not has_unnamed, 'no_kafka': ring in active}
        table = table_of(dataset, file)
        stored = table.to_pylist()
        valid = [index for index, one in enumerate(stored) if not resolved.get(one['cause'])]
        revised = [dict(one, topic=names.get(one['topic'], one['topic'])) for one in map(stored.__getitem__, valid)]
        if revised == stored and table.column_names == SCHEMA.names:
            continue
        if file in rings:
            store(dataset, file, revised, origin | {'sources': [origin['sources'][index] for index in valid]})
        else:
            write(dataset, file.removesuffix('.parquet'), origin['path'], revised)
