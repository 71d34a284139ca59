"""Watches a growing TLS key log for handshakes whose last keys are still to come.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import re
import time

SECRET = re.compile(rb'^SERVER_(?P<kind>HANDSHAKE_TRAFFIC_SECRET|TRAFFIC_SECRET_0) (?P<random>\w{64}) ', re.MULTILINE)
MAX_READ = 1 << 20


class AwaitedKeys:
    """In TLS 1.3, a client logs its first key when the ServerHello arrives, and its last one only after it has verified
    the certificate. On a busy machine, a new Java process may take seconds for that. The handshake may also fail.
    """

    def __init__(self, path: str, patience: float) -> None:
        self._path = path
        self._patience = patience
        self._position = self._size()
        self._begun: dict[bytes, float] = {}  # the times of time.monotonic(), by the client's random

    def _size(self) -> int:
        try:
            return os.stat(self._path).st_size
        except OSError:
            return 0

    def _new_lines(self) -> bytes:
        size = self._size()
        self._position = min(self._position, size)
        if size == self._position:
            return b''
        try:
            with open(self._path, 'rb') as file:
                file.seek(self._position)
                lines = file.read(MAX_READ)
        except OSError:
            return b''
        if len(lines) < MAX_READ:
            lines = lines[: lines.rfind(b'\n') + 1]
        self._position += len(lines)
        return lines

    def has_any(self) -> bool:
        """Return whether a handshake that has begun within the patience lacks its last key."""
        now = time.monotonic()
        for secret in SECRET.finditer(self._new_lines()):
            if secret['kind'] == b'TRAFFIC_SECRET_0':
                self._begun.pop(secret['random'], None)
            else:
                self._begun[secret['random']] = now
        self._begun = {random: begun for random, begun in self._begun.items() if now - begun < self._patience}
        return bool(self._begun)
