"""SASL logins of each mechanism, with and without Kafka headers, that succeed or are refused.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import contextlib
import json
import re
import ssl
from typing import NamedTuple

import pytest

import commands
import kafkatest
import replaying
from kafkatraffic import ACK, FIN, RST, Traffic, batch
from scenarios import scenario

ILLEGAL_SASL_STATE, UNSUPPORTED_SASL_MECHANISM, SASL_AUTHENTICATION_FAILED = 34, 33, 58
INVALID_TOKEN = b'{"status":"invalid_token"}'
RECORDED = kafkatest.login_captures()


def der(tag, *parts):
    content = b''.join(parts)
    return bytes([tag, len(content)] if len(content) < 128 else [tag, 0x81, len(content)]) + content


def gssapi(token_id, message):
    return der(0x60, der(0x06, bytes.fromhex('2a864886f712010202')), token_id, message)


def sequence(*members):
    """Its members have the context tags from 0 on."""
    return der(0x30, *(der(0xA0 + i, member) for i, member in enumerate(members)))


def number(value):
    return der(0x02, bytes([value]))


ENCRYPTED = sequence(number(18), number(1), der(0x04, bytes(8)))
SERVICE = sequence(number(3), der(0x30, der(0x1B, b'kafka'), der(0x1B, b'broker.test')))
TICKET = der(0x61, sequence(number(5), der(0x1B, b'FARM.TEST'), SERVICE, ENCRYPTED))
AP_REQ = gssapi(b'\1\0', der(0x6E, sequence(number(5), number(14), der(0x03, bytes(5)), TICKET, ENCRYPTED)))
AP_REP = gssapi(b'\2\0', der(0x6F, sequence(number(5), number(15), ENCRYPTED)))
WRAP = b'\5\4\0\xff\0\x0c' + bytes(26)


class Login(NamedTuple):
    mechanism: str
    steps: list  # the tokens of client and broker; None: a token without a Kafka header gets no answer
    refused_step: int
    advice: str


def scram(extension=b''):
    first = b'n,,n=alice,r=abc' + extension, b'r=abcdef,s=c2FsdA==,i=4096'
    return [first, (b'c=biws,r=abcdef,p=cHJvb2Y=', b'v=c2lnbmVk')]


LOGINS = {
    'plain': Login('PLAIN', [(b'\0alice\0invented', b'')], 0, 'user name and the password'),
    'scram-256': Login('SCRAM-SHA-256', scram(), 1, 'user name and the password'),
    'scram-512': Login('SCRAM-SHA-512', scram(), 1, 'user name and the password'),
    'delegation': Login('SCRAM-SHA-256', scram(b',tokenauth=true'), 1, 'delegation token'),
    'bearer': Login('OAUTHBEARER', [(b'n,,\1auth=Bearer invented\1\1', b'')], 0, 'bearer token'),
    'kerberos': Login('GSSAPI', [(AP_REQ, AP_REP), (b'', WRAP), (WRAP, None)], 0, 'sasl.kerberos.service.name'),
    'other': Login('FARM', [(b'let me in', b'')], 0, "client's plugin"),
}


def exchange(client, is_bare, token, answer):
    if not is_bare:
        client.ask('SaslAuthenticate', 1, AuthBytes=token).answer(AuthBytes=answer or b'')
        return
    client.request(token)
    if answer is not None:
        client.response(answer)


def shake_hands(net, mechanism, is_bare):
    return net.connect().ask('SaslHandshake', 0 if is_bare else 1, Mechanism=mechanism).answer(Mechanisms=[mechanism])


def log_in(net, login, is_bare):
    client = shake_hands(net, login.mechanism, is_bare)
    for step in login.steps:
        exchange(client, is_bare, *step)
    return client


def fail_to_log_in(net, login, is_bare):
    client = shake_hands(net, login.mechanism, is_bare)
    for step in login.steps[: login.refused_step]:
        exchange(client, is_bare, *step)
    token = login.steps[login.refused_step][0]
    if login.mechanism == 'OAUTHBEARER':
        exchange(client, is_bare, token, INVALID_TOKEN)
        token = b'\1'
    if is_bare:
        client.request(token)
    else:
        client.ask('SaslAuthenticate', 1, AuthBytes=token).answer(ErrorCode=SASL_AUTHENTICATION_FAILED)
    client.close(by_client=False)


def written(net, folder):
    net.write(folder / 'traffic.pcap')
    return folder / 'traffic.pcap'


def problems(path):
    return [one for one in replaying.findings(path) if one['severity'] != 'note' and not one.get('symptom_of')]


def messages(path):
    return [json.loads(line) for line in replaying.run('--only-pass', '-zkafka,messages', path).splitlines()]


@scenario('refuses the GSSAPI login', 'kafka/broker.test@FARM.TEST', 'instead of answering a token')
def sasl_refused(net, faulty):
    for _ in range(2):
        client = shake_hands(net, 'GSSAPI', is_bare=True)
        exchange(client, True, AP_REQ, None if faulty else AP_REP)
        client.close(by_client=False)


@pytest.mark.parametrize('outcome', ['ok', 'refused'])
@pytest.mark.parametrize('framing', ['bare', 'header'])
@pytest.mark.parametrize('name', LOGINS)
def test_every_login_is_decoded_and_judged(tmp_path, name, framing, outcome):
    net, login, is_bare = Traffic(), LOGINS[name], framing == 'bare'
    for _ in range(2):
        if outcome == 'ok':
            log_in(net, login, is_bare).metadata().produce(batch()).close(by_client=False)
        else:
            fail_to_log_in(net, login, is_bare)
    path = written(net, tmp_path)

    lines = messages(path)
    assert [line for line in lines if 'malformed' in line or not (line['api'] or line.get('sasl_token'))] == []
    assert any('sasl_token' in line for line in lines) == is_bare
    if outcome == 'ok':
        answered = [line['api'] for line in lines if line.get('request_frame') and 'sasl_token' not in line]
        assert [api for api in answered if not api.startswith('Sasl')] == ['Metadata', 'Produce'] * 2
        assert problems(path) == []
        return
    (finding,) = problems(path)
    assert (finding['cause'], finding['severity']) == ('sasl_refused' if is_bare else 'access_denied', 'error')
    assert {one.advice for one in LOGINS.values() if one.advice in finding['advice']} == {login.advice}
    assert ('kafka/broker.test@FARM.TEST' in finding['evidence']) == (name == 'kerberos')


@pytest.mark.parametrize('reaction', ['waits', 'closes', 'goes on'])
def test_a_bearer_token_is_refused_although_the_client_does_not_acknowledge_the_error(tmp_path, reaction):
    net = Traffic()
    client = shake_hands(net, 'OAUTHBEARER', is_bare=False)
    exchange(client, False, LOGINS['bearer'].steps[0][0], INVALID_TOKEN)
    if reaction == 'goes on':
        client.ask('Metadata', 4).answer(Topics=[{'Name': 'orders', 'ErrorCode': ILLEGAL_SASL_STATE}])
    if reaction != 'waits':
        client.close(by_client=reaction == 'closes')
    (finding,) = problems(written(net, tmp_path))
    assert (finding['cause'], finding['severity']) == ('sasl_refused', 'error')
    assert 'invalid_token' in finding['evidence'] and 'bearer token' in finding['advice']


@pytest.mark.parametrize(
    ('closes', 'recovers', 'severity'), [(1, False, 'warning'), (1, True, 'note'), (2, True, 'warning')]
)
def test_one_close_could_be_a_restart_and_a_later_login_counts(tmp_path, closes, recovers, severity):
    net = Traffic()
    for _ in range(closes):
        fail_to_log_in(net, LOGINS['plain'], is_bare=True)
    if recovers:
        log_in(net, LOGINS['plain'], is_bare=True).metadata()
    (finding,) = (one for one in replaying.findings(written(net, tmp_path)) if one['cause'] == 'sasl_refused')
    assert finding['severity'] == severity
    assert ('probably' in finding['summary']) == (closes == 1)
    assert ('A later login succeeds' in finding['evidence']) == recovers


def test_a_restart_may_end_several_logins(tmp_path):
    net = Traffic()
    clients = [shake_hands(net, 'PLAIN', is_bare=True) for _ in range(3)]
    for client in clients:
        client.request(LOGINS['plain'].steps[0][0])
    for client in clients:
        client.close(by_client=False)
    (finding,) = (one for one in replaying.findings(written(net, tmp_path)) if one['cause'] == 'sasl_refused')
    assert finding['severity'] == 'warning' and 'probably' in finding['summary']


def test_a_refusal_by_one_of_two_local_brokers_is_no_copy(tmp_path):
    net = Traffic()
    net.CLIENT = bytes([127, 0, 0, 1])
    clients = [net.connect(broker='127.0.0.1', port=port).ask('ApiVersions', 0) for port in (9092, 9094)]
    for client in reversed(clients):
        client.answer()
    for client in clients:
        client.ask('SaslHandshake', 1, Mechanism='PLAIN')
    clients[0].answer()
    clients[1].answer(ErrorCode=UNSUPPORTED_SASL_MECHANISM, Mechanisms=['GSSAPI']).close(by_client=False)
    assert [one['cause'] for one in problems(written(net, tmp_path))] == ['sasl_wrong_mechanism']


def test_a_token_that_one_of_two_local_brokers_refuses_is_no_copy(tmp_path):
    net = Traffic()
    net.CLIENT = bytes([127, 0, 0, 1])
    clients = [net.connect(broker='127.0.0.1', port=port) for port in (9092, 9094)]
    for client in clients:
        client.ask('SaslHandshake', 0, Mechanism='PLAIN')
    for client in reversed(clients):
        client.answer()
    for client in clients:
        client.request(LOGINS['plain'].steps[0][0])
    clients[0].response(b'')
    clients[1].close(by_client=False)
    found = problems(written(net, tmp_path))
    assert [(one['cause'], one['broker']) for one in found] == [('sasl_refused', '127.0.0.1:9094')]


def test_only_refusals_of_one_mechanism_are_merged(tmp_path):
    net = Traffic()
    for _ in range(2):
        for name in 'plain', 'scram-512':
            fail_to_log_in(net, LOGINS[name], is_bare=True)
    page = ' '.join(replaying.page(written(net, tmp_path)).split())
    assert 'refuses the PLAIN login' in page and 'refuses the SCRAM-SHA-512 login' in page and '2 errors' in page


@pytest.mark.parametrize(
    ('software', 'settings'),
    [('apache-kafka-java', ['sasl.jaas.config']), ('librdkafka', ['sasl.password']), ('kafka-python', [])],
)
def test_the_advice_names_only_settings_of_the_library(tmp_path, software, settings):
    net = Traffic()
    net.connect().ask('ApiVersions', 3, ClientSoftwareName=software, ClientSoftwareVersion='1').answer()
    fail_to_log_in(net, LOGINS['plain'], is_bare=True)
    (finding,) = problems(written(net, tmp_path))
    assert [name for name in ('sasl.jaas.config', 'sasl.password') if name in finding['advice']] == settings


def encrypt(client, keys):
    """Sends a TLS handshake, and encrypts all later payload. Returns a function that sends a side's close_notify."""
    send, sides = client.send, {}
    for is_client, protocol in (True, ssl.PROTOCOL_TLS_CLIENT), (False, ssl.PROTOCOL_TLS_SERVER):
        context = ssl.SSLContext(protocol)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.maximum_version, context.keylog_filename = ssl.TLSVersion.TLSv1_2, keys
        context.set_ciphers('AECDH-AES128-SHA:@SECLEVEL=0')
        received, sent = ssl.MemoryBIO(), ssl.MemoryBIO()
        sides[is_client] = context.wrap_bio(received, sent, server_side=not is_client), received, sent

    def act(is_client, method, *arguments):
        tls, _, sent = sides[is_client]
        with contextlib.suppress(ssl.SSLWantReadError):
            getattr(tls, method)(*arguments)
        if flight := sent.read():
            send(is_client, flight)
        return flight

    for is_client in True, False, True, False, True:
        sides[not is_client][1].write(act(is_client, 'do_handshake'))
    client.send = lambda is_client, octets: act(is_client, 'write', octets)
    return lambda is_client: act(is_client, 'unwrap')


@pytest.mark.parametrize(
    ('alerts', 'fin', 'closer'),
    [
        (['broker'], 'client', 'broker'),
        (['broker'], 'client with RST', 'broker'),
        (['broker', 'client'], 'client', 'broker'),
        (['broker', 'client'], 'broker', 'broker'),
        (['client', 'broker'], 'broker', 'client'),
        (['client', 'broker'], 'client', 'client'),
        ([], 'client', 'client'),
    ],
)
def test_the_first_tls_alert_closes_the_connection(tmp_path, alerts, fin, closer):
    net, keys = Traffic(), tmp_path / 'keys'
    client = net.connect()
    notify = encrypt(client, keys)
    client.ask('SaslHandshake', 0, Mechanism='PLAIN').answer(Mechanisms=['PLAIN'])
    client.request(LOGINS['plain'].steps[0][0])
    first_alert = len(net.frames) + 1
    for side in alerts:
        notify(side == 'client')
    client.control(fin != 'broker', ACK | (RST if 'RST' in fin else FIN))
    output = net.run(tmp_path, '-q', f'-otls.keylog_file:{keys}', '-zkafka,findings', '-zkafka,list')
    lines = [json.loads(line) for line in output.splitlines()]
    assert [line['reason'] for line in lines if 'reason' in line] == [f'{closer}_closed']
    refusals = [line['frames'] for line in lines if line.get('cause') == 'sasl_refused']
    assert refusals == ([[first_alert]] if closer == 'broker' else [])


def test_other_closes_refuse_no_login(tmp_path):
    net = Traffic()
    kerberos = LOGINS['kerberos']
    log_in(net, kerberos, is_bare=True).close()
    log_in(net, kerberos, is_bare=True).close(by_client=False)
    log_in(net, kerberos, is_bare=True).ask('Metadata', 4).close(by_client=False)
    wrong_mechanism = net.connect().ask('SaslHandshake', 0, Mechanism='GSSAPI')
    wrong_mechanism.answer(ErrorCode=UNSUPPORTED_SASL_MECHANISM).request(AP_REQ)
    wrong_mechanism.close(by_client=False)
    lost_answer = log_in(net, LOGINS['plain'], is_bare=True)
    del net.frames[-1]
    lost_answer.close(by_client=False)
    idle = log_in(net, kerberos, is_bare=True)
    net.pause(600_000)
    idle.close(by_client=False)
    assert 'sasl_refused' not in [one['cause'] for one in replaying.findings(written(net, tmp_path))]


def test_a_kerberos_token_without_a_handshake_is_kafka_traffic(tmp_path):
    net = Traffic()
    net.connect().request(AP_REQ)
    assert 'no_kafka' not in [one['cause'] for one in replaying.findings(written(net, tmp_path))]
    for cut in range(len(AP_REQ) - 20, 20, -9):  # a damaged ticket is refused like any other
        client = net.connect()
        client.request(der(0x60, AP_REQ[3:cut]))
        client.close(by_client=False)
    (finding,) = problems(written(net, tmp_path))
    assert finding['cause'] == 'sasl_refused' and 'without a SaslHandshake' in finding['advice']
    assert 'ticket is for' not in finding['evidence']


@pytest.mark.parametrize('name', ['kerberos', 'plain'])
def test_a_token_after_api_versions_lacks_its_handshake(tmp_path, name):
    net = Traffic()
    for _ in range(2):
        client = net.connect().ask('ApiVersions', 0).answer()
        client.request(LOGINS[name].steps[0][0])
        client.close(by_client=False)
    (finding,) = problems(written(net, tmp_path))
    assert finding['cause'] == 'sasl_refused' and 'without a SaslHandshake' in finding['advice']


def test_tokens_are_known_if_the_capture_begins_after_the_handshake(tmp_path):
    net, tokens = Traffic(), 0
    for steps in [LOGINS[name].steps for name in ('plain', 'scram-256', 'bearer', 'kerberos')] + [scram()[1:]]:
        client = net.connect(late=True)
        for step in steps:
            exchange(client, True, *step)
        tokens += len(steps)
        client.metadata().produce(batch())
    path = written(net, tmp_path)
    assert sum('sasl_token' in line for line in messages(path) if line['direction'] == 'request') == tokens
    assert problems(path) == []


def test_a_response_after_kerberos_is_no_token_even_if_its_request_is_lost(tmp_path):
    net = Traffic()
    client = log_in(net, LOGINS['kerberos'], is_bare=True).ask('Metadata', 4)
    del net.frames[-1]
    client.answer()
    last = messages(written(net, tmp_path))[-1]
    assert 'sasl_token' not in last and last['header'] == {'correlationId': 2}


def test_the_story_of_a_host_has_the_tokens_that_precede_any_client_id():
    story = commands.run(commands.KAFKASHARK, 'story', RECORDED['kerberos-no-handshake'], '127.0.0.1').stdout
    assert 'SASL token ×4' in story.partition('without a client ID')[2]
    assert not re.search('without a readable header|without a captured request|no response', story)


@pytest.mark.parametrize(
    ('name', 'cause', 'phrase'),
    [
        ('kerberos', None, None),
        ('kerberos-bare', None, None),
        ('kerberos-no-handshake', None, None),
        ('scram-bare', None, None),
        ('kerberos-wrong-service', 'access_denied', 'kafkaclient/broker.example.test@EXAMPLE.TEST'),
        ('oauthbearer-bare-refused', 'sasl_refused', 'invalid_token'),
        ('plain-bare-refused', 'sasl_refused', 'as billing'),
    ],
)
def test_recorded_logins(name, cause, phrase):
    found = problems(RECORDED[name])
    assert [one['cause'] for one in found] == ([cause] if cause else [])
    assert all(phrase in one['summary'] + one['evidence'] for one in found)
