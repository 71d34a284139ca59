#!/usr/bin/env python3
"""What the statistics make of names that were chosen to confuse them, of too many names, and of broken messages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import contextlib
import os
import struct
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkarecords
import kafkatest
from printed import counts_in, times_in


def text(octets):
    return struct.pack('>h', len(octets)) + octets


def produce(correlation_id, topic, client=b'c', acks=1, values=(b'v',)):
    """Version 3, with a record for each value, for partition 0."""
    batch = kafkarecords.batch([kafkarecords.record(i, None, value) for i, value in enumerate(values)])
    return kafkarecords.produce_request(batch, topic, correlation_id, client, acks)


def answer(correlation_id, topic, error=0):
    return (struct.pack('>ii', correlation_id, 1) + text(topic) + struct.pack('>iihqq', 1, 0, error, 0, -1) + bytes(4))


@contextlib.contextmanager
def written(capture, **options):
    """The path of a file with the capture, which anyone can read."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        path = os.path.join(folder, 'a.pcap')
        capture.write(path, **options)
        os.chmod(path, 0o644)
        yield path


def statistics(capture, *options, chosen=''):
    """The counts and response times of a capture; `chosen` is a filter with a comma before it."""
    with written(capture) as path:
        printed = kafkatest.tshark('-q', '-r', path, '-z', 'kafka,tree' + chosen, '-z', 'kafka,srt' + chosen,
                                   *options)
    return counts_in(printed), times_in(printed)


def session(topics, **more):
    capture = kafkatest.Capture()
    connection = capture.connection()
    for number, topic in enumerate(topics):
        connection.request(produce(number, topic, **more))
        connection.response(answer(number, topic, error=3))
    return capture


def main():
    report = kafkatest.Report()

    def same(what, found, wanted):
        report.check(found == wanted, '%s: %s, not %s' % (what, found, wanted))

    counts, times = statistics(kafkatest.Capture())
    same('an empty capture', (counts, times), ({}, {}))

    # Nodes of Wireshark's tree are found by name: a topic or client with the name of one must not take its place.
    counts, _ = statistics(session([b'Errors', b'Requests', b'Errors'], client=b'Topics'))
    same('errors', counts['Errors',], 3)
    same('requests', counts['Requests',], 3)
    same('a topic that is called Errors', counts['Topics', 'Records produced', '"Errors"'], 2)
    same('a client that is called Topics', counts['Clients', '"Topics"'], 3)

    counts, _ = statistics(session([b'a\nb', b'x' * 3000]))
    names = [path[2] for path in counts if path[:2] == ('Topics', 'Records produced') and len(path) == 3]
    same('names with control characters, and long ones', sorted(names), ['a\\nb', 'x' * 249 + '…'])

    many = session([b't%d' % number for number in range(50)])
    counts, _ = statistics(many, '-o', 'kafka.statistics_rows:10')
    produced = {path[2]: count for path, count in counts.items() if path[1:2] == ('Records produced',) and len(path) == 3}
    same('the number of rows', len(produced), 11)
    same('what has no row of its own', produced.get('others'), 40)
    with written(many) as path:                                             # the last table is printed first
        counts = counts_in(kafkatest.tshark('-q', '-r', path, '-o', 'kafka.statistics_rows:10', '-z', 'kafka,tree',
                                            '-z', 'kafka,tree,kafka.topic_name == "t49"'))
    same('the row of the only topic in a table', counts.get(('Topics', 'Records produced', 't49')), 1)

    capture = session([b't'])
    connection = capture.connection()
    connection.request(produce(1, b't')[:-9])                               # the batch ends beyond the message
    connection.response(answer(1, b't'))
    connection.request(produce(2, b't'))
    connection.response(answer(2, b't', error=3)[:-20])
    connection.request(produce(3, b't', acks=0))
    connection.request(produce(4, b't'))
    counts, times = statistics(capture)
    same('malformed messages', counts['Malformed messages',], 2)
    same('requests without those', counts['Requests',], 4)
    same('responses without those', counts['Responses',], 2)
    same('errors without those', counts['Errors',], 1)
    same('requests without a response, where acks=0 expects none', counts['Requests without a response',], 1)
    same('the same among the response times', times['No response to', 'Produce'][0], 1)
    same('response times', times['API', 'Produce'][0], 2)

    with written(session([b't']), snaplen=62) as path:                      # within the request's header
        lines = kafkatest.tshark('-q', '-r', path, '-z', 'kafka,exchanges').splitlines()[1:]
        counts = counts_in(kafkatest.tshark('-q', '-r', path, '-z', 'kafka,tree', '-z', 'kafka,srt'))
    same('requests that the capture cuts within their headers', counts.get(('Requests',)), None)
    same('the response to one', [line.split('\t')[24] for line in lines], ['request not captured'])
    same('the response to one', counts['Responses',], 1)

    counts, times = statistics(session([b'a', b'b', b'b']), chosen=',kafka.topic_name == "b"')
    same('requests about one topic', counts['Requests',], 2)
    same('their response times', times['API', 'Produce'][0], 2)
    counts, _ = statistics(session([b'a', b'b']), chosen=',kafka.response_header')
    same('responses without their requests', (counts.get(('Requests',)), counts['Responses',]), (None, 2))
    same('requests that the filter left out', counts.get(('Requests without a response',)), None)
    counts, times = statistics(session([b'a', b'b']), chosen=',kafka.request_header')
    same('requests whose responses the filter left out', (
        counts['Requests',], counts.get(('Requests without a response',)), times), (2, None, {}))

    capture = kafkatest.Capture()
    connection = capture.connection()                                       # as from a proxy
    for number, client in enumerate((b'a', b'b', b'a', b'b', b'c')):
        connection.request(produce(number, b't', client=client))
        connection.response(answer(number, b't'))
    for passes in ('-q',), ('-q', '-2'):
        counts, _ = statistics(capture, *passes)
        same('clients of one connection', [counts['Clients', client] for client in 'abc'], [2, 2, 1])

    # A statistic decompresses only what it cannot count otherwise, but -V decompresses everything.
    path = kafkatest.captures()['java44-consume-classic']
    for options, count in (('-q',), None), (('-V',), 2):
        counts = counts_in(kafkatest.tshark('-r', path, '-z', 'kafka,tree', *options))
        same('compression ratios with ' + options[0], counts.get(('Topics', 'Compression ratio')), count)
    path = kafkatest.captures()['old-0.10.2.2-java']
    for option, count in ('-q', 96), ('-V', 96):
        counts = counts_in(kafkatest.tshark('-r', path, '-z', 'kafka,tree', option))
        same('records with ' + option, counts['Topics', 'Records fetched'], count)
    report.end()


if __name__ == '__main__':
    main()
