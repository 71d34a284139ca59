"""A broker refuses an idempotent batch for ever once it has accepted a later one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct
from pathlib import Path

import pytest

import kafkarecords
from kafkatraffic import Client, batch
from node_steps import NOT_LEADER, accept_write
from scenes import Scene

OUT_OF_ORDER = 45
LAST_SEQUENCE = 2**31 - 1


@pytest.fixture
def net(tmp_path: Path) -> Scene:
    return Scene(tmp_path)


def write(client: Client, records: bytes, offset: int) -> None:
    client.stream(True, client.produce_bytes(records))
    accept_write(client, offset)


def retry(client: Client, sequence: int, times: int = 12) -> None:
    for _ in range(times):
        client.capture.pause(1000)
        client.produce(batch(sequence=sequence), error=OUT_OF_ORDER)


def in_next_epoch(records: bytes) -> bytes:
    octets = bytearray(records)
    struct.pack_into('>h', octets, 51, 1)
    struct.pack_into('>I', octets, 17, kafkarecords.crc32c(octets[21:]))
    return bytes(octets)


def alarms(net: Scene) -> list[dict]:
    return [finding for finding in net.lines('findings') if finding['severity'] != 'note']


@pytest.mark.parametrize(('first', 'second'), [(0, 1), (LAST_SEQUENCE, 0)])
@pytest.mark.parametrize('shows_refusal', [True, False])
def test_an_overtaken_batch_is_one_problem(net: Scene, first: int, second: int, shows_refusal: bool) -> None:
    client = net.connect()
    if shows_refusal:
        client.produce(batch(sequence=first), error=NOT_LEADER)
    write(client, batch(sequence=second), 0)
    retry(client, first)
    [found] = alarms(net)
    assert (found['cause'], found['severity'], found['count']) == ('producer_gap', 'error', 12)
    assert 'has overtaken an earlier one in orders-0' in found['summary']
    assert f'the batch with the sequence number {second}.' in found['evidence']
    assert f'the sequence number {first} of the same epoch' in found['evidence']


def test_later_batches_are_no_recovery_of_the_overtaken_one(net: Scene) -> None:
    client = net.connect().produce(batch(sequence=0), error=NOT_LEADER)
    for sequence in range(1, 5):
        write(client, batch(sequence=sequence), sequence - 1)
        retry(client, 0, 1)
    write(client, batch(sequence=5), 4)
    [found] = alarms(net)
    assert 'accepted and rejected in turns' in found['harm']


def test_writes_of_other_producers_do_not_hide_the_later_batch(net: Scene) -> None:
    client = net.connect()
    write(client, batch(sequence=1), 0)
    retry(client, 0, 1)
    other = net.connect('other')
    for offset in range(1, 20):
        write(other, batch(size=offset), offset)
    retry(client, 0)
    assert [(found['cause'], found['count']) for found in alarms(net)] == [('producer_gap', 13)]


def test_an_old_batch_that_was_written_is_not_called_overtaken(net: Scene) -> None:
    client = net.connect()
    for sequence in range(10):
        write(client, batch(sequence=sequence), sequence)
    retry(client, 0)
    summaries = [found['summary'] for found in alarms(net)]
    assert summaries
    assert not any('overtaken' in summary for summary in summaries)


@pytest.mark.parametrize('difference', ['epoch', 'client', 'lower', 'written'])
def test_other_acknowledgments_show_no_overtaking(net: Scene, difference: str) -> None:
    client = net.connect()
    if difference == 'written':
        write(client, batch(sequence=5), 0)
    records = batch(sequence=4 if difference == 'lower' else 6)
    writer = net.connect('other') if difference == 'client' else client
    write(writer, in_next_epoch(records) if difference == 'epoch' else records, 1)
    retry(client, 5)
    summaries = [found['summary'] for found in alarms(net)]
    assert summaries
    assert not any('overtaken' in summary for summary in summaries)
