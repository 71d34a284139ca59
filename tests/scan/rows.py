#!/usr/bin/env python3
"""Checks the rows that a scan writes of each capture in pcaps/, made anew from what `tshark -T json` says.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import json
import os
import re
import struct
import tempfile

import scanning
import kafkatest

ID = re.compile(r'[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}')
NO_ID = '00000000-0000-0000-0000-000000000000'
LEGACY = 'kafka07'                      # Kafka 0.7 has no headers, and no rows
ENVELOPE = re.compile(r'kafka\.envelope_re\w+\.re\w+_data')        # what is forwarded has a row where it comes from
CURSOR = re.compile(r'kafka\.\w+\.(next_)?cursor$')     # it only says where a page of results begins
CLIENT_IDS = [None, '', 'caf\xe9', 'a,b', 'tab\t', 'back\\slash', '\\e', '""', 'NULL']
MANY = 20000
TOPICS = {}                             # ID -> name, as the captures tell
COUNTED = re.compile(r'kafka\.(?!records\.partial|message_set|fetch_snapshot)')  # where records are that count
# Names that are the same for all messages are only added to the tree if something refers to them.
ALL = 'kafka || kafka.topic_name || kafka.topic_id || kafka.partition_id || kafka.throttle_time || kafka.error'


def walk(pairs, without=None):
    """(name, value) of all fields, in the order of the tree; but for what is below those that match `without`."""
    for name, value in pairs:
        if isinstance(value, list) and value and isinstance(value[0], tuple):
            yield name, ''
            if not without or not without.match(name):
                yield from walk(value, without)
        else:
            yield name, value


def count_records(pairs):
    """The records in whole batches, and messages of older formats; not those in compressed ones: nobody opens them."""
    count = 0
    for name, value in pairs:
        if name in ('kafka.record_batch', 'kafka.message'):
            if not int(dict(value).get('kafka.record_batch.attributes', '0'), 0) & 0x20:        # a control batch
                count += int(dict(value).get('kafka.record_batch.records_count', 1))
        elif isinstance(value, list) and value and isinstance(value[0], tuple) and COUNTED.match(name):
            count += count_records(value)
    return count


def each_once(values):
    return list(dict.fromkeys(values)) or None


class Message:
    def __init__(self, frame, layer):
        self.frame = frame
        # A fetch session's topics are not on the wire.
        layer = [pair for pair in layer if pair[0] not in ('kafka.topic_name', 'kafka.topic_id')]
        self.fields = collections.defaultdict(list)
        self.own = collections.defaultdict(list)        # without what is in an Envelope
        self.all = list(walk(layer, CURSOR))
        for name, value in self.all:
            self.fields[name].append(value)
        for name, value in walk(layer, ENVELOPE):
            self.own[name].append(value)
        self.records = count_records(layer)
        self.is_request = 'kafka.request_header' in self.fields
        self.correlation_id = int(self.first('kafka.correlation_id', -1))

    def first(self, name, default=None):
        return next((value for value in self.fields[name] if value != ''), default)

    def number(self, name):
        return int(self.first(name)) if self.first(name) is not None else None


def messages(capture, options):
    """All messages with a Kafka header, and the TCP stream of each."""
    passes = '-2', '-okafka.infer_responses:FALSE'  # The single pass of a scan knows no later requests.
    text = kafkatest.tshark(*passes, '-r', capture, '-Y', ALL, '-T', 'json', '-J', 'frame tcp kafka', *options)
    for packet in json.loads(text, object_pairs_hook=lambda pairs: pairs or ''):
        layers = dict(dict(packet)['_source'])['layers']
        frame = int(dict(dict(layers)['frame'])['frame.number'])
        for name, layer in layers:
            if name == 'kafka':
                message = Message(frame, layer)
                if message.correlation_id >= 0 or 'kafka.correlation_id' in message.fields:
                    yield message


def expected(capture, options, error_names):
    """(request's frame, response's frame, correlation ID) -> what is known of them."""
    found, waiting = {}, {}
    for message in messages(capture, options):
        key = message.frame, message.correlation_id
        if message.is_request:
            waiting.setdefault(key, []).append(message)
            continue
        asked = (message.number('kafka.request_frame'), message.correlation_id)
        request = waiting[asked].pop(0) if waiting.get(asked) else None
        found[asked[0], message.frame, message.correlation_id] = row(request, message, error_names)
    for requests in waiting.values():
        for request in requests:
            found[request.frame, None, request.correlation_id] = row(request, None, error_names)
    return found


def topics(message):
    """By name, or by ID where the name is not known."""
    names = [value for name, value in message.all if name in ('kafka.topic_name', 'kafka.forgotten_topic_name')
             and value]
    ids = [value for name, value in message.all if name in ('kafka.topic_id', 'kafka.forgotten_topic_id')
           and value != NO_ID]
    if ids and len(ids) == len(names):
        TOPICS.update(zip(ids, names))
    return names if len(names) >= len(ids) else [*names, *ids]


def row(request, response, error_names):
    both = [message for message in (request, response) if message]
    codes = [int(code) for message in both for code in message.own['kafka.error'] if code not in ('', '0')]
    return {
        'api': both[0].number('kafka.api_key'),
        'version': both[0].number('kafka.api_version'),
        'client_id': request and request.first('kafka.client_id'),
        'topics': each_once(name for message in both for name in topics(message)),
        'partitions': each_once(int(number) for message in both for number in message.fields['kafka.partition_id']),
        'errors': each_once(error_names[code] for code in codes),
        'records': sum(message.records for message in both),
        'throttle_ms': response and (response.number('kafka.throttle_time') or 0),
        'request_bytes': request and request.number('kafka.len'),
        'response_bytes': response and response.number('kafka.len'),
        'response_ms': request and response and round(float(response.first('kafka.time')) * 1000, 6)}


def scanned(one, api_keys):
    """The same of a row of the dataset."""
    found = {name: one[name] for name in ('version', 'client_id', 'errors', 'records', 'throttle_ms', 'request_bytes',
                                          'response_bytes', 'response_ms')}
    found['api'] = api_keys.get(one['api'])
    found['client_id'] = found['client_id'] or None         # JSON has the same for an empty one and for none
    # Topics whose name is not known have their ID as name.
    found['topics'] = [name for name in one['topics'] or [] if name not in (one['topic_ids'] or [])] or None
    found['partitions'] = each_once(int(re.search(r'\d+$', name)[0]) for name in one['partitions'] or [])
    return found


def check(report, capture, wanted, rows, names):
    name = os.path.basename(capture)
    for one in wanted.values():
        one['topics'] = each_once(TOPICS[topic] if topic in TOPICS else topic for topic in one['topics'] or []
                                  if topic in TOPICS or not ID.fullmatch(topic))
    found = {(one['request_frame'], one['response_frame'], one['correlation_id']): scanned(one, names['apis'])
             for one in rows}
    report.check(found.keys() == wanted.keys(), '%s: rows %s are missing, %s are too many' % (
        name, sorted(map(str, wanted.keys() - found.keys()))[:5], sorted(map(str, found.keys() - wanted.keys()))[:5]))
    for key in found.keys() & wanted.keys():
        for column, value in wanted[key].items():
            report.check(found[key][column] == value,
                         '%s, %s: %s is %r, not %r' % (name, key, column, found[key][column], value))


def check_client_ids(report, folder):
    """All texts come as they are; an empty one is not the same as none."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    for number, text in enumerate(CLIENT_IDS):
        octets = (text or '').encode()
        connection.request(struct.pack('>hhih', 18, 0, number, -1 if text is None else len(octets)) + octets)
    path = os.path.join(folder, 'clients.pcap')
    capture.write(path)
    scanning.scan(path, '-o', os.path.join(folder, 'clients'))
    found = [row['client_id'] for row in scanning.rows(os.path.join(folder, 'clients'))]
    report.check(found == CLIENT_IDS, 'client IDs are %r, not %r' % (found, CLIENT_IDS))


def check_partitions(report, folder):
    """A request with so many that their names are a line of 5 MB."""
    capture, topic = kafkatest.Capture(), 't' * 249
    request = struct.pack('>hhihiiiibiii', 1, 11, 0, -1, -1, 500, 1, 1000, 0, 0, -1, 1)
    request += struct.pack('>h249si', 249, topic.encode(), MANY)
    request += b''.join(struct.pack('>iiqqi', number, 0, 0, 0, 1000) for number in range(MANY))
    request += struct.pack('>ih', 0, 0)
    capture.connection().stream(True, kafkatest.framed(request))
    path = os.path.join(folder, 'partitions.pcap')
    capture.write(path)
    scanning.scan(path, '-o', os.path.join(folder, 'partitions'))
    found = [row['partitions'] for row in scanning.rows(os.path.join(folder, 'partitions'))]
    report.check(found == [['%s-%d' % (topic, number) for number in range(MANY)]], 'partitions are missing')


def value_names():
    """Kafka's names of error codes and APIs. Wireshark lists them for the fields, ahead of the built-in dissector's."""
    errors, apis = {}, {}
    for line in kafkatest.tshark('-G', 'values').splitlines():
        cells = line.split('\t')
        if cells[0] == 'V' and cells[1] == 'kafka.error':
            errors.setdefault(int(cells[2]), cells[3])
        elif cells[0] == 'V' and cells[1] == 'kafka.api_key':
            apis[cells[3]] = int(cells[2])
    return {'errors': errors, 'apis': apis}


def main():
    report = kafkatest.Report()
    names = value_names()
    groups = collections.defaultdict(list)                  # captures with the same options can be scanned together
    for name, capture in kafkatest.captures().items():
        if not name.startswith(LEGACY):
            is_piece = name == 'demo'                       # of java44-produce-codecs, which would get its rows
            groups[tuple(kafkatest.options(name)), is_piece].append(capture)
    with tempfile.TemporaryDirectory() as folder:
        check_client_ids(report, folder)
        check_partitions(report, folder)
        for number, ((options, _), captures) in enumerate(groups.items()):
            output = os.path.join(folder, str(number))
            scanning.scan(*captures, '-o', output, '--', *options)
            found = collections.defaultdict(list)
            for one in scanning.rows(output):
                found[one['request_file'] or one['response_file']].append(one)
            wanted = {capture: expected(capture, options, names['errors']) for capture in captures}
            for capture in captures:
                check(report, capture, wanted[capture], found[capture], names)
    report.end()


if __name__ == '__main__':
    main()
