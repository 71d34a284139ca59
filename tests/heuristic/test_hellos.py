"""A ClientHello counts however it is cut into segments, and only the server's choice in ALPN proves HTTP.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import struct

import pytest

import commands
import kafkatest
import tlsrecords
from commands import KAFKASHARK
from dialogs import encrypted, post
from guest import PASSES, Hosts, assert_same_without_plugin
from tlsrecords import ALPN, ENCRYPTED_EXTENSIONS, HANDSHAKE, extension, handshake_message, plain_record, vector
from tlstraffic import TlsTraffic

HTTP = 'h2', 'http/1.1'
HANDSHAKE_FAILURE = plain_record(tlsrecords.ALERT, b'\2\x28')


def kafkashark(*words):
    return commands.run(KAFKASHARK, *words, status=None)


def findings(*words):
    lines = map(json.loads, kafkashark('diagnose', '--json', *words).stdout.splitlines())
    return {line['cause']: line for line in lines if 'cause' in line}


def in_two_records(hello):
    return plain_record(HANDSHAKE, hello[5:25]) + plain_record(HANDSHAKE, hello[25:])


def rejected_hellos(folder, cut, has_two_records, is_swapped, answer=b''):
    net = TlsTraffic()
    for _ in range(6):
        client = net.connect_tls(port=9092, handshake=False)
        hello = client.session.client_hello('broker.example', ())
        if has_two_records:
            hello = in_two_records(hello)
        client.send(True, hello[:cut])
        client.send(True, hello[cut:])
        if is_swapped:
            net.frames[-2:] = net.frames[-1], net.frames[-2]
        if answer:
            client.send(False, answer)
        client.close(by_client=False)
        net.pause(1000)
    capture, _ = net.save(folder)
    return capture


@pytest.mark.parametrize('is_swapped', [False, True], ids=['ordered', 'swapped'])
@pytest.mark.parametrize(('cut', 'has_two_records'), [(1, False), (5, False), (60, False), (27, True)])
def test_a_rejected_client_hello_is_reported_however_it_is_cut(tmp_path, cut, has_two_records, is_swapped):
    capture = rejected_hellos(tmp_path, cut, has_two_records, is_swapped)
    assert findings(capture).keys() == {'tls_on_plaintext'}
    assert '10.0.0.1: 6 connections rejected at the TLS ClientHello' in kafkashark('story', capture).stdout

    capture = rejected_hellos(tmp_path, cut, has_two_records, is_swapped, HANDSHAKE_FAILURE)
    [finding] = findings(capture).values()
    assert 'TLS 1.3 for broker.example' in finding['evidence']


def test_a_first_byte_alone_is_no_client_hello(tmp_path):
    net = TlsTraffic()
    for _ in range(6):
        client = net.connect(port=9092)
        client.send(True, b'\x16')
        client.send(True, b'is another protocol')
        client.close(by_client=False)
        net.pause(1000)
    capture, _ = net.save(tmp_path)
    assert 'tls_on_plaintext' not in findings(capture)
    assert 'client_hello' not in kafkatest.tshark('-qr', str(capture), '-zkafka,connections')


def test_a_listener_is_not_blamed_for_a_handshake_before_its_port_was_advertised(tmp_path):
    net = TlsTraffic()
    idle = [net.connect_tls(port=31000, logged=False) for _ in range(6)]
    net.connect().ask('Metadata', 4).answer(Brokers=[{'NodeId': 1, 'Host': '10.0.0.2', 'Port': 31000}])
    for client in idle:
        client.close(by_client=False)
        net.pause(1000)
    capture, _ = net.save(tmp_path)
    assert 'tls_on_plaintext' not in findings(capture)


def add_kafka(net, port, alpn, target_port=None, suite=tlsrecords.TLS13_AES128):
    client = net.connect_tls(suite, port=port, handshake=False)
    if target_port:
        client.send(True, b'\4\1' + struct.pack('>H', target_port) + b'\0\0\0\1till\0broker.example\0')
        client.send(False, b'\0\x5a' + bytes(6))
    client.shake_hands(alpn=alpn)
    for _ in range(4):
        client.metadata()


def is_called_unread(*words):
    has_warning = 'TLS' in kafkashark('records', *words).stderr
    assert ('tls_not_decrypted' in findings(*words)) == has_warning
    return has_warning


@pytest.mark.parametrize('suite', [tlsrecords.TLS13_AES128, tlsrecords.TLS12_AES128], ids=['1.3', '1.2'])
@pytest.mark.parametrize('kind', ['default', 'usual', 'named', 'advertised', 'target'])
def test_an_offer_of_http_does_not_hide_a_connection_to_a_port_of_kafka(tmp_path, kind, suite):
    net = TlsTraffic()
    port = {'default': 9092, 'usual': 9093, 'target': 1080}.get(kind, 31000)
    options = ['--port', port] if kind == 'named' else []
    if kind == 'advertised':
        net.connect('boot').ask('Metadata', 4).answer(Brokers=[{'NodeId': 1, 'Host': '10.0.0.2', 'Port': port}])
    offer = ('http/1.1',) if kind in {'usual', 'target'} else HTTP
    add_kafka(net, port, offer, 9093 if kind == 'target' else None, suite)
    capture, keys = net.save(tmp_path)
    assert 'TLS' in kafkashark('records', capture, *options).stderr
    if kind != 'target':  # The diagnosis does not follow the port of a proxy unless it finds Kafka there.
        assert 'tls_not_decrypted' in findings(capture, *options)
    assert not is_called_unread(capture, '--keys', keys, *options)
    assert kafkashark('list', '--json', capture, '--keys', keys, *options).stdout.count('"client_id":"app"') == 4


@pytest.mark.parametrize('port', [443, 8080, 9093, 31000])
def test_on_another_port_only_the_keys_outweigh_an_offer_of_http2(tmp_path, port):
    net = TlsTraffic()
    add_kafka(net, port, HTTP)
    capture, keys = net.save(tmp_path)
    assert not is_called_unread(capture)
    assert len(kafkashark('list', '--json', capture, '--keys', keys).stdout.splitlines()) == 4
    assert 'no_kafka' not in findings(capture, '--keys', keys)


@pytest.mark.parametrize(('port', 'target_port', 'alpn'), [(9093, None, ('postgresql',)), (1080, 443, HTTP)])
def test_other_offers_and_other_targets_are_not_reported(tmp_path, port, target_port, alpn):
    net = TlsTraffic()
    add_kafka(net, port, alpn, target_port)
    capture, _ = net.save(tmp_path)
    assert not is_called_unread(capture, '--port', port)


@pytest.mark.parametrize('port', [9092, 9093])
def test_a_server_that_chooses_http_in_its_hello_is_no_broker(tmp_path, port):
    capture = Hosts()
    capture.converse(encrypted(post(b'{}') * 4, tmp_path / 'keys', ['http/1.1']), port)
    capture.write(tmp_path / 'https.pcap')
    assert not is_called_unread(tmp_path / 'https.pcap')


def add_https(net, port, is_chosen):
    """TLS 1.3 encrypts the server's choice."""
    client = net.connect_tls(tlsrecords.TLS13_AES128, port=port, handshake=False)
    session = client.session
    flights = session.handshake('web.example', HTTP)
    if is_chosen:
        writer = session.tls13_writers('HANDSHAKE_TRAFFIC_SECRET')[False]
        choice = vector(2, extension(ALPN, vector(2, vector(1, b'http/1.1'))))
        extensions = writer.record(handshake_message(ENCRYPTED_EXTENSIONS, choice), HANDSHAKE)
        flights[1] = False, session.server_hello() + extensions + session.finished(writer)
    for from_client, flight in flights:
        client.stream_records(from_client, flight)
    for from_client, payload in post(b'{}') * 4:
        client.stream(from_client, payload)
    client.close()


@pytest.mark.parametrize('is_chosen', [True, False], ids=['chosen', 'ignored'])
@pytest.mark.parametrize('port', [9092, 9093, 8080])
def test_decrypted_https_is_not_called_unread(tmp_path, port, is_chosen):
    net = TlsTraffic()
    add_https(net, port, is_chosen)
    capture, keys = net.save(tmp_path)
    assert not is_called_unread(capture, '--keys', keys)


@pytest.mark.parametrize('passes', PASSES)
def test_https_on_other_ports_looks_the_same(tmp_path, passes):
    net = TlsTraffic()
    for port in 443, 8080, 5432, 31000:
        add_https(net, port, is_chosen=True)
    capture, keys = net.save(tmp_path)
    assert_same_without_plugin(capture, *PASSES[passes], '-PV', f'-otls.keylog_file:{keys}')


def test_the_packets_have_a_finding_only_if_the_usual_port_is_named(tmp_path):
    net = TlsTraffic()
    add_https(net, 9093, is_chosen=True)
    capture, _ = net.save(tmp_path)
    assert_same_without_plugin(capture, '-2', '-PV')
    named = kafkatest.tshark('-2r', str(capture), '-okafka.tls.port:9093', '-Tfields', '-ekafka.finding')
    assert named.split() == ['tls_not_decrypted']


@pytest.mark.parametrize('port', [9092, 9093])
def test_https_that_only_wireshark_decrypts_is_not_called_unread(tmp_path, port):
    """The suite has CBC, and the server ignores the offer."""
    capture = Hosts()
    keys = tmp_path / 'keys'
    capture.converse(encrypted(post(b'{}') * 4, keys, HTTP, is_alpn_ignored=True), port)
    capture.write(tmp_path / 'https.pcap')
    assert not is_called_unread(tmp_path / 'https.pcap', '--keys', keys)
