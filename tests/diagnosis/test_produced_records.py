"""Records that a producer duplicates, loses or dates wrongly.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import kafkarecords
from kafkatraffic import ACK, FIN, batch
from producer_steps import NOW, dated, finding, send, write
from scenarios import findings, scenario

HOUR = 3600000


@scenario('have written at least 6 duplicate records to orders', 'offset 72')
def duplicate_records(net, faulty):
    client = write(net.connect(), dated(6), *((66, 7) if faulty else (-1, 19)))
    write(client, dated(6), 72)


@pytest.mark.parametrize(
    ('writes', 'count'),
    [
        pytest.param(
            [(dated(6), 0, 7), (dated(12, NOW, NOW + 5), 6, 7), (dated(18, NOW, NOW + 9), 18)], 18, id='rebuilt'
        ),
        pytest.param([(dated(2), 0, 7), (dated(3, NOW + 1), 2, 20), (dated(5, NOW, NOW + 1), 5)], 5, id='merged'),
        pytest.param([(dated(6), 0, 7), (dated(6), -1, 19), (dated(6), 6)], 6, id='refused in between'),
        pytest.param([(kafkarecords.message(0, None, b'v'), n, 7 - 7 * n) for n in (0, 1)], 1, id='format 0'),
        pytest.param([(dated(6), 0), (dated(6), 6)], 0, id='equal batches'),
        pytest.param([(dated(6), 0, 7), (dated(6, NOW + 1), 6)], 0, id='no retry'),
        pytest.param([(dated(6), 10, 7), (dated(6), 10)], 0, id='truncated'),
        pytest.param([(batch(6, sequence=0), 0, 7), (batch(6, sequence=0), 0)], 0, id='idempotent'),
    ],
)
def test_retries_after_errors(tmp_path, writes, count):
    def build(net):
        client = net.connect()
        for arguments in writes:
            write(client, *arguments)

    found = finding('duplicate_records', build, tmp_path)
    assert f'have written at least {count} duplicate' in found if count else not found


@pytest.mark.parametrize(
    ('offset', 'expected'),
    [
        (10, None),
        (14, 'warning: Retries of app (10.0.0.1) have probably written at least 4 duplicate records to orders'),
        (19, 'warning: Retries of app (10.0.0.1) have probably written at least 9 duplicate records to orders'),
        (500, 'note: Retries of app (10.0.0.1) may have written 9 duplicate records to orders'),
    ],
)
def test_retries_without_a_response(tmp_path, offset, expected):
    def build(net):
        first, second = dated(4, NOW + 1), dated(5, NOW + 2)
        send(send(write(net.connect(), dated(10), 0), first), second).control(True, FIN | ACK)
        write(write(net.connect(), first, offset), second, offset + 4)

    assert finding('duplicate_records', build, tmp_path) == expected


def fire_and_forget(net):
    client = net.connect().metadata()
    for count, size in (5, 1), (1, 30000), (2, 1):
        send(client, dated(count, size=size), acks=0)
    return client


@scenario('app (10.0.0.1) loses records for orders', 'has not restarted')
def acks0_loss(net, faulty):
    fire_and_forget(net).close(by_client=not faulty)
    net.connect().metadata()


def idle(net):
    client = fire_and_forget(net)
    net.pause(600000)
    client.close(by_client=False)


def restart(net):
    fire_and_forget(net).close(by_client=False)
    net.refuse()
    net.pause(10000)


def uncaptured_fin(net):
    client = fire_and_forget(net)
    client.next[True] += 1
    client.control(False, FIN | ACK)


def later_response(net):
    fire_and_forget(net).metadata().close(by_client=False)


@pytest.mark.parametrize('build', [idle, restart, uncaptured_fin, later_response])
def test_closes_that_reject_nothing(tmp_path, build):
    assert not finding('acks0_loss', lambda net: [(build(net), net.connect().metadata()) for _ in range(3)], tmp_path)


@pytest.mark.parametrize('closes', [1, 3])
def test_producer_that_reconnects_late(tmp_path, closes):
    def build(net):
        for _ in range(closes):
            send(net.connect().metadata(), dated(2), acks=0).close(by_client=False)
            net.pause(20000)

    expected = 'error: app (10.0.0.1) probably loses records for orders, and with acks=0 it is not told'
    assert finding('acks0_loss', build, tmp_path) == (expected if closes > 1 else None)


@scenario('Records from app (10.0.0.1) for orders are rejected', '2.0 h after')
def wrong_timestamps(net, faulty):
    client = net.connect()
    for count in 3, 4:
        if faulty:
            write(client, dated(count, NOW + 2 * HOUR), -1, 32)
        else:  # a backfill
            write(client, dated(count, NOW - 9000 * HOUR), 0)


@pytest.mark.parametrize(
    ('writes', 'expected'),
    [
        ([(NOW // 1000, {})], 'warning: Records from app (10.0.0.1) for orders are dated 1970'),
        ([(NOW // 1000, {'LogAppendTimeMs': NOW})], None),
        ([(NOW * 1000, {})], 'warning: Records from app (10.0.0.1) for orders are dated in the future'),
        ([(NOW + 2 * HOUR, {})], 'note: Records from app (10.0.0.1) for orders are dated in the future'),
        (
            [(NOW, {}), (NOW + 2 * HOUR, {})],
            'warning: Records from app (10.0.0.1) for orders are dated in the future',
        ),
        ([(0, {}), (0, {'LogStartOffset': 0})], None),
        (
            [(0, {}), (0, {'LogStartOffset': 2})],
            'error: Records from app (10.0.0.1) for orders are dated 1970, and deleted early',
        ),
        ([(-1, {}), (-1, {'LogStartOffset': 2})], None),
        ([(NOW, {'error': 32})], 'error: Records from app (10.0.0.1) for orders are rejected for a wrong timestamp'),
    ],
)
def test_timestamps(tmp_path, writes, expected):
    def build(net):
        client = net.connect()
        for i, (timestamp, response) in enumerate(writes):
            write(client, dated(2, timestamp), 2 * i, **response)

    assert finding('wrong_timestamps', build, tmp_path) == expected


@pytest.mark.parametrize(('broker', 'is_gap'), [('10.0.0.2', True), ('10.0.0.3', False)])
def test_a_new_leader_proves_no_skipped_sequence_numbers(tmp_path, broker, is_gap):
    def build(net, faulty):
        net.connect().produce(batch(sequence=0))
        net.connect(broker=broker).produce(batch(sequence=9), error=45)

    assert ('producer_gap' in [one['cause'] for one in findings(build, True, tmp_path)]) == is_gap
