#!/usr/bin/env python3
"""Checks connections whose TCP segments contradict each other or their sizes: what else is in them is found.

- A retransmission with another content than the original.
- Sequence numbers that wrap, also where a connection is captured from the middle or has lost a segment.
- Sizes near 2 GiB.
- A header of the PROXY protocol in two segments, or without room for its addresses; also on a port that only the
  heuristic finds.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import os
import struct
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import kafkatest

MESSAGES = 6


def heartbeat(number):
    return kafkatest.framed(struct.pack('>hhihshsihs', 12, 0, number, 1, b'c', 1, b'g', 5, 1, b'm'))


def answer(number):
    return kafkatest.framed(struct.pack('>ih', number, 0))


def exchange(connection, number):
    """The frames of a request and its response."""
    return connection.send(True, heartbeat(number)), connection.send(False, answer(number))


def retransmission(capture):
    """The second request is sent again, as a size of 2 GiB and as another request; the rest is as usual."""
    connection, found = capture.connection(), []
    for number in range(1, MESSAGES + 1):
        found.append(exchange(connection, number))
        if number == 2:
            after = connection.next[True]
            for octets in (b'\x7f' + heartbeat(2)[1:], heartbeat(99)):
                connection.next[True] = after - len(octets)
                connection.send(True, octets)
    return found


def wrapped(late, lost):
    """Sequence numbers pass 2^32 within a request and within a response."""
    def build(capture):
        connection, found = capture.connection(late=True), []
        connection.next = {True: 2**32 - 3 * len(heartbeat(1)) + 7, False: 2**32 - 3 * len(answer(1)) + 5}
        if not late:
            capture.add(True, connection.ports, connection.next[True] - 1, 0, capture.SYN)
            capture.add(False, connection.ports, connection.next[False] - 1, connection.next[True],
                        capture.SYN | capture.ACK)
        for number in range(1, MESSAGES + 1):
            if lost and number == 3:
                for side, message in ((True, heartbeat(number)), (False, answer(number))):
                    connection.next[side] = (connection.next[side] + len(message)) % 2**32
            else:
                found.append(exchange(connection, number))
        return found
    return build


def large(from_client, size):
    """A size that nobody sends comes between messages, in a segment of its own."""
    def build(capture):
        connection, found = capture.connection(), []
        for number in range(1, MESSAGES + 1):
            found.append(exchange(connection, number))
            if number == 3:
                connection.send(from_client, struct.pack('>I', size) + b'\xff' * 30)
        return found
    return build


def proxy_header(capture):
    """The header of a load balancer comes in two segments."""
    connection = capture.connection()
    for octets in (b'PROXY TCP4 1.2.', b'3.4 5.6.7.8 1 9092\r\n'):
        connection.send(True, octets)
    return [exchange(connection, number) for number in range(1, MESSAGES + 1)]


def short_proxy_header(capture):
    """Wireshark's dissector of the header fails; the request behind it, in two segments, is read all the same."""
    connection = capture.connection()
    header = b'\r\n\r\n\0\r\nQUIT\n' + bytes([0x21, 0x21, 0, 0])          # TCP over IPv6, and no bytes follow
    first, rest = heartbeat(1)[:10], heartbeat(1)[10:]
    connection.send(True, header + first)
    return [(connection.send(True, rest), connection.send(False, answer(1)))]


def proxied(port, is_joined):
    """The header comes in a segment of its own, or with the first request."""
    def build(capture):
        connection, header = capture.connection(port), b'PROXY TCP4 1.2.3.4 5.6.7.8 1 31999\r\n'
        if not is_joined:
            connection.send(True, header)
        first = connection.send(True, header * is_joined + heartbeat(1)), connection.send(False, answer(1))
        return [first] + [exchange(connection, number) for number in range(2, MESSAGES + 1)]
    return build


MALFORMED = 'PROXY header without room for its addresses'
CASES = {'PROXY header in two segments': proxy_header, 'retransmission with another content': retransmission,
         MALFORMED: short_proxy_header}
for server_port in (9092, 31777):
    for joined in (False, True):
        CASES['PROXY header on port %d%s' % (server_port, ', with a request' * joined)] = proxied(server_port, joined)
for is_late in (False, True):
    for has_loss in (False, True):
        CASES['sequence numbers wrap%s%s' % (', from the middle' * is_late, ', a message is lost' * has_loss)] = \
            wrapped(is_late, has_loss)
for bad_size in (0x7fffffff, 0x7ffffffc, 0x80000000, 0xffffffff):
    for side in (True, False):
        CASES['size %#x from the %s' % (bad_size, 'client' if side else 'server')] = large(side, bad_size)


def main():
    report = kafkatest.Report()
    capture, expected = kafkatest.Capture(), {}
    for name, build in CASES.items():
        expected[name] = build(capture)
    with tempfile.TemporaryDirectory() as folder:
        path = os.path.join(folder, 'contradictions.pcap')
        capture.write(path)
        for passes in ((), ('-2',)):
            text = kafkatest.tshark(*passes, '-r', path, '-T', 'fields', '-e', 'frame.number', '-e', 'kafka.correlation_id',
                                    '-e', 'kafka.request_frame', '-e', '_ws.malformed')
            rows = {int(line.split('\t')[0]): line.split('\t') for line in text.split('\n')[:-1]}
            for name, pairs in expected.items():
                for request, response in pairs:
                    what = '%s%s, frame %d' % (name, ' in two passes' if passes else '', request)
                    report.check(rows[request][1] != '' and rows[request][1] == rows[response][1],
                                 '%s: correlation ids %s and %s' % (what, rows[request][1], rows[response][1]))
                    report.check(rows[response][2] == str(request), '%s: the response answers %s' % (
                        what, rows[response][2] or 'none'))
                    malformed = rows[request - (name == MALFORMED)][3]         # the header is in the frame before
                    report.check((malformed != '') == (name == MALFORMED) and not rows[response][3],
                                 '%s: malformed: %s, %s' % (what, malformed, rows[response][3]))
    report.end()


if __name__ == '__main__':
    main()
