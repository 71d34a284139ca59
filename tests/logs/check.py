#!/usr/bin/env python3
"""Checks the records that kafkashark-log and the plugin show of log directories against what Kafka's own tool prints.

logs.tar.xz has the log directories of real brokers, truth.tar.xz what DumpLogSegments of Kafka 4.4.0 says of each: see
README.md. Of each file that the tool reads, each record must be there once, with its value, and nothing else. Records
of Kafka's own topics must have the fields that the tool's decoders print.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import collections
import json
import os
import re
import sys

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path[:0] = os.path.join(HERE, '..', 'lib'), os.path.join(HERE, '..', 'oracle')
import kafkalogs
import kafkatest
import verify

PROGRAM = sys.argv[1]
RECORD = re.compile(r'\| offset: (-?\d+) .*?valueSize: (-?\d+)(.*)$')
SEGMENT = re.compile(r'\.log$|\.checkpoint$|/LOG$')
JSON = re.compile(r'(\{"(?:type|version)":.*?\})(?= payload: |$)')
STATES = ['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort', 'CompleteCommit', 'CompleteAbort', 'Dead',
          'PrepareEpochFence']
Record = collections.namedtuple('Record', 'offset size text contents')


def contents_of(topic, line):
    """What the tool's decoders print of a key and a value, as dictionaries"""
    if topic.startswith('__remote_log_metadata-'):
        return [{name: int(value) for name, value in re.findall(r'([a-z]\w+)=(-?\d+)\b', line)}]
    found = [json.loads(text) for text in JSON.findall(line)] if topic.startswith('__') else []
    for content in found:
        content.pop('type', None)                               # a number in keys, a name in metadata
        state = content.get('data', {}).get('transactionStatus')
        if state:
            content['data']['transactionStatus'] = STATES.index(state)
    return found


def truth(work, directory):
    """{path: ([Record, ...], whether the tool could read all of it)}"""
    found = {}
    for path, lines in kafkalogs.sections(work, directory):
        if not SEGMENT.search(path):
            continue
        records, is_whole = found.setdefault(path, ([], not any('Exception' in line for line in lines)))
        for match in filter(None, map(RECORD.match, lines)):
            payload = re.search(r' payload: (.*)$', match[3])
            size = int(match[2])
            is_text = payload and size == len(payload[1]) and re.fullmatch('[ -~]+', payload[1])
            records.append(Record(int(match[1]), max(size, 0), payload[1] if is_text else None,
                                  contents_of(path, match[3])))
    return found


def shown(capture, root):
    """{path: [(offset, value, item of the record), ...]}"""
    found = collections.defaultdict(list)
    for packet in kafkatest.packets(capture):
        for message in packet.messages():
            path = os.path.relpath(message.find('kafka.log.file')[0].show, root)
            for item in message.walk():
                children = {child.name: child for child in item.visible()}
                if 'kafka.record.offset' in children:
                    value = children.get('kafka.record.value')
                    found[path].append((int(children['kafka.record.offset'].show),
                                        bytes.fromhex(value.show.replace(':', '')) if value else b'', item))
    return found


def check_file(report, name, wanted, is_whole, found):
    offsets = [record.offset for record in wanted], [offset for offset, _, _ in found]
    report.check(offsets[0] == offsets[1] or (not is_whole and offsets[1][:len(offsets[0])] == offsets[0]),
                 '%s: offsets are %s, not %s' % (name, offsets[1][:20], offsets[0][:20]))
    for record, (offset, value, item) in zip(wanted, found):
        report.check(len(value) == record.size and record.text in (None, value.decode('utf-8', 'replace')),
                     '%s@%d: %s, not %s' % (name, offset, value, record))
        for content in record.contents:
            faults = verify.check_labels({'json': content}, item)
            report.check(not faults, '%s@%d: %s' % (name, offset, faults))


def check_directory(report, work, directory):
    """Returns the number of contents that the tool has decoded."""
    root, capture = os.path.join(work, 'logs', directory), os.path.join(work, directory + '.pcapng')
    code, complaint = kafkalogs.convert(PROGRAM, '--all', '-o', capture, root)
    report.check(code == 0, '%s: exit code %d, %s' % (directory, code, complaint))
    wanted, found = truth(work, directory), shown(capture, root)
    for path, (records, is_whole) in wanted.items():
        check_file(report, directory + ' ' + path, records, is_whole, found.pop(path, []))
    report.check(all(path.endswith('.deleted') for path in found), '%s: records also in %s' % (directory, list(found)))
    return sum(len(record.contents) for records, _ in wanted.values() for record in records)


def check_statistics(report, work):
    """Statistics and Export Objects have the records of logs, too."""
    capture, name = os.path.join(work, 'kafka-4.4.0.pcapng'), 'kafka-4.4.0'
    wanted = {record.offset: record.text for path, (records, _) in truth(work, name).items()
              if path.startswith('orders-0/') for record in records}
    table = kafkatest.tshark('-q', '-r', capture, '-z',
                             'kafka,tree,kafka.log.topic == "orders" && kafka.log.partition == 0')
    counts = [int(re.search(r'%s +(\d+)' % name, table)[1]) for name in ('Records in logs', 'Responses')]
    report.check(counts == [len(wanted), 0], 'statistics: %s' % table)
    folder = os.path.join(work, 'exported')
    os.mkdir(folder)
    os.chmod(folder, 0o777)
    kafkatest.tshark('-q', '-r', capture, '--export-objects', 'kafka,' + folder)
    files = {int(file.split('.')[0].split('-')[2]): os.path.join(folder, file)
             for file in os.listdir(folder) if file.startswith('orders-0-')}
    for offset, value in wanted.items():
        if value:
            with open(files[offset], 'rb') as file:
                report.check(file.read() == value.encode(), 'orders-0@%d was exported wrongly' % offset)


def main():
    report, decoded = kafkatest.Report(), 0
    with kafkalogs.unpacked('logs', 'truth') as work:
        for directory in sorted(os.listdir(os.path.join(work, 'logs'))):
            decoded += check_directory(report, work, directory)
        report.check(decoded > 1000, 'only %d keys and values are decoded' % decoded)
        check_statistics(report, work)
    report.end()


if __name__ == '__main__':
    main()
