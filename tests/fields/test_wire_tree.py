"""The wire tree, `-z kafka,wire`, the lengths of strings, and the names of tagged fields.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import re
import struct

import pytest

import kafkatest
from kafkatraffic import Traffic, batch

WIRE_TREE = '-okafka.wire_tree:TRUE'
STRING_LENGTHS = '-okafka.show_string_bytes_lengths:TRUE'
COMPACT = '-okafka.compact_tree:TRUE'
# Fetch v12 without topics, from the client "app". It has the tagged field ClusterId (0), and an unknown one (9).
FETCH = kafkatest.framed(
    struct.pack('>hhih3sB', 1, 12, 7, 3, b'app', 0)
    + struct.pack('>iiiibii', -1, 500, 1, 1000, 0, 0, -1)
    + b'\x01\x01\x03r1'
    + b'\x02'
    + b'\x00\x05\x05east'
    + b'\x09\x02\xca\xfe'
)


def write(folder, *messages, snaplen=262144):
    """Each message is its direction and its bytes."""
    traffic = Traffic()
    client = traffic.connect()
    for from_client, message in messages:
        client.send(from_client, message)
    traffic.write(folder / 'capture.pcap', snaplen)
    return folder / 'capture.pcap'


def tree(capture, *options):
    text = kafkatest.tshark('-r', capture, '-Ykafka', '-Okafka', *options)
    return [line.strip() for line in text[text.index('\nKafka') :].splitlines()]


def wire_lines(capture, *options, arguments=''):
    return list(map(json.loads, kafkatest.tshark('-r', capture, '-qzkafka,wire' + arguments, *options).splitlines()))


@pytest.fixture
def fetch(tmp_path):
    return write(tmp_path, (True, FETCH))


def test_tagged_fields_have_names(fetch):
    lines = tree(fetch)
    for line in 'tagged_fields: 2 (ClusterId, unknown tag 9)', 'Tag 0, ClusterId: east', 'Tag 9, unknown: 2 bytes':
        assert line in lines


def test_compact_tree_shows_a_known_tagged_field_like_any_other(fetch):
    lines = tree(fetch, COMPACT)
    assert 'ClusterId: east' in lines and 'Tag 9, unknown: 2 bytes' in lines
    assert not any(line.startswith('Tag 0') for line in lines)


@pytest.mark.parametrize('options', [(), (COMPACT,)])
def test_preference_shows_the_lengths_of_strings(fetch, options):
    lines = tree(fetch, STRING_LENGTHS, *options)
    assert lines[lines.index('client_id: app') + 1] == 'length: 3'
    assert lines[lines.index('RackId: r1') + 1] == 'length: 3 (compact, n+1)'
    assert 'length: 3 (compact, n+1)' not in tree(fetch, *options)


@pytest.mark.parametrize('options', [(), (COMPACT,)])
def test_wire_tree_has_types_offsets_and_sizes(fetch, options):
    expected = [
        'size int32 = 56 [0x0000, 4B]',
        'request_api_key int16 = 1 (Fetch) [0x0004, 2B]',
        'client_id nullable_string = "app" (int16 len=3) [0x000c, 5B]',
        'length int16 = 3 [0x000c, 2B]',
        'FetchRequest struct [0x0012, 42B]',
        'MaxWaitMs int32 = 500 ms [0x0016, 4B]',
        'Topics []FetchTopic = 0 elements [0x002b, 1B]',
        'RackId string = "r1" (compact, len+1=3) [0x002d, 3B]',
        'length uvarint = 3 (compact, n+1) [0x002d, 1B]',
        'tagged_fields uvarint = 2 (ClusterId, unknown tag 9) [0x0030, 12B]',
        'tag uvarint = 9 [0x0038, 1B]',
    ]
    assert [line for line in tree(fetch, WIRE_TREE, *options) if line in expected] == expected


@pytest.mark.parametrize(
    'name',
    ['demo', 'java44-consume-classic', 'java44-quorum-admin-envelope', 'old-1.1.1-mixed-formats', 'kafka07-made'],
)
def test_every_byte_has_a_row_with_a_type(name):
    lines = wire_lines(kafkatest.captures()[name], *kafkatest.options(name))
    assert lines
    for line in lines:
        rows = [row for row in line['rows'] if 'offset' in row and not row.get('decompressed')]
        covered = set()
        for row in rows:
            assert row['offset'] + row['size'] <= line['size']
            if re.fullmatch(r'u?int\d+|u?varint|varlong|bool|float64|uuid|\w*(string|bytes)', row.get('type', '')):
                covered.update(range(row['offset'], row['offset'] + row['size']))
            if fixed := re.fullmatch(r'u?int(\d+)', row.get('type', '')):
                assert row['size'] * 8 == int(fixed[1]), row
        assert len(covered) == line['size'] == len(line['bytes'][0]['hex']) // 2, line['frame']


def test_offsets_in_decompressed_records_are_in_round_brackets():
    lines = tree(
        kafkatest.captures()['java44-produce-codecs'], WIRE_TREE, '-Ykafka.record_batch.attributes.compression == 1'
    )
    assert re.match(r'Record\[0\] Record = struct \(0x0000, \d+B\)', next(x for x in lines if x.startswith('Record[')))


def test_offsets_count_the_records_that_were_skipped(tmp_path):
    traffic = Traffic()
    client = traffic.connect()
    records = batch(size=20000)
    partitions = [{'Index': index, 'Records': records} for index in (0, 1)]
    request = client.request_bytes('Produce', 7, Acks=1, TopicData=[{'Name': 't', 'PartitionData': partitions}])
    capture = write(tmp_path, *((True, request[start : start + 1400]) for start in range(0, len(request), 1400)))
    [line] = wire_lines(capture, '-okafka.headers_only:TRUE')
    second = [row for row in line['rows'] if row.get('name') == 'Index'][1]
    assert (line['size'], second['offset']) == (len(request), len(request) - len(records) - 8)
    assert len(line['bytes']) > 1
    for run in line['bytes']:
        assert request[run['offset'] :].startswith(bytes.fromhex(run['hex']))


def test_a_fault_is_a_row_at_its_byte(tmp_path):
    [line] = wire_lines(write(tmp_path, (True, FETCH.replace(b'\x03r1', b'\x7fr1'))))
    fault = next(row for row in line['rows'] if row.get('malformed'))
    assert (fault['severity'], fault['offset']) == ('error', 0x2D) and fault['label'].startswith('RackId: length 126')


def test_a_cut_message_has_the_rows_that_were_captured(tmp_path):
    [line] = wire_lines(write(tmp_path, (True, FETCH), snaplen=54 + 0x1C))
    body = next(row for row in line['rows'] if row.get('name') == 'FetchRequest')
    assert (line['size'], body['offset'], body['size'], line['rows'][-2]['name']) == (60, 0x12, 8, 'MaxWaitMs')


def test_text_from_the_wire_is_escaped(tmp_path):
    [line] = wire_lines(write(tmp_path, (True, FETCH.replace(b'east', b'\x1b"\n\0'))))
    value = next(row['value'] for row in line['rows'] if row.get('name') == 'ClusterId')
    assert value.startswith(r'"\u001b\"\n\u0000" (compact')


def test_frames_and_filter_select(tmp_path):
    capture = write(tmp_path, (True, FETCH), (True, FETCH), (True, FETCH))
    first, second, third = (line['frame'] for line in wire_lines(capture))
    lines = wire_lines(capture, arguments=f',frames={first}-{second},frame.number in {{{second},{third}}}')
    assert [line['frame'] for line in lines] == [second]


def test_an_incomplete_message_is_selected_by_its_last_segment(tmp_path):
    traffic = Traffic()
    client = traffic.connect()
    client.send(True, FETCH[:40])
    client.close()
    traffic.write(tmp_path / 'capture.pcap')
    [[[frame]]] = kafkatest.fields(tmp_path / 'capture.pcap', ['frame.number'], '-Ytcp.len == 40')
    [line] = wire_lines(tmp_path / 'capture.pcap', arguments=f',frames={frame}-{frame}')
    assert (line['incomplete'], line['bytes']) == ('connection_closed', [{'offset': 0, 'hex': FETCH[:40].hex()}])
    assert (line['rows'][-1]['depth'], line['rows'][-1]['label'][:19]) == (1, 'Incomplete message:')


@pytest.mark.parametrize('value', ['Heartbeat:1', 'heartbeat:v1', '12:1'])
def test_assumed_response(tmp_path, value):
    capture = write(tmp_path, (False, kafkatest.framed(struct.pack('>iih', 5, 0, 27))))
    assert wire_lines(capture)[0]['api'] is None
    [line] = wire_lines(capture, f'-okafka.assume_response:{value}')
    assert (line['api'], line['api_version'], line['body']['errorCode']) == ('Heartbeat', 1, 27)
    assert any('kafka.assume_response' in expert['message'] for expert in line['expert'])


def test_rows_continue_in_further_lines(fetch):
    (whole,) = wire_lines(fetch)
    rows = whole['rows']
    assert wire_lines(fetch, arguments=f',rows={len(rows)}') == [whole]
    assert wire_lines(fetch, arguments=',frames=1-9,rows=1,kafka') == [
        whole | {'rows': rows[:1], 'more_rows': True},
        *({'rows': [row], 'more_rows': True} for row in rows[1:-1]),
        {'rows': rows[-1:]},
    ]
