"""Folds the events of one client or host into rows and tables of values.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from collections.abc import Container

from kafkashark.concealing.message_secrets import Json

from .clients import IN_FLIGHT, ROUTINE_ERRORS, Client, ClientIndex
from .field_names import PURPOSES
from .fields import Flattener, Table
from .rows import MIN_TRANSFER, UNKNOWN, Row
from .words import NOWHERE, Place

SUCCESSES = {'', 'empty', 'throttled'}  # the values in these rows of an API form one series
UNMATCHED = 'without a captured request'
RowKey = tuple[str, int | None, str]  # API, version and outcome


def outcome_of(request: Json, response: Json | None, errors: list[str]) -> list[str]:
    last = response or request
    outcome = [f'error {error}' if error.lstrip('-').isdigit() else error for error in errors]
    if response and (response['body'] or {}).get('@throttle', 0) > 0:
        outcome.append('throttled')
    if (request.get('incomplete') or last.get('incomplete')) not in (None, 'records_not_read'):
        outcome.append('incomplete')
    elif 'malformed' in request or 'malformed' in last:
        outcome.append('malformed')
    elif not response and 'is_one_way' not in request:
        outcome.append('no response')
    elif not outcome and response and 'records' not in request and not response.get('records'):
        is_fetch = 'records' in response or 'maxWaitMs' in (request['body'] or ())
        return ['empty'] if is_fetch else []
    return outcome


class Story:
    """`client` is None for what a host has done without a client ID. `topics` are those whose metadata is shown."""

    def __init__(self, index: ClientIndex, address: str, client: Client | None, topics: Container[str]) -> None:
        self.index, self.address, self.client = index, address, client
        self.rows: dict[RowKey, Row] = {}
        self.tables: dict[RowKey, tuple[Table, Table]] = defaultdict(lambda: ({}, {}))  # of requests and responses
        self.left_out: dict[str, list[int]] = {}  # requests and responses, by reason
        self.unmatched_records = 0  # in the responses without a request
        self.received: dict[Place, tuple[float, int]] = {}  # The last Fetch with records, and the offset after them.
        self.users: set[str] = set()
        self.open_connections = 0  # at the end of the capture
        self.last_request = 0.0
        self.is_shared = False  # several members of groups take turns under this client ID
        self.flattener = Flattener(index.label_of, topics, bool(client and len(client.groups) > 1))
        self._member_ids: list[str] = []  # the latest ones

    def row(self, api: str, version: int | None, outcome: str, is_failure: bool) -> Row:
        key = api, version, outcome
        if key not in self.rows:
            self.rows[key] = Row(api, version, outcome, is_failure, self.index.seconds)
        return self.rows[key]

    def leave_out(self, reason: str, requests: int, responses: int) -> None:
        counts = self.left_out.setdefault(reason, [0, 0])
        counts[0] += requests
        counts[1] += responses

    def add_unmatched_responses(self, count: int, records: int) -> None:
        if count:
            self.unmatched_records += records
            self.leave_out(UNMATCHED, 0, count)
            self.flattener.delivered.clear()

    def add_lookup(self, time: float, server: str, ms: float, outcome: str, name: str, addresses: Json) -> None:
        row = self.row('DNS', None, outcome, bool(outcome))
        row.add(time, server, ms)
        if outcome:
            row.add_places(outcome, [(name, '', None)])
        else:
            self.flattener.add_values(self.tables['DNS', None, ''][1], time, (name, '', None), addresses)

    def add_exchange(self, request: Json, response: Json | None, errors: list[str], waited: float = UNKNOWN) -> None:
        """`waited` is how long a request without a response has waited, in milliseconds."""
        body, cut = request['body'] or {}, request.get('incomplete') or (response or request).get('incomplete')
        if errors == ROUTINE_ERRORS:
            self.leave_out(errors[0], 1, 1)
            return
        if cut == 'capture_ended' and self.index.seconds - request['ms'] / 1000 < IN_FLIGHT:
            self.leave_out('in flight at the end', 1, bool(response))
            return
        api = request['api'] or ('SASL token' if request['api_key'] is None else f'API {request["api_key"]}')
        outcome, purpose = ' '.join(outcome_of(request, response, errors)), ''
        for name in body.keys() & PURPOSES.keys():
            purpose = PURPOSES[name].get(body[name], '')
        row = self.row(api, request['api_version'], f'{purpose} {outcome}'.strip(), outcome not in SUCCESSES)
        if cut:
            row.notes[cut.replace('_', ' ')] += 1
        if response and 'throttled' in outcome:
            row.throttle.add(response['body']['@throttle'], 0)
        if 'user' in request:
            self.users.add(request['user'])
        if not row.is_failure and (member_id := body.get('memberId')) and [member_id] != self._member_ids[-1:]:
            self.is_shared |= member_id in self._member_ids
            self._member_ids = [*self._member_ids[-100:], member_id]
        row.total_bytes += request['size'] + (response['size'] if response else 0)
        if waited != UNKNOWN:
            row.waits.add(waited)
        row.long_poll = max(row.long_poll, body.get('maxWaitMs', 0))
        self._add_values(row, request, response, purpose)
        self._add_times(row, request, response)

    def _add_values(self, row: Row, request: Json, response: Json | None, purpose: str) -> None:
        flattener, time = self.flattener, request['ms'] / 1000
        requests, responses = self.tables[row.api, row.version, row.outcome if row.is_failure or purpose else '']
        flattener.add_request(requests, time, request)
        for found in request.get('records', ()):
            batch = {name: found[name] for name in ('compression', 'producerId', 'producerEpoch') if name in found}
            flattener.add_values(requests, time, NOWHERE, batch)
            if found.get('producerId', -1) >= 0:
                place = '', flattener.name_of(found['topic']), found['partition']
                producer = found['producerId'], found['producerEpoch']
                flattener.add_values(requests, time, place, {'baseSequence': found['baseSequence']}, producer)
        if any(found.get('producerId', 0) < 0 for found in request.get('records', ())):
            row.notes['not idempotent'] += 1
        if row.outcome.endswith(('incomplete', 'no response')):
            flattener.delivered.clear()
        if response:
            table = {} if purpose == 'leave' else self.tables[row.api, row.version, ''][1]  # that only confirms it
            flattener.add_response(table, responses, response['ms'] / 1000, response)
            for error, places in flattener.errors.items():
                row.add_places(error, set(places))
        failed = {topic for places in flattener.errors.values() for _, topic, _ in places}
        if '' not in failed:
            row.add_places('', [('', topic, None) for topic in flattener.requested_topics - failed])

    def _add_times(self, row: Row, request: Json, response: Json | None) -> None:
        time, records, size, age, ms = request['ms'] / 1000, 0, 0, UNKNOWN, UNKNOWN
        with_records = response if response and 'records' in response else request
        is_fetched = with_records is response
        for found in with_records.get('records', ()):
            place: Place = '', self.flattener.name_of(found['topic']), found['partition']
            if 'legacy' in request:  # Its messages have no headers that count the compressed records.
                found['count'] = sum(count for _, count, _ in found['shapes'])
            records += found['count']
            size += found['bytes']
            row.batches += found['batches']
            row.topic_records[place[1]] += found['count']
            if found['timestamp'] >= 0:
                age = max(age, with_records['timestamp'] - found['timestamp'])
            if is_fetched and found['next'] >= 0:
                self.flattener.delivered[place] = found['next']
                self.received[place] = time, found['next']
            for shape, count, offset in found['shapes']:
                row.add_shape(shape, count, with_records['ms'] / 1000, place, offset if is_fetched else None)
        sending, receiving, repeating, waiting = request.get('send_ms', 0), 0, 0, 0
        if response:
            row.responses += 1
            ms = UNKNOWN if response['response_ms'] is None else response['response_ms']
            receiving, repeating = response.get('receive_ms', 0), response.get('retransmit_ms', 0)
            waiting = ms - max(receiving, repeating)
        if sending + receiving + repeating >= MIN_TRANSFER:
            for times, taken in zip(row.transfers.values(), (sending, receiving, repeating), strict=True):
                if taken >= max(waiting, MIN_TRANSFER):
                    times.add(taken, time)
        row.add(time, request['broker'], ms, records, size, age)
