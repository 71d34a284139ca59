#!/usr/bin/env python3
"""Scans all captures by one process, by two, and from S3 on a Dask cluster: the rows must be the same, although one of
the cluster's workers cannot read any and another is killed. Then the scheduler is killed.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import collections
import contextlib
import json
import logging
import os
import signal
import subprocess
import sys
import tempfile
import threading
import time

import scanning
import kafkatest

import fsspec
from moto.server import ThreadedMotoServer

SECONDS = 30

# A tshark that never ends, and says who has started it; and one that fails.
HANGING = """#!/bin/sh
echo $PPID > "$SAYS_IN/new" && mv "$SAYS_IN/new" "$SAYS_IN/worker"
exec sleep 600
"""
FAILING = """#!/bin/sh
touch "$SAYS_IN/failed"
exit 1
"""


def wait_for(path):
    end = time.monotonic() + SECONDS
    while not os.path.exists(path):
        if time.monotonic() > end:
            sys.exit('%s does not appear' % path)
        time.sleep(0.05)


class Cluster:
    """Programs that are ended with it."""

    def __init__(self, folder, stack):
        self.folder = folder
        self.stack = stack
        self.scheduler = self.start('scheduler', '--port', '0', '--host', '127.0.0.1', '--scheduler-file', self.file())
        wait_for(self.file())

    def file(self):
        return os.path.join(self.folder, 'scheduler.json')

    def address(self):
        with open(self.file(), encoding='utf-8') as file:
            return json.load(file)['address']

    def start(self, *words, environment=None):
        process = subprocess.Popen([sys.executable, '-m', 'dask', *words, '--no-dashboard'], cwd=self.folder,
                                   env=dict(os.environ, **(environment or {})), stdout=subprocess.DEVNULL,
                                   stderr=subprocess.DEVNULL)
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        return process

    def worker(self, tshark):
        return self.start('worker', '--scheduler-file', self.file(), '--nthreads', '1', '--no-nanny',
                          '--host', '127.0.0.1',
                          environment={'KAFKASHARK_SCAN_TSHARK': tshark, 'SAYS_IN': self.folder})


def counted(folder):
    """The rows, whatever the names of the files."""
    return collections.Counter(scanning.comparable(row) for row in scanning.rows(folder, '* ' + scanning.WITHOUT_FILES))


def ports():
    """The options -d of all captures: none contradicts another."""
    words = [word for name in kafkatest.captures() for word in kafkatest.options(name)]
    return [word for option in sorted({pair for pair in zip(words, words[1:]) if pair[0] == '-d'}) for word in option]


def serve_captures(stack):
    """An S3 server with the captures; returns their URL."""
    logging.getLogger('werkzeug').setLevel(logging.ERROR)
    server = ThreadedMotoServer('127.0.0.1', 0, verbose=False)
    server.start()
    stack.callback(server.stop)
    os.environ.update(AWS_ACCESS_KEY_ID='name', AWS_SECRET_ACCESS_KEY='secret', AWS_DEFAULT_REGION='us-east-1',
                      AWS_EC2_METADATA_DISABLED='true',
                      AWS_ENDPOINT_URL='http://127.0.0.1:%d' % server.get_host_and_port()[1])
    storage = fsspec.filesystem('s3')
    storage.mkdir('broker-1')
    for path in kafkatest.captures().values():
        storage.put_file(path, 'broker-1/' + os.path.basename(path))
    return 's3://broker-1'


def main():
    report = kafkatest.Report()
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        os.chmod(folder, 0o755)
        one, two, there, lost = (os.path.join(folder, name) for name in ('one', 'two', 'there', 'lost'))
        hanging = scanning.program(folder, 'hanging', HANGING)
        failing = scanning.program(folder, 'failing', FAILING)
        url = serve_captures(stack)
        options = '--', *ports()
        scanning.scan(*kafkatest.captures().values(), '-j', '1', '-o', one, *options)
        scanning.scan(*kafkatest.captures().values(), '-j', '2', '-o', two, *options)
        wanted = counted(one)
        report.check(sum(wanted.values()) > 4000, 'only %d rows' % sum(wanted.values()))
        report.check(counted(two) == wanted, 'two processes have other rows: %s' % (counted(two) - wanted))

        cluster = Cluster(folder, stack)
        cluster.worker(kafkatest.TSHARK)
        cluster.worker(failing)
        cluster.worker(hanging)

        def kill_worker():
            wait_for(os.path.join(folder, 'worker'))
            with open(os.path.join(folder, 'worker'), encoding='utf-8') as file:
                os.kill(int(file.read()), signal.SIGKILL)

        killer = threading.Thread(target=kill_worker)
        killer.start()
        complaints = scanning.scan(url, '-o', there, '--scheduler', cluster.address(), *options)
        killer.join()
        report.check(os.path.exists(os.path.join(folder, 'failed')), 'no worker has failed')
        report.check(not complaints, 'complaints: %s' % complaints)
        report.check(counted(there) == wanted, 'the cluster has other rows: %s' % (counted(there) - wanted))

        fsspec.filesystem('s3').put(there, 'broker-1/dataset', recursive=True)
        made = subprocess.run([scanning.REPORT, url + '/dataset', '-o', os.path.join(folder, 'report.html')],
                              capture_output=True, text=True, check=False)
        report.check(f'({wanted.total():,} exchanges)' in made.stderr, 'a report from S3: %s' % made.stderr)

        os.remove(os.path.join(folder, 'worker'))
        cluster.worker(hanging)
        killer = threading.Thread(target=lambda: (wait_for(os.path.join(folder, 'worker')), cluster.scheduler.kill()))
        killer.start()
        complaints = scanning.scan(url, '-o', lost, '--scheduler', cluster.address(), code=1)
        killer.join()
        report.check('scheduler' in complaints and 'is gone' in complaints, 'the scheduler is gone: %s' % complaints)
        complaints = scanning.scan(url, '-o', lost, '--scheduler', cluster.address(), code=1)
        report.check('no Dask scheduler answers' in complaints, 'no scheduler: %s' % complaints)
    report.end()


if __name__ == '__main__':
    main()
