"""kafkashark clients --versions. Kafka 4.0 has removed Produce v0 to v2 and Fetch v0 to v3 (KIP-896).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

from kafkatraffic import Traffic, batch


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    traffic = Traffic()

    def connect(client_id, version):
        client = traffic.connect(client_id)
        return client.ask('ApiVersions', 3, ClientSoftwareName='librdkafka', ClientSoftwareVersion=version).answer()

    connect('both', '2.10.0').produce(batch()).fetch(0)  # two rows
    connect('both', '2.9.0')  # another process, which uses no topic
    for number in range(4):
        connect(f'admin-{number}', '2.10.0')
    traffic.connect('old').ask('Fetch', 3).answer().ask('Produce', 2, Acks=1).answer()
    traffic.connect('silent').metadata()
    path = tmp_path_factory.mktemp('versions') / 'traffic.pcap'
    traffic.write(path)
    return path


def libraries(kafkashark, *arguments):
    return list(map(json.loads, kafkashark('clients', '--versions', '--json', *arguments)[0].splitlines()))


def test_clients_are_counted_and_not_rows(kafkashark, capture):
    older, newer, untold = libraries(kafkashark, capture)
    assert (older['library'], older['version'], older['client_ids']) == ('librdkafka', '2.9.0', ['both'])
    assert (newer['version'], newer['clients'], newer['removed_versions']) == ('2.10.0', 5, [])
    assert (untold['library'], untold['version'], untold['clients']) == (None, None, 2)
    assert (untold['removed_versions'], untold['rejected_client_ids']) == (['Fetch v3', 'Produce v2'], ['old'])
    assert older.keys() == untold.keys()


def test_selectors_choose_the_clients(kafkashark, capture):
    assert [one['client_ids'] for one in libraries(kafkashark, capture, '--topic', 'orders')] == [['both'], ['both']]
    errors = kafkashark('clients', '--versions', capture, '--topic', 'orders', '--client', 'admin-0', status=1)[1]
    assert 'no row matches' in errors


def test_table_explains_its_counts(kafkashark, capture):
    text = ' '.join(kafkashark('clients', '--versions', capture)[0].split())
    assert 'librdkafka 2.10.0 5 admin-0, admin-1, admin-2 and 2 more' in text
    assert 'rejects Fetch v3, Produce v2, sent by 1 client (old)' in text
    assert '7 clients in all' in text
    assert 'no library for 2 clients' in text
    assert 'several rows: 1 client' in text
