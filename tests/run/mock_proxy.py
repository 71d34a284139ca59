"""A server on 127.0.0.1 that reads a preamble and then plays the target itself, and a client for it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import socket

import mock_broker
from small_client import dial, trusting

KINDS = 'socks', 'connect', 'header'
WEB_PORT = 8443  # Any other target is a broker.


def steps(kind, target_port):
    """Return the client's messages, each with the proxy's answer."""
    if kind == 'socks':
        request = b'\5\1\0\3\x0ebroker.example' + target_port.to_bytes(2)
        return [(b'\5\1\2', b'\5\2'), (b'\1\4till\x08invented', b'\1\0'), (request, b'\5\0\0\1' + bytes(6))]
    if kind == 'connect':
        request = b'CONNECT broker.example:%d HTTP/1.1\r\nHost: broker.example\r\n\r\n' % target_port
        return [(request, b'HTTP/1.1 200 Connection established\r\n\r\n')]
    return [(b'PROXY TCP4 192.0.2.1 192.0.2.2 50000 %d\r\n' % target_port, b'')]


def dial_through(port, kind, target_port, pem=None):
    """With `pem`, use TLS after the preamble."""
    connection = dial(port)
    for request, answer in steps(kind, target_port):
        connection.sendall(request)
        if answer:
            connection.recv(len(answer), socket.MSG_WAITALL)
    if pem is None:
        return connection
    return trusting(pem).wrap_socket(connection, server_hostname='127.0.0.1')


def read_until(connection, end):
    received = b''
    while not received.endswith(end) and (byte := connection.recv(1)):
        received += byte
    return received


def answer_preamble(connection):
    """Return whether the client wants the web server."""
    first = connection.recv(1, socket.MSG_PEEK)
    if first == b'P':
        read_until(connection, b'\r\n')
        return False
    if first == b'C':
        request = read_until(connection, b'\r\n\r\n')
        [(_, answer)] = steps('connect', 0)
        connection.sendall(answer)
        return b':%d ' % WEB_PORT in request
    for request, answer in steps('socks', 0):
        connection.recv(len(request), socket.MSG_WAITALL)
        connection.sendall(answer)
    return False


def listening(tls):
    def speak(raw):
        wants_web = answer_preamble(raw)
        with contextlib.suppress(OSError), tls.wrap_socket(raw, server_side=True) as connection:
            if wants_web:
                read_until(connection, b'\r\n\r\n')
                connection.sendall(b'HTTP/1.1 204 No Content\r\n\r\n')
            else:
                mock_broker.speak_kafka(connection)

    return mock_broker.listening(speak)
