"""Scans of TLS count each exchange once, and say why a connection has stayed encrypted.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pytest

import commands
import pcapfiles
import tlsrecords
from kafkatraffic import batch
from late_keys import with_secrets_after
from pcapfiles import table, write
from scanning import scan
from tlstraffic import TlsTraffic

RING = [f'b.pcap{number}' for number in range(7)]
EXCHANGES = 20  # of each connection


def produce(*clients):
    for _ in range(EXCHANGES):
        for client in clients:
            client.produce(batch(2, 0, 9000))  # two records of TLS, in 13 segments


def assert_whole(dataset, connections):
    found = table(dataset)
    assert len({(row['client_port'], row['correlation_id']) for row in found}) == len(found) == connections * EXCHANGES
    assert {(row['records'], row['unpaired'], row['incomplete']) for row in found} == {(2, None, None)}


@pytest.mark.parametrize('steps', [[RING], [RING[:3], RING], [RING[3:], RING]], ids=['once', 'growing', 'older later'])
def test_a_ring_whose_files_decrypt_by_themselves_has_each_exchange_once(tmp_path, steps):
    net = TlsTraffic()
    produce(net.connect_tls(), net.connect_tls(late=True), net.connect_tls(tlsrecords.TLS12_AES128), net.connect())
    capture, keys = net.save(tmp_path)
    parts = dict(zip(RING, pcapfiles.split(capture, len(RING)), strict=True))
    written = set()
    for names in steps:
        new = [name for name in names if name not in written]
        write(tmp_path / 'ring', new, [parts[name] for name in new])
        written.update(new)
        errors = scan(tmp_path / 'ring', '--keys', keys, '-o', tmp_path / 'out')
    assert_whole(tmp_path / 'out', connections=4)
    assert 'TLS' not in errors


@pytest.mark.parametrize('command', ['scan', 'report'])
@pytest.mark.parametrize('names', [['alone.pcap'], RING], ids=['file', 'ring'])
def test_the_reasons_are_named_once(tmp_path, command, names):
    net = TlsTraffic()
    produce(net.connect_tls(), net.connect_tls(logged=False), net.connect_tls(late=True, logged=False))
    capture, keys = net.save(tmp_path)
    write(tmp_path / 'ring', names, pcapfiles.split(capture, len(names)))
    output = tmp_path / ('out.html' if command == 'report' else 'out')
    errors = commands.run(commands.KAFKASHARK, command, tmp_path / 'ring', '--keys', keys, '-o', output).stderr
    assert (errors.count('those of other sessions'), errors.count('no key fits')) == (1, 1)
    assert 'there are no keys' not in errors


def test_keys_at_the_end_of_a_file_are_used(tmp_path):
    net = TlsTraffic()
    client = net.connect_tls()
    produce(client)
    client.close()
    (tmp_path / 'late.pcapng').write_bytes(with_secrets_after(net, len(net.frames)))
    scan(tmp_path / 'late.pcapng', '-o', tmp_path / 'out')
    assert_whole(tmp_path / 'out', connections=1)
