"""Each version and cipher is read on after lost, late and repeated segments.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import pytest

import damage
import talks
from talks import Reading, Scene

CASES = (
    damage.cases('tls13-aes256', 9093)
    | damage.cases('tls13-chacha20', 9092)
    | damage.cases('tls12-aes128', 9093)
    | damage.cases('tls12-chacha20', 9092)
    | damage.cases('tls13-aes128', damage.UNUSUAL_PORT)
    | damage.cases('tls12-aes256', damage.UNUSUAL_PORT)
)


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    return talks.build(CASES, tmp_path_factory.mktemp('holes'))


@pytest.fixture(scope='module')
def reading(scene: Scene) -> Reading:
    return scene.read()


@pytest.mark.parametrize('name', CASES)
def test_every_captured_message_is_read(scene: Scene, reading: Reading, name: str) -> None:
    talks.check(scene.talks[name], reading)
