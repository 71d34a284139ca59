"""Chooses one row for each exchange, when several readings of the same frames have produced one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
from collections.abc import Hashable, Iterable

import pyarrow
import pyarrow.compute as compute

from . import rows
from .parts import Part, Row, endpoints

RETRANSMISSION_NS = 30 * 10**9  # shorter than TIME_WAIT, after which a new connection may have the same ports


def sides(row: Row) -> list[str]:
    return [side for side in ('request', 'response') if row[f'{side}_frame']]


def messages(row: Row) -> set[Hashable]:
    """Identify the messages of a row by the frame that shows them. File names are not unique under tcpdump -W."""
    return {(endpoints(row), row['correlation_id'], row[f'{side}_time'], row[f'{side}_frame']) for side in sides(row)}


def headers(row: Row) -> set[Hashable]:
    """Identify them by their headers: an incomplete message is shown on another frame than the complete one."""
    return {(endpoints(row), row['correlation_id'], side, row[f'{side}_bytes']) for side in sides(row)}


def completeness(row: Row) -> tuple[int, bool, int]:
    return len(sides(row)), not row['incomplete'], row['records'] or 0


def published(parts: Iterable[Part], candidates: list[Row]) -> list[Row]:
    """Return the rows in the captures' own Parquet files that may be the same exchanges as the candidates."""

    def key(table: pyarrow.Table) -> pyarrow.ChunkedArray:
        ports = compute.add(table['client_port'], table['server_port']).cast(pyarrow.int64())
        return compute.add(compute.shift_left(ports, 32), table['correlation_id'])

    wanted = key(rows.from_dictionaries(candidates))
    tables = (table for part in parts for table in part.dataset.tables(part.name))
    return [row for table in tables for row in rows.to_dictionaries(table.filter(compute.is_in(key(table), wanted)))]


def repeats(row: Row, others: list[Row]) -> bool:
    """Return whether a partial row is a fragment or a TCP retransmission of a message with the same header."""
    if row['incomplete']:
        return bool(others)
    # With several, the client uses one correlation ID for all requests, and an equal header proves nothing.
    if row['unpaired'] not in rows.LACKING or len(others) != 1:
        return False
    # Within a file, the plugin ignores retransmissions. A repeated header there is a client's retry.
    time, file = (f'{sides(row)[0]}_{column}' for column in ('time', 'file'))
    return row[file] != others[0][file] and abs(row[time] - others[0][time]) < RETRANSMISSION_NS


def merge(final: list[Row], *readings: list[Row]) -> list[Row]:
    """Return the most complete row of each exchange that is not in `final`.

    Earlier readings win ties. Rows of the same reading are different exchanges and never displace each other.
    """
    candidates = [(number, row) for number, reading in enumerate(readings) for row in reading]
    candidates.sort(key=lambda pair: completeness(pair[1]), reverse=True)
    owners: dict[Hashable, int] = {}
    by_header: dict[Hashable, list[tuple[int, Row]]] = collections.defaultdict(list)
    chosen = []
    for number, row in [(-1, row) for row in final] + candidates:
        similar = [other for key in headers(row) for reading, other in by_header[key] if reading != number]
        if all(owners.get(key, number) == number for key in messages(row)) and not repeats(row, similar):
            owners.update(dict.fromkeys(messages(row), number))
            for key in headers(row):
                by_header[key] = [*by_header[key][:1], (number, row)]  # repeats() needs at most two
            chosen.append(row)
    return chosen[len(final) :]
