"""Pasted bytes without a message around them, and binary files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import re
import struct
import zlib

import pytest

import kafkarecords
import kafkatest
import planted
from kafkashark.pasted import capture
from kafkatraffic import Traffic

RECORD = kafkarecords.record(0, b'k7', b'spun and dyed')
BATCH = kafkarecords.batch([RECORD], base_offset=41)
MESSAGE = kafkarecords.message(7, None, b'spun and dyed')
OFFSET_COMMIT = struct.pack('>hqihq', 3, 4711, -1, 0, 1790000000000)
SUBSCRIPTION = struct.pack('>hih4sii', 1, 1, 4, b'yarn', -1, 0)


@pytest.fixture
def explain(kafkashark):
    def run(data, *options, status=0):
        return kafkashark('explain', '-', *options, stdin=data.hex().encode(), status=status)

    return run


def headings(output):
    return re.findall(r'^([^,\n]+),.* on the wire$', output, re.M)


@pytest.mark.parametrize(
    ('data', 'heading'),
    [
        (BATCH, 'RecordBatch v2'),
        (BATCH + BATCH[:70], 'RecordBatch v2'),
        (kafkarecords.batch([RECORD], attributes=1, payload=kafkarecords.gzipped(RECORD)), 'RecordBatch v2'),
        (MESSAGE * 2, 'MessageSetEntry v0'),
        (kafkarecords.message(7, None, kafkarecords.gzipped(MESSAGE), attributes=1), 'MessageSetWrapper v0'),
        (kafkarecords.message(7, None, b'spun and dyed', magic=1), 'MessageSetEntry v1'),
        (struct.pack('>iBBI', 19, 1, 0, zlib.crc32(b'spun and dyed')) + b'spun and dyed', 'LegacyMessage v1'),
    ],
)
def test_records_are_recognized_by_their_crc(explain, data, heading):
    output, errors = explain(data)
    assert headings(output) == [heading] and 'spun and dyed' in output
    assert f'read {len(data)} bytes (hex) in line 1, as {heading.split()[0]}' in errors


def test_batch_with_a_wrong_crc_is_named_and_can_be_forced(explain):
    damaged = BATCH.replace(b'dyed', b'died')
    assert 'CRC is wrong. Use kafkashark explain --as RecordBatch' in explain(damaged, status=1)[1]
    assert re.search('crc uint32 = .*incorrect.*spun and died', explain(damaged, '--as', 'recordbatch')[0], re.S)


def test_records_reads_a_batch_and_other_commands_say_who_does(kafkashark):
    (line,) = kafkashark('records', '-', stdin=repr(BATCH).encode())[0].splitlines()
    assert [json.loads(line)[key] for key in ('topic', 'offset', 'key', 'value')] == [None, 41, 'k7', 'spun and dyed']
    for command in 'diagnose', 'messages':
        errors = kafkashark(command, '-', stdin=repr(BATCH).encode(), status=1)[1]
        assert 'a RecordBatch without a message around it. Use kafkashark explain or kafkashark records' in errors


@pytest.mark.parametrize(
    ('data', 'name', 'version', 'row'),
    [
        (OFFSET_COMMIT, 'OffsetCommitValue', 3, 'offset int64 = 4711 [0x0002, 8B]'),
        (struct.pack('>hh1sh4si', 1, 1, b'g', 4, b'yarn', 5), 'OffsetCommitKey', 0, 'partition int32 = 5'),
        (struct.pack('>hh8s', 0, 8, b'payments'), 'TransactionLogKey', 0, '"payments"'),
        (SUBSCRIPTION, 'ConsumerProtocolSubscription', 1, '"yarn"'),
        (b'\1\2\0\5yarn' + bytes(range(16)) + b'\0', 'TopicRecord', 0, 'Name string = "yarn"'),
        (struct.pack('>ih4siii', 1, 4, b'yarn', 1, 2, 9), 'StickyAssignorData', 1, 'generation int32 = 9'),
        (struct.pack('>hqB', 0, 1790000000000, 0), 'SnapshotHeaderRecord', 0, '1790000000000'),
    ],
)
def test_refusal_names_the_structure_that_as_then_reads(explain, data, name, version, row):
    assert re.search(f'line 1: .* They fit .*{name}.*--as NAME', explain(data, status=1)[1])
    output = explain(data, '--as', name)[0]
    assert headings(output) == [f'{name} v{version}'] and row in output and '+-- !' not in output


def test_fields_without_their_version(explain):
    output, errors = explain(OFFSET_COMMIT[2:], '--as', 'OffsetCommitValue')
    assert headings(output) == ['OffsetCommitValue v3'] and 'lack the version' in errors


@pytest.mark.parametrize(
    ('data', 'fault'), [(OFFSET_COMMIT[:-3], 'error at 0x0010: commitTimestamp'), (OFFSET_COMMIT + b'x', 'Trailing')]
)
def test_faulty_structure_is_explained_up_to_its_fault(explain, data, fault):
    output = explain(data, '--as', 'OffsetCommitValue')[0]
    assert 'offset int64 = 4711' in output and fault in output


def test_newer_version_is_read_as_the_newest_and_says_so(explain):
    errors = explain(b'\0\x09' + SUBSCRIPTION[2:] + bytes(7), '--as', 'ConsumerProtocolSubscription')[1]
    assert 'begin with v9, but are read as ConsumerProtocolSubscription v3' in errors


@pytest.mark.parametrize('end', [None, -2])
@pytest.mark.parametrize(
    ('name', 'data'),
    [
        (
            'ConfigRecord',
            b'\1\4\0\4\0021' + planted.compact(b'ssl.key.password') + planted.compact(planted.KEY) + b'\0',
        ),
        ('UserScramCredentialRecord', b'\1\x0b\0\2c\1\2s' + 2 * planted.compact(planted.KEY) + bytes(5)),
    ],
)
def test_secrets_are_concealed(explain, name, data, end):
    for options in [], ['--secrets']:
        output = explain(data[:end], '--as', name, *options)[0]
        shown = ''.join(re.findall(r'^[0-9a-f]{4}  (.*)', output, re.M)).replace(' ', '')
        assert (planted.KEY[:6].hex() in shown + output) == bool(options)


@pytest.mark.parametrize('is_piped', [False, True])
def test_binary_files(kafkashark, tmp_path, is_piped):
    request = Traffic().connect().request_bytes('Heartbeat', 2, GroupId='billing')
    for data, options, heading in (
        (request, [], 'HeartbeatRequest v2'),
        (request[4:], [], 'HeartbeatRequest v2'),
        (BATCH, [], 'RecordBatch v2'),
        (OFFSET_COMMIT, ['--as', 'OffsetCommitValue'], 'OffsetCommitValue v3'),
        (struct.pack('>iih', 7, 0, 27), ['--response', 'Heartbeat:2'], 'HeartbeatResponse v2'),
    ):
        (path := tmp_path / 'bytes.bin').write_bytes(data)
        output, errors = kafkashark('explain', '-' if is_piped else path, *options, stdin=data)
        assert headings(output) == [heading] and f'read {len(data)} bytes (binary)' in errors


def test_large_segment_is_explained_batch_by_batch(kafkashark, tmp_path):
    large = kafkarecords.batch([kafkarecords.record(0, None, b'x' * 200_000)])
    (path := tmp_path / '00000000000000000000.log').write_bytes(large + BATCH + large)
    output = kafkashark('explain', path)[0]
    assert headings(output) == ['RecordBatch v2'] * 3 and output.count('[correct]') == 3


def test_records_reads_a_binary_message_set_and_names_what_is_damaged(kafkashark, tmp_path):
    (path := tmp_path / 'set.bin').write_bytes(MESSAGE + MESSAGE.replace(b'dyed', b'died') + MESSAGE[:-3])
    output, errors = kafkashark('records', path)
    assert len(output.splitlines()) == 2 and 'cut short or have a wrong CRC: 2, 3' in errors
    assert 'none of the 2 records matches' in kafkashark('records', path, '--topic', 'yarn', status=1)[1]


def test_one_structure_on_each_line(kafkashark):
    text = f'key: {struct.pack(">hh7sh4si", 1, 7, b"weavers", 4, b"yarn", 5).hex()}\n' + f'{OFFSET_COMMIT.hex()}\n' * 2
    output, errors = kafkashark('explain', '-', '--as', 'OffsetCommitValue', stdin=text.encode())
    assert headings(output) == ['OffsetCommitValue v3'] * 2 and 'do not decode as OffsetCommitValue: line 1' in errors


def test_secrets_in_a_batch_of_the_metadata_log_are_concealed(explain):
    assert planted.KEY.hex() not in re.sub(r'^[0-9a-f]{4}  |\s', '', explain(planted.metadata_batch())[0], flags=re.M)


def test_a_packet_that_is_shorter_than_its_header_is_data(tmp_path):
    header = struct.pack('>?BhH', False, 0, 0, 10) + b'NoOpRecord'
    packets = [capture.exported(b'kafkashark.structure', header[:end]) for end in (1, 5, 6, 15, 16)]
    (path := tmp_path / 'a.pcap').write_bytes(capture.pcap(capture.EXPORTED_PDU, packets))
    layers = kafkatest.tshark('-r', str(path), '-Tfields', '-eframe.protocols').split()
    assert layers == ['exported_pdu:data'] * 4 + ['exported_pdu:kafka']
