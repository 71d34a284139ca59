"""Generates the captures of bench/tls, and their key logs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import random
import struct
from pathlib import Path
from typing import NamedTuple

import kafkarecords
from tlstraffic import TlsClient, TlsTraffic

BROKERS = [('10.0.0.2', 9093)]
START_MS = 1_700_000_000_000
JAVA_PADDING = 16
PAIRS = 4  # of a producer and a consumer
BATCH_RECORDS = 100
LATE_SHARE = 0.004  # of the frames, like the next two
REPEATED_SHARE = 0.001
DROPPED_SHARE = 0.001
ADDRESSES_AND_PORTS = slice(26, 38)  # in a frame


class Capture(NamedTuple):
    path: Path
    keys: Path
    records: int  # in all Produce requests and Fetch responses that were sent


def batch_of(count: int, numbers: random.Random) -> bytes:
    values = [b'{"id":"%s"}' % numbers.randbytes(500).hex().encode() for _ in range(count)]
    records = [kafkarecords.record(index, b'order-%d' % index, value) for index, value in enumerate(values)]
    return bytes(kafkarecords.batch(records, base_timestamp=START_MS, max_timestamp=START_MS))


def produce(client: TlsClient, batch: bytes, partition: int, offset: int) -> None:
    data = [{'Name': 'orders', 'PartitionData': [{'Index': partition, 'Records': batch}]}]
    client.ask('Produce', 7, TransactionalId=None, Acks=-1, TimeoutMs=30000, TopicData=data)
    client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'Index': partition, 'BaseOffset': offset}]}])


def disordered(frames: list[bytes], numbers: random.Random) -> list[bytes]:
    """Return the frames with some segments after their successors, and some twice. The handshakes stay intact."""
    result = frames[:1000]
    for frame in frames[1000:]:
        chance = numbers.random()
        if chance < LATE_SHARE and frame[ADDRESSES_AND_PORTS] == result[-1][ADDRESSES_AND_PORTS]:
            result.insert(-1, frame)
        elif chance > 1 - REPEATED_SHARE:
            result += [frame, frame]
        else:
            result.append(frame)
    return result


def write_busy(folder: Path, megabytes: float) -> tuple[Capture, Capture]:
    """Write a capture with handshakes and late segments, and a copy of it that lacks some frames."""
    net, numbers = TlsTraffic(), random.Random(1)
    clients = {}
    for partition in range(PAIRS):
        for role in 'writer', 'reader':
            client = net.connect_tls(client_id=f'{role}-{partition}', padding=JAVA_PADDING)
            clients[role, partition] = client.ticket().metadata(BROKERS, leaders=[1] * PAIRS)

    batch = batch_of(BATCH_RECORDS, numbers)
    rounds = int(megabytes * 1e6 / (2 * PAIRS * len(batch))) + 1
    for offset in range(0, rounds * BATCH_RECORDS, BATCH_RECORDS):
        stored = struct.pack('>q', offset) + batch[8:]
        for partition in range(PAIRS):
            produce(clients['writer', partition], batch, partition, offset)
            reader = clients['reader', partition]
            reader.fetch(offset, PartitionIndex=partition, Records=stored, HighWatermark=offset + BATCH_RECORDS)
    records = 2 * PAIRS * rounds * BATCH_RECORDS

    net.frames = disordered(net.frames, numbers)
    whole = Capture(*net.save(folder, 'whole'), records)
    net.frames = [frame for frame in net.frames if numbers.random() >= DROPPED_SHARE]
    return whole, Capture(*net.save(folder, 'dropped'), records)


def write_search(folder: Path, connections: int, sessions: int, has_keys: bool) -> Capture:
    """Write connections that begin in the middle, and each produce one record three times.

    Their sessions are the oldest of the key log, which the search tries last.
    """
    net, numbers = TlsTraffic(), random.Random(1)
    clients = [net.connect_tls(late=True, logged=has_keys, padding=JAVA_PADDING) for _ in range(connections)]
    net.log_other_sessions(sessions - len(net.logged))
    numbers.shuffle(clients)
    for client in clients:
        client.skip(records=numbers.randrange(1_000_000))
    batch = batch_of(1, numbers)
    for offset, client in enumerate(3 * clients):
        produce(client, batch, 0, offset)
    return Capture(*net.save(folder, 'search'), 3 * connections)
