"""Rules for all advice. They are checked in the source, because no capture brings out every variant of a text.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pathlib
import re

import pytest

import kafkatest

DIAGNOSIS = pathlib.Path(kafkatest.ROOT, 'diagnosis')
LITERAL = r'"((?:[^"\\\n]|\\.)*)"'

# Kafka 4.4 has accepted each of these, with --bootstrap-server. Run a new command there before you add it.
COMMANDS = {
    'acls --list',
    'configs --alter --entity-type brokers --entity-name BROKER_ID '
    '--add-config listener.name.LISTENER.ssl.keystore.location=FILE',
    'configs --alter --entity-type users --entity-name NAME --add-config QUOTA=VALUE',
    'consumer-groups --group GROUP --describe',
    'consumer-groups --group GROUP --describe --members --verbose',
    'consumer-groups --group GROUP --describe --state',
    'consumer-groups --group GROUP --reset-offsets --topic TOPIC --to-earliest --execute',
    'consumer-groups --group VALUE --reset-offsets --topic VALUE:VALUE --to-offset VALUE --dry-run',
    'leader-election --election-type preferred --all-topic-partitions',
    'leader-election --election-type unclean --topic TOPIC --partition PARTITION',
    'reassign-partitions --execute --additional --reassignment-json-file PLAN --throttle BYTES_PER_SECOND',
    'reassign-partitions --list',
    'reassign-partitions --verify --reassignment-json-file PLAN',
    'streams-groups --group GROUP --describe --members',
    'topics --alter --topic TOPIC --partitions COUNT',
    'topics --describe',
    'topics --describe --topic TOPIC',
    'topics --describe --under-replicated-partitions',
    'topics --list',
    'transactions describe-producers --topic TOPIC --partition PARTITION',
    'transactions find-hanging --topic TOPIC',
}
ARGUMENT = r'--[a-z-]+|\S*[A-Z]{2}\b|brokers|users|preferred|unclean|describe-producers|find-hanging'

# Settings of Java's clients that librdkafka's producer and consumer lack, and what must stand beside them,
# unless the text says that it is about the Java client or consumer.
JAVA_ONLY = {
    'fetch.max.wait.ms': 'fetch.wait.max.ms',
    'max.poll.records': 'Java',
    'max.request.size': 'message.max.bytes',
    'partitioner.class': 'librdkafka: partitioner',
    'receive.buffer.bytes': 'socket.receive.buffer.bytes',
    'sasl.jaas.config': 'sasl.username',
    'send.buffer.bytes': 'socket.send.buffer.bytes',
    'ssl.enabled.protocols': "librdkafka: OpenSSL's configuration",
    'ssl.truststore.location': 'ssl.ca.location',
}


def texts_of(path):
    """The strings of a C file. A conversion of printf() becomes VALUE."""
    source = re.sub(r'/\*.*?\*/|\\\n', ' ', path.read_text(encoding='utf-8'), flags=re.DOTALL)
    source = re.sub(r'%"\s+PRId64\s+"|%[sd]\b', 'VALUE', source)
    return [''.join(re.findall(LITERAL, run[0])) for run in re.finditer(rf'(?:{LITERAL}\s*)+', source)]


TEXTS = [
    (path.stem, text)
    for folder in ('causes', 'harm')
    for path in sorted((DIAGNOSIS / folder).rglob('*.[ch]'))
    for text in texts_of(path)
]


def test_commands_are_complete():
    pattern = rf'kafka-([a-z-]+)\.sh((?: (?:{ARGUMENT}))*)'
    printed = {tool + words for _, text in TEXTS for tool, words in re.findall(pattern, text)}
    assert printed == {command.replace(' ', ' --bootstrap-server HOST:PORT ', 1) for command in COMMANDS}


@pytest.mark.parametrize(('setting', 'companion'), JAVA_ONLY.items())
def test_a_setting_of_java_has_its_counterpart(setting, companion):
    texts = [text for _, text in TEXTS if re.search(rf'(?<![.\w]){re.escape(setting)}', text)]
    assert texts
    assert [text for text in texts if companion not in text and 'the Java c' not in text] == []


@pytest.mark.parametrize(
    ('step', 'consequence'),
    [
        ('enable.auto.commit', 'can lose records in a crash'),
        ('--to-offset', 'then loses that record'),
        ('--to-offset', 'or the command resets every partition'),
        ('--to-earliest', 'repeats what it has already read'),
        ('--election-type unclean', 'loses the records'),
        ('--partitions COUNT', 'can skip the first records'),
        ('--throttle', 'stays until'),
        ('new group.id', 'skips all existing records'),
        ('restart it', 'loses the records'),
        ('Restarting it', 'must send those records again'),
        ('flush()', 'buffered records can be lost'),
        ('Raising broker.session.timeout.ms', 'on the controllers'),
        ('unclean.leader.election.enable', 'with acks=all if the only replica in sync fails'),
        ('exceeds the replication factor', 'Only brokers before Kafka 3.7'),
    ],
)
def test_a_step_names_its_risk_or_condition(step, consequence):
    texts = [text for _, text in TEXTS if step in text]
    assert texts
    assert [text for text in texts if consequence not in text] == []


def test_options_of_tshark_are_named_as_such():
    assert [text for _, text in TEXTS if re.search(r' -q?[zod] ', text) and 'tshark' not in text] == []
