"""Reads the recordings of a busy cluster in cluster/, and changes which of their packets a capture has.

They have the clients' port of three brokers, as IPv4 over Ethernet. Each service has an address of its own.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import json
import lzma
import pathlib
import re
import socket
import struct
from typing import NamedTuple

import replaying

FOLDER = pathlib.Path(__file__).with_name('cluster')
BROKERS = '198.51.100.11', '198.51.100.12', '198.51.100.13'
FILE_HEADER, PACKET_HEADER, SOURCE = 24, 16, 26


class Packet(NamedTuple):
    second: int  # of the run
    hosts: tuple[str, str]
    record: bytes


@functools.cache
def read(run):
    data = lzma.decompress((FOLDER / f'{run}.pcap.xz').read_bytes())
    [start] = struct.unpack_from('<I', data, FILE_HEADER)
    packets, at = [], FILE_HEADER
    while at < len(data):
        second, _, length = struct.unpack_from('<3I', data, at)
        source = at + PACKET_HEADER + SOURCE
        hosts = socket.inet_ntoa(data[source : source + 4]), socket.inet_ntoa(data[source + 4 : source + 8])
        packets.append(Packet(second - start, hosts, data[at : at + PACKET_HEADER + length]))
        at += PACKET_HEADER + length
    return data[:FILE_HEADER], packets


def hosts_of(run):
    return sorted({host for packet in read(run)[1] for host in packet.hosts})


def write(path, run, keeps=lambda _: True):
    header, packets = read(run)
    path.write_bytes(header + b''.join(packet.record for packet in packets if keeps(packet)))
    return path


def objects(path, statistic):
    return [json.loads(line) for line in replaying.run('--only-pass', f'-zkafka,{statistic}', path).splitlines()]


def accusations(path):
    """The lines of the verdict, without those that say that all is well."""
    verdict, *_ = replaying.page(path).strip('=\n').split('\n\n')
    lines = re.sub(r'\n +', ' ', verdict).splitlines()
    assert lines
    return [line for line in lines if not line.startswith(('Active', 'No '))]
