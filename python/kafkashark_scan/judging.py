"""Diagnoses each ring buffer as one capture, and decrypts TLS across its files.

A cause may need evidence from any earlier file, a TLS record may span two files, and TLS 1.2 and ChaCha20 need their
handshake. So the files that still exist are read a second time, in windows (windows.py). Without a limit, a window has
all files of a capture process.

A "sequence" is the files of one capture process, in order. A file is "pending" if it is new or has changed since its
ring buffer was last diagnosed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import itertools
import math
import sys
from collections.abc import Iterator
from typing import Any, NamedTuple

from . import captures, context, findings, options, outcomes, parts, rings, tls_rows, windows
from .captures import Capture
from .dissection import Json
from .merging import MAX_WAIT_NS
from .output import FINDINGS, Dataset
from .parts import Part
from .ring_findings import RingFindings
from .windows import Window

WATCH_WINDOW = 250_000_000  # bytes; --watch reads this much again for each new file
# Opening a file has a cost of its own, so each counts as at least this many bytes towards the limit of a window.
MIN_FILE_SIZE = 1_000_000


class Member(NamedTuple):
    """A file of a ring buffer that is still as it was when it was scanned."""

    part: Part
    capture: Capture


class Result(NamedTuple):
    window: Window
    result: Json  # from windows.read()


def is_long_pause(before: Part, after: Part) -> bool:
    has_end = before.end > 0  # A file without TCP segments has no times.
    return has_end and after.begin - before.end > MAX_WAIT_NS


def runs(sequence: list[Part], job: Json) -> Iterator[list[Member]]:
    """Split a sequence where a file is gone, and where the capture was stopped for a long time."""
    run: list[Member] = []
    for part in sequence:
        capture = captures.unchanged(part.source, job['urls'])
        if run and (not capture or is_long_pause(run[-1].part, part)):
            yield run
            run = []
        if capture:
            run.append(Member(part, capture))
    yield run


def reach(sizes: list[int], limit: float) -> int:
    """Return how many of the first files fit into the limit, but at least one."""
    count = 0
    total = 0
    for size in sizes:
        total += max(size, MIN_FILE_SIZE)
        if total > limit:
            break
        count += 1
    return max(count, 1)


def ranges(sizes: list[int], pending: list[bool], limit: float) -> Iterator[range]:
    """Yield ranges of indexes that cover the pending files.

    Each range is built around the first pending file that no earlier range covers. It has up to `limit` bytes from that
    file on, and up to `limit` bytes before that file for context.
    """
    end = 0
    for index in range(len(sizes)):
        if pending[index] and index >= end:
            sizes_backwards = sizes[:index][::-1]
            start = max(index - reach(sizes_backwards, limit), 0)
            end = index + reach(sizes[index:], limit)
            yield range(start, end)


def window_of(run: list[Member], job: Json) -> Window:
    return Window(
        ids=tuple(member.part.id for member in run),
        files=tuple(member.capture for member in run),
        options=tuple(options.restored(run[-1].part.source['options'], job['options'])),
    )


def plan(ring: RingFindings, job: Json) -> list[Window]:
    """Return the windows that have to be read. If there are any, set `ring.is_whole` according to them."""
    limit = job['window'] or math.inf
    planned = []
    is_whole = True
    for sequence in parts.sequences(ring.members.values()):
        sizes = [part.source['size'] for part in sequence]
        pending = [ring.is_pending(part) for part in sequence]
        for indexes in ranges(sizes, pending, limit):
            for run in runs(sequence[indexes.start : indexes.stop], job):
                if len(run) > 1 and any(ring.is_pending(member.part) for member in run):
                    planned.append(window_of(run, job))
                    if len(run) < len(sequence):
                        is_whole = False
    if planned:
        ring.is_whole = is_whole
    return planned


def warn(window: Window, text: str) -> None:
    first, *others = window.files
    print(f'{first.path} and {len(others)} more: warning: {text}', file=sys.stderr)


def read_all(planned: list[Window], runner: Any, job: Json) -> dict[Window, list[Result]]:
    """Return the readings of each window. One that runs out of memory is read in halves; one that fails has none."""
    with contextlib.closing(runner.run(planned, job, windows.read)) as running:
        results = dict(running)
    readings: dict[Window, list[Result]] = {}
    for window in planned:
        result = results[window]
        if 'fatal' in result:
            raise captures.Unusable(result['error'])
        halves = [half for half in window.halves() if len(half.ids) > 1]  # A single file has its findings already.
        if 'memory' in result and halves:
            warn(window, f'{result["error"]}; each half is diagnosed on its own')
            by_half = read_all(halves, runner, job)
            readings[window] = list(itertools.chain.from_iterable(by_half.values()))
        elif 'error' in result:
            warn(window, f'{result["error"]}; each file is diagnosed on its own')
            readings[window] = []
        else:
            readings[window] = [Result(window, result)]
    return readings


def apply(dataset: Dataset, ring: RingFindings, reading: Result) -> None:
    """Store the rows that a window has decrypted or corrected, and add its findings and its outcomes.

    If it has decrypted less than an earlier scan, as after a change of the keys, the results of that scan stay.
    """
    window, result = reading
    members = [ring.members[part_id] for part_id in window.ids]
    if result['staged']:
        staged = {part.name: result['staged'][part.path] for part in members}
        has_all = tls_rows.replace(dataset, staged, rings.joined_file(ring.pattern))
    else:
        has_all = not any(part.source.get('missed') for part in members)
    later = list(itertools.dropwhile(lambda part: not ring.is_pending(part), members))
    names = [rings.joined_file(ring.pattern), *(part.name for part in later)] if later else []
    context.revise(dataset, result['context'], names, min((part.begin for part in later if part.end), default=0))
    ring.add(window, result['findings'], supersedes=has_all)
    if has_all:
        outcomes.write_window(dataset, ring.pattern, [part.source for part in members], result['outcomes'])


def update(dataset: Dataset, ring: RingFindings, planned: list[Window], readings: dict[Window, list[Result]]) -> bool:
    """Apply the readings of a ring's windows, and write its findings. Return whether each window was read whole.

    The files of any other window stay pending, even if its halves were read.
    """
    failed: set[str] = set()
    for window in planned:
        if [reading.window for reading in readings[window]] != [window]:
            failed.update(window.ids)
            ring.is_whole = False
        for reading in readings[window]:
            apply(dataset, ring, reading)
    for part_id in ring.members.keys() - failed:
        ring.consider(ring.members[part_id])
    ring.write()
    return not failed


def judge_all(dataset: Dataset, members: dict[str, list[Part]], runner: Any, job: Json) -> set[str]:
    """Read the windows that have new or changed files. Return the ring buffers that the next scan has to read again."""
    all_rings = [RingFindings(dataset, pattern, files) for pattern, files in members.items() if len(files) > 1]
    plans = {ring: plan(ring, job) for ring in all_rings}
    all_windows = list(itertools.chain.from_iterable(plans.values()))
    readings = read_all(all_windows, runner, job)
    unfinished = set()
    for ring, planned in plans.items():
        if not update(dataset, ring, planned, readings):
            unfinished.add(ring.pattern)
    obsolete = findings.ring_origins(dataset).keys() - {ring.name for ring in all_rings}
    for name in obsolete:
        dataset.remove(f'{FINDINGS}/{name}')
    outcomes.prune(dataset)
    return unfinished
