"""Folds the events of one client or host into rows and tables of values.

A row (rows.py) counts the events with one API, version and outcome. A table (series.py) follows the fields of their
messages at each place, which is what a value belongs to, such as a partition.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import enum
from collections import defaultdict, deque
from collections.abc import Container
from typing import NamedTuple

from kafkashark.concealing.message_secrets import Json

from .clients import IN_FLIGHT, Client, ClientIndex
from .field_names import PURPOSES
from .fields import Flattener
from .rhythm import Rhythm
from .rows import (
    EMPTY,
    INCOMPLETE,
    MALFORMED,
    NO_PAYLOAD,
    NO_RESPONSE,
    PLAIN,
    SUCCESSES,
    THROTTLED,
    UNKNOWN,
    Payload,
    Row,
    Shape,
    count_places,
)
from .series import Table
from .words import NOWHERE, Place

MIN_TRANSFER = 100  # milliseconds on the network from which a transfer is mentioned
MAX_MEMBER_IDS = 101  # the current one, and a hundred earlier ones
BATCH_FIELDS = 'compression', 'producerId', 'producerEpoch'
RowKey = tuple[str, int | None, str]  # API, version and outcome; a plain tuple, since each exchange makes several


class Omission(enum.Enum):
    """Why messages have no row. The value is the text that follows their number."""

    HANDSHAKE = 'successful ApiVersions'
    FIRST_JOIN = 'MEMBER_ID_REQUIRED'  # Like the handshake, this step belongs to every start.
    IN_FLIGHT = 'in flight at the end'
    UNDECRYPTED = 'whose response could not be decrypted'
    TOO_MANY = 'in excess of the limit for those without a response'
    NO_HEADER = 'without a readable header'
    NO_REQUEST = 'without a captured request'
    UNEXPECTED = 'sent despite acks=0'


@dataclasses.dataclass
class Counts:
    requests: int = 0
    responses: int = 0
    records: int = 0
    has_unread: bool = False  # Some of the messages may have further records.


class Tables(NamedTuple):
    requests: Table
    responses: Table


def api_of(request: Json) -> str:
    if request['api']:
        return str(request['api'])
    if request['api_key'] is None:
        return 'SASL token'
    return f'API {request["api_key"]}'


def purpose_of(body: Json) -> str:
    """Return `join`, `leave` or `abort` if a request does that, or else an empty string."""
    for name, purposes in PURPOSES.items():
        if name in body:
            return purposes.get(body[name], '')
    return ''


def outcomes_of(request: Json, response: Json | None, errors: list[str]) -> list[str]:
    """Return the errors of an exchange, followed by outcomes such as THROTTLED. A plain success has none."""
    outcomes = []
    for error in errors:
        is_number = error.lstrip('-').isdigit()
        outcomes.append(f'error {error}' if is_number else error)
    if response and response['body'] and response['body'].get('@throttle', 0) > 0:
        outcomes.append(THROTTLED)

    last = response or request
    why_incomplete = request.get('incomplete') or last.get('incomplete')
    if why_incomplete not in (None, 'records_not_read'):
        outcomes.append(INCOMPLETE)
    elif 'malformed' in request or 'malformed' in last:
        outcomes.append(MALFORMED)
    elif not response and 'is_one_way' not in request:
        outcomes.append(NO_RESPONSE)
    elif response and not outcomes and is_empty_fetch(request, response):
        outcomes.append(EMPTY)
    return outcomes


def is_empty_fetch(request: Json, response: Json) -> bool:
    if 'records' in request or response.get('records'):
        return False
    return 'records' in response or 'maxWaitMs' in (request['body'] or ())


def add_transfers(row: Row, request: Json, response: Json | None, response_ms: float) -> None:
    """Record the phases on the network. One is slow if it took at least as long as the wait for the broker."""
    sending = request.get('send_ms', 0)
    receiving = response.get('receive_ms', 0) if response else 0
    retransmitting = response.get('retransmit_ms', 0) if response else 0
    if sending + receiving + retransmitting < MIN_TRANSFER:
        return
    waiting = response_ms - max(receiving, retransmitting)
    for phase, ms in ('sending', sending), ('receiving', receiving), ('retransmissions', retransmitting):
        row.transfers[phase] = max(row.transfers.get(phase, 0), ms)
        if ms >= max(waiting, MIN_TRANSFER):
            row.slow_transfers.add(phase)


class Story:
    """Collects what a client has done or, if `client` is None, what a host has done without a client ID.

    `topics` are those whose metadata is shown.
    """

    def __init__(self, index: ClientIndex, address: str, client: Client | None, topics: Container[str]) -> None:
        self.index = index
        self.address = address
        self.client = client
        self.rows: dict[RowKey, Row] = {}
        # Each row of an API and version has a bit, by which a series remembers where its values come from.
        self.row_bits: dict[tuple[str, int | None], dict[Row, int]] = defaultdict(dict)
        self.activity: dict[str, Rhythm] = defaultdict(Rhythm)  # of all requests, with or without a row, by API
        self.unseen = Rhythm()  # the times in which the capture may lack requests
        # The SUCCESSES of an API share the tables of the outcome PLAIN, so that their values form one series.
        self.tables: dict[RowKey, Tables] = defaultdict(lambda: Tables({}, {}))
        self.left_out: dict[Omission, Counts] = defaultdict(Counts)
        # For each partition, this has the time of the last Fetch that got records, and the offset after them.
        self.received: dict[Place, tuple[float, int]] = {}
        self.users: set[str] = set()
        self.open_connections = 0  # at the end of the capture
        self.last_request = 0.0
        self.is_shared = False  # Several group members take turns under this client ID.
        self.has_several_groups = client is not None and len(client.groups) > 1
        self.flattener = Flattener(index.label_of, topics, self.has_several_groups)
        self._member_ids: deque[str] = deque(maxlen=MAX_MEMBER_IDS)

    def row(self, api: str, version: int | None, outcome: str, is_failure: bool) -> Row:
        """Return the row with this API, version and outcome, and create it if necessary."""
        key = api, version, outcome
        if key not in self.rows:
            self.rows[key] = Row(api, version, outcome, is_failure, self.index.seconds)
            bits = self.row_bits[api, version]
            bits[self.rows[key]] = 1 << len(bits)
        return self.rows[key]

    def rows_with(self, api: str, version: int | None, bits: int) -> list[Row]:
        return [row for row, bit in self.row_bits[api, version].items() if bit & bits]

    def leave_out(self, reason: Omission, *, requests: int = 0, responses: int = 0) -> None:
        counts = self.left_out[reason]
        counts.requests += requests
        counts.responses += responses

    def add_unmatched_responses(self, unmatched: Counts) -> None:
        if not unmatched.responses:
            return
        counts = self.left_out[Omission.NO_REQUEST]
        counts.responses += unmatched.responses
        counts.records += unmatched.records
        if unmatched.has_unread:
            counts.has_unread = True
        # These responses may have delivered records, so a higher fetch offset does not show that any were skipped.
        self.flattener.delivered.clear()

    def add_unseen(self, start: float, end: float) -> None:
        """Note a time in which the capture lacks messages of the client, which rules out a pause or a skip."""
        self.unseen.add(start, end)
        self.flattener.delivered.clear()

    def add_activity(self, request: Json) -> None:
        """Note the time in which a request was sent, whether or not it gets a row."""
        end = request['ms'] / 1000
        start = end - request.get('send_ms', 0) / 1000
        self.activity[api_of(request)].add(start, end)
        if end > self.last_request:
            self.last_request = end

    def add_unselected(self, message: Json) -> None:
        """Note a message of a broker that is not selected, because it may rule out a pause or a skip."""
        if message['direction'] == 'request':
            self.add_activity(message)
            return
        for outline in message.get('records', ()):
            place = '', self.index.label_of(outline['topic']), outline['partition']
            self.flattener.delivered.pop(place, None)

    def add_exchange(self, request: Json, response: Json | None, errors: list[str], waited: float = UNKNOWN) -> None:
        """Add a request with its response. If it has none, `waited` is how many milliseconds it has waited."""
        if errors == [Omission.FIRST_JOIN.value] and response and 'routine' in response:
            self.leave_out(Omission.FIRST_JOIN, requests=1, responses=1)
            return
        last = response or request
        why_incomplete = request.get('incomplete') or last.get('incomplete')
        if why_incomplete == 'capture_ended' and self.index.seconds - request['ms'] / 1000 < IN_FLIGHT:
            self.leave_out(Omission.IN_FLIGHT, requests=1, responses=1 if response else 0)
            return

        body = request['body'] or {}
        purpose = purpose_of(body)
        outcomes = outcomes_of(request, response, errors)
        outcome = ' '.join([purpose, *outcomes]).strip()
        row = self.row(api_of(request), request['api_version'], outcome, is_failure=not SUCCESSES.issuperset(outcomes))
        if response and 'routine' in response:
            row.routine_responses += 1
        row.has_several_errors = len(errors) > 1
        row.is_damaged = INCOMPLETE in outcomes or MALFORMED in outcomes

        if why_incomplete:
            row.notes[why_incomplete.replace('_', ' ')] += 1
        if response and THROTTLED in outcomes:
            row.throttle.add(response['body']['@throttle'], time=0)  # The time of the longest one is never shown.
        if waited != UNKNOWN:
            row.waits.add(waited)
        row.long_poll = max(row.long_poll, body.get('maxWaitMs', 0))
        if 'user' in request:
            self.users.add(request['user'])
        if not row.is_failure and body.get('memberId'):
            self._add_member_id(body['memberId'])

        self._add_fields(row, request, response, purpose)
        if row.is_damaged or NO_RESPONSE in outcomes:
            self.flattener.delivered.clear()  # The client may have received records that the capture lacks.
        self._add_places(row)
        self._add_event(row, request, response)

    def _add_member_id(self, member_id: str) -> None:
        """Detect members that share the client ID. A single member never returns to an earlier member ID."""
        if self._member_ids and member_id == self._member_ids[-1]:
            return
        if member_id in self._member_ids:
            self.is_shared = True
        self._member_ids.append(member_id)

    def _add_fields(self, row: Row, request: Json, response: Json | None, purpose: str) -> None:
        outcome = row.outcome if row.is_failure or purpose else PLAIN
        tables = self.tables[row.api, row.version, outcome]
        row_bit = self.row_bits[row.api, row.version][row]
        self.flattener.add_request(tables.requests, request['ms'] / 1000, request, row_bit)
        if 'records' in request:
            self._add_batch_fields(row, tables.requests, request)
        if not response:
            return
        if purpose == 'leave':
            success_table: Table = {}  # The response only confirms the request, so its values are discarded.
        elif row.is_damaged:  # A list that is cut off would look like a change.
            success_table = tables.responses
        else:
            success_table = self.tables[row.api, row.version, PLAIN].responses
        self.flattener.add_response(success_table, tables.responses, response['ms'] / 1000, response)

    def _add_batch_fields(self, row: Row, table: Table, request: Json) -> None:
        """Add the values from the batch headers of a request. It has an outline of them for each partition."""
        time = request['ms'] / 1000
        is_idempotent = True
        previous = None
        for outline in request['records']:
            values = {name: outline[name] for name in BATCH_FIELDS if name in outline}
            if values != previous:  # A series counts requests, not their partitions.
                self.flattener.add_values(table, time, NOWHERE, values)
            previous = values
            if 'producerId' not in outline:
                continue
            if outline['producerId'] < 0:
                is_idempotent = False
                continue
            place = '', self.index.label_of(outline['topic']), outline['partition']
            producer = outline['producerId'], outline['producerEpoch']
            self.flattener.add_values(table, time, place, {'baseSequence': outline['baseSequence']}, producer)
        if not is_idempotent:
            row.notes['not idempotent'] += 1

    def _add_places(self, row: Row) -> None:
        """Count where the exchange that was just flattened had errors, and which of its topics had none."""
        failed_topics: set[str] = set()
        for error, places in self.flattener.errors.items():
            count_places(row.error_places[error], set(places))
            failed_topics.update(topic for _, topic, _ in places)
        if failed_topics and row.is_damaged:  # The missing part may have more errors.
            return
        if '' not in failed_topics:  # An error outside any topic applies to all of them.
            topics = self.flattener.requested_topics - failed_topics
            count_places(row.topics_without_error, [('', topic, None) for topic in topics])

    def _add_event(self, row: Row, request: Json, response: Json | None) -> None:
        """Add the times, sizes and records of an exchange to its row."""
        row.total_bytes += request['size']
        response_ms = UNKNOWN
        if response:
            row.responses += 1
            row.total_bytes += response['size']
            if response['response_ms'] is not None:
                response_ms = response['response_ms']
        add_transfers(row, request, response, response_ms)

        if response and 'records' in response:
            payload = self._add_records(row, request, response)
        elif 'records' in request:
            payload = self._add_records(row, request, request)
        else:
            payload = NO_PAYLOAD
        row.add(request['ms'] / 1000, request['broker'], response_ms, payload)

    def _add_records(self, row: Row, request: Json, message: Json) -> Payload:
        """Add the records of `message`, which is the request or its response, and return their totals.

        The message has an outline of the records of each partition. Its `shapes` count the records by the formats of
        their keys and values. Each is [name, count, first offset, is_data], as in ["key null, value text", 3, 0, true].
        """
        is_fetched = message is not request
        request_time = request['ms'] / 1000
        message_time = message['ms'] / 1000
        records = 0
        size = 0
        age = UNKNOWN
        for outline in message['records']:
            topic = self.index.label_of(outline['topic'])
            place = '', topic, outline['partition']
            count = outline['count']
            records += count
            size += outline['bytes']
            row.batches += max(outline['batches'] - outline.get('markers', 0), 0)  # A marker is a batch of its own.
            row.topic_records[topic] += count
            if outline['timestamp'] >= 0:
                age = max(age, message['timestamp'] - outline['timestamp'])
            if is_fetched and outline['next'] >= 0:
                delivered = self.flattener.delivered
                delivered[place] = max(delivered.get(place, 0), outline['next'])
                self.received[place] = request_time, outline['next']
            for name, shape_count, offset, is_data in outline['shapes']:
                if name in row.shapes:
                    row.shapes[name].count += shape_count
                else:
                    first_offset = offset if is_fetched else None
                    row.add_shape(name, Shape(shape_count, message_time, place, first_offset, is_data))
        return Payload(records, size, age)
