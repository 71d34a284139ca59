"""Which finding explains which, and which findings are one entry.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pathlib
import re

import pytest

import replaying
from kafkatraffic import Traffic, batch
from scenarios import findings

NOT_LEADER_OR_FOLLOWER, TOPIC_AUTHORIZATION_FAILED, FENCED_INSTANCE_ID = 6, 29, 82
DIAGNOSIS = pathlib.Path(__file__).parents[2] / 'diagnosis'


def by_cause(build, folder):
    return {finding['cause']: finding for finding in findings(lambda net, _: build(net), True, folder)}


def page_of(net, folder):
    net.write(folder / 'traffic.pcap', 262144)
    return replaying.page(folder / 'traffic.pcap')


def test_the_table_of_analyzers_has_the_folder_of_each():
    rows = re.findall(r'^    X\((\w+), (\w+)\)', (DIAGNOSIS / 'causes' / 'analyzers.h').read_text(), re.M)
    files = [path for path in DIAGNOSIS.rglob('*.c') if f'kafka_{path.stem}_analyzer =' in path.read_text()]
    assert sorted(rows) == sorted((path.parent.name.upper(), path.stem) for path in files)


def test_the_graph_of_symptoms_and_the_judge_name_only_causes_and_error_codes():
    source = ''.join(path.read_text() for path in DIAGNOSIS.rglob('*.c'))
    causes = set(re.findall(r'\.name = "(\w+)"', source))
    forms = set(re.findall(r'(?:kafka_symptoms_of\(|\bkind = )"(\w+_violation)"', source))
    codes = set(re.findall(r'"([A-Z_]+)"', (DIAGNOSIS.parent / 'generated' / 'values.c').read_text()))
    graph = (DIAGNOSIS / 'core' / 'symptoms.c').read_text().partition('.h"')[2]
    names = set(' '.join(re.findall(r'"(.*?)"', graph)).split())
    assert names - causes - codes == forms
    assert set(re.findall(r'kafka_is_cause\([^,]+,\s+"(\w+)"', source)) <= causes


@pytest.mark.parametrize('is_fenced_first', [True, False])
def test_fencing_explains_only_the_rereading_after_it(tmp_path, is_fenced_first):
    def build(net):
        client = net.connect().join(1)
        for turn in range(8):
            if turn == (0 if is_fenced_first else 7):
                client.heartbeat(error=FENCED_INSTANCE_ID)
            client.fetch(7, HighWatermark=20, Records=batch(20))
            net.pause(1200)

    found = by_cause(build, tmp_path)
    assert found['stuck_offset'].get('symptom_of') == ('fenced' if is_fenced_first else None)
    assert (found['stuck_offset']['advice'] == found['fenced']['advice']) == is_fenced_first


@pytest.mark.parametrize('throttle_ms', [6000, 0])
def test_a_throttle_explains_its_zero_window(tmp_path, throttle_ms):
    def build(net):
        client = net.connect().produce(batch(), ThrottleTimeMs=throttle_ms)
        client.send(True, client.produce_bytes(batch()))
        for _ in range(6):
            client.control(False, window=0)
            net.pause(990)
        client.control(False)
        client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{}]}])

    assert ('no_progress' in by_cause(build, tmp_path)) == (throttle_ms == 0)


def test_an_earlier_mistake_does_not_take_the_harm_of_refused_connections(tmp_path):
    def build(net):
        for _ in range(3):
            client = net.connect()
            client.send(True, b'\x16\3\3\0\x64\1' + bytes(99))
            client.close(by_client=False)
        net.pause(4000)
        served = net.connect(late=True).produce(batch())
        net.pause(4000)
        served.produce(batch())
        for _ in range(15):
            net.refuse()
            net.pause(1000)

    found = by_cause(build, tmp_path)
    assert found['tls_on_plaintext']['end_time'] < found['connection_failed']['time']
    assert found['connection_failed']['harm_ms'] < 15000


def test_the_filter_of_an_entry_covers_all_its_clients(tmp_path):
    net = Traffic()
    for name in 'abc':
        net.connect(name).produce(batch(), error=TOPIC_AUTHORIZATION_FAILED)
    [display_filter] = re.findall(r'Filter: +(.*)', page_of(net, tmp_path))
    streams = net.run(tmp_path, '-Y', display_filter, '-Tfields', '-etcp.stream')
    assert streams.split() == ['0', '1', '2']


def test_two_swapped_ports_are_one_entry(tmp_path):
    brokers = (('10.0.0.2', 9092), ('10.0.0.2', 9093))
    net = Traffic()
    clients = [net.connect(port=port).metadata(brokers, leaders=(1, 2)) for _, port in brokers]
    for _ in range(5):
        for partition, client in enumerate(clients):
            client.produce(batch(), partition, NOT_LEADER_OR_FOLLOWER).metadata(brokers, leaders=(1, 2))
        net.pause(1000)
    assert len(re.findall(r'Filter:', page_of(net, tmp_path))) == 1
    assert [finding['cause'] for finding in replaying.findings(tmp_path / 'traffic.pcap')].count('wrong_broker') == 2
