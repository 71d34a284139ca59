"""`records --group` divides the fetches of a client ID among its groups wherever `clients` does.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

from kafkatraffic import Traffic, batch

WARNING = 'also used in other groups'


def read(client, value_size):
    client.fetch(0, HighWatermark=2, Records=batch(2, size=value_size))


def records(kafkashark, net, folder, *groups):
    """Return the values of the selected records, and standard error."""
    net.write(folder / 'groups.pcap')
    output, errors = kafkashark('records', folder / 'groups.pcap', *(f'--group={group}' for group in groups))
    return [json.loads(line)['value'] for line in output.splitlines()], errors


@pytest.mark.parametrize(
    ('groups', 'expected'),
    [(['audit'], ['v', 'v']), (['billing'], ['vv', 'vv']), (['audit', 'billing'], ['v', 'v', 'vv', 'vv'])],
)
def test_a_group_has_only_its_own_records(kafkashark, tmp_path, groups, expected):
    net = Traffic()
    read(net.resume('audit'), 1)
    read(net.resume('billing'), 2)
    values, errors = records(kafkashark, net, tmp_path, *groups)
    assert values == expected
    assert WARNING not in errors


def test_groups_that_start_together_keep_all_records(kafkashark, tmp_path):
    net = Traffic()
    audit, billing = net.resume('audit'), net.resume('billing')
    read(audit, 1)
    read(billing, 2)
    values, errors = records(kafkashark, net, tmp_path, 'audit')
    assert values == ['v', 'v', 'vv', 'vv']
    assert WARNING in errors


def test_a_fetch_of_an_unknown_group_keeps_all_records(kafkashark, tmp_path):
    net = Traffic()
    read(net.connect(late=True), 3)
    read(net.resume('audit'), 1)
    read(net.resume('billing'), 2)
    values, errors = records(kafkashark, net, tmp_path, 'billing')
    assert values == ['vvv', 'vvv', 'v', 'v', 'vv', 'vv']
    assert WARNING in errors
