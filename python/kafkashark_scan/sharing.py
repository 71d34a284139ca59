"""Decides from their rows whether two captures have packets in common.

They have if their messages have the same times, to the microsecond. A capture from another host has the same messages
at other times, although a few of those may be equal by chance.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import enum

import pyarrow

from . import matching
from .matching import MESSAGES
from .reading import Reading

# A connection proves the same packets with this many equal times, if those are at least a part of its messages. It is
# less than half, because a file that was merged from both ends of a connection has the time of each message's sender.
PROOF = 8
PROOF_PART = 1 / 3
KEPT_ROWS = 5_000_000  # An outline takes 45 bytes for each row. That of a broker is compared with all its clients.

EVIDENCE = f"""{MESSAGES},
    at_once as (
        select connection, key, is_request, size, count(*) filter (not is_new) as olds, count(*) filter (is_new) as news
        from messages where time between $begin and $end group by connection, key, is_request, size, time
    ),
    alike as (
        select connection, least(sum(olds), sum(news)) as common, sum(least(olds, news)) as equal
        from at_once group by connection, key, is_request, size
    ),
    -- Generated captures often have the same addresses and times, but other content.
    contradictions as (
        select connection from both_rows where rank = {matching.COMPLETE}
        group by connection, key, request_time, response_time
        having count(*) = 2 and min(is_new) <> max(is_new) and (min(has_errors) <> max(has_errors)
            or min(request_bytes) <> max(request_bytes) or min(response_bytes) <> max(response_bytes))
    )
    select connection, sum(common)::bigint as common, sum(equal)::bigint as equal,
        connection in (from contradictions) as is_contradicted
    from alike group by connection
"""


class Verdict(enum.Enum):
    SAME = enum.auto()  # They have packets in common.
    OTHER = enum.auto()
    UNKNOWN = enum.auto()  # They have a common connection, but too few common messages to tell.


def verdict_of(evidence: pyarrow.Table) -> Verdict:
    """`evidence` counts the messages that both captures have, and those with equal times, by connection and slice."""
    if True in evidence['is_contradicted'].to_pylist():
        return Verdict.OTHER
    sums = evidence.group_by('connection', use_threads=False).aggregate([('common', 'sum'), ('equal', 'sum')])
    common, equal = sums['common_sum'].to_pylist(), sums['equal_sum'].to_pylist()
    has_proof = any(part >= max(PROOF, PROOF_PART * whole) for part, whole in zip(equal, common, strict=True))
    if has_proof or 2 * sum(equal) > sum(common):
        return Verdict.SAME
    return Verdict.UNKNOWN if sum(common) < PROOF else Verdict.OTHER


class Comparer:
    """Compares readings, and remembers what it has read of them."""

    def __init__(self) -> None:
        self.numbers: dict[str, int] = {}  # of the connections
        self.outlines: dict[tuple[Reading, int, bool], pyarrow.Table] = {}  # The one that was used last comes last.

    def outline_of(self, reading: Reading, with_held_rows: bool = True) -> pyarrow.Table:
        key = reading, reading.writes, with_held_rows and reading.has_held_rows()
        outline = self.outlines.pop(key, None)
        if outline is None:
            while sum(map(len, self.outlines.values())) > KEPT_ROWS and len(self.outlines) > 1:
                del self.outlines[next(iter(self.outlines))]
            read = reading.all_rows if with_held_rows else reading.own_rows
            outline = matching.outline(read(matching.COLUMNS), self.numbers)
        self.outlines[key] = outline
        return outline

    def compare(self, one: Reading, other: Reading) -> Verdict:
        if not one.shares_connection(other):
            return Verdict.OTHER
        common = one.span & other.span
        return verdict_of(matching.query(EVIDENCE, self.outline_of(one), self.outline_of(other), common))
