"""Keys of TLS 1.2 that are named by made-up session IDs, as Java's agent logs them, find their connections.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ssl

import pytest

import mock_broker

RENAME_KEYS = """
with open(os.environ['SSLKEYLOGFILE'], 'r+') as log:
    masters = [line.split()[2] for line in log][::ORDER]
    log.truncate(0), log.seek(0)
    log.writelines(f'RSA Session-ID:{number:064X} Master-Key:{master}\\n' for number, master in enumerate(masters))
"""


def echo(connection):
    connection.sendall(connection.recv(999))


@pytest.mark.parametrize('order', [1, -1])
def test_kafka_and_an_unknown_protocol(run, pem, tls12, order):
    with mock_broker.listening(echo, mock_broker.tls_context(pem, ssl.TLSVersion.TLSv1_2)) as other:
        code = f"""
Producer(RecordByRecord({tls12}, {pem!r})).produce('a')
unknown = RecordByRecord({other}, {pem!r}); unknown.sendall(b'~ an unknown protocol ~'); unknown.recv(999)
Producer(RecordByRecord({tls12}, {pem!r})).produce('b')
ORDER = {order}"""
        errors = run(code + RENAME_KEYS).stderr
    assert run.keys() == ['a', 'b']
    assert f'left out 1 connection to port {other}, in which no Kafka request was recognized' in errors
    assert run.capture.read_bytes().count(b'CLIENT_RANDOM ') == 2


def test_a_wrong_key_is_not_taken(run, pem, tls12):
    code = f"""
Producer(RecordByRecord({tls12}, {pem!r})).produce('a')
with open(os.environ['SSLKEYLOGFILE'], 'w') as log: log.write(f'RSA Session-ID:{{1:064X}} Master-Key:{{2:096X}}\\n')"""
    assert f'the program logged no TLS keys for 1 connection to port {tls12}' in run(code, '--port', tls12).stderr
