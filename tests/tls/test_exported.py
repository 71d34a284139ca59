"""What is exported from a capture that only the record layer decrypts can be read again.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

from functools import partial

import pytest

import damage
import talks
from talks import Reading, Scene, connect
from tlsrecords import TLS12_AES128, TLS13_CHACHA20

CASES: dict[str, talks.Case] = {
    'middle': lambda net: connect(net, late=True).chat(),
    'middle-9092': lambda net: connect(net, late=True, port=9092).chat(),
    'middle-java': lambda net: connect(net, late=True, padding=16).produce(20000, like_java=True).fetch(20000),
    'middle-pipeline': lambda net: connect(net, late=True).produce(1000, count=6).fetch(3000),
    'lost-tls12': partial(damage.damaged, suite=TLS12_AES128, port=9093, damage=damage.long_hole),
    'lost-chacha20': partial(damage.damaged, suite=TLS13_CHACHA20, port=9093, damage=damage.long_hole),
}
FROM_THE_MIDDLE = [name for name in CASES if name.startswith('middle')]


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    return talks.build(CASES, tmp_path_factory.mktemp('exported'))


@pytest.fixture(scope='module')
def pdus(scene: Scene) -> Reading:
    path = scene.capture.with_name('pdus.pcapng')
    return talks.read(talks.export(scene.capture, path, scene.key_option, '-UOSI layer 7'))


@pytest.fixture(scope='module')
def selection(scene: Scene) -> Reading:
    path = scene.capture.with_name('selection.pcapng')
    talks.export(scene.capture, path, scene.key_option, '-2', '-Ykafka.correlation_id in {2, 3, 7, 8}')
    return talks.read(path, scene.key_option)


@pytest.mark.parametrize('name', CASES)
def test_pdus_have_every_message_once_and_need_no_keys(scene: Scene, pdus: Reading, name: str) -> None:
    talks.check(scene.talks[name], pdus)


@pytest.mark.parametrize('name', FROM_THE_MIDDLE)
def test_selected_messages_come_with_all_frames_of_their_records(scene: Scene, selection: Reading, name: str) -> None:
    talk = scene.talks[name]
    whole = {talks.key_of(line) for line in selection[talk.port] if 'incomplete' not in line}
    selected = {message.key for message in talk.sent if message.correlation_id in (2, 3, 7, 8)}
    assert selected <= whole
    talks.check(talk, selection, [message for message in talk.sent if message.key in whole])
