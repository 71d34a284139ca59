"""Writes messages that were never captured as a capture of one TCP connection.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct
from collections.abc import Iterable

RAW_IP = 101  # a link type
MAX_SEGMENT = 65000
CLIENT, BROKER = bytes([192, 0, 2, 1]), bytes([192, 0, 2, 2])  # RFC 5737 reserves these for examples
CLIENT_PORT, BROKER_PORT = 49152, 9092
SYN, PUSH, ACK = 0x02, 0x08, 0x10

Packet = tuple[int, int, bytes]  # the time in nanoseconds since 1970, the length on the wire, and the bytes


def pcap(link_type: int, packets: Iterable[Packet]) -> bytes:
    header = struct.pack('<IHHiIII', 0xA1B23C4D, 2, 4, 0, 0, 1 << 18, link_type)
    return header + b''.join(
        struct.pack('<IIII', *divmod(time, 10**9), len(data), length) + data for time, length, data in packets
    )


class Connection:
    """All packets have the time 0. After a handshake, the dissector trusts that the first bytes are a size."""

    def __init__(self, has_handshake: bool = False, number: int = 0) -> None:
        self.packets: list[Packet] = []
        self._client = CLIENT, CLIENT_PORT + number
        self._sent = {True: int(not has_handshake), False: int(not has_handshake)}
        if has_handshake:
            self._add(True, SYN, b'', 0)
            self._add(False, SYN | ACK, b'', 0)

    def _add(self, is_request: bool, flags: int, payload: bytes, length: int) -> None:
        source, target = (self._client, (BROKER, BROKER_PORT))[:: 1 if is_request else -1]
        ip = struct.pack('>BxHxxHBBxx4s4s', 0x45, 40 + length, 0x4000, 64, 6, source[0], target[0])
        numbers = self._sent[is_request] % 2**32, self._sent[not is_request] % 2**32
        tcp = struct.pack('>HHIIBBH4x', source[1], target[1], *numbers, 0x50, flags, 65535)
        self._sent[is_request] += length + bool(flags & SYN)
        self.packets.append((0, 40 + length, ip + tcp + payload))

    def send(self, is_request: bool, data: bytes, missing: int = 0) -> None:
        """`missing` bytes follow the data on the wire, and are not captured."""
        total = len(data) + missing
        for start in range(0, total, MAX_SEGMENT):
            self._add(is_request, PUSH | ACK, data[start : start + MAX_SEGMENT], min(MAX_SEGMENT, total - start))


def capture_of(messages: Iterable[tuple[bool, bytes]]) -> bytes:
    """Return a pcap file. Each message is whether it is a request, and its bytes."""
    connection = Connection()
    for is_request, data in messages:
        connection.send(is_request, data)
    return pcap(RAW_IP, connection.packets)
