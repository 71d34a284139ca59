#!/usr/bin/env python3
"""Follows a ring buffer that dumpcap writes: all rows come, but for those of the file that is still open. A file that
can't be read is named, also by the exit code.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import contextlib
import os
import re
import signal
import subprocess
import tempfile
import time

import scanning
import kafkatest

CAPTURE = 'java44-txn'
EACH = 30                               # frames in a file
SECONDS = 40


def known(row):
    return row['request_time'], row['response_time'], row['correlation_id'], row['api'], row['response_bytes']


def main():
    report = kafkatest.Report()
    capture = kafkatest.captures()[CAPTURE]
    with tempfile.TemporaryDirectory() as folder:
        ring, output, whole = (os.path.join(folder, name) for name in ('ring', 'output', 'whole'))
        os.mkdir(ring)
        for number in 1, 2:                                 # the second one shows that the first is closed
            with open(os.path.join(ring, 'bad_%05d_20261130120000.pcapng' % number), 'wb') as file:
                file.write(b'no capture')
        scanning.scan(capture, '-o', whole)
        with subprocess.Popen([scanning.SCAN, '-q', '--watch', ring, '-o', output], stderr=subprocess.PIPE,
                              text=True) as watching:
            with open(capture, 'rb') as packets:
                subprocess.run(['dumpcap', '-q', '-i', '-', '-b', 'packets:%d' % EACH, '-w',
                                os.path.join(ring, 'ring.pcapng')], input=packets.read(), stderr=subprocess.DEVNULL,
                               check=True)
            files = [name for name in os.listdir(ring) if name.startswith('ring')]
            open_from = (len(files) - 1) * EACH
            wanted = {known(row) for row in scanning.rows(whole)
                      if max(row['request_frame'] or 0, row['response_frame'] or 0) <= open_from}
            end, found = time.monotonic() + SECONDS, set()
            while time.monotonic() < end and not wanted <= found:
                time.sleep(0.5)
                with contextlib.suppress(scanning.duckdb.Error):        # the scan may replace a file during the query
                    found = {known(row) for row in scanning.rows(output)}
            watching.send_signal(signal.SIGINT)
            complaints = watching.communicate()[1]
        report.check(len(files) > 3, '%d files' % len(files))
        report.check(wanted and wanted <= found, '%d of %d rows are missing' % (len(wanted - found), len(wanted)))
        lines = complaints.splitlines()
        report.check(watching.returncode == 3 and len(lines) == 2 and 'bad_00001' in lines[0] and
                     re.search(r' 1 of \d+ captures could not be read$', lines[1]),
                     'code %d: %s' % (watching.returncode, complaints))
    report.end()


if __name__ == '__main__':
    main()
