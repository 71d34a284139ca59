"""Dissects one capture with the tshark preferences that suit it.

The first pass reads only headers, without TCP analysis, so its memory does not grow with the size of the records.
TLS cannot be decrypted past a late or repeated segment that way. tcp.reassemble_out_of_order repairs that, but stalls
a connection at a missing segment. So a second pass uses it, and replaces only the TLS connections that it improves.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import os
import tempfile
from collections import Counter
from collections.abc import Iterator
from typing import IO, Any

import pyarrow
import pyarrow.compute as compute

from kafkashark import key_logs
from kafkashark.merging import MergedCapture

from . import outcomes, rows, tshark
from .captures import Fatal

Json = dict[str, Any]

HEADERS_ONLY = ['-okafka.headers_only:TRUE', '-okafka.fast_path:TRUE', '-otcp.calculate_timestamps:FALSE']
STREAMING = ['-otcp.analyze_sequence_numbers:FALSE', '-otcp.reassemble_out_of_order:FALSE']
REORDERING = ['-otcp.analyze_sequence_numbers:TRUE', '-otcp.reassemble_out_of_order:TRUE']
STATISTICS = ['-zkafka,findings', '-zkafka,outcomes', '-zkafka,transport']
SPOOL_MEMORY = 1 << 20  # more compressed rows than this go to a temporary file
# A late handshake segment hides that a file has embedded TLS keys. Up to this size, a second pass is cheap to try.
SMALL_CAPTURE = 100_000_000
TRUNCATED = 'the file ends in the middle of a packet; all packets before that one were read'


class Pass:
    """The results of one run of tshark."""

    def __init__(self, path: str | MergedCapture, job: Json, preferences: list[str], spool: IO[bytes]) -> None:
        self.spool = spool
        self.complete: Counter[int] = Counter()  # complete exchanges by TCP stream
        self.warnings: list[str] = []
        objects: list[Json] = []
        try:
            with key_logs.converted([*HEADERS_ONLY, *preferences, *job['options'], *STATISTICS]) as options:
                self.store(tshark.exchanges(path, dict(job, options=options), objects=objects))
        except tshark.Truncated:
            self.warnings.append(TRUNCATED)
        except OSError as error:
            raise Fatal(f'{error.filename or tempfile.gettempdir()}: {error.strerror or error}') from error
        self.findings = [one for one in objects if 'type' not in one and 'cause' in one]
        self.cuts = [one for one in objects if one.get('type') == 'cut']
        self.reordered = [one['stream'] for one in objects if one.get('type') == 'reordered_tls']
        self.capture = next(one for one in objects if one.get('type') == 'capture')
        self.outcomes = outcomes.select(objects, self.capture)

    def store(self, tables: Iterator[pyarrow.Table]) -> None:
        options = pyarrow.ipc.IpcWriteOptions(compression='lz4', use_threads=False)
        with pyarrow.ipc.new_stream(self.spool, pyarrow.schema(rows.COLUMNS), options=options) as writer:
            for table in tables:
                writer.write_table(table)
                streams = table['stream'].filter(compute.invert(rows.is_partial(table)))
                self.complete.update({one['values']: one['counts'] for one in streams.value_counts().to_pylist()})

    def tables(self) -> Iterator[pyarrow.Table]:
        self.spool.seek(0)
        for batch in pyarrow.ipc.open_stream(self.spool, options=pyarrow.ipc.IpcReadOptions(use_threads=False)):
            yield pyarrow.Table.from_batches([batch])


class Dissection:
    """The rows and findings of a capture, each TCP stream from the pass that read it best."""

    def __init__(self, first: Pass, second: Pass) -> None:
        self.first, self.second = first, second
        self.repaired = [stream for stream in first.reordered if second.complete[stream] > first.complete[stream]]
        best = max(first, second, key=lambda one: one.complete.total())
        self.findings, self.outcomes = best.findings, best.outcomes
        self.capture, self.cuts, self.warnings = first.capture, first.cuts, first.warnings
        self.is_decrypted = first.capture['decrypted'] or second.capture['decrypted']

    def tables(self) -> Iterator[pyarrow.Table]:
        if not self.repaired:
            yield from self.first.tables()
            return
        is_repaired = compute.field('stream').isin(self.repaired)
        yield from (table.filter(~is_repaired) for table in self.first.tables())
        yield from (table.filter(is_repaired) for table in self.second.tables())


@contextlib.contextmanager
def dissect(path: str | MergedCapture, job: Json) -> Iterator[Dissection]:
    """Dissect a local capture. Raises Unusable if tshark cannot read it."""
    with tempfile.SpooledTemporaryFile(SPOOL_MEMORY) as spool, tempfile.SpooledTemporaryFile(SPOOL_MEMORY) as spare:
        first = second = Pass(path, job, STREAMING, spool)
        size = path.bytes_read if isinstance(path, MergedCapture) else os.path.getsize(path)
        if first.reordered and (job['keys'] or first.capture['decrypted'] or size < SMALL_CAPTURE):
            second = Pass(path, job, REORDERING, spare)
        yield Dissection(first, second)
