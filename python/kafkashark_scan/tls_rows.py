"""Adds to a capture's rows those of TLS connections that need other files of the ring buffer.

An exchange may span two files, and TLS 1.2 and ChaCha20 need a handshake that may be in an earlier one. A "window" is
consecutive files that were read as one capture (windows.py).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pyarrow
import pyarrow.compute as compute

from . import replacement, rows, topics
from .matching import connections, outline
from .output import Dataset


def load(dataset: Dataset, name: str) -> pyarrow.Table:
    return pyarrow.concat_tables([rows.SCHEMA.empty_table(), *dataset.tables(name)])


def store(dataset: Dataset, name: str, own: pyarrow.Table, kept: pyarrow.Table, added: pyarrow.Table) -> None:
    """Write the file `name` again, which had the rows `own`."""
    # The window numbers TCP streams across its files, so take the numbers from the capture's own rows.
    own_indexes = compute.index_in(connections(added), connections(own).combine_chunks())
    added = rows.with_column(added, 'stream', own['stream'].take(own_indexes))
    known = topics.Topics()
    added = known.learn(added)
    origin = dataset.origin(name)
    origin['topics'] = origin['topics'] | known.names
    origin['unknown'] = sorted({*origin['unknown'], *known.unknown})
    dataset.write(name, [kept, added], origin.copy)


def replace(dataset: Dataset, staged: dict[str, str], joined: str) -> bool:
    """Add the rows of a window. Return whether it has all the complete exchanges that were stored before.

    `staged` maps the name of each capture's file to that of the window's rows for the same capture. The file `joined`
    has the rows that span two captures. Their connections are plaintext, and need no window.
    """
    plaintext = connections(load(dataset, joined)).unique()

    def is_plaintext(table: pyarrow.Table) -> pyarrow.ChunkedArray:
        return compute.is_in(connections(table), plaintext)

    def candidates(name: str) -> pyarrow.Table:
        table = load(dataset, name)
        return table.filter(compute.invert(is_plaintext(table)))

    numbers: dict[str, int] = {}
    old, new = (outline(map(candidates, names), numbers) for names in (staged.keys(), staged.values()))
    choice = replacement.choose(old, new)
    all_added = replacement.selected(map(candidates, staged.values()), choice.new.kept)
    offset = 0
    for (name, window_name), added in zip(staged.items(), all_added, strict=True):
        own = load(dataset, name)
        is_left_alone = is_plaintext(own)
        compared = own.filter(compute.invert(is_left_alone))
        chosen = compared.filter(choice.old.kept.slice(offset, len(compared)))
        offset += len(compared)
        kept = pyarrow.concat_tables([own.filter(is_left_alone), chosen])
        if len(added) > 0 or len(kept) < len(own):
            store(dataset, name, own, kept, added)
        dataset.remove(window_name)
    return choice.old.complete_surplus == 0
