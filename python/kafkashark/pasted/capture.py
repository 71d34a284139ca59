"""Writes messages and structures that were never captured as a capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import io
import struct
from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from kafkashark.capture.merging import Feed
from kafkashark.capture.segments import ACK, MAX_SEGMENT, PUSH, SYN, TcpConnection

EXPORTED_PDU = 252  # the link type
CLIENT, BROKER = bytes([192, 0, 2, 1]), bytes([192, 0, 2, 2])  # RFC 5737 reserves these for examples
FURTHER_CLIENTS = int.from_bytes(bytes([198, 18, 0, 0]))  # and RFC 2544 these for tests
CLIENT_PORTS, BROKER_PORT = range(49152, 65536), 9092
DISSECTOR_NAME = 12  # a tag of an exported PDU
# In the order of plugin/bare/structure.c and generator/emit/sample.h
FRAMINGS = 'none', 'type', 'version', 'metadata', 'own_version', 'records', 'legacy_records'

Packet = tuple[int, int, bytes]  # the time in nanoseconds since 1970, the length on the wire, and the bytes


def pcap_chunks(link_type: int, packets: Iterable[Packet]) -> Iterator[bytearray]:
    chunk = bytearray(struct.pack('<IHHiIII', 0xA1B23C4D, 2, 4, 0, 0, 1 << 18, link_type))
    for time, length, data in packets:
        chunk += struct.pack('<IIII', *divmod(time, 10**9), len(data), length) + data
        if len(chunk) > MAX_SEGMENT:
            yield chunk
            chunk = bytearray()
    yield chunk


def pcap(link_type: int, packets: Iterable[Packet]) -> bytes:
    file = io.BytesIO()  # unlike join(), this needs no second copy
    file.writelines(pcap_chunks(link_type, packets))
    return file.getvalue()


class Connection:
    """All packets have the time 0. Each `number` gives another connection."""

    def __init__(self, number: int = 0) -> None:
        host, port = divmod(number, len(CLIENT_PORTS))
        client = (FURTHER_CLIENTS + host).to_bytes(4) if host else CLIENT, CLIENT_PORTS[port]
        self._tcp = TcpConnection(client, (BROKER, BROKER_PORT), 1)

    def _packet(self, is_request: bool, flags: int, payload: bytes, length: int) -> Packet:
        return 0, 40 + length, self._tcp.segment(is_request, flags, payload, length)

    def handshake(self) -> list[Packet]:
        """After a handshake, the dissector trusts that the first bytes are a size."""
        return [self._packet(True, SYN, b'', 0), self._packet(False, SYN | ACK, b'', 0)]

    def send(self, is_request: bool, data: bytes, missing: int = 0) -> Iterator[Packet]:
        """`missing` bytes follow the data on the wire, and are not captured."""
        total = len(data) + missing
        for start in range(0, total, MAX_SEGMENT):
            length = min(MAX_SEGMENT, total - start)
            yield self._packet(is_request, PUSH | ACK, data[start : start + MAX_SEGMENT], length)


def exported(dissector: bytes, payload: bytes, missing: int = 0) -> Packet:
    name = dissector + bytes(4 - len(dissector) % 4)
    data = struct.pack('>HH', DISSECTOR_NAME, len(name)) + name + bytes(4) + payload
    return 0, len(data) + missing, data


def exported_ip(packets: Iterable[Packet]) -> Iterator[Packet]:
    """Yield IP packets so that they can be in one capture with structures."""
    return (exported(b'ip', data, length - len(data)) for _, length, data in packets)


class Structure(NamedTuple):
    """Bytes without a message around them, and how the plugin is to read them."""

    name: str
    version: int
    framing: str  # as in reference.json
    data: bytes

    def packets(self) -> Iterator[Packet]:
        framing, name = FRAMINGS.index(self.framing), self.name.encode()
        for start in range(0, len(self.data) or 1, MAX_SEGMENT):
            header = struct.pack('>?BhH', start + MAX_SEGMENT < len(self.data), framing, self.version, len(name))
            yield exported(b'kafkashark.structure', header + name + self.data[start : start + MAX_SEGMENT])


class Generated(Feed):
    """A capture of exported PDUs that is made while tshark reads it."""

    bytes_read = 0

    def __init__(self, packets: Callable[[], Iterable[Packet]]) -> None:
        super().__init__()
        self._packets = packets

    def chunks(self) -> Iterator[bytearray]:
        return pcap_chunks(EXPORTED_PDU, self._packets())
