"""A Kafka connection is kept even if the plugin's heuristic rejects its requests, but a similar protocol is not.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import random
import struct

import pytest

import mock_broker
from kafkatest import framed
from kafkatraffic import Traffic


def request(client_id, api='ApiVersions', version=0, **fields):
    return Traffic().connect(client_id).request_bytes(api, version, **fields)


USUAL = request('till')
UNUSUAL = [  # the writes of each connection
    [request('till\n')],
    [request('t' * 1001)],
    [request(None, 'Metadata', 1)],
    [request('till', 'Metadata', 1, Topics=[{'Name': 'new orders'}])],
    [USUAL[:8] + b'\xff\xff\xff\xf0' + USUAL[12:]],
    [USUAL[:4], USUAL[4:9], USUAL[9:]],
]


def sending(connections, port, pem=None, reads=True):
    """Return a program that opens a connection for each list of writes."""
    return f"""for writes in {connections}:
    with dial({port}, {pem!r}) as connection:
        for data in writes:
            connection.sendall(data)
        if {reads}:
            connection.recv(999)"""


@pytest.mark.parametrize('has_tls', [False, True])
def test_answered_request_on_any_port(run, plain, tls, pem, has_tls):
    code = sending(UNUSUAL, tls, pem) if has_tls else sending(UNUSUAL, plain)
    assert 'left out' not in run(code).stderr
    assert len(run.lines('messages')) == 2 * len(UNUSUAL)


def test_unanswered_request_on_a_named_port(run):
    with mock_broker.listening(lambda connection: connection.makefile('rb').read()) as port:
        assert 'left out' not in run(sending(UNUSUAL, port, reads=False), '--port', port).stderr
    assert len(run.lines('messages')) == len(UNUSUAL)


def test_future_version_and_trailing_bytes_that_a_broker_answers(run, plain):
    requests = [[USUAL[:6] + b'\0\x63' + USUAL[8:]], [framed(USUAL[4:] + b'more')]]
    assert 'has 2 Kafka connections' in run(sending(requests, plain), '--port', plain).stderr


def test_login_is_reported(run, plain):
    assert 'SASL login' in run(sending([[request('till\n', 'SaslHandshake', 1, Mechanism='PLAIN')]], plain)).stderr


@pytest.mark.parametrize('answer', [None, framed(struct.pack('>iiqi17x', 0, 30000, 77, 16))], ids=['echo', 'zookeeper'])
def test_similar_protocols_on_a_named_port_are_left_out_and_reported(run, answer):
    rng = random.Random(1)
    messages = [
        framed(struct.pack('>iqiqi17x', 0, 0, 30000, 0, 16)),  # ZooKeeper
        framed(b'\x80\1\0\1\0\0\0\4ping\0\0\0\1\0'),  # Thrift
        b'\0\0\0\xd8\0\3\0\0user\0\0' + b'p' * 200 + b'\0\0',  # PostgreSQL
        *(framed(bytes(size)) for size in (1, 4, 8, 64)),
        *(framed(struct.pack('>hh', key, 0) + rng.randbytes(40)) for key in range(40)),
    ]

    def speak(connection):
        data = connection.recv(999)
        connection.sendall(answer or data)

    with mock_broker.listening(speak) as port:
        errors = run(sending([[one] for one in messages], port), '--port', port).stderr
    assert run.fields('tcp.len > 0', 'tcp.payload') == []
    assert f'left out {len(messages)} connections to port {port}, where Kafka is expected' in errors
