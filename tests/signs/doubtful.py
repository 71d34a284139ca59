#!/usr/bin/env python3
"""Traffic that only looks like trouble, because it is healthy or because the capture lacks some of it.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import os
import struct
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest
import kafkarecords
from check import FETCH, INIT_PRODUCER_ID, fetch, fetched, metadata, metadata_answer, produce, produced, replicas
from limits import text, written

FIN, RST = 0x11, 0x14
SUBSCRIPTION = struct.pack('>hi', 0, 1) + text(b't') + struct.pack('>i', -1)
ASSIGNMENT = struct.pack('>hi', 0, 1) + text(b't') + struct.pack('>iii', 1, 0, -1)


def found(capture, *options, snaplen=262144):
    """The texts of all signs."""
    with written(capture) as path:
        capture.write(path, snaplen)
        rows = kafkatest.fields(path, ['kafka.expert_message'], *options, '-Y', ' || '.join(
            'kafka.expert.' + name for name in ('slow', 'unanswered', 'rebalance', 'producer_retry', 'producer_gap',
                                                'hanging_transaction', 'under_replicated')))
        return [message for row in rows for message in row[0]]


# ---------------------------------------------------------------------------------------------------------- connections
def end(connection, from_client, flags):
    sent, acknowledged = connection.next[from_client], connection.next[not from_client]
    connection.capture.add(from_client, connection.ports, sent, acknowledged, flags)


def lose(capture):
    """The last frame is not captured."""
    capture.frames.pop()


def unanswered(after, from_client, flags, lost=False):
    """What is said of a Metadata request that has no response when the connection ends after some milliseconds."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(metadata(1))
    connection.response(metadata_answer(1, 0))
    connection.request(metadata(2))
    if lost:
        connection.response(metadata_answer(2, 0))
        lose(capture)
    capture.pause(after)
    end(connection, from_client, flags)
    return found(capture)


def check_ends(report):
    broker = ['No response: the broker ended the connection']
    for flags in FIN, RST:
        report.check(unanswered(100, False, flags) == broker, 'the broker ends a connection: flags %#x' % flags)
        report.check(not unanswered(100, True, flags), 'a client that stops: flags %#x' % flags)
        report.check(unanswered(30000, True, flags) == ['No response in 30.001 s: the client ended the connection'],
                     'a broker that hangs until the client gives up: flags %#x' % flags)
        for from_client in False, True:
            report.check(not unanswered(600000, from_client, flags, lost=True),
                         'an idle connection whose last response was not captured: flags %#x' % flags)

    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(fetch(1, 500))
    capture.pause(400)
    end(connection, True, RST)
    report.check(not found(capture), 'a consumer that stops while a Fetch waits')


def check_slow(report):
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(produce(1, 0))
    connection.response(produced(1, throttled=2000))
    connection.request(produce(2, 1))
    capture.pause(2000)
    connection.response(produced(2))
    report.check(not found(capture), 'a response behind a throttled one')

    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(fetch(1, 5000))
    capture.pause(4000)
    connection.response(struct.pack('>iii', 1, 0, 0))
    report.check(not found(capture, snaplen=70), 'a Fetch that was cut before its maximum wait')

    capture = kafkatest.Capture()
    member = Member(capture, b'a')
    member.join()
    capture.pause(20000)
    member.joined(1)
    report.check(not found(capture, snaplen=78), 'a JoinGroup that was cut between its two timeouts')


def check_partitions(report):
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(metadata(1))
    frame = connection.response(replicas([1, 2], [1, 2]))
    report.check(not found(capture, snaplen=len(capture.frames[frame - 1]) - 8), 'replicas that the capture has cut')

    capture = kafkatest.Capture()
    connection = capture.connection()
    for stable in range(5):                             # an open transaction each time, but not the same
        capture.pause(50000)
        connection.request(fetch(1, 500, committed=1))
        connection.response(fetched(1, 10, stable))
    for _ in range(3):                                  # a consumer that is told of open transactions, but does not wait
        capture.pause(50000)
        connection.request(fetch(1, 500))
        connection.response(fetched(1, 10, 4))
    report.check(not found(capture), 'transactions that end')


def batch(offset):
    return kafkarecords.batch([kafkarecords.record(0, None, b'v')], base_offset=offset)


def partition(number, records=b'', preferred_replica=-1):
    """Of a Fetch response v11: a transaction is open from offset 50 to the high watermark, 60."""
    return struct.pack('>ihqqqiii', number, 0, 60, 50, 0, -1, preferred_replica, len(records)) + records


def check_transactions(report):
    capture = kafkatest.Capture()
    connection = capture.connection()
    for offset in range(4):
        capture.pause(50000)
        connection.request(fetch(offset, 500, committed=1))
        connection.response(fetched(offset, 60, 50, batch(offset)))
    report.check(not found(capture), 'a consumer that has not reached the open transaction')

    capture = kafkatest.Capture()
    connection = capture.connection()
    for error in 51, 0, 51, 0:                          # the producer tries again at once, but the capture lacks that
        if error == 51:
            capture.pause(3600000)
        connection.request(struct.pack('>hhih', INIT_PRODUCER_ID, 0, 1, -1) + text(b'tx') + struct.pack('>i', 60000))
        connection.response(struct.pack('>iihqh', 1, 0, error, 7, 0))
        if error == 0:
            lose(capture)
            lose(capture)
    report.check('has not ended' not in str(found(capture)), 'a transaction whose end was not captured')

    for what, partitions, wanted in (
            ('a response without room for the second partition', (partition(0, batch(0)), partition(1)), [['59']]),
            ('a consumer that is sent to a replica', (partition(0, preferred_replica=2),), []),
            ('a consumer that waits for an open transaction', (partition(0), partition(1, batch(0))), [['10', '59']])):
        capture = kafkatest.Capture()
        connection = capture.connection()
        connection.request(struct.pack('>hhih', FETCH, 11, 1, -1) +
                           struct.pack('>iiiibiiiih', -1, 500, 1, 1000, 1, 0, -1, 0, 0, 0))
        connection.response(struct.pack('>iihii', 1, 0, 0, 0, 1) + text(b't') + struct.pack('>i', len(partitions)) +
                            b''.join(partitions))
        with written(capture) as path:
            lags = [row[0] for row in kafkatest.fields(path, ['kafka.lag'], '-Y', 'kafka.lag')]
        report.check(lags == wanted, '%s: its lags are %s' % (what, lags))


def check_names(report):
    """Metadata v12 of a cluster that has no topic IDs yet: these are 0."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(struct.pack('>hhih', 3, 12, 1, -1) + b'\0\2' + bytes(16) + b'\7orders\0' + bytes(3))
    connection.response(struct.pack('>ibiBBiB', 1, 0, 0, 1, 0, 1, 2) + struct.pack('>h', 0) + b'\7orders' + bytes(17) +
                        b'\2' + struct.pack('>hiii', 0, 5, 1, 0) + b'\3' + struct.pack('>ii', 1, 2) +
                        b'\2' + struct.pack('>i', 1) + b'\1\0' + struct.pack('>i', -2**31) + bytes(2))
    texts = found(capture)
    report.check(len(texts) == 1 and texts[0].endswith('orders-5'), 'a topic without an ID: %s' % texts)


# ------------------------------------------------------------------------------------------------------------ producers
def check_producers(report):
    capture = kafkatest.Capture()
    first, second = capture.connection(), capture.connection()
    first.request(produce(1, 0))
    first.response(produced(1))
    first.request(produce(2, 1))
    lose(capture)
    first.response(produced(2))
    second.request(produce(1, 2))
    second.response(produced(1))
    report.check(not found(capture), 'a batch that was not captured, on another connection')

    capture = kafkatest.Capture()
    for step in 10, 5:                                  # brokers of two clusters
        capture.SERVER = bytes((10, 0, 0, step))
        connection = capture.connection()
        for number in range(3):
            connection.request(produce(number, number * step, records=step))
            connection.response(produced(number))
    report.check(not found(capture), 'clusters with the same topic and producer ID')


# --------------------------------------------------------------------------------------------------------------- groups
class Member:
    """A member of the group g, with a connection of its own."""

    def __init__(self, capture, name, instance=None):
        self.connection, self.name, self.number = capture.connection(), name, 0
        self.instance = struct.pack('>h', -1) if instance is None else text(instance)

    def request(self, key, version, body):
        self.number += 1
        self.connection.request(struct.pack('>hhi', key, version, self.number) + text(b'c') + text(b'g') + body)

    def join(self):
        self.request(11, 5, struct.pack('>ii', 10000, 60000) + text(self.name) + self.instance + text(b'consumer') +
                     struct.pack('>i', 1) + text(b'range') + struct.pack('>i', len(SUBSCRIPTION)) + SUBSCRIPTION)

    def joined(self, generation, members=()):
        body = struct.pack('>iihi', self.number, 0, 0, generation) + text(b'range') + text(b'') + text(self.name)
        body += struct.pack('>i', len(members))
        for member in members:
            body += text(member.name) + member.instance + struct.pack('>i', len(SUBSCRIPTION)) + SUBSCRIPTION
        self.connection.response(body)

    def sync(self, generation):
        self.request(14, 3, struct.pack('>i', generation) + text(self.name) + self.instance + struct.pack('>i', 0))

    def synced(self):
        self.connection.response(struct.pack('>iihi', self.number, 0, 0, len(ASSIGNMENT)) + ASSIGNMENT)


def rebalance(generation, *members):
    """All members join; the first one is the leader."""
    for member in members:
        member.join()
    for member in members:
        member.joined(generation, members if member is members[0] else ())
    for member in members:
        member.sync(generation)
    for member in members:
        member.synced()


def check_groups(report):
    def same(what, capture, *wanted):
        texts = found(capture)
        report.check(texts == list(wanted), '%s: %s' % (what, texts))

    capture = kafkatest.Capture()
    a, b = Member(capture, b'a', b'1'), Member(capture, b'b', b'2')
    rebalance(1, a, b)
    capture.pause(600000)
    rebalance(1, Member(capture, b'c', b'2'))
    same('a static member that comes back', capture)

    capture = kafkatest.Capture()
    rebalance(7, Member(capture, b'a', b'1'))
    same('the same, after whatever was before the capture', capture)

    capture = kafkatest.Capture()
    a, b, c = (Member(capture, name) for name in (b'a', b'b', b'c'))
    rebalance(1, a, b)
    rebalance(2, a, c)
    same('a member that replaces another', capture,
         'Group g rebalanced from generation 1 to 2 in 0.007 s, members: 2 (1 joined, 1 gone)')

    capture = kafkatest.Capture()
    a, b = Member(capture, b'a'), Member(capture, b'b')
    rebalance(1, a, b)
    lose(capture)
    capture.pause(3600000)
    rebalance(2, a, b)
    same('after a SyncGroup response that was not captured', capture,
         'Group g rebalanced from generation 1 to 2 in 0.007 s, members: 2 (0 joined, 0 gone)')

    capture = kafkatest.Capture()
    a, b = Member(capture, b'a'), Member(capture, b'b')
    a.join()
    a.joined(1, [a])
    a.sync(1)
    b.join()
    a.synced()
    b.joined(2, [b])
    b.sync(2)
    b.synced()
    same('a member that joins while others get their assignment', capture,
         'Group g rebalanced from generation 1 to 2 in 0.004 s, members: 1 (1 joined, 1 gone)')

    capture = kafkatest.Capture()
    for server in 2, 3:
        capture.SERVER = bytes((10, 0, 0, server))
        rebalance(1, Member(capture, b'a'))
    capture.SERVER = bytes((10, 0, 0, 2))
    rebalance(2, Member(capture, b'a'))
    same('groups of two clusters with the same name', capture,
         'Group g rebalanced from generation 1 to 2 in 0.003 s, members: 1 (0 joined, 0 gone)')


def main():
    report = kafkatest.Report()
    check_ends(report)
    check_slow(report)
    check_partitions(report)
    check_transactions(report)
    check_names(report)
    check_producers(report)
    check_groups(report)
    report.end()


if __name__ == '__main__':
    main()
