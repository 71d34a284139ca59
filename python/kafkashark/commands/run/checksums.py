"""Fills in the IP and TCP checksums of a synthetic packet.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import socket

from kafkashark.capture.segments import IPV4, IPV6

IPV4_CHECKSUM, TCP_CHECKSUM, IPV4_ADDRESSES, IPV6_ADDRESSES = 10, 16, 12, 8  # offsets in the headers


def checksum(data: bytes, addend: int = 0) -> bytes:
    """The one's complement sum of 16-bit words is the remainder of the whole number (RFC 1071)."""
    total = int.from_bytes(data + bytes(len(data) % 2)) % 0xFFFF + addend
    return (-total % 0xFFFF).to_bytes(2)


def with_checksums(packet: bytes) -> bytes:
    """The packet has no IP options, so the addresses directly precede the TCP header."""
    is_ipv4 = packet[0] >> 4 == 4
    addresses, start = (IPV4_ADDRESSES, IPV4.size) if is_ipv4 else (IPV6_ADDRESSES, IPV6.size)
    ip, field = packet[:start], start + TCP_CHECKSUM
    if is_ipv4:
        ip = ip[:IPV4_CHECKSUM] + checksum(ip) + ip[addresses:]
    tcp = checksum(packet[addresses:], socket.IPPROTO_TCP + len(packet) - start)
    return ip + packet[start:field] + tcp + packet[field + 2 :]
