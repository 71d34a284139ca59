"""Writes gigabytes of Produce and Fetch traffic with batches of 1 MB, at an MTU of 1500.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import struct
from collections.abc import Iterable, Iterator

import busy  # type: ignore[import-not-found]
import kafkarecords
import kafkatest

RECORDS = 1000  # in each exchange, of 1 kB each
CONNECTIONS = 8
FILE_HEADER = struct.pack('<IHH8xII', 0xA1B2C3D4, 2, 4, 262144, 1)
PACKET_HEADER = struct.Struct('<IIII')
# Ethernet, IPv4 and TCP without checksums: kafkatest.Capture computes them, which is too slow here.
HEADERS = struct.Struct('>12xH BxH4xBB2xII HHIIBBH4x')
CLIENT, SERVER = 0x0A000001, 0x0A000002


def connection(number: int, exchanges: int) -> Iterator[bytes]:
    batch = kafkarecords.batch([kafkarecords.record(offset, b'', bytes(1000)) for offset in range(RECORDS)], crc=0)
    endpoints = (CLIENT, SERVER, 40000 + number, 9092), (SERVER, CLIENT, 9092, 40000 + number)
    sent = [1, 1]
    for correlation_id in range(exchanges):
        messages = (busy.produce, busy.fetch)[number % 2](correlation_id, batch)
        for side, message in enumerate(map(kafkatest.framed, messages)):
            for offset in range(0, len(message), busy.SEGMENT):
                data = message[offset : offset + busy.SEGMENT]
                tcp = sent[side] % 2**32, sent[1 - side] % 2**32, 0x50, 0x18, 65535
                yield HEADERS.pack(0x800, 0x45, 40 + len(data), 64, 6, *endpoints[side], *tcp) + data
                sent[side] += len(data)


def write(paths: Iterable[str], file_bytes: int, exchanges: int) -> int:
    """Write about `exchanges` exchanges, starting the next file as tcpdump -C does. Return the exact number."""
    each = exchanges // CONNECTIONS
    rounds = itertools.zip_longest(*(connection(number, each) for number in range(CONNECTIONS)))
    frames = enumerate(filter(None, itertools.chain.from_iterable(rounds)))
    for path in paths:
        with open(path, 'wb', buffering=1 << 20) as file:
            size = file.write(FILE_HEADER)
            for number, frame in frames:
                time = divmod(kafkatest.Capture.START * 10**6 + 10 * number, 10**6)
                size += file.write(PACKET_HEADER.pack(*time, len(frame), len(frame)) + frame)
                if size >= file_bytes:
                    break
            else:
                break
    return each * CONNECTIONS
