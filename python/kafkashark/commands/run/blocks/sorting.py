"""Sorts the connections of a growing recording into Kafka, HTTP and others.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import contextlib
import itertools
import os
from pathlib import Path

from kafkashark.tshark.ports import USUAL_PORTS

from ..events import EventFile
from ..http_messages import REQUEST_START
from ..recording import HEAD_SIZE, START_SIZE, Connection
from ..registries import Registries
from ..selection import Selection
from ..sockets import Step
from ..workspace import users_key_log
from .tail import Excerpt

MAX_TURNS = 14  # in which the two sides complete a tunnel with a login, a TLS handshake and a first exchange


def turns_in(steps: list[Step]) -> list[list[Step]]:
    """Group the steps that have bytes or a gap. In each group, one side sends without interruption."""
    with_bytes = (step for step in sorted(steps) if step.size or step.missing)
    return [list(turn) for _, turn in itertools.groupby(with_bytes, lambda step: step.is_from_client)]


def from_last_request(steps: list[Step], events: EventFile) -> list[Step]:
    """Return the steps of HTTP that must be read again with the next ones, because their call may be incomplete."""
    for first, *_ in reversed(turns_in(steps)):
        if first.is_from_client and REQUEST_START.match(events.read(first.offset, min(first.size, START_SIZE))):
            return [step for step in steps if step >= first]
    return steps


class Sorter:
    """Holds back the steps of a connection until its protocol is known."""

    def __init__(self, folder: Path) -> None:
        self.kafka: set[Connection] = set()
        self.without_keys: set[Connection] = set()  # their TLS cannot be decrypted
        self.ports = set(USUAL_PORTS)  # of Kafka
        self.registries = Registries(finds_definitions=True)
        self._folder = folder
        self._others: set[Connection] = set()
        self._held: dict[Connection, list[Step]] = collections.defaultdict(list)

    def sort(self, excerpt: Excerpt) -> tuple[Excerpt, bytes]:
        """Return the steps that are now known to be Kafka, and the TLS keys of the connections that begin in them."""
        http = {}
        unknown = {}
        for connection, steps in excerpt.by_connection.items():
            if connection in self._others:
                continue
            self._held[connection] += steps
            if REQUEST_START.match(connection.first_bytes):
                http[connection] = self._held[connection]
            elif connection.size and connection not in self.kafka:
                unknown[connection] = self._held[connection]
        self._read_http(Excerpt(excerpt.events, http))
        keys = self._recognize(Excerpt(excerpt.events, unknown)) if unknown else b''
        kafka = {connection: self._held.pop(connection) for connection in self.kafka.intersection(excerpt.connections)}
        return Excerpt(excerpt.events, kafka), keys

    def _read_http(self, excerpt: Excerpt) -> None:
        self.registries.read(excerpt)
        for connection, steps in excerpt.by_connection.items():
            self._held[connection] = from_last_request(steps, excerpt.events)

    def _select(self, excerpt: Excerpt) -> Selection:
        paths = self._folder / 'keys', users_key_log(self._folder, os.environ)
        with contextlib.ExitStack() as stack:
            key_logs = [stack.enter_context(path.open('rb')) for path in paths if path]
            return Selection(excerpt, key_logs, list(self.ports))

    def _recognize(self, excerpt: Excerpt) -> bytes:
        """Judge connections by their steps so far. Return the TLS keys of those that are Kafka."""
        selection = self._select(excerpt)
        self.kafka |= selection.kafka
        self.ports |= selection.ports
        self.without_keys.difference_update(excerpt.connections)
        self.without_keys |= selection.without_keys
        for connection, steps in excerpt.by_connection.items():
            has_shown_enough = connection.size >= HEAD_SIZE or len(turns_in(steps)) > MAX_TURNS
            if has_shown_enough and connection not in self.kafka:
                self._others.add(connection)
                del self._held[connection]
        return selection.keys
