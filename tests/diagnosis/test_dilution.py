"""Healthy traffic in the same capture does not hide a fault.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pytest

from kafkatraffic import batch
from tcp_steps import found

SINGLE, SEVERAL = batch(), batch(8)


def produce(client, count, records, pause, round_trip=0):
    """Times are in milliseconds, and each exchange takes two more."""
    for _ in range(count):
        client.stream(True, client.produce_bytes(records))
        client.capture.pause(round_trip)
        client.answer()
        client.capture.pause(pause)


def mixed(client):
    for _ in range(400):
        produce(client, 1, SINGLE, 0)
        produce(client, 1, SEVERAL, 0)


HEALTHY = {
    'batches': lambda client: produce(client, 1000, SEVERAL, 20),
    'every other request has one record': mixed,
    'single records at a low rate': lambda client: produce(client, 1500, SINGLE, 70),
}


@pytest.mark.parametrize('is_healthy_first', [True, False])
@pytest.mark.parametrize('healthy', HEALTHY)
@pytest.mark.parametrize(
    ('count', 'pause', 'round_trip'),
    [
        pytest.param(900, 14, 0, id='busy'),
        pytest.param(400, 0, 38, id='synchronous'),
        pytest.param(50, 0, 280, id='long round trip'),
    ],
)
def test_no_batching_beside_healthy_traffic(tmp_path, healthy, is_healthy_first, count, pause, round_trip):
    def build(net):
        client = net.connect()
        steps = [HEALTHY[healthy], lambda client: produce(client, count, SINGLE, pause, round_trip)]
        for step in steps if is_healthy_first else reversed(steps):
            step(client)

    assert found(build, tmp_path)['no_batching']['severity'] == 'warning'


@pytest.mark.parametrize('healthy', HEALTHY)
def test_a_short_burst_of_single_records_is_harmless(tmp_path, healthy):
    def build(net):
        client = net.connect()
        HEALTHY[healthy](client)
        produce(client, 150, SINGLE, 0)
        net.pause(3000)
        HEALTHY[healthy](client)

    assert 'no_batching' not in found(build, tmp_path)


@pytest.mark.parametrize('burst', [150, 250, 290, 400])
def test_a_burst_is_not_averaged_with_the_low_rate_after_it(tmp_path, burst):
    def build(net):
        client = net.connect()
        produce(client, burst, SINGLE, 0)
        produce(client, 3000, SINGLE, 48)

    assert 'no_batching' not in found(build, tmp_path)


@pytest.mark.parametrize('count', [2000, 2070])
def test_no_batching_has_the_numbers_of_the_fault(tmp_path, count):
    def build(net):
        client = net.connect()
        produce(client, count - 1, SINGLE, 0)
        produce(client, 3000, SINGLE, 48)  # the first of them still follows at once

    finding = found(build, tmp_path)['no_batching']
    assert ' 500 Produce requests a second' in finding['summary']
    assert finding['evidence'].startswith(f'At least {count} Produce requests in {count / 500:.1f} s')


@pytest.mark.parametrize(
    'turns',
    [
        pytest.param([((0,), 40), ((1,), 40), ((2,), 40)], id='three partitions'),
        pytest.param([((i,), 30) for i in range(6)], id='six partitions'),
        pytest.param([((0,), 30), ((1,), 30), ((2,), 60)], id='the last is larger'),
        pytest.param([((i % 3,), 30) for i in range(7)], id='several rounds'),
        pytest.param([((0, 1), 30), ((2,), 30)], id='two at a time'),
    ],
)
def test_partitions_that_are_written_in_turn_are_not_hot(tmp_path, turns):
    def build(net):
        client = net.connect().metadata(leaders=(1,) * 6)
        for partitions, seconds in turns:
            for _ in range(seconds):
                for partition in partitions:
                    client.produce(batch(100, size=50), partition)
                net.pause(1000)

    assert 'hot_partition' not in found(build, tmp_path)


def test_a_hot_partition_says_from_which_frame_it_counts(tmp_path):
    frames = []

    def build(net):
        client = net.connect().metadata(leaders=(1, 1, 1))
        for i in range(30):
            client.produce(batch(50), i % 3)
        net.pause(6000)
        frames.append(len(net.frames) + 1)
        produce(client, 40, batch(50, size=50), 1000)

    evidence = found(build, tmp_path)['hot_partition']['evidence']
    assert evidence.startswith(f'From frame {frames[0]} on, it receives 2000 of 2000 records')


@pytest.mark.parametrize(('prompt', 'is_nagle'), [(range(48, 60), True), (range(0, 60, 5), False)])
def test_nagle_after_pauses_of_the_application(tmp_path, prompt, is_nagle):
    def build(net):
        client = net.connect()
        for i in range(60):
            request = client.produce_bytes(SEVERAL)
            client.send(True, request[:30])
            net.pause(40)
            client.control(False)
            net.pause(0 if i in prompt else 60)
            client.send(True, request[30:])
            client.answer()

    assert ('nagle_delay' in found(build, tmp_path)) == is_nagle
