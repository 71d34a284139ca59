"""A tshark with a shared start behaves like a new one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import resource
import subprocess
from pathlib import Path

import pytest

import kafkatest
import sharing
from waiting import TIMEOUT, running

DEMO = Path(kafkatest.captures()['demo'])
ALONE = kafkatest.ENVIRONMENT | kafkatest.OWN_START


@pytest.fixture(scope='module')
def shared():
    """The environment of a client. Where the server is not built, each client must start its own tshark."""
    with sharing.shared_start() as variables:
        yield ALONE | variables


def run(options, environment):
    command = kafkatest.TSHARK, *options.split()
    done = subprocess.run(command, env=environment, cwd=DEMO.parent, input=DEMO.read_bytes(), capture_output=True)
    return done.returncode, done.stdout, done.stderr


@pytest.mark.parametrize(
    ('options', 'variables', 'status'),
    [
        ('-2 -V -r demo.pcap', {'TZ': 'JST-9'}, 0),
        ('-r - -Tfields -Eseparator=, -eframe.number -ekafka.time_ms', {}, 0),
        ('-qr - -zkafka,diagnosis -okafka.slow_ms:1', {}, 0),
        ('-r demo.pcap', kafkatest.BUILTIN, 0),
        ('-r demo.pcap -C missing', {}, 1),
        ('-r demo.pcap -okafka.missing:1', {}, 1),
    ],
)
def test_output_errors_and_status(shared, options, variables, status):
    expected = run(options, ALONE | variables)
    assert expected[0] == status
    assert run(options, shared | variables) == expected


@pytest.fixture
def without_copies():
    folder = kafkatest.tshark('WIRESHARK_PLUGIN_DIR', environment={'KAFKASHARK_TSHARK': 'printenv'}).strip()
    if not os.path.exists(folder):
        pytest.skip('as root without CAP_DAC_OVERRIDE, scripts/tshark works on temporary copies and shares no start')


def test_a_job_needs_no_new_tshark(without_copies, shared, tmp_path):
    (tmp_path / 'tshark').write_text('#!/bin/sh\nexit 42\n')
    (tmp_path / 'tshark').chmod(0o755)
    status = run('-r -', shared | {'KAFKASHARK_TSHARK': '', 'PATH': f'{tmp_path}:{os.environ["PATH"]}'})[0]
    assert status == (0 if sharing.SERVER.exists() else 42)


def test_a_job_ends_with_its_client(without_copies, shared):
    with running([kafkatest.TSHARK, '-lr-'], env=shared, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        client.stdin.write(DEMO.read_bytes())
        client.stdin.flush()
        assert b'[SYN]' in client.stdout.readline()
        client.kill()
        # The input stays open, so the output ends only if the job does.
        subprocess.run(['cat'], stdin=client.stdout, capture_output=True, timeout=TIMEOUT, check=True)


def cpu_seconds_of(jobs):
    """Return the CPU time that `time` would count for a server and its jobs."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    with sharing.shared_start() as variables:
        for options in jobs:
            assert run(options, ALONE | variables)[0] == 0
        run('-r - -c1', ALONE | variables)  # Meanwhile, the server learns that the last job has ended.
    return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before.ru_utime


def test_the_cpu_time_of_jobs_is_counted(without_copies, all_captures):
    options = f'-2 -q -r {all_captures} -Y kafka.record -z kafka,diagnosis'
    before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
    run(options, ALONE)
    alone = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before
    assert cpu_seconds_of([options] * 6) > 2.5 * alone
