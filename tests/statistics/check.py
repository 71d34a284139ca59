#!/usr/bin/env python3
"""Compares each number of `tshark -z kafka,tree` and `-z kafka,srt` with what the trees of the packets say.

    check.py [CAPTURE]...       names as in pcaps/; all if not told otherwise

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import expected
import kafkatest
from printed import counts_in, times_in


def error_names():
    with open(os.path.join(kafkatest.ROOT, 'schemas', 'names.json'), encoding='utf-8') as file:
        return {int(code): name for code, name in json.load(file)['enums']['error'].items()}


def summary(times):
    """The same of a list of times in nanoseconds, rounded as Wireshark does."""
    total = sum(times)
    return len(times), *((number + 500) // 1000 for number in (min(times), max(times), total // len(times), total))


def expected_times(statistics):
    rows = {('No response to', path[1]): (count, 0, 0, 0, 0) for path, count in statistics.tree.items()
            if path[0] == 'Requests without a response' and len(path) == 2}
    for api in {api for api, _ in statistics.times}:
        versions = {version: times for (name, version), times in statistics.times.items() if name == api}
        rows['API', api] = summary(sum(versions.values(), []))
        rows.update({(api, 'v%d' % version): summary(times) for version, times in versions.items()})
    return rows


def compare(report, where, found, wanted):
    for key in sorted(set(found) | set(wanted), key=str):
        report.check(found.get(key) == wanted.get(key), '%s: %s is %s, but the packets have %s' % (
            where, ' > '.join(key), found.get(key), wanted.get(key)))


def main():
    report = kafkatest.Report()
    names = error_names()
    for name, path in kafkatest.captures().items():
        if name.startswith('kafka07') or (sys.argv[1:] and name not in sys.argv[1:]):
            continue                                    # statistics are about today's protocol
        options = kafkatest.options(name)
        statistics = expected.Statistics(names)
        statistics.add_packets(kafkatest.packets(path, *options, '-Y', expected.ALL))
        wanted = {path: count for path, count in statistics.tree.items() if count}
        text = kafkatest.tshark('-2', '-q', '-r', path, *options, '-z', 'kafka,tree', '-z', 'kafka,srt')
        topics = {path[2] for path in counts_in(text, with_zeros=True) if path[0] == 'Topics' and len(path) == 3}
        if topics:                                      # also those whose consumers got no records
            wanted['Topics',] = len(topics)
        compare(report, name, counts_in(text), wanted)
        compare(report, name, times_in(text), expected_times(statistics))
    report.end()


if __name__ == '__main__':
    main()
