"""Reads the recordings of other protocols, and compares tshark's output with and without the plugin.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import pathlib
import struct

import kafkatest

RECORDED_PORT = 36333
CAPTURES = sorted(pathlib.Path(__file__).with_name('captures').glob('*.pcap'))
PASSES = {'one-pass': (), 'two-passes': ('-2',)}


def conversations(path):
    """The connections of a recording, each as a list of (is it from the client?, payload)."""
    octets, at, found = path.read_bytes(), 24, {}
    while at < len(octets):
        (length,) = struct.unpack_from('<I', octets, at + 8)
        tcp, at = octets[at + 16 + 34 : at + 16 + length], at + 16 + length
        source, target = struct.unpack_from('>HH', tcp)
        if payload := tcp[(tcp[12] >> 4) * 4 :]:
            is_from_client = target == RECORDED_PORT
            found.setdefault(source if is_from_client else target, []).append((is_from_client, payload))
    return list(found.values())


class Hosts(kafkatest.Capture):
    """Each connection has a server of its own, so that none profits from what another has shown."""

    servers = 0

    def converse(self, segments, port=RECORDED_PORT, client_port=50000, late=False):
        self.servers += 1
        self.SERVER = struct.pack('>BBH', 10, 1, self.servers)
        connection = self.connection(port, client_port, late)
        for is_from_client, payload in segments:
            connection.send(is_from_client, payload)
        return connection


def assert_same_without_plugin(path, *options):
    """Compares the packet list, the details, the expert infos and stderr."""
    arguments = '-nr', str(path), *options, '-zexpert'
    ours = '\n'.join(kafkatest.tshark(*arguments, stderr=True)).splitlines()
    theirs = '\n'.join(kafkatest.tshark(*arguments, stderr=True, environment=kafkatest.BUILTIN)).splitlines()
    assert len(theirs) > 1
    for number, (line, expected) in enumerate(itertools.zip_longest(ours, theirs)):
        assert line == expected, ours[max(number - 3, 0) : number + 6]
