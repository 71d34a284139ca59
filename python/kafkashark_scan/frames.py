"""Sets of frame numbers, and copies of exactly those frames.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import struct
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from typing import BinaryIO

from . import tshark
from .captures import Unusable

Ranges = Sequence[Sequence[int]]  # first and last frame number, inclusive

MAX_EDITCAP_RANGES = 500
BLOCK_HEADER = struct.Struct('=II')  # type and length; editcap writes pcapng in the host's byte order
# Section header, interface description, name resolution, interface statistics, decryption secrets
METADATA_BLOCKS = {0x0A0D0D0A, 1, 4, 5, 10}


def expand(ranges: Ranges) -> Iterator[int]:
    for first, last in ranges:
        yield from range(first, last + 1)


def merge(ranges: Iterable[Sequence[int]], distance: int = 1) -> Ranges:
    """Sort ranges, and merge those that are at most `distance` apart."""
    merged: list[list[int]] = []
    for first, last in sorted(map(tuple, ranges)):
        if merged and first <= merged[-1][1] + distance:
            merged[-1][1] = max(last, merged[-1][1])
        else:
            merged.append([first, last])
    return merged


def select(source: str, present: Ranges, wanted: Ranges, target: BinaryIO) -> None:
    """Copy the `wanted` frames from a pcapng file that editcap wrote, whose frames have the numbers in `present`."""
    numbers = expand(present)
    missing = set(expand(wanted))
    with open(source, 'rb') as file:
        while True:
            header = file.read(BLOCK_HEADER.size)
            if len(header) < BLOCK_HEADER.size:
                break
            kind, length = BLOCK_HEADER.unpack(header)
            block = header + file.read(max(length - BLOCK_HEADER.size, 0))
            if kind in METADATA_BLOCKS:
                target.write(block)
                continue
            number = next(numbers, 0)
            if number in missing:
                missing.remove(number)
                target.write(block)
    if missing:
        raise Unusable(f'frame {min(missing)} could not be copied')


def extract(capture: str, wanted: Ranges, target: BinaryIO) -> None:
    """Copy frames of a capture as pcapng.

    Interleaved connections may need more ranges than editcap accepts. So editcap copies fewer and wider ranges, and
    select() takes the wanted frames from those.
    """
    coarse = wanted
    distance = 1
    while len(coarse) > MAX_EDITCAP_RANGES:
        distance *= 2
        coarse = merge(coarse, distance)
    with tempfile.TemporaryDirectory(prefix='kafkashark-') as folder:
        copy = os.path.join(folder, 'copy.pcapng')
        tshark.keep(capture, list(map(tuple, coarse)), copy)
        select(copy, coarse, wanted, target)
