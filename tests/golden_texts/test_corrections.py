"""Every golden text is compared with today's values, and one of an earlier release names the step to update it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
import shutil
from pathlib import Path

import pytest

import commands
import kafkashark
import kafkatest

STORED = Path(kafkatest.ROOT, 'tests', 'compatibility', 'stored')
# Each record of this capture is one that release 0.10.0 has decoded wrongly, such as a Coupon that it took for a Gift.
PROTOBUF = STORED / '0.10.0/levels.pcap', '--schemas', STORED / '0.10.0/levels.schemas'
MIRROR = (STORED / '0.9.0/mirror.pcap',)
KINDS = {'plain': [], 'stable': ['--stable'], 'exact': ['--exact'], 'effects': ['--effects']}
STEP = 'write the text again with --update'


def golden(*arguments, status=0):
    return commands.run(commands.KAFKASHARK, 'golden', *arguments, status=status)


def effects_of_0_11():
    """Return that text with today's level."""
    return (STORED / '0.11.0/levels.effects.txt').read_text('utf-8').replace(', level 3', ', level 4')


@pytest.mark.parametrize(
    ('source', 'kind', 'corrected'),
    [
        *((PROTOBUF, kind, 'percent') for kind in KINDS),
        *((MIRROR, kind, 'upstreamOffset') for kind in ('plain', 'stable', 'exact')),
    ],
)
def test_a_text_with_wrong_values_fails_until_it_is_updated(tmp_path, source, kind, corrected):
    text = shutil.copyfile(source[0].with_suffix(f'.{kind}.txt'), tmp_path / 'text')
    arguments = [*source, *KINDS[kind]]
    assert corrected not in text.read_text('utf-8')
    assert golden(*arguments, '--check', text, status=1).stderr.count(STEP) == 1

    golden(*arguments, '--update', text)
    assert corrected in text.read_text('utf-8')
    assert golden(*arguments, '--check', text).stdout == ''


def test_only_a_difference_from_an_earlier_text_names_the_update(tmp_path):
    text = tmp_path / 'text'
    current = effects_of_0_11()
    for content, status in (
        (current.replace(', level 4', ''), 0),
        (current.replace('"percent":-2', '"percent":-3'), 1),
        ('', 1),
    ):
        text.write_text(content, 'utf-8')
        assert STEP not in golden(*PROTOBUF, '--effects', '--check', text, status=status).stderr


@pytest.mark.parametrize('kind', ['plain', 'stable', 'exact'])
def test_a_text_with_wiresharks_protobuf_items_fails_until_it_is_updated(tmp_path, kind):
    text = shutil.copyfile(STORED / f'0.11.0/levels.{kind}.txt', tmp_path / 'text')
    arguments = [*PROTOBUF, *KINDS[kind]]
    assert golden(*arguments, '--check', text, status=1).stderr.count(STEP) == 1

    golden(*arguments, '--update', text)
    assert re.search('"percent":-2|percent = -2', text.read_text('utf-8'))
    assert golden(*arguments, '--check', text).stdout == ''


def test_the_effects_of_0_11_stay_the_same():
    assert golden(*PROTOBUF, '--effects').stdout == effects_of_0_11()


@pytest.mark.filterwarnings('ignore::UserWarning')
def test_the_function_returns_what_the_command_prints(monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    capture, _, schemas = PROTOBUF
    assert kafkashark.golden_text(capture, schemas=schemas) == effects_of_0_11()
    assert kafkashark.golden_text(capture, schemas=schemas, stable=True) == golden(*PROTOBUF, '--stable').stdout


@pytest.mark.parametrize('option', ['--format=2', '--level=4'])
def test_no_option_chooses_a_format_or_a_level(option):
    assert 'unrecognized arguments' in golden(*PROTOBUF, '--effects', option, status=2).stderr


def test_a_text_of_a_later_level_is_neither_checked_nor_replaced(tmp_path):
    (newer := tmp_path / 'text').write_text('# kafkashark golden, format 2, level 5\n')
    assert 'Is it newer' in golden(*PROTOBUF, '--check', newer, status=2).stderr
    assert 'is not replaced' in golden(*PROTOBUF, '--update', newer, status=2).stderr


def test_an_ignored_member_does_not_show_the_branch_of_its_union():
    capture = Path(kafkatest.ROOT, 'pcaps', 'values', 'folder.pcap')
    options = '--stable', '--schemas', capture.with_suffix('.schemas'), '--ignore', 'value.extra'
    lines = [line.strip() for line in golden(capture, *options).stdout.splitlines()]
    before_ignored = [lines[number - 1] for number, line in enumerate(lines) if line == 'extra: *']
    assert before_ignored
    assert not any(line.startswith('extra branch') for line in before_ignored)
    assert 'amount branch: map' in lines
