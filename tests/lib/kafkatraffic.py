"""Builds captures of Kafka traffic from field values, with the layouts in schemas/rpc.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import ipaddress
import json
import pathlib
import struct

import kafkarecords
import kafkatest

FIN, SYN, RST, ACK = 0x01, 0x02, 0x04, 0x10
NUMBERS = {'bool': '?', 'int8': 'b', 'int16': 'h', 'uint16': 'H', 'int32': 'i', 'int64': 'q', 'float64': 'd'}
DNS_SERVER = bytes((10, 0, 0, 53))
TCP_WINDOW = slice(48, 50)  # in a frame of kafkatest.Capture


@functools.cache
def schema(name):
    return json.loads(pathlib.Path(kafkatest.ROOT, 'schemas', 'rpc', name + '.json').read_text(encoding='utf-8'))


@functools.cache
def covers(versions, version):
    if versions == 'none':
        return False
    if versions.endswith('+'):
        return version >= int(versions[:-1])
    first, _, last = versions.partition('-')
    return int(first) <= version <= int(last or first)


def unsigned_varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + unsigned_varint(number >> 7)


class Encoder:
    """Writes the fields of a message from a dictionary of their names and values.

    None is null. A number that is not given has its default value, a nullable struct is null, and any other field is
    empty. A tagged field is written only if it is given. Any struct also takes `UnknownTags={NUMBER: BYTES}`.
    """

    def __init__(self, name, version):
        self.schema, self.version = schema(name), version
        self.title = f'{name} v{version}'
        self.is_flexible = covers(self.schema['flexibleVersions'], version)
        self.common = {entry['name']: entry['fields'] for entry in self.schema.get('commonStructs', ())}

    def length(self, number, kind):
        if self.is_flexible:
            return unsigned_varint(number + 1)
        return struct.pack('>h' if kind == 'string' else '>i', number)

    def members(self, field):
        """The fields of the struct that a field or its elements are, or None if they are no struct."""
        return field.get('fields', self.common.get(field['type'].removeprefix('[]')))

    def is_nullable(self, field):
        return covers(field.get('nullableVersions', 'none'), self.version)

    def default(self, field):
        kind = field['type']
        if kind in NUMBERS:
            return 0 if kind == 'bool' else int(str(field.get('default', 0)), 0)
        if kind.startswith('[]'):
            return []
        if self.members(field) is None:
            return bytes(16) if kind == 'uuid' else b''
        return None if self.is_nullable(field) else {}

    def value(self, field, kind, value):
        if kind.startswith('[]'):
            return self.length(len(value), kind) + b''.join(self.value(field, kind[2:], element) for element in value)
        if kind in NUMBERS:
            return struct.pack('>' + NUMBERS[kind], value)
        if kind == 'uuid':
            return value
        if kind in ('string', 'bytes', 'records'):
            octets = value.encode() if isinstance(value, str) else bytes(value)
            return self.length(len(octets), kind) + octets
        return self.struct(self.members(field), value)

    def field(self, field, value):
        kind = field['type']
        if value is None and not self.is_nullable(field):
            raise ValueError(f'{field["name"]} cannot be null in {self.title}')
        if self.is_nullable(field) and not kind.startswith('[]') and self.members(field) is not None:
            null_marker = b'\0' if 'tag' in field else b'\xff'
            return null_marker if value is None else b'\1' + self.value(field, kind, value)
        return self.length(-1, kind) if value is None else self.value(field, kind, value)

    def struct(self, fields, values):
        present = {field['name']: field for field in fields if covers(field['versions'], self.version)}
        tagged = dict(values.get('UnknownTags', {}))
        if unknown := values.keys() - present.keys() - ({'UnknownTags'} if self.is_flexible else set()):
            raise ValueError(f'{self.title} has no field {unknown.pop()} here, only {", ".join(present)}')
        octets = b''
        for name, field in present.items():
            if not covers(field.get('taggedVersions', 'none'), self.version):
                octets += self.field(field, values[name] if name in values else self.default(field))
            elif name in values:
                tagged[int(field['tag'])] = self.field(field, values[name])
        if self.is_flexible:
            octets += unsigned_varint(len(tagged))
            for tag, content in sorted(tagged.items()):
                octets += unsigned_varint(tag) + unsigned_varint(len(content)) + content
        return octets


def batch(count=1, offset=0, size=1, sequence=None):
    """A record batch; with a sequence number, it is from the idempotent producer 7."""
    records = [kafkarecords.record(i, None, b'v' * size) for i in range(count)]
    octets = bytearray(kafkarecords.batch(records, base_offset=offset))
    if sequence is not None:
        struct.pack_into('>qhi', octets, 43, 7, 0, sequence)
        struct.pack_into('>I', octets, 17, kafkarecords.crc32c(octets[21:]))
    return bytes(octets)


def dns_name(name):
    return b''.join(bytes([len(label)]) + label for label in name.encode().split(b'.')) + b'\0'


class Traffic(kafkatest.Capture):
    def pause(self, milliseconds):
        super().pause(self.pauses.get(len(self.frames), 0) + milliseconds)

    def connect(self, client_id='app', broker='10.0.0.2', port=9092, late=False):
        return Client(self, client_id, broker, port, late)

    def resume(self, group, topic='orders'):
        """A member learns that its group has committed offset 0. Returns a new connection for its fetches."""
        coordinator = self.connect().ask('Heartbeat', 2, GroupId=group, GenerationId=1, MemberId='a').answer()
        coordinator.ask('OffsetFetch', 5, GroupId=group, Topics=[{'Name': topic, 'PartitionIndexes': [0]}])
        coordinator.answer(Topics=[{'Name': topic, 'Partitions': [{'CommittedOffset': 0}]}])
        return self.connect()

    def refuse(self, broker='10.0.0.2', port=9092):
        client = self.connect(None, broker, port, late=True)
        client.control(True, SYN)
        client.control(False, RST | ACK)

    def triple(self):
        """Records each frame three times at the same moment, as tcpdump -i any does on a host of containers."""
        self.frames = [frame for frame in self.frames for _ in range(3)]
        self.pauses = {i: -1 if i % 3 else self.pauses.get(i // 3, 0) for i in range(len(self.frames))}

    def resolve(self, name, address=None, with_query=False):
        """A DNS response to the client: an IP address, or NXDOMAIN."""
        packed = ipaddress.ip_address(address).packed if address else b''
        kind = 28 if len(packed) == 16 else 1  # AAAA or A
        question = dns_name(name) + struct.pack('>HH', kind, 1)
        number = len(self.frames) % 65536 if with_query else 1
        if with_query:
            self.send_dns(struct.pack('>6H', number, 0x0100, 1, 0, 0, 0) + question, from_client=True)
        dns = struct.pack('>6H', number, 0x8180 if address else 0x8183, 1, bool(address), 0, 0) + question
        if address:
            dns += struct.pack('>HHHIH', 0xC00C, kind, 1, 60, len(packed)) + packed
        self.send_dns(dns)

    def send_dns(self, message, from_client=False):
        step = -1 if from_client else 1
        udp = struct.pack('>4H', *(53, 40000)[::step], 8 + len(message), 0) + message
        ip = struct.pack('>BxH4xBB2x', 0x45, 20 + len(udp), 64, 17) + b''.join((DNS_SERVER, self.CLIENT)[::step])
        self.frames.append(bytes(12) + b'\x08\0' + ip + udp)

    def run(self, folder, *options, snaplen=262144):
        path = str(folder / 'traffic.pcap')
        self.write(path, snaplen)
        return kafkatest.tshark('-r', path, *options)


class Client(kafkatest.Connection):
    def __init__(self, capture, client_id, broker, port, late, client_port=None):
        capture.SERVER = self.address = ipaddress.ip_address(broker).packed
        super().__init__(capture, port, client_port or 50000 + len(capture.frames), late)
        self.client_id, self.correlation_id, self.outstanding = client_id, 0, []

    def send(self, from_client, octets):
        self.capture.SERVER = self.address
        return super().send(from_client, octets)

    def control(self, from_client, flags=ACK, window=65535):
        """A segment without payload."""
        self.capture.SERVER = self.address
        self.capture.add(from_client, self.ports, self.next[from_client], self.next[not from_client], flags)
        frame = bytearray(self.capture.frames[-1])
        frame[TCP_WINDOW] = struct.pack('>H', window)
        self.capture.frames[-1] = bytes(frame)

    def close(self, by_client=True):
        self.control(by_client, FIN | ACK)
        self.control(not by_client, FIN | ACK)

    def client_hello(self, server_name):
        names = struct.pack('>HxH', len(server_name) + 3, len(server_name)) + server_name.encode()
        hello = b'\3\3' + bytes(33) + b'\0\2\x13\1\1\0' + struct.pack('>HHH', len(names) + 4, 0, len(names)) + names
        self.send(True, struct.pack('>BHHBxH', 22, 0x0301, len(hello) + 4, 1, len(hello)) + hello)
        return self

    def request_bytes(self, api, version, **fields):
        encoder = Encoder(api + 'Request', version)
        self.correlation_id += 1
        self.outstanding.append((api, version, self.correlation_id))
        name = (self.client_id or '').encode()
        header = struct.pack(
            '>hhih', encoder.schema['apiKey'], version, self.correlation_id, -1 if self.client_id is None else len(name)
        )
        return kafkatest.framed(
            header + name + bytes(encoder.is_flexible) + encoder.struct(encoder.schema['fields'], fields)
        )

    def response_bytes(self, **fields):
        api, version, correlation_id = self.outstanding.pop(0)
        encoder = Encoder(api + 'Response', version)
        header = struct.pack('>i', correlation_id) + bytes(encoder.is_flexible and api != 'ApiVersions')
        return kafkatest.framed(header + encoder.struct(encoder.schema['fields'], fields))

    def ask(self, api, version, **fields):
        self.stream(True, self.request_bytes(api, version, **fields))
        return self

    def answer(self, **fields):
        self.stream(False, self.response_bytes(**fields))
        return self

    # Whole exchanges about the topic "orders" and the group "billing".

    def metadata(self, brokers=(('10.0.0.2', 9092),), leaders=(1,), cluster='east', error=0, in_sync=(1,)):
        partitions = [
            {'PartitionIndex': i, 'LeaderId': leader, 'ReplicaNodes': [1], 'IsrNodes': in_sync}
            for i, leader in enumerate(leaders)
        ]
        return self.ask('Metadata', 4, Topics=[{'Name': 'orders'}]).answer(
            Brokers=[{'NodeId': i, 'Host': host, 'Port': port} for i, (host, port) in enumerate(brokers, 1)],
            ClusterId=cluster,
            Topics=[{'ErrorCode': error, 'Name': 'orders', 'Partitions': partitions}],
        )

    def produce_bytes(self, records, partition=0, version=7):
        data = [{'Name': 'orders', 'PartitionData': [{'Index': partition, 'Records': records}]}]
        return self.request_bytes('Produce', version, Acks=-1, TopicData=data)

    def produce(self, records, partition=0, error=0, **response):
        self.stream(True, self.produce_bytes(records, partition))
        return self.answer(
            Responses=[{'Name': 'orders', 'PartitionResponses': [{'Index': partition, 'ErrorCode': error}]}], **response
        )

    def fetch(self, offset, wait=500, request=None, **partition):
        topics = [
            {
                'Topic': 'orders',
                'Partitions': [{'Partition': partition.get('PartitionIndex', 0), 'FetchOffset': offset}],
            }
        ]
        self.ask('Fetch', 11, MaxWaitMs=wait, MinBytes=1, Topics=topics, **(request or {}))
        return self.answer(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])

    def commit(self, offset):
        return self.ask(
            'OffsetCommit',
            7,
            GroupId='billing',
            Topics=[{'Name': 'orders', 'Partitions': [{'CommittedOffset': offset}]}],
        ).answer(Topics=[{'Name': 'orders', 'Partitions': [{}]}])

    def join(self, generation, members=('a',), partitions=(0,)):
        """A rebalance, as the group leader "a" sees it."""
        self.ask('JoinGroup', 4, GroupId='billing', SessionTimeoutMs=10000, MemberId='a', ProtocolType='consumer')
        self.answer(GenerationId=generation, MemberId='a', Members=[{'MemberId': member} for member in members])
        assignment = struct.pack(f'>hih6si{len(partitions)}ii', 0, 1, 6, b'orders', len(partitions), *partitions, -1)
        return self.ask('SyncGroup', 2, GroupId='billing', GenerationId=generation, MemberId='a').answer(
            Assignment=assignment
        )

    def heartbeat(self, generation=1, error=0):
        return self.ask('Heartbeat', 2, GroupId='billing', GenerationId=generation, MemberId='a').answer(
            ErrorCode=error
        )
