"""Captures from an overlay network, and captures that have passed through a terminal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import io
import struct
from pathlib import Path

import pytest

import kafkatest
from kafkashark.capture.capture_file import read_packets
from kafkashark.capture.segments import RAW_IP
from kafkashark.capture.streams import CaptureError
from kafkashark.pasted.capture import Connection, Packet, pcap

UNDECODED = '--', '-d', 'udp.port==8472,echo'


def request_of(client, number):
    request = kafkatest.framed(struct.pack('>hhih4s', 18, 0, 10, 4, client))
    connection = Connection(number)
    return [*connection.handshake(), *connection.send(True, request)]


def in_vxlan(packet, port):
    frame = bytes(12) + b'\x08\0' + packet.data
    udp = struct.pack('>4HII', 50000, port, 16 + len(frame), 0, 0x08000000, 1 << 8) + frame
    data = struct.pack('>HHIBBH', 0x4500, 20 + len(udp), 0, 64, 17, 0) + bytes([10, 0, 0, 1, 10, 0, 0, 2]) + udp
    return Packet(0, len(data), data)


def overlay(port=8472, others=()):
    return pcap(RAW_IP, [*others, *(in_vxlan(packet, port) for packet in request_of(b'loom', 0))])


@pytest.mark.parametrize('command', [['diagnose'], ['list'], ['golden'], ['tshark', '-V', '-r']])
def test_tunnel_is_decoded(kafkashark, command):
    assert 'loom' in kafkashark(*command, '-', stdin=overlay())[0]


def test_own_decoding_wins(kafkashark):
    assert 'no TCP packets' in kafkashark('diagnose', '-', *UNDECODED, stdin=overlay(), status=1)[1]


def test_advice_on_another_tunnel_is_passed_on(kafkashark):
    assert 'VXLAN' in kafkashark('diagnose', '-', stdin=overlay(8999), status=1)[1]


@pytest.mark.parametrize('kind', [[], ['--stable'], ['--exact']])
def test_text_without_the_tunnel_fails(kafkashark, tmp_path, kind):
    capture = tmp_path / 'node.pcap'
    capture.write_bytes(overlay(others=request_of(b'kiln', 1)))
    text = tmp_path / 'text'
    text.write_text(kafkashark('golden', *kind, capture, *UNDECODED)[0])
    assert 'loom' in kafkashark('golden', *kind, capture, '--check', text, status=1)[0]


@pytest.mark.parametrize('name', ['java44-produce-codecs.pcap', 'franz-go-tls13.pcapng'])
@pytest.mark.parametrize('banner', [b'', b'tcpdump: listening on eth0\n'])
def test_capture_with_crlf(kafkashark, name, banner):
    data = (banner + Path(kafkatest.ROOT, 'pcaps', name).read_bytes()).replace(b'\n', b'\r\n')
    assert 'CRLF' in kafkashark('list', '-', stdin=data, status=1)[1]
    with pytest.raises(CaptureError, match='CRLF'):
        list(read_packets(io.BytesIO(data), print))


def test_crlf_in_payloads_is_no_damage():
    data = pcap(RAW_IP, [*Connection().send(True, b'GET / HTTP/1.0\r\n\r\n')] * 3)
    assert len(list(read_packets(io.BytesIO(data), print))) == 3
