"""State may end at any frame, and the end of the capture may be tried at any frame, without harm.

With KAFKASHARK_REPLAY, this uses another build of replay.c: `scripts/fuzz --short` runs it with sanitizers.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import os
import pathlib
import random

import pytest

import kafkatest
import merged
import replaying
from kafkatraffic import Traffic, batch
from recorded_captures import unpacked

PROGRAM = os.environ.get('KAFKASHARK_REPLAY', replaying.PROGRAM)
SEED = int(os.environ.get('SEED', 1))
FOLDER = pathlib.Path(kafkatest.ROOT, 'pcaps')
CAPTURES = [*sorted(FOLDER.glob('incidents/*.gz'))[SEED % 3 :: 3], *FOLDER.glob('java44-[ts][rx]*.pcap')]
# These have a share group and a Streams group.
CAPTURES += [FOLDER / 'java44-replica-fetch.pcap', FOLDER / 'java44-streams-kip1071.pcap']
STATISTICS = [f'-zkafka,{name}' for name in ('exchanges', 'findings', 'diagnosis', 'clients', 'outcomes', 'follow')]


def run(*words):
    return replaying.run(*words, program=PROGRAM)


@pytest.mark.parametrize('capture', sorted(CAPTURES), ids=lambda path: path.name)
def test_tiny_tables_are_safe_and_a_reload_starts_afresh(capture):
    chance = random.Random(f'{SEED} {capture.name}')
    options = [f'-okafka.analysis_entries:{chance.randint(0, 4)}', *['--only-pass'] * chance.randint(0, 1)]

    run(*options, f'--pauses={chance.getrandbits(31)}', f'--judgments={SEED}', *STATISTICS, capture, capture)
    lines = run(*options, '-zkafka,findings', capture, capture).splitlines()
    assert lines[: len(lines) // 2] == lines[len(lines) // 2 :]

    limited = [json.loads(line) for line in lines[: len(lines) // 2]]
    whole = replaying.findings(capture, f'--judgments={chance.getrandbits(31)}', program=PROGRAM)
    assert whole == replaying.findings(capture, program=PROGRAM)
    assert limited == whole or 'not_analyzed' in [found['cause'] for found in limited]


@pytest.mark.parametrize(
    'capture', merged.paths() + sorted(pathlib.Path(__file__).parent.glob('*/*.pcap.xz')), ids=lambda path: path.name
)
def test_no_key_has_the_address_of_an_entry_that_may_end(capture, tmp_path):
    assert 'Kafka diagnosis' in run('--only-pass', '--check-keys', *STATISTICS, unpacked(capture, tmp_path))


def test_state_that_expires_is_judged_first(tmp_path):
    net = Traffic()
    client = net.connect()
    for _ in range(120):
        client.produce(batch())
    net.pause(3 * 86400 * 1000)
    net.connect('next').metadata()
    net.write(tmp_path / 'days.pcap')
    assert [found['cause'] for found in replaying.findings(tmp_path / 'days.pcap', program=PROGRAM)] == ['no_batching']


def test_one_cause_leaves_room_for_the_findings_of_others(tmp_path):
    net = Traffic()
    for number in range(40):
        net.connect(f'oven-{number}').produce(batch(), ThrottleTimeMs=5).close()
    net.connect('victim').produce(batch(), error=29)
    net.write(tmp_path / 'many.pcap')
    found = replaying.findings(tmp_path / 'many.pcap', '-okafka.analysis_entries:100', program=PROGRAM)
    assert (found[0]['cause'], found[0]['client_id']) == ('access_denied', 'victim')
    assert sum(each['count'] for each in found if each['cause'] == 'throttled') == 40
    assert 'too many clients' in next(each['summary'] for each in found if each['cause'] == 'not_analyzed')
