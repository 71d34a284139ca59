"""A reworded label or a new display format changes neither the plain nor the stable text: see relabel.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import shutil
from pathlib import Path

import pytest

import kafkatest
from kafkashark.commands.golden import plain, reader, stable

BUILD = Path(kafkatest.BUILD)
PCAPS = Path(kafkatest.ROOT, 'pcaps')
CAPTURES = {
    'demo.pcap': [],
    'java44-admin.pcap': [],
    'java44-internal-topics.pcap': [],
    'java44-sasl-plain-scram.pcap': kafkatest.options('java44-sasl-plain-scram'),
    'java44-streams-classic.pcap': ['-okafka.key_format:time-window', '-okafka.value_format:int64'],
    'java44-trouble.pcap': [],
    'kafka07-made.pcap': [],
    'old-1.1.1-mixed-formats.pcap': [],
    'values/registry.pcap': [],
}


@pytest.fixture(scope='module')
def relabelling_build(tmp_path_factory):
    """Return a build folder whose plugins are ours and relabel.c."""
    build = tmp_path_factory.mktemp('build')
    shutil.copytree(BUILD / 'plugins', build / 'plugins')
    (folder,) = build.glob('plugins/*/epan')
    shutil.copy(BUILD / 'tests/golden_texts/relabel.so', folder)
    return str(build)


def texts_of(name):
    exchanges = list(reader.exchanges(str(PCAPS / name), CAPTURES[name]))
    return list(plain.text(exchanges)), list(stable.text(exchanges))


def test_the_other_plugin_changes_the_labels(relabelling_build):
    options = '-r', str(PCAPS / 'demo.pcap'), '-Okafka', '-Ykafka.api_key == 0'
    details = kafkatest.tshark(*options, environment={'KAFKASHARK_BUILD': relabelling_build})
    assert 'TimeoutMs: 30000 rounds' in details
    assert 'Reworded = nothing' in details
    assert 'ProduceRequest v' not in details


@pytest.mark.parametrize('name', CAPTURES)
def test_the_texts_stay_the_same(name, relabelling_build, monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    usual = texts_of(name)
    assert all(len(text) > 10 for text in usual)
    monkeypatch.setenv('KAFKASHARK_BUILD', relabelling_build)
    assert texts_of(name) == usual
