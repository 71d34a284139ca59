"""Builds connections in TLS that remember their messages, and compares those with what the plugin reads.

A file of this folder puts all of its cases into one capture, so that tshark starts only a few times.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import json
import struct
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, NamedTuple, Self

import kafkarecords
import kafkatest
import tlsrecords
from tlstraffic import TlsClient, TlsTraffic

HEADERS = 54  # bytes of Ethernet, IPv4 and TCP
PORTS = slice(34, 38)
SEQUENCE = slice(38, 42)
JAVA_PADDING = 16
SIZES = 20, 3000, 200, 20000  # of the values in a round of Talk.chat()

Line = dict[str, Any]  # of -z kafka,messages
Reading = dict[int, list[Line]]  # by the client's port


class Sent(NamedTuple):
    from_client: bool
    correlation_id: int
    values: list[str]  # of its Kafka records
    span: range  # the sequence numbers of its TLS records

    @property
    def key(self) -> tuple[bool, int]:
        return self.from_client, self.correlation_id


def span_of(frame: bytes) -> range:
    start = int.from_bytes(frame[SEQUENCE])
    return range(start, start + len(frame) - HEADERS)


def overlap(one: range, other: range) -> int:
    return max(0, min(one.stop, other.stop) - max(one.start, other.start))


def batch_of(value: str) -> bytes:
    return bytes(kafkarecords.batch([kafkarecords.record(0, None, value.encode())]))


class Talk:
    """A connection, with the messages that were sent on it."""

    def __init__(self, net: TlsTraffic, client: TlsClient, first_frame: int) -> None:
        self.net = net
        self.client = client
        self.first_frame = first_frame
        self.port: int = client.ports[0]
        self.sent: list[Sent] = []

    def new_value(self, size: int) -> str:
        return self.net.numbers.randbytes(size // 2).hex()

    def send(self, from_client: bool, messages: list[tuple[list[bytes], list[str]]]) -> None:
        """Send messages in full segments. Each has its parts, which begin a record each, and its values."""
        stream = b''
        for parts, values in messages:
            start = self.client.next[from_client] + len(stream)
            for part in parts:
                stream += b''.join(self.client.session.records(from_client, part, self.client.record_size))
            [correlation_id] = struct.unpack_from('>i', b''.join(parts), 8 if from_client else 4)
            span = range(start, self.client.next[from_client] + len(stream))
            self.sent.append(Sent(from_client, correlation_id, values, span))
        self.client.stream_records(from_client, stream)

    def produce(self, size: int = 20, count: int = 1, like_java: bool = False) -> Self:
        """Send `count` requests at once. Java puts the header of a request and its batch into separate records."""
        requests = []
        for _ in range(count):
            value = self.new_value(size)
            request = self.client.produce_bytes(batch_of(value))
            cut = len(request) - len(batch_of(value))
            requests.append(([request[:cut], request[cut:]] if like_java else [request], [value]))
        self.send(True, requests)
        for _ in range(count):
            response = self.client.response_bytes(Responses=[{'Name': 'orders', 'PartitionResponses': [{}]}])
            self.send(False, [([response], [])])
        return self

    def fetch(self, size: int = 20) -> Self:
        request = self.client.request_bytes('Fetch', 11, MinBytes=1, Topics=[{'Topic': 'orders', 'Partitions': [{}]}])
        self.send(True, [([request], [])])
        value = self.new_value(size)
        topics = [{'Topic': 'orders', 'Partitions': [{'Records': batch_of(value)}]}]
        self.send(False, [([self.client.response_bytes(Responses=topics)], [value])])
        return self

    def chat(self, sizes: Iterable[int] = SIZES) -> Self:
        for size in sizes:
            self.produce(size).fetch(size)
        return self

    def frames(self, from_client: bool, span: range = range(2**32)) -> list[bytes]:
        """Return the captured frames that have payload within a range of sequence numbers."""
        ports = struct.pack('>HH', *(self.client.ports if from_client else self.client.ports[::-1]))
        own = (frame for frame in self.net.frames[self.first_frame :] if frame[PORTS] == ports)
        return [frame for frame in own if overlap(span_of(frame), span)]

    def frames_of(self, message: Sent) -> list[bytes]:
        return self.frames(message.from_client, message.span)

    def lose(self, frames: Iterable[bytes]) -> Self:
        for frame in list(frames):
            del self.net.frames[self.net.frames.index(frame, self.first_frame)]
        return self

    def delay(self, frame: bytes, places: int = 1) -> Self:
        at = self.net.frames.index(frame, self.first_frame)
        self.net.frames.insert(at + places, self.net.frames.pop(at))
        return self

    def repeat(self, frame: bytes, places: int = 1) -> Self:
        self.net.frames.insert(self.net.frames.index(frame, self.first_frame) + places, frame)
        return self

    def change(self, frame: bytes, offset: int, step: int) -> Self:
        """Add to a byte of a frame's payload."""
        changed = bytearray(frame)
        changed[HEADERS + offset] = (changed[HEADERS + offset] + step) % 256
        self.net.frames[self.net.frames.index(frame, self.first_frame)] = bytes(changed)
        return self

    def captured(self) -> list[Sent]:
        """Return the messages whose records are captured whole."""
        spans = {side: {span_of(frame) for frame in self.frames(side)} for side in (True, False)}
        return [
            message
            for message in self.sent
            if sum(overlap(span, message.span) for span in spans[message.from_client]) == len(message.span)
        ]


def connect(net: TlsTraffic, suite: tlsrecords.Suite = tlsrecords.TLS13_AES256, **options: Any) -> Talk:
    """Like TlsTraffic.connect_tls(). Each connection has its own broker, so none profits from what another shows."""
    first_frame = len(net.frames)
    number = net.next_client_port
    options.setdefault('broker', f'10.1.{number >> 8}.{number & 255}')
    client = net.connect_tls(suite, **options)
    if options.get('padding'):
        client.record_size -= options['padding'] + 1  # Java leaves room for the padding and the type.
    return Talk(net, client, first_frame)


class Scene(NamedTuple):
    net: TlsTraffic
    talks: dict[str, Talk]
    capture: Path
    keys: Path

    @property
    def key_option(self) -> str:
        return f'-otls.keylog_file:{self.keys}'

    def read(self, *options: str) -> Reading:
        return read(self.capture, self.key_option, *options)


Case = Callable[[TlsTraffic], Talk]


def build(cases: dict[str, Case], folder: Path) -> Scene:
    net = TlsTraffic()
    talks = {}
    for name, case in cases.items():
        talks[name] = case(net)
        talks[name].client.close()
    return Scene(net, talks, *net.save(folder))


def parse(lines: Iterable[str]) -> Reading:
    reading: Reading = collections.defaultdict(list)
    for line in map(json.loads, lines):
        if 'direction' in line:
            reading[line['client_port']].append(line)
    return reading


def read(capture: Path, *options: str) -> Reading:
    return parse(kafkatest.tshark('-r', capture, '-qzkafka,messages', *options).splitlines())


def export(capture: Path, path: Path, *options: str, is_builtin: bool = False) -> Path:
    """The file is opened here, because scripts/tshark may run as another user."""
    environment = kafkatest.ENVIRONMENT | (kafkatest.BUILTIN if is_builtin else {})
    with path.open('wb') as file:
        subprocess.run([kafkatest.TSHARK, '-r', capture, *options, '-w-'], stdout=file, env=environment, check=True)
    return path


def key_of(line: Line) -> tuple[bool, int]:
    return line['direction'] == 'request', line['header']['correlationId']


def values_in(node: Any) -> list[str]:
    if isinstance(node, dict):
        return [node['value']] if 'value' in node else values_in(list(node.values()))
    if isinstance(node, list):
        return [value for element in node for value in values_in(element)]
    return []


def is_unverified(line: Line) -> bool:
    return any(expert['name'] == 'kafka.expert.unverified' for expert in line.get('expert', ()))


def check(talk: Talk, reading: Reading, expected: list[Sent] | None = None) -> None:
    """Exactly the expected messages must be read whole. Any other must have been sent, and be marked as incomplete.

    By default, those are expected whose records are captured. A response has values only if its request is read.
    """
    lines = [line for line in reading[talk.port] if line['header'] or 'incomplete' not in line]
    sent = {message.key: message for message in talk.sent}
    assert [line['malformed'] for line in lines if 'malformed' in line] == []
    keys = [key_of(line) for line in lines]
    assert set(keys) <= sent.keys(), 'a message is false'
    assert len(set(keys)) == len(keys), 'a message is repeated'

    whole = sorted(key_of(line) for line in lines if 'incomplete' not in line)
    assert whole == sorted(message.key for message in (talk.captured() if expected is None else expected))
    for line in lines:
        message = sent[key_of(line)]
        values = values_in(line.get('body'))
        if 'incomplete' in line or (True, message.correlation_id) not in keys:
            assert values in ([], message.values)
        else:
            assert values == message.values
