"""Follows TCP connections through the lines of `-z kafka,connections`, and adds their events to stories.

Only a request names the client of a connection, so earlier events are held back. If no request ever comes, they go to
the story of the host.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses

from kafkashark.concealing import secret_apis
from kafkashark.concealing.message_secrets import Json

from .clients import IN_FLIGHT, ClientIndex, Key
from .folding import Counts, Story
from .hosts import Hosts
from .rows import NO_RESPONSE, PLAIN, UNKNOWN

MAX_CONNECTIONS = 20_000  # that are remembered
# Once a connection without a request has this many retransmissions, they go to the story of its host.
MAX_HELD = 100

# An attempt to connect has one of these outcomes, or NO_RESPONSE.
ACCEPTED = PLAIN
REFUSED = 'refused'
ABANDONED = 'reset by client'
NO_TLS_REPLY = 'with a TLS ClientHello, no reply'


@dataclasses.dataclass(slots=True)
class Connection:
    host: str = ''
    broker: str = ''
    story: Story | None = None  # that of its client
    is_copy: bool = False  # It repeats the messages of another connection, as behind a proxy.
    opened: float | None = None  # the time of its SYN, if that was captured
    connect_ms: float = UNKNOWN
    outcome: str | None = NO_RESPONSE  # of the attempt to connect; None once that is in a story
    has_hello: bool = False  # The client has begun a TLS handshake.
    reply_protocol: str = ''  # what the server's first bytes look like, such as HTTP
    reply_time: float = 0.0
    has_requests: bool = False
    last_api: str = ''
    last_request_time: float = 0.0
    last_message_time: float = 0.0
    gap: int = 0  # the last frame that showed bytes to be missing
    close: Json | None = None  # the line of its `close` event
    # These are held back until the story is known.
    unmatched: Counts = dataclasses.field(default_factory=Counts)  # responses without a request
    retransmissions: list[Json] = dataclasses.field(default_factory=list)

    @property
    def is_unaccepted(self) -> bool:
        """Whether the capture has an attempt to connect that has failed or is still waiting."""
        return self.opened is not None and self.outcome in (NO_RESPONSE, REFUSED, ABANDONED)

    def note_message(self, message: Json) -> None:
        """Tell the story if the capture lacks something between the previous message and this one."""
        time = message['ms'] / 1000
        gap = message.get('gap', 0)
        lacks_request = message['direction'] == 'response' and message['number'] < 0
        if self.story and (gap > self.gap or lacks_request):
            self.story.add_unseen(self.last_message_time, time)
        self.gap = gap
        self.last_message_time = time

    def report_connect(self, story: Story) -> None:
        """Add the attempt to connect to a story, unless that was done before."""
        outcome = self.outcome
        self.outcome = None
        if self.opened is None or outcome is None:
            return
        if outcome == ACCEPTED and not self.has_requests:
            if self.reply_protocol:
                outcome = f'with {self.reply_protocol}'
            elif self.has_hello and self.close:
                outcome = NO_TLS_REPLY
            else:
                outcome = 'without a Kafka request'
        row = story.row('connect', None, outcome, is_failure=outcome in (REFUSED, NO_RESPONSE, NO_TLS_REPLY))
        row.add(self.opened, self.broker, self.connect_ms)

    def report_held(self, story: Story | None) -> None:
        """Move the events that were held back to a story. Without a story, only limit their number."""
        if not story:
            del self.retransmissions[MAX_HELD:]
            return
        story.add_unmatched_responses(self.unmatched)
        for line in self.retransmissions:
            row = story.row('retransmit', None, f'by {line["by"]}', is_failure=False)
            row.add(line['ms'] / 1000, line['broker'])
            if 'probe' in line:  # A tail loss probe does not show that anything was lost.
                row.notes['before a timeout'] += 1
            else:
                row.is_failure = True
        self.unmatched = Counts()
        self.retransmissions = []

    def report_close(self, story: Story, close: Json) -> None:
        side = close['by']
        is_kafka = self.has_requests or close['broker'] in story.index.known_brokers
        if side == 'broker' and not is_kafka:
            side = 'server'
        is_failure = side == 'broker' or (close['flag'] == 'RST' and self.has_requests)
        row = story.row('close', None, f'{close["flag"]} by {side}', is_failure)

        time = close['ms'] / 1000
        row.add(time, close['broker'])
        if 'after_alert' in close:
            row.notes['after the broker closed TLS'] += 1
        if self.opened is not None:
            row.lifetimes.add(1000 * (time - self.opened))
        if self.last_api:
            idle_seconds = max(time - self.last_request_time, 0)
            row.idle[self.last_api].add(1000 * idle_seconds)


class Connections:
    """The connections of a capture. Closed ones stay while there is room, because messages may follow the first FIN."""

    def __init__(self, index: ClientIndex, stories: dict[Key, Story], hosts: Hosts) -> None:
        self._index = index
        self._stories = stories
        self._hosts = hosts
        self._by_stream: dict[int, Connection] = {}

    def get(self, stream: int) -> Connection:
        """Return the connection of a TCP stream, and create it if necessary."""
        connection = self._by_stream.get(stream)
        if connection is None:
            if len(self._by_stream) >= MAX_CONNECTIONS:
                self._make_room()
            connection = self._by_stream[stream] = Connection()
        return connection

    def _make_room(self) -> None:
        """End up to half of the connections: those that are not open or, if all are, the oldest."""
        inactive = []
        for stream, connection in self._by_stream.items():
            if connection.close or connection.is_unaccepted:
                inactive.append(stream)
        streams = inactive or list(self._by_stream)
        for stream in streams[: MAX_CONNECTIONS // 2]:
            self._end(self._by_stream.pop(stream))

    def add(self, line: Json) -> None:
        """Process the line of a TCP event, such as {"event": "connect", "ms": 833, "stream": 1, ...}."""
        stream = line['stream']
        if line['event'] == 'connect' and stream in self._by_stream:  # The ports are used again.
            self._end(self._by_stream.pop(stream))
        connection = self.get(stream)
        connection.host = line['client']
        connection.broker = line['broker']
        self._update(connection, line)

    def _update(self, connection: Connection, line: Json) -> None:
        event = line['event']
        time = line['ms'] / 1000
        if event == 'connect':
            connection.opened = time
        elif event in ('accept', 'refuse'):
            if connection.opened is not None and connection.is_unaccepted:
                connection.outcome = REFUSED if event == 'refuse' else ACCEPTED
                connection.connect_ms = 1000 * (time - connection.opened)
        elif event == 'close':
            connection.close = line
            if connection.opened is not None and connection.outcome == NO_RESPONSE:
                connection.outcome = ABANDONED
        elif event == 'api_versions':
            self._add_undissected_request(connection, line)
        elif event == 'retransmit':
            self._add_retransmission(connection, line)
        elif event == 'client_hello':
            connection.has_hello = True
        elif event == 'reply':
            connection.reply_protocol = line['protocol']
            connection.reply_time = time

    def _add_undissected_request(self, connection: Connection, line: Json) -> None:
        """Note an ApiVersions request that was not dissected, because it went to the port of another protocol."""
        time = line['ms'] / 1000
        connection.has_requests = True
        connection.last_api = 'ApiVersions'
        connection.last_request_time = time
        client_id = secret_apis.concealed(line['client_id'])
        connection.story = self._stories.get(self._index.key_of(client_id, line['client']))
        if connection.story:
            connection.story.last_request = max(connection.story.last_request, time)

    def _add_retransmission(self, connection: Connection, line: Json) -> None:
        is_of_other_client = connection.has_requests and not connection.story
        if is_of_other_client or connection.is_copy or not self._index.is_selected(line['broker']):
            return
        connection.retransmissions.append(line)
        if len(connection.retransmissions) >= MAX_HELD:
            connection.report_held(self._hosts.story_of(connection.host))
        else:
            connection.report_held(connection.story)

    def finish(self) -> None:
        """End all connections, at the end of the capture."""
        for connection in sorted(self._by_stream.values(), key=lambda connection: connection.opened or 0):
            self._end(connection)

    def _is_syn_in_flight(self, connection: Connection) -> bool:
        if connection.opened is None or connection.outcome != NO_RESPONSE or connection.close:
            return False
        return self._index.seconds - connection.opened <= IN_FLIGHT

    def _end(self, connection: Connection) -> None:
        """Add the remaining events of a connection to the story of its client or host."""
        story = connection.story if connection.has_requests else self._hosts.story_of(connection.host)
        if not story or connection.is_copy or self._is_syn_in_flight(connection):
            return
        if connection.broker and not self._index.is_selected(connection.broker):
            return

        was_accepted = not connection.is_unaccepted  # report_connect() clears the outcome.
        connection.report_connect(story)
        connection.report_held(story)
        if connection.has_requests and connection.reply_protocol not in ('', 'TLS'):
            row = story.row('reply', None, f'in {connection.reply_protocol}', is_failure=True)
            row.add(connection.reply_time, connection.broker)
        if connection.close:
            if was_accepted:
                connection.report_close(story, connection.close)
        elif connection.has_requests:
            story.open_connections += 1
