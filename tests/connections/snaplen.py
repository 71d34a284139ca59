#!/usr/bin/env python3
"""Checks captures with truncated packets: the captured part is dissected, and requests and responses match.

Each frame of some captures is cut to a number of bytes, as by tcpdump's -s. Every message that begins a segment must
be named in Info as in the whole capture if its header was captured, requests and responses must find each other, and
none may be called anything that it is not.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import os
import struct
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import captures
import kafkatest

CAPTURES = 'java44-admin', 'kafkajs-2.2.4', 'java44-produce-codecs', 'kcat-librdkafka20'
LENGTHS = 78, 96, 128, 200              # with Ethernet, IP and TCP with timestamps: 66 bytes of headers
SIZE = 4
REQUEST_END = 12                        # bytes up to behind a request's correlation id
FIELDS = ['frame.number', 'kafka.api_key', 'kafka.api_version', 'kafka.correlation_id', 'kafka.request_frame',
          'kafka.response_frame', 'kafka.expert.bad_size']


def cut(octets, length):
    """A pcap with frames of at most that many bytes."""
    out = bytearray(octets[:24])
    for _, start, end in captures.records(octets):
        header = bytearray(octets[start - 16:start])
        struct.pack_into('<I', header, 8, min(end - start, length))
        out += header + octets[start:min(end, start + length)]
    return out


def is_message(octets):
    """Is this one whole message?"""
    return len(octets) > SIZE and SIZE + struct.unpack_from('>i', octets)[0] == len(octets)


def rows(path):
    chosen = [argument for name in FIELDS for argument in ('-e', name)]
    text = kafkatest.tshark('-2', '-r', path, '-T', 'fields', '-E', 'occurrence=f', *chosen)
    return {int(line.split('\t')[0]): dict(zip(FIELDS, line.split('\t'))) for line in text.split('\n')[:-1]}


def check_batches(report, folder):
    """Of a records field that is cut, the first batch's header is shown, and the records up to the cut."""
    names = ['kafka.record_batch.records_count', 'kafka.record_batch.base_timestamp', 'kafka.record.value']
    path, short = kafkatest.captures()['java44-produce-codecs'], os.path.join(folder, 'batches.pcap')
    with open(path, 'rb') as file:
        octets = bytearray(file.read())
    with open(short, 'wb') as file:
        file.write(cut(octets, 300))
    chosen = ['-Y', 'kafka.api_key == 0 and tcp.dstport == 9092 and frame.len > 1000']
    whole, there = kafkatest.fields(path, names, *chosen), kafkatest.fields(short, names, *chosen)
    report.check(len(whole) == len(there) >= 3, 'Produce requests: %d, cut %d' % (len(whole), len(there)))
    for row, cut_row in zip(whole, there):
        report.check(cut_row[0] and cut_row[:2] == [cells[:1] for cells in row[:2]], 'batch header: %s' % cut_row[:2])
        report.check(cut_row[2] == row[2][:len(cut_row[2])], 'records: %s' % cut_row[2])
    report.check(any(row[2] for row in there), 'no record is shown')
    malformed = kafkatest.tshark('-2', '-r', short, '-Y', '_ws.malformed or kafka.expert.malformed')
    report.check(not malformed, 'malformed: %s' % malformed)


def check_arrays(report, folder):
    """An array that the capture cuts is shown up to there, in one pass, too. Each of its elements has 7 bytes."""
    with open(kafkatest.captures()['java44-admin'], 'rb') as file:
        octets = bytearray(file.read())
    short = os.path.join(folder, 'arrays.pcap')
    for length in range(200, 207):
        with open(short, 'wb') as file:
            file.write(cut(octets, length))
        once, twice = (kafkatest.tshark(*passes, '-r', short, '-T', 'fields', '-e', 'kafka.api_versions.api_key')
                       for passes in ((), ('-2',)))
        report.check(once == twice and once.count(',') > 10, 'APIs, cut to %d: %d elements, not %d' % (
            length, once.count(','), twice.count(',')))


def main():
    report = kafkatest.Report()
    with tempfile.TemporaryDirectory() as folder:
        check_batches(report, folder)
        check_arrays(report, folder)
        for name in CAPTURES:
            path = kafkatest.captures()[name]
            with open(path, 'rb') as file:
                octets = bytearray(file.read())
            whole, named = rows(path), 0
            alone = {str(segment.frame) for segment in captures.segments(octets) if is_message(segment.content())}
            for length in LENGTHS:
                short = os.path.join(folder, 'short.pcap')
                with open(short, 'wb') as file:
                    file.write(cut(octets, length))
                shown = rows(short)
                for segment in captures.segments(octets):
                    row, original = shown[segment.frame], whole[segment.frame]
                    what = '%s cut to %d, frame %d' % (name, length, segment.frame)
                    report.check(not row['kafka.expert.bad_size'], '%s: impossible size' % what)
                    begin, there = segment.content(), length - (segment.payload - segment.start)
                    if not original['kafka.correlation_id'] or there < REQUEST_END:
                        continue
                    if not is_message(begin):
                        continue
                    named += 1
                    for field in FIELDS[1:]:
                        if field == 'kafka.response_frame' and original[field] not in alone:
                            continue                        # it ends in another frame than it begins in
                        report.check(row[field] == original[field], '%s: %s is %s, not %s' % (
                            what, field, row[field], original[field]))
            report.check(named > 50, '%s: only %d messages' % (name, named))
    report.end()


if __name__ == '__main__':
    main()
