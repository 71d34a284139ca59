"""A capture of any number of small messages, which is made as fast as the commands can read it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct
from collections.abc import Iterator

import kafkatraffic

CLIENTS = 50
START = 1_700_000_000
FRAMES_PER_SECOND = 5_000
FILE_HEADER = struct.pack('<IHHiIII', 0xA1B2C3D4, 2, 4, 0, 0, 262144, 1)
# Offsets in a frame of kafkatest.Capture
SEQUENCE_NUMBERS = 38
PAYLOAD = 54
REQUEST_ID = PAYLOAD + 8
RESPONSE_ID = PAYLOAD + 4


def packet(number: int, frame: bytes | bytearray) -> bytes:
    seconds, rest = divmod(number, FRAMES_PER_SECOND)
    return struct.pack('<4I', START + seconds, rest * 1_000_000 // FRAMES_PER_SECOND, len(frame), len(frame)) + frame


def advance(frame: bytearray, sent: int, received: int, id_offset: int) -> None:
    """Turn a frame into that of the next exchange. Its checksum becomes wrong, which tshark does not check."""
    sequence, acknowledgment = struct.unpack_from('>II', frame, SEQUENCE_NUMBERS)
    struct.pack_into('>II', frame, SEQUENCE_NUMBERS, sequence + sent, acknowledgment + received)
    [correlation_id] = struct.unpack_from('>i', frame, id_offset)
    struct.pack_into('>i', frame, id_offset, correlation_id + 1)


def capture(messages: int) -> Iterator[bytes]:
    """Yield a pcap file in chunks. Half of the clients write one record again and again, and the others fetch one."""
    net = kafkatraffic.Traffic()
    clients = [net.connect(f'client-{number}') for number in range(CLIENTS)]
    handshakes = len(net.frames)
    for writer, reader in zip(clients[::2], clients[1::2], strict=True):
        writer.produce(kafkatraffic.batch(size=50))
        reader.fetch(0, Records=kafkatraffic.batch(size=50), HighWatermark=1)
    yield FILE_HEADER + b''.join(packet(number, frame) for number, frame in enumerate(net.frames[:handshakes]))

    frames = [bytearray(frame) for frame in net.frames[handshakes:]]
    for first in range(handshakes, handshakes + messages, len(frames)):
        yield b''.join(packet(number, frame) for number, frame in enumerate(frames, first))
        for request, response in zip(frames[::2], frames[1::2], strict=True):
            request_size = len(request) - PAYLOAD
            response_size = len(response) - PAYLOAD
            advance(request, request_size, response_size, REQUEST_ID)
            advance(response, response_size, request_size, RESPONSE_ID)
