#!/usr/bin/env python3
"""Real connections, captured badly: which of their messages are found?

Connections of some captures are sent again in every way of MODES, which says how messages are cut into segments, and
of BEGINS, which says what is wrong with the capture. tshark must show each message with its direction, size and
correlation ID, and none that never was.

What must be found: all messages if the capture has the SYN, begins with a message, or has a segment `twice`. If it
begins `inside` a message, all after that one. If a segment is `lost`, or `swapped` with the next one of its direction,
all that have no byte in those and do not begin in the LATE bytes after them. If only `requests` or `responses` were
captured, those. If `short96` or `short256` bytes were captured of each packet, all of which the first HEAD bytes are in
one packet.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import collections
import os
import random
import struct
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import kafkatest

CAPTURES = ('java39-mix', 'java44-produce-codecs', 'kafka-python-3.0.12', 'kafkajs-2.2.4', 'kcat-librdkafka20',
            'old-1.1.1-sarama')
SEED = 7
MESSAGES = 60                           # of a connection
LEAST = .999                            # of all messages
FALSE = .0005                           # messages that never were, of those that are
LATE, HEAD, HEADERS = 4096, 32, 54      # bytes; HEADERS are those of Ethernet, IP and TCP
MODES = ('whole', 'size-alone', 'split-size', 'header-alone', 'mss1448', 'mss100', 'mss16', 'random', 'pipelined')
BEGINS = ('syn', 'aligned', 'inside', 'lost', 'swapped', 'twice', 'requests', 'responses', 'short96', 'short256')
REAL = ('whole', 'mss1448', 'mss100', 'pipelined')      # modes in which the system cuts the stream, not the client

Message = collections.namedtuple('Message', 'to_server data')
Segment = collections.namedtuple('Segment', 'to_server place data')


def identity(message):
    """What is compared: direction, size, correlation ID."""
    at = 8 if message.to_server else 4
    return message.to_server, len(message.data) - 4, struct.unpack_from('>I', message.data, at)[0]


def conversations(path):
    """The messages of each connection to port 9092, in the order in which they end; not those with a SASL handshake."""
    rows = kafkatest.fields(path, ['tcp.stream', 'tcp.dstport', 'tcp.payload'], '-Y', 'tcp.len > 0',
                            '--disable-protocol', 'kafka')
    rest, found = collections.defaultdict(bytes), collections.defaultdict(list)
    for (stream,), (target,), (payload,) in rows:
        to_server = target == '9092'
        data = rest[stream, to_server] + bytes.fromhex(payload.replace(':', ''))
        while len(data) >= 4 and len(data) >= 4 + struct.unpack_from('>I', data)[0]:
            end = 4 + struct.unpack_from('>I', data)[0]
            found[stream].append(Message(to_server, data[:end]))
            data = data[end:]
        rest[stream, to_server] = data
    return [messages for stream, messages in found.items()
            if not any(m.to_server and m.data[4:6] == b'\0\x11' for m in messages)]


def pieces(mode, data, chance):
    """The lengths into which a client, or the system, cuts what is sent."""
    first = {'size-alone': [4], 'split-size': [2, 2], 'header-alone': [8]}.get(mode, [])
    usual = {'whole': 60000, 'mss100': 100, 'mss16': 16}.get(mode, 1448)
    at = 0
    while at < len(data):
        length = first.pop(0) if first else chance.choice((1, 2, 3, 5, 9, 20, 70, 300)) if mode == 'random' else usual
        yield data[at:at + length]
        at += length


def pipelined(messages):
    """The same with up to five requests sent before their responses."""
    requests = [m for m in messages if m.to_server]
    responses = [m for m in messages if not m.to_server]
    ordered = []
    while requests or responses:
        ordered += requests[:5] + responses[:5]
        del requests[:5], responses[:5]
    return ordered


def cut(mode, messages, skipped, chance):
    """The segments, and where each message begins and ends in its direction's stream."""
    runs, places, end = [], [], {True: 0, False: 0}
    for number, message in enumerate(messages):
        data = message.data[skipped if number == 0 else 0:]
        places.append((end[message.to_server], end[message.to_server] + len(data)))
        end[message.to_server] += len(data)
        if mode == 'pipelined' and runs and runs[-1][0] == message.to_server:
            runs[-1][1] += data
        else:
            runs.append([message.to_server, data])
    segments, at = [], {True: 0, False: 0}
    for to_server, data in runs:
        for piece in pieces(mode, data, chance):
            segments.append(Segment(to_server, at[to_server], piece))
            at[to_server] += len(piece)
    return segments, places


def damage(begin, mode, messages, segments, places, chance):
    """The segments that are captured, and the messages that must be found."""
    wanted = list(range(1 if begin == 'inside' else 0, len(messages)))

    def untouched(to_server, start, end):
        return [n for n in wanted if messages[n].to_server != to_server or places[n][1] <= start or
                places[n][0] >= end + LATE]

    if begin == 'lost':
        lost = segments.pop(chance.randrange(len(segments) // 3, len(segments) * 2 // 3))
        wanted = untouched(lost.to_server, lost.place, lost.place + len(lost.data))
    elif begin == 'swapped':
        for at in range(len(segments) // 3, len(segments) - 1):
            first, second = segments[at:at + 2]
            if first.to_server == second.to_server:
                segments[at:at + 2] = second, first
                wanted = untouched(first.to_server, first.place, second.place + len(second.data))
                break
    elif begin == 'twice':
        at = chance.randrange(len(segments) // 3, len(segments))
        segments.insert(at, segments[at])
    elif begin in ('requests', 'responses'):
        segments = [s for s in segments if s.to_server == (begin == 'requests')]
        wanted = [n for n in wanted if messages[n].to_server == (begin == 'requests')]
    elif begin.startswith('short'):
        most = int(begin[5:]) - HEADERS
        wanted = [n for n in wanted if mode in REAL and any(
            s.to_server == messages[n].to_server and s.place <= places[n][0] and
            min(places[n][0] + HEAD, places[n][1]) <= s.place + min(len(s.data), most) for s in segments)]
    return segments, wanted


def send(capture, begin, segments):
    """Sends them over a connection of their own. Returns its client's port."""
    port = 10000 + len(capture.frames)
    connection = capture.connection(client_port=port, late=begin != 'syn')
    start = dict(connection.next)
    for segment in segments:
        connection.next[segment.to_server] = start[segment.to_server] + segment.place
        connection.send(segment.to_server, segment.data)
    return port


def shown(capture, snaplen):
    """Client's port -> the messages that tshark shows."""
    found = collections.defaultdict(collections.Counter)
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, 'streams.pcap')
        capture.write(path, snaplen)
        names = ['tcp.srcport', 'tcp.dstport', 'kafka.len', 'kafka.correlation_id']
        rows = kafkatest.fields(path, names, '-Y', 'kafka')
    for (source,), (target,), sizes, correlations in rows:
        to_server = target == '9092'
        for size, correlation in zip(sizes, correlations):
            found[int(source if to_server else target)][to_server, int(size), int(correlation) & 0xffffffff] += 1
    return found


def main():
    report, chance = kafkatest.Report(), random.Random(SEED)
    chosen = []
    for name in CAPTURES:
        messages = max(conversations(kafkatest.captures()[name]), key=len)
        at = chance.randrange(len(messages) // 2)
        chosen.append((name, messages[at:at + MESSAGES]))
    wanted_in_all = found_in_all = false = 0
    for begin in BEGINS:
        capture, layouts = kafkatest.Capture(), []
        for name, messages in chosen:
            for mode in MODES:
                skipped = chance.randrange(1, len(messages[0].data) - 1) if begin == 'inside' else 0
                ordered = pipelined(messages) if mode == 'pipelined' else messages
                segments, places = cut(mode, ordered, skipped, chance)
                segments, wanted = damage(begin, mode, ordered, segments, places, chance)
                port = send(capture, begin, segments)
                layouts.append((name, mode, port, ordered, collections.Counter(identity(ordered[n]) for n in wanted)))
        found = shown(capture, int(begin[5:]) if begin.startswith('short') else 262144)
        for name, mode, port, ordered, wanted in layouts:
            missing = wanted - found[port]
            wanted_in_all += sum(wanted.values())
            found_in_all += sum((wanted & found[port]).values())
            false += sum((found[port] - collections.Counter(map(identity, ordered)) -
                          collections.Counter(map(identity, ordered))).values())
            if missing:
                print('%s, %s, %s: %d of %d messages missing' % (name, mode, begin, sum(missing.values()),
                                                                 sum(wanted.values())))
    print('%d of %d messages found, %d that never were' % (found_in_all, wanted_in_all, false))
    report.check(found_in_all >= LEAST * wanted_in_all, 'too many are missing')
    report.check(false <= FALSE * wanted_in_all, 'too many never were')
    report.end()


if __name__ == '__main__':
    main()
