"""A producer on a link that loses packets: who is blamed, and whether it has recovered.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import gzip

import pytest

import kafkarecords
from kafkatraffic import Traffic, batch
from tcp_steps import MSS, acknowledge, found, repeat, send_segments


def stall(net, segments):
    """A request of this many segments is not acknowledged for 12 s. Returns the client and its first position."""
    client = net.connect().produce(batch())
    start, frames = send_segments(client, True, client.produce_bytes(batch(size=MSS * segments - 500)))
    repeat(net, frames[0], 400, 800, 1600, 3200, 6400)
    return client, start


@pytest.mark.parametrize(('is_complete', 'outcome'), [(True, 'recovered'), (False, 'failed')])
def test_a_part_of_the_stalled_bytes_is_no_recovery(tmp_path, is_complete, outcome):
    def build(net):
        client, start = stall(net, 3)
        acknowledge(client, False, start + MSS)
        if is_complete:
            client.answer()

    assert found(build, tmp_path)['no_progress']['outcome'] == outcome


@pytest.mark.parametrize(('is_complete', 'outcome'), [(True, 'recovered'), (False, 'failed')])
def test_an_old_response_that_arrives_is_no_recovery_while_requests_stall(tmp_path, is_complete, outcome):
    def build(net):
        client = net.connect()
        first = client.next[False]
        client.produce(batch())
        response, last = net.frames[-1], client.next[False]
        client.next[False] = first
        client.send(True, client.produce_bytes(batch()))
        request, client.next[False] = net.frames[-1], last
        for timeout in 400, 800, 1600, 3200, 6400:
            repeat(net, response, timeout)
            repeat(net, request, 0)
        client.control(True)
        if is_complete:
            client.answer()

    assert found(build, tmp_path)['no_progress']['outcome'] == outcome


@pytest.mark.parametrize('is_in_network', [True, False])
def test_bytes_that_the_broker_still_lacks_are_no_fault_of_the_capture(tmp_path, is_in_network):
    """Captured at the broker. Only the first of three missing segments is seen later."""

    def build(net):
        client = net.connect().produce(batch())
        start, frames = send_segments(client, True, client.produce_bytes(batch(size=3 * MSS - 500)))
        del net.frames[-3:]
        client.control(True)
        repeat(net, frames[0], 3000)
        acknowledge(client, False, start + MSS if is_in_network else client.next[True])

    assert ('dropped_packets' in found(build, tmp_path)) != is_in_network


def backlog(tmp_path, is_compressed=False, is_lossy=False, sending=0):
    """One request in each second, whose records are half a second older than those of the previous one."""

    def build(net):
        client, records = net.connect(), [kafkarecords.record(i, None, b'v') for i in range(5)]
        packed = {'attributes': 1, 'payload': gzip.compress(b''.join(records))} if is_compressed else {}
        for i in range(30):
            time = 1000 * Traffic.START + 500 * i
            request = client.produce_bytes(
                kafkarecords.batch(records, base_timestamp=time, max_timestamp=time, **packed)
            )
            client.send(True, request[:30])
            net.pause(sending)
            if is_lossy:
                net.frames.append(net.frames[-1])
            client.send(True, request[30:])
            client.answer()
            net.pause(1000 - sending)

    return found(build, tmp_path)['producer_backlog']


@pytest.mark.parametrize('sending', [0, 900])
@pytest.mark.parametrize('is_compressed', [True, False])
def test_compression_is_advised_only_to_a_producer_without_it(tmp_path, is_compressed, sending):
    assert ('compression.type' in backlog(tmp_path, is_compressed, sending=sending)['advice']) != is_compressed


@pytest.mark.parametrize('is_lossy', [True, False])
def test_a_producer_that_waits_for_retransmissions_does_not_fill_the_link(tmp_path, is_lossy):
    finding = backlog(tmp_path, is_lossy=is_lossy, sending=900)
    assert finding['summary'].endswith('waits for retransmissions' if is_lossy else 'more than the link carries')
    assert ('Send fewer bytes' in finding['advice']) != is_lossy
