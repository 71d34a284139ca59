"""A failed check offers a command with --ignore if only values differ, and that command makes both runs pass.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import shlex

import pytest

import kafkarecords
from kafkashark.commands.golden import suggestions
from kafkatraffic import Traffic
from pairs import run


def capture(path, key=b'{"id":1}', values=(b'{"t":1,"n":1}', b'b'), header=(b'trace', b'1'), group='a', client='shop'):
    records = [kafkarecords.record(index, key, value, [header][index:]) for index, value in enumerate(values)]
    traffic = Traffic()
    connection = traffic.connect(client).produce(kafkarecords.batch(records))
    connection.ask('FindCoordinator', 1, Key=group).answer().ask('JoinGroup', 4, GroupId=group).answer()
    traffic.write(path)
    return path


@pytest.mark.parametrize('kind', [[], ['--stable']], ids=str)
@pytest.mark.parametrize(
    ('change', 'names'),
    [
        ({'key': b'{"id":"%s"}' % (b'x' * 120), 'header': (b'trace', b'2')}, ['header.trace', 'key.id']),
        ({'values': (b'{"t":2,"n":2}', b'b'), 'group': 'b', 'client': 'x'}, ['GroupId', 'client_id', 'value.n']),
        ({'values': [b'{"t":2,"n":2}']}, []),
        ({'header': (b'span', b'1')}, []),
    ],
)
def test_the_command_works(tmp_path, kind, change, names):
    first, stored = capture(tmp_path / '1.pcap'), tmp_path / 'stored text'
    run(first, *kind, '--ignore', 'value.t', '--update', stored)
    errors = run(capture(tmp_path / '2.pcap', **change), '--check', stored, status=1)[1]
    assert ('--ignore' in errors) == bool(names)
    if names:
        words = shlex.split(errors.partition('with: kafkashark golden ')[2])
        assert words[words.index('--ignore') + 1 :: 2] == ['value.t', *names]
        run(*words)
        run(first, '--check', stored)


@pytest.mark.parametrize(
    ('old', 'new', 'names'),
    [
        ('{"t":*,"a":{"b":1.0}}', '{"t":*,"a":{"b":1.00}}', {'value.a.b'}),
        ('{"a":[{"b":1},{"b":2}]}', '{"a":[{"b":true},{"b":"2"}]}', {'value.a.b'}),
        ('[1]', '[2]', {'value[*]'}),
        ('1', '2', {'value'}),
        ('{"a":"*"}', '{"a":"*"}', set()),
        ('{"a":1,"b":1}', '{"a":2}', None),
        ('{"a":1}', '{"a": 2}', None),
        ('{"":1}', '{"":2}', None),
        ('[1]', '[2,3]', None),
        ('{', '{}', None),
    ],
)
def test_paths(old, new, names):
    assert suggestions.differing_paths(old, new) == names


def names_in(*texts):
    return suggestions.differing_names(*(['app: Produce Request', *text] for text in texts))


def test_another_order_or_a_seek_is_not_a_varying_value():
    records = ['    Record: key: null, value: "a"', '    Record: key: null, value: "b"']
    assert names_in(records[:1], records[1:]) == {'value'}
    assert not names_in(records, records[::-1])
    assert not names_in(['    starts at: 0'], ['    starts at: 7'])


def test_a_path_in_a_decoded_value():
    texts = (['    value', '        sizes', f'            sizes["box"]: width: 1, depth: {depth}'] for depth in (2, 3))
    assert names_in(*texts) == {'value.sizes.box.depth'}


def test_the_command_repeats_no_name_and_no_secret(monkeypatch):
    words = ['--ignore', 'a', '-Y', 'kafka.sasl.password == "hunter2"', '--', '-2']
    monkeypatch.setattr('sys.argv', ['golden', *words])
    assert suggestions.sentence({'b'}, ['a']).endswith('golden --ignore a -Y ... --update --ignore b -- -2')
    assert not suggestions.sentence(set('abcdef')) and not suggestions.sentence({'value.\x1b'})
