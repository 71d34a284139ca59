"""Writes messages that were never captured as a capture of one TCP connection.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct
from collections.abc import Iterable

RAW_IP = 101  # a link type
MAX_SEGMENT = 65000
# The address and port of each side, by whether it is the client. RFC 5737 reserves the addresses for examples.
ENDPOINTS = {True: (bytes([192, 0, 2, 1]), 49152), False: (bytes([192, 0, 2, 2]), 9092)}


def pcap(link_type: int, packets: Iterable[tuple[int, int, bytes]]) -> bytes:
    """Each packet is its time in nanoseconds since 1970, its length on the wire, and its bytes."""
    header = struct.pack('<IHHiIII', 0xA1B23C4D, 2, 4, 0, 0, 1 << 18, link_type)
    return header + b''.join(
        struct.pack('<IIII', *divmod(time, 10**9), len(data), length) + data for time, length, data in packets
    )


def segment(is_request: bool, sent: dict[bool, int], payload: bytes) -> bytes:
    """Return an IP packet, and add its payload to the sequence numbers in `sent`."""
    (source, source_port), (target, target_port) = ENDPOINTS[is_request], ENDPOINTS[not is_request]
    ip = struct.pack('>BxHxxHBBxx4s4s', 0x45, 40 + len(payload), 0x4000, 64, 6, source, target)
    tcp = struct.pack('>HHIIBBH4x', source_port, target_port, sent[is_request], sent[not is_request], 0x50, 0x18, 65535)
    sent[is_request] += len(payload)
    return ip + tcp + payload


def capture_of(messages: Iterable[tuple[bool, bytes]]) -> bytes:
    """Return a pcap file. Each message is whether it is a request, and its bytes. All packets have the time 0."""
    sent = {True: 1, False: 1}
    packets = [
        segment(is_request, sent, data[start : start + MAX_SEGMENT])
        for is_request, data in messages
        for start in range(0, len(data), MAX_SEGMENT)
    ]
    return pcap(RAW_IP, ((0, len(packet), packet) for packet in packets))
