"""The traffic of any scenario in the forms that real captures have.

Each form is a `Traffic` on which the scenario is built again. It receives the plain traffic, to know what will happen,
and `changes` counts what it has altered: with 0, the form does not apply to the scenario.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import functools
import hashlib
import socket
import struct

import kafkarecords
from kafkatraffic import FIN, RST, Client, Traffic, covers, schema

IP_PROTOCOL, TCP_ACKNOWLEDGED, TCP_FLAGS = 23, slice(42, 46), 47  # in a frame
GREETINGS = {'ApiVersions', 'SaslHandshake', 'SaslAuthenticate'}
SETUP = GREETINGS | {'Metadata', 'FindCoordinator', 'JoinGroup', 'SyncGroup', 'InitProducerId'}
SETUP |= {'OffsetFetch', 'ListOffsets'}


def values(fields, *names):
    """The values of the fields with these names, at any depth."""
    for name, value in fields.items():
        if name in names:
            yield value
        for entry in value if isinstance(value, list) else ():
            if isinstance(entry, dict):
                yield from values(entry, *names)


@dataclasses.dataclass
class Exchange:
    api: str
    version: int
    request: dict
    response: dict | None = None
    frames: list = dataclasses.field(default_factory=list)  # of its messages, unless the scenario splits them

    def has_succeeded(self):
        return self.response is not None and not any(values(self.response, 'ErrorCode'))


class LoggedClient(Client):
    """Keeps its exchanges, and lets the form rewrite their fields."""

    def __init__(self, capture, client_id, broker, port, late):
        start = len(capture.frames)
        super().__init__(capture, client_id, broker, port, late)
        self.identity, self.handshake = (client_id, broker, port), capture.frames[start:]
        self.exchanges, self.encoded = {}, (None, None)
        # It is opened before any time has passed, any connection has ended, or any request has failed.
        self.is_initial = not (
            any(capture.pauses.values())
            or any(
                frame[TCP_FLAGS] & (FIN | RST) for frame in capture.frames if frame[IP_PROTOCOL] == socket.IPPROTO_TCP
            )
            or any(one.response and not one.has_succeeded() for one in capture.exchanges())
        )
        capture.clients.append(self)

    def request_bytes(self, api, version, **fields):
        version, sent = self.capture.rewrite(api + 'Request', version, fields)
        octets = super().request_bytes(api, version, **sent)
        self.exchanges[self.correlation_id] = exchange = Exchange(api, version, fields)
        self.encoded = octets, exchange
        return octets

    def response_bytes(self, **fields):
        exchange = self.exchanges[self.outstanding[0][2]]
        exchange.response = fields
        _, sent = self.capture.rewrite(exchange.api + 'Response', exchange.version, fields)
        self.encoded = super().response_bytes(**sent), exchange
        return self.encoded[0]

    def stream(self, from_client, octets):
        start, (encoded, exchange) = len(self.capture.frames), self.encoded
        if octets != encoded:
            return super().stream(from_client, octets)
        frame = super().stream(from_client, self.accompany(from_client, octets, exchange))
        exchange.frames += self.capture.frames[start:]
        return frame

    def accompany(self, from_client, octets, exchange):
        return octets


class Plain(Traffic):
    """The scenario as it is."""

    CONNECTION = LoggedClient

    def __init__(self, plain=None):
        super().__init__()
        self.plain, self.clients, self.changes = plain, [], 0

    def connect(self, client_id='app', broker='10.0.0.2', port=9092, late=False):
        return self.CONNECTION(self, client_id, broker, port, late)

    def exchanges(self):
        return [exchange for client in self.clients for exchange in client.exchanges.values()]

    def now(self):
        """The timestamp of the next frame."""
        return 1000 * self.START + len(self.frames) + sum(self.pauses.values())

    def rewrite(self, message, version, fields):
        return version, fields

    def finish(self):
        """Is called when the scenario has been built."""


class WithoutBeginning(Plain):
    """The initial connections lack their handshakes, and the first successful exchange of each API of the setup."""

    def __init__(self, plain=None, kept=()):
        """`kept` has the APIs whose first exchange is the incident."""
        super().__init__(plain)
        self.kept = kept

    def finish(self):
        dropped = set()
        for client in self.clients:
            if client.is_initial:
                dropped.update(client.handshake)
                left = SETUP - set(self.kept)
                for exchange in client.exchanges.values():
                    if exchange.api not in left or not exchange.has_succeeded():
                        break
                    left.remove(exchange.api)
                    dropped.update(exchange.frames)
        frames, pauses = self.frames, self.pauses
        self.frames, self.pauses = [], {}
        for i, frame in enumerate(frames):
            self.pause(pauses.get(i, 0) + (frame in dropped))
            if frame not in dropped:
                self.frames.append(frame)
        self.changes = len(frames) - len(self.frames)


def mapped(fields, declared, change):
    """A copy of the fields of a message, in which `change` has been applied to each struct."""
    copy = dict(fields)
    for field in declared:
        if 'fields' in field and isinstance(copy.get(field['name']), list):
            copy[field['name']] = [mapped(entry, field['fields'], change) for entry in copy[field['name']]]
    change(copy, {field['name']: field for field in declared})
    return copy


class WithoutNames(Plain):
    """Writes, reads and commits have topic IDs, and no Metadata response lists a topic."""

    VERSIONS = (('Produce', 13), ('Fetch', 13), ('OffsetCommit', 10))

    def rewrite(self, message, version, fields):
        if message == 'MetadataResponse':
            return version, {**fields, 'Topics': []}
        first = dict(self.VERSIONS).get(message.removesuffix('Request').removesuffix('Response'))
        if first is None or version < 3:  # a client of Kafka 0.10 stays one
            return version, fields
        return max(version, first), mapped(fields, schema(message)['fields'], self.replace_name)

    def replace_name(self, fields, declared):
        for name in fields.keys() & {'Name', 'Topic'}:
            fields['TopicId'] = hashlib.sha256(fields.pop(name).encode()).digest()[:16]
            self.changes += 1


class WithoutNamesInFetch(WithoutNames):
    """As with Kafka 3.1 to 4.0, where writes and commits still have names."""

    VERSIONS = (('Fetch', 13),)


@functools.cache
def recent_batch(count, timestamp):
    records = [kafkarecords.record(i, None, b'v') for i in range(count)]
    return kafkarecords.batch(records, base_timestamp=timestamp, max_timestamp=timestamp)


def moved(octets, distance):
    return struct.pack('>q', struct.unpack_from('>q', octets)[0] + distance) + octets[8:]


class AfterHealthyMinute(Plain):
    """The initial connections first write, read, commit and send heartbeats for a minute, as far as they do so later.

    Offsets go on from there. If the scenario begins with greetings or failures to connect, which cannot follow work on
    the same connection, the minute is that of another client with another broker.
    """

    SECONDS, RECORDS = 60, 50  # in each second
    START = Traffic.START - SECONDS
    OFFSETS = 'BaseOffset', 'FetchOffset', 'HighWatermark', 'LastStableOffset', 'CommittedOffset', 'Offset'

    def __init__(self, plain):
        super().__init__(plain)
        self.distance, self.opened, self.connects = 0, {}, 0
        for i, model in enumerate(plain.clients):
            first = next(iter(model.exchanges.values()), None)
            if model.is_initial and first and first.api not in GREETINGS:
                self.opened[i] = super().connect(*model.identity)
        work = [(client, list(plain.clients[i].exchanges.values())) for i, client in self.opened.items()]
        work = work or [(super().connect('neighbor', '10.0.0.99'), [])]
        for second in range(self.SECONDS):
            for client, later in work:
                self.work(client, later, second)
            self.pause(1000 * (self.START + second + 1) - self.now())
        self.distance, self.changes = self.SECONDS * self.RECORDS, len(self.frames)

    def connect(self, *arguments, **options):
        self.connects += 1
        return self.opened.get(self.connects - 1) or super().connect(*arguments, **options)

    def rewrite(self, message, version, fields):
        def move(entry, declared):
            for name in declared.keys() & self.OFFSETS:
                offset = entry.get(name, int(declared[name].get('default', 0)))
                if offset >= 0 and covers(declared[name]['versions'], version) and 'tag' not in declared[name]:
                    entry[name] = offset + self.distance
            if message == 'FetchResponse' and entry.get('Records'):
                entry['Records'] = moved(entry['Records'], self.distance)

        return version, mapped(fields, schema(message)['fields'], move) if self.distance else fields

    def work(self, client, later, second):
        """One second of a connection, which leads up to the offsets and the generation with which it will go on."""
        first = {exchange.api: exchange for exchange in reversed(later)}
        records = recent_batch(self.RECORDS, 1000 * (self.START + second))

        def offset(api, name):
            exchange = first.get(api, Exchange(api, 0, {}))
            return (
                max(next(values({**exchange.request, **(exchange.response or {})}, name), 0), 0) + second * self.RECORDS
            )

        leaders = [1]
        if later and later[0].api == 'Metadata' and later[0].has_succeeded():
            leaders = list(values(later[0].response, 'LeaderId')) or leaders
            if second == 0:
                client.ask('Metadata', later[0].version, **later[0].request).answer(**later[0].response)
        if 'Fetch' in first:
            start = offset('Fetch', 'FetchOffset')
            role = {name: value for name, value in first['Fetch'].request.items() if name == 'ReplicaId'}
            client.fetch(start, request=role, HighWatermark=start + self.RECORDS, Records=moved(records, start))
            if second == self.SECONDS - 1:  # it has caught up
                client.fetch(start + self.RECORDS, request=role, HighWatermark=start + self.RECORDS)
        if 'OffsetCommit' in first:
            client.commit(offset('OffsetCommit', 'CommittedOffset'))
        for api in first.keys() & {'Heartbeat', 'BrokerHeartbeat'}:
            client.ask(api, first[api].version, **first[api].request).answer()
        if 'Produce' in first or not first.keys() & {'Fetch', 'OffsetCommit', 'Heartbeat', 'BrokerHeartbeat'}:
            own = [i for i, leader in enumerate(leaders) if leader == leaders[0]]
            data = [{'Name': 'orders', 'PartitionData': [{'Index': i, 'Records': records} for i in own]}]
            written = [{'Index': i, 'BaseOffset': second * self.RECORDS} for i in own]
            client.ask('Produce', 7, Acks=-1, TopicData=data)
            client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': written}])


class BusyClient(LoggedClient):
    """The second request shares the segments of the first, so that a scenario can repeat or drop those."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.second_responses, self.audited = {}, 0

    def second_request(self, first):
        self.audited += 100
        self.capture.changes += 1
        api, version, request, response = 'GetTelemetrySubscriptions', 0, {}, {}
        if first.api == 'Produce':
            model = next(values(first.request, 'Records'))
            records = recent_batch(struct.unpack_from('>i', model, 57)[0] if model else 1, self.capture.now())
            data = [{'Name': 'audit', 'PartitionData': [{'Records': records}]}]
            api, version, request = first.api, first.version, {'Acks': first.request['Acks'], 'TopicData': data}
            response = {'Responses': [{'Name': 'audit', 'PartitionResponses': [{'BaseOffset': self.audited}]}]}
        elif first.api == 'OffsetCommit':
            topics = [{'Name': 'audit', 'Partitions': [{'CommittedOffset': self.audited}]}]
            api, version, request = first.api, first.version, {**first.request, 'Topics': topics}
            response = {'Topics': [{'Name': 'audit', 'Partitions': [{}]}]}
        outstanding, self.outstanding = self.outstanding, []
        octets = Client.request_bytes(self, api, version, **request)
        self.second_responses[id(first)] = Client.response_bytes(self, **response)
        self.outstanding = outstanding
        return octets

    def accompany(self, from_client, octets, exchange):
        is_held = exchange.api in {'Fetch', 'ShareFetch', 'JoinGroup'}
        if exchange.api in GREETINGS or exchange.request.get('Acks') == 0:
            return octets
        if from_client:
            return octets if is_held else octets + self.second_request(exchange)
        if is_held and not self.outstanding:  # so late that it does not have to wait
            self.send(True, self.second_request(exchange))
        return octets + self.second_responses.pop(id(exchange), b'')


class TwoInFlight(Plain):
    """A write or commit is followed at once by one for another topic, and other requests by one of KIP-714."""

    CONNECTION = BusyClient


class Pipelined(Plain):
    """The scenario's own writes and commits are sent in pairs, unless an error or a long pause is between them."""

    def finish(self):
        places = {frame: i for i, frame in enumerate(self.frames)}
        for client in self.clients:
            exchanges = list(client.exchanges.values())
            while len(exchanges) > 1:
                first, second = exchanges.pop(0), exchanges[0]
                at = [places.get(frame, -1) for frame in first.frames + second.frames]
                if (
                    first.api == second.api
                    and first.api in {'Produce', 'OffsetCommit'}
                    and first.has_succeeded()
                    and self.pauses.get(at[-2] if len(at) == 4 else 0, 0) <= 1000
                    and at == list(range(at[0], at[0] + 4) if at else [None])
                ):
                    self.swap(at[1])
                    exchanges.pop(0)

    def swap(self, at):
        """Moves a request ahead of the response before it. The pause between them now precedes the pair."""
        response, request = bytearray(self.frames[at]), bytearray(self.frames[at + 1])
        request[TCP_ACKNOWLEDGED] = self.frames[at - 1][TCP_ACKNOWLEDGED]
        response[TCP_ACKNOWLEDGED] = self.frames[at + 2][TCP_ACKNOWLEDGED]
        self.frames[at : at + 2] = bytes(request), bytes(response)
        self.pauses[at - 1] = self.pauses.get(at - 1, 0) + self.pauses.pop(at + 1, 0)
        self.changes += 1


FORMS = WithoutBeginning, WithoutNames, WithoutNamesInFetch, AfterHealthyMinute, TwoInFlight, Pipelined
