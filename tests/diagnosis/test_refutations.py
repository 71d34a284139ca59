"""No later success in a recorded capture refutes a claim about a failure, a stop or a loss of records.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import lzma
import pathlib

import pytest

import refutations
from client_steps import run, writing
from kafkatraffic import Traffic, batch
from recorded_captures import CAPTURES, joined

HERE = pathlib.Path(__file__).parent
SAMPLES = {name: (pathlib.Path(path), joined(options)) for name, (path, options) in CAPTURES.items()} | {
    f'{path.parent.name}/{path.name}': (path, []) for path in sorted(HERE.glob('*/*.pcap*'))
}
NOT_LEADER, OUT_OF_ORDER = 6, 45


@pytest.mark.parametrize('name', SAMPLES)
def test_no_claim_is_refuted(tmp_path, name):
    path, options = SAMPLES[name]
    if path.suffix == '.xz':
        (tmp_path / path.stem).write_bytes(lzma.decompress(path.read_bytes()))
        path = tmp_path / path.stem
    assert refutations.refuted(refutations.claims_of(path, *options), path, *options) == []


def lose_a_batch(net, goes_on):
    client = net.connect().produce(batch(sequence=0)).produce(batch(sequence=1), error=OUT_OF_ORDER)
    if goes_on:
        client.produce(batch(sequence=1))


def stop_writing(net, goes_on):
    client, other = net.connect(), writing(net.connect('other'))
    run(net, 20, writing(client), other)
    run(net, 20, other)
    if goes_on:
        client.produce(batch())


def fail_to_write(net, goes_on):
    client = net.connect()
    run(net, 15, lambda: client.produce(batch(), error=NOT_LEADER))
    if goes_on:
        net.connect(broker='10.0.0.3').produce(batch())


def wait_for_a_fetch(net, goes_on):
    client = net.connect().fetch(0, HighWatermark=0)
    client.ask('Fetch', 11, MaxWaitMs=500).control(False)
    run(net, 15, writing(net.connect('other', '10.0.0.3')))
    if goes_on:
        net.connect(broker='10.0.0.3').fetch(0, HighWatermark=0)


@pytest.mark.parametrize(
    ('build', 'words'),
    [
        (lose_a_batch, 'OUT_OF_ORDER_SEQUENCE_NUMBER'),
        (stop_writing, 'Stopped: app'),
        (fail_to_write, 'could not write to orders'),
        (wait_for_a_fetch, 'could not read'),
    ],
)
def test_the_audit_refutes_a_claim_if_the_capture_goes_on_with_a_success(tmp_path, build, words):
    short, long = tmp_path / 'short.pcap', tmp_path / 'long.pcap'
    for path in short, long:
        build(net := Traffic(), goes_on=path == long)
        net.write(path)
    claims = [claim for claim in refutations.claims_of(short) if words in claim[0]]
    assert claims
    assert refutations.refuted(claims, short) == []
    assert len(refutations.refuted(claims, long)) == len(claims)
