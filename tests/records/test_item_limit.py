"""At Wireshark's limit of tree items, records are cut and partitions are not.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
import zlib

import pytest

import kafkarecords
import kafkatest

PARTITIONS, RECORDS = 200, 20  # the partitions alone take about half of LIMIT
LIMIT = '-ogui.max_tree_items:6000'
PLAIN = [kafkarecords.record(i, None, b'v') for i in range(RECORDS)]
FORMATS = {
    'batch': kafkarecords.batch(PLAIN),
    'gzip': kafkarecords.batch(PLAIN, kafkarecords.GZIP, payload=kafkarecords.gzipped(b''.join(PLAIN))),
    'messages': b''.join(kafkarecords.message(i, None, b'v', magic=1) for i in range(RECORDS)),
}


def write_fetches(path, *fields):
    """A Fetch v4 for each records field: all partitions have it and a lag of 7, and one more has error 6."""
    capture = kafkatest.Capture()
    for field in fields:
        end = RECORDS + 7
        partitions = [struct.pack('>ihqqii', i, 0, end, end, 0, len(field)) + field for i in range(PARTITIONS)]
        partitions.append(struct.pack('>ihqqii', PARTITIONS, 6, -1, -1, 0, 0))
        head = struct.pack('>iiih1si', 1, 0, 1, 1, b't', len(partitions))
        connection = capture.connection()
        connection.request(kafkarecords.fetch_request())
        connection.stream(False, kafkatest.framed(head + b''.join(partitions)))
    capture.write(path)
    return str(path)


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    return write_fetches(tmp_path_factory.mktemp('limit') / 'fetches.pcap', *FORMATS.values())


def test_every_partition_is_shown_and_the_cut_is_reported_once(capture):
    output, warnings = kafkatest.tshark('-r', capture, LIMIT, '-Ykafka.error', '-Tek', stderr=True)
    responses = [json.loads(line)['layers']['kafka'] for line in output.splitlines()[1::2]]
    assert len(responses) == len(FORMATS)
    for response in responses:
        assert response['kafka_kafka_partition_id'] == [str(i) for i in range(PARTITIONS + 1)]
        assert response['kafka_kafka_error'] == ['0'] * PARTITIONS + ['6']
        assert response['kafka_kafka_lag'] == ['7'] * PARTITIONS
        assert 'are not shown, but filters find them' in str(response)
    assert 'the remaining records are not shown' in output
    assert 'Dissector bug' not in output + warnings
    assert warnings.count('some records are not printed') == 1 and '-o gui.max_tree_items:60000' in warnings


def test_filter_builds_only_the_items_it_needs(capture):
    condition = f'count(kafka.record.value) == {PARTITIONS * RECORDS}'
    output, warnings = kafkatest.tshark('-r', capture, '-ogui.max_tree_items:9000', '-Y', condition, stderr=True)
    assert len(output.splitlines()) == len(FORMATS)
    assert 'max_tree_items' not in warnings


def test_decompression_limit_is_reported_once(capture):
    _, warnings = kafkatest.tshark('-r', capture, '-okafka.decompress_limit:0', '-Ykafka.record.value', stderr=True)
    assert warnings.count('Raise kafka.decompress_limit') == 1


def test_every_partition_of_kafka_07_is_shown(tmp_path):
    messages = struct.pack('>ibI1s', 6, 0, zlib.crc32(b'v'), b'v') * RECORDS
    parts = [struct.pack('>h1sii', 1, b't', i, len(messages)) + messages for i in range(PARTITIONS)]
    capture, path = kafkatest.Capture(), str(tmp_path / 'multiproduce.pcap')
    capture.connection().request(struct.pack('>hh', 3, PARTITIONS) + b''.join(parts))
    capture.write(path)
    request = json.loads(kafkatest.tshark('-r', path, LIMIT, '-Ykafka', '-Tek').splitlines()[1])['layers']['kafka']
    assert request['kafka_kafka_partition_id'] == [str(i) for i in range(PARTITIONS)]
    assert 'of later records are not shown' in str(request)
