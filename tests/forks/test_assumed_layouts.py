"""An assumed version shows no wrong name or value.

Each flexible version of each API is read as if it were unknown. For that, the oracle's messages get the key of a
private API whose schemas end one version earlier. The expected bodies are those of the true version, which the oracle's
own tests compare with Kafka's classes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
import sys
from pathlib import Path

import pytest

import forking
import kafkatest
import kafkatraffic

ROOT = Path(kafkatest.ROOT)
sys.path.insert(0, str(ROOT / 'tests' / 'oracle'))
import archive  # noqa: E402

FIRST_PRIVATE_KEY = 1000
UNKNOWN_TAGS = '_unknownTaggedFields'


def is_flexible(api, version):
    return kafkatraffic.covers(kafkatraffic.schema(f'{api}Request')['flexibleVersions'], version)


def schemas_before(api, version, key):
    schemas = {}
    for side in 'Request', 'Response':
        name = f'{api}Before{version}{side}'
        schema = kafkatraffic.schema(api + side) | {'name': name, 'apiKey': key, 'validVersions': f'0-{version - 1}'}
        schema.pop('fallbackVersion', None)
        schemas[name] = schema
    return schemas


def write_capture(path, cases, keys):
    net = kafkatest.Capture()
    connections = {}
    for case in cases:
        if case['clientPort'] not in connections:
            connections[case['clientPort']] = net.connection()
        message = bytearray.fromhex(case['hex'])
        is_request = case['dir'] == 'request'
        if is_request and keys:
            struct.pack_into('>h', message, 4, keys[case['api'], case['version']])
        connections[case['clientPort']].stream(is_request, bytes(message))
    net.write(path)
    return path


def is_empty(value):
    if isinstance(value, dict):
        return all(map(is_empty, value.values()))
    return not value or value == 'AAAAAAAAAAAAAAAAAAAAAA'


def wrong_members(shown, true, path=''):
    """Yield the paths of what is shown but not true. A tagged field of the newer version is shown as an unknown one."""
    if isinstance(shown, dict) and isinstance(true, dict):
        for name in shown.keys() - {UNKNOWN_TAGS}:
            yield from wrong_members(shown[name], true.get(name, ...), f'{path}.{name}')
        if UNKNOWN_TAGS not in shown:
            yield from (f'{path}.{name} is missing' for name in true.keys() - shown.keys())
    elif isinstance(shown, list) and isinstance(true, list) and len(shown) == len(true):
        for one, other in zip(shown, true, strict=True):
            yield from wrong_members(one, other, f'{path}[]')
    elif shown != true:
        yield path


@pytest.mark.parametrize('run', ['smallest', 'random-1', 'random-2'])
def test_no_assumed_message_is_wrong(run, tmp_path):
    archive.unpack(ROOT / 'pcaps' / 'oracle' / f'{run}.tar.xz', tmp_path / 'run')
    cases = archive.load((tmp_path / 'run' / 'cases.jsonl').read_bytes())
    cases = [case for case in cases if case['version'] > 0 and is_flexible(case['api'], case['version'])]
    pairs = sorted({(case['api'], case['version']) for case in cases})
    keys = {pair: key for key, pair in enumerate(pairs, FIRST_PRIVATE_KEY)}
    schemas = {}
    for (api, version), key in keys.items():
        schemas |= schemas_before(api, version, key)
    option = f'-okafka.message_schemas:{forking.write(tmp_path / "schemas", schemas)}'

    true_lines = forking.lines_of(write_capture(tmp_path / 'true.pcap', cases, None))
    shown_lines = forking.lines_of(write_capture(tmp_path / 'newer.pcap', cases, keys), option)

    wrong = []
    assumed = 0
    for case, shown, true in zip(cases, shown_lines, true_lines, strict=True):
        api, version = case['api'], case['version']
        assert shown['api'] == f'{api}Before{version}' and 'malformed' not in shown, json.dumps(shown)
        if 'assumed_version' not in shown:
            assert shown['body'] is None and shown['undecoded'].startswith('Unknown version')
            continue
        assumed += 1
        assert shown['assumed_version'] == version - 1 and is_flexible(api, version - 1)
        if not is_empty(true['body']):
            wrong += [(api, version, path) for path in wrong_members(shown['body'], true['body'])]
    assert wrong == []
    assert len(cases) / 4 < assumed < len(cases) * 3 / 4
