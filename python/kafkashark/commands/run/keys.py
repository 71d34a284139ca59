"""Finds the TLS keys of each connection in the program's key logs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import re
from collections.abc import Iterable
from typing import IO

from .heads import decrypted
from .recording import Connection, Recording

# Java's agent names a key of TLS 1.2 by the session ID, and all others by the client's random.
LINE = re.compile(rb'(?:RSA Session-ID:|[A-Z][A-Z_0-9]+ )([0-9A-Fa-f]+) (?:Master-Key:([0-9A-Fa-f]+)|[0-9A-Fa-f]+)\n')
RANDOM, SESSION_ID = 11, 43  # offsets in a hello
MAX_SHIFT = 8  # by which the orders of keys and of connections may differ


def client_random(connection: Connection) -> bytes:
    return connection.hellos[True][RANDOM:SESSION_ID].hex().encode()


def session_id(hello: bytes) -> bytes:
    return hello[SESSION_ID + 1 :][: hello[SESSION_ID]].hex().encode() if len(hello) > SESSION_ID else b''


def names_of(connection: Connection) -> set[bytes]:
    return {client_random(connection), session_id(connection.hellos[False])} if connection.is_tls else set()


class Keys:
    def __init__(self, recording: Recording, key_logs: Iterable[IO[bytes]]) -> None:
        self._lines: dict[bytes, list[bytes]] = collections.defaultdict(list)
        wanted, masters = {name for one in recording.connections for name in names_of(one)}, {}
        for file in key_logs:
            file.seek(0)
            for match in filter(None, map(LINE.fullmatch, file)):
                if match[1].lower() in wanted:
                    self._lines[match[1].lower()].append(match[0])
                if match[2]:
                    masters[match[1].lower()] = match[2]
        for server, client in (map(session_id, one.hellos) for one in recording.connections):
            if server != client:  # the server has chosen this ID
                masters.pop(server, None)
        self._try(recording, list(masters.values()))

    def _try(self, recording: Recording, masters: list[bytes]) -> None:
        """If a server issues tickets instead of session IDs, Java makes up an ID. Only decrypting tells whose it is."""
        left = [one for one in recording.connections if one.is_tls and one.hellos[False][SESSION_ID:][:1] == b'\0']
        left, shift = [one for one in left if not self.of([one])], 0
        while left and masters and shift < min(max(len(left), len(masters)), MAX_SHIFT):
            pairs = dict(zip(left, itertools.islice(itertools.cycle(masters), shift, None), strict=False))
            lines = {one: b'CLIENT_RANDOM %s %s\n' % (client_random(one), master) for one, master in pairs.items()}
            found = decrypted(recording, left, b''.join(lines.values()))
            self._lines.update({client_random(one): [lines[one]] for one in found})
            taken = {pairs[one] for one in found}
            left, masters = [one for one in left if one not in found], [one for one in masters if one not in taken]
            shift = 0 if found else shift + 1

    def of(self, connections: Iterable[Connection]) -> bytes:
        names = {name for one in connections for name in names_of(one)}
        return b''.join(sorted({line for name in names for line in self._lines.get(name, [])}))
