"""Chooses the connections and the TLS keys that go into the capture. The plugin decides what is Kafka.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import ipaddress
import re
from collections.abc import Iterable
from typing import IO

from kafkashark.base import system
from kafkashark.base.program import Failure
from kafkashark.capture.merging import Feed, InMemory
from kafkashark.capture.writing import section_block
from kafkashark.tshark.runner import Tshark

from .packets import DISGUISED_NETWORK, DISGUISED_PORTS, Heads
from .recording import Connection, Recording

USUAL_PORTS = {*range(9092, 9099), 19092, 29092}
# Java's agent names a key of TLS 1.2 by the session ID, and all others by the client's random.
KEY_LINE = re.compile(rb'(?:RSA Session-ID:|[A-Z][A-Z_0-9]+ )([0-9A-Fa-f]+) (?:Master-Key:)?[0-9A-Fa-f]+\r?\n')
RANDOM, SESSION_ID = 11, 43  # offsets in a hello
FILTER = f'kafka.api_key || kafka.legacy.request_type || (tls.app_data && tcp.dstport == {DISGUISED_PORTS[1]})'
FIELDS = 'ip.src', 'kafka.api_key', 'kafka.legacy.request_type', 'kafka.port', 'kafka.sasl_mechanism'


def dissect(capture: Feed) -> Iterable[list[str]]:
    """Yield the FIELDS of each frame that has Kafka or a client's encrypted data."""
    options = ['-n', '-okafka.headers_only:TRUE', '-Y', FILTER, '-Tfields', *(f'-e{name}' for name in FIELDS)]
    with system.default_settings() as variables:
        tshark = Tshark(capture, options, variables=variables)
        with tshark.output() as output:
            yield from (line.decode(errors='replace').rstrip('\n').split('\t') for line in output)
    if tshark.status:
        raise Failure(tshark.message)


def check_plugin() -> None:
    """Raise Failure now, and not after a long run."""
    list(dissect(InMemory(section_block())))


def key_names(connection: Connection) -> set[bytes]:
    server, client = connection.hellos
    session_id = server[SESSION_ID + 1 :][: server[SESSION_ID]] if len(server) > SESSION_ID else b''
    return {name.hex().encode() for name in (client[RANDOM:SESSION_ID], session_id) if name and connection.is_tls}


class Selection:
    def __init__(self, recording: Recording, key_logs: Iterable[IO[bytes]], named_ports: list[int]) -> None:
        everything = recording.connections
        self._lines: dict[bytes, list[bytes]] = collections.defaultdict(list)
        self._read_keys(key_logs, {name for one in everything for name in key_names(one)})
        self.kafka: set[Connection] = set()
        self.has_login = False
        encrypted: set[Connection] = set()
        ports = {*USUAL_PORTS, *named_ports}
        used = [one for one in everything if one.size]
        rows = dissect(Heads(recording, used, self.keys(used))) if used else []
        for address, api_key, legacy_type, advertised, mechanism in rows:
            connection = everything[int(ipaddress.ip_address(address)) - DISGUISED_NETWORK]
            (self.kafka if api_key or legacy_type else encrypted).add(connection)
            ports.update(int(port) for port in advertised.split(',') if port)
            self.has_login |= bool(mechanism)
        ports.update(one.port for one in self.kafka)

        encrypted -= self.kafka
        self.without_keys = {one for one in encrypted if not self.keys([one])}
        foreign = {one for one in encrypted - self.without_keys if not one.missing}
        # These may be attempts to reach a broker. A socket without a port has found no route, and has sent nothing.
        self.unread = {
            one for one in everything if one.port in ports and one.client[1] and (one.is_tls or not one.size)
        } - (self.kafka | foreign)
        self.kept = self.kafka | self.unread
        self.left_out = set(everything) - self.kept
        self.doubtful = {
            one for one in self.left_out - foreign if one.port not in ports and (one.is_tls or not one.size)
        }

    def _read_keys(self, key_logs: Iterable[IO[bytes]], wanted: set[bytes]) -> None:
        for file in key_logs:
            file.seek(0)
            for line in file:
                if (match := KEY_LINE.fullmatch(line)) and match[1].lower() in wanted:
                    self._lines[match[1].lower()].append(line)

    def keys(self, connections: Iterable[Connection]) -> bytes:
        names = {name for one in connections for name in key_names(one)}
        return b''.join(sorted({line for name in names for line in self._lines.get(name, [])}))
