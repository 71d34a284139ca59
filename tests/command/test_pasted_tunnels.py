"""The output of tcpdump -X for Kafka in tunnels.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

import pytest

from kafkashark.pasted.capture import Connection
from kafkashark.pasted.packets import ip_packet, is_frame
from kafkatest import framed

REQUEST = framed(struct.pack('>hhih4s', 18, 0, 7, 4, b'kiln'))
(INNER,) = (packet.data for packet in Connection().send(True, REQUEST))


def ipv4(protocol, payload):
    return struct.pack('>BxH4xBB2xII', 0x45, 20 + len(payload), 64, protocol, 0x0A000001, 0x0A000002) + payload


def ipv6(next_header, payload):
    return struct.pack('>IHBB', 6 << 28, len(payload), next_header, 64) + (1).to_bytes(16) + (2).to_bytes(16) + payload


INNER_IPV6 = ipv6(6, INNER[20:])
GRE = b'\0\0\x08\0'
ERSPAN = b'\x10\0\x88\xbe' + bytes(4) + b'\x10' + bytes(7) + bytes(range(12)) + b'\x08\0'  # type II, and Ethernet
ENCAPSULATION_LIMIT = b'\4\0\4\1\4\1\1\0'  # the destination options of Linux's ip6tnl
SEGMENT_ROUTING = b'\4\2\4\0\0\0\0\0' + (2).to_bytes(16)
PACKETS = {
    'IPv4 in IPv4': ipv4(4, INNER),
    'IPv6 in IPv4': ipv4(41, INNER_IPV6),
    'GRE in IPv4': ipv4(47, GRE + INNER),
    'ERSPAN in IPv4': ipv4(47, ERSPAN + INNER),
    'IPv4 in IPv6': ipv6(4, INNER),
    'IPv6 in IPv6': ipv6(41, INNER_IPV6),
    'GRE in IPv6': ipv6(47, GRE + INNER),
    'ip6tnl': ipv6(60, ENCAPSULATION_LIMIT + INNER),
    'SRv6': ipv6(43, SEGMENT_ROUTING + INNER),
}


def dumped(packet):
    rows = ''.join(f'\t0x{at:04x}:  {packet[at : at + 16].hex(" ", -2)}\n' for at in range(0, len(packet), 16))
    return f'12:00:01.000002 IP 10.0.0.1 > 10.0.0.2: length {len(packet)}\n{rows}'


def test_tcpdump_text_of_tunnels_is_read(messages):
    """Each packet has its own client port, so that none is a retransmission."""
    port = INNER[20:24]
    packets = [one.replace(port, struct.pack('>HH', 50000 + n, 9092)) for n, one in enumerate(PACKETS.values())]
    lines, errors = messages(''.join(map(dumped, packets)))
    assert [(line['client_port'] - 50000, line['client_id']) for line in lines] == [
        (number, 'kiln') for number in range(len(PACKETS))
    ]
    assert 'left out' not in errors


@pytest.mark.parametrize('packet', PACKETS.values(), ids=PACKETS)
def test_protocol_of_a_tunnel_does_not_excuse_a_wrong_length(packet):
    assert is_frame(packet)
    assert not is_frame(packet[:-1]) and ip_packet(packet + bytes(range(1, 40))) is None


@pytest.mark.parametrize(
    'value', [b'abcdef3' + b'0123456789abcdef' * 9, b'abcdef:' + b'x' * 99, b'\x60\1\2\3\xff\xff\x2f' + b'\x80' * 99]
)
def test_a_record_that_begins_like_an_ip_header_is_no_packet(value):
    assert ip_packet(value) is None
