"""Two captures of one connection are read whole, whatever amount has passed between them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import random
import struct

import pytest

import kafkarecords
import replaying
import tlsrecords
from kafkatraffic import Client
from tlstraffic import TlsTraffic

SPACE = 2**32
MIB = 2**20
EXCHANGES = 6  # in each capture
LATER = 10**6  # the first offset in the second capture
PAUSE_MS = 560_000
EDGES = [0, 1, 100, 5000, MIB, 15 * MIB, 17 * MIB, 63 * MIB, 65 * MIB, 1023 * MIB, 1025 * MIB]
SUITES = {'plaintext': None, 'TLS 1.3': tlsrecords.TLS13_AES128, 'TLS 1.2': tlsrecords.TLS12_AES128}


def gaps(numbers):
    """One in each 64 MiB of the sequence space, and some on both sides of its end."""
    sweep = [start + numbers.randrange(64 * MIB) for start in range(0, SPACE, 64 * MIB)]
    return sweep + [SPACE - edge for edge in EDGES] + [2 * SPACE + edge for edge in EDGES]


def connect(net, suite, number, late):
    if suite:
        return net.connect_tls(suite, f'app-{number}', late=late)
    client = Client(net, f'app-{number}', '10.0.0.2', 9092, late, 20000 + number)
    client.SEGMENT = 1448
    return client


def batch(offset, base_offset=0):
    """It has several segments. The key of its record is the offset."""
    return bytes(kafkarecords.batch([kafkarecords.record(0, b'%d' % offset, b'v' * 3000)], base_offset=base_offset))


def read(client, partition, offset):
    client.fetch(offset, PartitionIndex=partition, HighWatermark=offset + 1, Records=batch(offset, offset))


def write(client, partition, offset):
    client.stream(True, client.produce_bytes(batch(offset), partition))
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'Index': partition, 'BaseOffset': offset}]}])


def write_without_acks(client, partition, offset):
    data = [{'Name': 'orders', 'PartitionData': [{'Index': partition, 'Records': batch(offset)}]}]
    client.ask('Produce', 7, Acks=0, TopicData=data).control(False)


def pass_unseen(client, work, gap, bytes_per_exchange):
    exchanges = gap // MIB + 1
    is_from_client = work is not read
    client.next[is_from_client] = (client.next[is_from_client] + gap) % SPACE
    if work is not write_without_acks:
        client.next[not is_from_client] += bytes_per_exchange * exchanges
    client.correlation_id += exchanges
    if hasattr(client, 'session'):
        client.session.writers[is_from_client].number += gap // tlsrecords.MAX_CONTENT
        client.session.writers[not is_from_client].number += exchanges * (work is not write_without_acks)


def two_captures(folder, suite, work, late, all_gaps, bytes_per_exchange=150):
    """Each connection has its own gap. The first capture ends within an exchange, and the second begins within one."""
    net, numbers = TlsTraffic(), random.Random(2)
    clients = [connect(net, suite, number, late) for number in range(len(all_gaps))]
    for partition, client in enumerate(clients):
        for offset in range(EXCHANGES):
            work(client, partition, offset)
        if work is not write_without_acks:
            start = len(net.frames)
            work(client, partition, EXCHANGES)
            del net.frames[numbers.randint(start, len(net.frames)) :]
    net.pause(PAUSE_MS)
    for partition, (client, gap) in enumerate(zip(clients, all_gaps, strict=True)):
        pass_unseen(client, work, gap, bytes_per_exchange)
        start = len(net.frames)
        work(client, partition, LATER - 1)
        del net.frames[start : numbers.randint(start, len(net.frames))]
        for offset in range(LATER, LATER + EXCHANGES):
            work(client, partition, offset)
    capture, keys = net.save(folder)
    return f'-otls.keylog_file:{keys}', str(capture)


def keys_in(node):
    if isinstance(node, dict):
        return [int(node['key'])] if 'key' in node else keys_in([*node.values()])
    return [key for one in node for key in keys_in(one)] if isinstance(node, list) else []


def offsets_by_client(*arguments, passes=('--only-pass',)):
    """The records of the exchanges that a capture has cut are left out."""
    found = {}
    for line in map(json.loads, replaying.run(*passes, '-zkafka,messages', *arguments).splitlines()):
        offsets = [one for one in keys_in(line.get('body')) if one not in (EXCHANGES, LATER - 1)]
        if offsets:
            found.setdefault(line['client_port'], []).extend(offsets)
    return [sorted(offsets) for _, offsets in sorted(found.items())]


def check(arguments, all_gaps):
    whole = [*range(EXCHANGES), *range(LATER, LATER + EXCHANGES)]
    assert dict(zip(all_gaps, offsets_by_client(*arguments), strict=True)) == dict.fromkeys(all_gaps, whole)
    option, capture = arguments
    alarms = [one for one in replaying.findings(capture, option) if one.get('severity', 'note') != 'note']
    assert [one['summary'] for one in alarms if one['cause'] != 'dropped_packets'] == []


@pytest.mark.parametrize('work', [read, write])
@pytest.mark.parametrize(
    ('suite', 'late'), [('plaintext', False), ('plaintext', True), ('TLS 1.3', True), ('TLS 1.2', False)]
)
def test_no_record_is_lost_and_no_client_is_accused(tmp_path, suite, late, work):
    all_gaps = gaps(random.Random(1))
    check(two_captures(tmp_path, SUITES[suite], work, late, all_gaps), all_gaps)


@pytest.mark.parametrize('suite', SUITES)
def test_a_producer_that_gets_no_responses(tmp_path, suite):
    """Without TCP's timestamps, a gap that ends within the last 16 MiB looks like a retransmission here."""
    all_gaps = [gap for gap in gaps(random.Random(1)) if -gap % SPACE > 16 * MIB]
    check(two_captures(tmp_path, SUITES[suite], write_without_acks, False, all_gaps), all_gaps)


@pytest.mark.parametrize('passes', [['--only-pass'], []], ids=['one pass', 'two passes'])
@pytest.mark.parametrize('suite', SUITES)
@pytest.mark.parametrize('gap', [10 * MIB, SPACE - 500 * MIB])
def test_a_response_whose_request_was_sent_in_the_pause(tmp_path, suite, gap, passes):
    """The first capture ends within a response."""
    net = TlsTraffic()
    client = connect(net, SUITES[suite], 0, False).metadata()
    for offset in range(EXCHANGES + 1):
        read(client, 0, offset)
    del net.frames[-2:]
    net.pause(PAUSE_MS)
    pass_unseen(client, read, gap, 150)
    client.correlation_id += 5000
    start = len(net.frames)
    for offset in range(LATER, LATER + EXCHANGES):
        read(client, 0, offset)
    del net.frames[start]
    capture, keys = net.save(tmp_path)
    found = offsets_by_client(f'-otls.keylog_file:{keys}', str(capture), passes=passes)
    assert found == [[*range(EXCHANGES), *range(LATER, LATER + EXCHANGES)]]


@pytest.mark.parametrize('suite', SUITES)
def test_both_directions_have_moved_far(tmp_path, suite):
    all_gaps = [SPACE // 3, SPACE - 500 * MIB]
    check(two_captures(tmp_path, SUITES[suite], read, False, all_gaps, bytes_per_exchange=100_000), all_gaps)


def with_timestamp(frame, ticks):
    """Insert the option of RFC 7323 into a frame of kafkatest.Capture."""
    length = struct.pack('>H', len(frame) - 14 + 12)
    return (
        frame[:16]
        + length
        + frame[18:46]
        + b'\x80'
        + frame[47:54]
        + struct.pack('>4BII', 1, 1, 8, 10, ticks, 0)
        + frame[54:]
    )


def test_timestamps_show_a_gap_that_ends_just_before_the_known_bytes(tmp_path):
    net = TlsTraffic()
    client = connect(net, None, 0, False)
    for offset in range(EXCHANGES):
        write_without_acks(client, 0, offset)
    net.pause(PAUSE_MS)
    pass_unseen(client, write_without_acks, SPACE - 5000, 0)
    client.control(False)
    for offset in range(LATER, LATER + EXCHANGES):
        write_without_acks(client, 0, offset)
    net.frames = [with_timestamp(frame, ticks) for ticks, frame in enumerate(net.frames)]
    check(('-okafka.slow_ms:500', str(net.save(tmp_path)[0])), [SPACE - 5000])


@pytest.mark.parametrize('suite', SUITES)
@pytest.mark.parametrize('is_acknowledged', [False, True], ids=['lost response', 'lost ACK'])
def test_a_retransmission_after_a_long_wait_is_still_one(tmp_path, suite, is_acknowledged):
    net = TlsTraffic()
    client = connect(net, SUITES[suite], 0, False)
    for offset in range(EXCHANGES):
        read(client, 0, offset)
    response = net.frames[-3:]
    if is_acknowledged:
        client.control(True)
    for attempt in range(10):
        net.pause(1000 * 2**attempt)
        net.frames += response
    capture, keys = net.save(tmp_path)
    option = f'-otls.keylog_file:{keys}'
    assert offsets_by_client(option, str(capture)) == [list(range(EXCHANGES))]
    assert 'dropped_packets' not in [one.get('cause') for one in replaying.findings(str(capture), option)]


@pytest.mark.parametrize('lacks', ['a response', 'all responses'])
@pytest.mark.parametrize('pause_ms', [1500, 30_000])
def test_a_retransmission_that_acknowledges_uncaptured_bytes_is_still_one(tmp_path, lacks, pause_ms):
    net = TlsTraffic()
    client = connect(net, None, 0, False)
    client.SEGMENT = 60_000
    for offset in range(EXCHANGES):
        start = client.next[True]
        write(client, 0, offset)
    payload = net.frames[-2][54:]
    if lacks == 'all responses':
        net.frames = [frame for frame in net.frames if frame[34:36] != struct.pack('>H', 9092)]
    net.pause(pause_ms)
    net.add(True, client.ports, start, client.next[False] + 1500, net.ACK, payload)
    assert offsets_by_client(str(net.save(tmp_path)[0])) == [list(range(EXCHANGES))]


def test_a_capture_that_begins_in_an_outage_has_no_gap(tmp_path):
    """The broker still lacks bytes that were sent before the capture began."""
    net = TlsTraffic()
    client = connect(net, None, 0, True)
    client.next[True] += 10_000
    for offset in range(3):
        client.stream(True, client.produce_bytes(batch(offset)))
    repeated = net.frames[3:6]
    for ticks in range(2):
        net.add(False, client.ports, client.next[False], 1000, net.ACK)
        net.frames[-1] = with_timestamp(net.frames[-1], 1000 * ticks)
        net.pause(1600)
    net.frames += repeated
    assert offsets_by_client(str(net.save(tmp_path)[0])) == [[0, 1, 2]]


def test_a_copy_from_a_host_with_another_clock_counts_once(tmp_path):
    net = TlsTraffic()
    client = connect(net, None, 0, True)
    for offset in range(EXCHANGES):
        read(client, 0, offset)
    net.pause(60_000)
    net.frames += net.frames
    assert offsets_by_client(str(net.save(tmp_path)[0])) == [list(range(EXCHANGES))]
