"""The record layer reads TLS after a preamble, and skips a preamble that is inside TLS.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import struct
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pytest

import damage
import talks
from talks import Reading, Scene, Talk, connect
from tlsrecords import TLS12_AES128, TLS13_AES256, Suite
from tlstraffic import TlsTraffic

ISTIO_MAGIC = b'\x3d\x23\x04\x67'


def proxy_v1(port: int) -> bytes:
    return b'PROXY TCP4 10.0.0.1 198.51.100.8 %d 9093\r\n' % port


def proxy_v2(port: int) -> bytes:
    return (
        b'\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c' + bytes((10, 0, 0, 1, 198, 51, 100, 8)) + struct.pack('>HH', port, 9093)
    )


def istio(size: int) -> bytes:
    return ISTIO_MAGIC + struct.pack('>I', size) + b'm' * size


# The port, and the messages in turns from the client on
OUTER: dict[str, tuple[int, Callable[[int], list[bytes]]]] = {
    'proxy1': (9093, lambda port: [proxy_v1(port)]),
    'proxy2': (9092, lambda port: [proxy_v2(port)]),
    'socks5': (1080, lambda _: [b'\5\1\0', b'\5\0', b'\5\1\0\3\x0ebroker.example\x23\x85', b'\5\0\0\1' + bytes(6)]),
    'connect': (3128, lambda _: [b'CONNECT broker.example:9093 HTTP/1.1\r\n\r\n', b'HTTP/1.1 200 OK\r\n\r\n']),
}
# The records of the client and of the broker
INNER: dict[str, Callable[[int], tuple[list[bytes], list[bytes]]]] = {
    'proxy1': lambda port: ([proxy_v1(port)], []),
    'proxy2': lambda port: ([proxy_v2(port)], []),
    'istio': lambda _: ([istio(300)], [istio(200)]),
    'istio-in-two-records': lambda _: ([istio(300)[:8], istio(300)[8:]], [istio(200)[:100], istio(200)[100:]]),
}


def after_preamble(net: TlsTraffic, kind: str, suite: Suite) -> Talk:
    port, messages = OUTER[kind]
    talk = connect(net, suite, port=port, handshake=False)
    for turn, message in enumerate(messages(talk.port)):
        talk.client.send(turn % 2 == 0, message)
    talk.client.shake_hands()
    damage.late_and_lost(talk)
    return talk.chat(damage.SMALL)


def with_inner_preamble(net: TlsTraffic, kind: str, port: int, source: str) -> Talk:
    """Wireshark's dissector decrypts only if it has the whole handshake."""
    talk = connect(net, port=port, late=source == 'middle')
    if source == 'damaged-handshake':
        talk.lose(talk.frames(True)[-1:])
    for from_client, records in zip((True, False), INNER[kind](talk.port), strict=True):
        for record in records:
            talk.client.stream(from_client, record)
    return talk.chat(damage.SMALL)


def joined_to_first_request(net: TlsTraffic, late: bool) -> Talk:
    talk = connect(net, late=late)
    request = talk.client.request_bytes('Heartbeat', 2, GroupId='billing')
    talk.client.stream(True, istio(50) + request)
    talk.client.stream(False, istio(50) + talk.client.response_bytes())
    talk.sent += [talks.Sent(from_client, 1, [], range(0)) for from_client in (True, False)]
    return talk.chat(damage.SMALL)


def with_lookalike(net: TlsTraffic, late: bool, lookalike: bytes) -> Talk:
    """A record begins with the bytes of a preamble, but they are in the middle of a request."""
    talk = connect(net, late=late).produce()
    request = talk.client.request_bytes('SaslAuthenticate', 1, AuthBytes=lookalike + b'rest')
    cut = request.index(lookalike)
    talk.send(True, [([request[:cut], request[cut:]], [])])
    talk.send(False, [([talk.client.response_bytes()], [])])
    return talk.chat(damage.SMALL)


CASES: dict[str, talks.Case] = {
    **{
        f'after-{kind}-{version}': partial(after_preamble, kind=kind, suite=suite)
        for kind in OUTER
        for version, suite in {'tls13': TLS13_AES256, 'tls12': TLS12_AES128}.items()
    },
    **{
        f'inner-{kind}-{port}-{source}': partial(with_inner_preamble, kind=kind, port=port, source=source)
        for kind in INNER
        for port in (9092, 9093)
        for source in ('intact', 'damaged-handshake', 'middle')
    },
    **{f'joined-late={late}': partial(joined_to_first_request, late=late) for late in (False, True)},
    **{
        f'like-{name}-late={late}': partial(with_lookalike, late=late, lookalike=lookalike)
        for name, lookalike in {'istio': istio(50), 'proxy1': proxy_v1(1), 'proxy2': proxy_v2(1)}.items()
        for late in (False, True)
    },
}


def with_late_preamble(net: TlsTraffic, late: bool) -> Talk:
    talk = connect(net, late=late).produce()
    talk.client.stream(True, istio(50))
    return talk.produce()


LATE_PREAMBLES: dict[str, talks.Case] = {
    f'late={late}': partial(with_late_preamble, late=late) for late in (False, True)
}


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    return talks.build(CASES | LATE_PREAMBLES, tmp_path_factory.mktemp('proxied'))


@pytest.fixture(scope='module')
def reading(scene: Scene) -> Reading:
    return scene.read()


@pytest.mark.parametrize('name', CASES)
def test_every_captured_message_is_read(scene: Scene, reading: Reading, name: str) -> None:
    talks.check(scene.talks[name], reading)


@pytest.mark.parametrize('name', LATE_PREAMBLES)
def test_preamble_between_messages_is_not_skipped_in_silence(scene: Scene, reading: Reading, name: str) -> None:
    lines = reading[scene.talks[name].port]
    assert ['malformed' in line for line in lines] == [False, False, True, False, False]
    assert str(int.from_bytes(ISTIO_MAGIC)) in lines[2]['malformed']


def in_unrecognized_tunnel(net: TlsTraffic) -> Talk:
    """Only Wireshark's HTTP dissector finds this tunnel: its first bytes are lost, and its second request is split."""
    request, answer = OUTER['connect'][1](0)
    talk = connect(net, TLS12_AES128, port=21614, handshake=False)
    talk.client.send(True, request[:5])
    talk.lose(talk.frames(True))
    talk.client.send(True, request[5:])
    talk.client.send(False, b'HTTP/1.1 407 Login\r\nContent-Length: 0\r\n\r\n')
    for part in request[:1], request[1:].replace(b':9093', b':9092'):
        talk.client.send(True, part)
    talk.client.send(False, answer)
    talk.client.shake_hands()
    return talk.produce().produce(2000, count=2)  # A record ends within a segment, and the next one begins there.


def test_ciphertext_in_an_unrecognized_tunnel_is_no_message(tmp_path: Path) -> None:
    scene = talks.build({'tunnel': in_unrecognized_tunnel}, tmp_path)
    assert talks.read(scene.capture) == {}
    talks.check(scene.talks['tunnel'], scene.read())
