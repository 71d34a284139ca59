"""A producer for the programs that the tests record.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import socket
import ssl

import kafkarecords
from kafkatraffic import Traffic


def trusting(pem):
    """The context does not look at SSLKEYLOGFILE."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if pem:
        context.load_verify_locations(pem)
    return context


def dial(port, pem=None, host='127.0.0.1'):
    """With `pem`, use TLS and trust that certificate."""
    connection = socket.create_connection((host, port))
    if pem is None:
        return connection
    return trusting(pem).wrap_socket(connection, server_hostname=host)


class RecordByRecord:
    """A TLS socket that writes each record with a call of its own, as Java does."""

    def __init__(self, port, pem):
        self.raw = dial(port)
        self.input = ssl.MemoryBIO()
        self.output = ssl.MemoryBIO()
        self.tls = trusting(pem).wrap_bio(self.input, self.output, server_hostname='127.0.0.1')
        self.complete(self.tls.do_handshake)

    def flush(self):
        while header := self.output.read(5):
            self.raw.sendall(header + self.output.read(int.from_bytes(header[3:])))

    def complete(self, call, *arguments):
        while True:
            try:
                return call(*arguments)
            except ssl.SSLWantReadError:
                self.flush()
                header = self.raw.recv(5, socket.MSG_WAITALL)
                assert header, 'the server has closed the connection'
                self.input.write(header + self.raw.recv(int.from_bytes(header[3:]), socket.MSG_WAITALL))

    def sendall(self, data):
        self.tls.write(data)
        self.flush()

    def recv(self, size):
        return self.complete(self.tls.read, size)


class Producer:
    def __init__(self, connection):
        self.socket = connection
        self.builder = Traffic().connect('small')
        self.socket.sendall(self.builder.request_bytes('ApiVersions', 0))
        self.read()

    def request(self, key, size=1):
        return self.builder.produce_bytes(kafkarecords.batch([kafkarecords.record(0, key.encode(), b'v' * size)]))

    def send(self, key, size=1):
        self.socket.sendall(self.request(key, size))
        return self

    def read(self):
        left = int.from_bytes(self.socket.recv(4))
        while left:
            left -= len(self.socket.recv(left))
        return self

    def produce(self, key, size=1):
        return self.send(key, size).read()

    def await_response(self):
        """Wait until the response has arrived, and leave it unread."""
        self.socket.recv(1, socket.MSG_PEEK)
        return self
