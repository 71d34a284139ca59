"""tshark shows what the snapshots in this folder have. README.md describes them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import difflib
import re

import pytest

import line_kinds
import snapshots
from snapshots import CAPTURES, PACKET_LIST, TREES

MAX_LINES = 60_000  # of all snapshots, so that a reviewer can read their diff
MAX_INFO = 400  # characters for one message
SHOWN_LINES = 60  # of a diff
ADVICE = 'If this is intended, run scripts/update-golden, and read the diff before you commit it.'


def compare(folder, name, lines):
    expected, path = snapshots.stored(folder, name), f'tests/golden/{folder}/{name}.txt'
    if lines != expected:
        diff = list(difflib.unified_diff(expected, lines, path, 'tshark', lineterm=''))
        rest = [f'The diff has {len(diff) - SHOWN_LINES} more lines.'] if len(diff) > SHOWN_LINES else []
        pytest.fail('\n'.join([*diff[:SHOWN_LINES], *rest, ADVICE]), pytrace=False)


def stored_text(folder):
    return '\n'.join(line for name in CAPTURES for line in snapshots.stored(folder, name))


@pytest.mark.parametrize('name', CAPTURES)
def test_packet_list(name):
    compare(PACKET_LIST, name, snapshots.packet_list(name))


@pytest.mark.parametrize(('folder', 'name'), [(folder, name) for folder in TREES for name in TREES[folder][1]])
def test_tree(folder, name):
    compare(folder, name, snapshots.tree_snapshot(folder, name, snapshots.chosen_frames(folder, name)))


@pytest.mark.parametrize('folder', TREES)
def test_every_kind_of_line_is_in_a_snapshot(folder):
    if missing := snapshots.frames_to_add(folder, CAPTURES):
        frames = ', '.join(f'frame {number} of {name}' for name, number in missing)
        pytest.fail(f'These frames have a kind of line that no snapshot has: {frames}.\n{ADVICE}', pytrace=False)


@pytest.mark.parametrize('name', ['java44-admin', 'java44-trouble', 'java44-txn', 'old-0.10.2.2-java'])
@pytest.mark.parametrize('options', ['-P -Okafka', '-Ykafka'], ids=['visible', 'filter'])
def test_the_packet_list_is_the_same_with_a_tree(name, options):
    assert snapshots.packet_list(name, *options.split()) == snapshots.packet_list(name)


def test_every_api_of_the_samples_has_a_tree_in_both_directions():
    message = r'\w+(?: v\d+)? (?:Request|Response)\b'
    listed = set(re.findall(rf'(?:^ *\d+ +Kafka(?: 0\.7)? +| \| )({message})', stored_text(PACKET_LIST), re.MULTILINE))
    assert len(listed) > 300
    assert listed <= set(re.findall(rf'^Kafka(?: 0\.7)?, ({message})', stored_text('tree'), re.MULTILINE))


def test_no_message_floods_the_info_column():
    assert [text for text in re.split(r'\n| \| ', stored_text(PACKET_LIST)) if len(text) > MAX_INFO] == []


def test_the_snapshots_stay_short_and_have_their_captures():
    paths = set(snapshots.HERE.glob('*/*.txt'))
    names = {PACKET_LIST: CAPTURES} | {folder: captures for folder, (_, captures) in TREES.items()}
    assert paths <= {snapshots.path_of(folder, name) for folder in names for name in names[folder]}
    assert sum(path.read_bytes().count(b'\n') for path in paths) <= MAX_LINES


def fetch(*lines, version=12):
    return [f'Kafka, Fetch v{version} Response orders-0', f'    FetchResponse v{version}', *lines]


@pytest.mark.parametrize(
    ('tree', 'is_new'),
    [
        (fetch('        Topic: pears', '        ErrorCode: NONE (0)', '        Record[7]: [offset 7]'), False),
        (fetch(version=13), True),
        (fetch('        ErrorCode: NOT_LEADER_OR_FOLLOWER (6)'), True),
        (fetch('        Topic: null'), True),
        (fetch('        Record[0]: [offset 0] [aborted]'), True),
        (fetch('        Record[0]: [offset 0]', '            Topic: orders'), True),
        (fetch('        [Produced in: 29]'), True),
    ],
    ids=['other values', 'version', 'error', 'null', 'remark', 'place', 'link'],
)
def test_what_makes_a_frame_worth_keeping(tree, is_new):
    known = fetch('        Topic: orders', '        ErrorCode: NONE (0)', '        Record[0]: [offset 0]')
    assert line_kinds.cover({'frame': tree}, line_kinds.of_tree(known)) == ['frame'] * is_new
