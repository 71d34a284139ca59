"""What decides how pasted bytes are read: the option, then the bytes, and words only in a tie.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import base64
import re
import struct

import pytest

import kafkarecords
import kafkatest
from kafkashark.pasted.capture import Connection
from kafkashark.pasted.text import read_dumps
from kafkatraffic import Traffic


def exchange(api, version, number, request, response):
    client, correlation_id = Traffic().connect(), number.to_bytes(4)
    asked, answer = client.request_bytes(api, version, **request), client.response_bytes(**response)
    return asked[:8] + correlation_id + asked[12:], answer[:4] + correlation_id + answer[8:]


def summary(lines):
    return [' '.join([line['api'], line['direction'], *line.keys() & {'malformed', 'incomplete'}]) for line in lines]


def table(data, first=0):
    return ''.join(f'{at:04x}   {data[at : at + 16].hex(" ")}\n' for at in range(first, len(data), 16))


def frames(*segments):
    connection, ethernet = Connection(), bytes(range(0xA0, 0xAC)) + b'\x08\0'
    return [ethernet + packet for segment in segments for *_, packet in connection.send(*segment)]


BROKERS = {'Brokers': [{'NodeId': 1, 'Host': 'loom-1.weaving-shed.mill.example.org', 'Port': 9092}]}
REQUEST, RESPONSE = exchange('Metadata', 1, 700, {'Topics': [{'Name': 'bobbins-and-spindles-of-the-mill'}]}, BROKERS)
BATCH = kafkarecords.batch([kafkarecords.record(0, b'k7', b'spun and dyed')])


@pytest.mark.parametrize('data', [REQUEST, REQUEST[4:]])
def test_word_does_not_turn_a_request_into_a_response(messages, data):
    assert summary(messages(f'I get no response:\n{data.hex()}')[0]) == ['Metadata request']


@pytest.mark.parametrize('start', [0, 4, 8])
def test_word_does_not_overrule_the_option(messages, start):
    lines, _ = messages(f'the request failed: {list(RESPONSE[start:])}', '--response', 'Metadata:1')
    assert summary(lines) == ['Metadata response']


def test_words_say_which_of_two_faulty_bodies_the_option_means(messages):
    lines, errors = messages(f'request: {REQUEST[17:]!r}\nresponse: {RESPONSE[8:-1]!r}', '--response', 'Metadata:1')
    assert summary(lines) == ['Metadata response malformed'] and 'answer none: line 1' in errors


def test_comment_that_names_the_body_begins_no_message(messages):
    lines, _ = messages(f'# Request header\n{REQUEST[4:17].hex(" ")}\n# Request body\n{REQUEST[17:].hex(" ")}\n')
    assert summary(lines) == ['Metadata request']


def test_body_in_base64_is_found_below_prose(messages):
    body = exchange('Fetch', 4, 1, {'ReplicaId': -1, 'Topics': [{'Topic': 'bobbins'}]}, {})[0][17:]
    lines, _ = messages(f'No reply to this:\n{base64.b64encode(body).decode()}\n', '--request', 'Fetch:4')
    assert summary(lines) == ['Fetch request']


@pytest.mark.parametrize('number', [0, 5])
def test_printed_fields_are_no_messages(messages, number):
    field = struct.pack('>hih4si', 0, 1, 4, b'yarn', 0)
    request, response = exchange('JoinGroup', 2, number, {'Protocols': [{'Name': 'range', 'Metadata': field}]}, {})
    text = f'send {request!r}\nsent Request(metadata={field!r})\nrecv {response!r}\ngot Record(key={bytes(8)!r})'
    lines, errors = messages(text)
    assert summary(lines) == ['JoinGroup request', 'JoinGroup response']
    assert re.search('left out 24 bytes .*: line 2, line 4', errors)


@pytest.mark.parametrize('write', [bytes.hex, repr, list])
def test_each_message_is_cut_at_the_same_length(messages, write):
    lines, _ = messages(''.join(f'{write(data[:40])}\n' for data in (REQUEST, RESPONSE) * 2))
    assert summary(lines) == ['Metadata request incomplete', 'Metadata response incomplete'] * 2


@pytest.mark.parametrize('width', [16, 30, 32])
def test_row_of_small_numbers_begins_no_message(width):
    keys = [{'ApiKey': key, 'MaxVersion': key % 4} for key in range(60)]
    cut = exchange('ApiVersions', 0, 1, {}, {'ApiKeys': keys})[1][:-7]
    assert [dump.data for dump in read_dumps(cut.hex('\n', -width))] == [cut]


@pytest.mark.parametrize('form', ['{}\n{}', '{}\n\n{}', 'Frame 4: {}\nFrame 6: {}'])
def test_frames_as_hex_streams(messages, form):
    text = form.format(*map(bytes.hex, frames((True, REQUEST), (False, RESPONSE))))
    assert summary(messages(text)[0]) == ['Metadata request', 'Metadata response']


@pytest.mark.parametrize('line', [f'# {RESPONSE.hex()}', 'fa' * len(RESPONSE) + 'f', 'sum ' + 'fa' * len(RESPONSE)])
def test_unused_bytes_are_named(messages, line):
    assert re.search(f'left out {len(RESPONSE)} bytes .*: line 3', messages(f'{REQUEST.hex()}\n\n{line}\n')[1])


def test_reading_without_an_invented_header_is_suggested_first(messages):
    """Versions 1 to 3 of Fetch only add a throttle time, which has the length of a correlation ID."""
    response = exchange('Fetch', 0, 900, {}, {'Responses': [{'Topic': 'yarn', 'Partitions': [{}]}]})[1]
    assert re.search('Fetch:0.*Fetch:1, Fetch:2, Fetch:3.* lack its header', messages(response[4:].hex(), status=1)[1])


@pytest.mark.parametrize(
    ('text', 'options'),
    [
        (REQUEST[:12].hex(' '), []),
        (REQUEST[:12].hex(' '), ['--request', 'Metadata:1']),
        (REQUEST[4:12].hex(' '), ['--request', 'Metadata:1']),
        (RESPONSE[:8].hex(' '), ['--response', 'Metadata:1']),
        (RESPONSE[:40].hex() + '...', ['--response', 'Metadata:1']),
        (RESPONSE[4:40].hex() + '...', ['--response', 'Metadata:1']),
    ],
)
def test_short_bytes_keep_their_own_header(kafkashark, text, options):
    assert 'correlation_id int32 = 700' in kafkashark('explain', '-', *options, stdin=text.encode())[0]


@pytest.mark.parametrize(
    ('text', 'remark'),
    [
        (''.join(map(table, frames((False, b'end' + BATCH[:30]), (False, BATCH[30:])))), 'left out 3 bytes'),
        (table(REQUEST + kafkatest.framed(BATCH), 32), 'its first 32 bytes are missing'),
    ],
    ids=['packets', 'table'],
)
def test_batch_in_a_part_of_a_message(kafkashark, text, remark):
    output, errors = kafkashark('records', '-', stdin=text.encode())
    assert 'spun and dyed' in output and remark in errors


def test_a_0_and_a_1_in_wrapped_base64_are_no_correlation_ids():
    data = struct.pack('>ii49xii67x', 125, 0, 258, 1)
    assert [dump.data for dump in read_dumps(base64.encodebytes(data).decode())] == [data]


@pytest.mark.parametrize('count', [1, 3])
@pytest.mark.parametrize('write', [list, lambda row: f'sent [{row.hex(" ")}]'], ids=['decimal', 'hex'])
def test_short_last_row_of_lists_is_read(messages, write, count):
    request = exchange('Metadata', 1, 7, {'Topics': [{'Name': 'bobbin-777'}]}, {})[0]
    lines, _ = messages(f'{write(request[:-count])}\n{write(request[-count:])}\n')
    assert lines[0]['body']['topics'] == [{'name': 'bobbin-777'}]


def test_short_last_row_that_is_not_used_is_named(messages):
    assert re.search('left out 2 bytes .*: line 2', messages(f'{list(REQUEST)}\n[1, 2]\n')[1])


@pytest.mark.parametrize(
    'text',
    [
        '0000001b00020d666172726f2d6f72646572730200000000000000000000\n'
        '00000019ffffffffffffffff0000000000000000010000000000000000\n',
        '0001000c0000000d000b67616e677761792d61707000ffffffff000001f40000\n'
        '000103200000000e4bbdba00000007020f67616e677761792d6576656e747302\n'
        '0000000000000000000000000000015e00000000ffffffffffffffff000007d0\n'
        '0000010100\n',
        '0000002c000000046e6f6465000000000000001c000000080011ca8a6674776f\n0000000c00b3db54306174206f6e6365\n',
    ],
    ids=['response without a size', 'request without a size', 'Kafka 0.7'],
)
def test_rows_of_a_recorded_message_stay_together(text):
    assert [dump.data for dump in read_dumps(text)] == [bytes.fromhex(text)]


@pytest.mark.parametrize('end', ['', '...', '\n10:01 idle', "\n10:01 topic='yarn'"])
def test_string_may_be_cut_at_any_column(end):
    for width in range(20, len(repr(RESPONSE))):
        cut, whole = read_dumps(f'10:00 Recv: {repr(RESPONSE)[:width]}{end}\n10:02 Send: {REQUEST!r}\n')
        assert RESPONSE.startswith(cut.data) and cut.missing is None and whole.data == REQUEST


def test_log_with_cut_lines_is_read(messages):
    lines, _ = messages(f'Send: {REQUEST!r}\nRecv: {repr(RESPONSE)[:80]}\n' * 2)
    assert summary(lines) == ['Metadata request', 'Metadata response incomplete'] * 2
