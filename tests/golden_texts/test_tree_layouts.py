"""Texts that release 0.6.0 wrote with kafka.compact_tree or kafka.wire_tree pass, unless a value differs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
from pathlib import Path
from types import SimpleNamespace

import pytest

import kafkatest
from kafkashark.commands.golden.older.compact_lines import CompactLines
from kafkashark.commands.golden.older.wire_rows import StableWireRows, WireRows
from pairs import run

STORED = Path(kafkatest.ROOT, 'tests/compatibility/stored/0.6.0')
TEXTS = pytest.mark.parametrize(
    'name', [f'{layout}-tree.{kind}.txt' for layout in ('compact', 'wire') for kind in ('plain', 'stable', 'exact')]
)
# A pattern, what the stored text gets in its place, and a line of the diff
CHANGES = [
    (r'(FetchOffset(:| int64 =)) 14', r'\1 15', r'-.*FetchOffset\b.* 15\b'),
    (r'(LogStartOffset(:| int64 =)) -1', r'\1 -2', r'-.*LogStartOffset\b.* -2\b'),
    (r'READ_COMMITTED \(1\)|1 \(READ_COMMITTED\)', '0', r'-.*IsolationLevel\b.* 0\b'),
    (r'UNKNOWN_TOPIC_OR_PARTITION \(3\)|3 \(UNKNOWN_TOPIC_OR_PARTITION\)', '29', r'-.*ErrorCode\b.* 29\b'),
    (r', LastFetchedEpoch: -1|\n +LastFetchedEpoch int32.*', '', r'\+.*LastFetchedEpoch'),
    (r'(frame 108|java-tx): Metadata (v13 )?Request.*\n( .*\n)*', '', r'\+.*Metadata (v13 )?Request'),
]


def check(path, status=0):
    options = ['--exact'] if 'exact' in path.name else []
    return run(kafkatest.captures()['java44-txn'], *options, '--check', path, status=status)[0]


@TEXTS
def test_stored_text_passes(name):
    assert check(STORED / name) == ''


@TEXTS
def test_each_real_difference_is_in_the_diff(name, tmp_path):
    text = (STORED / name).read_text('utf-8')
    for pattern, replacement, _ in CHANGES:
        text, count = re.subn(pattern, replacement, text, count=1)
        assert count, pattern
    (tmp_path / name).write_text(text, 'utf-8')
    diff = check(tmp_path / name, status=1)
    assert [line for _, _, line in CHANGES if not re.search(f'^{line}', diff, re.M)] == []
    assert not re.search(r'^[-+].*Committed(Offset|LeaderEpoch)', diff, re.M)  # these only have names now


def are_same(rewrite, stored, current):
    return list(rewrite(stored)) == list(rewrite(current))


@pytest.mark.parametrize(
    ('stored', 'current', 'is_same'),
    [
        (['P[0]: ErrorCode: NONE (0), Id: -1'], ['P[0]: Id: No leader (-1), ErrorCode: NONE (0)'], True),
        (['C[0]: Value: "", Rack: null, Id: 1'], ['C[0]: Id: 1, Value: "", Rack: null'], True),
        (['P[0]: A: 1, B: -1'], ['P[0]', '    A: 1', '    B: None (-1)'], True),
        (['P[0]: Ids: [1, -1]'], ['P[0]: Ids: [1, None (-1)]'], True),
        (['P[0]: Ids: [1, 2]'], ['P[0]: Ids: [2, 1]'], False),
        (['P[0]: A: 1, B: 2'], ['P[0]: A: 2, B: 1'], False),
        (['P[0]: A: 1, B: 2'], ['P[0]: A: 1', 'B: 2'], False),
        (['P[0]: Name: web (2), A: 1'], ['P[0]: Name: app (2), A: 1'], False),
        (['value: "a, b: null, c: 1"'], ['value: "a, c: 1, b: null"'], False),
    ],
)
def test_lines_of_the_compact_tree(stored, current, is_same):
    rewrite = CompactLines(lambda: SimpleNamespace(number_like_strings={'Name: app (2)'}))
    assert are_same(rewrite, *(['    ' + line for line in lines] for lines in (stored, current))) == is_same


@pytest.mark.parametrize(
    ('stored', 'current', 'is_same'),
    [
        (f'value bytes = "{"x" * 100}"...', f'value bytes = "{"x" * 129}…', True),
        (f'value bytes = "{"x" * 100}"...', f'value bytes = "{"x" * 99}{"y" * 30}…', False),
        (f'value bytes = "{"x" * 100}"', f'value bytes = "{"x" * 129}…', False),
        ('Id string = null (compact, len+1=0)', 'Id string = null (Unchanged) (compact, len+1=0)', True),
        ('Id string = "1 (a)" (compact, len+1=6)', 'Id string = "1 (b)" (compact, len+1=6)', False),
        ('Value float64 = 0.333333333333333', 'Value float64 = 0.3333333333333333', True),
        ('Value float64 = 0.333333333333333', 'Value float64 = 0.333333333333334', False),
    ],
)
def test_rows_of_the_wire_tree(stored, current, is_same):
    assert are_same(WireRows(), *([f'    {row} [0x0010, 8B]'] for row in (stored, current))) == is_same


def test_stable_text_unites_what_only_summaries_keep_apart():
    def topic(summary, *partitions):
        rows = [f'        Partitions[0] int32 = {number} [0x0014, 4B]' for number in partitions]
        array = [line for row in rows for line in ('        Partitions []int32 = 1 element [0x0013, 5B]', '    ' + row)]
        return [f'    Topic[0] Topic = struct [0x0010, 8B] {summary}', *array]

    title = 'app: OffsetFetch Request'
    stored = [title, *topic('1 partition index', 0, 1)]
    assert are_same(StableWireRows(), stored, [title, *topic('partitions [0]', 0), *topic('partitions [1]', 1)])
    assert not are_same(StableWireRows(), stored, [title, *topic('partitions [0]', 0)])
