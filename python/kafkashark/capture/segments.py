"""Puts IP and TCP headers around bytes that were never captured as packets.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

RAW_IP = 101  # the link type
MAX_SEGMENT = 65000
FIN, SYN, RESET, PUSH, ACK = 0x01, 0x02, 0x04, 0x08, 0x10
IPV4, IPV6 = struct.Struct('>BxHxxHBBxx4s4s'), struct.Struct('>IHBB16s16s')
TCP = struct.Struct('>HHIIBBH4x')

Endpoint = tuple[bytes, int]  # an IPv4 or IPv6 address, and a port


class TcpConnection:
    """Each segment acknowledges all earlier ones of the other side."""

    def __init__(self, client: Endpoint, server: Endpoint, first: int) -> None:
        self._ends = {True: (client, server), False: (server, client)}
        self.next = {True: first, False: first}  # the sequence numbers of the client and of the server

    def segment(self, is_from_client: bool, flags: int, payload: bytes, length: int, options: bytes = b'') -> bytes:
        """Return an IP packet. Its payload has `length` bytes on the wire."""
        (source, source_port), (target, target_port) = self._ends[is_from_client]
        numbers = self.next[is_from_client] % 2**32, self.next[not is_from_client] % 2**32 if flags & ACK else 0
        header = TCP.size + len(options)
        self.next[is_from_client] += length + bool(flags & (SYN | FIN))
        if len(source) == 4:
            ip = IPV4.pack(0x45, IPV4.size + header + length, 0x4000, 64, 6, source, target)
        else:
            ip = IPV6.pack(6 << 28, header + length, 6, 64, source, target)
        return ip + TCP.pack(source_port, target_port, *numbers, header << 2, flags, 65535) + options + payload
