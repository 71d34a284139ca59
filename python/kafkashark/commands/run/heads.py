"""Lets tshark read the beginnings of recorded connections.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import ipaddress
import itertools
from collections.abc import Iterator, Sequence

from kafkashark.base import system
from kafkashark.base.program import Failure
from kafkashark.capture.merging import Feed, InMemory
from kafkashark.capture.segments import TcpConnection
from kafkashark.capture.writing import section_block
from kafkashark.tshark import plugin
from kafkashark.tshark.runner import Tshark

from .packets import MARK, Capture
from .recording import HEAD_SIZE, Connection, Recording
from .sockets import Step

NETWORK, CLIENT_PORT, SERVER_PORT = 10 << 24, 61001, 61002  # no dissector has these ports
# Only decrypted application data has a layer after TLS, apart from a certificate. The Finished message covers
# connections without such data, but Wireshark 4.4 dissects it only in the frame of the ChangeCipherSpec.
IS_DECRYPTED = (
    'tls.handshake.type == 20 || (frame.protocols matches "tls:(?!tls)" && tls.app_data && !tls.handshake.certificate)'
)


class Heads(Capture):
    """Each connection gets a server of its own, and no known port. On 9092, a PostgreSQL login passes as Kafka."""

    mark = b''  # the plugin takes a marked connection for Kafka's

    def _steps(self) -> Iterator[Step]:
        left = dict.fromkeys(self._connections, HEAD_SIZE)
        for step in itertools.takewhile(lambda one: one.time <= self._recording.end_of_heads, self._recording.steps()):
            if (wanted := left.get(step.connection, 0)) > 0:
                left[step.connection] -= step.size
                yield step._replace(size=wanted) if step.size > wanted else step

    def _tcp(self, connection: Connection, first: int) -> TcpConnection:
        address = (NETWORK + connection.number).to_bytes(4)
        return TcpConnection((address, CLIENT_PORT), (address, SERVER_PORT), first)


class KafkaHeads(Heads):
    """The plugin decodes each connection as Kafka, whatever it contains."""

    mark = MARK


def rows(capture: Feed, display_filter: str, fields: Sequence[str]) -> Iterator[list[str]]:
    options = ['-n', '-okafka.headers_only:TRUE', '-Y', display_filter, '-Tfields', *(f'-e{name}' for name in fields)]
    with system.default_settings() as variables:
        tshark = Tshark(capture, options, variables=variables)
        with tshark.output() as output:
            yield from (line.decode(errors='replace').rstrip('\n').split('\t') for line in output)
    if tshark.status:
        raise Failure(tshark.message)


def dissect(
    recording: Recording,
    connections: list[Connection],
    keys: bytes,
    display_filter: str,
    *fields: str,
    heads: type[Heads] = Heads,
) -> Iterator[tuple[Connection, list[str]]]:
    """Yield the connection and the fields of each frame that matches."""
    if connections:
        for address, *values in rows(heads(recording, connections, keys), display_filter, ['ip.src', *fields]):
            yield recording.connections[int(ipaddress.ip_address(address)) - NETWORK], values


def decrypted(recording: Recording, connections: list[Connection], keys: bytes) -> set[Connection]:
    """Return the connections that the keys decrypt, whatever their protocol is."""
    return {one for one, _ in dissect(recording, connections, keys, IS_DECRYPTED)}


def check_plugin() -> None:
    """Raise Failure now, and not after a long run."""
    with contextlib.suppress(Failure, OSError):
        loaded = plugin.loaded()  # The answer is usually cached, which saves a start of tshark.
        if loaded and not loaded.mismatch:
            return
    # Something may be wrong. Reading an empty capture raises the same failure as reading the recording would.
    list(rows(InMemory(section_block()), 'kafka', ['ip.src']))
