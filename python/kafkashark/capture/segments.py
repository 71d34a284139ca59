"""Puts IP and TCP headers around bytes that were never captured as packets.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

RAW_IP = 101  # the link type
MAX_SEGMENT = 65000  # bytes of payload; with the headers, they must fit the 16-bit length of an IP packet

# TCP's flags
FIN = 0x01
SYN = 0x02
RESET = 0x04
PUSH = 0x08
ACK = 0x10

# The headers. The fields that these formats skip, such as the checksums, are 0.
IPV4 = struct.Struct('>BxHxxHBBxx4s4s')
IPV6 = struct.Struct('>IHBB16s16s')
TCP = struct.Struct('>HHIIBBH4x')

IPV4_START = 0x45  # version 4, and a header of five 32-bit words
IPV6_START = 6 << 28  # version 6, without a traffic class or a flow label
DONT_FRAGMENT = 0x4000
HOP_LIMIT = 64
PROTOCOL_TCP = 6
WINDOW = 65535

Endpoint = tuple[bytes, int]  # an IPv4 or IPv6 address, and a port


class TcpConnection:
    """Builds the packets of one connection. Each segment acknowledges all earlier ones of the other side."""

    def __init__(self, client: Endpoint, server: Endpoint, first: int) -> None:
        """`first` is the initial sequence number of both sides."""
        self._client = client
        self._server = server
        self.next = {True: first, False: first}  # each side's next sequence number, by whether it is the client

    def segment(self, is_from_client: bool, flags: int, payload: bytes, length: int, options: bytes = b'') -> bytes:
        """Return an IP packet. Its payload has `length` bytes on the wire, of which `payload` may be only the first."""
        source, source_port = self._client if is_from_client else self._server
        target, target_port = self._server if is_from_client else self._client
        sequence = self.next[is_from_client] % 2**32
        acknowledgment = 0
        if flags & ACK:
            acknowledgment = self.next[not is_from_client] % 2**32
        self.next[is_from_client] += length
        if flags & (SYN | FIN):  # These flags take a sequence number.
            self.next[is_from_client] += 1

        header_size = TCP.size + len(options)
        data_offset = (header_size // 4) << 4  # in 32-bit words, in the upper half of its byte
        tcp = TCP.pack(source_port, target_port, sequence, acknowledgment, data_offset, flags, WINDOW)
        segment_size = header_size + length
        if len(source) == 4:
            ip = IPV4.pack(IPV4_START, IPV4.size + segment_size, DONT_FRAGMENT, HOP_LIMIT, PROTOCOL_TCP, source, target)
        else:
            ip = IPV6.pack(IPV6_START, segment_size, PROTOCOL_TCP, HOP_LIMIT, source, target)
        return ip + tcp + options + payload
