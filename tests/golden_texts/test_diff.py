"""The diff of a failed check is correct, takes linear work, is short, and explains long records.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import difflib
import json
import random
import re

import pytest

from kafkashark.commands.golden import diff, diff_hunks, stable

TITLE = 'wrote to orders'
HUNK = re.compile(r'@@ -(\d+)(?:,\d+)? \+\d+(?:,\d+)? @@')


def numbered(count, word='paid'):
    return [f'    {number} {word}' for number in range(count)]


def every_fifth(lines):
    return [line.upper() if index % 5 == 0 else line for index, line in enumerate(lines)]


def with_labels(lines):
    return [part for line in lines for part in ('    record', line)]


# For a size, each returns the stored lines, the new ones, and the fewest removed and added lines that a diff needs.
SHAPES = {
    'every fifth': lambda n: (numbered(n), every_fifth(numbered(n)), n // 5, n // 5),
    'all': lambda n: (numbered(n), numbered(n, 'open'), n, n),
    'all values': lambda n: (with_labels(numbered(n)), with_labels(numbered(n, 'open')), n, n),
    'reversed': lambda n: (numbered(n), numbered(n)[::-1], n - 1, n - 1),
    'one equal line missing': lambda n: (['    a'] * n, ['    a'] * (n - 1), 1, 0),
    'every fifth equal line': lambda n: (['    a'] * n, every_fifth(['    a'] * n), n // 5, n // 5),
    'block at the top': lambda n: (numbered(n), numbered(n, 'open') + numbered(n - 1), 1, n),
    'moved to the end': lambda n: (numbered(n), numbered(n)[::2] + numbered(n // 2, 'open'), n // 2, n // 2),
}


@pytest.fixture
def printed(capsys):
    def check(old, new, explain=None):
        assert diff.check([TITLE, *new], [TITLE, *old], 'stored', explain) == 1
        output, errors = capsys.readouterr()
        return output.splitlines()[2:], errors

    return check


def edited(rng, lines, variety):
    lines = list(lines)
    for _ in range(rng.choice([1, 3, 40])):
        start = rng.randint(0, len(lines))
        end = start + rng.choice([0, 1, 2, 150])
        taken = lines[start:end]
        lines[start:end] = [f' {rng.randrange(variety)}' for _ in range(rng.choice([0, 1, 2, 150]))]
        if rng.random() < 0.3:
            target = rng.randint(0, len(lines))
            lines[target:target] = taken
    return lines


def patched(old, lines):
    result = []
    position = 0
    for line in lines:
        if hunk := HUNK.match(line):
            start = max(0, int(hunk[1]) - 1)
            assert start >= position
            result += old[position:start]
            position = start
        if line[0] in ' -':
            assert old[position] == line[1:]
            position += 1
        if line[0] in ' +':
            result.append(line[1:])
    return result + old[position:]


@pytest.mark.parametrize('variety', [1, 3, 300, 10**6])
@pytest.mark.parametrize('size', [0, 30, 600, 2000])
def test_a_whole_diff_turns_the_stored_text_into_the_new_one(size, variety):
    rng = random.Random(size + variety)
    for _ in range(8):
        old = [f' {rng.randrange(variety)}' for _ in range(size)]
        new = edited(rng, old, variety)
        assert patched(old, [row.line() for row in diff_hunks.rows(old, new, 0)]) == new


@pytest.mark.parametrize('size', [0, 1, 40, 3000])
def test_a_small_diff_is_that_of_difflib(printed, size):
    rng = random.Random(size)
    old = numbered(size)
    new = list(old)
    for line in numbered(10, 'open'):
        start = rng.randint(0, len(new))
        new[start : start + rng.randrange(3)] = [line]
        expected = list(difflib.unified_diff([TITLE, *old], [TITLE, *new], lineterm=''))[2:]
        assert printed(old, new) == ([HUNK.sub(rf'\g<0> {TITLE}', row) for row in expected], '')


class CountedLine(str):
    """Counts how often any line is hashed, compared or tested for being a title."""

    uses = 0

    def __hash__(self):
        CountedLine.uses += 1
        return super().__hash__()

    def __eq__(self, other):
        CountedLine.uses += 1
        return super().__eq__(other)

    def __ne__(self, other):
        return not self == other

    def startswith(self, prefix):
        CountedLine.uses += 1
        return super().startswith(prefix)


@pytest.mark.parametrize('shape', SHAPES)
def test_the_work_is_linear(printed, shape):
    work = []
    for size in 1200, 4800:
        old, new, _, _ = SHAPES[shape](size)
        CountedLine.uses = 0
        printed(map(CountedLine, old), map(CountedLine, new), changed_members)
        work.append(CountedLine.uses)
    assert work[1] < 4.5 * work[0]


@pytest.mark.parametrize('shape', SHAPES)
def test_a_long_diff_shows_both_sides_and_counts_the_rest(printed, shape):
    old, new, removed, added = SHAPES[shape](3000)
    lines, errors = printed(old, new)
    assert len(lines) < 200
    for mark, word, total in ('-', 'removed', removed), ('+', 'added', added):
        shown = sum(line.startswith(mark) for line in lines)
        counts = re.findall(rf'(\d+) {word} line', '\n'.join(lines).replace(',', ''))
        assert bool(shown) == bool(total)
        assert shown + sum(map(int, counts)) == total
    assert ('use --update and compare' in errors) == (removed + added > 1)


def test_a_count_that_covers_one_block_says_so(printed, monkeypatch):
    monkeypatch.setattr(diff, 'BLOCK_LINES', 200)
    _, errors = printed(numbered(900), numbered(900, 'open'))
    assert 'its count ends at line 400 of stored' in errors


def test_version_changes_are_bounded(printed, monkeypatch):
    monkeypatch.setattr(stable, 'version_changes', lambda *_: ['app: Fetch v4 → v11'] * 500)
    lines, _ = printed([], ['more'])
    assert 'and 450 more version changes' in lines


def record(number, price=5, padding=100, **more):
    members = {'price': price, 'id': number, 'note': 'n' * padding, **more}
    return '    ' + json.dumps(members, separators=(',', ':'))


def changed_members(old_line, new_line):
    assert max(len(old_line), len(new_line)) > 100
    old = json.loads(old_line)
    new = json.loads(new_line)
    if old['id'] != new['id']:
        return []
    return [f'{name}: {old[name]} -> {new[name]}' for name in old if old[name] != new[name]]


@pytest.mark.parametrize(('size', 'step'), [(1, 1), (30, 1), (60, 20), (3000, 5), (3000, 1)])
def test_each_record_is_explained_wherever_sorting_has_moved_it(printed, size, step):
    rng = random.Random(size)
    prices = [rng.randrange(0, 100, 2) for _ in range(size)]
    old = [record(number, price) for number, price in enumerate(prices)]
    new = list(old)
    for number in range(0, size, step):
        new[number] = record(number, rng.randrange(1, 100, 2))
    lines, _ = printed(sorted(old), sorted(new), changed_members)
    added = [index for index, line in enumerate(lines) if line.startswith('+')]
    assert added
    for index in added:
        members = json.loads(lines[index][1:])
        assert lines[index + 1] == f'? price: {prices[members["id"]]} -> {members["price"]}'


@pytest.mark.parametrize(
    ('old', 'new'),
    [
        ([record(1, padding=0)], [record(1, 6, padding=0)]),
        ([record(1)], [record(2)]),
        ([record(1, price) for price in (1, 2, 3)], [record(1, price) for price in (3, 2, 1)]),
    ],
    ids=['short', 'unrelated', 'reordered'],
)
def test_what_needs_no_explanation(printed, old, new):
    assert printed(old, new, changed_members) == printed(old, new)


def test_calls_and_phrases_are_bounded(printed):
    calls = []

    def explain(old, new):
        calls.append((old, new))
        return ['changed'] * 1000

    lines, _ = printed([record(n) for n in range(2000)], [record(n, 6) for n in range(2000)], explain)
    assert len(calls) == lines.count('? and 995 more changes') == 20
    assert len(lines) < 200


@pytest.mark.parametrize('explain', [changed_members, lambda *_: []])
def test_a_huge_record_is_cut_around_its_difference(printed, explain):
    context = record(1, padding=10**6)
    old, new = (record(2, padding=500_000, total=total, rest='r' * 500_000) for total in (12, 13))
    lines, _ = printed([context, old], [context, new], explain)
    assert max(map(len, lines)) <= 300
    assert lines[2] == f' {context[:220]}[... {len(context) - 220:,} characters ...]'
    assert lines[3].startswith('-' + old[:80]) and '"total":12' in lines[3]
    assert lines[4].startswith('+' + new[:80]) and '"total":13' in lines[4]
    uncut, _ = printed([old], [new])
    assert uncut[-1] == '+' + new
