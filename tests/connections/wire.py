"""Lays messages out as TCP segments that a test can drop, repeat and reorder.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import csv
import itertools
import struct

import kafkarecords
import kafkatest

FIN, SYN, RST, ACK = 0x01, 0x02, 0x04, 0x10
START = 2**32 - 3000  # of both directions, so that sequence numbers wrap

HEADERS_ONLY = ('-o', 'kafka.headers_only:TRUE')
NO_ANALYSIS = ('-o', 'tcp.analyze_sequence_numbers:FALSE')
OUT_OF_ORDER = ('-o', 'tcp.reassemble_out_of_order:TRUE')
MODES = {
    'default': (),
    'two-pass': ('-2',),
    'headers-only': HEADERS_ONLY + NO_ANALYSIS,
    'headers-only-two-pass': ('-2', *HEADERS_ONLY),
}

# `position` and `acknowledged` count from the first byte of each direction.
Segment = collections.namedtuple('Segment', 'from_client position acknowledged data flags', defaults=(b'', ACK))
HANDSHAKE = [Segment(True, -1, -START, flags=SYN), Segment(False, -1, 0, flags=SYN | ACK)]


def flights(turns, sizes=None):
    """A list of segments for each (from the client?, bytes). `sizes` yields their lengths."""
    sizes = sizes or itertools.repeat(1000)
    sent, result = {True: 0, False: 0}, []
    for from_client, data in turns:
        result.append([])
        start = sent[from_client]
        while (done := sent[from_client] - start) < len(data):
            piece = data[done : done + next(sizes)]
            result[-1].append(Segment(from_client, sent[from_client], sent[not from_client], piece))
            sent[from_client] += len(piece)
    return result


def alternating(*messages):
    """The turns of requests and responses."""
    return [(i % 2 == 0, kafkatest.framed(message)) for i, message in enumerate(messages)]


def send(capture, port, segments, syn=True, server_port=9092):
    """Adds a connection to a kafkatest.Capture. Returns the frame of each segment."""
    opening = HANDSHAKE if syn else []
    frames = []
    for segment in [*opening, *segments]:
        numbers = (START + segment.position) % 2**32, (START + segment.acknowledged) % 2**32
        frames.append(capture.add(segment.from_client, (port, server_port), *numbers, segment.flags, segment.data))
    return frames[len(opening) :]


def batch(count):
    """A record batch with about 100 bytes for each record."""
    return kafkarecords.batch([kafkarecords.record(i, None, b'v' * 91) for i in range(count)])


def produce(number, count, error=0):
    """A Produce v3 request and its response."""
    request = kafkarecords.produce_request(batch(count), correlation_id=number, client=b'baker')
    return request, struct.pack('>iih1siihqqi', number, 1, 1, b't', 1, 0, error, 0, -1, 0)


def fetch(number, *partitions):
    """A Fetch v4 request and its response. A partition is a list of the record counts of its batches."""
    fields = [b''.join(map(batch, counts)) for counts in partitions]
    return kafkarecords.fetch_request(number), kafkarecords.fetch_response(fields, number)


def rows_by_port(path, *options):
    """The rows of -z kafka,exchanges for each client port, by correlation ID."""
    text = kafkatest.tshark('-nqr', str(path), '-z', 'kafka,exchanges', *options)
    rows = collections.defaultdict(list)
    for row in csv.DictReader(text.split('\n'), delimiter='\t', quoting=csv.QUOTE_NONE):
        rows[int(row['client_port'])].append(row)
    for found in rows.values():
        found.sort(key=lambda row: int(row['correlation_id'] or 0))
    return rows
