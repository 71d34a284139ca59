"""kafka-gen generate --overlay, and Kafka's own files in schemas/.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

import kafkatest
import variant_build
from forking import CAPTURE, SOURCE, apaches, api, field, option, write, write_jar

ROOT = Path(kafkatest.ROOT)


@pytest.fixture
def generate(build_dir, tmp_path):
    def run(*options, schemas=ROOT / 'schemas', target=tmp_path / 'generated', status=0):
        command = [build_dir / 'generator/kafka-gen', 'generate', *options, schemas, target]
        done = subprocess.run(command, capture_output=True, text=True)
        assert done.returncode == status, done.stderr
        return done.stderr

    return run


def test_built_overlay_decodes_as_the_loaded_one(generate):
    assert generate('--strict', '--overlay', SOURCE, target=variant_build.GENERATED) == ''
    variant_build.compile_plugin(has_diagnosis=False)

    def tshark(*arguments):
        return kafkatest.tshark('-r', str(CAPTURE), *arguments, environment=variant_build.VARIABLES)

    assert 'ShelfName: cold-7' in tshark('-V') and 'RACK_DRAINING' in tshark()
    for arguments in ['-V'], ['-q', '-zkafka,wire'], ['-Ykafka.shelve_segments_request.wanted_topic.name']:
        assert tshark(*arguments) == tshark(*arguments, option(SOURCE))
    smallest = json.loads((variant_build.GENERATED / 'smallest_messages.json').read_bytes())
    assert smallest['overlay'] == json.loads(tshark('-q', '-zkafka,overlay', option(SOURCE)))['layers']


def test_jar_adds_only_what_differs(generate, tmp_path):
    schemas = apaches('FetchRequest', '4-9') | apaches('HeartbeatRequest', '0-5') | api('Probe', 999, [], [])
    generate('--overlay', write_jar(tmp_path / 'fork.jar', schemas))
    added = sorted(path.stem.removeprefix('overlay_') for path in (tmp_path / 'generated/overlay').iterdir())
    assert added == ['heartbeat_request', 'probe_request', 'probe_response']
    for name in 'fetch_request.c', 'heartbeat_request.c':
        assert (tmp_path / 'generated/rpc' / name).read_bytes() == (ROOT / 'generated/rpc' / name).read_bytes()
    generate()
    assert list((tmp_path / 'generated').glob('overlay/*')) == []


def test_bad_schema_costs_its_api(generate, tmp_path):
    folder = write(tmp_path / 'fork', api('Bad', 600, [field('A', 'int31')], []) | api('Good', 601, [], []))
    assert re.search(r'BadRequest.json:\d+: error: unknown type', generate('--overlay', folder, status=1))
    assert sorted(path.name[:12] for path in (tmp_path / 'generated/overlay').iterdir()) == ['overlay_good'] * 2
    assert 'no such folder' in generate('--overlay', tmp_path / 'missing', status=2)


def test_our_own_schemas_stay_strict(generate, tmp_path):
    schemas = shutil.copytree(ROOT / 'schemas', tmp_path / 'schemas')
    for path in SOURCE.rglob('install_permit_*.json'):
        shutil.copy(path, schemas / 'rpc')
    assert 'duplicate key "versions"' in generate('--overlay', SOURCE, schemas=schemas, status=1)


def test_facts_in_kafkas_code_apply_to_its_own_files(generate, tmp_path):
    schemas = shutil.copytree(ROOT / 'schemas', tmp_path / 'schemas')
    write(schemas / 'rpc', apaches('ApiVersionsResponse') | apaches('ControlledShutdownRequest'))
    shutil.copy(next(SOURCE.rglob('EndTxnMarker.json')), schemas / 'data')
    generate('--strict', schemas=schemas)
    for name in 'rpc/api_versions_response.c', 'rpc/controlled_shutdown_request.c', 'contents.c':
        assert (tmp_path / 'generated' / name).read_bytes() == (ROOT / 'generated' / name).read_bytes()
