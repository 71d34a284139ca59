"""Finds the TLS keys of each connection in the program's key logs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import itertools
import re
from collections.abc import Iterable, Iterator
from typing import IO

from .heads import decrypted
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


@dataclasses.dataclass
class Trials:
    """How Keys searches for the connections of master secrets, and the secrets that it has assigned so far."""

    max_shifts: int = 8  # The search ends after this many shifts in a row that decrypt nothing.
    starts_with_latest: bool = False
    assigned: dict[Connection, bytes] = dataclasses.field(default_factory=dict)


def key_line(connection: Connection, master: bytes) -> bytes:
    return b'CLIENT_RANDOM %s %s\n' % (connection.opening.client_random, master)


def session_id(hello: bytes) -> bytes:
    if len(hello) <= SESSION_ID_LENGTH:
        return b''
    length = hello[SESSION_ID_LENGTH]
    return hello[SESSION_ID : SESSION_ID + length].hex().encode()


def has_empty_session_id(connection: Connection) -> bool:
    return connection.is_tls and connection.opening.server_payload[SESSION_ID_LENGTH:SESSION_ID] == b'\0'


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


class Keys:
    """The lines of the key logs that belong to recorded connections, whose openings must be known."""

    def __init__(self, recording: Traffic, key_logs: Iterable[IO[bytes]], trials: Trials) -> None:
        self._trials = trials
        self._lines: dict[bytes, list[bytes]] = collections.defaultdict(list)  # by name
        wanted = names_of(recording.connections)
        masters = {}  # the master secrets of TLS 1.2, by session ID
        for match in valid_lines(key_logs):
            name = match['name'].lower()
            if name in wanted:
                self._lines[name].append(match[0])
            if match['master']:
                masters[name] = match['master']
        # Only secrets under a session ID that Java has made up need a trial. An ID in a ServerHello that does not
        # repeat the client's was chosen by the server, so the connection of its secret is known.
        for connection in recording.connections:
            server_id = session_id(connection.opening.server_payload)
            if server_id != session_id(connection.opening.client_payload):
                masters.pop(server_id, None)
        self._assign_by_trial(recording, list(masters.values()))
        for connection in recording.connections:
            if master := trials.assigned.get(connection):
                self._lines[connection.opening.client_random] = [key_line(connection, master)]

    def _assign_by_trial(self, recording: Traffic, masters: list[bytes]) -> None:
        """Find the connections of master secrets by trying to decrypt them.

        If a server issues tickets instead of session IDs, Java logs the secret under an ID that it has made up.
        Secrets and connections are in nearly the same order. So each run of tshark tries them pairwise, and if no
        pair fits, the next run shifts the secrets by one.
        """
        without_id = filter(has_empty_session_id, recording.connections)
        keyless = [one for one in without_id if one not in self._trials.assigned and not self.of([one])]
        if self._trials.starts_with_latest:
            keyless = keyless[::-1]
            masters = masters[::-1]
        shift = 0
        while keyless and masters:
            possible_shifts = max(len(keyless), len(masters))
            if shift >= min(possible_shifts, self._trials.max_shifts):
                break
            shifted = itertools.islice(itertools.cycle(masters), shift, None)
            guesses = dict(zip(keyless, shifted, strict=False))
            found = self._keep_right_guesses(recording, guesses)
            taken = {guesses[connection] for connection in found}
            keyless = [connection for connection in keyless if connection not in found]
            masters = [master for master in masters if master not in taken]
            shift = 0 if found else shift + 1

    def _keep_right_guesses(self, recording: Traffic, guesses: dict[Connection, bytes]) -> set[Connection]:
        """Assign each master secret that decrypts its connection, and return those connections."""
        lines = [key_line(connection, master) for connection, master in guesses.items()]
        found = decrypted(recording, list(guesses), b''.join(lines))
        for connection in found:
            self._trials.assigned[connection] = guesses[connection]
        return found

    def of(self, connections: Iterable[Connection]) -> bytes:
        """Return a key log that has only the keys of these connections."""
        lines: set[bytes] = set()
        for name in names_of(connections):
            lines.update(self._lines.get(name, []))
        return b''.join(sorted(lines))
