"""Filters, escaping and time parts of kafka,exchanges; large sums and clients in kafka,tree; Kafka 0.7; snapshots.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import csv
import io
import re
import struct

import pytest

import kafkatest
from exported import exported
from kafkatraffic import Traffic, batch
from printed import counts_in, times_in


def exchanges(net, folder, *options, selection=''):
    return list(
        csv.DictReader(io.StringIO(net.run(folder, *options, '-qzkafka,exchanges' + selection)), delimiter='\t')
    )


def test_a_filter_selects_the_whole_exchange(tmp_path):
    net = Traffic()
    net.connect().produce(batch(2)).produce(batch(3), error=6).metadata()
    for selection in ',kafka.error == 6', ',kafka.record_batch.records_count == 3':
        rows = exchanges(net, tmp_path, selection=selection)
        assert [(row['records'], row['errors'], row['unpaired']) for row in rows] == [
            ('3', 'NOT_LEADER_OR_FOLLOWER', '')
        ]


def test_names_are_no_quotes_formulas_or_terminal_controls(tmp_path):
    names = {
        '"a': r'\x22a',
        '=1+1': r'\x3d1+1',
        '+a': r'\x2ba',
        '-a-b': r'\x2da-b',
        ' @a': r' \x40a',
        'a\x9bb': r'a\xc2\x9bb',
        'é': 'é',
    }
    net = Traffic()
    for name in names:
        net.connect(name).produce(batch(), error=10)
    assert [row['client_id'] for row in exchanges(net, tmp_path)] == list(names.values())
    assert '\x9b' not in net.run(tmp_path, '-qzkafka,diagnosis', '-zkafka,findings', '-zkafka,tree')


def test_a_client_id_that_is_sent_once_is_remembered(tmp_path):
    net = Traffic()
    client = net.connect('billing').metadata()
    client.client_id = None
    client.metadata()
    assert net.run(tmp_path, '-Tfields', '-ekafka.exchange.client_id').split() == ['billing'] * 4


def test_time_parts(tmp_path):
    net = Traffic()  # each frame takes a millisecond more
    client = net.connect().ask('Fetch', 11)
    request = client.request_bytes('Metadata', 4)
    client.send(True, request[:18])
    net.pause(9)
    client.send(True, request[18:])
    net.pause(19)
    response = client.answer().response_bytes()
    net.pause(29)
    client.send(False, response[:10])
    net.pause(599)
    client.send(False, response[10:])
    parts = 'send', 'queue', 'broker', 'receive'
    for options in [], ['-2'], ['-okafka.headers_only:TRUE']:
        row = exchanges(net, tmp_path, *options)[1]
        assert [float(row[part + '_ms']) for part in (*parts, 'response')] == [10, 20, 30, 600, 650]
    text = net.run(
        tmp_path,
        '-2',
        '-Ykafka.expert.slow',
        '-Tfields',
        *('-ekafka.time.' + part for part in parts),
        '-ekafka.expert_message',
    )
    *times, message = text.strip().split('\t')
    assert (list(map(float, times)), message) == ([0.01, 0.02, 0.03, 0.6], 'Slow response: 0.600 s receiving it')


def test_the_time_of_a_slow_response_leaves_out_the_queue(tmp_path):
    net = Traffic()  # each frame takes a millisecond more
    client = net.connect().ask('Fetch', 11, MaxWaitMs=500).ask('Metadata', 4)
    net.pause(399)
    client.answer()
    net.pause(1999)
    client.answer()
    text = net.run(tmp_path, '-2', '-Ykafka.expert.slow', '-Tfields', '-ekafka.time.queue', '-ekafka.expert_message')
    queue, message = text.strip().split('\t')
    assert (float(queue), message) == (0.4, 'Slow response: 2.000 s at the broker')


def test_the_lag_of_a_topic_includes_partitions_that_an_incremental_fetch_omits(tmp_path):
    net = Traffic()
    client = net.connect()
    for epoch, partition in (0, 0), (1, 1), (0, 1):
        client.fetch(0, request={'SessionEpoch': epoch}, PartitionIndex=partition, HighWatermark=11, Records=batch())
    assert [row['topic_lag'] for row in exchanges(net, tmp_path, '-2')] == ['10', '20', '10']


def test_byte_sums_do_not_wrap(tmp_path):
    """Only the first and last bytes of 70 requests with 64 MiB of records each are captured."""
    net, size = Traffic(), 64 << 20
    client = net.connect()
    for _ in range(70):
        records = bytearray(batch())
        struct.pack_into('>i', records, 8, size - 12)
        header = client.produce_bytes(b'')[4:-4] + struct.pack('>i', size)
        client.send(True, struct.pack('>i', len(header) + size) + header + records)
        client.next[True] = (client.next[True] + size - len(records) - 1) % 2**32
        client.send(True, b'\0')
        client.answer()
    text = net.run(tmp_path, '-okafka.headers_only:TRUE', '-qzkafka,tree')
    counts = counts_in(text)
    assert counts['Topics', 'MiB produced', 'orders', 'orders-0'] == 70 * 64
    assert counts['Topics', 'Bytes produced', 'orders', 'orders-0'] == 2**31 - 1
    assert 'see the rows in MiB' in text


def test_producers_and_consumers_of_a_topic(tmp_path):
    net = Traffic()
    net.connect('writer').produce(batch(3))
    net.connect('idle').fetch(3)
    net.connect('broker-2').fetch(0, request={'ReplicaId': 2}, Records=batch(3))
    text = net.run(tmp_path, '-qzkafka,tree')
    for kind, client, records in ('Producers', 'writer', 3), ('Consumers', 'idle', 0), ('Followers', 'broker-2', 3):
        assert re.search(rf' {kind} .*\n +orders .*\n +{client} +{records} .*\n +{client} at 10\.0\.0\.1 ', text)


def test_topics_and_addresses_of_clients_have_counts(tmp_path):
    net = Traffic()
    client = net.connect('writer').produce(batch(3)).produce(batch(2), partition=1)
    client.ask('Produce', 7, TopicData=[{'Name': 'refunds', 'PartitionData': [{'Records': batch(4)}]}])
    net.CLIENT = bytes([10, 0, 0, 9])
    net.connect('writer').produce(batch(1))
    net.connect('reader').fetch(0, Records=batch(3))
    text = net.run(tmp_path, '-qzkafka,tree')
    counts = counts_in(text)
    assert counts['Topics',] == 2
    assert {path[2:]: count for path, count in counts.items() if ' at ' in path[-1]} == {
        ('orders', 'writer', 'writer at 10.0.0.1'): 3 + 2,
        ('orders', 'writer', 'writer at 10.0.0.9'): 1,
        ('refunds', 'writer', 'writer at 10.0.0.1'): 4,
        ('orders', 'reader', 'reader at 10.0.0.9'): 3,
    }
    measures = re.findall(r'(?m)^ (?:Records|Bytes|Producers|Consumers) .*', text)
    assert len(measures) == 6
    assert [row for row in measures if '%' in row] == []  # they are no share of the two topics


def test_kafka_07_is_counted(tmp_path):
    net = Traffic()
    client = net.connect()
    fetch = struct.pack('>hh6siqi', 1, 6, b'orders', 0, 0, 1000)
    client.request(fetch)
    client.response(bytes(2) + (bytes.fromhex('00000009 00 ff2b63a3') + b'hi07') * 2)
    client.request(fetch)
    text = net.run(tmp_path, '-qzkafka,tree', '-zkafka,srt')
    counts, times = counts_in(text), times_in(text)
    assert counts['Requests', 'LegacyFetch'] == 2
    assert counts['Topics', 'Records fetched', 'orders', 'orders-0'] == 2
    assert times['Kafka 0.7', 'LegacyFetch'][:2] == (1, 1000)
    assert times['No response to 0.7', 'LegacyFetch'][0] == 1


def test_values_of_a_snapshot_are_exported():
    name = 'java44-quorum-join-snapshot'
    path, options = kafkatest.captures()[name], kafkatest.options(name)
    rows = kafkatest.fields(path, ['kafka.record.value', 'kafka.control_record_key.type'], *options)
    assert len(exported(path, '-2', *options)) == sum(len(values) - len(control) for values, control in rows)


def test_info_names_mechanisms_and_endpoints(tmp_path):
    net = Traffic()
    net.connect().ask('SaslHandshake', 1, Mechanism='PLAIN').answer(Mechanisms=['PLAIN']).metadata(
        [('a.test', 9092)] * 2
    )
    text = net.run(tmp_path)
    assert 'SaslHandshake v1 Response offers PLAIN\n' in text
    assert 'a.test:9092, a.test:9092\n' in text


@pytest.mark.parametrize(('messages', 'warnings'), [(4000, 0), (4001, 1), (4100, 1)])
def test_a_frame_with_more_messages_than_a_tap_takes_has_a_warning(tmp_path, messages, warnings):
    net = Traffic()
    client = net.connect('a')
    client.send(True, b''.join(client.request_bytes('ApiVersions', 0) for _ in range(messages)))
    net.write(tmp_path / 'many.pcap')
    table, log = kafkatest.tshark('-r', tmp_path / 'many.pcap', '-qzkafka,exchanges', stderr=True)
    assert table.count('ApiVersions') == 4000
    assert log.count('Frame 4 completes more than 4000 messages') == warnings
