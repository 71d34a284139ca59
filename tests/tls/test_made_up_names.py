"""Java's agent logs a master secret under a session ID that is not on the wire if the server issues a ticket.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

import kafkatest
import talks
from talks import Talk, connect
from tlsrecords import TLS12_AES128, TLS12_AES256, TLS12_CHACHA20, Suite
from tlstraffic import TlsTraffic

RECORDED = Path(kafkatest.ROOT, 'pcaps', 'tls')


def with_ticket(net: TlsTraffic, suite: Suite = TLS12_AES128, port: int = 9093) -> Talk:
    talk = connect(net, suite, port=port, handshake=False)
    talk.client.session.session_id = b''
    talk.client.shake_hands()
    return talk.chat([20] * 3)


def read(net: TlsTraffic, folder: Path, *options: str) -> talks.Reading:
    """The first name has only zeros, and must not be taken for the empty session ID."""
    capture, keys = net.save(folder)
    masters = [secrets.by_label['CLIENT_RANDOM'].hex() for secrets in net.logged]
    keys.write_text(''.join(f'RSA Session-ID:{i:064x} Master-Key:{one}\n' for i, one in enumerate(masters)))
    return talks.read(capture, f'-otls.keylog_file:{keys}', *options)


def test_each_cipher_on_any_port(tmp_path: Path) -> None:
    net = TlsTraffic()
    suites = TLS12_AES128, TLS12_AES256, TLS12_CHACHA20
    all_talks = [with_ticket(net, suite, port) for suite in suites for port in (9093, 7001)]
    net.log_other_sessions(50, TLS12_AES128)
    reading = read(net, tmp_path)
    for talk in all_talks:
        talks.check(talk, reading)


def test_the_first_request_may_be_lost(tmp_path: Path) -> None:
    net = TlsTraffic()
    talk = with_ticket(net, TLS12_CHACHA20)
    talk.lose(talk.frames_of(talk.sent[0]))
    talks.check(talk, read(net, tmp_path))


def test_the_first_record_of_both_sides_may_be_lost(tmp_path: Path) -> None:
    net = TlsTraffic()
    talk = with_ticket(net, TLS12_CHACHA20)
    talk.lose(talk.frames_of(talk.sent[0]) + talk.frames_of(talk.sent[1]))
    talks.check(talk, read(net, tmp_path))


@pytest.mark.parametrize('step', [1, -1])
def test_secrets_in_the_order_of_their_connections_take_few_trials(tmp_path: Path, step: int) -> None:
    """A search through all for each connection would take 25,000."""
    net = TlsTraffic()
    all_talks = [with_ticket(net) for _ in range(100)]
    net.logged = net.logged[::step]
    reading = read(net, tmp_path, '-okafka.tls_key_trials:3000')
    assert all(reading[talk.port] for talk in all_talks)


def test_the_search_keeps_to_the_limit(tmp_path: Path) -> None:
    net = TlsTraffic()
    talk = with_ticket(net)
    net.log_other_sessions(50, TLS12_AES128)
    assert not read(net, tmp_path, '-okafka.tls_key_trials:100')[talk.port]


@pytest.mark.parametrize(
    ('capture', 'keys', 'requests'),
    [
        ('java-to-openssl', 'java-client', 20),
        ('openssl-to-java', 'java-broker', 20),
        ('java-to-openssl', 'java-broker', 0),
    ],
)
def test_real_handshakes(capture: str, keys: str, requests: int) -> None:
    """Each capture has a full handshake and a resumed one, with ten writes after each."""
    reading = talks.read(RECORDED / f'{capture}.pcap.gz', f'-otls.keylog_file:{RECORDED / keys}.keys')
    assert sum(line.get('api') == 'Produce' for lines in reading.values() for line in lines) == 2 * requests
