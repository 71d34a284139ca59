"""Kafka's own classes read the samples of the protocol reference, and write the same bytes again.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import os
import subprocess
from pathlib import Path

import pytest

import kafkatest
from kafkashark.commands.explain import subjects

PREFIXES = {'type': 2, 'version': 2, 'metadata': 3, 'own_version': 0, 'none': 0}
UNRELEASED = {('RequestHeader', 3)}  # The classes of the oracle's release lack it.
WITHOUT_CLASS = {'SubscriptionInfoData'}  # it has no tagged fields, and no JSON converter to find its class by
REQUEST_HEADERS, RESPONSE_HEADERS = (12, 14, 15), (8, 9)  # with the size, by version


def bodies(subject, version, has_tags):
    samples = subject.samples(version, has_tags)
    if api := subject.api:
        starts = REQUEST_HEADERS[api.request_header(version)], RESPONSE_HEADERS[api.response_header(version)]
    else:
        starts = [PREFIXES[subject.parts[0].first.framing]]
    return [
        (part.first.kafka_name, sample[start:])
        for part, sample, start in zip(subject.parts, samples, starts, strict=True)
    ]


def test_kafka_writes_the_same_bytes():
    build = Path(kafkatest.BUILD, 'oracle')
    if not (build / 'lib/.complete').exists():
        pytest.skip("Kafka's jars are not downloaded (scripts/deps --test)")
    cases = {
        (name, version, body.hex()): has_tags
        for subject in subjects.all_subjects()
        if subject.parts[0].first.folder in ('rpc', 'data') and subject.name not in WITHOUT_CLASS
        for version in subject.versions
        if (subject.name, version) not in UNRELEASED
        for has_tags in (True, False)
        for name, body in bodies(subject, version, has_tags)
    }
    run = subprocess.run(
        [Path(__file__).with_name('run.sh'), 'roundtrip'],
        input=''.join(f'{name} {version} {body}\n' for name, version, body in cases),
        env=dict(os.environ, ORACLE_BUILD=str(build)),
        capture_output=True,
        text=True,
    )
    if run.returncode == kafkatest.SKIPPED:
        pytest.skip(run.stdout)
    assert run.returncode == 0, run.stderr
    answers = dict(zip(cases, run.stdout.splitlines(), strict=True))
    assert {case: answer for case, answer in answers.items() if answer != case[2]} == {}
    assert ('FetchSnapshotRequest', 1) in {case[:2] for case, has_tags in cases.items() if has_tags}
    print(f'{len(cases)} samples, {sum(cases.values())} with tagged fields')
