#!/usr/bin/env python3
"""Signs of trouble: each where it must appear, and nowhere else.

Small captures made here, and those in pcaps/: REAL says which signs these have.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import collections
import os
import struct
import sys

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path[:0] = [os.path.join(HERE, '..', 'lib'), os.path.join(HERE, '..', 'statistics')]
import kafkarecords
import kafkatest
from limits import text, written

SIGNS = ['kafka.expert.' + name for name in ('throttled', 'slow', 'unanswered', 'rebalance', 'missing_topic', 'truncation',
                                             'producer_retry', 'producer_gap', 'poll_timeout', 'hanging_transaction',
                                             'under_replicated', 'streams_not_ready')]
METADATA, FETCH, INIT_PRODUCER_ID = 3, 1, 22


def signs(path, *options):
    """(frame, sign) of each sign in a capture, and how often it is there."""
    found = collections.Counter()
    for frame, *values in kafkatest.fields(path, ['frame.number', *SIGNS], *options, '-Y', ' || '.join(SIGNS)):
        for sign, value in zip(SIGNS, values):
            found[int(frame[0]), sign.rpartition('.')[2]] += len(value)
    return +found


# -------------------------------------------------------------------------------------------------------- made captures
def produce(number, sequence, records=1, epoch=0, producer=7):
    batch = bytearray(kafkarecords.batch([kafkarecords.record(i, None, b'v') for i in range(records)]))
    struct.pack_into('>qhi', batch, 43, producer, epoch, sequence)
    struct.pack_into('>I', batch, 17, kafkarecords.crc32c(batch[21:]))
    return kafkarecords.produce_request(batch, b't', number, b'c')


def produced(number, throttled=0, error=0):
    return struct.pack('>ii', number, 1) + text(b't') + struct.pack('>iihqqi', 1, 0, error, 0, -1, throttled)


def metadata(number):
    return struct.pack('>hhi', METADATA, 0, number) + text(b'c') + struct.pack('>i', 1) + text(b'gone')


def metadata_answer(number, error):
    return struct.pack('>iiih', number, 0, 1, error) + text(b'gone') + struct.pack('>i', 0)


def check_made(report):
    """Small captures; frames are a millisecond apart."""
    capture, wanted = kafkatest.Capture(), collections.Counter()
    connection = capture.connection()

    def exchange(request, response, sign=None, in_request=False):
        frames = connection.request(request), connection.response(response)
        if sign:
            wanted[frames[not in_request], sign] += 1

    exchange(produce(1, 0), produced(1))
    exchange(produce(2, 1, records=3), produced(2, throttled=1), 'throttled')
    exchange(produce(3, 4), produced(3))
    exchange(produce(4, 1, records=3), produced(4), 'producer_retry', in_request=True)
    exchange(produce(5, 5), produced(5))
    exchange(produce(6, 9), produced(6, error=45), 'producer_gap')
    exchange(produce(7, 0, epoch=1), produced(7))                       # a new epoch begins with 0
    exchange(produce(8, 2**31 - 1, producer=8), produced(8))
    exchange(produce(9, 0, producer=8), produced(9))                    # as does what comes behind the largest number
    for number in range(10, 14):
        exchange(metadata(number), metadata_answer(number, 3))
    exchange(metadata(14), metadata_answer(14, 3), 'missing_topic')     # the fifth time
    exchange(metadata(15), metadata_answer(15, 0))
    with written(capture) as path:
        found = signs(path)
        report.check(found == wanted, 'made captures: %s, not %s' % (found, wanted))
        slow = signs(path, '-o', 'kafka.slow_ms:0')
        report.check(sum(count for (_, sign), count in slow.items() if sign == 'slow') == 14,
                     'with a limit of 0 ms, not all 14 responses that were not throttled are slow')
        report.check(not signs(path, '-o', 'kafka.slow_ms:1') - found, 'responses after 1 ms are slow with that limit')


def fetch(number, wait, committed=0):
    return struct.pack('>hhih', FETCH, 4, number, -1) + struct.pack('>iiiibi', -1, wait, 1, 1000, committed, 0)


def fetched(number, watermark, stable, records=b''):
    return (struct.pack('>iii', number, 0, 1) + text(b't') +
            struct.pack('>iihqqii', 1, 0, 0, watermark, stable, 0, len(records)) + records)


def check_waits(report):
    """A Fetch may wait, and what is behind it in the connection waits with it; the broker ends the connection."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(fetch(1, 100))
    connection.request(metadata(2))
    for _ in range(20):
        capture.connection()                                            # time passes
    connection.response(struct.pack('>iii', 1, 0, 0))
    connection.response(metadata_answer(2, 0))
    unanswered = connection.request(metadata(3))
    capture.add(False, connection.ports, connection.next[False], connection.next[True], 0x11)           # FIN
    with written(capture) as path:
        found = signs(path, '-o', 'kafka.slow_ms:5')
        report.check(found == {(unanswered, 'unanswered'): 1}, 'waiting on purpose: %s' % found)


def check_lag(report):
    """High watermark 10, and a batch with the offsets 3 and 4."""
    batch = kafkarecords.batch([kafkarecords.record(i, None, b'v') for i in range(2)], base_offset=3)
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(fetch(1, 100))
    connection.response(fetched(1, 10, 10, batch))
    for committed in 0, 1:                                              # a transaction is open from offset 4 on
        connection.request(fetch(2, 100, committed))
        connection.response(fetched(2, 10, 4))
    with written(capture) as path:
        found = [row[0] for row in kafkatest.fields(path, ['kafka.lag'], '-Y', 'kafka.lag')]
    report.check(found == [['5'], ['6']], 'the lags are %s, not 5 and 6' % found)


def check_throttling(report):
    """Before KIP-219, brokers held a response back for the throttle time; then they go on at once."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(produce(1, 0))
    capture.pause(1000)
    throttled = connection.response(produced(1, throttled=1000))
    connection.request(produce(2, 1))
    capture.pause(800)
    slow = connection.response(produced(2))
    with written(capture) as path:
        found = signs(path)
    report.check(found == {(throttled, 'throttled'): 1, (slow, 'slow'): 1}, 'held back: %s' % found)


def check_transactions(report):
    """A transaction that is open for longer than a minute, and one whose end takes longer than ten seconds."""
    capture, wanted = kafkatest.Capture(), {}
    consumer, producer = capture.connection(), capture.connection()
    for stable, seconds in (3, 0), (4, 50), (4, 50), (4, 20), (4, 80), (5, 80):
        capture.pause(seconds * 1000)
        consumer.request(fetch(1, 100, committed=1))
        frame = consumer.response(fetched(1, 10, stable))
        if seconds == 20:
            wanted[frame, 'hanging_transaction'] = 1
    for error, seconds in (51, 0), (0, 20), (51, 20), (51, 2), (51, 9), (51, 9), (0, 9):
        capture.pause(seconds * 1000)
        producer.request(struct.pack('>hhih', INIT_PRODUCER_ID, 0, 1, -1) + text(b'tx') + struct.pack('>i', 60000))
        frame = producer.response(struct.pack('>iihqh', 1, 0, error, 7, 0))
        if len(wanted) == 1 and seconds == 9:
            wanted[frame, 'hanging_transaction'] = 1
    with written(capture) as path:
        found = signs(path)
    report.check(found == wanted, 'open transactions: %s, not %s' % (found, wanted))


def replicas(*in_sync):
    """A response to metadata(1): a partition for each list of those in sync, with the replicas 1 and 2."""
    octets = struct.pack('>iiih', 1, 0, 1, 0) + text(b'gone') + struct.pack('>i', len(in_sync))
    for number, brokers in enumerate(in_sync):
        octets += struct.pack('>hiiiii', 0, number, 1, 2, 1, 2)
        octets += struct.pack('>%di' % (len(brokers) + 1), len(brokers), *brokers)
    return octets


def check_replicas(report):
    """Metadata of a topic whose second partition has lost a replica: told once."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    frames = []
    for _ in range(2):
        connection.request(metadata(1))
        frames.append(connection.response(replicas([1, 2], [1])))
    with written(capture) as path:
        found = signs(path)
        said = kafkatest.fields(path, ['_ws.expert.message'], '-Y', 'kafka.expert.under_replicated')
    report.check(found == {(frames[0], 'under_replicated'): 1}, 'replicas: %s' % found)
    report.check('gone-1' in str(said), 'replicas: %s' % said)


# ------------------------------------------------------------------------------------------------------ real captures
# How often each sign is in a capture, and why. None of the others has any.
REAL = {
    'java44-trouble': {'throttled': 2, 'unanswered': 5, 'rebalance': 3, 'missing_topic': 1, 'producer_retry': 5},
    # The first use of a coordinator, which has to create its internal topic.
    'java44-admin': {'slow': 1},
    'java44-replica-fetch': {'slow': 2, 'rebalance': 2, 'truncation': 1, 'under_replicated': 1},
    # Workers and members that come and go, and Connect's incremental rebalances.
    'franz-go-sasl-ssl': {'rebalance': 1},
    'java44-connect-compatible': {'rebalance': 5},
    'java44-connect-eager': {'rebalance': 4},
    'java44-connect-sessioned': {'rebalance': 5},
    'java44-consume-kip848': {'rebalance': 1},
    'java44-consume-sticky': {'rebalance': 1},
    'java44-streams-classic': {'rebalance': 3},
    'java44-streams-kip1071': {'rebalance': 1},
    'kafka-python-3.0.12': {'rebalance': 1},
}


def check_real(report):
    for name, path in kafkatest.captures().items():
        found = collections.Counter()
        for (_, sign), count in signs(path, *kafkatest.options(name)).items():
            found[sign] += count
        report.check(found == REAL.get(name, {}), '%s has %s' % (name, dict(found)))


def check_column(report):
    """The profile's column: each error code, also in messages of which no other column shows a field."""
    path = kafkatest.captures()['java44-trouble']
    lines = kafkatest.tshark('-r', path, '-o', 'gui.column.format:"Expert info","%Cus:kafka.expert_message:1:R"')
    for error, count in ('PRODUCER_FENCED', 1), ('REBALANCE_IN_PROGRESS', 3), ('TCP', 0):
        report.check(lines.count(error) == count, 'the column has %s %d times' % (error, lines.count(error)))


def main():
    report = kafkatest.Report()
    check_made(report)
    check_waits(report)
    check_lag(report)
    check_throttling(report)
    check_transactions(report)
    check_replicas(report)
    check_column(report)
    check_real(report)
    report.end()


if __name__ == '__main__':
    main()
