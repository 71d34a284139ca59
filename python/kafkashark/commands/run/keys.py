"""Finds the TLS keys of each connection in the program's key logs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import re
from collections.abc import Iterable, Iterator
from typing import IO

from .recording import Connection, Traffic

# Java's agent names a key of TLS 1.2 by the session ID, and all others by the client's random:
#   RSA Session-ID:5f1c... Master-Key:9ab0...
#   CLIENT_TRAFFIC_SECRET_0 77e2... c41d...
LINE = re.compile(
    rb'(?:RSA Session-ID:|[A-Z][A-Z_0-9]+ )(?P<name>[0-9A-Fa-f]+) '
    rb'(?:Master-Key:(?P<master>[0-9A-Fa-f]+)|[0-9A-Fa-f]+)\n'
)
# Offsets in the TLS record of a ClientHello or ServerHello
SESSION_ID_LENGTH = 43
SESSION_ID = 44


def session_id(hello: bytes) -> bytes:
    if len(hello) <= SESSION_ID_LENGTH:
        return b''
    length = hello[SESSION_ID_LENGTH]
    return hello[SESSION_ID : SESSION_ID + length].hex().encode()


def names_of(connections: Iterable[Connection]) -> set[bytes]:
    """Return the hexadecimal names under which a key log may have the keys of these connections."""
    names = set()
    for connection in connections:
        if connection.is_tls:
            names.add(connection.opening.client_random)
            names.add(session_id(connection.opening.server_payload))
    return names


def valid_lines(key_logs: Iterable[IO[bytes]]) -> Iterator[re.Match[bytes]]:
    for file in key_logs:
        file.seek(0)
        for line in file:
            if match := LINE.fullmatch(line):
                yield match


def master_secrets(key_logs: Iterable[IO[bytes]]) -> bytes:
    """Return the lines with a session ID, among which the plugin searches for those that Java has made up."""
    return b''.join(match[0] for match in valid_lines(key_logs) if match['master'])


class Keys:
    """The lines of the key logs that belong to recorded connections, whose openings must be known."""

    def __init__(self, recording: Traffic, key_logs: Iterable[IO[bytes]]) -> None:
        self._lines: dict[bytes, list[bytes]] = collections.defaultdict(list)  # by name
        wanted = names_of(recording.connections)
        masters = {}  # the master secrets of TLS 1.2, by session ID
        for match in valid_lines(key_logs):
            name = match['name'].lower()
            if name in wanted:
                self._lines[name].append(match[0])
            if match['master']:
                masters[name] = match['master']
        # Under the client's random, Wireshark's own dissector finds such a secret too.
        for connection in recording.connections:
            opening = connection.opening
            if master := masters.get(opening.key_name):
                self._lines[opening.client_random] = [b'CLIENT_RANDOM %s %s\n' % (opening.client_random, master)]

    def of(self, connections: Iterable[Connection]) -> bytes:
        """Return a key log that has only the keys of these connections."""
        lines: set[bytes] = set()
        for name in names_of(connections):
            lines.update(self._lines.get(name, []))
        return b''.join(sorted(lines))
