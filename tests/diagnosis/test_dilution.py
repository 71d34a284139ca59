"""Healthy traffic in the same capture does not hide a fault.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkatraffic import batch
from test_network import found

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
