"""Importing a Kafka release: declared header versions, and scripts/import-schemas.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import os
import shutil
import subprocess
import zipfile
from pathlib import Path

import pytest

import kafkatest


def write_jar(folder, release, versions, headers=None, extra=()):
    common = {'apiKey': 47, 'validVersions': versions, 'flexibleVersions': '2+', 'fields': []}
    request = {'type': 'request', 'name': 'ProbeRequest', **common, **({'headerVersions': headers} if headers else {})}
    path = folder / f'kafka-clients-{release}.jar'
    with zipfile.ZipFile(path, 'w') as jar:
        for schema in request, {'type': 'response', 'name': 'ProbeResponse', **common}, *extra:
            jar.writestr(f'common/message/{schema["name"]}.json', json.dumps(schema))
    return path


def run(*command, **options):
    return subprocess.run(command, capture_output=True, text=True, check=False, **options)


@pytest.mark.parametrize(
    ('versions', 'declared', 'expected'),
    [
        ('0-3', None, {'0-1': 1, '2+': 2}),
        ('0-3', {'0-1': '1', '2': '2', '3+': '3'}, {'0-1': 1, '2': 2, '3+': 3}),
        # Kafka's ranges start at 0, but a release is no authority on the versions that it has dropped.
        ('2-3', {'0-2': '2', '3+': '3'}, {'0-1': 1, '2': 2, '3+': 3}),
    ],
)
def test_declared_header_versions_win(build_dir, tmp_path, versions, declared, expected):
    jars = write_jar(tmp_path, '4.0.0', '0-2'), write_jar(tmp_path, '9.0.0', versions, declared)
    assert run(build_dir / 'generator/kafka-gen', 'import', *jars, tmp_path / 'schemas').stderr == ''
    assert json.loads((tmp_path / 'schemas/rpc/ProbeRequest.json').read_text())['headerVersions'] == expected


def test_gap_in_header_versions_is_an_error(build_dir, tmp_path):
    jar = write_jar(tmp_path, '9.0.0', '0-3', {'0-1': '1', '3+': '3'})
    result = run(build_dir / 'generator/kafka-gen', 'import', jar, tmp_path / 'schemas')
    assert result.returncode == 1
    assert '"headerVersions" does not cover version 2' in result.stderr


def test_one_command_imports_records_generates_and_builds(build_dir, tmp_path):
    """Maven and CMake are mocks here; next_release.py builds and runs a plugin for an imported release."""
    for folder in 'scripts', 'schemas', 'maven':
        (tmp_path / folder).mkdir()
    for name in 'import-schemas', 'common.sh':
        shutil.copy(Path(kafkatest.ROOT, 'scripts', name), tmp_path / 'scripts')
    mocks = {
        'deps': '',
        'cmake': 'echo "$*" >>cmake.log',
        'mvn': 'case $6 in *:kafka-clients:*) cp "maven/kafka-clients-${6##*:}.jar" "${5#*=}";; esac',
    }
    for name, text in mocks.items():
        (tmp_path / 'scripts' / name).write_text(f'#!/bin/sh\n{text}\n')
        (tmp_path / 'scripts' / name).chmod(0o755)
    for name in 'names.json', 'aliases.json', 'glossary.json':
        shutil.copy(Path(kafkatest.ROOT, 'schemas', name), tmp_path / 'schemas')
    releases = tmp_path / 'schemas/releases.txt'
    releases.write_text('2.8.2  # a comment\n')
    skipped = [{'name': 'DescribeProducersRequest'}, {'name': 'LeaderChangeMessage'}]
    write_jar(tmp_path / 'maven', '2.8.2', '0-2', extra=skipped)
    write_jar(tmp_path / 'maven', '9.0.0', '1-3', {'0-1': '1', '2': '2', '3+': '3'})
    environment = dict(os.environ, KAFKASHARK_BUILD=str(build_dir), PATH=f'{tmp_path}/scripts:{os.environ["PATH"]}')

    for arguments, status in (['9.0.0'], 0), (['9.0.0'], 0), ([], 0), (['9.9.9'], 2):
        result = run('scripts/import-schemas', *arguments, cwd=tmp_path, env=environment)
        assert result.returncode == status, result.stderr[-2000:]
        assert releases.read_text() == '2.8.2  # a comment\n9.0.0\n'
    assert '{ { 0, 1 }, { 2, 2 }, { 3, 3 } }' in (tmp_path / 'generated/rpc/probe_request.c').read_text()
    assert (tmp_path / 'cmake.log').read_text().count('--target kafkashark\n') == 3
