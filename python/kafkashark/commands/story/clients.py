"""The first pass, which finds the clients of a capture in the lines of `-z kafka,exchanges`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import dataclasses
import re
from collections import Counter
from datetime import datetime, timedelta
from itertools import zip_longest
from typing import NamedTuple

from kafkashark.cli import reading
from kafkashark.cli.inputs import Inputs
from kafkashark.cli.selection import Selection, client_addresses, host_and_port, host_of
from kafkashark.concealing.message_secrets import Json
from kafkashark.concealing.secret_apis import concealed
from kafkashark.tshark import channel, plugin
from kafkashark.tshark.runner import WITHOUT_CAUSES
lazy from kafkashark.cli import unread

ESCAPE = re.compile(rb'\\x(..)|\\e')  # In a cell, \x09 is a byte, and \e is the empty string.
FIRST_PASS = [
    *WITHOUT_CAUSES,
    plugin.ROUTINE,
    '-zkafka,exchanges,norecords',
    '-zkafka,connections',
    '-zkafka,clients,json',
]
# If a request was sent within this many seconds of the end of the capture, its response may still be on its way.
IN_FLIGHT = 2.0
MAX_STREAMS = 100
MAX_CACHED = 10_000  # combinations of Names


class Key(NamedTuple):
    """What identifies a client."""

    client_id: str | None
    address: str


class Names(NamedTuple):
    """The cells of an exchange that describe its client. Each member has the name of its column."""

    client_id: bytes
    client: bytes
    client_software: bytes
    group: bytes
    transactional_id: bytes
    topics: bytes
    topic_ids: bytes
    api: bytes
    server: bytes
    server_port: bytes


def unescape(cell: bytes) -> str:
    def replace(match: re.Match[bytes]) -> bytes:
        digits = match[1] or b''
        return bytes.fromhex(digits.decode())

    return ESCAPE.sub(replace, cell).decode(errors='replace')


def parse_time(text: str) -> datetime:
    """Parse one of the plugin's times, without its nanoseconds and its time zone."""
    return datetime.fromisoformat(text[: len('2024-01-31T12:00:00.123456')])


@dataclasses.dataclass
class Client:
    client_id: str | None
    address: str  # the first one that it has used
    first: bytes  # the time of its first request in ISO 8601, which can be compared without parsing
    last: bytes
    requests: int = 0
    errors: int = 0
    addresses: set[str] = dataclasses.field(default_factory=set)  # both loopback addresses, or only `address`
    software: set[str] = dataclasses.field(default_factory=set)
    groups: set[str] = dataclasses.field(default_factory=set)
    transactional_ids: set[str] = dataclasses.field(default_factory=set)
    # The topics that the client has used. A topic whose name is unknown is listed by its ID.
    topics: set[str] = dataclasses.field(default_factory=set)
    topic_ids: set[str] = dataclasses.field(default_factory=set)
    probable_topics: dict[str, str] = dataclasses.field(default_factory=dict)  # names, by the ID in `topics`
    looked_up: set[str] = dataclasses.field(default_factory=set)  # topics in its Metadata
    is_member: bool = False  # of a group
    is_admin: bool = False  # It has described or listed groups.
    streams: set[bytes] = dataclasses.field(default_factory=set)  # up to MAX_STREAMS of its connections

    @property
    def key(self) -> Key:
        return Key(self.client_id, self.address)

    @property
    def unnamed_topics(self) -> set[str]:
        return self.topics & self.topic_ids

    @property
    def topic_selectors(self) -> set[str]:
        """All names and IDs that select the client by its topics."""
        return {*self.topics, *self.topic_ids, *self.probable_topics.values()}


class Syn(NamedTuple):
    host: str  # the sender
    ms: int  # milliseconds into the capture


class ConnectionFailures:
    """Counts the connections that failed before any request, by the address of the client."""

    def __init__(self) -> None:
        self.tcp: Counter[str] = Counter()  # The SYN was refused or not answered.
        self.tls: Counter[str] = Counter()  # The server answered the ClientHello with an alert or by closing.
        self._unanswered_syns: dict[int, Syn] = {}  # by stream
        self._hellos: set[int] = set()  # streams with an unanswered ClientHello

    def add(self, line: Json) -> None:
        """Process a line of `-z kafka,connections`."""
        event = line['event']
        if event == 'connect':
            self._unanswered_syns[line['stream']] = Syn(line['client'], line['ms'])
        elif event in ('accept', 'refuse', 'close') and line['stream'] in self._unanswered_syns:
            del self._unanswered_syns[line['stream']]
            if event == 'refuse':
                self.tcp[line['client']] += 1
        elif event == 'client_hello':
            self._hellos.add(line['stream'])
        elif event in ('reply', 'close') and line['stream'] in self._hellos:
            self._hellos.remove(line['stream'])
            if line.get('by') == 'broker' or line.get('protocol') == 'TLS alert':
                self.tls[line['client']] += 1

    def finish(self, end_ms: int) -> None:
        """Count the SYNs whose answers are overdue at the end of the capture."""
        for syn in self._unanswered_syns.values():
            if end_ms - syn.ms > 1000 * IN_FLIGHT:
                self.tcp[syn.host] += 1


class ClientIndex(reading.Probe):
    """Finds the clients, the length of the capture, the names of topic IDs, and the hosts that fail to connect."""

    def __init__(self, inputs: Inputs, options: list[str]) -> None:
        super().__init__(inputs, [*FIRST_PASS, *options])
        self.clients: dict[Key, Client] = {}
        self.topic_names: dict[str, str] = {}  # by ID
        self.probable_names: dict[str, str] = {}  # guessed names, by the ID of a topic whose name is unknown
        self.selected_brokers: set[str] = set()  # that --broker names
        self.known_brokers: set[str] = set()  # to which a client has sent a request
        self.connection_failures = ConnectionFailures()
        self.start = ''  # of the capture, in ISO 8601
        self.seconds = 0.0  # the length of the capture
        self._second_legs: set[bytes] = set()  # streams that are copies of others, as behind a proxy
        self._refused_logins: dict[Key, int] = {}  # The table of error codes does not show these refusals.
        self._columns: dict[bytes, int] = {}  # positions, by name
        self._name_columns: list[int] = []  # the positions of the members of Names
        self._cache: dict[tuple[bytes, ...], Client] = {}  # by the cells of Names, which mostly repeat

    def check_empty_result(self) -> None:
        """A name may stand for a client, a group or a host, so it rules out no traffic."""
        unread.check_empty_result(self, Selection(argparse.Namespace()))

    def subscribe(self, router: channel.Router) -> None:
        super().subscribe(router)
        router.on(channel.Documented.EVENT, self._add_event)
        router.on(channel.Documented.CLIENT, self._add_client_row)
        router.on(channel.Broker, lambda line: self.selected_brokers.add(line['broker']))

    def add(self, line: bytes) -> None:
        """Process a line of the table of exchanges, which begins with the names of its columns."""
        cells = line[:-1].split(b'\t')
        columns = self._columns
        if not columns:
            self._columns = {name: index for index, name in enumerate(cells)}
            self._name_columns = [self._columns[name.encode()] for name in Names._fields]
            return
        stream = cells[columns[b'stream']]
        if cells[columns[b'second_leg']]:
            self._second_legs.add(stream)
            return
        time = cells[columns[b'request_time']]
        if not time:
            return

        names = tuple([cells[index] for index in self._name_columns])
        client = self._cache.get(names)
        if client is None:
            client = self._learn(Names(*names), time)
        client.requests += 1
        if len(client.streams) < MAX_STREAMS:
            client.streams.add(stream)
        if cells[columns[b'routine']] == b'0':  # The cell is empty if there is no error.
            client.errors += 1
        if time < client.first:
            client.first = time
        if time > client.last:
            client.last = time

    def key_of(self, client_id: str | None, address: str) -> Key:
        """Return the key of the client that sends this ID from this address."""
        for known in client_addresses(client_id, address):
            if Key(client_id, known) in self.clients:
                return Key(client_id, known)
        return Key(client_id, address)

    def _client(self, client_id: str | None, address: str, time: bytes) -> Client:
        """Return the client that has sent a request at `time`, and create it if necessary."""
        key = self.key_of(client_id, address)
        if key not in self.clients:
            self.clients[key] = Client(client_id, address, first=time, last=time)
        self.clients[key].addresses.add(address)
        return self.clients[key]

    def _learn(self, names: Names, time: bytes) -> Client:
        """Record what a new combination of names says about its client, and return that client."""
        client_id = unescape(names.client_id) if names.client_id else None
        client = self._client(client_id, names.client.decode(), time)
        if software := unescape(names.client_software):
            client.software.add(software)
        if group := unescape(names.group):
            client.groups.add(group)
        if transactional_id := unescape(names.transactional_id):
            client.transactional_ids.add(transactional_id)
        if names.group and names.api.endswith((b'Heartbeat', b'JoinGroup')):
            client.is_member = True
        if b'Group' in names.api and (b'Describe' in names.api or b'List' in names.api):
            client.is_admin = True
        self._learn_topics(client, names)
        self.known_brokers.add(host_and_port(names.server.decode(), names.server_port.decode()))

        if len(self._cache) > MAX_CACHED:
            self._cache.clear()
        self._cache[names] = client
        return client

    def _learn_topics(self, client: Client, names: Names) -> None:
        topics = map(unescape, names.topics.split(b','))
        topic_ids = names.topic_ids.decode().split(',')
        for topic, topic_id in zip_longest(topics, topic_ids, fillvalue=''):
            if topic_id and topic_id != topic:
                self.topic_names[topic_id] = topic
            if names.api == b'Metadata':
                if topic:
                    client.looked_up.add(topic)
                continue
            if topic:
                client.topics.add(topic_id or topic)  # finish() replaces the ID by its final name.
            if topic_id:
                client.topic_ids.add(topic_id)

    def _add_event(self, line: Json) -> None:
        event = line['event']
        if event == 'end':
            self.seconds = line['ms'] / 1000
            start = parse_time(line['time']) - timedelta(seconds=self.seconds)
            self.start = start.isoformat(timespec='milliseconds') + 'Z'
            self.connection_failures.finish(line['ms'])
        elif event == 'api_versions':  # This request went to the port of another protocol, so it is not in the table.
            time = line['time'].encode()
            client = self._client(concealed(line['client_id']), line['client'], time)
            client.requests += 1
            client.last = max(client.last, time)
        else:
            self.connection_failures.add(line)
            if 'second_leg' in line:  # It may have shown only in SASL tokens, which are not in the table either.
                self._second_legs.add(b'%d' % line['stream'])

    def _add_client_row(self, line: Json) -> None:
        if line['refused_logins']:  # Each row of a client repeats its total.
            self._refused_logins[Key(line['client_id'], line['client'])] = line['refused_logins']
        if topic_id := line['topic_id']:
            # This overrides the table of exchanges, because the plugin may have withdrawn a name that it had inferred.
            self.topic_names[topic_id] = line['topic']
            if line['probable_topic']:
                self.probable_names[topic_id] = line['probable_topic']

    def finish(self) -> None:
        """Give the topics their final names, and drop the clients that are only copies. Call it after the last line."""
        for key, client in list(self.clients.items()):
            # The plugin recognizes a second leg only after some messages, which have already created a client.
            if client.streams and client.streams <= self._second_legs:
                del self.clients[key]
            for address in client.addresses:
                client.errors += self._refused_logins.get(Key(client.client_id, address), 0)
            client.topics = {self.topic_names.get(topic, topic) for topic in client.topics}
            guessed_ids = client.topics & self.probable_names.keys()
            client.probable_topics = {topic_id: self.probable_names[topic_id] for topic_id in guessed_ids}

    def is_selected(self, broker: str) -> bool:
        """Return whether --broker, if it is given, names this broker or its host."""
        wanted = self.selected_brokers
        return not wanted or broker in wanted or host_of(broker) in wanted

    def label_of(self, topic: str) -> str:
        """Return what a story calls a topic that a message refers to by its name or ID."""
        if probable := self.probable_names.get(topic):
            return f'{probable}?'
        return self.topic_names.get(topic, topic)

    def second_of(self, time: bytes) -> float:
        """Convert the time of a request to seconds into the capture."""
        start = datetime.fromisoformat(self.start.removesuffix('Z'))
        elapsed = parse_time(time.decode()) - start
        return min(max(elapsed.total_seconds(), 0), self.seconds)
