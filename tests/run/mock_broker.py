"""Servers on 127.0.0.1 that accept what a real producer sends to the topic `orders`, with or without TLS.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import itertools
import socket
import socketserver
import ssl
import struct
import subprocess

import kafkatest
from kafkatraffic import Encoder
from threads import serving

APIS = {
    0: ('Produce', 3, 7),
    1: ('Fetch', 4, 4),  # librdkafka sends record batches only if this is offered
    3: ('Metadata', 1, 4),
    17: ('SaslHandshake', 0, 1),
    18: ('ApiVersions', 0, 3),
    36: ('SaslAuthenticate', 0, 1),
}
offsets = itertools.count(0, 100_000)


def certificate(folder):
    """Return a file with a new key and a certificate for 127.0.0.1, which signs itself."""
    path = folder / 'broker.pem'
    options = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=127.0.0.1 -addext subjectAltName=IP:127.0.0.1'
    command = ['openssl', 'req', '-x509', '-nodes', '-keyout', '-', *options.split()]
    path.write_bytes(subprocess.run(command, check=True, capture_output=True).stdout)
    return path


def response_fields(name, address):
    if name == 'ApiVersions':
        return {'ApiKeys': [{'ApiKey': key, 'MinVersion': a, 'MaxVersion': b} for key, (_, a, b) in APIS.items()]}
    if name == 'Metadata':
        partition = {'LeaderId': 1, 'ReplicaNodes': [1], 'IsrNodes': [1]}
        return {
            'Brokers': [{'NodeId': 1, 'Host': address[0], 'Port': address[1]}],
            'Topics': [{'Name': 'orders', 'Partitions': [partition]}],
        }
    if name == 'Produce':
        return {'Responses': [{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': next(offsets)}]}]}
    return {'Mechanisms': ['PLAIN']} if name == 'SaslHandshake' else {}


def speak_kafka(connection):
    with connection.makefile('rb') as stream:
        while True:
            size = int.from_bytes(stream.read(4))
            request = stream.read(size)
            if len(request) < 8:  # the API key, the version and the correlation ID
                return
            key, version = struct.unpack_from('>hh', request)
            name, _, highest = APIS[key]
            fields = response_fields(name, connection.getsockname())
            if version > highest:
                version = 0
                fields = fields | {'ErrorCode': 35}
            encoder = Encoder(name + 'Response', version)
            connection.sendall(kafkatest.framed(request[4:8] + encoder.struct(encoder.schema['fields'], fields)))


def tls_context(pem, version=ssl.TLSVersion.TLSv1_3, key_log=None):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    context.minimum_version = context.maximum_version = version
    context.keylog_filename = key_log
    return context


@contextlib.contextmanager
def listening(speak=speak_kafka, tls=None, host='127.0.0.1'):
    """Yield the port of a server that calls speak() for each connection."""

    def handle(raw, *_):
        raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection = tls.wrap_socket(raw, server_side=True) if tls else raw
        with connection:
            speak(connection)

    class Server(socketserver.ThreadingTCPServer):
        address_family = socket.AF_INET6 if ':' in host else socket.AF_INET
        daemon_threads = True
        request_queue_size = 100

    with serving(Server((host, 0), handle)) as server:
        yield server.server_address[1]
