"""Reads the recording of a real program, lets a test edit its messages, and writes it again.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import gzip
import struct
from dataclasses import dataclass
from pathlib import Path

import kafkatraffic
from recorded_messages import Batch, Message, Record

RUNS = Path(__file__).with_name('runs')
# The programs ran against Kafka 4.4. Their reruns pass with these arguments of --ignore.
IGNORED = {
    # Kafka Streams with a join, an aggregation and windows
    'sales': ['header.request-id'],
    # confluent-kafka with a schema registry, Avro and Protobuf
    'shipping': [r'/\b[0-9a-f]{32}\b/'],
    # aiokafka with UUIDs as keys, trace IDs, and random names of topics and groups
    'invoicing': [
        *(rf'/\b[0-9a-f]{{{digits}}}\b/' for digits in (6, 8, 16, 32)),
        'order:payment-requests-*',
        'header.source-offset',
        'header.source-partition',
        'value.due_at',
    ],
    # Java with transactions, of which one is aborted
    'ledger': ['value.requestedAt'],
    # Java with a share group
    'jobs': ['value.durationMs', 'value.submittedAt', 'value.worker'],
}
COMPACTED = 'sales'  # the program that also needs --compacted
BROKER_PORT = 29092

# The messages of all other APIs stay as they were recorded, including the fetched records.
DECODED = [
    'Produce',
    'Metadata',
    'OffsetCommit',
    'TxnOffsetCommit',
    'EndTxn',
    'CreateTopics',
    'IncrementalAlterConfigs',
]
DECODED_REQUESTS = [*DECODED, 'Fetch', 'ShareFetch', 'ShareAcknowledge']
APIS = {kafkatraffic.schema(api + 'Request')['apiKey']: api for api in DECODED_REQUESTS}
PACKET_BLOCK = 6  # in pcapng
TCP_AT = 20  # Packets begin with an IPv4 header.


def options_of(program: str) -> tuple[str, ...]:
    options = ['--effects', *(f'--ignore={name}' for name in IGNORED[program])]
    if program == COMPACTED:
        options.append('--compacted')
    return tuple(options)


class Packet:
    def __init__(self, block: bytes) -> None:
        self.interface, high, low, size = struct.unpack_from('<4I', block, 8)
        self.nanoseconds = high << 32 | low
        data = block[28 : 28 + size]
        payload_at = TCP_AT + 4 * (data[TCP_AT + 12] >> 4)
        self.headers = data[:payload_at]
        self.ports = struct.unpack_from('>HH', data, TCP_AT)
        self.recorded = data[payload_at:]
        self.contents: list[bytes | Message] = []  # A message belongs to the packet in which it ends.

    def encode(self, growth: collections.Counter) -> bytes:
        """Return a pcapng block. `growth` counts the bytes that each direction has gained so far."""
        data = bytearray(self.headers + b''.join(map(bytes, self.contents)))
        struct.pack_into('>H', data, 2, len(data))
        sequence, acknowledged = struct.unpack_from('>II', data, TCP_AT + 4)
        sequence += growth[self.ports]
        acknowledged += growth[self.ports[::-1]]
        struct.pack_into('>II', data, TCP_AT + 4, sequence % 2**32, acknowledged % 2**32)
        growth[self.ports] += len(data) - len(self.headers) - len(self.recorded)
        body = struct.pack('<5I', self.interface, *divmod(self.nanoseconds, 2**32), len(data), len(data))
        body += data + bytes(-len(data) % 4)
        size = struct.pack('<I', len(body) + 12)
        return struct.pack('<I', PACKET_BLOCK) + size + body + size


@dataclass(eq=False)
class Write:
    """A batch that the broker has acknowledged."""

    topic: str
    partition: int
    batch: Batch
    result: dict  # the partition's entry in the response
    is_aborted: bool


class Run:
    def __init__(self, program: str) -> None:
        self.program = program
        self.file_header = b''
        self.packets: list[Packet] = []
        self.messages: list[Message] = []  # the decoded requests
        self.writes: list[Write] = []
        self.topic_names: dict[bytes, str] = {}
        self._read_packets()
        self._read_messages()
        self._find_writes()

    def _read_packets(self) -> None:
        data = gzip.decompress((RUNS / f'{self.program}.pcapng.gz').read_bytes())
        while data:
            kind, size = struct.unpack_from('<II', data)
            if kind == PACKET_BLOCK:
                self.packets.append(Packet(data[:size]))
            else:
                self.file_header += data[:size]
            data = data[size:]

    def _read_messages(self) -> None:
        unfinished: dict[tuple, bytes] = {}
        waiting: dict[tuple, Message] = {}
        for packet in self.packets:
            if BROKER_PORT not in packet.ports:
                packet.contents.append(packet.recorded)
                continue
            data = unfinished.get(packet.ports, b'') + packet.recorded
            while len(data) >= (size := 4 + int.from_bytes(data[:4], 'big')):
                packet.contents.append(self._decode(data[:size], packet.ports, waiting))
                data = data[size:]
            unfinished[packet.ports] = data

    def _decode(self, data: bytes, ports: tuple, waiting: dict[tuple, Message]) -> bytes | Message:
        """`waiting` has the requests, indexed by the client's port and the correlation ID."""
        source, destination = ports
        if destination == BROKER_PORT:
            key, version = struct.unpack_from('>hh', data, 4)
            if key not in APIS:
                return data
            request = Message(APIS[key] + 'Request', version, data)
            self.messages.append(request)
            if APIS[key] in DECODED:
                waiting[source, data[8:12]] = request
            return request
        if asked := waiting.pop((destination, data[4:8]), None):
            response = Message(asked.name.replace('Request', 'Response'), asked.version, data)
            asked.response = response.fields
            return response
        return data

    def _find_writes(self) -> None:
        for request in self.requests('Metadata'):
            for topic in request.response.get('Topics', []):
                self.topic_names[topic.get('TopicId')] = topic['Name']
        # In these recordings, each transaction has an epoch of its own (KIP-890).
        ends = [request.fields for request in self.requests('EndTxn')]
        aborted = {(end['ProducerId'], end['ProducerEpoch']) for end in ends if not end['Committed']}
        for request in self.requests('Produce'):
            entries = self.partitions(request.response['Responses'], 'PartitionResponses')
            results = {(topic, entry['Index']): entry for topic, entry in entries}
            for topic, entry in self.partitions(request.fields['TopicData'], 'PartitionData'):
                batch = entry['Records']
                result = results[topic, entry['Index']]
                if result['ErrorCode'] == 0:
                    is_aborted = batch.producer in aborted
                    self.writes.append(Write(topic, entry['Index'], batch, result, is_aborted))

    def requests(self, *apis: str) -> list[Message]:
        return [message for message in self.messages if message.name.removesuffix('Request') in apis]

    def partitions(self, topics: list[dict], array: str = 'Partitions') -> list[tuple[str, dict]]:
        """Return the entry of each partition, with the name of its topic."""
        found = []
        for topic in topics:
            name = topic.get('Name') or self.topic_names[topic['TopicId']]
            found += [(name, entry) for entry in topic[array]]
        return found

    def commits(self) -> list[tuple[str, dict]]:
        found = []
        for request in self.requests('OffsetCommit', 'TxnOffsetCommit'):
            found += self.partitions(request.fields['Topics'])
        return found

    def records(self) -> list[tuple[Write, Record]]:
        return [(write, record) for write in self.writes for record in write.batch.records]

    def __bytes__(self) -> bytes:
        growth: collections.Counter = collections.Counter()
        return self.file_header + b''.join(packet.encode(growth) for packet in self.packets)
