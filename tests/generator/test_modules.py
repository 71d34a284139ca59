"""The import knows Kafka's modules by release, and keeps a header that is ahead of the releases.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import shutil
import zipfile
from pathlib import Path

import pytest

import commands
import kafkatest

HEADER = Path(kafkatest.ROOT, 'schemas/rpc/RequestHeader.json')


@pytest.fixture
def kafka_gen(build_dir):
    return lambda *arguments: commands.run(build_dir / 'generator/kafka-gen', *arguments).stdout


def test_the_jars_of_a_release(kafka_gen):
    def jars(release):
        return set(kafka_gen('import', '--list-jars', release).split())

    assert jars('2.8.2') == jars('4.3.1') == {'kafka-clients'}
    assert {'kafka-clients', 'kafka-metadata', 'kafka-group-coordinator'} < jars('4.4.0')
    for release in '4.5.0-rc1', '4.5.0', '4.10.0', '5.0.0':
        assert jars(release) == jars('4.4.0') | {'kafka-mirror-coordinator'}


def test_an_older_release_leaves_the_header_alone(kafka_gen, tmp_path):
    older = json.loads(HEADER.read_bytes())
    older |= {'validVersions': '1-2', 'fields': older['fields'][:-1]}
    with zipfile.ZipFile(tmp_path / 'kafka-clients-4.4.0.jar', 'w') as jar:
        jar.writestr('common/message/RequestHeader.json', json.dumps(older))
    shutil.copytree(HEADER.parents[1], tmp_path / 'schemas')
    kafka_gen('import', tmp_path / 'kafka-clients-4.4.0.jar', tmp_path / 'schemas')
    assert (tmp_path / 'schemas/rpc/RequestHeader.json').read_bytes() == HEADER.read_bytes()
