"""Causes in TLS handshakes and SASL sessions. The captures begin on 2023-11-14.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ipaddress
import struct

import pytest

from kafkatraffic import ACK, FIN, RST, batch
from scenarios import findings, scenario

CLIENT, BROKER = True, False
ECDSA = bytes.fromhex('300a06082a8648ce3d040302')


def der(tag, *parts):
    content = b''.join(parts)
    size = bytes([len(content)]) if len(content) < 128 else b'\x82' + struct.pack('>H', len(content))
    return bytes([tag]) + size + content


def certificate(names=('kafka.test',), since='230101', until='250101', common_name='node'):
    """With a key and a signature that nobody verifies."""
    subject = der(0x30, der(0x31, der(0x30, der(6, b'\x55\4\3'), der(12, common_name.encode()))))
    validity = der(0x30, *(der(23, day.encode() + b'000000Z') for day in (since, until)))
    entries = [der(0x87, ipaddress.ip_address(n).packed) if n[0].isdigit() else der(0x82, n.encode()) for n in names]
    extensions = der(0xA3, der(0x30, der(0x30, der(6, b'\x55\x1d\x11'), der(4, der(0x30, *entries))))) if names else b''
    key = der(0x30, der(0x30, der(6, b'\x2b\x65\x70')), der(3, bytes(33)))
    signed = der(0x30, der(0xA0, der(2, b'\2')), der(2, b'\1'), ECDSA, subject, validity, subject, key, extensions)
    return der(0x30, signed, ECDSA, der(3, bytes(9)))


def sized(octets):
    return len(octets).to_bytes(3, 'big') + octets


def record(kind, content):
    return struct.pack('>BHH', kind, 0x0303, len(content)) + content


def message(kind, content=b''):
    return record(22, bytes([kind]) + sized(content))


def certificates(*chain):
    return message(11, sized(b''.join(map(sized, chain))))


def alert(code, level=2):
    return record(21, bytes([level, code]))


def encrypted(*sizes):
    return b''.join(record(23, bytes(size)) for size in sizes)


FINISHED = record(20, b'\1') + record(22, bytes(40))


def hello(net, name='kafka.test', version=b'\3\3'):
    client = net.connect()
    if name:
        return client.client_hello(name)
    client.send(CLIENT, message(1, version + bytes(33) + b'\0\2\xc0\x2b\1\0'))
    return client


def tls12(net, presented=None, name='kafka.test', asks=False):
    """Up to ServerHelloDone, with the certificate in two segments."""
    client = hello(net, name)
    flight = message(2, b'\3\3' + bytes(33) + b'\xc0\x2b\0') + certificates(presented or certificate())
    flight += message(13, b'\1\x40\0\2\4\3\0\0') * asks + message(14)
    client.send(BROKER, flight[:100])
    client.send(BROKER, flight[100:])
    return client


def tls13(net, *sizes):
    """Up to the client's Finished. EncryptedExtensions has the size of an alert."""
    client = hello(net)
    server_hello = message(2, b'\3\3' + bytes(33) + b'\x13\1\0' + b'\0\6\0\x2b\0\2\3\4')
    client.send(BROKER, server_hello + record(20, b'\1') + encrypted(35, 700, 69))
    if sizes:
        client.send(CLIENT, record(20, b'\1') + encrypted(*sizes))
    return client


def end(client, side, octets=b''):
    if octets:
        client.send(side, octets)
    client.close(by_client=side)


def succeed(client):
    for octets in FINISHED, encrypted(100):
        client.send(CLIENT, octets)
        client.send(BROKER, octets)
    client.close()


def alarms(build, folder):
    found = findings(lambda net, _: build(net) and None, True, folder)
    return {f['cause']: f for f in found if f['severity'] != 'note' and f['cause'] not in IGNORED}


IGNORED = {'tls_not_decrypted', 'no_kafka', 'dropped_packets', 'no_progress'}


@scenario('10.0.0.2:9092 expired on 2023-11-12 00:00:00 UTC', 'certificate_unknown')
def expired_certificate(net, faulty):
    client = tls12(net, certificate(until='231112'))
    if faulty:
        end(client, CLIENT, alert(46))
    else:  # the capture's clock is wrong
        succeed(client)


@scenario('is not valid for kafka.test', 'is for node1.test, 10.1.1.1')
def certificate_name_mismatch(net, faulty):
    client = tls12(net, certificate(['node1.test', '10.1.1.1']))
    if faulty:
        end(client, CLIENT, alert(46))
    else:  # the client does not verify names
        succeed(client)


@scenario('10.0.0.1 sends none', 'empty list', 'bad_certificate')
def client_certificate_missing(net, faulty):
    client = tls12(net, asks=True)
    client.send(CLIENT, certificates())
    if faulty:
        end(client, BROKER, alert(42))
    else:  # ssl.client.auth=requested
        succeed(client)


@scenario('2 connections', 'too short to contain a certificate')
def tls_handshake_failed(net, faulty):
    for _ in range(2):
        client = tls13(net, 25, 69)
        client.send(CLIENT, encrypted(60 if faulty else 19))  # a request, or the close_notify of a health check
        end(client, BROKER, encrypted(35))


@pytest.mark.parametrize(
    ('presented', 'name', 'code', 'cause', 'phrase'),
    [
        ({'names': ['*.test']}, 'kafka.test', 46, None, ''),
        ({'names': ['ka*.test']}, 'KAFKA.test.', 46, None, ''),
        ({'names': ['*.test']}, 'a.kafka.test', 42, 'certificate_name_mismatch', 'is not valid for a.kafka.test'),
        ({'names': [], 'common_name': 'Kafka.test'}, 'kafka.test', 46, None, ''),
        ({'names': ['a.test'], 'common_name': 'kafka.test'}, 'kafka.test', 46, 'certificate_name_mismatch', ''),
        ({'names': ['a.test']}, 'kafka.test', 48, None, ''),
        ({'names': ['a.test']}, None, 46, 'certificate_name_mismatch', 'probably not valid for 10.0.0.2'),
        ({'names': ['a.test', '10.0.0.2']}, None, 46, None, ''),
        ({'names': ['kafka']}, None, 46, None, ''),
        ({'since': '231201'}, 'kafka.test', 42, 'expired_certificate', 'is not valid until 2023-12-01'),
        ({}, 'kafka.test', 45, 'expired_certificate', 'is rejected as expired'),
        ({}, 'kafka.test', 51, None, ''),
    ],
)
def test_rejection_keeps_the_general_cause(tmp_path, presented, name, code, cause, phrase):
    found = alarms(lambda net: end(tls12(net, certificate(**presented), name), CLIENT, alert(code)), tmp_path)
    assert list(found) == [cause] * bool(cause) + ['untrusted_certificate']
    assert found['untrusted_certificate'].get('symptom_of') == cause
    assert not cause or phrase in found[cause]['summary']


@pytest.mark.parametrize('cut', range(1, 8))
@pytest.mark.parametrize('side', [BROKER, CLIENT])
def test_segment_ends_within_the_head_of_a_record(tmp_path, side, cut):
    def build(net):
        client = hello(net)
        flight = message(2, b'\3\3' + bytes(33) + b'\xc0\x2b\0') + certificates(certificate()) + message(14)
        for sender, octets in (BROKER, flight), (CLIENT, alert(48)):
            for part in filter(None, [octets[:cut], octets[cut:]] if sender == side else [octets]):
                client.send(sender, part)
        client.close()

    assert 'unknown_ca' in alarms(build, tmp_path)['untrusted_certificate']['evidence']


@pytest.mark.parametrize('cut', range(5, 8))
def test_segment_ends_within_the_head_of_the_client_hello(tmp_path, cut):
    def build(net):
        client, octets = net.connect(), message(1, b'\3\3' + bytes(33) + b'\0\2\xc0\x2b\1\0')
        client.send(CLIENT, octets[:cut])
        client.send(CLIENT, octets[cut:])
        end(client, BROKER, alert(40))

    assert 'tls_handshake_failed' in alarms(build, tmp_path)


def test_expired_certificate_of_the_client(tmp_path):
    def build(net):
        client = tls12(net, asks=True)
        client.send(CLIENT, certificates(certificate(until='231001')) + FINISHED)
        end(client, BROKER, alert(46))

    found = alarms(build, tmp_path)
    assert list(found) == ['expired_certificate', 'tls_handshake_failed']
    assert 'of 10.0.0.1 expired on 2023-10-01' in found['expired_certificate']['summary']


@pytest.mark.parametrize(
    ('build', 'summary', 'advice'),
    [
        (
            lambda net: end(hello(net), BROKER, alert(70)),
            'broker sends the alert protocol_version',
            'ssl.enabled.protocols',
        ),
        (lambda net: end(hello(net), BROKER, alert(112)), 'broker sends the alert unrecognized_name', 'SNI'),
        (
            lambda net: end(tls12(net), CLIENT, alert(71)),
            'client sends the alert insufficient_security',
            'ssl.cipher.suites',
        ),
        (lambda net: [end(tls13(net, 900), BROKER) for _ in range(2)], 'broker ends it', 'trust store'),
    ],
)
def test_other_failures(tmp_path, build, summary, advice):
    found = alarms(build, tmp_path)
    assert list(found) == ['tls_handshake_failed']
    assert summary in found['tls_handshake_failed']['summary']
    assert advice in found['tls_handshake_failed']['advice']


def probe_whose_fin_is_not_captured(net):
    client = tls13(net, 69)
    client.next[CLIENT] += 1
    client.send(BROKER, encrypted(35))
    client.control(BROKER, FIN | ACK)
    client.control(CLIENT, RST)


def idle_connection(net):
    client = tls13(net, 69)
    net.pause(600000)
    end(client, BROKER, encrypted(35))


def warning_before_the_hello(net):
    client = hello(net)
    client.send(BROKER, alert(112, level=1) + message(2, b'\3\3' + bytes(33) + b'\xc0\x2b\0'))
    succeed(client)


def check_of_haproxy(net):
    end(hello(net, None, b'\3\0'), BROKER, alert(70))


@pytest.mark.parametrize(
    'build', [probe_whose_fin_is_not_captured, idle_connection, warning_before_the_hello, check_of_haproxy]
)
def test_harmless_ends(tmp_path, build):
    assert not alarms(lambda net: [build(net) for _ in range(3)], tmp_path)


@pytest.mark.parametrize('restarts', [1, 2])
def test_restart_ends_handshakes_together(tmp_path, restarts):
    def build(net):
        for _ in range(restarts):
            for client in [tls13(net, 69) for _ in range(3)]:
                end(client, BROKER, encrypted(35))
            net.pause(20000)
            succeed(tls12(net))
            net.pause(600000)

    assert not alarms(build, tmp_path)


@pytest.mark.parametrize(('closes', 'answers'), [(1, False), (2, False), (1, True)])
def test_plaintext_is_advised_only_if_the_port_answers_it(tmp_path, closes, answers):
    def build(net):
        for _ in range(closes):
            end(hello(net), BROKER)
        if answers:
            net.connect().metadata()

    found = alarms(build, tmp_path).get('tls_on_plaintext')
    assert bool(found) == (closes > 1 or answers)
    assert not found or ('PLAINTEXT' in found['advice']) == ('exposes' in found['advice']) == answers


def log_in(client, version=1):
    client.ask('SaslHandshake', 1, Mechanism='PLAIN').answer()
    client.ask('SaslAuthenticate', version, AuthBytes=b'\0alice\0secret')
    return client.answer(**({'SessionLifetimeMs': 8000} if version else {}))


@scenario('session as alice on 10.0.0.2:9092 expires after 8 s', 'Metadata request')
def sasl_session_expired(net, faulty):
    client = log_in(net.connect())
    net.pause(7000)
    if not faulty:  # the broker then restarts
        log_in(client)
    net.pause(1500)
    client.ask('Metadata', 4).close(by_client=False)


def test_client_that_is_not_told_the_lifetime(tmp_path):
    def build(net):
        log_in(net.connect('new')).metadata()
        client = log_in(net.connect('old'), version=0).produce(batch())
        net.pause(9000)
        client.ask('Metadata', 4).close(by_client=False)

    assert 'probably expires after 8 s' in alarms(build, tmp_path)['sasl_session_expired']['summary']


def test_long_poll_from_within_the_session(tmp_path):
    def build(net):
        client = log_in(net.connect())
        net.pause(6000)
        client.ask('Fetch', 11, MaxWaitMs=5000)
        net.pause(3000)
        client.close(by_client=False)

    assert 'sasl_session_expired' not in alarms(build, tmp_path)


def test_removed_version_of_an_administrative_api(tmp_path):
    def build(net):
        for _ in range(2):
            net.connect().metadata().ask('DescribeLogDirs', 0).close(by_client=False)

    assert 'DescribeLogDirs v0, which is probably too old' in alarms(build, tmp_path)['removed_version']['summary']
