"""Whatever Kafka's own classes refuse gets an expert info, and no valid message does.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import os
import random
import re
import subprocess
from pathlib import Path

import pytest

import kafkatest
import wrong_messages

SEED = int(os.environ.get('KAFKASHARK_SEED', '1'))
FIRST_PORT = 20000
MARK = re.compile(r'\[Expert Info \((?:Note|Warning|Error)/(?:Malformed|Protocol|Checksum|Undecoded)\): (.*)')


def verdicts_of_kafka(cases):
    build = Path(kafkatest.BUILD, 'oracle')
    if not (build / 'lib/.complete').exists():
        pytest.skip("Kafka's jars are not downloaded (scripts/deps --test)")
    run = subprocess.run(
        [Path(__file__).with_name('run.sh'), 'verdicts'],
        input=''.join(f'{case.kind} {case.question}\n' for case in cases),
        env=dict(os.environ, ORACLE_BUILD=str(build)),
        capture_output=True,
        text=True,
    )
    if run.returncode == kafkatest.SKIPPED:
        pytest.skip(run.stdout)
    assert run.returncode == 0, run.stderr
    return run.stdout.splitlines()


def marks_of_plugin(cases, path):
    """Case N is tcp.stream N of the capture."""
    capture = kafkatest.Capture()
    for number, case in enumerate(cases):
        connection = capture.connection(client_port=FIRST_PORT + number)
        connection.stream(True, kafkatest.framed(case.request))
        if case.response is not None:
            connection.stream(False, kafkatest.framed(case.response))
    capture.write(path)
    text = kafkatest.tshark('-nr', str(path), '-Okafka', '-Ytcp.len > 0', '-okafka.analysis_entries:10000000')
    marks = [[] for _ in cases]
    for frame in re.split(r'^Frame \d+: ', text, flags=re.MULTILINE)[1:]:
        ports = re.search(r'Src Port: (\d+), Dst Port: (\d+)', frame).groups()
        marks[max(map(int, ports)) - FIRST_PORT] += MARK.findall(frame)
    return marks


@pytest.fixture(scope='module')
def results(tmp_path_factory):
    cases = wrong_messages.all_cases(random.Random(SEED))
    verdicts = verdicts_of_kafka(cases)
    marks = marks_of_plugin(cases, tmp_path_factory.mktemp('refusals') / 'cases.pcap')
    return list(enumerate(zip(cases, verdicts, marks, strict=True)))


def test_valid_messages_are_read_by_both(results):
    faults = [
        (stream, case.kind, case.name, verdict, marks)
        for stream, (case, verdict, marks) in results
        if case.is_valid and (verdict != 'ok' or marks)
    ]
    assert faults == []


def test_each_refusal_is_marked(results):
    refused = collections.Counter(case.kind for _, (case, verdict, _) in results if verdict != 'ok')
    missed = [
        (stream, case.kind, case.name, verdict)
        for stream, (case, verdict, marks) in results
        if verdict != 'ok' and not marks
    ]
    print(f'Of {len(results)} cases, Kafka refuses {dict(refused)}.', *missed, sep='\n')
    assert missed == []
    assert set(refused) == {case.kind for _, (case, _, _) in results}
    assert refused.total() > len(results) / 3


def test_old_consumers_refuse_exactly_the_newer_formats(results):
    for _, (case, verdict, _) in results:
        if case.kind == 'fetched-by':
            assert (verdict == 'ok') == case.is_valid, case.name
