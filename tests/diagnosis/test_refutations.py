"""No later success in a recorded capture refutes a claim about a failure, a stop or a loss of records.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pathlib

import pytest

import refutations
from client_steps import run, writing
from kafkatraffic import batch
from recorded_captures import CAPTURES, joined, unpacked
from share_steps import ACCEPT, BROKER, Queue

HERE = pathlib.Path(__file__).parent
SAMPLES = {name: (pathlib.Path(path), joined(options)) for name, (path, options) in CAPTURES.items()} | {
    f'{path.parent.name}/{path.name}': (path, []) for path in sorted(HERE.glob('*/*.pcap*'))
}
HOST, OTHER_BROKER = '10.0.0.1', '10.0.0.3'
NOT_LEADER, OUT_OF_ORDER = 6, 45


@pytest.mark.parametrize('name', SAMPLES)
def test_no_claim_is_refuted(tmp_path, name):
    path, options = SAMPLES[name]
    path = unpacked(path, tmp_path)
    assert refutations.refuted(refutations.claims_of(path, *options), path, *options) == []


def lose_a_batch(net, goes_on):
    client = net.dial(HOST, BROKER).produce(batch(sequence=0)).produce(batch(sequence=1), error=OUT_OF_ORDER)
    if goes_on:
        client.produce(batch(sequence=1))


def stop_writing(net, goes_on):
    client, other = net.dial(HOST, BROKER), writing(net.dial(HOST, BROKER, client_id='other'))
    run(net, 20, writing(client), other)
    run(net, 20, other)
    if goes_on:
        client.produce(batch())


def fail_to_write(net, goes_on):
    client = net.dial(HOST, BROKER)
    run(net, 15, lambda: client.produce(batch(), error=NOT_LEADER))
    if goes_on:
        net.dial(HOST, OTHER_BROKER).produce(batch())


def wait_for_a_fetch(net, goes_on):
    client = net.dial(HOST, BROKER).fetch(0, HighWatermark=0)
    client.ask('Fetch', 11, MaxWaitMs=500).control(False)
    run(net, 15, writing(net.dial(HOST, OTHER_BROKER, client_id='other')))
    if goes_on:
        net.dial(HOST, OTHER_BROKER).fetch(0, HighWatermark=0)


def hold_a_record(net, goes_on):
    net.started().fetch(net.produce())
    net.spend(30, net.produce)
    if goes_on:
        net.worker('two', '10.0.0.12').process([6], ACCEPT, count=2)


def give_up_a_record(net, goes_on):
    worker = net.started()
    worker.release(offsets := net.produce(), 5)
    worker.poll(12)
    if goes_on:
        worker.fetch(offsets, 6)


@pytest.mark.parametrize(
    ('build', 'words'),
    [
        (lose_a_batch, 'OUT_OF_ORDER_SEQUENCE_NUMBER'),
        (stop_writing, 'Stopped: app'),
        (fail_to_write, 'could not write to orders'),
        (wait_for_a_fetch, 'could not read'),
        (hold_a_record, 'made no progress in'),
        (give_up_a_record, 'gave up at least 1 record'),
    ],
)
def test_the_audit_refutes_a_claim_if_the_capture_goes_on_with_a_success(tmp_path, build, words):
    short, long = tmp_path / 'short.pcap', tmp_path / 'long.pcap'
    for path in short, long:
        build(net := Queue(path), goes_on=path == long)
        net.save()
    claims = [claim for claim in refutations.claims_of(short) if words in claim[0]]
    assert claims
    assert refutations.refuted(claims, short) == []
    assert len(refutations.refuted(claims, long)) == len(claims)
