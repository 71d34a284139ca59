"""Builds connections that differ in how they begin: in their preamble, segments, port, IP version and captured start.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import ipaddress
import itertools
import struct

import kafkatest

PAUSE = 120_000  # milliseconds between connections, so that none is taken for a proxy's copy of another
FIN = 0x01
SEGMENT_SIZE = 536
PROXY_HEADERS = 'proxy1', 'proxy2'
TUNNELS = 'socks4a', 'socks5', 'socks5-login', 'connect', 'connect-login'
REFUSED_TUNNELS = 'socks5-refused', 'connect-refused'


@dataclasses.dataclass(eq=False)
class Case:
    traffic: str
    preamble: str = 'none'
    cut: str = 'alone'  # 'joined' to the first payload, 'split' in two, or in 'pieces' of a few bytes
    start: str = 'syn'  # 'no-syn', or one segment at the beginning is 'lost' or 'repeated'
    port: int = 9092
    target_port: int = 0  # of a tunnel
    is_ipv6: bool = False
    is_hello_split: bool = False
    is_streamed: bool = False  # The payload fills its segments, so a TLS record may begin and end within one.
    frames: range = dataclasses.field(default=range(0), repr=False)
    preamble_frames: list = dataclasses.field(default_factory=list, repr=False)


def proxy_header(case, rng):
    source, destination = ('2001:db8::7', '2001:db8::8') if case.is_ipv6 else ('198.51.100.7', '198.51.100.8')
    source_port = rng.randrange(61000, 65000)
    if case.preamble == 'proxy1':
        return f'PROXY TCP{6 if case.is_ipv6 else 4} {source} {destination} {source_port} {case.port}\r\n'.encode()
    addresses = ipaddress.ip_address(source).packed + ipaddress.ip_address(destination).packed
    padding = rng.randrange(40)
    body = addresses + struct.pack('>HHBH', source_port, case.port, 4, padding) + bytes(padding)
    return b'\r\n\r\n\0\r\nQUIT\n\x21' + (b'\x21' if case.is_ipv6 else b'\x11') + struct.pack('>H', len(body)) + body


def socks_messages(case, host):
    port = struct.pack('>H', case.target_port)
    if case.preamble == 'socks4a':
        return [b'\4\1' + port + b'\0\0\0\1till\0' + host + b'\0', b'\0\x5a' + bytes(6)]
    greeting = [b'\5\1\0', b'\5\0']
    if case.preamble == 'socks5-login':
        greeting = [b'\5\2\0\2', b'\5\2', b'\1\4till\x08invented', b'\1\0']
    result = b'\5' if case.preamble == 'socks5-refused' else b'\0'
    return [*greeting, b'\5\1\0\3' + bytes([len(host)]) + host + port, b'\5' + result + b'\0\1' + bytes(6)]


def connect_messages(case, host):
    request = b'CONNECT %s:%d HTTP/1.1\r\nHost: %s\r\n' % (host, case.target_port, host)
    established = b'HTTP/1.1 200 Connection established\r\n\r\n'
    if case.preamble == 'connect-refused':
        return [request + b'\r\n', b'HTTP/1.1 403 Forbidden\r\nContent-Length: 6\r\n\r\ndenied']
    if case.preamble == 'connect-login':
        challenge = b'HTTP/1.1 407 Login\r\nProxy-Authenticate: Basic\r\nContent-Length: 5\r\n\r\nlogin'
        return [request + b'\r\n', challenge, request + b'Proxy-Authorization: Basic dGlsbDp4\r\n\r\n', established]
    return [request + b'\r\n', established]


def preamble_messages(case, rng):
    """Return them in turns, from the client on."""
    host = b'host-%d.example' % rng.randrange(10**6)
    if case.preamble in PROXY_HEADERS:
        return [proxy_header(case, rng)]
    if case.preamble.startswith('socks'):
        return socks_messages(case, host)
    if case.preamble.startswith('connect'):
        return connect_messages(case, host)
    return []


def by_records(segments):
    """Give each TLS record a segment of its own, as Java does."""
    for is_client, data in segments:
        rest = data
        while rest:
            length = 5 + int.from_bytes(rest[3:5]) if rest[0] in range(20, 24) else len(rest)
            yield is_client, rest[:length]
            rest = rest[length:]


def streamed(segments):
    for is_client, turn in itertools.groupby(segments, key=lambda segment: segment[0]):
        data = b''.join(data for _, data in turn)
        for at in range(0, len(data), SEGMENT_SIZE):
            yield is_client, data[at : at + SEGMENT_SIZE]


def split(data, rng, cut, shortest):
    if cut == 'pieces':
        size = rng.randrange(1, 8)
        return [data[at : at + size] for at in range(0, len(data), size)]
    if cut == 'split' and len(data) > shortest:
        at = rng.randrange(shortest, len(data))
        return [data[:at], data[at:]]
    return [data]


def segments_of(case, payload, rng):
    """Return the segments of the preamble, and those after it."""
    rest = list(streamed(payload) if case.is_streamed else by_records(payload))
    if case.is_hello_split:
        at = next(i for i, (_, data) in enumerate(rest) if data[0] == 22)
        rest[at : at + 1] = [(True, piece) for piece in split(rest[at][1], rng, 'split', 6)]

    # Without a SYN, only a whole signature shows that the connection begins here.
    shortest = 16 if case.start == 'no-syn' else 1
    first = []
    for turn, message in enumerate(preamble_messages(case, rng)):
        is_client = turn % 2 == 0
        cut = case.cut if is_client or case.start != 'lost' else 'alone'  # The answer must show what is lost.
        first += [(is_client, piece) for piece in split(message, rng, cut, shortest)]
    if case.cut == 'joined':  # A client that does not wait for its tunnel gets the proxy's answer afterwards.
        last = max(i for i, (is_client, _) in enumerate(first) if is_client)
        first[last] = True, first[last][1] + rest.pop(0)[1]
    return first, rest


class Openings(kafkatest.Capture):
    """Each connection has hosts of its own, so that none profits from what another has shown."""

    def __init__(self):
        super().__init__()
        self.cases = []

    def add(self, from_client, ports, sequence, acknowledged, flags, payload=b''):
        number = super().add(from_client, ports, sequence, acknowledged, flags, payload)
        if self.cases[-1].is_ipv6:
            frame = self.frames[-1]
            prefix, tcp = bytes.fromhex('20010db8') + bytes(8), frame[34:]
            header = struct.pack('>IHBB', 6 << 28, len(tcp), 6, 64) + prefix + frame[26:30] + prefix + frame[30:34]
            self.frames[-1] = frame[:12] + b'\x86\xdd' + header + tcp
        return number

    def converse(self, case, payload, rng):
        self.cases.append(case)
        self.CLIENT, self.SERVER = (struct.pack('>BBH', 10, side, len(self.cases)) for side in (1, 2))
        self.pause(PAUSE)
        begin = len(self.frames) + 1
        connection = self.connection(case.port, 50000, late=case.start == 'no-syn')
        first, rest = segments_of(case, payload, rng)
        damaged = rng.randrange(len(first) + (case.start == 'repeated')) if case.start in ('lost', 'repeated') else None
        case.preamble_frames = []
        for index, (is_client, data) in enumerate(first + rest):
            frame = connection.send(is_client, data)
            if index == damaged and case.start == 'lost':
                self.frames.pop()
            elif index < len(first):
                case.preamble_frames.append(frame)
            if index == damaged and case.start == 'repeated':
                self.pause(250)
                self.frames.append(self.frames[-1])
        for is_client in True, False:
            self.add(
                is_client, connection.ports, connection.next[is_client], connection.next[not is_client], FIN | self.ACK
            )
            connection.next[is_client] += 1
        case.frames = range(begin, len(self.frames) + 1)

    def case_of(self, frame):
        return next(case for case in self.cases if frame in case.frames)
