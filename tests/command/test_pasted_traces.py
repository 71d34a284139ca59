"""Traces that have each read and write of a socket as a string under one key, as those of Envoy's tap do.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import base64
import json

import pytest

import kafkarecords
from kafkashark.pasted.text import read_dumps
from kafkatraffic import Traffic

SLICE = 200  # bytes
NOT_JOINED = 'may be pieces of a message, but do not add up to its size'
# Read by itself, this text has a list of bytes with a fault, hex with an odd number of digits, and an escaped zero.
VALUE = json.dumps([{'ids': [0, 0, 0, 9, 0, 3, 0, 1, 0, 0, 0, 291], 'serial': 48 * '0' + '7', 'end': '\0'}] * 6)


def tap_json(side, data):
    event = {side: {'data': {'truncated': False, 'as_bytes': base64.b64encode(data).decode()}}, 'protocol': 'IPV4'}
    return json.dumps(event, indent=1)


def tap_text(side, data):
    escaped = ''.join(chr(byte) if 32 <= byte < 127 and byte not in b'"\'\\' else f'\\{byte:03o}' for byte in data)
    return f'events {{\n  {side} {{\n    data {{\n      as_bytes: "{escaped}"\n    }}\n  }}\n  protocol: "IPV4"\n}}'


FORMS = {
    'base64': tap_json,
    'escapes': tap_text,
    'hex': lambda side, data: json.dumps({'call': side, 'data': data.hex(), 'thread': 'beef'}),
    'Python': lambda side, data: f"DEBUG {side} data={data!r} state='open'",
}
every_form = pytest.mark.parametrize('write', FORMS.values(), ids=FORMS)


def trace(write, events):
    return '\n'.join(write(side, data) for side, data in events) + '\n'


def sliced(side, data):
    return [(side, data[start : start + SLICE]) for start in range(0, len(data), SLICE)]


def batch(value):
    return kafkarecords.batch([kafkarecords.record(0, None, value.encode())])


def produce(client, value=VALUE):
    return client.produce_bytes(batch(value)), client.response_bytes()


def fetch(client, value=VALUE):
    request = client.request_bytes('Fetch', 12)
    partition = {'Records': batch(value)}
    return request, client.response_bytes(Responses=[{'Topic': 'orders', 'Partitions': [partition]}])


def read(text):
    return [dump.data for dump in read_dumps(text) if not dump.fault]


@every_form
def test_a_response_in_the_three_pieces_that_a_broker_writes(kafkashark, write):
    request, response = fetch(Traffic().connect())
    head, records, tail = response.partition(batch(VALUE))
    assert tail == bytes(3)  # the tag counts of the partition, the topic and the response
    text = trace(write, [('read', request), ('write', head), ('write', records), ('write', tail)])
    output, errors = kafkashark('records', '-', stdin=text.encode())
    assert [json.loads(line)['value'] for line in output.splitlines()] == [VALUE]
    assert f'read {len(request) + len(response):,} bytes' in errors
    assert 'left out' not in errors


@every_form
def test_slices_that_have_only_the_text_of_a_record(write):
    request, response = produce(Traffic().connect())
    assert read(trace(write, [*sliced('read', request), ('write', response)])) == [request, response]


@every_form
def test_a_size_field_before_the_first_accepted_string(write):
    request, response = produce(Traffic().connect(), 'spun')
    events = [('read', request[:2]), ('read', request[2:4]), ('read', request[4:]), ('write', response)]
    assert read(trace(write, events)) == [request, response]


@every_form
def test_slices_across_messages_with_the_other_side_between_them(write):
    client = Traffic().connect()
    (first, first_response), (second, second_response) = produce(client), produce(client)
    assert len(first) % SLICE != 0
    events = sliced('read', first + second)
    events.insert(-2, ('write', first_response))
    events.append(('write', second_response))
    assert read(trace(write, events)) == [first, second, first_response, second_response]


@every_form
def test_a_lost_slice_is_reported(messages, write):
    request, response = produce(Traffic().connect(), 'x y ' * 200)
    events = sliced('read', request)
    del events[2]
    lines, errors = messages(trace(write, [*events, ('write', response)]))
    assert ['incomplete' in line for line in lines] == [True, False]
    assert f'the size field says {len(request) - 4} bytes, but' in errors


@pytest.mark.parametrize('write', [tap_json, tap_text])
def test_pieces_that_do_not_add_up_are_named(messages, write):
    request, response = produce(Traffic().connect(), 'x y ' * 200)
    text = trace(write, [('read', request[:SLICE]), ('read', request[SLICE : 2 * SLICE]), ('write', response)])
    line = [number for number, line in enumerate(text.splitlines(), 1) if 'as_bytes' in line][1]
    assert f'left out {SLICE} bytes that {NOT_JOINED}: line {line}\n' in messages(text)[1]


@every_form
@pytest.mark.parametrize(('exchange', 'index', 'side'), [(produce, 0, 'read'), (fetch, 1, 'write')])
def test_the_next_message_does_not_stand_in_for_a_lost_slice(write, exchange, index, side):
    client = Traffic().connect()
    first, second = exchange(client)[index], exchange(client)[index]
    events = sliced(side, first)
    del events[2]
    found = read(trace(write, events + sliced(side, second)))
    assert second in found
    assert [data for data in found if len(data) == len(first)] == [second]


@pytest.mark.parametrize('write', [tap_json, tap_text])
def test_a_string_under_another_key_is_no_piece(write):
    request, _ = produce(Traffic().connect(), 'x y ' * 60)
    text = write('read', request[:SLICE]) + '\n' + write('read', request[SLICE:]).replace('as_bytes', 'comment')
    assert [dump.data for dump in read_dumps(text)] == [request[:SLICE]]


def test_a_key_is_not_accepted_for_bytes_that_its_string_only_quotes():
    request, _ = produce(Traffic().connect(), 'spun')
    lines = [json.dumps({'msg': text}) for text in (f'sending {request[:-4]!r}', 'done')]
    assert [dump.data for dump in read_dumps('\n'.join(lines))] == [request[:-4]]


def test_hex_within_another_string_under_the_key_is_still_read():
    request, response = produce(Traffic().connect(), 'spun')
    assert read(f'msg={request!r}\nmsg="got {response.hex()}"\n') == [request, response]


def test_diagnose_speaks_of_no_selection_for_a_lost_piece(kafkashark):
    client = Traffic().connect()
    (request, response), (next_request, next_response) = fetch(client), fetch(client)
    text = trace(tap_json, [('read', request), ('write', response[:SLICE]), ('read', next_request)])
    text += trace(tap_json, [('write', next_response)])
    output, _ = kafkashark('diagnose', '-', stdin=text.encode())
    assert output.startswith('No full verdict: part of the traffic could not be read.')
    assert 'Left out' not in output


def test_diagnose_speaks_of_no_selection_for_requests_without_times(kafkashark):
    client = Traffic().connect()
    events = []
    for _ in range(300):
        request, response = produce(client, 'spun')
        events += [('read', request), ('write', response)]
    text = trace(tap_json, events).encode()
    assert 'no_batching' in kafkashark('diagnose', '-', '--cause', 'no_batching', stdin=text)[0]
    output, _ = kafkashark('diagnose', '-', stdin=text)
    assert 'selected' not in output
    assert 'Left out' not in output
    assert 'no_batching' not in output
