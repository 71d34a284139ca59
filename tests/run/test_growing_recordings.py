"""The reader of blocks takes a recording in pieces. It reports what is lost, but not what is still being written.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import socket
import struct
import types

import pytest

from kafkashark.commands.run import keys
from kafkashark.commands.run.blocks import sorting
from kafkashark.commands.run.blocks.tail import Tail
from kafkashark.commands.run.events import CONNECTS, HEADER, MAGIC, RECEIVES, SENDS, TRAILER
from kafkashark.commands.run.openings import Opening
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
    """The master secret of each connection equals its client random here. Other workers share the key log."""
    trials = []

    def decrypted(_recording, connections, log):
        trials.append(log)
        return {one for one in connections if log.count(b'%s %s' % ((one.opening.client_random,) * 2))}

    def hello_with(random):
        return b'\x16\x03' + bytes(9) + random.to_bytes(32) + b'\0'

    def selection(excerpt, key_logs, earlier_trials, _ports):
        for connection in excerpt.connections:
            random = 100 * connection.number  # The fixture has opened the connection 0.
            connection.opening = Opening(0, True, b'%064x' % random, hello_with(random), hello_with(random))
        found = keys.Keys(excerpt, key_logs, earlier_trials)
        return types.SimpleNamespace(kafka=set(), ports=set(), without_keys=set(), keys=found.of(excerpt.connections))

    monkeypatch.setattr(keys, 'decrypted', decrypted)
    monkeypatch.setattr(sorting, 'Selection', selection)
    monkeypatch.delenv('SSLKEYLOGFILE', raising=False)
    sorter = sorting.Sorter(tmp_path)
    for number in range(100, 3100, 100):
        hello = hello_with(number)
        for kind, data in (CONNECTS, ADDRESS * 2), (SENDS, hello), (RECEIVES, hello):
            file.write(event(kind, number, data, cookie=number))
        with open(tmp_path / 'keys', 'a') as log:
            for secret in range(number, number + 1 + foreign):
                log.write(f'RSA Session-ID:{secret:060x}ffff Master-Key:{secret:064x}\n')
        _, found = sorter.sort(*tail.read(number))
        assert found == b'CLIENT_RANDOM %064x %064x\n' % (number, number), number

    file.write(event(SENDS, 4000, b'the first request of an idle connection', cookie=100))
    _, found = sorter.sort(*tail.read(4000))
    assert found == b'CLIENT_RANDOM %064x %064x\n' % (100, 100)
    assert len(trials) == 30 * (1 + foreign)
