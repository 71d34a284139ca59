"""--until finds a record that is older than the first of its batch, and an empty selection replaces no capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import signal
import subprocess

import pytest

import commands
import kafkarecords
from waiting import TIMEOUT, wait_until

FIRST_MS = 1_700_000_000_000
LATE_MS = FIRST_MS - 3_600_000
LOG_APPEND_TIME = 8
DELETE_HORIZON = 64
CODECS = [bytes, kafkarecords.gzipped, kafkarecords.xerial, kafkarecords.lz4, kafkarecords.zstd]  # by their numbers


def batch(codec=0, attributes=0, base_ms=FIRST_MS):
    times = FIRST_MS, LATE_MS, FIRST_MS + 5
    records = [kafkarecords.record(i, None, b'v', timestamp_delta=time - base_ms) for i, time in enumerate(times)]
    payload = CODECS[codec](b''.join(records))
    return kafkarecords.batch(records, codec | attributes, 0, base_ms, max(times), payload=payload)


def message_set():
    inner = [kafkarecords.message(i, None, b'v', 1, timestamp=time) for i, time in enumerate([FIRST_MS, LATE_MS])]
    return kafkarecords.message(1, None, kafkarecords.gzipped(b''.join(inner)), 1, attributes=1, timestamp=FIRST_MS)


@pytest.fixture
def segment(tmp_path):
    (tmp_path / 'orders-0').mkdir()
    path = tmp_path / f'orders-0/{0:020}.log'
    path.write_bytes(batch())
    return path


@pytest.fixture
def program(build_dir):
    return build_dir / 'log/kafkashark-log'


def is_selected(program, segment, from_ms, until_ms):
    command = [program, '--from', str(from_ms), '--until', str(until_ms), segment]
    return segment.read_bytes() in subprocess.check_output(command, timeout=TIMEOUT)


@pytest.mark.parametrize(
    'content',
    [*map(batch, range(len(CODECS))), batch(attributes=DELETE_HORIZON, base_ms=FIRST_MS + 10**8), message_set()],
    ids=['plain', 'gzip', 'snappy', 'lz4', 'zstd', 'delete horizon', 'format 1'],
)
def test_an_older_record_selects_its_batch(program, segment, content):
    segment.write_bytes(content)
    assert is_selected(program, segment, LATE_MS, LATE_MS)
    assert not is_selected(program, segment, LATE_MS - 1000, LATE_MS - 1)
    assert not is_selected(program, segment, LATE_MS + 1, FIRST_MS - 1)


def test_the_time_of_the_broker_replaces_those_of_the_records(program, segment):
    segment.write_bytes(batch(attributes=LOG_APPEND_TIME))
    assert not is_selected(program, segment, LATE_MS, LATE_MS)
    assert is_selected(program, segment, FIRST_MS + 5, FIRST_MS + 5)


def test_an_empty_selection_leaves_the_capture(program, segment, tmp_path):
    capture = tmp_path / 'out.pcapng'
    commands.run(program, '-o', capture, segment)
    before = capture.read_bytes()
    done = commands.run(program, '-o', capture, '--offset', 999, segment, status=1)
    assert f'{capture}: is left unchanged, because there is nothing to write' in done.stderr
    assert capture.read_bytes() == before
    assert sorted(os.listdir(tmp_path)) == ['orders-0', 'out.pcapng']


def test_an_empty_selection_gives_a_new_file_no_packets(program, segment, tmp_path):
    commands.run(program, '-o', tmp_path / 'new.pcapng', '--offset', 999, segment)
    assert 'there are no packets' in commands.run(commands.KAFKASHARK, 'list', tmp_path / 'new.pcapng', status=1).stderr


def test_following_replaces_a_longer_capture_in_private(program, segment, tmp_path):
    capture = tmp_path / 'out.pcapng'
    capture.write_bytes(b'\n\r\r\n' + b'old' * 1000)
    capture.chmod(0o644)
    with subprocess.Popen([program, '--follow', '--until', str(LATE_MS), '-o', capture, segment]) as process:
        try:
            wait_until(lambda: batch() in capture.read_bytes(), 'the batch')
        finally:
            process.send_signal(signal.SIGTERM)
    assert (process.returncode, capture.stat().st_mode & 0o777) == (0, 0o600)
    assert b'oldold' not in capture.read_bytes()
