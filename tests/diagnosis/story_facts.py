"""Sorts the lines of `kafkashark messages --connections` by client and outcome, without any code of the story.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import datetime
import functools
import json
import pathlib
import re

import kafkatest

NAMES = json.loads(pathlib.Path(kafkatest.ROOT, 'schemas/names.json').read_text(encoding='utf-8'))
ERROR_NAMES = {int(code): name for code, name in NAMES['enums']['error'].items()}
LEGACY_ERRORS = NAMES['enums']['legacy_error']
IN_FLIGHT = 2  # seconds
PARTITION_KEYS = 'partitionIndex', 'partition', 'index', 'partitionId'
UNVISITED = 'records', 'unalignedRecords', 'messages', 'forgottenTopicsData'
HOST = object()  # This takes the place of a client ID.

Struct = collections.namedtuple('Struct', 'topic partition fields')


@dataclasses.dataclass
class Event:
    """An exchange, or an event of TCP or DNS. Times are in seconds, and durations in milliseconds."""

    time: float
    peer: str
    ms: float | None = None
    request: dict = dataclasses.field(default_factory=dict)
    response: dict = dataclasses.field(default_factory=dict)
    spans: dict = dataclasses.field(default_factory=dict)  # Other durations, by the words of the story.
    note: str = ''

    @functools.cached_property
    def carrier(self):
        return self.response if partitions_in(self.response) else self.request

    @functools.cached_property
    def partitions(self):
        return partitions_in(self.carrier) if is_whole(self.carrier) else []


def is_whole(message):
    return message.get('incomplete') in (None, 'records_not_read')


def partitions_in(message):
    return [one for one in message.get('structs', ()) if batches_in(one)]


def batches_in(struct):
    found = struct.fields.get('records') or struct.fields.get('messages')
    return found if isinstance(found, list) else []


def records_in(struct):
    return [record for batch in batches_in(struct) for record in batch.get('records') or ()]


def acquired(struct, batch):
    """Return how many records of a batch a member of a share group may process (KIP-932)."""
    ranges = [range(one['firstOffset'], one['lastOffset'] + 1) for one in struct.fields['acquiredRecords']]
    return sum(any(record['offset'] in one for one in ranges) for record in batch['records'])


def delivered(struct):
    whole = (one for one in batches_in(struct) if not one.get('partial') and not one.get('attributes', 0) & 32)
    if 'acquiredRecords' in struct.fields:
        return sum(acquired(struct, one) for one in whole)
    return sum(one.get('recordsCount', len(one.get('records') or ())) for one in whole)


def errors_in(struct):
    codes = [code for name, code in struct.fields.items() if name.endswith('rrorCode') and code]
    return {code if isinstance(code, str) else ERROR_NAMES.get(code, f'error {code}') for code in codes}


def errors_of(message):
    return sorted(set().union(*map(errors_in, message.get('structs', ()))))


def has_failed(event):
    """Return whether the response has an error that is not routine."""
    routine = set(NAMES['errors']['routine_error'])
    body = event.request['body'] or {}
    replica_id = body.get('replicaState', body).get('replicaId', -1)
    if event.request['api'] == 'ApiVersions':
        routine.add('UNSUPPORTED_VERSION')
    elif event.request['api'] == 'Fetch' and replica_id >= 0:
        routine.add('OFFSET_OUT_OF_RANGE')
    return not routine.issuperset(errors_of(event.response))


def nanoseconds(line):
    whole, fraction = re.fullmatch(r'(.*)\.(\d+)Z', line['time']).groups()
    return int(datetime.datetime.fromisoformat(whole + '+00:00').timestamp()) * 10**9 + int(fraction)


def outcome_of(request, response):
    body, words = request['body'] or {}, errors_of(response)
    words += ['throttled'] * ((response.get('body') or {}).get('throttleTimeMs', 0) > 0)
    if not (is_whole(request) and is_whole(response)):
        words.append('incomplete')
    elif 'malformed' in request | response:
        words.append('malformed')
    elif not response:
        words += ['no response'] * (not is_one_way(request))
    elif not words and request['api'] in ('Fetch', 'ShareFetch'):
        words += ['empty'] * (not partitions_in(response))
    if body.get('committed') is False:
        return ['abort', *words]
    if (request['api'] or '').endswith('GroupHeartbeat') and body.get('memberEpoch', 1) <= 0:
        return ['leave' if body['memberEpoch'] else 'join', *words]
    return words


def is_one_way(request):
    if request.get('ends_login'):
        return True
    return (request['body'] or {}).get('acks') == 0 or 'legacy' in request and 'produce' in str(request['api']).lower()


def locate_legacy_sets(request, response):
    """A response of Kafka 0.7 names no partitions, and has error codes of its own, also in its header."""
    body = (response['header'] or {}) | (response['body'] or {})
    asked = [one for one in request['structs'] if one.topic]
    response['structs'] = [
        place._replace(
            fields=fields | {'errorCode': fields.get('errorCode') and LEGACY_ERRORS[str(fields['errorCode'])]}
        )
        for place, fields in zip(asked, body.get('sets') or [body], strict=False)
    ]


class Facts:
    """An owner is a client ID or HOST, with an address. `start` is the time of the first frame in nanoseconds."""

    def __init__(self, lines, start):
        self.rows = collections.defaultdict(lambda: collections.defaultdict(list))  # Events by owner and label.
        self.left_out = collections.defaultdict(lambda: collections.defaultdict(list))  # The same by reason.
        self.exchanges = collections.defaultdict(list)
        self.connections = collections.defaultdict(list)  # Each is a dictionary of its lines by their event.
        self.names = {key: name for line in lines for key, name in line.get('topics', {}).items()}
        self.seconds = lines[-1]['ms'] / 1000
        self._brokers = {line['broker'] for line in lines if line.get('direction') == 'request'}
        connections, current = [], {}
        for line in lines:
            line['at'] = line.get('ms', (nanoseconds(line) - start) // 10**6) / 1000
            if 'direction' in line:
                parts = [line['body'], line.get('subscriptions' if line['direction'] == 'request' else 'assignments')]
                line['structs'] = list(self._structs(parts, '', None))
            if 'stream' in line:
                if line['stream'] not in current or line.get('event') == 'connect':
                    current[line['stream']] = collections.defaultdict(list, first=line)
                    connections.append(current[line['stream']])
                current[line['stream']][line.get('event') or line['direction']].append(line)
        for connection in connections:
            self._add_connection(connection)
        self._add_lookups([line for line in lines if line.get('event') in ('query', 'answer')])

    def _structs(self, nodes, topic, partition, parent=''):
        for node in nodes:
            if isinstance(node, list):
                yield from self._structs(node, topic, partition, parent)
            elif isinstance(node, dict):
                is_topic = not topic and re.search('[tT]opic|^responses|^results', parent)
                name = node.get('topic') or node.get('topicName') or is_topic and node.get('name')
                own = name or self.names.get(node.get('topicId'), node.get('topicId')) or topic
                number = next((node[key] for key in PARTITION_KEYS if key in node), partition)
                yield Struct(own, number, node)
                for key, child in node.items():
                    if isinstance(child, list | dict) and key not in UNVISITED:
                        yield from self._structs([child], own, number, key)

    def _add_connection(self, lines):
        address, broker = lines['first']['client'], lines['first']['broker']
        named = [one for one in lines['request'] + lines['api_versions'] if one.get('api_key', 0) is not None]

        def owner_at(frame):
            known = [one for one in named if one['frame'] <= frame] or named[:1]
            return known[-1]['client_id'] if known else HOST, address

        self._add_exchanges(lines, owner_at)
        if any('second_leg' in one for one in lines['request'][-1:] + lines['response'][-1:]):
            return
        self.connections[owner_at(0)].append(lines)
        for line in lines['retransmit']:
            event = Event(line['at'], broker, note='before a timeout' * ('probe' in line))
            self.rows[owner_at(line['frame'])][f'retransmit by {line["by"]}'].append(event)
        for line in lines['connect']:
            answers = lines['accept'] + lines['refuse']
            if answers or lines['close'] or self.seconds - line['at'] > IN_FLIGHT:
                event = Event(line['at'], broker, answers[0]['ms'] - line['ms'] if answers else None)
                self.rows[owner_at(0)][f'connect {attempt_outcome(lines)}'.strip()].append(event)
        for line in lines['reply']:
            if named and line['protocol'] != 'TLS':
                self.rows[owner_at(0)][f'reply in {line["protocol"]}'].append(Event(line['at'], broker))
        for line in lines['close'] if lines['accept'] or not lines['connect'] else []:
            spans = {'open for': line['ms'] - lines['connect'][0]['ms']} if lines['connect'] else {}
            for last in [one for one in lines['request'] + lines['api_versions'] if one['at'] <= line['at']][-1:]:
                spans[f'after {last.get("api", "ApiVersions") or "a request"}'] = 1000 * (line['at'] - last['at'])
            side = 'server' if line['by'] == 'broker' and not named and broker not in self._brokers else line['by']
            event = Event(line['at'], broker, spans=spans)
            self.rows[owner_at(line['frame'])][f'close {line["flag"]} by {side}'].append(event)

    def _add_exchanges(self, lines, owner_at):
        answers = collections.defaultdict(list)
        for line in lines['response']:
            answers[line['request_frame'], (line['header'] or {}).get('correlationId')].append(line)
        for request in lines['request']:
            number = (request['header'] or {}).get('correlationId')
            key = request['frame'], number
            if not is_whole(request):  # A response refers to the first frame of such a request.
                key = next((one for one in answers if one[0] and one[1] == number and answers[one]), key)
            response = answers[key].pop(0) if answers[key] and not is_one_way(request) else {}
            request['ends_login'] = 'sasl_token' in request and not response and request is not lines['request'][-1]
            if 'legacy' in response:
                locate_legacy_sets(request, response)
            if 'second_leg' not in request:
                has_header = request['api_key'] is not None
                owner = (request['client_id'], request['client']) if has_header else owner_at(request['frame'])
                if 'sasl_token' in request and request['client_id'] is None:
                    owner = HOST, request['client']
                event = Event(request['at'], request['broker'], response.get('response_ms'), request, response)
                self._add_exchange(owner, event, lines['close'])
        for line in (line for rest in answers.values() for line in rest if 'second_leg' not in line):
            event = Event(line['at'], line['broker'], response=line)
            self.left_out[owner_at(line['frame'])]['without a captured request'].append(event)

    def _add_exchange(self, owner, event, closes):
        request, response = event.request, event.response
        event.note = (request.get('incomplete') or response.get('incomplete') or '').replace('_', ' ')
        is_late = event.note == 'capture ended' and self.seconds - event.time < IN_FLIGHT
        if not response and not is_one_way(request):
            waited = (closes[0]['at'] if closes else self.seconds) - event.time
            is_late |= not closes and waited <= IN_FLIGHT + (request['body'] or {}).get('maxWaitMs', 0) / 1000
            event.spans = {'none captured within': 1000 * waited} if waited >= 0 else {}
        api = request['api'] or ('SASL token' if request['api_key'] is None else f'API {request["api_key"]}')
        version = [f'v{request["api_version"]}'] * (request['api_version'] is not None)
        self.exchanges[owner].append(event)
        if owner[0] is HOST and 'sasl_token' not in request:
            self.left_out[owner]['without a readable header'].append(event)
        elif is_late or errors_of(response) == ['MEMBER_ID_REQUIRED']:
            self.left_out[owner]['in flight at the end' if is_late else 'MEMBER_ID_REQUIRED'].append(event)
        else:
            self.rows[owner][' '.join([api, *version, *outcome_of(request, response)])].append(event)

    def _add_lookups(self, lines):
        by_query = collections.defaultdict(list)
        for line in lines:
            line['structs'] = [Struct(line['name'], None, dict(line))]
            pairs = by_query[line['client'], line['server'], line['id'], line['name'], line['type']]
            if pairs and line['event'] in pairs[-1] and line['ms'] - pairs[-1][line['event']]['ms'] <= 1:
                continue  # It is a copy.
            if line['event'] == 'query' or not pairs or 'answer' in pairs[-1]:
                pairs.append({})
            pairs[-1][line['event']] = line
        for (address, server, *_), pairs in by_query.items():
            for pair in pairs:
                first, answer = next(iter(pair.values())), pair.get('answer', {})
                outcome = {None: ' no response', 0: '', 2: ' SERVFAIL', 3: ' NXDOMAIN', 5: ' REFUSED'}[
                    answer.get('rcode')
                ]
                if answer or pair is not pairs[-1] or self.seconds - first['at'] > IN_FLIGHT:
                    ms = answer['ms'] - first['ms'] if len(pair) == 2 else None
                    self.rows[HOST, address][f'DNS{outcome}'].append(Event(first['at'], server, ms, first, answer))


def attempt_outcome(lines):
    if not lines['accept']:
        return 'refused' if lines['refuse'] else 'reset by client' if lines['close'] else 'no response'
    if lines['request'] or lines['api_versions']:
        return ''
    if lines['reply']:
        return f'with {lines["reply"][0]["protocol"]}'
    return 'with a TLS ClientHello, no reply' if lines['client_hello'] and lines['close'] else 'without a Kafka request'
