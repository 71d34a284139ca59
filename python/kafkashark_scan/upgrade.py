"""Upgrades datasets in place, without their captures.

Format 4 lacks the column routine. Format 3 also lacks the column probable_api, and the times by which a capture is
recognized under another name. Format 2 also lacks the column retransmit_ms and the table of outcomes. Format 1 also
lacks its number, the table of findings, and the columns after `unpaired`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from . import credentials, outcomes, rows
from .captures import OPEN, Fatal
from .output import FORMAT, Dataset


def check(dataset: Dataset) -> list[str]:
    """Return the files in an older format. Raises Fatal if any is newer than this program."""
    formats = {name: origin.get('format', 1) for name, origin in dataset.origins().items()}
    if max(formats.values(), default=FORMAT) > FORMAT:
        raise Fatal(f'{dataset.url}: written by a newer release; upgrade Kafkashark to use it')
    return [name for name, version in formats.items() if version < FORMAT]


def run(dataset: Dataset) -> None:
    """Give all files the same columns, which a plain query of FOLDER/*.parquet needs. Safe to interrupt."""
    for name in check(dataset):
        origin = dataset.origin(name)
        if held := dataset.origin(f'{OPEN}/{name}'):
            origin['begin'], _ = held['place']
        dataset.write(name, map(rows.with_all_columns, dataset.tables(name)), origin.copy)
    credentials.remove(dataset)
    outcomes.upgrade(dataset)
