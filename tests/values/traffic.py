"""Builds captures of registry calls and records, and reads what tshark shows for each record.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
from collections import namedtuple

import kafkarecords
import kafkatest

Shown = namedtuple('Shown', 'value experts protobuf_fields')
FIELDS = 'frame.number', 'kafka.record.value.json', '_ws.expert.message', 'protobuf.field.name'
FIVE = kafkarecords.varint(5)


def avro(field, kind='int', name=None):
    """A record with one field. All of these fit the same data, so only the field's name tells them apart."""
    return json.dumps({'type': 'record', 'name': name or field.title(), 'fields': [{'name': field, 'type': kind}]})


def with_id(schema_id, data=FIVE):
    return struct.pack('>bi', 0, schema_id) + data


def sized(field, content):
    return kafkarecords.unsigned(field << 3 | 2) + kafkarecords.unsigned(len(content)) + content


def written(path, *options):
    """Return the record of each topic in the lines of -z kafka,effects."""
    records = {}
    for line in map(json.loads, kafkatest.tshark('-qr', str(path), *options).splitlines()):
        if line['type'] == 'effect_request':
            topic, _, acks, *_, batch = line['values'][-1][0]
            assert acks == 1
            records[topic] = batch[0]
    return records


def http_body(body, media_type):
    if body is None:
        return b'\r\n'
    content = (body if isinstance(body, str) else json.dumps(body)).encode()
    return f'Content-Type: {media_type}\r\nContent-Length: {len(content)}\r\n\r\n'.encode() + content


class Traffic(kafkatest.Capture):
    """Hosts are numbers within `network`."""

    network = 0

    def connect(self, client, server, port):
        self.CLIENT, self.SERVER = (bytes((10, self.network, 0, host)) for host in (client, server))
        return self.connection(port)

    def call(self, path, response, request=None, client=1, registry=101, media_type='application/json', host=None):
        connection = self.connect(client, registry, 8081)
        host = host or f'registry{registry}.net{self.network}.test'
        head = f'{"POST" if request else "GET"} {path} HTTP/1.1\r\nHost: {host}\r\n'
        connection.send(True, head.encode() + http_body(request, media_type))
        connection.send(False, b'HTTP/1.1 200 OK\r\n' + http_body(response, media_type))

    def produce(self, topic, value, headers=(), client=1, broker=200):
        batch = kafkarecords.batch([kafkarecords.record(0, None, value, headers)])
        return self.connect(client, broker, 9092).request(kafkarecords.produce_request(batch, topic.encode()))

    def fetch(self, value, client=1):
        connection = self.connect(client, 200, 9092)
        connection.request(kafkarecords.fetch_request())
        return connection.response(
            kafkarecords.fetch_response([kafkarecords.batch([kafkarecords.record(0, None, value)])])
        )

    def dissect(self, directory, *options):
        """Returns frame -> Shown, and tshark's warnings."""
        path = directory / 'traffic.pcap'
        self.write(path)
        fields = ('-e' + name for name in FIELDS)
        output, warnings = kafkatest.tshark('-r', str(path), '-Ykafka.record', '-Tjson', *fields, *options, stderr=True)
        shown = {}
        for packet in json.loads(output):
            number, value, experts, names = (packet['_source']['layers'].get(name, []) for name in FIELDS)
            shown[int(number[0])] = Shown(json.loads(value[0]) if value else None, '\n'.join(experts), names)
        return shown, warnings
