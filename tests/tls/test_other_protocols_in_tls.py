"""With keys for it, the TLS of other protocols looks as it does without the plugin, on Kafka's ports too.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import itertools
import struct
from functools import partial

import pytest

import kafkatest
import talks
from talks import Scene, Talk, connect
from tlsrecords import TLS12_AES128, TLS13_AES256
from tlstraffic import TlsTraffic

# Expert infos may differ: the diagnosis notes TLS on port 9093 whose protocol it cannot tell.
FIELDS = 'tcp.port', 'frame.protocols', '_ws.col.Protocol', '_ws.col.Info', '_ws.malformed'


def http2_frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3) + struct.pack('>BBI', kind, flags, stream) + payload


def https(turn: int) -> tuple[bytes, bytes]:
    request = b'GET /api/v2/alerts/%d HTTP/1.1\r\nHost: alerts.example\r\n\r\n' % turn
    return request, b'HTTP/1.1 200 OK\r\nContent-Length: 3000\r\n\r\n' + b'a' * 3000


def grpc(turn: int) -> tuple[bytes, bytes]:
    settings = http2_frame(4, 0, 0, b'') if turn == 0 else b''
    preface = b'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n' if turn == 0 else b''
    data = http2_frame(0, 1, 2 * turn + 1, b'\0' + kafkatest.framed(b'\x0a\x20' + b'n' * 32))
    request = http2_frame(1, 4, 2 * turn + 1, b'\x83\x87\x84') + data
    return preface + settings + request, settings + http2_frame(1, 4, 2 * turn + 1, b'\x88') + data


def thrift(turn: int) -> tuple[bytes, bytes]:
    call = kafkatest.framed(b'lookup') + struct.pack('>i', turn) + b'\x0b\0\1' + kafkatest.framed(b'k' * 40) + b'\0'
    return kafkatest.framed(b'\x80\1\0\1' + call), kafkatest.framed(b'\x80\1\0\2' + call)


def zookeeper(turn: int) -> tuple[bytes, bytes]:
    request = struct.pack('>ii', turn + 1, 4) + kafkatest.framed(b'/brokers/ids/1') + b'\0'
    response = struct.pack('>iqi', turn + 1, 77, 0) + kafkatest.framed(b'd' * 3000) + bytes(68)
    return kafkatest.framed(request), kafkatest.framed(response)


def framed_json(turn: int) -> tuple[bytes, bytes]:
    return kafkatest.framed(b'{"id":%d,"method":"status"}' % turn), kafkatest.framed(b'{"result":"%s"}' % (b'r' * 60))


PROTOCOLS = {protocol.__name__: protocol for protocol in (https, grpc, thrift, zookeeper, framed_json)}


def foreign(net: TlsTraffic, protocol: str, port: int, kind: str) -> Talk:
    suite = TLS12_AES128 if kind == 'tls12-lossy' else TLS13_AES256
    talk = connect(net, suite, port=port, late=kind.startswith('middle'))
    for turn in range(5 if kind.startswith('middle') else 0, 10):
        request, response = PROTOCOLS[protocol](turn)
        talk.client.stream(True, request)
        talk.client.stream(False, response)
        if turn in (0, 7) and kind.endswith('lossy'):
            talk.lose(talk.frames(True)[-1:])
    if kind == 'middle-only-server':
        talk.lose(talk.frames(True))
    return talk


KINDS = 'intact', 'lossy', 'tls12-lossy', 'middle', 'middle-lossy', 'middle-only-server'
CASES: dict[str, talks.Case] = {
    f'{protocol}-{port}-{kind}': partial(foreign, protocol=protocol, port=port, kind=kind)
    for protocol, port, kind in itertools.product(PROTOCOLS, (9093, 443), KINDS)
}
Rows = list[list[list[str]]]


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    return talks.build(CASES, tmp_path_factory.mktemp('others'))


@pytest.fixture(scope='module')
def both_views(scene: Scene) -> list[Rows]:
    return [
        kafkatest.fields(scene.capture, FIELDS, scene.key_option, environment=environment)
        for environment in ({}, kafkatest.BUILTIN)
    ]


@pytest.mark.parametrize('name', CASES)
def test_frames_look_as_without_the_plugin(scene: Scene, both_views: list[Rows], name: str) -> None:
    port = str(scene.talks[name].port)
    with_plugin, without = ([row for row in rows if port in row[0]] for rows in both_views)
    assert with_plugin
    assert with_plugin == without


def test_keys_fit(both_views: list[Rows]) -> None:
    assert any('GET /api/v2/alerts/9' in row[3][0] for row in both_views[0])
