#!/usr/bin/env python3
"""Checks that a new release of Kafka can be added without changes by hand.

    next_release.py KAFKA-GEN

Makes a release that has a new API, a new version of Heartbeat and new fields, tagged and not. Its schemas are imported
into a copy of schemas/, code is generated from that, the plugin is built with it in another folder, and then reads
a message of each. `kafkashark explain` must show the new API and the new version.

The release also renames a field, a common struct and an API. Filters, keys of JSON and golden texts must not notice.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import os
import pathlib
import re
import shutil
import struct
import subprocess
import sys
import zipfile

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
RELEASED = dict(os.environ)

sys.path.insert(0, str(ROOT / 'tests' / 'lib'))
import variant_build
os.environ.update(variant_build.VARIABLES)                      # from here on the plugin is that of the new release
import kafkatest
import kafkatraffic

PLACE = variant_build.MAIN_BUILD / 'next-release'
HEARTBEAT = 12
RENAMINGS = (('SyncGroupRequest', 'GenerationId', 'GenerationOrEpoch'),
             ('ConsumerGroupHeartbeatResponse', 'TopicPartitions', 'TopicShares'),
             ('OffsetCommitRequest', 'OffsetCommit', 'CommitOffsets'),
             ('OffsetCommitResponse', 'OffsetCommit', 'CommitOffsets'))
NEW_NAMES = ('CurrentMood', 'HintText', 'ProbeDepth', 'ProbeTargets', 'Weighting', 'SideNote', 'EchoedDepth')


def field(name, kind, versions, **more):
    return {'name': name, 'type': kind, 'versions': versions, 'about': 'Not in the glossary.', **more}


def tagged(name, kind, versions, tag):
    return field(name, kind, versions, taggedVersions=versions, tag=tag, nullableVersions=versions, default='null')


def changed(name, versions, fields):
    """One of the schemas that there are, as a release would have it, with a newer version."""
    schema = json.loads((ROOT / 'schemas' / 'rpc' / (name + '.json')).read_text())
    del schema['headerVersions']
    return {**schema, 'validVersions': versions, 'fields': schema['fields'] + fields}


def renamed(name, old, new):
    text = (ROOT / 'schemas' / 'rpc' / (name + '.json')).read_text()
    return json.loads(re.sub(r'\b%s(?=(Request|Response)?")' % old, new, text))


def new_api(name, key, fields):
    return {'apiKey': key, 'type': 'request' if name.endswith('Request') else 'response', 'name': name,
            'validVersions': '0', 'flexibleVersions': '0+', 'fields': fields}


def make_release(path, key):
    schemas = [
        changed('HeartbeatRequest', '0-5', [field('CurrentMood', 'int32', '5+'), tagged('HintText', 'string', '5+', 0)]),
        changed('HeartbeatResponse', '0-5', []),
        *(renamed(*renaming) for renaming in RENAMINGS),
        new_api('ProbeRequest', key, [
            field('ProbeDepth', 'int8', '0+'),
            field('ProbeTargets', '[]ProbeTarget', '0+', fields=[
                field('TopicName', 'string', '0+', entityType='topicName'),
                field('Weighting', 'float64', '0+'),
                tagged('SideNote', 'string', '0+', 0)])]),
        new_api('ProbeResponse', key, [field('ErrorCode', 'int16', '0+'), field('EchoedDepth', 'int8', '0+')]),
    ]
    with zipfile.ZipFile(path, 'w') as jar:
        for schema in schemas:
            jar.writestr('common/message/%s.json' % schema['name'], '// A comment.\n' + json.dumps(schema, indent=1))


def add_unused(path, *keys):
    """Adds an entry for a field that this release does not have any longer."""
    names = json.loads(path.read_text())
    inner = names
    for key in keys[:-1]:
        inner = inner[key]
    inner['GoneRequest.GoneField'] = keys[-1]
    path.write_text(json.dumps(names, indent=1))


def run(report, *command, status=0):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True)
    if not report.check(done.returncode == status, '%s exits with %d:\n%s' % (
            command[0], done.returncode, (done.stdout + done.stderr)[-3000:])):
        report.end()
    return done


def generate(report, generator, key):
    schemas = PLACE / 'schemas'
    shutil.rmtree(schemas, ignore_errors=True)
    shutil.copytree(ROOT / 'schemas', schemas)
    add_unused(schemas / 'glossary.json', 'A description')
    add_unused(schemas / 'names.json', 'fields', {'role': 'topic_name'})
    jar = PLACE / 'kafka-clients-99.0.0.jar'
    make_release(jar, key)

    news = run(report, generator, 'import', jar, schemas).stdout
    for line in ('HeartbeatRequest (key 12): versions 5', 'ProbeRequest (key %d): new, versions 0' % key):
        report.check(line in news, 'import does not say "%s", but\n%s' % (line, news))

    warnings = run(report, generator, 'generate', schemas, variant_build.GENERATED).stderr
    for name in NEW_NAMES:
        report.check(warnings.count('"%s" has no description' % name) == 1, 'no warning, or several, for %s' % name)
    report.check(warnings.count('"GoneRequest.GoneField" matches no') == 2, 'no warnings for what is gone')
    report.check(warnings.count('warning: ') == len(NEW_NAMES) + 2, 'other warnings:\n' + warnings)
    run(report, generator, 'generate', '--strict', schemas, PLACE / 'strict', status=1)


def text(value):
    """A compact string."""
    return bytes([len(value) + 1]) + value.encode()


def header(key, version, correlation):
    return struct.pack('>hhi', key, version, correlation) + struct.pack('>h', 3) + b'cli' + b'\0'


def read_messages(report, key):
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.request(header(HEARTBEAT, 5, 1) + text('group') + struct.pack('>i', 3) + text('member') + b'\0' +
                       struct.pack('>i', 42) + b'\x01\x00\x05' + text('warm'))
    connection.response(struct.pack('>i', 1) + b'\0' + struct.pack('>ih', 500, 0) + b'\0')
    connection.request(header(key, 0, 2) + b'\x07' + b'\x02' + text('orders') + struct.pack('>d', 0.5) +
                       b'\x01\x00\x04' + text('new') + b'\0')
    connection.response(struct.pack('>i', 2) + b'\0' + struct.pack('>h', 0) + b'\x07' + b'\0')
    path = str(PLACE / 'messages.pcap')
    capture.write(path)

    messages = [message for packet in kafkatest.packets(path) for message in packet.messages()]
    expected = [
        {'heartbeat_request.current_mood': '42', 'heartbeat_request.hint_text': 'warm', 'member_id': 'member'},
        {'throttle_time': '500', 'api_version': '5'},
        {'api_key': str(key), 'probe_request.probe_depth': '7', 'probe_request.probe_targets': '1',
         'topic_name': 'orders', 'probe_request.probe_target.weighting': '0.5',
         'probe_request.probe_target.side_note': 'new'},
        {'error': '0', 'probe_response.echoed_depth': '7'},
    ]
    report.check(len(messages) == len(expected), '%d messages are read' % len(messages))
    for message, values in zip(messages, expected):
        for name, value in values.items():
            shown = [item.show for item in message.find('kafka.' + name)]
            report.check(value in shown, 'kafka.%s is %s, expected %s' % (name, shown, value))
        wrong = [str(item) for item in message.walk() if re.match(r'kafka\.(expert\.|undecoded)', item.name) and
                 item.name != 'kafka.expert.throttled']
        report.check(not wrong, 'in %s: %s' % (next(iter(values)), wrong))
    found = kafkatest.tshark('-2', '-r', path, '-Y', 'kafka.topic_name == "orders"')
    report.check(found.count('Probe') == 1, 'the new topic name is not found as kafka.topic_name: %r' % found)


def explain(report, key):
    """Runs a copy of the command, which finds the new release's generated/ beside it."""
    source = variant_build.SOURCE
    for name in 'profile', 'python', 'scripts':
        shutil.rmtree(source / name, ignore_errors=True)
        shutil.copytree(ROOT / name, source / name, symlinks=True)
    os.environ['KAFKASHARK_PYTHON'] = sys.executable
    command = source / 'scripts' / 'kafkashark', 'explain'
    listed = run(report, *command).stdout
    report.check(re.search(r'^%d +Probe +0 +0\+$' % key, listed, re.M), 'the new API is not listed:\n' + listed)

    def framed(message):
        return struct.pack('>i', len(message)) + message

    def request(api_key, version, body):
        return framed(struct.pack('>hhih', api_key, version, 0, 0) + b'\0' + body)

    expected = {
        'Probe': (request(key, 0, b'\0\2\1' + bytes(8) + b'\0\0') + framed(bytes(5 + 4)),
                  ['ProbeRequest message v0 [0x0000, 28B]', 'ProbeDepth int8 = 0 [0x000f, 1B]',
                   'ProbeTargets []ProbeTarget = 1 element [0x0010, 11B]', 'Weighting float64 = 0 [0x0012, 8B]',
                   'EchoedDepth int8 = 0 [0x000b, 1B]']),
        'Heartbeat': (request(HEARTBEAT, 5, b'\1' + bytes(4) + b'\1\1' + bytes(5)) + framed(bytes(5 + 7)),
                      ['HeartbeatRequest message v5 [0x0000, 27B]', 'CurrentMood int32 = 0 [0x0016, 4B]']),
    }
    for api, (octets, rows) in expected.items():
        shown = run(report, *command, api).stdout
        layout = ''.join(re.findall(r'^[0-9a-f]{4}  (.*)', shown, re.M))
        report.check(bytes.fromhex(layout) == octets, 'explain %s shows other bytes:\n%s' % (api, shown))
        for row in rows:
            report.check(row in shown, 'explain %s lacks "%s":\n%s' % (api, row, shown))


def compare_with_release(report):
    """Runs after explain(), which has copied the command."""
    path = str(PLACE / 'renamed.pcap')
    net = kafkatraffic.Traffic()
    client = net.connect().join(1).commit(7).ask('ConsumerGroupHeartbeat', 0, GroupId='billing')
    client.answer(Assignment={'TopicPartitions': [{'TopicId': bytes(range(16)), 'Partitions': [3]}]})
    net.write(path)
    command = variant_build.SOURCE / 'scripts' / 'kafkashark'

    def released(*words):
        return subprocess.run([ROOT / 'scripts' / 'kafkashark', *words], env=RELEASED, capture_output=True, text=True,
                              check=True).stdout

    filters = ('kafka.sync_group_request.generation_id == 1 || kafka.offset_commit_request || '
               'kafka.consumer_group_heartbeat_response.topic_partitions')
    report.check(released('tshark', '-r', path, '-Y', filters).count('\n') == 3, 'the filters do not find 3 frames')
    for words in (('tshark', '-r', path, '-Y', filters), ('tshark', '-r', path, '-Tjson'), ('messages', path),
                  ('list', path, '--api', 'OffsetCommit')):
        report.check(run(report, command, *words).stdout == released(*words), '%s prints something else' % (words,))
    for kind in (), ('--stable',), ('--effects',), ('--exact',):
        (PLACE / 'stored.txt').write_text(released('golden', path, *kind))
        run(report, command, 'golden', path, *kind, '--check', PLACE / 'stored.txt')

    listed = run(report, command, 'list', path, '--api', 'CommitOffsets').stdout
    report.check(listed == released('list', path, '--api', 'OffsetCommit'), "--api lacks Kafka's name:\n" + listed)
    for api, words in (('SyncGroup', '(in Kafka: GenerationOrEpoch)'),
                       ('ConsumerGroupHeartbeat', 'the struct TopicPartitions is TopicShares'),
                       ('CommitOffsets', 'OffsetCommitRequest is CommitOffsetsRequest')):
        shown = ' '.join(run(report, command, 'explain', api).stdout.split())
        report.check(words in shown, 'explain %s lacks "%s":\n%s' % (api, words, shown))


def main():
    report = kafkatest.Report()
    PLACE.mkdir(exist_ok=True)
    keys = (json.loads(path.read_text()).get('apiKey', 0) for path in (ROOT / 'schemas' / 'rpc').glob('*.json'))
    key = max(keys) + 1
    generate(report, pathlib.Path(sys.argv[1]).resolve(), key)
    variant_build.compile_plugin(has_diagnosis=True)
    read_messages(report, key)
    explain(report, key)
    compare_with_release(report)
    report.end()


if __name__ == '__main__':
    main()
