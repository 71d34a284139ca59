"""The reader of blocks takes a recording in pieces. It reports what is lost, but not what is still being written.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import random
import socket
import struct

import pytest

import kafkatest
import tlsrecords
from kafkashark.commands.run.blocks import sorting
from kafkashark.commands.run.blocks.tail import Tail
from kafkashark.commands.run.events import CONNECTS, HEADER, MAGIC, RECEIVES, SENDS, TRAILER
from kafkatraffic import Traffic, batch
from mock_registry import AVRO, request, response

TESTER = 7
ADDRESS = struct.pack('=H', socket.AF_INET) + bytes([35, 132, 127, 0, 0, 1])


def event(kind, time, data, cookie=1, tester=TESTER):
    header = HEADER.pack(cookie, time, 0, 0, 0, 0, 0, tester, len(data), 0, 0, 0, kind, 1)
    return MAGIC + header[len(MAGIC) :] + data + TRAILER.pack(time)


@pytest.fixture
def file(tmp_path):
    with open(tmp_path / 'events', 'a+b', buffering=0) as opened:
        opened.write(event(CONNECTS, 1, ADDRESS * 2))
        yield opened


@pytest.fixture
def tail(file):
    return Tail(file.fileno(), TESTER)


@pytest.mark.parametrize('size', [3, 20, HEADER.size, -1])
@pytest.mark.parametrize('following', [b'', event(CONNECTS, 16, ADDRESS * 2, cookie=2)], ids=['last', 'inner'])
def test_a_damaged_event_counts_only_in_its_block(file, tail, size, following):
    file.write(event(SENDS, 15, b'lost')[:size] + following)
    list(tail.read(20))
    assert tail.has_damage(10, 20)
    list(tail.read(40))
    assert not tail.has_damage(30, 40)
    assert tail.has_damage(5, 40)


def test_a_damaged_event_of_another_worker(file, tail):
    file.write(event(SENDS, 15, b'lost', cookie=2, tester=8)[:-1])
    list(tail.read(20))
    assert not tail.has_damage(10, 20)


@pytest.mark.parametrize('size', [20, -1])
def test_an_event_that_is_read_while_it_is_written(file, tail, size):
    whole = event(SENDS, 15, b'slow')
    for part in whole[:size], whole[size:]:
        file.write(part)
        list(tail.read(20))
    assert not tail.has_damage(10, 20)


def test_a_registry_call_that_is_read_while_it_arrives(file, tail, tmp_path):
    sorter = sorting.Sorter(tmp_path)
    answer = response({'schema': AVRO})
    file.write(event(SENDS, 2, request('GET /schemas/ids/1')) + event(RECEIVES, 3, answer[:-9]))
    sorter.sort(*tail.read(20))
    assert sorter.registries.unparsed
    file.write(event(RECEIVES, 4, answer[-9:]))
    sorter.sort(*tail.read(20))
    assert sorter.registries.calls and not sorter.registries.unparsed


@pytest.mark.parametrize('foreign', [0, 12], ids=['alone', 'xdist'])
def test_secrets_with_made_up_session_ids_after_many_connections(file, tail, tmp_path, monkeypatch, foreign):
    """Other workers share the key log. The first connection sends its request only at the end."""
    monkeypatch.delenv('SSLKEYLOGFILE', raising=False)
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    sorter = sorting.Sorter(tmp_path)
    numbers = random.Random(1)
    request_bytes = Traffic().connect().produce_bytes(batch())
    sessions = {}
    for cookie in 100, 200, 300:
        session = sessions[cookie] = tlsrecords.Session(tlsrecords.TLS12_AES128, numbers)
        session.session_id = b''
        file.write(event(CONNECTS, cookie, ADDRESS * 2, cookie=cookie))
        for step, (from_client, flight) in enumerate(session.handshake(), 1):
            file.write(event(SENDS if from_client else RECEIVES, cookie + step, flight, cookie=cookie))
        masters = [session.secrets.by_label['CLIENT_RANDOM'], *(numbers.randbytes(48) for _ in range(foreign))]
        with open(tmp_path / 'keys', 'a') as log:
            log.writelines(f'RSA Session-ID:{numbers.randbytes(32).hex()} Master-Key:{one.hex()}\n' for one in masters)

    for time, cookie in (400, 300), (500, 100):
        file.write(event(SENDS, time, sessions[cookie].records(True, request_bytes)[0], cookie=cookie))
        _, found = sorter.sort(*tail.read(time))
        assert found.decode() == sessions[cookie].secrets.key_log()
