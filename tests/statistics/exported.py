#!/usr/bin/env python3
"""Compares the files of `tshark --export-objects kafka` with the values that Kafka's own classes read.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import collections
import json
import os
import re
import sys
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path[:0] = [os.path.join(HERE, '..', 'lib'), os.path.join(HERE, '..', 'oracle')]
import archive

import kafkatest
from limits import produce, written


# What a value is, by its content.
FORMATS = {
    b' {"a": [1, 2]}': 'json', b'[]': 'json', b'{broken}': 'txt', b'<a/>': 'xml', b'plain \xc3\xa4': 'txt',
    b'Obj\x01\x04': 'avro', b'\xc3\x01\x00': 'avro', b'\x00\xff': 'bin', b'': 'bin',
}
RUNS = ('random-1', 'random-2', 'partial-3')
# A number in brackets is Wireshark's, where another file has the name already.
NAME = re.compile(r'([\w.-]{1,130})-(-?\d+)-(?:frame(\d+)-(\d+)|(-?\d+))(?:\(\d+\))?\.(json|xml|avro|txt|bin)')


def exported(path, *options):
    """File name -> content."""
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o777)
        kafkatest.tshark('-q', '-r', path, '--export-objects', 'kafka,' + folder, *options)
        files = {}
        for name in os.listdir(folder):
            with open(os.path.join(folder, name), 'rb') as file:
                files[name] = file.read()
        return files


def values_of(run):
    """How often each value is in a request's frame, or at an offset of a response; control records have none."""
    found = collections.Counter()
    with open(os.path.join(run, 'cases.jsonl'), encoding='utf-8') as lines:
        for case in map(json.loads, lines):
            for field in case.get('records') or ():
                for batch in field['batches']:
                    for record in batch['records'] if not batch.get('control') else ():
                        if record['value'] is not None:
                            place = 'frame%d' % case['frame'] if case['dir'] == 'request' else record['offset']
                            found[place, record['value']] += 1
    return found


def check_run(report, name):
    with tempfile.TemporaryDirectory() as run:
        archive.unpack(os.path.join(kafkatest.ROOT, 'pcaps', 'oracle', name + '.tar.xz'), run)
        wanted, found = values_of(run), collections.Counter()
        for file, content in exported(os.path.join(run, 'cases.pcap')).items():
            parts = NAME.fullmatch(file)
            if report.check(parts and len(file) <= 200, '%s: a file is called %s' % (name, file)):
                found['frame' + parts[3] if parts[3] else int(parts[5]), content.hex()] += 1
        for value in set(wanted) | set(found):
            report.check(found[value] == wanted[value], '%s: %s is there %d times, not %d' % (
                name, value, found[value], wanted[value]))
        report.check(wanted, '%s has no records' % name)


def check_names(report):
    """Topics that could do harm in a file's name, and the ending of each value."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    topics = (b'../../x', b'/etc/a\nb', b'..', b't' * 249, b't')
    for number, topic in enumerate(topics):
        connection.request(produce(number, topic, values=list(FORMATS) if topic == b't' else [b'v']))
    with written(capture) as path:
        files = exported(path)
    names = {re.sub('frame[0-9]+', 'frame', name) for name, content in files.items() if content == b'v'}
    report.check(names == {'_._.._x-0-frame-0.txt', '_etc_a_nb-0-frame-0.txt', '_.-0-frame-0.txt',
                           't' * 130 + '-0-frame-0.txt'}, 'harmful topics become %s' % names)
    endings = {content: name.rpartition('.')[2] for name, content in files.items() if content != b'v'}
    report.check(endings == FORMATS, 'values have these endings: %s' % endings)


def main():
    report = kafkatest.Report()
    check_names(report)
    for name in RUNS:
        check_run(report, name)
    report.end()


if __name__ == '__main__':
    main()
