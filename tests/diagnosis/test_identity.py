"""Which endpoints are one broker, and which brokers are one cluster.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import replaying
from kafkatraffic import Traffic, batch

NAMES = [('one.test', 9092), ('two.test', 9092), ('three.test', 9092)]


def findings(net, folder):
    net.write(folder / 'traffic.pcap')
    return replaying.findings(folder / 'traffic.pcap')


@pytest.mark.parametrize(('cluster', 'expected'), [('east', []), ('west', ['hot_partition'] * 2)])
def test_a_cluster_id_in_mid_capture_splits_no_topic(tmp_path, cluster, expected):
    """Each of two brokers receives the records of one partition."""
    net = Traffic()
    clients = [net.connect(broker=f'10.0.0.{2 + i}') for i in range(2)]
    records = batch(50, size=150)
    for turn in range(12):
        for partition, client in enumerate(clients):
            client.produce(records, partition)
            if turn == 5:
                client.metadata([(f'10.0.0.{2 + partition}', 9092)], (1, 1), ('east', cluster)[partition])
        net.pause(200)
    assert [found['cause'] for found in findings(net, tmp_path)] == expected


def test_a_dns_answer_names_the_broker_that_is_unreachable(tmp_path):
    net = Traffic()
    net.connect().metadata(NAMES)
    net.resolve('two.test', '10.0.0.7')
    net.refuse('10.0.0.7')
    net.refuse('10.0.0.7')
    first = findings(net, tmp_path)[0]
    assert (first['cause'], first['broker']) == ('advertised_unreachable', 'two.test:9092')


def test_an_address_that_no_advertised_name_has_is_not_blamed_on_them(tmp_path):
    net = Traffic()
    net.connect().metadata(NAMES).produce(batch())
    for name, _ in NAMES:
        net.resolve(name, '10.0.0.2')
    net.refuse('10.0.0.7')
    assert [found for found in findings(net, tmp_path) if found['severity'] != 'note'] == []


def test_node_ids_tell_the_brokers_behind_one_address_apart(tmp_path):
    net = Traffic()
    net.connect().metadata(NAMES)
    for node in 1, 2, 3:
        client = net.connect().ask('ApiVersions', 5, NodeId=node, ClientSoftwareName='app', ClientSoftwareVersion='1')
        client.answer().ask('Metadata', 4)
        net.pause(2000 if node == 3 else 0)
        client.answer()
    assert [(found['cause'], found['broker']) for found in findings(net, tmp_path)] == [('slow', 'three.test:9092')]


def test_sni_tells_the_brokers_behind_one_address_apart(tmp_path):
    net = Traffic()
    net.connect().metadata(NAMES)
    for name, _ in NAMES:
        client = net.connect().client_hello(name)
        client.send(False, b'\x16\3\3\0\4\2\0\0\0')
        if name == 'three.test':
            client.send(True, b'\x15\3\3\0\2\2\x30')  # unknown_ca
    first = findings(net, tmp_path)[0]
    assert (first['cause'], first['broker']) == ('untrusted_certificate', 'three.test:9092')
