"""Splits pcap files as tcpdump does, and reads datasets for comparison.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct
from collections import Counter
from pathlib import Path

import pyarrow.dataset

from kafkashark_scan import rows

COMPARED = 'request_time response_time client_port correlation_id api records response_bytes unpaired incomplete'


def read(path):
    return parse(Path(path).read_bytes())


def parse(data):
    """Return the file header and the packet records of a little-endian pcap file."""
    packets, offset = [], 24
    while offset < len(data):
        packets.append(data[offset : offset + 16 + struct.unpack_from('<I', data, offset + 8)[0]])
        offset += len(packets[-1])
    return data[:24], packets


def split(path, files):
    header, packets = read(path)
    each = -(-len(packets) // files)
    return [header + b''.join(packets[start : start + each]) for start in range(0, len(packets), each)]


def later(content, seconds):
    """Return a pcap file whose packets are later, so that it is other traffic and no copy."""
    header, packets = parse(content)
    return header + b''.join(
        (int.from_bytes(one[:4], 'little') + seconds).to_bytes(4, 'little') + one[4:] for one in packets
    )


def edited(content, edit):
    """Return a pcap file with the packets that a function makes of its own."""
    header, packets = parse(content)
    return header + b''.join(edit(packets))


def time_of(packet):
    return struct.unpack_from('<II', packet)


def delayed(content, microseconds):
    """Return the capture of another host. No fraction of a second is above 999,000."""

    def move(packet):
        return packet[:4] + struct.pack('<I', time_of(packet)[1] + microseconds) + packet[8:]

    return edited(content, lambda packets: map(move, packets))


def merged(*contents):
    """Do what mergecap does."""
    packets = [packet for content in contents for packet in parse(content)[1]]
    return contents[0][:24] + b''.join(sorted(packets, key=time_of))


def cut(content, start, end):
    """Keep the packets between two fractions of their number."""
    return edited(content, lambda packets: packets[int(start * len(packets)) : int(end * len(packets))])


def ports_of(packet):
    """The packet must have Ethernet, IPv4 without options, and TCP."""
    return frozenset(struct.unpack_from('>HH', packet, 16 + 14 + 20))


def filtered(content, is_wanted):
    return edited(content, lambda packets: filter(is_wanted, packets))


def truncated(content, length):
    """Do what editcap -s does."""

    def shortened(packet):
        return packet[:8] + struct.pack('<I', min(length, len(packet) - 16)) + packet[12 : 16 + length]

    return edited(content, lambda packets: map(shortened, packets))


def write(folder, names, contents):
    folder.mkdir(exist_ok=True)
    for name, content in zip(names, contents, strict=True):
        (folder / name).write_bytes(content)


def table(dataset):
    return rows.to_dictionaries(pyarrow.dataset.dataset(dataset).to_table())


def exchanges(dataset):
    """Count the rows by the columns that do not depend on how a capture was split."""
    return Counter(tuple(row[name] for name in COMPARED.split()) for row in table(dataset))
