"""Builds TCP segments, acknowledgments and retransmissions.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

from kafkatraffic import ACK, SYN
from scenarios import findings

MSS = 1400
TCP = 34  # offset in a frame


def add_options(net, options):
    """Adds TCP options to the last frame."""
    frame = bytearray(net.frames[-1])
    frame[TCP + 20 : TCP + 20] = options
    frame[TCP + 12] = (20 + len(options)) << 2
    struct.pack_into('>H', frame, 16, len(frame) - 14)
    net.frames[-1] = bytes(frame)


def acknowledge(client, from_client, number, sack=None):
    client.capture.add(from_client, client.ports, client.next[from_client], number, ACK)
    if sack:
        add_options(client.capture, struct.pack('>4BII', 1, 1, 5, 10, *sack))


def send_segments(client, from_client, octets):
    """Returns the sequence number of the first byte, and the frames."""
    start, count = client.next[from_client], len(client.capture.frames)
    for at in range(0, len(octets), MSS):
        client.send(from_client, octets[at : at + MSS])
    return start, client.capture.frames[count:]


def repeat(net, frame, *timeouts):
    for timeout in timeouts:
        net.pause(timeout)
        net.frames.append(frame)


def found(build, tmp_path, *options):
    """The findings of a capture, by cause."""
    return {f['cause']: f for f in findings(lambda net, _: build(net) and None, True, tmp_path, *options)}


def long_transfer(net, bursts, has_syn=True):
    """An encrypted response over a link with a round trip of 100 ms, seen at the client, which offers 32768 bytes."""
    client = net.connect(late=True)
    if has_syn:
        for from_client, flags in (True, SYN), (False, SYN | ACK):
            net.add(from_client, client.ports, client.next[from_client] - 1, client.next[not from_client], flags)
            add_options(net, bytes((1, 3, 3, 2)))
            net.pause(99 * from_client)
        client.control(True, window=8192)
    client.send(True, struct.pack('>BHH', 23, 0x0303, 99) + bytes(99))
    net.frames[-1] = net.frames[-1][:48] + struct.pack('>H', 8192) + net.frames[-1][50:]
    for size in bursts:
        net.pause(98)
        client.send(False, struct.pack('>BHH', 23, 0x0303, 16000) + bytes(size - 5))
        client.control(True, window=8192)
