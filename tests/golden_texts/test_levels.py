"""A new golden text has today's values, and a stored one is checked with the decoders that wrote it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import shutil
from pathlib import Path

import pytest

import commands
import kafkashark
import kafkatest
from kafkashark import golden as released_module

# Release 0.10.0 wrote these texts. Each record of the capture is one that a later level decodes differently.
STORED = Path(kafkatest.ROOT, 'tests', 'compatibility', 'stored', '0.10.0')
CAPTURE = STORED / 'levels.pcap'
SCHEMAS = STORED / 'levels.schemas'
KINDS = {'plain': [], 'stable': ['--stable'], 'exact': ['--exact'], 'effects': ['--effects']}


def golden(*options, status=0):
    return commands.run(commands.KAFKASHARK, 'golden', CAPTURE, '--schemas', SCHEMAS, *options, status=status)


@pytest.mark.parametrize('kind', KINDS)
def test_a_stored_text_passes_until_it_is_updated_to_the_right_types(tmp_path, kind):
    text = shutil.copyfile(STORED / f'levels.{kind}.txt', tmp_path / 'text')
    assert 'percent' not in text.read_text('utf-8')  # a field of Coupon, which that release took for a Gift
    assert golden(*KINDS[kind], '--check', text).stdout == ''

    golden(*KINDS[kind], '--update', text)
    heading, _, content = text.read_text('utf-8').partition('\n')
    assert heading.endswith(', level 3')
    assert 'percent' in content
    assert golden(*KINDS[kind], '--check', text).stdout == ''

    text.write_text(heading.removesuffix(', level 3') + '\n' + content, 'utf-8')
    golden(*KINDS[kind], '--check', text, status=1)


def test_the_option_and_the_function_write_the_earlier_texts(monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    effects, stable = ((STORED / f'levels.{kind}.txt').read_text('utf-8') for kind in ('effects', 'stable'))
    assert golden('--effects', '--level', 2).stdout == effects
    with pytest.warns(UserWarning, match='decoded wrongly|stays bytes'):
        assert kafkashark.golden_text(CAPTURE, schemas=SCHEMAS, format=2) == effects
    assert kafkashark.golden_text(CAPTURE, schemas=SCHEMAS, stable=True) == stable
    assert kafkashark.golden_text(CAPTURE, schemas=SCHEMAS, stable=True, level=3) == golden('--stable').stdout


def test_the_released_function_for_frames_keeps_the_first_level(monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    summaries = [frame.summary for frame in released_module.frames(str(CAPTURE), ['-Ykafka'])]
    assert summaries[-1].endswith('2 records from 0')


def test_a_level_that_cannot_apply_is_refused(tmp_path):
    assert 'cannot have level 1' in golden('--effects', '--level', 1, status=2).stderr
    assert 'cannot have level 3' in golden('--effects', '--format', 1, '--level', 3, status=2).stderr
    assert 'has level 2, and not 3' in golden('--check', STORED / 'levels.effects.txt', '--level', 3, status=2).stderr
    (newer := tmp_path / 'text').write_text('# kafkashark golden, format 2, level 4\n')
    assert 'Is it newer' in golden('--check', newer, status=2).stderr
    assert 'is not replaced' in golden('--update', newer, status=2).stderr


def test_an_ignored_member_does_not_show_the_branch_of_its_union():
    capture = Path(kafkatest.ROOT, 'pcaps', 'values', 'folder.pcap')
    options = '--stable', '--schemas', capture.with_suffix('.schemas'), '--ignore', 'value.extra'
    lines = [line.strip() for line in commands.run(commands.KAFKASHARK, 'golden', capture, *options).stdout.splitlines()]
    before_ignored = [lines[number - 1] for number, line in enumerate(lines) if line == 'extra: *']
    assert before_ignored
    assert not any(line.startswith('extra branch') for line in before_ignored)
    assert 'amount branch: map' in lines
