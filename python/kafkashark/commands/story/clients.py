"""Finds the clients of a capture in the lines of `-z kafka,exchanges`, and those that a name refers to.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import json
import re
from collections import Counter
from datetime import datetime, timedelta
from itertools import zip_longest

from kafkashark.cli import reading
from kafkashark.cli.inputs import Inputs
from kafkashark.concealing.message_secrets import Json
from kafkashark.concealing.secret_apis import concealed
from kafkashark.tshark.runner import WITHOUT_CAUSES

Key = tuple[str | None, str]  # client ID and address
ESCAPE = re.compile(rb'\\x(..)|\\e')
FIRST_PASS = [*WITHOUT_CAUSES, '-zkafka,exchanges', '-zkafka,connections', '-zkafka,clients,json']
IN_FLIGHT = 2.0  # seconds before the end of the capture, in which a missing response means nothing
MAX_STREAMS = 100
ROUTINE_ERRORS = ['MEMBER_ID_REQUIRED']  # the first step of joining a group
NAMES = (
    b'client_id client client_software group transactional_id topics topic_ids api server server_port errors'.split()
)


def unescape(cell: bytes) -> str:
    return ESCAPE.sub(lambda match: bytes.fromhex((match[1] or b'').decode()), cell).decode(errors='replace')


@dataclasses.dataclass
class Client:
    client_id: str | None
    address: str
    first: bytes  # the time of a request
    last: bytes
    requests: int = 0
    errors: int = 0
    software: set[str] = dataclasses.field(default_factory=set)
    groups: set[str] = dataclasses.field(default_factory=set)
    transactional_ids: set[str] = dataclasses.field(default_factory=set)
    topics: set[str] = dataclasses.field(default_factory=set)  # that it has used
    topic_ids: set[str] = dataclasses.field(default_factory=set)
    probable_topics: dict[str, str] = dataclasses.field(default_factory=dict)  # names, by the ID in `topics`
    looked_up: set[str] = dataclasses.field(default_factory=set)  # topics in its Metadata
    is_member: bool = False  # of a group
    is_admin: bool = False  # it has described or listed groups
    streams: set[bytes] = dataclasses.field(default_factory=set)  # up to MAX_STREAMS of its connections

    @property
    def unnamed_topics(self) -> set[str]:
        return self.topics & self.topic_ids

    @property
    def topic_words(self) -> set[str]:
        """All names and IDs that select the client by its topics."""
        return {*self.topics, *self.topic_ids, *self.probable_topics.values()}


class ClientIndex(reading.Probe):
    """The first pass. It also finds the length of the capture, the names of topic IDs, and hosts that fail."""

    def __init__(self, inputs: Inputs, tcp: list[str], options: list[str]) -> None:
        super().__init__(inputs, tcp, [*FIRST_PASS, *options])
        self.clients: dict[Key, Client] = {}
        self.topic_names: dict[str, str] = {}  # by ID
        self.probable_names: dict[str, str] = {}  # of the IDs that have no certain one
        self.selected_brokers: set[str] = set()  # that --broker names
        self.known_brokers: set[str] = set()  # to which a client has sent a request
        self._second_legs: set[bytes] = set()  # streams
        self.failed_connections: Counter[str] = Counter()  # refused or not answered, by the client's address
        self.rejected_connections: Counter[str] = Counter()  # closed after a ClientHello, without a reply
        self._attempts: dict[int, tuple[str, int]] = {}  # The address and time of each unanswered SYN, by stream.
        self._hellos: set[int] = set()  # streams that wait for that reply
        self.start, self.seconds = '', 0.0
        self._columns: dict[bytes, int] = {}
        self._known: dict[tuple[bytes, ...], Client] = {}  # by the cells of NAMES, which mostly repeat

    def add(self, line: bytes) -> None:
        if line.startswith(b'{'):
            self._add_event(json.loads(line))
            return
        cells, columns = line[:-1].split(b'\t'), self._columns
        if not columns:
            self._columns = {name: index for index, name in enumerate(cells)}
            self._names = [self._columns[name] for name in NAMES]
        elif cells[columns[b'second_leg']]:
            self._second_legs.add(cells[columns[b'stream']])
        elif time := cells[columns[b'request_time']]:
            names = tuple([cells[index] for index in self._names])
            client = self._known.get(names) or self._learn(names, time)
            client.requests += 1
            if len(client.streams) < MAX_STREAMS:
                client.streams.add(cells[columns[b'stream']])
            client.errors += bool(names[-1]) and names[-1].decode() not in ROUTINE_ERRORS
            client.first, client.last = min(client.first, time), max(client.last, time)

    def _learn(self, cells: tuple[bytes, ...], time: bytes) -> Client:
        client_id, address, software, group, transactional_id, topics, ids, api, server, port, _ = cells
        key = unescape(client_id) if client_id else None, address.decode()
        client = self.clients.setdefault(key, Client(*key, time, time))
        for names, cell in (
            (client.software, software),
            (client.groups, group),
            (client.transactional_ids, transactional_id),
        ):
            names.update(filter(None, [unescape(cell)]))
        host = server.decode()
        self.known_brokers.add(f'[{host}]:{port.decode()}' if ':' in host else f'{host}:{port.decode()}')
        client.is_member |= bool(group) and api.endswith((b'Heartbeat', b'JoinGroup'))
        client.is_admin |= b'Group' in api and (b'Describe' in api or b'List' in api)
        listed = list(zip_longest(map(unescape, topics.split(b',')), ids.decode().split(','), fillvalue=''))
        self.topic_names.update((one, name) for name, one in listed if one and one != name)
        if api == b'Metadata':
            client.looked_up.update(name for name, _ in listed if name)
        else:
            client.topics.update(one or name for name, one in listed if name)
            client.topic_ids.update(one for _, one in listed if one)
        if len(self._known) > 10_000:
            self._known.clear()
        self._known[cells] = client
        return client

    def _add_event(self, line: Json) -> None:
        event = line.get('event')
        if event == 'end':
            self.seconds = line['ms'] / 1000
            start = datetime.fromisoformat(line['time'][:26]) - timedelta(seconds=self.seconds)
            self.start = start.isoformat(timespec='milliseconds') + 'Z'
            overdue = (host for host, ms in self._attempts.values() if line['ms'] - ms > 1000 * IN_FLIGHT)
            self.failed_connections.update(overdue)
        elif event == 'connect':
            self._attempts[line['stream']] = line['client'], line['ms']
        elif event in ('accept', 'refuse', 'close') and line['stream'] in self._attempts:
            del self._attempts[line['stream']]
            self.failed_connections[line['client']] += event == 'refuse'
        elif event == 'client_hello':
            self._hellos.add(line['stream'])
        elif event in ('reply', 'close') and line['stream'] in self._hellos:
            self._hellos.remove(line['stream'])
            self.rejected_connections[line['client']] += (
                line.get('by') == 'broker' or line.get('protocol') == 'TLS alert'
            )
        elif event == 'api_versions':
            key, time = (concealed(line['client_id']), line['client']), line['time'].encode()
            client = self.clients.setdefault(key, Client(*key, time, time))
            client.requests += 1
            client.last = max(client.last, time)
        elif line.get('type') == 'broker':
            self.selected_brokers.add(line['broker'])
        elif topic_id := line.get('topic_id'):  # this has the last word, because an inferred name may be taken back
            self.topic_names[topic_id] = line['topic']
            if line['probable_topic']:
                self.probable_names[topic_id] = line['probable_topic']

    def finish(self) -> None:
        """To be called after the last line."""
        for key, client in list(self.clients.items()):
            if client.streams and client.streams <= self._second_legs:  # a copy shows only after some messages
                del self.clients[key]
            client.topics = {self.topic_names.get(topic, topic) for topic in client.topics}
            client.probable_topics = {
                one: self.probable_names[one] for one in client.topics & self.probable_names.keys()
            }

    def label_of(self, topic: str) -> str:
        """Return what a story calls a topic that a message refers to by its name or ID."""
        probable = self.probable_names.get(topic)
        return f'{probable}?' if probable else self.topic_names.get(topic, topic)

    def second_of(self, time: bytes) -> float:
        elapsed = datetime.fromisoformat(time.decode()[:26]) - datetime.fromisoformat(self.start[:-1])
        return min(max(elapsed.total_seconds(), 0), self.seconds)


def named_by(name: str, clients: list[Client]) -> list[Client]:
    """Return the clients that a name refers to, the closest first.

    A whole client ID is not also taken as a part of others, such as app-1 of app-12. A tool that has only looked at a
    group or a topic is left out if others use it.
    """
    exact = [client for client in clients if name in (client.client_id, client.address)]
    of_group = [client for client in clients if name in client.groups or name in client.transactional_ids]
    of_group = [client for client in of_group if client.is_member or not client.is_admin] or of_group
    partial = [client for client in clients if not exact and name in (client.client_id or '')]
    of_topic = [client for client in clients if name in client.topic_words]
    interested = [
        client
        for client in clients
        if name in client.looked_up and not (of_topic and (client.topics or len(client.looked_up) > 1))
    ]
    kinds = exact, of_group, partial, of_topic, interested
    return [client for kind in kinds for client in sorted(kind, key=lambda client: not client.topics)]
