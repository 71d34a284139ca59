"""Exports of a capture that begins in the middle, where a message is understood only by means of later frames.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import re
import subprocess
from pathlib import Path

import pytest

import commands
import kafkatest
import late_fetch

KEY = 'kafka.record.key == "k3"'
TOPIC = 'kafka.topic_name == "orders"'
FETCHED = ['1\torders\tk3\treader']


def export(capture: Path, *options: str) -> tuple[Path, str]:
    """Return the exported file and the warnings."""
    run = subprocess.run([kafkatest.TSHARK, '-r', capture, *options, '-w', '-'], capture_output=True, check=True)
    part = capture.with_name('part.pcapng')
    part.write_bytes(run.stdout)
    return part, run.stderr.decode()


def records(capture: Path) -> list[str]:
    names = 'kafka.api_key', 'kafka.topic_name', 'kafka.record.key.text', 'kafka.exchange.client_id'
    fields = [f'-e{name}' for name in names]
    return kafkatest.tshark(
        '-2', '-r', str(capture), '-Ykafka.record', '-Tfields', '-Eoccurrence=f', *fields
    ).splitlines()


@pytest.mark.parametrize(('has_request', 'segments'), [(True, 3), (False, 1)])
def test_later_frames_are_kept_without_a_warning(tmp_path, has_request, segments):
    capture = late_fetch.write(tmp_path, has_request, segments)
    part, warnings = export(capture, '-2', '-Y', KEY)
    assert records(part) == FETCHED
    assert warnings == ''


def test_later_frames_of_other_messages_are_not_kept(tmp_path):
    part, warnings = export(late_fetch.write(tmp_path), '-2', '-Ykafka.record.key == "other"')
    assert kafkatest.tshark('-r', str(part), '-Tfields', '-ekafka.api_key') == '0\n'
    assert warnings == ''


@pytest.mark.parametrize(
    ('has_request', 'display_filter', 'missing'),
    [(True, TOPIC, '2..3'), (True, f'{TOPIC} && {KEY}', '1..3'), (False, KEY, '1..2')],
)
def test_warning_has_the_filter_that_completes_the_export(tmp_path, has_request, display_filter, missing):
    capture = late_fetch.write(tmp_path, has_request)
    part, warnings = export(capture, '-2', '-Y', display_filter)
    addition = f'|| frame.number in {{{missing}}}'
    assert records(part) == []
    assert warnings.rstrip().endswith(addition)

    part, warnings = export(capture, '-2', '-Y', f'{display_filter} {addition}')
    assert records(part) == FETCHED
    assert warnings == ''


@pytest.mark.parametrize('options', [('-2nY', KEY), ('--capture-comment', 'part', f'-Y{KEY}', '-n2')])
def test_warning_with_other_spellings_of_the_options(tmp_path, options):
    _, warnings = export(late_fetch.write(tmp_path), *options)
    assert 'The export lacks 2 frames' in warnings


def test_no_warning_without_an_export(tmp_path):
    _, warnings = kafkatest.tshark('-2', '-r', str(late_fetch.write(tmp_path)), '-Y', KEY, stderr=True)
    assert warnings == ''


@pytest.mark.parametrize('has_request', [True, False])
@pytest.mark.parametrize('field', ['frame.number', 'tcp.stream'])
def test_two_steps_of_the_manual_lose_nothing(tmp_path, has_request, field):
    manual = Path(kafkatest.ROOT, 'docs/man/kafkashark.7').read_text('utf-8').replace('\\-', '-')
    steps = re.search(r'^frames=.*\n.*', manual, re.M)[0].replace('frame.number', field)
    steps = steps.replace('FILE', '"$1"').replace('FILTER', '"$2"').replace('-w part', '-w - > part')
    script = 'kafkashark() { "$0" "$@"; }\n' + steps
    capture = late_fetch.write(tmp_path, has_request)
    run = commands.run('bash', '-ec', script, commands.KAFKASHARK, capture, f'{TOPIC} && {KEY}', cwd=tmp_path)
    assert records(tmp_path / 'part.pcapng') == FETCHED
    assert not run.stderr
