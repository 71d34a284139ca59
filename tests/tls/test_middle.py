"""TLS 1.3 with AES-GCM is read from any record on, without its handshake.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

from functools import partial

import pytest

import commands
import talks
from talks import JAVA_PADDING, Reading, Scene, Talk, connect
from tlsrecords import SUITES, TLS13_AES128, TLS13_AES256, Suite
from tlstraffic import TlsTraffic

UNUSUAL_PORT = 47391


def aged(net: TlsTraffic, suite: Suite, port: int, records: int = 7, generations: int = 0) -> Talk:
    talk = connect(net, suite, port=port, late=True)
    talk.client.skip(records, generations)
    return talk.chat()


def with_key_updates(net: TlsTraffic, port: int) -> Talk:
    talk = connect(net, port=port, late=True).produce()
    talk.client.key_update(True)
    talk.fetch().client.key_update(False, asks_peer=True).key_update(False).ticket()
    return talk.chat()


def with_unequal_generations(net: TlsTraffic, port: int) -> Talk:
    talk = connect(net, port=port, late=True)
    for _ in range(9):
        talk.client.session.next_generation(False)
    return talk.chat()


def like_java(net: TlsTraffic, port: int) -> Talk:
    talk = connect(net, port=port, late=True, padding=JAVA_PADDING)
    return talk.produce(300, like_java=True).produce(40000, like_java=True).produce(300, count=5, like_java=True)


def within_a_record(net: TlsTraffic, port: int) -> Talk:
    """No segment of the client begins with a record."""
    talk = connect(net, port=port, late=True).produce(1000, count=12)
    return talk.lose(talk.frames(True)[:1])


def within_a_message(net: TlsTraffic, port: int, from_client: bool) -> Talk:
    talk = connect(net, port=port, late=True)
    if from_client:
        talk.produce(40000)
    else:
        talk.fetch(40000).lose(talk.frames(True))
    return talk.lose(talk.frames(from_client)[:3]).chat()


def one_direction(net: TlsTraffic, port: int, from_client: bool) -> Talk:
    talk = connect(net, port=port, late=True).chat()
    return talk.lose(talk.frames(not from_client))


def cases_on(port: int) -> dict[str, talks.Case]:
    cases = {
        'aes128': partial(aged, suite=TLS13_AES128),
        'aes256': partial(aged, suite=TLS13_AES256),
        'first-record': partial(aged, suite=TLS13_AES256, records=0),
        'number-passes-32-bits': partial(aged, suite=TLS13_AES128, records=2**32 - 3),
        'number-of-63-bits': partial(aged, suite=TLS13_AES256, records=2**62 + 5),
        'after-key-updates': partial(aged, suite=TLS13_AES256, generations=30),
        'key-updates': with_key_updates,
        'unequal-generations': with_unequal_generations,
        'java': like_java,
        'within-a-record': within_a_record,
        'within-a-request': partial(within_a_message, from_client=True),
        'within-a-response': partial(within_a_message, from_client=False),
        'only-client': partial(one_direction, from_client=True),
        'only-broker': partial(one_direction, from_client=False),
    }
    return {f'{port}-{name}': partial(case, port=port) for name, case in cases.items()}


USUAL = cases_on(9092) | cases_on(9093)
UNUSUAL = cases_on(UNUSUAL_PORT)
UNREADABLE = {
    name: partial(aged, suite=suite, port=9092)
    for name, suite in SUITES.items()
    if suite not in (TLS13_AES128, TLS13_AES256)
}


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    return talks.build(USUAL | UNUSUAL | UNREADABLE, tmp_path_factory.mktemp('middle'))


@pytest.fixture(scope='module')
def reading(scene: Scene) -> Reading:
    return scene.read()


@pytest.fixture(scope='module')
def reading_with_port(scene: Scene) -> Reading:
    options = '--keys', scene.keys, '--port', UNUSUAL_PORT
    return talks.parse(commands.run(commands.KAFKASHARK, 'messages', scene.capture, *options).stdout.splitlines())


@pytest.mark.parametrize('name', USUAL)
def test_every_captured_message_is_read(scene: Scene, reading: Reading, name: str) -> None:
    talks.check(scene.talks[name], reading)


@pytest.mark.parametrize('name', UNUSUAL)
def test_unusual_port_is_read_if_it_is_named(scene: Scene, reading_with_port: Reading, name: str) -> None:
    talks.check(scene.talks[name], reading_with_port)


def test_no_key_is_sought_on_other_ports(scene: Scene, reading: Reading) -> None:
    assert not any(reading[scene.talks[name].port] for name in UNUSUAL)


@pytest.mark.parametrize('name', UNREADABLE)
def test_suite_that_needs_its_handshake_gives_no_message(scene: Scene, reading: Reading, name: str) -> None:
    talks.check(scene.talks[name], reading, expected=[])
