"""Chooses one row for each exchange, when several readings of the same frames have produced one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
from collections.abc import Hashable, Iterable

import pyarrow
import pyarrow.compute as compute

from . import rows
from .parts import Part, Row, endpoints

MAX_WAIT_NS = 3600 * 10**9  # for a response; far above the 5 minutes that a JoinGroup may take by default
RETRANSMISSION_NS = 30 * 10**9  # shorter than TIME_WAIT, after which a new connection may have the same ports
FINAL = -1  # in place of a reading's number, for the rows that are published already


def sides(row: Row) -> list[str]:
    """Return which of 'request' and 'response' a row has."""
    return [side for side in ('request', 'response') if row[f'{side}_frame']]


def header(row: Row, side: str) -> Hashable:
    return endpoints(row), row['correlation_id'], side, row[f'{side}_bytes']


def messages(row: Row) -> set[Hashable]:
    """Return a key for each message of a row, by the time of the frame that shows it, in microseconds.

    The key has neither the file nor the frame's number, because files may overlap, and tcpdump -W reuses their names.
    """
    return {(header(row, side), row[f'{side}_time'] // 1000) for side in sides(row)}


def headers(row: Row) -> set[Hashable]:
    """Return a key for each message of a row, by its size and correlation ID.

    This key is the same for an incomplete message and for the complete one, which is shown on another frame.
    """
    return {header(row, side) for side in sides(row)}


def completeness(row: Row) -> tuple[int, bool, int]:
    """Return a sort key that is greater for a more complete row."""
    return len(sides(row)), not row['incomplete'], row['records'] or 0


def rough_keys(table: pyarrow.Table) -> pyarrow.ChunkedArray:
    """Return a number for each row that is equal for rows of one exchange, whichever side they take for the client."""
    ports = compute.add(table['client_port'], table['server_port']).cast(pyarrow.int64())
    return compute.add(compute.shift_left(ports, 32), table['correlation_id'])


def published(parts: Iterable[Part], candidates: list[Row]) -> list[Row]:
    """Return the finished rows that the dataset has for these files and that may be the candidates' exchanges."""
    wanted = rough_keys(rows.from_dictionaries(candidates))
    found: list[Row] = []
    for part in parts:
        for table in part.dataset.tables(part.name):
            is_wanted = compute.is_in(rough_keys(table), wanted)
            found += rows.to_dictionaries(table.filter(is_wanted))
    return found


def repeats(row: Row, others: list[Row]) -> bool:
    """Return whether a partial row is a fragment or a TCP retransmission of one of `others`, which have its header."""
    if row['incomplete']:
        return bool(others)
    lacks_other_half = row['unpaired'] in rows.LACKING  # Its request or its response was not captured.
    # If there are several others, the client uses one correlation ID for all requests, and a header proves nothing.
    if not lacks_other_half or len(others) != 1:
        return False
    other = others[0]
    side = sides(row)[0]
    if row[f'{side}_file'] == other[f'{side}_file']:
        return False  # The plugin ignores retransmissions within a file, so this is a client's retry.
    return abs(row[f'{side}_time'] - other[f'{side}_time']) < RETRANSMISSION_NS


def best_first(readings: Iterable[list[Row]]) -> list[tuple[int, Row]]:
    """Return each row after the number of its reading, the most complete rows first."""
    numbered = []
    for number, reading in enumerate(readings):
        numbered += [(number, row) for row in reading]
    return sorted(numbered, key=lambda pair: completeness(pair[1]), reverse=True)


def merge(final: list[Row], *readings: list[Row]) -> list[Row]:
    """Return the most complete row of each exchange that is not in `final`.

    Earlier readings win ties. Rows of the same reading are different exchanges and never displace each other.
    """
    candidates = [(FINAL, row) for row in final] + best_first(readings)
    owners: dict[Hashable, int] = {}  # the reading from which each message was chosen
    by_header: dict[Hashable, list[tuple[int, Row]]] = collections.defaultdict(list)  # the chosen candidates
    chosen = []
    for number, row in candidates:
        # A row can only repeat one of about the same time, because a later connection may have the same ports.
        period = (row['request_time'] or row['response_time']) // MAX_WAIT_NS
        similar = []
        for place in itertools.product(headers(row), range(period - 1, period + 2)):
            similar += [other for other_number, other in by_header.get(place, ()) if other_number != number]
        is_taken = any(key in owners and owners[key] != number for key in messages(row))
        # Skip the row if another reading has supplied one of its messages, on the same frame or on another one.
        if is_taken or repeats(row, similar):
            continue
        owners.update(dict.fromkeys(messages(row), number))
        for key in headers(row):
            del by_header[key, period][1:]  # repeats() needs at most two, so only the first and the latest are kept.
            by_header[key, period].append((number, row))
        if number != FINAL:
            chosen.append(row)
    return chosen
