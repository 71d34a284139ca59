#!/usr/bin/env python3
"""Checks what kafkashark-log finds to be wrong with logs, and that nothing is wrong with those of healthy brokers.

Each damage is made on purpose in a copy of a real log directory. Batches are named by partition and first offset.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import glob
import os
import re
import shutil
import struct
import subprocess
import sys

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import kafkalogs
import kafkarecords
import kafkatest

PROGRAM = sys.argv[1]
FILTERS = ['kafka.expert.' + name for name in (
    'torn_batch', 'offsets_go_back', 'log_gap', 'unclean_epoch', 'open_transaction', 'bad_index_entry', 'bad_crc',
    'partial_batch', 'malformed', 'bad_records_count', 'unknown_content')]
SEGMENT = '%020d.log'


def findings(capture):
    """{(partition, first offset, or the file if it is no segment): [text, ...]}"""
    rows = kafkatest.fields(capture, ['kafka.log.topic', 'kafka.log.partition', 'kafka.log.file', 'kafka.log.content',
                                      'kafka.record_batch.base_offset', 'kafka.message.offset', '_ws.expert.message'],
                            '-Y', ' || '.join(FILTERS))
    found = {}
    for topic, partition, file, content, batch, message, texts in rows:
        offset = int((batch or message)[0]) if content == ['0'] else os.path.basename(file[0])
        found['%s-%s' % (topic[0], partition[0]), offset] = texts
    return found


# ------------------------------------------------------------------------------------------------------------ healthy
def expected_transactions(work, directory):
    """Transactions without an end, by what Kafka's tool prints: {(partition, offset of the last batch): [text, ...]}"""
    still_open, last = {}, {}
    for path, lines in kafkalogs.sections(work, directory):
        partition = os.path.dirname(path)
        for batch in filter(None, map(kafkalogs.BATCH.match, lines if path.endswith('.log') else [])):
            last[partition] = max(int(batch[1]), last.get(partition, 0))
            if batch[5] == 'true':
                still_open.pop((partition, int(batch[3])), None)
            elif batch[4] == 'true':
                still_open.setdefault((partition, int(batch[3])), int(batch[1]))
    expected = {}
    for (partition, producer), offset in still_open.items():
        expected.setdefault((partition, last[partition]), []).append('producer %d from offset %d' % (producer, offset))
    return expected


def expected_torn(work, directory):
    """Partitions whose log ends with a torn batch, by what Kafka's tool prints, and how many bytes were written"""
    return {os.path.dirname(path): int(found[1]) for path, lines in kafkalogs.sections(work, directory)
            for found in filter(None, (re.match(r'Found (\d+) invalid bytes at the end', line) for line in lines))}


def check_healthy(report, work):
    """Only what is open or torn in the real log directories, of which Kafka's tool says the same."""
    capture, transactions = os.path.join(work, 'healthy.pcapng'), 0
    for directory in sorted(os.listdir(os.path.join(work, 'logs'))):
        kafkalogs.convert(PROGRAM, '--all', '-o', capture, os.path.join(work, 'logs', directory))
        found, torn = findings(capture), expected_torn(work, directory)
        for place, texts in expected_transactions(work, directory).items():
            transactions += len(texts)
            there = found.pop(place, [])
            report.check(len(there) == len(texts) and all(text in ' '.join(there) for text in texts),
                         '%s %s: %s, not %s' % (directory, place, there, texts))
        for partition, written in torn.items():
            texts = [found.pop(place) for place in list(found) if place[0] == partition]
            report.check(len(texts) == 1 and 'after %d of ' % written in texts[0][0], '%s %s: %s' % (
                directory, partition, texts))
        report.check(not found, '%s: %s' % (directory, found))
    report.check(transactions >= 3, 'only %d open transactions are expected' % transactions)


# ------------------------------------------------------------------------------------------------------------ damaged
class Log:
    """A copy of a log directory that is to be damaged."""

    def __init__(self, folder):
        self.folder = folder

    def path(self, *names):
        return os.path.join(self.folder, *names)

    def change(self, name, change):
        with open(self.path(name), 'rb') as file:
            octets = file.read()
        with open(self.path(name), 'wb') as file:
            file.write(change(octets))

    def batches(self, name):
        """The batches, or messages of formats 0 and 1, of a segment."""
        with open(self.path(name), 'rb') as file:
            octets = file.read()
        found, at = [], 0
        while at < len(octets):
            end = at + 12 + int.from_bytes(octets[at + 8:at + 12], 'big')
            found.append(octets[at:end])
            at = end
        return found

    def write(self, name, batches):
        self.change(name, lambda _: b''.join(batches))


def replaced(octets, at, form, value):
    return octets[:at] + struct.pack(form, value) + octets[at + struct.calcsize(form):]


def flip(log):
    log.change('orders-0/' + SEGMENT % 0, lambda octets: octets[:2500] + bytes([octets[2500] ^ 1]) + octets[2501:])


def tear(log):
    log.change('orders-0/' + SEGMENT % 424, lambda octets: octets[:-100])


def tear_preallocated(log):
    log.change('orders-0/' + SEGMENT % 424, lambda octets: octets[:-100] + bytes(60000))


def repeat(log):
    batches = log.batches('orders-0/' + SEGMENT % 0)
    log.write('orders-0/' + SEGMENT % 0, batches[:2] + batches[1:])


def lose_batch(log):
    batches = log.batches('orders-0/' + SEGMENT % 0)
    log.write('orders-0/' + SEGMENT % 0, batches[:1] + batches[2:])


def lose_segment(log):
    os.remove(log.path('orders-0', SEGMENT % 86))


def lose_in_compacted(log):
    lose_segment(log)
    log.change('cleaner-offset-checkpoint', lambda _: b'0\n1\norders 0 400\n')


def lose_in_new_replica(log):
    """The broker has compacted another partition of the topic; this one was compacted before it came."""
    lose_segment(log)
    log.change('cleaner-offset-checkpoint', lambda _: b'0\n1\norders 1 400\n')


def lose_without_checkpoint(log):
    lose_segment(log)
    os.remove(log.path('cleaner-offset-checkpoint'))


def older_epoch(log):
    batches = log.batches('orders-0/' + SEGMENT % 424)         # two of epoch 0, then of epoch 2
    log.write('orders-0/' + SEGMENT % 424, [*batches[:-1], replaced(batches[-1], 12, '>i', 0)])


def other_epoch(log):
    log.change('orders-0/leader-epoch-checkpoint', lambda _: b'0\n3\n0 0\n1 258\n2 430\n')


def lose_marker(log):
    """The log ends after the first of two transactions has ended."""
    batches = log.batches('payments-1/' + SEGMENT % 74)
    log.write('payments-1/' + SEGMENT % 74, batches[:3])


def unclean_election(log):
    """A PartitionChangeRecord of version 2: tag 5 is the leader's recovery state."""
    value = bytes((1, 5, 2)) + struct.pack('>i', 0) + bytes(range(16)) + bytes((1, 5, 1, 1))
    batch = kafkarecords.batch([kafkarecords.record(0, None, value)], base_offset=0)
    shutil.rmtree(log.path('__cluster_metadata-0'))
    os.makedirs(log.path('__cluster_metadata-0'))
    with open(log.path('__cluster_metadata-0', SEGMENT % 0), 'wb') as file:
        file.write(batch)


def wrong_offset(log):
    log.change('orders-0/%020d.index' % 86, lambda octets: replaced(octets, 8, '>i', 106))


def wrong_position(log):
    log.change('orders-0/%020d.index' % 86, lambda octets: replaced(octets, 12, '>i', 3093))


def wrong_offset_in_format_1(log):
    name = 'ships-0/%020d.index' % 0
    log.change(name, lambda octets: replaced(octets, 0, '>i', struct.unpack('>i', octets[:4])[0] - 1))


DAMAGES = [         # release, damage, {place: parts of the texts there}; open transactions of the directory left out
    ('4.4.0', flip, {('orders-0', 20): ['Bad CRC']}),
    ('4.4.0', tear, {('orders-0', 462): ['after 405 of 505 bytes']}),
    ('4.4.0', tear_preallocated, {('orders-0', 462): ['after 405 of 505 bytes', 'Bad CRC']}),
    ('4.4.0', repeat, {('orders-0', 20): ['begins at offset 20, but the one before it ends at 39']}),
    ('4.4.0', lose_batch, {('orders-0', 40): ['Offsets 20 to 39 are missing']}),
    ('4.4.0', lose_segment, {('orders-0', 258): ['Offsets 86 to 257 are missing']}),
    ('4.4.0', lose_in_compacted, {}),
    ('4.4.0', lose_in_new_replica, {}),
    ('4.4.0', lose_without_checkpoint, {}),
    ('4.4.0', older_epoch, {('orders-0', 462): ['epoch 0, but the batch before it in epoch 2']}),
    ('4.4.0', other_epoch, {('orders-0', 258): ['epoch 0, but leader-epoch-checkpoint says 1']}),
    ('4.4.0', lose_marker, {('payments-1', 78): ['producer 5 from offset 77']}),
    ('4.4.0', unclean_election, {('__cluster_metadata-0', 0): ['elected uncleanly']}),
    ('4.4.0', wrong_offset, {('orders-0', '%020d.index' % 86): [
        'Entry 1: the batch at its position has offsets 166 to 171']}),
    ('4.4.0', wrong_position, {('orders-0', '%020d.index' % 86): ['Entry 1: no batch begins at its position']}),
    ('0.10.2.2', wrong_offset_in_format_1, {('ships-0', '%020d.index' % 0): ['Entry 0: the batch at its position']}),
]


def check_damages(report, work):
    capture = os.path.join(work, 'damaged.pcapng')
    for release, damage, expected in DAMAGES:
        log = Log(os.path.join(work, 'damaged'))
        shutil.copytree(os.path.join(work, 'logs', 'kafka-' + release), log.folder)
        damage(log)
        indexes = [] if any('.index' in str(place[1]) for place in expected) else glob.glob(log.path('*', '*.index'))
        for path in indexes:                        # those of a damaged segment don't fit either
            os.remove(path)
        kafkalogs.convert(PROGRAM, '--all', '-o', capture, log.folder)
        found = {place: texts for place, texts in findings(capture).items()
                 if place in expected or not all('open at the end' in text for text in texts)}
        fits = found.keys() == expected.keys() and all(
            any(part in text for text in found[place]) for place, parts in expected.items() for part in parts)
        report.check(fits, '%s: %s, not %s' % (damage.__name__, found, expected))
        shutil.rmtree(log.folder)


def check_missing(report, work):
    """What is not read is no gap, and an open transaction may have begun there: some segments, others are deleted."""
    capture, log = os.path.join(work, 'missing.pcapng'), Log(os.path.join(work, 'missing'))
    shutil.copytree(os.path.join(work, 'logs', 'kafka-4.4.0'), log.folder)
    lose_marker(log)
    for names in (['orders-0/' + SEGMENT % 0, 'orders-0/' + SEGMENT % 424], ['payments-1/' + SEGMENT % 74]):
        kafkalogs.convert(PROGRAM, '-o', capture, *map(log.path, names))
        report.check(not findings(capture), '%s alone: %s' % (names, findings(capture)))

    large = kafkarecords.batch([kafkarecords.record(i, None, bytes(50000)) for i in range(20)])
    log.write('orders-0/' + SEGMENT % 0, [large] + log.batches('orders-0/' + SEGMENT % 0)[1:])
    with open(capture, 'wb') as file, subprocess.Popen([PROGRAM, log.path('orders-0')], stdout=subprocess.PIPE,
                                                       stderr=subprocess.PIPE) as process:
        file.write(process.stdout.read(1))              # now it waits within the first segment
        os.remove(log.path('orders-0', SEGMENT % 86))
        shutil.copyfileobj(process.stdout, file)
        complaint = process.stderr.read().decode()
    report.check(SEGMENT % 86 in complaint and not findings(capture), 'deleted meanwhile: %s, %s' % (
        complaint, findings(capture)))


def check_large(report, work):
    """A batch that is in several packets: each says whose it is, and the last one has the records and what is wrong."""
    folder, capture = os.path.join(work, 'large', 't-0'), os.path.join(work, 'large.pcapng')
    os.makedirs(folder)
    large = kafkarecords.batch([kafkarecords.record(0, None, bytes(600000))], base_offset=2)
    with open(os.path.join(folder, SEGMENT % 0), 'wb') as file:
        file.write(kafkarecords.batch([kafkarecords.record(0, None, b'')], base_offset=5) + large)
    kafkalogs.convert(PROGRAM, '-o', capture, folder)
    rows = kafkatest.fields(capture, ['_ws.col.Info', 'kafka.log.finding', 'kafka.record.offset'])[1:]
    part = [['Log t-0: part of %d bytes' % len(large)], [], []]
    report.check(rows == [part, part, [['Log offsets go back t-0: 1 record from 2'], ['1'], ['2']]],
                 'a large batch: %s' % rows)


def check_clicks(report, work):
    """A finding is the same in whatever order one clicks on packets."""
    capture = os.path.join(work, 'clicks.pcapng')
    kafkalogs.convert(PROGRAM, '-o', capture, os.path.join(work, 'logs', 'kafka-4.4.0', 'payments-1'))
    number = int(kafkatest.fields(capture, ['frame.number'], '-Y', 'kafka.expert.open_transaction')[0][0][0])
    with kafkatest.Sharkd() as sharkd:
        sharkd.ask('load', file=capture)
        for frame in (number, number + 1, number - 1, number):
            text = str(sharkd.ask('frame', frame=frame, proto=True))
            report.check(('open at the end' in text) == (frame == number), 'frame %d after others: %s' % (frame, text))


def main():
    report = kafkatest.Report()
    with kafkalogs.unpacked('logs', 'truth') as work:
        check_healthy(report, work)
        check_damages(report, work)
        check_missing(report, work)
        check_large(report, work)
        check_clicks(report, work)
    report.end()


if __name__ == '__main__':
    main()
