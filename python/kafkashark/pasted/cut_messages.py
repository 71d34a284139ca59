"""Finds the messages with records that lack both their size field and their last bytes.

With the size of the pasted bytes, the length of their records would be wrong, and no batch would be shown.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses

from . import structures
from .dumps import Dump
from .framing import Attempt, attempts, has_size
from .trials import Kind


def may_be_cut(dump: Dump, tried: list[Attempt]) -> bool:
    """Return whether a dump without a size has an intact batch, but decodes in none of its framings."""
    if not tried or dump.is_abridged or dump.is_stream or has_size(dump):
        return False
    if any(attempt.is_exact or (attempt.verdict.fits and attempt.verdict.has_name) for attempt in tried):
        return False
    return structures.records_within(dump.data) is not None


def attempts_with_cuts(dumps: list[Dump], kind: Kind | None) -> list[list[Attempt]]:
    """Return the attempts of each dump. A dump that decodes only as the beginning of a message becomes abridged."""
    all_tried = attempts(dumps, kind)
    indexes = [index for index, dump in enumerate(dumps) if may_be_cut(dump, all_tried[index])]
    abridged = [dataclasses.replace(dumps[index], missing=None) for index in indexes]
    for index, tried in zip(indexes, attempts(abridged, kind), strict=True):
        if any(attempt.verdict.fits and attempt.verdict.has_name for attempt in tried):
            dumps[index].missing = None
            all_tried[index] = tried
    return all_tried
