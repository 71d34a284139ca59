#!/usr/bin/env python3
"""Checks that a display filter finds a field wherever the tree shows it.

Without a visible tree, only the parts of a message that hold something referred to are shown: here each field is
referred to alone.

    filters.py              some captures
    filters.py --all        all

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import os
import shutil
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest

CAPTURES = ['java44-admin', 'java44-consume-classic', 'java44-sasl-plain-scram', 'java44-txn', 'kafka07-made',
            'old-1.1.1-mixed-formats', 'java44-remote-log-metadata', 'cases/37-wrong-clients', 'values/registry']
WIRESHARKS = '_ws.expert', '_ws.malformed'      # fields of its own that come with expert infos


def captures():
    """Name -> path, also of those that are in folders."""
    found = {name: os.path.join(kafkatest.ROOT, 'pcaps', name + '.pcap') for name in CAPTURES}
    if sys.argv[1:] == ['--all']:
        found.update(kafkatest.captures())
    return {name: path for name, path in found.items() if not kafkatest.options(name)}


def fields_of(path):
    """Field -> the frames that have it in a visible tree."""
    shown = collections.defaultdict(set)
    for number, packet in enumerate(kafkatest.packets(path), 1):
        for layer in packet.layers:
            for item in layer.walk():
                if item.name in WIRESHARKS or item.name.startswith('kafka.'):
                    shown[item.name].add(number)
    return shown


def main():
    report = kafkatest.Report()
    # From 4.4 on, Wireshark tells which fields -T fields asks for, so that other trees lack the hidden names of a field.
    has_all_names = ' 4.0.' in kafkatest.tshark('--version').split('\n')[0]
    if not shutil.which('sharkd'):
        kafkatest.skip('sharkd is not installed')
    for name, path in captures().items():
        with kafkatest.Sharkd() as sharkd:
            sharkd.ask('load', file=path)
            for field, frames in sorted(fields_of(path).items()):
                found = {frame['num'] for frame in sharkd.ask('frames', filter=field)}
                report.check(found == frames if has_all_names else found >= frames, '%s: %s is in frames %s, and found in %s' % (
                    name, field, sorted(frames - found)[:9], sorted(found - frames)[:9]))
    report.end()


if __name__ == '__main__':
    main()
