"""A connection is recorded with its TLS keys whatever precedes its payload.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import ssl

import pytest

import mock_broker
import mock_proxy
from test_made_up_session_ids import RENAME_KEYS

IMPORT = 'from mock_proxy import dial_through\n'


@pytest.fixture
def proxy(pem, request):
    """The port of a proxy, behind which a broker speaks TLS."""
    version = getattr(request, 'param', ssl.TLSVersion.TLSv1_3)
    with mock_proxy.listening(mock_broker.tls_context(pem, version)) as port:
        yield port


def producing(proxy, kind, pem, key, target_port=9092):
    return f'{IMPORT}Producer(dial_through({proxy}, {kind!r}, {target_port}, {pem!r})).produce({key!r})\n'


@pytest.mark.parametrize('proxy', [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3], indirect=True, ids=['1.2', '1.3'])
@pytest.mark.parametrize('target_port', [9092, 31000])
def test_tls_after_each_preamble(run, pem, proxy, target_port):
    errors = run(''.join(producing(proxy, kind, pem, kind, target_port) for kind in mock_proxy.KINDS)).stderr
    assert run.keys() == sorted(mock_proxy.KINDS)
    assert 'left out' not in errors
    assert 'no TLS keys' not in errors


@pytest.mark.parametrize('proxy', [ssl.TLSVersion.TLSv1_2], indirect=True, ids=['1.2'])
def test_keys_under_made_up_session_ids(run, pem, proxy):
    run(''.join(producing(proxy, kind, pem, kind) for kind in mock_proxy.KINDS) + 'ORDER = -1' + RENAME_KEYS)
    assert run.keys() == sorted(mock_proxy.KINDS)


def test_a_client_that_offers_http(run, pem, tls):
    code = f"""
context = trusting({pem!r}); context.set_alpn_protocols(['http/1.1'])
Producer(context.wrap_socket(dial({tls}), server_hostname='127.0.0.1')).produce('a')"""
    run(code)
    assert run.keys() == ['a']


def test_the_target_decides_whether_an_encrypted_tunnel_is_kept(run, pem, proxy):
    code = producing(proxy, 'socks', pem, 'a') + producing(proxy, 'socks', pem, 'b', 443)
    errors = run(code + "open(os.environ['SSLKEYLOGFILE'], 'w').close()").stderr
    assert f'left out 1 connection to port {proxy}, failed or encrypted' in errors
    assert 'run again with --port 443' in errors
    assert 'has no Kafka messages, and 1 failed or encrypted connection; 1 left out' in errors


def test_https_through_the_same_proxy_leaves_no_keys(run, pem, proxy):
    web = f"""
web = dial_through({proxy}, 'connect', {mock_proxy.WEB_PORT}, {pem!r})
web.sendall(b'GET / HTTP/1.1\\r\\nHost: web.example\\r\\n\\r\\n'); web.recv(999)"""
    errors = run(producing(proxy, 'connect', pem, 'a') + web).stderr
    assert f'left out 1 connection to port {proxy}, in which no Kafka request was recognized' in errors
    assert run.capture.read_bytes().count(b'CLIENT_TRAFFIC_SECRET_0 ') == 1


def test_a_tunnel_without_payload_is_a_failed_connection(run, proxy):
    errors = run(f"{IMPORT}dial_through({proxy}, 'socks', 9092).close()").stderr
    assert 'has no Kafka messages, and 1 failed or encrypted connection' in errors


def test_recorded_blocks(suite, pem, proxy):
    suite.update(f"""{IMPORT}
@pytest.mark.parametrize('kind', {mock_proxy.KINDS})
def test_key(kafka_golden, kind):
    with kafka_golden.record():
        Producer(dial_through({proxy}, kind, 9092, {pem!r})).produce(kind)
""")
    assert suite.keys() == {f'test_key[{kind}]': [kind] for kind in mock_proxy.KINDS}
