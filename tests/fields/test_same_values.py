"""Each field that occurs in the captures has the same values in -T json, in -T fields and in a filter.

-T json has a visible tree. The other two have only the fields that they refer to.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import json
import re
import subprocess

import pytest

import kafkatest

GROUPS = 4  # neighbors in a message are asked for in different runs
WHOLE_TREE = 'kafka.expert_message'  # has a run of its own, because it keeps the tree visible
MEMBER = re.compile(r'^ *"(kafka\.[^"]+|frame\.number)": (?:"(.*)",?|(\{))$', re.M)
ESCAPES = str.maketrans({'\b': r'\b', '\f': r'\f', '\n': r'\n', '\r': r'\r', '\t': r'\t', '\v': r'\v', '\a': r'\a'})


@pytest.fixture(scope='module')
def types():
    rows = (line.split('\t') for line in kafkatest.tshark('-G', 'fields').splitlines())
    return {row[2]: row[3] for row in rows if row[0] == 'F'}


@pytest.fixture(scope='module')
def shown(all_captures, types):
    """Field -> frame -> its values in -T json."""
    found = collections.defaultdict(lambda: collections.defaultdict(list))
    command = [kafkatest.TSHARK, '-r', all_captures, '-Tjson', '-Jframe kafka kafka_expert']
    with subprocess.Popen(command, stdout=subprocess.PIPE, env=kafkatest.ENVIRONMENT) as tshark:
        while block := tshark.stdout.read(1 << 20) + tshark.stdout.readline():
            for name, text, is_subtree in MEMBER.findall(block.decode(errors='replace')):
                if name == 'frame.number':
                    frame = int(text)
                elif not is_subtree or types.get(name) == 'FT_NONE':
                    found[name][frame].append(json.loads(f'"{text}"') if '\\' in text else text)
    assert tshark.returncode == 0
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


@pytest.mark.parametrize('group', [*range(GROUPS), WHOLE_TREE])
def test_fields_have_the_values_of_json(all_captures, types, shown, group):
    names = [WHOLE_TREE] if group == WHOLE_TREE else sorted(shown.keys() - {WHOLE_TREE})[group::GROUPS]
    options = '-Tfields', '-Eaggregator=\x1f', '-Eseparator=\x1e', '-Equote=n', *('-e' + name for name in names)
    found = collections.defaultdict(dict)
    text, log = kafkatest.tshark('-r', all_captures, '--log-level=info', *options, stderr=True)
    assert 'only the referenced fields' in log or group == WHOLE_TREE or not kafkatest.builds_whole_tree_for_fields()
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
    assert wrong == {}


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
