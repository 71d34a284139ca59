"""Finds the records in a message, given the plugin's lines about its records fields (layout_lines.c).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct
from typing import NamedTuple

from kafkashark.tshark import channel

from .segments import Run, Span, run_at

STATISTIC = '-zkafka,layouts'
# All formats begin with an offset, the length of what follows that length, four bytes that differ, and the magic byte.
START = struct.Struct('>8xi4xb')
OVERHEAD = 12  # the bytes that the length does not count
HEADER_SIZES = {0: 18, 1: 26, 2: 61}  # by the magic byte


class Content(NamedTuple):
    records: list[Span]  # what follows the header of each batch
    unknown: list[Span]  # the bytes that may be records, because the headers before them are lost or invalid


def find(runs: list[Run], message: Span, layout: channel.Layout) -> Content:
    content = Content([], [])
    known_end = message.start + layout['known']
    for offset, length in layout['records']:
        position = message.start + offset
        end = position + length
        known_end = max(known_end, end)
        while position + START.size < end:
            run = run_at(runs, position)
            size, magic = 0, None
            if position + START.size <= run.end:
                size, magic = START.unpack_from(run.data, position - run.position)
            if magic not in HEADER_SIZES or OVERHEAD + size < HEADER_SIZES[magic]:
                # The beginning of a header is harmless if the file ends with it.
                content.unknown.append(Span(position if magic is not None else max(position, run.end), end))
                break
            batch_end = min(position + OVERHEAD + size, end)
            content.records.append(Span(position + HEADER_SIZES[magic], batch_end))
            position = batch_end
    content.unknown.append(Span(known_end, message.end))
    return content
