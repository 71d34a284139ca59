"""Seeded sequences of scans, between which files grow, are overwritten or derived, and keys change or tshark dies.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import gzip
import os
import random
from collections import Counter
from pathlib import Path

import pytest

import busy
import commands
import dying
import kafkatest
import pcapfiles
import scanning

DAY = 86400
TLS = Path(kafkatest.ROOT, 'pcaps/tls/java44-key-logs.pcap')
KEYS = TLS.with_name('broker.keys').read_text().splitlines(keepends=True)
NAMES = 'kafka.pcap', 'incident.pcap', 'ticket.pcap'
DERIVED = 'all.pcap', 'extract.pcap', 'piece.pcap'
RING_FILES = 3
STEPS = 30


def messages(dataset):
    """Count the rows of each message. All days have the same ports and correlation IDs."""
    found = Counter()
    for row in pcapfiles.table(dataset) if list(dataset.glob('*.parquet')) else ():
        for side in 'request', 'response':
            if row[f'{side}_frame']:
                ports = frozenset([row['client_port'], row['server_port']])
                found[row[f'{side}_time'] // (DAY * 10**9), ports, row['correlation_id'], side] += 1
    return found


def complete(dataset):
    found = pcapfiles.table(dataset) if list(dataset.glob('*.parquet')) else ()
    return {
        (row['request_time'], row['response_time'], row['client_port'], row['correlation_id'], row['records'])
        for row in found
        if not row['unpaired'] and not row['incomplete']
    }


class Operator:
    """Changes a folder of captures. Each file has the first packets of the traffic of one day."""

    def __init__(self, folder, chance):
        self.folder = folder / 'captures'
        self.folder.mkdir()
        self.keys = folder / 'keys.log'
        self.keys.write_text(''.join(KEYS))
        self.chance = chance
        busy.write(folder / 'busy.pcap', connections=3, count=8)
        self.samples = (folder / 'busy.pcap').read_bytes(), TLS.read_bytes()
        self.days = 0
        self.writes = 0
        self.traffic = {}  # for each name, all that the file will have when it is complete
        self.all_days = []  # the whole traffic of each
        self.ring = []  # the files that tcpdump has yet to write
        self.rotations = 0

    def write(self, name, content):
        self.writes += 1
        (self.folder / name).write_bytes(content)
        os.utime(self.folder / name, (self.writes, self.writes))

    def next_day(self):
        self.days += 1
        self.all_days.append(pcapfiles.later(self.chance.choice(self.samples), self.days * DAY))
        return self.all_days[-1]

    def overwrite(self):
        name = self.chance.choice(NAMES)
        self.traffic[name] = self.next_day()
        self.write(name, self.traffic[name][: self.chance.randrange(24, len(self.traffic[name]))])

    def grow(self):
        for name, content in self.traffic.items():
            self.write(name, content[: self.chance.randint((self.folder / name).stat().st_size, len(content) * 3 // 2)])

    def empty(self):
        self.write(self.chance.choice(list(self.traffic)), b'')

    def copy(self):
        source, target = self.chance.choice(list(self.traffic)), self.chance.choice(NAMES)
        self.traffic[target] = self.traffic[source]
        self.write(target, (self.folder / source).read_bytes())

    def compress(self):
        name = self.chance.choice(list(self.traffic))
        if content := (self.folder / name).read_bytes():
            self.write(f'{name}.gz', gzip.compress(content))

    def rotate(self):
        if not self.ring:
            (self.folder.parent / 'day.pcap').write_bytes(self.next_day())
            self.ring = pcapfiles.split(self.folder.parent / 'day.pcap', 4)
        for _ in range(2):
            self.write(f'b.pcap{self.rotations % RING_FILES}', self.ring.pop(0))
            self.rotations += 1

    def piece(self):
        """Return a part of a recent day. It overlaps the files and the ring buffer that have this day."""
        start = self.chance.choice([0, self.chance.uniform(0, 0.7)])
        end = self.chance.choice([1, self.chance.uniform(start + 0.2, 1)])
        return pcapfiles.cut(self.chance.choice(self.all_days[-2:]), start, end)

    def overlap(self):
        self.write(self.chance.choice(DERIVED), self.piece())

    def merge(self):
        self.write(self.chance.choice(DERIVED), pcapfiles.merged(*self.all_days[-2:]))

    def filter(self):
        content = self.piece()
        left_out = pcapfiles.ports_of(self.chance.choice(pcapfiles.parse(content)[1]))
        extract = pcapfiles.filtered(content, lambda packet: pcapfiles.ports_of(packet) != left_out)
        self.write(self.chance.choice(DERIVED), extract)

    def truncate(self):
        self.write(self.chance.choice(DERIVED), pcapfiles.truncated(self.piece(), 600))

    def trim(self):
        name = self.chance.choice(list(self.traffic))
        self.traffic[name] = pcapfiles.cut(self.traffic[name], self.chance.uniform(0.1, 0.5), 1)
        self.write(name, self.traffic[name])

    def change_keys(self):
        self.keys.write_text(''.join(self.chance.choice([KEYS[:1], KEYS[1:], KEYS])))

    def act(self):
        actions = self.overwrite, self.grow, self.empty, self.copy, self.compress, self.rotate, self.change_keys
        actions += self.overlap, self.merge, self.filter, self.truncate, self.trim
        weights = 3, 3, 1, 2, 1, 4, 2, 3, 1, 2, 1, 2
        action = self.chance.choices(actions, weights)[0] if self.traffic else self.overwrite
        action()
        return action.__name__

    def finish(self):
        self.keys.write_text(''.join(KEYS))
        for name, content in self.traffic.items():
            self.write(name, content)


@pytest.mark.parametrize('seed', [4, 6])
def test_no_row_is_lost_or_doubled(tmp_path, seed):
    chance = random.Random(seed)
    operator = Operator(tmp_path, chance)
    out = tmp_path / 'out'
    earlier_messages, earlier_complete = Counter(), set()
    history = []

    def check():
        nonlocal earlier_messages, earlier_complete
        found, whole = messages(out), complete(out)
        assert [key for key, count in found.items() if count > 1] == [], history
        assert earlier_messages.keys() - found.keys() == set(), history
        assert earlier_complete - whole == set(), history
        earlier_messages, earlier_complete = found, whole

    for step in range(STEPS):
        options = [f'-j{chance.randint(1, 2)}', *['--keys', operator.keys] * (chance.random() < 0.85)]
        runs = chance.sample(range(1, 7), chance.choice([0, 0, 1, 3]))
        environment = dying.environment(tmp_path / f'dying-{step}', 'r ', runs, chance.randrange(3000))
        history.append((operator.act(), options[0], len(options) > 1, runs))
        command = commands.KAFKASHARK, 'scan', '-q', operator.folder, '-o', out, *options
        done = commands.run(*command, variables=environment, status=None)
        assert done.returncode in (0, 3), (history, done.stderr)
        check()

    operator.finish()
    for dataset in out, tmp_path / 'fresh':
        scanning.scan(operator.folder, '--keys', operator.keys, '-o', dataset)
    check()
    assert complete(tmp_path / 'fresh') and complete(tmp_path / 'fresh') <= complete(out), history
