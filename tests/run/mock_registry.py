"""An HTTP client and server that exchange given bytes, for the programs that the tests record.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import socket
import struct

import kafkarecords
from small_client import Producer, dial

AVRO = json.dumps({'type': 'record', 'name': 'Payment', 'fields': [{'name': 'cents', 'type': 'int'}]})
FIVE = kafkarecords.varint(5)


def message(first_line, body, headers):
    if not isinstance(body, bytes):
        body = json.dumps(body).encode()
    lines = [first_line, *headers, 'Content-Type: application/json', f'Content-Length: {len(body)}', '', '']
    return '\r\n'.join(lines).encode() + body


def request(start, body=b'', *headers):
    return message(f'{start} HTTP/1.1', body, ['Host: registry.test', *headers])


def response(body, *headers, status='200 OK'):
    return message(f'HTTP/1.1 {status}', body, headers)


def transfer(sender, receiver, data, size):
    for start in range(0, len(data), size):
        piece = data[start : start + size]
        sender.sendall(piece)
        receiver.recv(len(piece), socket.MSG_WAITALL)


def converse(exchanges, size):
    """Play both ends of a connection, and write and read `size` bytes at a time."""
    with socket.create_server(('127.0.0.1', 0)) as listener, dial(listener.getsockname()[1]) as client:
        server, _ = listener.accept()
        with server:
            for end in client, server:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for sent, received in exchanges:
                transfer(client, server, sent, size)
                transfer(server, client, received, size)


def produce(port, values):
    """Write a record for each schema ID and its data."""
    producer = Producer(dial(port))
    for schema_id, data in values.items():
        record = kafkarecords.record(0, b'k', struct.pack('>bi', 0, schema_id) + data)
        producer.socket.sendall(producer.builder.produce_bytes(kafkarecords.batch([record])))
        producer.read()
