"""Pasted logs and traces: connections, split reads, annotations, the choice of a framing, and the cost.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import base64
import json
import re
import struct
import sys
import textwrap
import tracemalloc
from pathlib import Path
from unittest import mock

import pytest

import kafkatest
from kafkashark.cli.inputs import Inputs
from kafkashark.pasted import trials
from kafkashark.pasted.text import read_dumps
from kafkatraffic import Traffic, batch

sys.path.insert(0, str(Path(kafkatest.ROOT, 'tests/fuzz')))
from pasted_fuzzer import FORMATS, go_quoted, halves, strace_quoted, table


def exchange(api, version, request=(), response=(), client=None):
    client = client or Traffic().connect()
    asked = client.request_bytes(api, version, **dict(request))
    return asked, client.response_bytes(**dict(response))


def produced(size=40):
    client = Traffic().connect()
    request = client.produce_bytes(batch(size=size))
    return request, client.response_bytes(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': 41}]}])


HEARTBEAT = exchange('Heartbeat', 1, {'GroupId': 'weavers'}, {'ErrorCode': 27})
LEAVE = exchange('LeaveGroup', 1, {'GroupId': 'dyers'})
PRODUCE = produced()
PRODUCE_VERSION = int.from_bytes(PRODUCE[0][6:8])


def summary(lines):
    return [' '.join([line['api'], line['direction'], *line.keys() & {'malformed', 'incomplete'}]) for line in lines]


def call(name, descriptor, data, limit=1000, result=None):
    string = strace_quoted(data[:limit]) + '...' * (len(data) > limit)
    return f'{name}({descriptor}, {string}, {len(data)}, 0, NULL, NULL) = {len(data) if result is None else result}\n'


@pytest.mark.parametrize(
    'line',
    [
        lambda number, word, data: f'[id: 0x5e1f22a{number}] {word}: {len(data)}B\n{FORMATS["xxd"](data)}\n',
        lambda number, word, data: f'DEBUG {word} 192.0.2.1:4000{number} <-> 192.0.2.2:9092 {data.hex()}\n',
        lambda number, word, data: f'DEBUG conn={number} {word} {data!r}\n',
        lambda number, word, data: call(word, number, data),
        lambda number, word, data: f'70{number} ' + call(word, f'3<TCP:[127.0.0.1:500{number}->127.0.0.1:9092]>', data),
        lambda number, word, data: json.dumps({word: data.hex(), 'conn': number}) + '\n',
    ],
    ids=['Netty', 'addresses', 'ID', 'strace', 'strace -yy', 'JSON'],
)
def test_equal_correlation_ids_are_paired_by_connection(messages, line):
    assert HEARTBEAT[1][4:8] == LEAVE[1][4:8]
    text = line(3, 'write', HEARTBEAT[0]) + line(4, 'write', LEAVE[0]) + line(4, 'read', LEAVE[1])
    lines, errors = messages(text + line(3, 'read', HEARTBEAT[1]))
    assert [(one['api'], one['body']['errorCode']) for one in lines[2:]] == [('LeaveGroup', 0), ('Heartbeat', 27)]
    assert 'there are 2 connections' in errors


def test_equal_correlation_ids_without_connections_are_a_stated_doubt(messages):
    errors = messages('\n'.join(data.hex() for data in (HEARTBEAT[0], LEAVE[0], LEAVE[1], HEARTBEAT[1])))[1]
    assert 'line 3: 2 requests await the correlation ID' in errors


@pytest.mark.parametrize('cuts', [(4,), (8,), (1, 6, 30), (20, 21)])
def test_strace_with_split_reads(messages, cuts):
    reads = [PRODUCE[1][start:end] for start, end in zip((0, *cuts), (*cuts, None), strict=True)]
    text = call('read', 3, b'\x7fELF\2\1\1\0\0\0') + 'close(3) = 0\n' + call('write', 1, b'started\n')
    text += call('sendto', 3, PRODUCE[0], result=50) + call('write', 5, (1).to_bytes(8, 'little'))
    text += call('sendto', 3, PRODUCE[0][50:], result='-1 EAGAIN (Resource temporarily unavailable)')
    text += call('sendto', 3, PRODUCE[0][50:]) + ''.join(call('recvfrom', 3, part) for part in reads)
    lines, errors = messages(text)
    assert summary(lines) == ['Produce request', 'Produce response'] and 'size field' not in errors
    assert lines[1]['body']['responses'][0]['partitionResponses'][0]['baseOffset'] == 41


def test_strace_with_threads_and_its_default_limit(messages):
    text = f'[pid 7] sendto(3, {strace_quoted(PRODUCE[0][:32])}..., {len(PRODUCE[0])}, 0, NULL, 0 <unfinished ...>\n'
    text += '[pid 8] recvmsg(3,  <unfinished ...>\n' + f'[pid 7] <... sendto resumed>) = {len(PRODUCE[0])}\n'
    vector = f'msg_iov=[{{iov_base={strace_quoted(PRODUCE[1][:32])}..., iov_len=9999}}]'
    lines, errors = messages(text + f'[pid 8] <... recvmsg resumed>{{{vector}}}, 0) = {len(PRODUCE[1])}\n')
    assert summary(lines) == ['Produce request incomplete', 'Produce response incomplete']
    assert f'its last {len(PRODUCE[1]) - 32} bytes were not printed; strace -s' in errors


def yaml(peer, data):
    return f'  - packet: 4\n    peer: {peer}\n    data: !!binary |\n' + textwrap.indent(
        base64.encodebytes(data).decode(), ' ' * 6
    )


@pytest.mark.parametrize('cut', [2, 70, len(PRODUCE[0]) + 5])
@pytest.mark.parametrize('write', [yaml, lambda peer, data: FORMATS['socat'](data).replace('>', '><'[peer], 1) + '\n'])
def test_parts_of_a_stream_need_not_begin_with_a_message(messages, write, cut):
    second = HEARTBEAT[0][:8] + b'\0\0\0\x63' + HEARTBEAT[0][12:]
    sent = PRODUCE[0] + second
    lines, errors = messages(write(0, sent[:cut]) + write(0, sent[cut:]) + write(1, PRODUCE[1]))
    assert summary(lines) == ['Produce request', 'Heartbeat request', 'Produce response'] and 'size' not in errors


@pytest.mark.parametrize('between', ['\n# the request header\n', '\n\n', '\nThen comes the next part:\n', '  next\n'])
def test_message_that_is_written_in_parts(messages, between):
    parts = HEARTBEAT[0][:4], HEARTBEAT[0][4:6], HEARTBEAT[0][6:20], HEARTBEAT[0][20:]
    lines, errors = messages(between.join(part.hex(' ') for part in parts))
    assert summary(lines) == ['Heartbeat request'] and lines[0]['body']['groupId'] == 'weavers'
    assert f'read {len(HEARTBEAT[0])} bytes (hex) in lines 1-' in errors


def test_two_messages_in_one_line(messages):
    lines, _ = messages(f'DEBUG request={HEARTBEAT[0].hex()} response={HEARTBEAT[1].hex()}')
    assert summary(lines) == ['Heartbeat request', 'Heartbeat response']


@pytest.mark.parametrize(
    'text',
    [
        'INFO Rolled /data/t-0/00000000000000000000.log\nINFO Deleted /data/t-0/00000000000000000000.index\n',
        'INFO next offset 00000000000000000000\nINFO next offset 00000000000000000000\n',
        'lags [0, 0, 0, 8]\noffsets [10, 20, 30, 40]\noffsets [11, 21, 31, 41]\n',
        'INFO trace 00000003000000010007626f6262696e730bad\n',
    ],
)
def test_text_in_which_nothing_decodes_is_refused(messages, text):
    assert messages(text, status=1)[0] == []


def test_body_that_resembles_a_produce_header_is_no_request(messages):
    response = exchange('OffsetCommit', 3, response={'Topics': [{'Name': 'bobbins', 'Partitions': [{}]}]})[1]
    assert re.search('line 1: .* They fit as a response to .*OffsetCommit', messages(response[8:].hex(), status=1)[1])


def test_framing_without_a_mistake_is_preferred(messages):
    keys = [{'ApiKey': key, 'MaxVersion': 3} for key in range(34)]
    body = exchange('ApiVersions', 1, response={'ApiKeys': keys})[1][8:]
    (line,), _ = messages(body.hex(), '--response', 'ApiVersions:1')
    assert (line['body']['errorCode'], len(line['body']['apiKeys'])) == (0, 34)


@pytest.mark.parametrize('start', [4, 8])
def test_framing_that_decodes_furthest_is_taken(messages, start):
    response = exchange('Produce', 7, response={'Responses': [{'Name': 'orders', 'PartitionResponses': [{}]}]})[1]
    (line,), errors = messages(response[start:-4].hex(), '--response', 'Produce:7')
    assert line['malformed'].startswith('ThrottleTimeMs') and 'decodes furthest' in errors


def test_body_that_resembles_no_message(messages):
    body = HEARTBEAT[0][17:]
    (line,), _ = messages(json.dumps({'data': list(body), 'type': 'Buffer'}), '--request', 'Heartbeat:1')
    assert line['body']['groupId'] == 'weavers' and 'expert' not in line


def test_request_of_an_unknown_version(messages):
    (line,), errors = messages(kafkatest.framed(struct.pack('>hhih4s', 18, 900, 7, 4, b'kiln') + bytes(4)).hex())
    assert (line['direction'], line['api'], line['api_version']) == ('request', 'ApiVersions', 900)
    assert 'response' not in errors


def test_exchange_of_kafka_07(messages):
    request = kafkatest.framed(struct.pack('>hh32siqi', 4, 32, b'bobbins-and-spindles-of-the-mill', 2, -1, 1))
    lines, errors = messages(f'{request.hex()}\n{kafkatest.framed(struct.pack(">hiq", 0, 1, 41)).hex()}')
    assert summary(lines) == ['LegacyOffsets request', 'LegacyOffsets response'] and errors.count('\n') == 1


def test_abridged_request_without_a_size(messages):
    (line,), errors = messages(f'<<{str(list(PRODUCE[0][4:54]))[1:-1]}, ...>>')
    assert summary([line]) == ['Produce request incomplete'] and 'its size is made up' in errors


def test_all_framings_of_all_dumps_take_one_run_of_tshark(tshark_with_plugin, tmp_path):
    (path := tmp_path / 'text').write_text(f'received {PRODUCE[1][4:]!r}\n' * 40)
    with mock.patch.object(trials, 'Tshark', wraps=trials.Tshark) as tshark:
        Inputs([str(path)], trials.Kind(False, 0, PRODUCE_VERSION))
    assert tshark.call_count == 1


@pytest.mark.parametrize(
    'name',
    ['hex with colons', 'hex in words', 'xxd', 'base64, wrapped', 'Erlang', 'Rust Bytes', 'Go %q in JSON', 'strace'],
)
def test_memory_stays_within_ten_times_the_text(name):
    data = kafkatest.framed(b'\0\0\0\0' + b'ab\0\x85' * 50_000)
    text = FORMATS[name](data)
    tracemalloc.start()
    dumps = read_dumps(text)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert [dump.data for dump in dumps] == [data] and peak < 8 * len(text)  # the caller holds the text twice


@pytest.mark.parametrize('words', [('', ''), ('send ', 'recv ')])
def test_response_that_also_fits_as_a_produce_request(messages, words):
    request, response = exchange('OffsetCommit', 2, response={'Topics': [{'Name': 'orders', 'Partitions': [{}]}]})
    lines, _ = messages(f'{words[0]}{request.hex()}\n{words[1]}{response.hex()}\n')
    assert summary(lines) == ['OffsetCommit request', 'OffsetCommit response']
    assert summary(messages(response.hex(), '--response', 'OffsetCommit:2')[0]) == ['OffsetCommit response']


@pytest.mark.parametrize('prefix', ['from 192.0.2.1:9092', 'received', 'connection: 14 octets in'])
def test_response_finds_its_request_on_a_connection_with_another_name(messages, prefix):
    second = LEAVE[0][:8] + b'\0\0\0\x63' + LEAVE[0][12:]
    text = f'10.0.0.5:5000 > 192.0.2.1:9092 {HEARTBEAT[0].hex()}\n10.0.0.5:5001 > 192.0.2.2:9092 {second.hex()}\n'
    lines, errors = messages(f'{text}{prefix} {HEARTBEAT[1].hex()}\n')
    assert summary(lines)[2:] == ['Heartbeat response'] and 'correlation ID' not in errors


def test_strace_with_a_short_last_read_keeps_the_order(messages):
    once = call('write', 3, HEARTBEAT[0]) + call('read', 3, HEARTBEAT[1][:-3]) + call('read', 3, HEARTBEAT[1][-3:])
    assert summary(messages(once * 2)[0]) == ['Heartbeat request', 'Heartbeat response'] * 2


def test_strace_of_a_proxy_that_also_reads_files(messages):
    text = call('read', 9, b'\0\0\0\x08zip file') + call('read', 9, b'\0\0\x08\x08' + bytes(40))
    text += call('read', 3, HEARTBEAT[0]) + call('write', 4, HEARTBEAT[0])
    lines, errors = messages(text + call('read', 4, HEARTBEAT[1]) + call('write', 3, HEARTBEAT[1]))
    assert summary(lines) == ['Heartbeat request'] * 2 + ['Heartbeat response'] * 2
    assert 'left out 56 bytes that are no request and answer none: lines 1-2' in errors and errors.count('\n') == 2


def test_strace_with_a_table_after_each_call(messages):
    rows = table(lambda at, part, text: f' | {at:05x}  {halves(part):48}  {text:16} |')
    text = ''.join(
        f'{call(name, 3, data, 32)}{rows(data)}\n' for name, data in zip(('write', 'read'), PRODUCE, strict=True)
    )
    assert summary(messages(text)[0]) == ['Produce request', 'Produce response']


@pytest.mark.parametrize('client', [b'\xff\xff', b'\0\3app'])
@pytest.mark.parametrize(('end', 'extra'), [(-4, b''), (None, bytes(8)), (None, HEARTBEAT[0][:10])])
def test_request_that_is_cut_or_followed_by_other_bytes(messages, client, end, extra):
    request = kafkatest.framed(HEARTBEAT[0][4:12] + client + HEARTBEAT[0][17:])
    lines, errors = messages((request[: end and end - 4] + extra).hex())
    assert lines[0]['api'] == 'Heartbeat' and f'the size field says {len(request) - 4} bytes' in errors


@pytest.mark.parametrize(
    'row', ['{hex}: field', '| {hex} | field |', '{hex} 1 field', '{hex:14}  {value}   field', '0x{prefixed}  field']
)
def test_labels_and_values_are_no_bytes(row):
    parts = [HEARTBEAT[0][start:end] for start, end in ((0, 4), (4, 6), (6, 8), (8, 12), (12, 14))]
    rows = [
        row.format(hex=part.hex(' '), value=int.from_bytes(part), prefixed=part.hex(' ').replace(' ', ' 0x'))
        for part in parts
    ]
    rows[0] = rows[0].replace(' 1 field', ' size')
    assert [dump.data for dump in read_dumps('\n'.join(rows))] == [HEARTBEAT[0][:14]]


@pytest.mark.parametrize(
    'text',
    [
        "b''.join([\n" + ''.join(f'    {HEARTBEAT[0][at : at + 4]!r},  # a field\n' for at in range(0, 32, 4)) + '])',
        f'"data"={go_quoted(HEARTBEAT[0])} "broker"="b1"',
        f'ERROR bad char "\\x00 in a header\nrequest-{HEARTBEAT[0].hex()}',
        f'send_request({go_quoted(HEARTBEAT[0])}) = 32',
        f'header: {HEARTBEAT[0][4:17].hex()}\nbody: {HEARTBEAT[0][17:].hex()}',
    ],
)
def test_request_among_other_text(messages, text):
    (line,), errors = messages(text)
    assert line['body']['groupId'] == 'weavers' and 'size field' not in errors


def test_latin_1_string_of_node():
    data = kafkatest.framed(b'\0\3\0\1\xff\xa0\xe9')
    assert read_dumps("{ data: '\\x00\\x00\\x00\\x07\\x00\\x03\\x00\\x01\xff\xa0\xe9' }")[0].data == data


def test_one_body_on_each_line(messages):
    text = '\n'.join(struct.pack('>ih', 0, error).hex() for error in (27, 0, 25))
    assert [line['body']['errorCode'] for line in messages(text, '--response', 'Heartbeat:1')[0]] == [27, 0, 25]


@pytest.mark.parametrize('number', [6, 14])
def test_correlation_id_that_equals_a_size_by_chance(messages, number):
    """With 6, the length of the assignment follows like the size of another message. With 14, the ID is the length."""
    request, response = exchange('SyncGroup', 1, response={'Assignment': b'\0\1\2\3'})
    request, response = request[4:8] + number.to_bytes(4) + request[12:], number.to_bytes(4) + response[8:]
    assert summary(messages(f'sent {request!r}\ngot {response!r}')[0]) == ['SyncGroup request', 'SyncGroup response']
    assert summary(messages(repr(response), '--response', 'SyncGroup:1')[0]) == ['SyncGroup response']


@pytest.mark.parametrize('length', range(32, 49))
def test_a_table_with_five_spaces_in_the_middle_of_each_row(length):
    data = (PRODUCE[0][:24] + b'ab cd ef 12 34 56 78 9a bc')[:length]
    text = FORMATS['eCapture 1'](data)
    assert text.startswith('0000     00 00 00 ')
    assert [dump.data for dump in read_dumps(text)] == [data]


def test_a_comment_after_five_spaces_is_no_part_of_a_row():
    text = '0000:  00 00 00 0a     10 bytes follow\n0004:  00 12 00 00     18 is ApiVersions\n'
    assert [dump.data for dump in read_dumps(text)] == [bytes.fromhex('0000000a00120000')]
