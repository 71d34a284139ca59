"""An intact capture is still decrypted and reassembled by Wireshark, as it is for the built-in dissector.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

from functools import partial
from pathlib import Path

import pytest

import kafkatest
import talks
from talks import Scene, Talk, connect
from tlsrecords import SUITES, Suite
from tlstraffic import TlsTraffic

PORT = 9093
DECODE_AS = f'-dtcp.port=={PORT},tls', f'-dtls.port=={PORT},kafka'


def intact(net: TlsTraffic, suite: Suite) -> Talk:
    return connect(net, suite, port=PORT).chat().produce(300, like_java=True)


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    cases: dict[str, talks.Case] = {name: partial(intact, suite=suite) for name, suite in SUITES.items()}
    return talks.build(cases, tmp_path_factory.mktemp('intact'))


def both_outputs(scene: Scene, *options: str) -> tuple[str, str]:
    arguments = '-r', scene.capture, scene.key_option, *options
    return kafkatest.tshark(*arguments), kafkatest.tshark(*arguments, *DECODE_AS, environment=kafkatest.BUILTIN)


@pytest.mark.parametrize('passes', [(), ('-2',)], ids=['one-pass', 'two-passes'])
def test_layers_and_reassembly(scene: Scene, passes: tuple[str, ...]) -> None:
    names = 'frame.protocols', 'tls.segments', 'tls.segment', 'tls.reassembled.length', 'kafka.correlation_id'
    with_plugin, without = both_outputs(scene, *passes, '-Tfields', *(f'-e{name}' for name in names))
    rows = [line.split('\t') for line in with_plugin.splitlines()]
    assert sum(':tls:kafka' in row[0] and row[4] != '' for row in rows) == sum(
        len(talk.sent) for talk in scene.talks.values()
    )
    assert any(row[2] for row in rows)
    assert with_plugin.splitlines() == without.splitlines()


def test_follow_tls_stream(scene: Scene) -> None:
    with_plugin, without = both_outputs(scene, '-q', *(f'-zfollow,tls,raw,{stream}' for stream in range(len(SUITES))))
    for talk in scene.talks.values():
        assert talk.sent[0].values[0].encode().hex() in with_plugin
    assert with_plugin == without


def test_exported_pdus(scene: Scene, tmp_path: Path) -> None:
    options = scene.key_option, '-UOSI layer 7'
    own = talks.export(scene.capture, tmp_path / 'own.pcapng', *options)
    builtin = talks.export(scene.capture, tmp_path / 'builtin.pcapng', *options, *DECODE_AS, is_builtin=True)
    assert kafkatest.fields(own, ['exported_pdu.exported_pdu']) == kafkatest.fields(
        builtin, ['exported_pdu.exported_pdu']
    )
    reading = talks.read(own)
    for talk in scene.talks.values():
        talks.check(talk, reading)
