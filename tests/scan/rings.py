#!/usr/bin/env python3
"""Splits captures into some 20 files, as a ring buffer has them: the rows must be those of the whole capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import glob
import os
import re
import resource
import shutil
import subprocess
import sys
import tempfile

import scanning
import busy
import kafkatest

# Long polls, several messages in a segment, messages of many segments, topics by ID, segments that TCP sends again,
# SASL, and Kafka 0.7, which has no rows.
CAPTURES = ('java44-trouble', 'java44-internal-topics', 'java44-sasl-plain-scram', 'kafka07-samsa-0.3.11')
FILES = 20
# These depend on earlier exchanges, which may be in another file. Other columns determine the sum of the last two.
PER_FILE = 'topic_lag', 'rebalance', 'queue_ms', 'broker_ms', 'retransmit_ms'


def count_frames(capture):
    listing = subprocess.run(['capinfos', '-T', '-r', '-M', '-c', capture], capture_output=True, text=True, check=True)
    return int(listing.stdout.rstrip().rpartition('\t')[2])


def split(capture, folder):
    """Writes the files and returns the number of frames in each but the last."""
    each = -(-count_frames(capture) // FILES)
    os.mkdir(folder)
    subprocess.run(['editcap', '-c', str(each), capture, os.path.join(folder, 'ring.pcap')], check=True)
    return each


def in_whole(row, each):
    """A row as it is in the whole capture: with its frames' numbers there. The numbers of TCP streams differ."""
    row = dict(row, stream=None, **dict.fromkeys(PER_FILE))
    for side in 'request', 'response':
        file = row.pop('%s_file' % side)
        number = re.search(r'_(\d{5})_\d{14}\.pcap$', file or '')
        if number:
            row['%s_frame' % side] += int(number[1]) * each
    return scanning.comparable(row)


def compare(report, name, capture, folder, options=(), prepare=None):
    """Returns the folders of the files and of their rows. `prepare` is called with the former before they are read."""
    parts, whole, joined = (os.path.join(folder, name + end) for end in ('', '.whole', '.joined'))
    each = split(capture, parts)
    report.check(len(os.listdir(parts)) > FILES - 5, '%s: %d files' % (name, len(os.listdir(parts))))
    if prepare:
        prepare(parts)
    scanning.scan(capture, '-o', whole, '--', *options)
    scanning.scan(parts, '-o', joined, '--', *options)
    wanted = collections.Counter(in_whole(row, 0) for row in scanning.rows(whole))
    found = collections.Counter(in_whole(row, each) for row in scanning.rows(joined))
    for row in wanted - found:
        report.check(False, '%s lacks %s' % (name, [value for value in row if value[1] is not None]))
    for row in found - wanted:
        report.check(False, '%s has too much: %s' % (name, [value for value in row if value[1] is not None]))
    report.check(name.startswith('kafka07') == (not wanted), '%s: %d rows' % (name, sum(wanted.values())))
    return parts, joined


def end_summer_time(folder):
    """The clock goes back an hour while the files are written, which have the local time in their names."""
    for number, name in enumerate(sorted(os.listdir(folder))):
        hour = '03' if number < FILES // 2 else '02'
        os.rename(os.path.join(folder, name), os.path.join(folder, re.sub(r'\d\d(\d{4}\.pcap)$', hour + r'\1', name)))


def hide(folder):
    """Gives the files names that begin with _"""
    for name in os.listdir(folder):
        os.rename(os.path.join(folder, name), os.path.join(folder, '_' + name))


def check_upgrade(report, parts, joined):
    """Earlier versions had such names in the dataset, too, and have joined nothing."""
    rows = scanning.rows(joined)
    for path in glob.glob(joined + '/**', recursive=True):
        folder, name = os.path.split(path)
        if name.startswith('x_'):
            os.rename(path, os.path.join(folder, name[1:]))
        elif name.startswith('joined-'):
            os.remove(path)
    before = {os.stat(path).st_ino for path in glob.glob(joined + '/_*.parquet')}
    scanning.scan(parts, '-o', joined)
    report.check(sorted(map(repr, scanning.rows(joined))) == sorted(map(repr, rows)), 'upgrade: other rows')
    after = {os.stat(path).st_ino for path in glob.glob(joined + '/*.parquet')}
    report.check(before and before < after, 'upgrade: what was done is done again')


def check_tls(report, folder):
    """A file whose TLS secrets are in front of all else."""
    name = 'franz-go-tls13'
    ring, output = (os.path.join(folder, part) for part in ('tls_00001_20261130120000.pcapng', 'tls'))
    shutil.copy(kafkatest.captures()[name], ring)
    scanning.scan(ring, '-o', output, '--', *kafkatest.options(name))
    count = len(scanning.rows(output))
    report.check(count == 78, 'TLS: %d rows' % count)       # as many requests as responses in golden/franz-go-tls13.txt


def check_many(report, folder):
    """More files than a process may open at a time."""
    sys.path.insert(0, os.path.join(kafkatest.ROOT, 'python'))
    from kafkashark_scan import tshark
    demo, target = kafkatest.captures()['demo'], os.path.join(folder, 'many.pcapng')
    resource.setrlimit(resource.RLIMIT_NOFILE, (1024, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    tshark.append([demo] * 1500, target)
    report.check(count_frames(target) == 1500 * count_frames(demo), 'many files: frames are missing')


def check_streams(report, rows):
    """The numbers of TCP streams are those in the file of the request."""
    streams = {}
    across = [row for row in rows if row['request_file'] != row['response_file']]
    for row in across:
        file = row['request_file']
        if file not in streams:
            streams[file] = kafkatest.tshark('-r', file, '-T', 'fields', '-e', 'tcp.stream').split('\n')
        number = streams[file][row['request_frame'] - 1]
        report.check(str(row['stream']) == number, 'stream %d, not %s, in %s' % (row['stream'], number, file))
    report.check(len(across) > FILES, 'only %d responses are in another file' % len(across))


def main():
    report = kafkatest.Report()
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        for name in CAPTURES:
            compare(report, name, kafkatest.captures()[name], folder, kafkatest.options(name))
        # Nobody tells that this is Kafka, and most files do not have the beginning of any connection.
        capture = kafkatest.captures()['java44-replica-fetch']
        parts, joined = compare(report, 'another port', capture, folder, prepare=hide)
        check_upgrade(report, parts, joined)
        check_tls(report, folder)
        check_many(report, folder)
        capture = os.path.join(folder, 'busy.pcap')
        busy.write(capture)
        parts, joined = compare(report, 'busy', capture, folder, prepare=end_summer_time)
        check_streams(report, scanning.rows(joined))
        before = sorted(map(repr, scanning.rows(joined)))
        scanning.scan(parts, '-o', joined, '--', '-d', 'tcp.port==9092,data')
        report.check(sorted(map(repr, scanning.rows(joined))) == before, 'options that read nothing have cost rows')
    report.end()


if __name__ == '__main__':
    main()
