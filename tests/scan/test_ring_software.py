"""The rows of a ring buffer have the software that their connection has named in an earlier file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

import kafkatest
import pcapfiles
from kafkatraffic import Client, Traffic
from scanning import scan

NAMES = [f'b.pcap{number}' for number in range(4)]
PORT = 40000


def software(dataset):
    return {
        (row['client_port'], row['request_time'], row['response_time']): row['client_software']
        for row in pcapfiles.table(dataset)
    }


@pytest.mark.parametrize(
    'steps', [[[0, 1, 2, 3]], [[0], [1], [2], [3]], [[2, 3], [0, 1]]], ids=['at once', 'one by one', 'out of order']
)
def test_a_ring_has_the_software_of_the_whole_capture(tmp_path, steps):
    whole = Path(kafkatest.ROOT, 'pcaps/java44-txn.pcap')
    parts = pcapfiles.split(whole, len(NAMES))
    for numbers in steps:
        pcapfiles.write(tmp_path / 'ring', [NAMES[n] for n in numbers], [parts[n] for n in numbers])
        scan(tmp_path / 'ring', '-o', tmp_path / 'out')
    scan(whole, '-o', tmp_path / 'whole')
    assert software(tmp_path / 'out') == software(tmp_path / 'whole')
    assert all(name.startswith('apache-kafka-java') for name in software(tmp_path / 'out').values())

    written = {path: path.stat().st_ino for path in (tmp_path / 'out').glob('*.parquet')}
    scan(tmp_path / 'ring', '-o', tmp_path / 'out')
    assert {path: path.stat().st_ino for path in written} == written


def connect(net, client_id):
    return Client(net, client_id, '10.0.0.2', 9092, False, PORT)


def scan_in_files(net, folder, starts):
    """Scan a ring buffer whose files begin at these frames, and return the column in the order of time."""
    net.write(folder / 'whole.pcap')
    header, packets = pcapfiles.read(folder / 'whole.pcap')
    parts = [header + b''.join(packets[a:b]) for a, b in zip(starts, [*starts[1:], None], strict=True)]
    pcapfiles.write(folder / 'ring', NAMES[: len(parts)], parts)
    scan(folder / 'ring', '-o', folder / 'out')
    return [name for _, name in sorted(software(folder / 'out').items())]


def greeted(net):
    client = connect(net, 'app')
    return client.ask('ApiVersions', 3, ClientSoftwareName='tool', ClientSoftwareVersion='1').answer()


def test_a_connection_may_be_idle_for_a_whole_file(tmp_path):
    net = Traffic()
    client = greeted(net)
    second = len(net.frames)
    net.connect('other').heartbeat()
    third = len(net.frames)
    client.heartbeat()
    found = scan_in_files(net, tmp_path, [0, second, third])
    assert found == ['tool 1', 'tool 1', None]


@pytest.mark.parametrize(('client_id', 'greets'), [('app', True), ('other', False)])
def test_a_later_connection_with_the_same_port_inherits_nothing(tmp_path, client_id, greets):
    net = Traffic()
    greeted(net).close()
    net.pause(120_000)
    second = len(net.frames)
    client = connect(net, client_id)
    if greets:
        client.ask('ApiVersions', 0).answer()
    third = len(net.frames)
    client.heartbeat()
    assert scan_in_files(net, tmp_path, [0, second, third]) == ['tool 1'] + [None] * (1 + greets)
