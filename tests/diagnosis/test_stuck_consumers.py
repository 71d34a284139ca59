"""A consumer that fetches the same records again: when that is a fault, and whether one record is to blame.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from pathlib import Path

import pytest

from kafkatraffic import Client, batch
from scenes import Scene

MIB = 1 << 20
LARGEST = 2**31 - 1
SKIPPING = '--reset-offsets'
PARTIAL = 'takes a whole batch for a partial one'


@pytest.fixture
def net(tmp_path: Path) -> Scene:
    return Scene(tmp_path)


def fetch(client: Client, offset: int, size: int = MIB, first: int = 3, pause: int = 300) -> None:
    """The response has a batch of 20 records from the offset `first` on."""
    partition = {'FetchOffset': offset, 'PartitionMaxBytes': size}
    client.ask('Fetch', 11, MaxBytes=50 * MIB, Topics=[{'Topic': 'orders', 'Partitions': [partition]}])
    client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'HighWatermark': 99, 'Records': batch(20, first)}]}])
    client.capture.pause(pause)


def begin(net: Scene) -> Client:
    """The consumer gets past the records before offset 3."""
    return net.connect().join(1).fetch(0, HighWatermark=99, Records=batch(3))


def alarms(net: Scene) -> list[dict]:
    return [finding for finding in net.lines('findings') if finding['severity'] != 'note']


@pytest.mark.parametrize(('pause', 'causes'), [(0, []), (100, []), (200, ['stuck_offset'])])
def test_a_test_that_reads_one_offset_for_a_moment_is_not_stuck(net: Scene, pause: int, causes: list[str]) -> None:
    client = begin(net)
    for _ in range(8):
        fetch(client, 3, pause=pause)
    assert [finding['cause'] for finding in alarms(net)] == causes


@pytest.mark.parametrize(
    ('sizes', 'has_grown'),
    [([1, 2, 4, 8, 16, 32], True), ([1, 2, 4, 8, 8, 8], True), ([4] * 6, False), ([1, 2, 1, 2, 1, 1], False)],
    ids=str,
)
def test_a_library_that_asks_for_more_bytes_is_not_told_to_skip(net: Scene, sizes: list[int], has_grown: bool) -> None:
    client = begin(net)
    for size in sizes:
        fetch(client, 3, size * MIB)
    [found] = alarms(net)
    assert (PARTIAL in found['summary']) == has_grown
    assert (f'to {sizes[-1] * MIB} bytes' in found['evidence']) == has_grown
    assert (SKIPPING in found['advice']) != has_grown


@pytest.mark.parametrize(
    ('offset', 'size', 'skips'),
    [(3, MIB, False), (7, MIB, True), (7, LARGEST, False)],
    ids=['no record was passed', 'records of the batch were passed', 'the size may have grown before'],
)
def test_a_consumer_that_was_stuck_before_the_capture(net: Scene, offset: int, size: int, skips: bool) -> None:
    client = net.connect(late=True).heartbeat()
    for _ in range(6):
        fetch(client, offset, size)
    [found] = alarms(net)
    assert found['cause'] == 'stuck_offset'
    assert (SKIPPING in found['advice']) == skips
    assert 'or on every record' in found['advice']


@pytest.mark.parametrize(('size', 'skips'), [(MIB, True), (LARGEST, False)])
def test_the_largest_size_speaks_against_the_record_although_another_partition_advances(
    net: Scene, size: int, skips: bool
) -> None:
    client = net.connect(late=True).heartbeat()
    for offset in range(0, 50, 5):
        asked = [{'FetchOffset': 3, 'PartitionMaxBytes': size}, {'Partition': 1, 'FetchOffset': offset}]
        served = [
            {'HighWatermark': 99, 'Records': batch(20, 3)},
            {'PartitionIndex': 1, 'HighWatermark': 99, 'Records': batch(5, offset)},
        ]
        client.ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': asked}])
        client.answer(Responses=[{'Topic': 'orders', 'Partitions': served}])
        net.pause(300)
    [found] = alarms(net)
    assert (SKIPPING in found['advice']) == skips


def test_a_size_that_an_operator_raises_for_a_restart_does_not_blame_the_library(net: Scene) -> None:
    for generation in range(1, 11):
        client = net.connect().join(generation)
        size = MIB if generation < 6 else 10 * MIB
        fetch(client, 3, size)
        fetch(client, 23, size, first=23)
        client.close()
        net.pause(3000)
    [summary] = [found['summary'] for found in alarms(net) if found['cause'] == 'stuck_offset']
    assert PARTIAL not in summary


def test_an_outage_of_a_service_is_ruled_out_before_a_record_is_skipped(net: Scene) -> None:
    client = begin(net)
    for _ in range(6):
        fetch(client, 3)
    [found] = alarms(net)
    steps = ['a service that it needs is down', 'about the content of the record at offset 3', 'skip nothing', SKIPPING]
    assert sorted(steps, key=found['advice'].index) == steps


@pytest.mark.parametrize('is_late', [False, True])
@pytest.mark.parametrize(('groups', 'argument'), [([], None), (['billing'], 'billing'), (['a', 'b'], 'GROUP')], ids=str)
def test_only_a_group_can_be_reset(net: Scene, is_late: bool, groups: list[str], argument: str | None) -> None:
    client = net.connect(late=is_late)
    for group in groups:
        client.ask('Heartbeat', 2, GroupId=group, GenerationId=1, MemberId='a').answer()
    for _ in range(6):
        fetch(client, 7)
    [found] = alarms(net)
    assert (SKIPPING in found['advice']) == bool(groups)
    assert (f'--group {argument} ' in found['advice']) == bool(groups)
    assert ('shows no group of this consumer' in found['advice']) != bool(groups)


def test_the_verdict_follows_a_stuck_consumer_with_its_own_harm(net: Scene) -> None:
    quick, slow = net.connect('quick'), net.connect('slow')
    for number in range(7):
        fetch(slow, 5)
        for _ in range(4 if number > 2 else 0):
            fetch(quick, 7, pause=100)
        net.pause(1000)
    verdict = net.page()
    assert re.search(r'ERROR +quick \S+ is stuck at offset 7 [^:]* From [\d:]+ UTC: quick \S+ could not', verdict)
    assert 'slow (10.0.0.1) could not get past offset 5' in verdict


@pytest.mark.parametrize('pause', [0, 400])
def test_a_library_that_steps_over_a_batch_has_not_recovered(net: Scene, pause: int) -> None:
    client = begin(net)
    for size in 1, 2, 4, 8, 16:
        fetch(client, 3, size * MIB, pause=pause)
    for offset in range(4, 23):
        fetch(client, offset, 16 * MIB, pause=pause)
    net.pause(11000)
    fetch(client, 23, 16 * MIB, first=23)
    client.commit(43)
    [found] = alarms(net)
    assert (found['cause'], found['severity'], found['outcome']) == ('stuck_offset', 'error', 'failed')
    assert 'loses the records from offset 3 to at least offset 21 of orders-0' in found['summary']
    assert SKIPPING not in found['advice']
    assert 'recovered' not in net.page()


@pytest.mark.parametrize('sizes', [[1, 1, 1], [1, 2, 4]], ids=str)
def test_a_consumer_that_reads_one_record_at_a_time_loses_none(net: Scene, sizes: list[int]) -> None:
    client = begin(net)
    for size in sizes:
        fetch(client, 3, size * MIB)
    for offset in range(4, 23):
        fetch(client, offset)
    assert alarms(net) == []
