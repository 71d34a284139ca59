"""Diagnoses each ring buffer as one capture, and decrypts TLS across its files.

A cause may need evidence from any earlier file, and TLS needs every byte since the handshake. So the files that still
exist are read a second time, in windows (windows.py). Without a limit, a window has all files of a capture process.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import itertools
import math
import sys
from collections.abc import Iterator
from typing import Any

from . import captures, findings, options, outcomes, parts, rings, tls_rows, windows
from .captures import Capture
from .dissection import Json
from .joining import MAX_WAIT_NS
from .output import FINDINGS, Dataset
from .parts import Part
from .ring_findings import RingFindings, name_of
from .windows import Window

WATCH_WINDOW = 250_000_000  # bytes; --watch reads this much again for each new file
MIN_FILE_SIZE = 1_000_000  # what a smaller file counts for, since each has to be opened


def runs(sequence: list[Part], job: Json) -> Iterator[list[tuple[Part, Capture]]]:
    """Split a sequence where a file is gone, and where the capture was stopped for a long time."""
    run: list[tuple[Part, Capture]] = []
    for part in sequence:
        capture = captures.unchanged(part.source, job['urls'])
        if run and (not capture or 0 < run[-1][0].end < part.begin - MAX_WAIT_NS):
            yield run
            run = []
        if capture:
            run.append((part, capture))
    yield run


def reach(sizes: list[int], limit: float) -> int:
    """Return how many files fit into the limit, but at least one."""
    totals = itertools.accumulate(max(size, MIN_FILE_SIZE) for size in sizes)
    return max(sum(1 for _ in itertools.takewhile(lambda total: total <= limit, totals)), 1)


def ranges(sizes: list[int], pending: list[bool], limit: float) -> Iterator[range]:
    """Cover the pending files. Each range has up to `limit` bytes from the first of them, and as much before it."""
    end = 0
    for index in range(len(sizes)):
        if pending[index] and index >= end:
            end = index + reach(sizes[index:], limit)
            yield range(max(index - reach(sizes[:index][::-1], limit), 0), end)


def plan(ring: RingFindings, job: Json) -> list[Window]:
    found, limit = [], job['window'] or math.inf
    for sequence in parts.sequences(ring.members.values()):
        sizes = [part.source['size'] for part in sequence]
        for indexes in ranges(sizes, list(map(ring.is_pending, sequence)), limit):
            for run in runs(sequence[indexes.start : indexes.stop], job):
                if len(run) > 1 and any(ring.is_pending(part) for part, _ in run):
                    decoding = options.restored(run[-1][0].source['options'], job['options'])
                    found.append(Window(tuple(one.id for one, _ in run), tuple(one for _, one in run), tuple(decoding)))
                    ring.is_whole = len(run) == len(sequence) and (ring.is_whole or len(found) == 1)
    return found


def warn(window: Window, text: str) -> None:
    print(f'{window.files[0].path} and {len(window.files) - 1} more: warning: {text}', file=sys.stderr)


def read_all(planned: list[Window], runner: Any, job: Json) -> dict[Window, list[tuple[Window, Json]]]:
    """Return the results of each window. One that lacks memory is read in halves; one that fails has no result."""
    with contextlib.closing(runner.run(planned, job, windows.read)) as running:
        results = dict(running)
    found: dict[Window, list[tuple[Window, Json]]] = {}
    for window in planned:
        result = results[window]
        if 'fatal' in result:
            raise captures.Unusable(result['error'])
        halves = [half for half in window.halves() if half.ids[1:]] if 'memory' in result else []
        if halves:
            warn(window, f'{result["error"]}; each half is diagnosed on its own')
            found[window] = [pair for pairs in read_all(halves, runner, job).values() for pair in pairs]
        elif 'error' in result:
            warn(window, f'{result["error"]}; each file is diagnosed on its own')
        else:
            found[window] = [(window, result)]
    return found


def apply(dataset: Dataset, ring: RingFindings, window: Window, result: Json) -> None:
    ring.add(window, result['findings'])
    outcomes.write_window(dataset, ring.pattern, [ring.members[id].source for id in window.ids], result['outcomes'])
    if not result['staged']:
        return
    # Plaintext that continues in another file is complete already, with the rows that were joined.
    candidates = tls_rows.connections_in(dataset, result['staged'].values())
    candidates -= tls_rows.connections_in(dataset, [rings.joined_file(ring.pattern)])
    paths = {part.path for part in ring.members.values()}
    for part in (ring.members[id] for id in window.ids):
        tls_rows.replace(dataset, part.name, result['staged'][part.path], candidates, paths)
        dataset.remove(result['staged'][part.path])


def judge_all(dataset: Dataset, members: dict[str, list[Part]], runner: Any, job: Json) -> None:
    """Read the windows that have new or changed files. One that fails is tried again by the next scan."""
    all_rings = [RingFindings(dataset, pattern, found) for pattern, found in members.items() if found[1:]]
    planned = [(ring, plan(ring, job)) for ring in all_rings]
    results = read_all([window for _, found in planned for window in found], runner, job)
    for ring, found in planned:
        failed = {id for window in found if window not in results for id in window.ids}
        for whole in found:
            for window, result in results.get(whole, []):
                ring.is_whole &= window == whole
                apply(dataset, ring, window, result)
        for id in ring.members.keys() - failed:
            ring.consider(ring.members[id])
        ring.write()
    for name in findings.ring_origins(dataset).keys() - {name_of(ring.pattern) for ring in all_rings}:
        dataset.remove(f'{FINDINGS}/{name}')
    outcomes.prune(dataset)
