"""Runs the commands of docs/tls.md on a capture whose key logs were written by its Java recipes.

The expected clients, record counts and password are those of pcaps/make/scenarios/key_logs.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import shlex
import subprocess
from collections import Counter
from pathlib import Path

import pytest

import kafkatest

ROOT = Path(kafkatest.ROOT)
SAMPLES = ROOT / 'pcaps' / 'tls'
CAPTURE = 'pcaps/tls/java44-key-logs.pcap'
PAGE = (ROOT / 'docs' / 'tls.md').read_text(encoding='utf-8')
READ, INJECT, READ_INJECTED, READ_PORT = re.findall(r'^(?:kafkashark )?((?:tshark|editcap) .*)', PAGE, re.MULTILINE)


def run(command, keys=None):
    program, *words = shlex.split(command)
    words = [
        str(ROOT / word) if word == CAPTURE else word.replace('pcaps/tls/client.keys', str(keys)) for word in words
    ]
    if program == 'tshark':
        return kafkatest.tshark(*words)
    return subprocess.check_output([program, *words], text=True)


def produced(packet_list):
    records = Counter()
    for count, client in re.findall(r'Produce v\d+ Request orders-0: (\d+) records? client=(\S+)', packet_list):
        records[client] += int(count)
    return records


@pytest.mark.parametrize(
    ('keys', 'expected'), [('client.keys', {'with-agent': 5}), ('broker.keys', {'without-agent': 7})]
)
def test_key_log_decrypts_the_connections_that_the_agent_saw(keys, expected):
    assert produced(run(READ, SAMPLES / keys)) == expected


def test_named_port_needs_no_heuristic_and_reveals_the_password():
    output = run(READ_PORT + ' --disable-heuristic kafka_tls -P -V', SAMPLES / 'broker.keys')
    assert produced(output).keys() == {'without-agent'}
    assert 'alice-secret' in output


def test_concatenated_keys_can_be_embedded(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    keys = tmp_path / 'tls.keys'
    keys.write_bytes(b''.join(path.read_bytes() for path in SAMPLES.glob('*.keys')))
    run(INJECT, keys)
    assert produced(run(READ_INJECTED)) == {'with-agent': 5, 'without-agent': 7}


def test_capture_alone_stays_encrypted():
    encrypted = run(f'tshark -r {CAPTURE}')
    assert 'Application Data' in encrypted
    assert not produced(encrypted)


def test_scenario_uses_the_documented_agent():
    scenario = (ROOT / 'pcaps' / 'make' / 'scenarios' / 'key_logs.py').read_text(encoding='utf-8')
    (jar,) = set(re.findall(r'extract-tls-secrets-[\d.]+jar', PAGE))
    assert jar in scenario
