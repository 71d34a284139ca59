"""The plugin selects by role, before it describes a message or decompresses its records.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import gzip
import json
import re
import subprocess
from pathlib import Path

import pytest

import kafkarecords
import kafkatest
import replaying
from kafkashark.commands.explain.capture import MARGIN
from kafkatraffic import Traffic, batch

TOPIC, GROUP = 2, 3  # Kafka's ResourceType


@pytest.fixture
def saved(tmp_path):
    def save(net):
        net.write(tmp_path / 'a.pcap', 262144)
        return tmp_path / 'a.pcap'

    return save


def parse(output):
    return [json.loads(line) for line in output.split('\n')[:-1]]


def test_only_the_name_of_a_topic_is_a_topic(kafkashark, saved):
    net = Traffic()
    for client, kind in ('of-topic', TOPIC), ('of-group', GROUP):
        net.connect(client).ask('CreateAcls', 3, Creations=[{'ResourceType': kind, 'ResourceName': 'pears'}])
    net.connect('filter').ask('DescribeAcls', 3, ResourceTypeFilter=TOPIC, ResourceNameFilter='pears')
    net.connect('setting').ask('CreateTopics', 7, Topics=[{'Name': 'figs', 'Configs': [{'Name': 'pears'}]}])
    net.connect('user').ask('DescribeUserScramCredentials', 0, Users=[{'Name': 'pears'}])
    inner = Traffic().connect().request_bytes('DeleteTopics', 4, TopicNames=['pears'])[4:]
    net.connect('envelope').ask('Envelope', 0, RequestData=inner)
    protocol = {'Name': 'range', 'Metadata': b'\0\0\0\0\0\1\0\5pears\0\0\0\0'}
    net.connect('member').ask('JoinGroup', 4, GroupId='g', ProtocolType='consumer', Protocols=[protocol])
    cut = net.connect('malformed')
    cut.request(cut.request_bytes('DeleteTopics', 3, TopicNames=['pears'])[4:-2])
    cut.request(cut.request_bytes('JoinGroup', 4, ProtocolType='consumer', Protocols=[protocol] * 2)[4:-2])
    path, expected = saved(net), ['of-topic', 'filter', 'envelope', 'member', 'malformed', 'malformed']
    assert [line['client_id'] for line in parse(kafkashark('messages', path, '--topic=pears')[0])] == expected
    assert [line['client_id'] for line in parse(kafkashark('messages', path, '--group=pears')[0])] == ['of-group']
    assert len(re.findall(r'^Frame \d', kafkashark('explain', path, '--topic=pears')[0], re.M)) == len(expected)


def differences_from_the_filter(path):
    """Yield the frames on which --topic and kafka.topic_name disagree in a way that the man page does not state."""
    rows = kafkatest.tshark('-r', path, '-Tfields', '-eframe.number', '-ekafka.topic_name', '-Ykafka.topic_name')
    topics = {int(frame): set(names.split(',')) for frame, names in (row.split('\t') for row in rows.splitlines())}
    everything = parse(replaying.run('--only-pass', '--no-close', '-zkafka,messages', path))
    for topic in sorted(set().union(*topics.values()) - {''}):
        *lines, _ = parse(
            replaying.run('--only-pass', '--no-close', '-zkafka,messages', f'-zkafka,only,topic={topic}', path)
        )
        found, selected = {frame for frame in topics if topic in topics[frame]}, {line['frame'] for line in lines}
        for line in lines:
            elsewhere = [line.get('subscriptions'), line.get('topics'), (line['body'] or {}).get('forgottenTopicsData')]
            if line['frame'] not in found and json.dumps(topic) not in json.dumps(elsewhere):
                yield 'only selected', topic, line['frame']
        of_session = {
            line['frame']
            for line in everything
            if line['frame'] in found - selected
            and line['api'] == 'Fetch'
            and topic not in line.get('topics', {}).values()
            and all(one.get('topic') != topic for key in ('topics', 'responses') for one in line['body'].get(key, ()))
        }
        yield from (('only found', topic, frame) for frame in found - selected - of_session)


@pytest.mark.parametrize(
    'name', ['java44-admin', 'java44-quorum-admin-envelope', 'java44-streams-classic', 'kafka07-made']
)
def test_topic_selects_what_the_filter_finds(name):
    assert list(differences_from_the_filter(Path(kafkatest.ROOT, f'pcaps/{name}.pcap'))) == []


def test_the_batches_of_other_topics_stay_compressed(kafkashark, saved):
    """They would use up the packet's budget for decompression."""

    def topic(name, size):
        record = kafkarecords.record(0, None, b'v' * size)
        packed = kafkarecords.batch([record], attributes=1, payload=gzip.compress(record))
        return {'Topic': name, 'Partitions': [{'Records': packed}]}

    net = Traffic()
    net.connect().ask('Fetch', 11).answer(
        Responses=[*[topic('logs', 10**6)] * 8, topic('audit', 700_001), topic('mail', 1)]
    )
    path, limit = saved(net), ['--', '-okafka.decompress_limit:1']
    assert 'Records are missing' in kafkashark('records', path, *limit)[1]
    output, errors = kafkashark('records', path, '--topic=audit', *limit)
    assert [len(line['value']) for line in parse(output)] == [700_001] and errors == ''


@pytest.mark.parametrize(
    'selector', ['client=till', 'api=PRODUCE', 'api=0', 'broker=10.0.0.2', 'topic=orders', 'frames=1-5']
)
def test_other_messages_are_observed_but_not_described(tmp_path, selector):
    net = Traffic()
    net.connect('till').produce(batch(3))
    net.connect('reader', '10.0.0.3').heartbeat(error=30)
    only = f'-zkafka,only,{selector}'
    *described, _ = parse(net.run(tmp_path, '-qzkafka,messages,label=any', only))
    assert [line['api'] for line in described] == ['Produce'] * 2
    others = '-qzkafka,exchanges', '-zkafka,findings'
    lines = net.run(tmp_path, *others, only, '-zfollow,kafka,ascii,1').splitlines()
    assert set(net.run(tmp_path, *others).splitlines()) < set(lines)


@pytest.mark.parametrize(
    'argument', ['connections,tcp', 'outlines,tcp', 'transport,tcp', 'only', 'only,frames=3', 'only,key=a']
)
def test_an_argument_that_would_be_ignored_is_refused(argument):
    command = [kafkatest.TSHARK, '-qr', Path(kafkatest.ROOT, 'pcaps/demo.pcap'), f'-zkafka,{argument}']
    run = subprocess.run(command, capture_output=True, text=True, env=kafkatest.ENVIRONMENT)
    assert (run.returncode, run.stdout) == (1, '') and f'the statistic kafka,{argument}: ' in run.stderr


def test_explain_links_a_batch_to_a_produce_that_is_not_selected(kafkashark, saved):
    net = Traffic()
    net.connect('till').produce(batch(3))
    produced_in = len(net.frames) - 1
    net.connect('reader').fetch(0, Records=batch(3))
    for selector in '--client=reader', '--api=Fetch':
        assert re.findall(r'Produced in\D+(\d+)', kafkashark('explain', saved(net), selector)[0]) == [str(produced_in)]


def test_explain_stops_after_its_frame_unless_a_message_continues(kafkashark, saved):
    net = Traffic()
    client = net.connect().heartbeat()
    first, request = len(net.frames), client.produce_bytes(batch(3))
    client.send(True, request[:-9])
    other = net.connect('other').heartbeat()
    last = len(net.frames)
    for _ in range(MARGIN + 1):
        other.control(True)
    client.send(True, request[-9:])
    path = saved(net)
    path.write_bytes(path.read_bytes() + bytes(5))  # only a reading to the end complains of this
    output, errors = kafkashark('explain', path, '--frame', first)
    assert 'HeartbeatResponse' in output and errors == ''
    output, errors = kafkashark('explain', path, '--frame', f'{first}-{last}')
    assert re.findall(r'^Frame (\d+),', output, re.M) == [str(first), str(last - 1), str(last)]
    assert 'all packets before that one were read' in errors


def test_export_objects_tells_json_of_any_size(tmp_path):
    values = {b'[1 2 3]': '.txt', json.dumps([{'id': i} for i in range(50_000)]).encode(): '.json', b'{}': '.json'}
    net, folder = Traffic(), tmp_path / 'objects'
    folder.mkdir()
    folder.chmod(0o777)
    net.connect().produce(kafkarecords.batch([kafkarecords.record(i, None, value) for i, value in enumerate(values)]))
    net.run(tmp_path, '-q', '--export-objects', f'kafka,{folder}')
    assert {path.stat().st_size: path.suffix for path in folder.iterdir()} == {len(one): values[one] for one in values}
