#!/usr/bin/env python3
"""Checks that files of a log directory cost kafkashark-log no more time than their bytes are worth.

    cost.py KAFKASHARK-LOG

SPDX-License-Identifier: GPL-2.0-or-later
"""
import math
import os
import resource
import struct
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkarecords
import kafkatest

TIMES = 2                       # the CPU time of ordinary_segment()
GIB = 1 << 30
TRANSACTIONAL = 16


def batch(offset, length=49, producer=1):
    """A batch of one record, which is missing. `length` is that of all behind itself."""
    return struct.pack('>qiibIhiqqqhii', offset, length, 0, 2, 0, TRANSACTIONAL, 0, 0, 0, producer, 0, 0, 1)


def write(folder, parts, offset=0, length=0):
    """A segment with `parts`: (position, bytes). What is between them, and behind them up to `length`, is a hole."""
    with open(os.path.join(folder, '%020d.log' % offset), 'wb') as file:
        for position, octets in parts:
            file.seek(position)
            file.write(octets)
        file.truncate(max(length, file.tell()))


def many_segments(folder):
    for offset in range(3000):
        write(folder, [(0, batch(offset))], offset)


def producers_with_one_hash(folder):
    """Two kinds of them, for old and new versions of g_int64_hash()."""
    write(folder, [(0, b''.join(batch(i, producer=i << 32 | i * (i & 1)) for i in range(40000)))])


def large_batches_in_hole(folder):
    """Headers, each of which says that a GiB follows."""
    write(folder, [(0, b''.join(batch(i, GIB) for i in range(50)))], length=256 * GIB)


def torn_batches_in_hole(folder):
    """The same, but with as much between them, and some bytes of something else."""
    write(folder, [(i * (GIB + 100), batch(2 * i, GIB)) for i in range(200)], length=256 * GIB)


def many_indexes(folder):
    """Those of tiered segments, as a broker keeps them, and some without an offset in their names."""
    for offset in range(3000):
        for name in '%d_%022d.index' % (offset, offset), '%d.index' % offset:
            with open(os.path.join(folder, name), 'wb') as file:
                file.write(struct.pack('>iiii', 1, 100, 2, 200))


def sparse_partitions(folder):
    """Two with a hole behind each batch. With --sort, packets come from one and the other in turn."""
    for partition in range(2):
        other = os.path.join(os.path.dirname(folder), 'holes-%d' % partition)
        os.mkdir(other)
        write(other, [(i * 8192, kafkarecords.batch([kafkarecords.record(0, None, b'')], base_offset=i,
                                                    max_timestamp=2 * i + partition)) for i in range(3000)])


def ordinary_segment(folder):
    write(folder, [(0, b''.join(batch(i) for i in range(400000)))])


def seconds_for(make, report, limit=resource.RLIM_INFINITY):
    with tempfile.TemporaryDirectory() as work:
        folder = os.path.join(work, 'orders-0')
        os.mkdir(folder)
        make(folder)
        before = os.times()
        run = subprocess.run(
            [sys.argv[1], '--all', '--sort', '-o', os.path.join(work, 'out.pcapng'), work], capture_output=True,
            text=True, check=False, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (limit, limit)))
        after = os.times()
    report.check(run.returncode == 0, '%s: exit code %d: %s' % (make.__name__, run.returncode, run.stderr[:300]))
    return after.children_user + after.children_system - before.children_user - before.children_system


def main():
    report = kafkatest.Report()
    limit = math.ceil(TIMES * seconds_for(ordinary_segment, report))
    for make in (many_segments, producers_with_one_hash, large_batches_in_hole, torn_batches_in_hole, many_indexes,
                 sparse_partitions):
        print('%s: %.2f s, at most %d' % (make.__name__, seconds_for(make, report, limit), limit))
    report.end()


if __name__ == '__main__':
    main()
