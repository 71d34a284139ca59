"""Fills in the IP and TCP checksums of a synthetic packet.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import socket

from kafkashark.capture.segments import IPV4, IPV6

CHECKSUM_SIZE = 2

# Offsets in the headers
IPV4_CHECKSUM = 10
TCP_CHECKSUM = 16
IPV4_ADDRESSES = 12
IPV6_ADDRESSES = 8


def checksum(data: bytes, addend: int = 0) -> bytes:
    """Return the Internet checksum (RFC 1071) of the data and of further words whose sum is `addend`.

    The one's complement sum of 16-bit words equals the data, read as one number, modulo 0xFFFF.
    """
    padding = bytes(len(data) % 2)
    total = int.from_bytes(data + padding) % 0xFFFF + addend
    return (-total % 0xFFFF).to_bytes(CHECKSUM_SIZE)


def with_checksums(packet: bytes) -> bytes:
    """Return an IP packet with its checksums, which must be 0 so far. It must have no IP options."""
    version = packet[0] >> 4
    if version == 4:
        addresses = IPV4_ADDRESSES
        tcp_start = IPV4.size
        ip_header = packet[:IPV4_CHECKSUM] + checksum(packet[:tcp_start]) + packet[addresses:tcp_start]
    else:
        addresses = IPV6_ADDRESSES
        tcp_start = IPV6.size
        ip_header = packet[:tcp_start]
    # TCP's pseudo-header has the addresses, which directly precede the TCP header, the protocol and the length.
    tcp_length = len(packet) - tcp_start
    tcp_checksum = checksum(packet[addresses:], socket.IPPROTO_TCP + tcp_length)
    field = tcp_start + TCP_CHECKSUM
    return ip_header + packet[tcp_start:field] + tcp_checksum + packet[field + CHECKSUM_SIZE :]
