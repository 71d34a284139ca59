"""Each field that occurs in the captures has the same values in -T json, in -T fields, in a filter and in io,stat.

-T json has a visible tree. The others have only the fields that they refer to.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import json
import os
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

import pytest

import kafkatest
import merged

GROUPS = 4  # neighbors in a message are asked for in different runs
WHOLE_TREE = 'kafka.expert_'  # Fields with this prefix have a run of their own, because they keep the tree visible.
MEMBER = re.compile(r'^ *"(kafka\.[^"]+|frame\.number)": (?:"(.*)",?|(\{))$', re.M)
ESCAPES = str.maketrans({'\b': r'\b', '\f': r'\f', '\n': r'\n', '\r': r'\r', '\t': r'\t', '\v': r'\v', '\a': r'\a'})


class Source(NamedTuple):
    capture: str | Path
    tree: dict[str, dict[int, list[str]]]  # the result of read_whole_tree()
    names: list[str]  # the fields that are checked in this capture


@pytest.fixture(scope='module')
def types():
    rows = (line.split('\t') for line in kafkatest.tshark('-G', 'fields').splitlines())
    return {row[2]: row[3] for row in rows if row[0] == 'F'}


@pytest.fixture(scope='module')
def computed(types):
    """The names of the registered fields that no schema has."""
    in_schemas = set()
    for path in Path(kafkatest.ROOT, 'generated').rglob('*.c'):
        in_schemas.update(re.findall(r'"(kafka\.[\w.]+)"', path.read_text(encoding='utf-8')))
    return sorted(name for name in types.keys() - in_schemas if name.startswith('kafka.'))


def read_whole_tree(capture, types, computed):
    """Return field -> frame -> its values in -T json. Some computed fields are built only if a filter names them."""
    found = collections.defaultdict(lambda: collections.defaultdict(list))
    naming = ' || '.join(['frame', *computed])
    command = [kafkatest.TSHARK, '-r', capture, '-Y', naming, '-Tjson', '-Jframe kafka kafka_expert']
    with subprocess.Popen(command, stdout=subprocess.PIPE, env=kafkatest.ENVIRONMENT) as tshark:
        while block := tshark.stdout.read(1 << 20) + tshark.stdout.readline():
            for name, text, is_subtree in MEMBER.findall(block.decode(errors='replace')):
                if name == 'frame.number':
                    frame = int(text)
                elif not is_subtree or types.get(name) == 'FT_NONE':
                    found[name][frame].append(json.loads(f'"{text}"') if '\\' in text else text)
    assert tshark.returncode == 0
    return found


@pytest.fixture(scope='module')
def shown(all_captures, types, computed):
    found = read_whole_tree(all_captures, types, computed)
    assert 'kafka.records_total' in found
    assert len(found) > 1500
    assert 'kafka.content.length' in found
    return found


def comparable(value, kind):
    """-T fields has another notation for some types, which also depends on the version of Wireshark."""
    if kind == 'FT_NONE':
        return ''
    if kind == 'FT_BYTES':
        return value.replace(':', '').replace('<MISSING>', '')
    if kind == 'FT_BOOLEAN':
        return kafkatest.number(value)
    return value.translate(ESCAPES).replace('\\', '')


def print_fields(capture, names, *log_options):
    """Return the output of -T fields, and the log. With `log_options`, tshark cannot use the shared start."""
    options = '-Tfields', '-Eaggregator=\x1f', '-Eseparator=\x1e', '-Equote=n', *('-e' + name for name in names)
    return kafkatest.tshark('-r', capture, *log_options, *options, stderr=True)


def differences(text, names, types, shown):
    """Compare the output of print_fields() with the whole tree. Return one difference for each field that has any."""
    found = collections.defaultdict(dict)
    for frame, line in enumerate(text.split('\n')[:-1], 1):
        if line.strip('\x1e'):
            for name, cell in zip(names, line.split('\x1e'), strict=True):
                if cell:
                    found[name][frame] = cell.split('\x1f')
    wrong = {}
    for name in names:
        for frame in shown[name].keys() | found[name].keys():
            expected, printed = shown[name].get(frame, []), found[name].get(frame, [])
            if expected != printed and any(map(len, expected + printed)):
                expected, printed = ([comparable(v, types[name]) for v in values] for values in (expected, printed))
                if expected != (printed or ['']):
                    wrong[name] = frame, expected, printed
    return wrong


@pytest.mark.parametrize('group', [*range(GROUPS), WHOLE_TREE])
def test_fields_have_the_values_of_json(all_captures, types, shown, group):
    names = [name for name in shown if name.startswith(WHOLE_TREE)]
    if group != WHOLE_TREE:
        names = sorted(shown.keys() - names)[group::GROUPS]
    text, log = print_fields(all_captures, names, '--log-level=info')
    assert 'only the referenced fields' in log or group == WHOLE_TREE or not kafkatest.builds_whole_tree_for_fields()
    assert differences(text, names, types, shown) == {}


@pytest.fixture(scope='module')
def samples(tmp_path_factory, types, computed):
    """These few captures have most of the fields in far fewer frames."""
    path = merged.write(tmp_path_factory.mktemp('samples') / 'samples.pcapng', *merged.VARIED)
    tree = read_whole_tree(path, types, computed)
    return Source(path, tree, sorted(tree))


def capture_of_each_frame():
    """Return a list that has, at each frame number of the joined captures, the file that the frame comes from."""
    counts = subprocess.check_output(['capinfos', '-Trc', *merged.paths()], text=True).splitlines()
    captures = [None]
    for path, line in zip(merged.paths(), counts, strict=True):
        captures += [path] * int(line.split()[-1])
    return captures


@pytest.fixture(scope='module')
def rarer(all_captures, types, computed, shown, samples):
    """Each field that the samples lack is assigned to one small capture that has it, which saves most frames."""
    origins = capture_of_each_frame()
    names = sorted(shown.keys() - samples.tree.keys())
    captures = {name: sorted({origins[frame] for frame in shown[name]}) for name in names}
    sources = {}
    for name in sorted(names, key=lambda name: len(captures[name])):
        smallest = min(captures[name], key=os.path.getsize)
        if smallest not in sources and not any(name in source.tree for source in sources.values()):
            sources[smallest] = Source(smallest, read_whole_tree(smallest, types, computed), [])

    # A few expert infos arise only where the captures are joined.
    sources[all_captures] = Source(all_captures, shown, [])
    for name in names:
        having = [path for path, source in sources.items() if name in source.tree]
        sources[min(having, key=os.path.getsize)].names.append(name)
    return [source for source in sources.values() if source.names]


def test_each_computed_field_alone(types, computed, shown, samples, rarer):
    assert len(shown.keys() & computed) > 150
    wrong = {}
    for capture, tree, names in [samples, *rarer]:
        for name in set(names).intersection(computed):
            text, _ = print_fields(capture, [name])
            wrong |= differences(text, [name], types, tree)
    assert wrong == {}


def count_in_statistic(capture, names, *options):
    """Return the number of values that io,stat finds for each field."""
    statistic = 'io,stat,0,' + ','.join(f'COUNT({name}){name}' for name in names)
    table = kafkatest.tshark('-r', capture, *options, '-z', statistic)
    row = re.findall(r'^\|.*<>.*$', table, re.M)[-1]
    counts = [int(cell) for cell in row.split('|')[2:] if cell.strip()]
    return dict(zip(names, counts, strict=True))


def count_in_tree(tree, names):
    return {name: sum(map(len, tree[name].values())) for name in names}


@pytest.mark.parametrize('output', ['-q', '-Okafka'])
def test_a_statistic_counts_the_values_of_json(samples, output):
    capture, tree, names = samples
    assert count_in_statistic(capture, names, output) == count_in_tree(tree, names)


def test_a_statistic_counts_the_values_of_the_rarer_fields(rarer):
    for capture, tree, names in rarer:
        assert count_in_statistic(capture, names, '-q') == count_in_tree(tree, names), capture


def test_a_filter_changes_no_label(samples):
    capture, _, names = samples
    # Wireshark 5.0 allows 1,000 levels in a filter, and each operator of a chain is one.
    terms = ['frame', *names]
    naming = ' || '.join(f'({" || ".join(terms[at : at + 100])})' for at in range(0, len(terms), 100))
    plain = kafkatest.tshark('-r', capture, '-Okafka').splitlines()
    assert kafkatest.tshark('-r', capture, '-Okafka', '-Y', naming).splitlines() == plain


def filter_for(name, kind, values):
    """A filter that matches if the field has these values. Times and fractions are rounded in the output."""
    if 'INT' in kind or kind in ('FT_BOOLEAN', 'FT_FRAMENUM', 'FT_GUID', 'FT_BYTES'):
        literals = set(values[:3]) - {'', str(-(2**31)), str(-(2**63))}  # which Wireshark 4.0 cannot parse
    else:
        literals = {json.dumps(v) for v in values[:3] if kind == 'FT_STRING' and v.isascii() and v.isprintable()}
    return ' && '.join([f'count({name}) == {len(values)}', *(f'{name} == {v}' for v in literals if len(v) < 100)])


@pytest.mark.parametrize('group', range(GROUPS))
def test_a_filter_finds_the_values_of_json(all_captures, types, shown, group):
    tests = collections.defaultdict(list)
    for name in sorted(shown)[group::GROUPS]:
        frame = max(shown[name])
        tests[frame].append(filter_for(name, types[name], shown[name][frame]))
    either = ' || '.join(f'(frame.number == {frame} && {" && ".join(all_of)})' for frame, all_of in tests.items())
    matched = set(map(int, kafkatest.tshark('-r', all_captures, '-Y', either, '-Tfields', '-eframe.number').split()))
    assert [tests[frame] for frame in tests.keys() - matched] == []
