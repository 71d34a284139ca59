"""The second table of a dataset: the output of `tshark -z kafka,findings` for each capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from datetime import datetime
from typing import Any

import pyarrow
import pyarrow.parquet

from .output import FINDINGS, Dataset
from .rows import TIME

TEXT_COLUMNS = 'cause severity summary evidence advice filter client client_id broker topic group symptom_of file'
SCHEMA = pyarrow.schema(
    [
        *((name, pyarrow.string()) for name in TEXT_COLUMNS.split()),
        ('frames', pyarrow.list_(pyarrow.int64())),
        ('count', pyarrow.int64()),
        ('rank', pyarrow.int32()),  # the position within its file; 1 is the most important finding
        ('time', TIME),
    ]
)


def parse_time(time: str | datetime | None) -> datetime | None:
    return datetime.fromisoformat(time) if isinstance(time, str) else time


def write(dataset: Dataset, key: str, path: str, found: list[dict[str, Any]]) -> None:
    rows = [dict(one, file=path, rank=rank, time=parse_time(one.get('time'))) for rank, one in enumerate(found, 1)]
    table = pyarrow.Table.from_pylist(rows, SCHEMA)
    with dataset.create(f'{FINDINGS}/{key}.parquet') as file:
        pyarrow.parquet.write_table(table, file, compression='zstd')


def read(dataset: Dataset) -> pyarrow.Table:
    tables = [table for name in dataset.names(FINDINGS) for table in dataset.tables(f'{FINDINGS}/{name}')]
    return pyarrow.concat_tables([SCHEMA.empty_table(), *tables], promote_options='default')


def revise(dataset: Dataset) -> None:
    """Apply what other files show: the names of topic IDs, and that a ring with an idle file has Kafka traffic."""
    origins = dataset.origins()
    names = {topic: name for origin in origins.values() for topic, name in origin['topics'].items()}
    active = {origin.get('ring') or origin['path'] for origin in origins.values() if origin['rows']}
    for file in origins.keys() & dataset.names(FINDINGS):
        origin = origins[file]
        resolved = {'topic_ids_without_names': not origin['unknown'], 'no_kafka': origin.get('ring') in active}
        stored = [one for table in dataset.tables(f'{FINDINGS}/{file}') for one in table.to_pylist()]
        valid = [one for one in stored if not resolved.get(one['cause'])]
        revised = [dict(one, topic=names.get(one['topic'], one['topic'])) for one in valid]
        if revised != stored:
            write(dataset, file.removesuffix('.parquet'), origin['path'], revised)
