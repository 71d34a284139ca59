"""A client of "localhost" picks 127.0.0.1 or ::1 for each connection, and is one client in every command.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

from hosts import Hosts
from kafkatraffic import batch


def member_that_reads_at(folder, address, client_id='app'):
    """The member joins from 127.0.0.1. It fetches offset 0 from `address`, and offset 1 from 127.0.0.1."""
    net = Hosts(folder / 'traffic.pcap')
    net.dial('127.0.0.1', '127.0.0.1', client_id=client_id).join(1).heartbeat()
    for offset, host in enumerate([address, '127.0.0.1']):
        consumer = net.dial(host, host, client_id=client_id)
        consumer.fetch(offset, HighWatermark=offset + 1, Records=batch(offset=offset))
    return net.save()


def parse(output):
    return [json.loads(line) for line in output.splitlines()]


@pytest.mark.parametrize('client_id', ['app', 'caf\u00e9'])
@pytest.mark.parametrize(('address', 'offsets'), [('::1', [0, 1]), ('2001:db8::1', [1])])
def test_the_records_of_a_group(kafkashark, tmp_path, client_id, address, offsets):
    output, _ = kafkashark('records', member_that_reads_at(tmp_path, address, client_id), '--group=billing')
    assert [record['offset'] for record in parse(output)] == offsets


@pytest.mark.parametrize(('client_id', 'name'), [('app', 'app'), ('app', '::1'), ('caf\u00e9', '127.0.0.1')])
def test_one_story_has_the_requests_from_both_addresses(kafkashark, tmp_path, client_id, name):
    output, _ = kafkashark('story', member_that_reads_at(tmp_path, '::1', client_id), name, '--json')
    (story,) = [line for line in parse(output) if line['type'] == 'client']
    assert (story['client'], story['groups'], story['requests']) == ('127.0.0.1', ['billing'], 5)
    assert [row['records'] for row in story['rows'] if row['api'] == 'Fetch'] == [2]


@pytest.mark.parametrize(
    ('address', 'client_id', 'requests'),
    [
        ('::1', 'app', {'127.0.0.1': 5}),
        ('::1', None, {'127.0.0.1': 4, '::1': 1}),
        ('2001:db8::1', 'app', {'127.0.0.1': 4, '2001:db8::1': 1}),
    ],
)
def test_story_joins_only_loopback_addresses_with_a_client_id(kafkashark, tmp_path, address, client_id, requests):
    output, _ = kafkashark('story', member_that_reads_at(tmp_path, address, client_id), '--json')
    assert {line['client']: line['requests'] for line in parse(output)} == requests
