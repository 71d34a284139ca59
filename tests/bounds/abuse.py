#!/usr/bin/env python3
"""Small captures that made the plugin slow, greedy or forgetful once, and what must come of each.

    abuse.py [WORD]...          only kinds that have a WORD in their name

Each stands for a kind of trouble: other sizes, other messages and other fields must be as harmless. What they are is in
messages.py, connections.py, clusters.py and schemas.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import os
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import clusters
import connections
import kafkatest
import messages
import schemas

CONTROL = '\x1b\x07\r'          # what a terminal obeys


def check_counts(report, kind, path):
    """Is all of it found that the capture has?"""
    names = list(kind.counts)
    rows = kafkatest.fields(path, [name.partition('=')[0] for name in names], *kind.arguments)
    for i, name in enumerate(names):
        found = sum(name.partition('=')[2] in value for row in rows for value in row[i])
        report.check(found == kind.counts[name], '%s: %d of %s, not %d: %s' % (
            kind.name, found, name, kind.counts[name], kind.sentence))


def main():
    report = kafkatest.Report()
    kafkatest.require_plugin()
    with tempfile.TemporaryDirectory() as folder:
        for kind in messages.KINDS + connections.KINDS + clusters.KINDS + schemas.KINDS:
            if sys.argv[1:] and not any(word in kind.name for word in sys.argv[1:]):
                continue
            path = os.path.join(folder, kind.name + '.pcap')
            kind.capture().write(path)
            smaller = kind.part and os.path.join(folder, 'smaller.pcap')
            if smaller:
                kind.capture(kind.part).write(smaller)
            faults, _ = kind.limits.faults(path, kind.view, kind.arguments, smaller)
            report.check(not faults, '%s: %s: %s' % (kind.name, ', '.join(faults), kind.sentence))
            if kind.counts:
                check_counts(report, kind, path)
            if kind.is_printed:
                printed = kafkatest.tshark('-r', path)
                report.check(not any(character in printed for character in CONTROL), '%s: %r: %s' % (
                    kind.name, printed[-200:], kind.sentence))
            os.remove(path)
    report.end()


if __name__ == '__main__':
    main()
