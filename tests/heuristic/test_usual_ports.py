"""A usual port of Kafka does not outweigh evidence of another protocol.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import itertools
import json
import struct

import pytest

import kafkatest
from guest import CAPTURES, PASSES, Hosts, assert_same_without_plugin, conversations
from kafkatraffic import Traffic

RECORDED = {path.stem: conversations(path) for path in CAPTURES}
GET = b'GET /-/healthy HTTP/1.1\r\nHost: alerts.example\r\n\r\n'
OK = b'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nOK'
SSH = b'SSH-2.0-OpenSSH_9.2p1\r\n'
NATS = b'INFO {"server_id":"one","tls_required":true}\r\n'
MARIADB = b'\x64\0\0\0\x0a5.5.5-10.11.6-MariaDB\0'.ljust(104, b'\0')
GOSSIP = b'\x06\x83\xa4Join\xc2\xa5Nodes\x01\xacUserStateLen\x00'  # of memberlist, as between Alertmanagers


def record(kind, content):
    return struct.pack('>BHH', kind, 0x0303, len(content)) + content


def extensions(*protocols):
    names = b''.join(bytes([len(name)]) + name for name in protocols)
    alpn = struct.pack('>HHH', 16, len(names) + 2, len(names)) + names if protocols else b''
    return struct.pack('>H', len(alpn)) + alpn


def client_hello(*protocols):
    hello = b'\3\3' + bytes(33) + b'\0\2\x13\1\1\0' + extensions(*protocols)
    return record(22, struct.pack('>I', 1 << 24 | len(hello)) + hello)


CIPHERTEXT = [(is_from_client, record(23, bytes(100))) for is_from_client in (True, False) * 4]


def tls(*protocols):
    server_hello = record(22, struct.pack('>I', 2 << 24 | 38) + b'\3\3' + bytes(33) + b'\x13\1\0')
    return [(True, client_hello(*protocols)), (False, server_hello), *CIPHERTEXT]


def https(protocol):
    """The server accepts the offer in its hello, as in TLS 1.2."""
    hello = b'\3\3' + bytes(33) + b'\xc0\x2f\0' + extensions(protocol)
    server_hello = record(22, struct.pack('>I', 2 << 24 | len(hello)) + hello)
    return [(True, client_hello(protocol)), (False, server_hello), *CIPHERTEXT]


def with_loss(connection):
    """Adds retransmissions, which the diagnosis reports for any connection that it takes for Kafka's."""
    capture = connection.capture
    for _ in range(12):
        connection.send(True, b'ping')
        capture.pause(200)
        capture.frames.append(capture.frames[-1])
        connection.send(False, b'pong')


def causes(capture, folder):
    """The findings by their cause."""
    capture.write(folder / 'traffic.pcap')
    lines = kafkatest.tshark('-qr', str(folder / 'traffic.pcap'), '-zkafka,findings').splitlines()
    return {finding['cause']: finding for finding in map(json.loads, lines)}


def converse(traffic, segments, **options):
    client = traffic.connect(port=9093, **options)
    for is_from_client, payload in segments:
        client.send(is_from_client, payload)
    return client


@pytest.fixture(scope='module')
def others(tmp_path_factory):
    capture, ports = Hosts(), itertools.cycle((9093, 9094, 19092))
    made = [[(True, GET), (False, OK)], [(True, GOSSIP), (False, GOSSIP)], [(False, b'220 ready\r\n')]]
    made.append([(False, NATS), *tls()])
    made += [https(b'http/1.1'), tls(b'h2'), tls(b'postgresql')]
    for segments in itertools.chain(*RECORDED.values(), made):
        with_loss(capture.converse(segments, next(ports)))
    for segments in [(True, GET), (False, OK)], [(True, GOSSIP), (False, GOSSIP)] * 3, RECORDED['postgresql'][0][3:]:
        with_loss(capture.converse(segments, next(ports), late=True))
    for port in 443, 8443, 36333:
        with_loss(capture.converse(tls(), port, client_port=29093))
    for port, first in itertools.product((443, 993, 5432), (0, 1)):
        with_loss(capture.converse(CIPHERTEXT[first:], port, client_port=29093, late=True))
    capture.converse(CIPHERTEXT[1:], 5432, client_port=14001, late=True)  # one of MSK's ports
    path = tmp_path_factory.mktemp('ports') / 'others.pcap'
    capture.write(path)
    return path


@pytest.mark.parametrize('passes', PASSES)
def test_other_protocols_look_the_same(others, passes):
    assert_same_without_plugin(others, *PASSES[passes], '-PV')


@pytest.mark.parametrize(
    ('segments', 'option'),
    [([], '-dtcp.port==9093,pgsql'), (CIPHERTEXT, '-dtls.port==9093,http'), (CIPHERTEXT, '-ohttp.tls.port:443,9093')],
)
def test_a_port_that_the_user_decodes_as_another_protocol_is_left_alone(tmp_path, segments, option):
    capture = Hosts()
    with_loss(capture.converse(segments, 9093, late=True))
    capture.write(tmp_path / 'traffic.pcap')
    assert_same_without_plugin(tmp_path / 'traffic.pcap', '-2V', option)


def test_the_diagnosis_finds_no_kafka(others):
    (line,) = kafkatest.tshark('-qr', str(others), '-zkafka,findings').splitlines()
    assert json.loads(line)['cause'] == 'no_kafka'


@pytest.mark.parametrize(
    ('segments', 'client_port', 'late'),
    [
        (tls(), 50000, False),
        (tls(), 443, False),
        (tls(b'istio-peer-exchange', b'istio'), 50000, False),
        (tls(b'http/1.1'), 50000, False),
        ([(True, b'PROXY TCP4 192.0.2.1 192.0.2.2 50000 9093\r\n'), *tls()], 50000, False),
        (CIPHERTEXT, 50000, True),
        (CIPHERTEXT, 1025, True),
        (CIPHERTEXT, 44818, True),
    ],
    ids=[
        'plain',
        'low-client-port',
        'istio',
        'http-offered',
        'proxy',
        'late',
        'late-after-nat',
        'late-from-port-of-enip',
    ],
)
def test_tls_without_contrary_evidence_may_be_kafka(tmp_path, segments, client_port, late):
    capture = Hosts()
    with_loss(capture.converse(segments, 9093, client_port, late))
    assert {'tls_not_decrypted', 'packet_loss'} <= causes(capture, tmp_path).keys()


def test_the_middle_of_large_requests_may_be_kafka(tmp_path):
    capture = Hosts()
    with_loss(capture.converse([(True, b'record' * 240), (False, bytes(40))] * 4, 9093, late=True))
    assert 'packet_loss' in causes(capture, tmp_path)


@pytest.mark.parametrize('probe', [[(True, GET), (False, record(21, b'\2\x50'))], tls(b'h2')], ids=['http', 'https'])
def test_a_probe_does_not_hide_the_clients_of_a_broker(tmp_path, probe):
    traffic = Traffic()
    for segments in probe, tls():
        converse(traffic, segments)
    assert 'tls_not_decrypted' in causes(traffic, tmp_path)


def test_a_kafka_client_of_a_known_web_server_is_reported(tmp_path):
    traffic = Traffic()
    browser = traffic.connect(port=9093)
    browser.send(True, GET)
    browser.send(False, OK)
    traffic.connect(port=9093).ask('ApiVersions', 2).send(False, b'HTTP/1.1 400 Bad Request\r\n\r\n')
    assert 'not_a_broker' in causes(traffic, tmp_path)


@pytest.mark.parametrize('port', [80, 8080, 9093])
def test_the_packets_show_that_a_client_dials_a_web_server(tmp_path, port):
    traffic = Traffic()
    traffic.connect(port=port).ask('ApiVersions', 2).send(False, b'HTTP/1.1 400 Bad Request\r\n\r\n')
    assert 'not_a_broker' in traffic.run(tmp_path, '-2', '-Tfields', '-ekafka.finding').split()


def test_the_diagnosis_says_that_it_ignored_connections(tmp_path):
    traffic = Traffic()
    converse(traffic, tls(b'h2'))
    assert 'show another protocol' in str(causes(traffic, tmp_path)['no_kafka']['evidence'])


@pytest.mark.parametrize(
    ('clients', 'is_kafka'), [('h', False), ('hl', False), ('lh', True), ('hk', True), ('kh', True)]
)
def test_https_marks_a_server_that_has_no_other_tls_clients(tmp_path, clients, is_kafka):
    """h: a client of HTTPS; k: one without ALPN; l: one whose handshake is not captured. Then the server stops."""
    traffic = Traffic()
    for kind in clients:
        converse(traffic, {'h': tls(b'h2'), 'k': tls(), 'l': CIPHERTEXT}[kind], late=kind == 'l').close()
    for _ in range(8):
        traffic.pause(1000)
        traffic.refuse(port=9093)
    assert ('connection_failed' in causes(traffic, tmp_path)) == is_kafka


@pytest.mark.parametrize('is_early', [True, False])
@pytest.mark.parametrize('answer', [SSH, NATS, b'HTTP/1.1 400 Bad Request\r\n\r\n'], ids=['ssh', 'nats', 'http'])
def test_a_tls_client_of_the_wrong_server_is_reported(tmp_path, answer, is_early):
    traffic, segments = Traffic(), [(True, client_hello()), (False, answer)]
    for _ in range(12):
        converse(traffic, segments[::-1] if is_early else segments).close(by_client=False)
        traffic.pause(500)
    assert 'no_progress' in causes(traffic, tmp_path)


@pytest.mark.parametrize('answer', [SSH, NATS, MARIADB], ids=['ssh', 'nats', 'mariadb'])
def test_no_library_is_blamed_for_the_greeting_of_another_server(tmp_path, answer):
    traffic = Traffic()
    for _ in range(12):
        client = traffic.connect(port=9093).ask('ApiVersions', 2)
        client.send(False, answer)
        client.close()
        traffic.pause(1000)
    found = causes(traffic, tmp_path)
    assert 'not_a_broker' in found
    assert 'library' not in found.get('malformed', {}).get('advice', '')
