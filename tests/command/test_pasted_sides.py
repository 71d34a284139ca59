"""Whether pasted bytes are a request or a response: real messages are read as what they are, or refused with help.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import functools
import random
import struct

import pytest

import exchanges
import kafkarecords
from kafkashark.base import apis
from kafkashark.pasted import candidates, guessing
from kafkashark.pasted.dumps import Dump
from kafkashark.pasted.messages import Conversation
from kafkashark.pasted.remarks import refusal_of
from kafkatest import framed

pytestmark = pytest.mark.usefixtures('tshark_with_plugin')
PRODUCE, FETCH = 0, 1
# Each form takes a message without its size.
FORMS = {
    'whole': framed,
    'without size': bytes,
    'size counts itself': lambda message: (len(message) + 4).to_bytes(4) + message,
    'lacks 3 bytes': lambda message: framed(message)[:-3],
    'lacks a quarter': lambda message: framed(message)[: -len(message) // 4],
}
NULL, EMPTY, NAMED = b'\xff\xff', b'\0\0', b'\0\4kiln'
BATCH = kafkarecords.batch([kafkarecords.record(0, b'k7', b'spun and dyed')])


@functools.cache
def recorded():
    """Return the exchanges of pcaps/ by their API key, and then by their version."""
    found = {}
    for exchange in exchanges.of_captures():
        found.setdefault(exchange.key, {}).setdefault(exchange.version, []).append(exchange)
    return found


def chosen(key, seed):
    """Return a recorded exchange with a small correlation ID. Without a key, it is of any API."""
    rng = random.Random(seed)
    if key is None:
        key = rng.choice(sorted(recorded()))
    versions = recorded()[key]
    exchange = rng.choice(versions[rng.choice(sorted(versions))])
    number = rng.choice([0, 1, 2, rng.randrange(24)]).to_bytes(4)
    request = exchange.request[:4] + number + exchange.request[8:]
    return exchange._replace(request=request, response=number + exchange.response[4:])


def read(*pastes):
    """Return the sides that the bytes are taken for, and the remarks on them or their refusal."""
    dumps = [Dump(0, 0, data, 'hex') for data in pastes]
    conversation = Conversation(dumps, kind=None)
    if not conversation.taken:
        return [], refusal_of(dumps[0], None, conversation.guesses)
    ports = [int.from_bytes(packet.data[22:24]) for packet in conversation.packets() if len(packet.data) > 40]
    return ['request' if port == 9092 else 'response' for port in ports], ' '.join(conversation.notes)


def produce(client_id, version=7, number=1, records=BATCH, start=b'\xff\xff'):
    """Return a Produce request without its size. `start` is the transactional ID."""
    header = struct.pack('>hhi', PRODUCE, version, number) + client_id
    return header + start + struct.pack('>hiih4siii', -1, 30000, 1, 4, b'yarn', 1, 0, len(records)) + records


def fetched(number, records=BATCH):
    """Return a Fetch v4 response without its size."""
    return struct.pack('>iiih4siihqqii', number, 0, 1, 4, b'yarn', 1, 0, 0, 9, 9, 0, len(records)) + records


@pytest.mark.parametrize('form', FORMS)
@pytest.mark.parametrize('key', [PRODUCE, FETCH, None])
def test_recorded_response_is_no_request(key, form):
    exchange = chosen(key, seed=f'response {key} {form}')
    sides, remarks = read(FORMS[form](exchange.response))
    assert 'request' not in sides and '--response' in remarks
    if form != 'lacks a quarter':  # Only a name shows which response begins like that.
        assert f'{apis.require(str(exchange.key)).name}:{exchange.version}' in remarks


@pytest.mark.parametrize('form', FORMS)
@pytest.mark.parametrize('key', [PRODUCE, None])
def test_recorded_request_is_a_request(key, form):
    exchange = chosen(key, seed=f'request {key} {form}')
    assert read(FORMS[form](exchange.request))[0] == ['request']


@pytest.mark.parametrize('size', [guessing.MAX_GUESSED, guessing.MAX_CONFIRMED])
@pytest.mark.parametrize('form', ['whole', 'size counts itself'])
def test_large_response_is_no_request(form, size):
    sides, remarks = read(FORMS[form](fetched(1, BATCH * (size // len(BATCH) + 1))))
    assert set(sides) == {'response'} and 'Fetch:4' in remarks


@pytest.mark.parametrize(
    'request_',
    [
        produce(NULL, start=b''),
        produce(EMPTY, start=b''),
        produce(EMPTY, start=b'', records=BATCH * 300),
        produce(NAMED, version=0, records=BATCH * 300, start=b'').replace(b'kiln\xff\xff\0\0u0', b'kiln\0\0u0'),
        produce(NULL, version=9),
        produce(NAMED, version=2, start=b'\0'),
    ],
    ids=['null client ID', 'empty client ID', 'large', 'large, without acks', 'not flexible', 'extra byte'],
)
def test_faulty_produce_request_stays_a_request(request_):
    sides, remarks = read(framed(request_))
    assert sides == ['request'] and 'If they are a response, use --response' in remarks


@pytest.mark.parametrize('client_id', [b'rdkafka', b'producer-1', b'console-producer', b'confluent-kafka-python'])
def test_first_32_bytes_of_a_produce_request_stay_a_request(client_id):
    request = produce(len(client_id).to_bytes(2) + client_id, number=3)
    assert read(framed(request)[:32])[0] == ['request']


@pytest.mark.parametrize('topics', [1, 3])
def test_first_32_bytes_of_a_response_are_no_request(topics):
    response = struct.pack('>iih6siihq', 2, topics, 6, b'orders', 1, 0, 0, 41) + bytes(200)  # Produce v0
    assert 'request' not in read(framed(response)[:32])[0]


def test_request_with_extra_bytes_is_no_response_with_an_unprintable_name():
    """With this correlation ID and client ID, all of the body could be the group of a DeleteGroups response."""
    body = struct.pack('>xxhiBB3sBiB', -1, 30000, 2, 4, b'av0', 2, 0, 78) + BATCH.ljust(77, b'\0')[:77] + bytes(3)
    request = struct.pack('>hhih2s', PRODUCE, 10, 9, 2, b'ck') + body
    assert read(framed(request + bytes(2)))[0] == ['request']


def test_request_that_fails_after_its_topic_is_not_doubted():
    assert read(framed(produce(EMPTY)[:-5])) == (['request'], '')


def test_response_with_a_fault_at_its_end_is_no_request():
    response = struct.pack('>iih4siihq', 1, 1, 4, b'yarn', 1, 0, 0, 41)  # Produce v0
    assert read(framed(response + b'\0'))[0] == ['response']


def test_assignment_in_a_response_is_not_the_topic_of_a_request():
    assignment = struct.pack('>hih4siii', 0, 1, 4, b'yarn', 1, 0, 0)
    response = struct.pack('>iihi', 1, 0, 0, len(assignment)) + assignment  # SyncGroup v1
    assert read(framed(response))[0] == ['response']
    assert read(framed(produce(EMPTY, version=1, start=b'')))[0] == ['request']


def test_dump_that_was_not_tried_is_a_request_only_by_an_earlier_header(monkeypatch):
    monkeypatch.setattr(candidates, 'MAX_GUESSES', 1)
    monkeypatch.setattr(candidates, 'MAX_NEW_HEADERS', 1)
    first, second = (framed(produce(EMPTY, number=number, start=b'')) for number in (50, 51))
    assert read(first, second, framed(fetched(3)))[0] == ['request', 'request', 'response']


def test_large_bytes_that_fit_nothing_are_refused():
    sides, refusal = read(b'\xfe' * 4 * guessing.MAX_GUESSED)
    assert sides == [] and 'to one. Name them with --request' in refusal


@pytest.mark.parametrize(
    ('message', 'options'),
    [(fetched(1, BATCH * 3), ['--response', 'Fetch:4']), (produce(NAMED, records=BATCH * 3), [])],
    ids=['Fetch', 'Produce'],
)
def test_whole_batches_of_a_cut_message_without_a_size_are_shown(kafkashark, message, options):
    output, errors = kafkashark('records', '-', *options, stdin=message[:-30].hex().encode())
    assert output.count('spun and dyed') == output.count('"yarn"') == 2 and 'its size is made up' in errors


def test_response_whose_last_batch_the_broker_has_cut_is_whole(messages):
    (line,), errors = messages(fetched(1, (BATCH * 3)[:-30]).hex(), '--response', 'Fetch:4')
    assert 'incomplete' not in line and 'abridged' not in errors


def test_binary_request_is_not_taken_for_a_capture_without_a_magic_number(kafkashark, tmp_path):
    """Wireshark's format CSIDS takes the size for a time, and the version for the length of a packet."""
    large = kafkarecords.batch([kafkarecords.record(0, None, b'x' * 70_000)])
    body = struct.pack('>xxhiBB4sBi', -1, 30000, 2, 5, b'yarn', 2, 0)
    length = len(large) + 1
    varint = bytes([length & 0x7F | 0x80, length >> 7 & 0x7F | 0x80, length >> 14])
    request = struct.pack('>hhi', PRODUCE, 10, 2) + EMPTY + body + varint + large + bytes(3)
    (path := tmp_path / 'request.bin').write_bytes(framed(request))
    assert kafkashark('explain', path)[0].startswith('ProduceRequest v10')
