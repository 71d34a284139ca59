#!/usr/bin/env python3
"""Fuzzes for long on all cores, and keeps what it finds.

    campaign.py FUZZ FOLDER [--seconds N] [--jobs N]

Each job takes one seed after another. What goes wrong is kept in FOLDER with its report, under the name of the place in
the code, without the messages that it does not need, and once: what went wrong there again is only counted. Exit code 1
if anything did.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import argparse
import collections
import concurrent.futures
import itertools
import os
import re
import subprocess
import sys
import tempfile
import threading
import time

HERE = os.path.dirname(os.path.realpath(__file__))
ROUND = 900             # seconds with one seed
PLACE = re.compile(r'#\d+ 0x[0-9a-f]+ in (\w+) (?:\S*/)?(?:plugin|diagnosis|generated|log)/\S*?([\w.]+):(\d+)')
INPUT = re.compile(r'fuzz: (.*)\nfuzz: input (\d+) of seed')
COUNT = re.compile(r'fuzz: (\d+) inputs')


class Campaign:
    def __init__(self, program, corpus, folder, end):
        self.program, self.corpus, self.folder, self.end = program, corpus, folder, end
        self.seeds, self.lock = itertools.count(int(time.time())), threading.Lock()
        self.inputs, self.found = 0, collections.Counter()

    def job(self, _):
        """Takes seeds until the time is over."""
        seed, first = next(self.seeds), 0
        while time.time() < self.end:
            capture = os.path.join(self.folder, 'seed-%d.pcap' % seed)
            run = self.run(seed, first, capture, '--seconds', max(1, min(ROUND, int(self.end - time.time()))))
            bad = INPUT.search(run.stderr)
            done = COUNT.search(run.stdout)
            with self.lock:
                self.inputs += int(done[1]) if done else int(bad[2]) - first + 1 if bad else 0
            if run.returncode == 0:
                seed, first = next(self.seeds), 0
            elif bad:
                self.keep(capture, run.stderr, bad[1], seed, int(bad[2]))
                first = int(bad[2]) + 1
            else:
                sys.exit('%s exits with %d: %s' % (self.program, run.returncode, run.stderr))

    def run(self, seed, first, capture, *options):
        return subprocess.run([self.program, self.corpus, '--seed', str(seed), '--first', str(first), '--bound', '20',
                               '--memory', '4096', '--out', capture, *map(str, options)], capture_output=True, text=True,
                              errors='replace')

    def keep(self, capture, report, words, seed, number):
        place = PLACE.search(report)
        name = '-'.join(place.groups()) if place else re.sub(r'\W+', '-', words)
        target = os.path.join(self.folder, name)
        with self.lock:
            self.found[name] += 1
            is_new = self.found[name] == 1
        if not is_new:
            os.remove(capture)
            return
        os.replace(capture, target + '.pcap')
        with open(target + '.txt', 'w', encoding='utf-8') as file:
            file.write(report)
        self.run(seed, number, target + '.pcap', '--count', 1)       # now without messages that are not needed
        print('found: %s.pcap, %s' % (target, words), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    parser.add_argument('program', metavar='FUZZ')
    parser.add_argument('folder', metavar='FOLDER')
    parser.add_argument('--seconds', type=int, default=3600)
    parser.add_argument('--jobs', type=int, default=os.cpu_count())
    a = parser.parse_args()
    os.makedirs(a.folder, exist_ok=True)
    begin = os.times()
    with tempfile.TemporaryDirectory() as work:
        corpus = os.path.join(work, 'corpus')
        kind = ['--logs'] if a.program.endswith('-logs') else []
        subprocess.run([sys.executable, os.path.join(HERE, 'corpus.py'), *kind, corpus], check=True)
        campaign = Campaign(a.program, corpus, a.folder, time.time() + a.seconds)
        with concurrent.futures.ThreadPoolExecutor(a.jobs) as jobs:
            list(jobs.map(campaign.job, range(a.jobs)))
    hours = (os.times().children_user + os.times().children_system - begin.children_user - begin.children_system) / 3600
    print('%d inputs in %.2f CPU hours; %d places where something went wrong' % (
        campaign.inputs, hours, len(campaign.found)))
    sys.exit(1 if campaign.found else 0)


if __name__ == '__main__':
    main()
