"""--broker takes the end of an address, as the column Broker of `list` shows it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

from kafkatraffic import Traffic

BROKERS = {'a': ('10.0.0.13', 9092), 'b': ('10.0.0.13', 19092), 'c': ('10.0.13.113', 9092), 'd': ('10.0.0.130', 9093)}


@pytest.mark.parametrize(('end', 'clients'), [('.13', 'ab'), (':9092', 'ac'), ('.0.13:9092', 'a'), (':909', '')])
def test_only_whole_parts_at_the_end_match(kafkashark, tmp_path, end, clients):
    net = Traffic()
    for client, (host, port) in BROKERS.items():
        net.connect(client, broker=host, port=port).heartbeat()
    net.write(tmp_path / 'a.pcap')
    output, _ = kafkashark('list', tmp_path / 'a.pcap', '--json', '--broker', end)
    assert [json.loads(line)['client_id'] for line in output.splitlines()] == list(clients)
