"""In golden, * in --client and --topic stands for any text.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse

import pytest

from kafkashark.cli.selection import Selection
from kafkatraffic import Traffic
from pairs import batch, run


@pytest.mark.parametrize(
    ('pattern', 'name', 'is_match'),
    [
        ('shop*', 'shop', True),
        ('shop*', 'my-shop', False),
        ('[a]?*', '[a]?\n', True),
        ('[a]?*', 'ab', False),
        ('*1', 'shop-2', False),
        ('*a' * 30 + 'b', 'a' * 99, False),
    ],
)
def test_only_an_asterisk_is_special(pattern, name, is_match):
    arguments, names = argparse.Namespace(client=[pattern]), {'client': [name, '10.0.0.1']}
    assert Selection(arguments).matches(names) == is_match


@pytest.mark.parametrize('kind', [[], ['--stable'], ['--exact']], ids=str)
def test_each_kind_of_text_takes_patterns(tmp_path, kind):
    traffic = Traffic()
    for client in 'shop-1', 'shop-2', 'billing':
        traffic.connect(client).produce(batch('a')).heartbeat()
    traffic.write(path := tmp_path / 'clients.pcap')
    text = run(path, *kind, '--client', 'shop-*', '--topic', 'o*s')[0]
    assert 'shop-1' in text and 'shop-2' in text and 'billing' not in text
    assert "'x*' matches none" in run(path, *kind, '--client', 'shop-*', '--client', 'x*', status=2)[1]
