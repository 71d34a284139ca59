#!/usr/bin/env python3
"""Checks that the first pass learns all that later messages need, even if nobody looks at any message in it.

With `tshark -2` the first pass has neither a tree nor an Info column, as when Wireshark opens a file. With a filter that
refers to Kafka it has a tree. Both must say the same of each message. The connections of the captures come in reverse
order: then more of them need what another one tells.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import concurrent.futures
import os
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import captures
import kafkatest

HEADER = 24             # bytes of a pcap file's header, and of a packet's
PACKET_HEADER = 16
LOOKING = '-Y', 'kafka or frame'


# In this capture all names are told more than once, but in these connections only by a forwarded message.
FORWARDED = 'java44-quorum-admin-envelope', (9, 10)


def reversed_connections(path, chosen):
    """The bytes of a pcap file with its last connection first; only those with the `chosen` numbers, if any."""
    with open(path, 'rb') as file:
        octets = bytearray(file.read())
    connections = {}
    for segment in captures.segments(octets):
        ends = frozenset(zip(segment.addresses(), segment.ports()))
        connections.setdefault(ends, bytearray()).extend(octets[segment.start - PACKET_HEADER:segment.end])
    kept = [packets for number, packets in enumerate(connections.values()) if not chosen or number in chosen]
    return octets[:HEADER] + b''.join(reversed(kept))


def lines(path, options, folder, chosen=()):
    """What both ways say of each frame."""
    turned = os.path.join(folder, '%d-%s' % (len(chosen), os.path.basename(path)))
    with open(turned, 'wb') as file:
        file.write(reversed_connections(path, chosen))
    return [kafkatest.tshark('-2', '-r', turned, *options, *looking).split('\n') for looking in ((), LOOKING)]


def main():
    report = kafkatest.Report()
    paths = {name: path for name, path in kafkatest.captures().items() if path.endswith('.pcap')}
    with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        jobs = {name: pool.submit(lines, path, kafkatest.options(name), folder) for name, path in paths.items()}
        name, chosen = FORWARDED
        jobs[name + ', forwarded'] = pool.submit(lines, paths[name], kafkatest.options(name), folder, chosen)
        for name, job in jobs.items():
            blind, looking = job.result()
            differing = [pair for pair in zip(blind, looking) if pair[0] != pair[1]]
            report.check(len(blind) == len(looking) > 10 and not differing, '%s: %d lines differ, as\n%s\n%s' % (
                name, len(differing), *(differing or [('', '')])[0]))
    report.end()


if __name__ == '__main__':
    main()
