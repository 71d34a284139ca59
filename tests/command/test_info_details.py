"""The Info column and `list` name a partial batch, and keep an IPv6 address apart from its port.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import kafkatest
from kafkatraffic import Traffic, batch

WHOLE = batch(3)
NEXT = batch(2, offset=3, size=50)


def responses(kafkashark, traffic, folder):
    """Return the summaries of `list`, and check that Info has them too."""
    info = traffic.run(folder, '-Ykafka')
    output, errors = kafkashark('list', '--json', folder / 'traffic.pcap')
    summaries = [json.loads(line)['response'] for line in output.splitlines()]
    assert errors == ''
    assert [summary for summary in summaries if summary not in info] == []
    return summaries


def test_a_partial_batch_is_named(kafkashark, tmp_path):
    traffic = Traffic()
    client = traffic.connect()
    kept = [1, 12, 16, 17, 60, len(NEXT) - 1]
    for length in *kept, 0, len(NEXT):
        client.fetch(0, Records=WHOLE + NEXT[:length])
    client.fetch(3, Records=NEXT[:70])
    assert responses(kafkashark, traffic, tmp_path) == [
        *['orders-0: 3 records from 0 and a partial batch'] * len(kept),
        'orders-0: 3 records from 0',
        'orders-0: 5 records from 0',
        'orders-0: no whole record in 70 bytes',
    ]


def test_a_partial_batch_gets_no_warning(tmp_path):
    traffic = Traffic()
    traffic.connect().fetch(0, HighWatermark=5, Records=WHOLE + NEXT[:70]).fetch(3, HighWatermark=5, Records=NEXT)
    assert traffic.run(tmp_path, '-Ykafka.records.partial').count('partial batch') == 1
    # Wireshark 5.0 has a warning of its own for the SYN, which lacks options.
    assert traffic.run(tmp_path, '-Y_ws.expert.severity >= warning && tcp.flags.syn == 0') == ''
    of_syn = '-r', tmp_path / 'syn.pcap', '-Ytcp.flags.syn == 1', '-Tfields', '-e_ws.expert.message'
    traffic.write(tmp_path / 'syn.pcap')
    assert kafkatest.tshark(*of_syn) == kafkatest.tshark(*of_syn, environment=kafkatest.BUILTIN)


def test_partial_batches_of_unnamed_partitions_are_counted(kafkashark, tmp_path):
    traffic = Traffic()
    client = traffic.connect()
    for cut in [], [5], [4, 5]:
        partitions = [{'PartitionIndex': i, 'Records': WHOLE + (NEXT[:70] if i in cut else b'')} for i in range(6)]
        client.ask('Fetch', 11).answer(Responses=[{'Topic': 'orders', 'Partitions': partitions}])
    ends = [summary.rpartition(' records')[2] for summary in responses(kafkashark, traffic, tmp_path)]
    assert ends == ['', ' and 1 partial batch', ' and 2 partial batches']


@pytest.mark.parametrize('snaplen', [150, 200, 230])
def test_a_batch_that_only_the_capture_cuts_is_not_partial(tmp_path, snaplen):
    traffic = Traffic()
    traffic.connect().fetch(0, Records=WHOLE + NEXT)
    info = traffic.run(tmp_path, '-Ykafka', snaplen=snaplen)
    assert 'Response' in info
    assert 'partial batch' not in info


def test_only_an_ipv6_address_gets_brackets(kafkashark, tmp_path):
    traffic = Traffic()
    client = traffic.connect().metadata(brokers=[('fd00:2::5', 9094), ('kafka-2.test', 9094)])
    client.ask('FindCoordinator', 2, Key='billing').answer(NodeId=1, Host='fd00:2::5', Port=9094)
    client.ask('Produce', 10, Acks=1).answer(
        Responses=[{'Name': 'orders', 'PartitionResponses': [{'ErrorCode': 6, 'CurrentLeader': {'LeaderId': 1}}]}],
        NodeEndpoints=[{'NodeId': 1, 'Host': 'fd00:2::5', 'Port': 9094}],
    )
    lines = [line for line in traffic.run(tmp_path, '-Ykafka').splitlines() if 'Response' in line]
    assert ['[fd00:2::5]:9094' in line for line in lines] == [True] * 3
    assert ' kafka-2.test:9094' in lines[0]
    assert '[fd00:2::5]:9094, kafka-2.test:9094' in kafkashark('list', tmp_path / 'traffic.pcap')[0]
