"""Error codes: their sentences, and the fields kafka.error.topic, .partition and .group in every way of reading.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from pathlib import Path

import pytest

import kafkatest
from kafkatraffic import Traffic

ROOT = Path(kafkatest.ROOT)
CODES = {
    int(code): name for code, name in json.loads((ROOT / 'schemas/names.json').read_text())['enums']['error'].items()
}
# The codes in Kafka's Errors.java whose exceptions extend RetriableException
RETRIABLE = """
    2 3 5 6 7 9 13 14 15 16 19 20 41 51 56 70 71 72 74 75 78 80 83 84 88 89 100 103 106 122 123 133
"""
SUBJECTS = '-Tfields', '-ekafka.error.group', '-ekafka.error.topic', '-ekafka.error.partition'


def expert_messages(folder, codes):
    net = Traffic()
    client = net.connect()
    for code in codes:
        client.heartbeat(error=code)
    options = '-okafka.find_causes:FALSE', '-Ykafka.error', '-Tfields', '-e_ws.expert.message', '-ekafka.expert_message'
    return [line.split('\t') for line in net.run(folder, *options).splitlines()]


def test_every_error_code_has_a_sentence_and_says_whether_it_is_retriable(tmp_path):
    codes = sorted(set(CODES) - {0})
    for code, (message, name) in zip(codes, expert_messages(tmp_path, codes), strict=True):
        assert name == CODES[code]
        assert message.startswith(name + ': ')
        if str(code) in RETRIABLE.split():
            assert message.endswith('. Kafka classes it as retriable.')
        else:
            assert message.endswith('. Kafka classes it as not retriable.')


def test_an_unknown_code_has_no_class(tmp_path):
    assert expert_messages(tmp_path, [999]) == [['Unknown error code', 'Unknown error code']]


def test_a_sentence_has_the_causes_of_other_apis(tmp_path):
    """See RPCProducerIdManager, ReplicaManager, ScramControlManager and ClientMetricsManager."""
    causes = {14: 'producer IDs', 19: 'transaction', 33: 'SCRAM', 87: 'metrics', 89: 'telemetry'}
    for cause, (message, _) in zip(causes.values(), expert_messages(tmp_path, causes), strict=True):
        assert cause in message


def requests_in_flight():
    """Two requests with different topics wait at once, and only the second one fails as a whole."""
    net = Traffic()
    client = net.connect()
    for topic in 'fine', 'stuck':
        client.ask('OffsetFetch', 5, GroupId='of-' + topic, Topics=[{'Name': topic, 'PartitionIndexes': [1, 2]}])
    client.answer()
    client.answer(ErrorCode=16)
    return net


@pytest.mark.parametrize('options', [(), ('-2',), ('-okafka.compact_tree:TRUE',)])
def test_a_code_for_a_whole_message_has_the_subjects_of_its_own_request(tmp_path, options):
    printed = requests_in_flight().run(tmp_path, *options, '-Ykafka.error.topic', *SUBJECTS)
    assert printed == 'of-stuck\tstuck\tstuck-1,stuck-2\n'


def test_the_subjects_stand_below_their_code(tmp_path):
    lines = requests_in_flight().run(tmp_path, '-Okafka', '-Ykafka.error == 16').splitlines()
    code = next(line for line in lines if 'ErrorCode: NOT_COORDINATOR' in line)
    indent = code[: code.index('ErrorCode')] + '    '
    assert [line.removeprefix(indent) for line in lines if ' of the error: ' in line] == [
        '[Group of the error: of-stuck]',
        '[Topic of the error: stuck]',
        '[Partition of the error: stuck-1]',
        '[Partition of the error: stuck-2]',
    ]


def test_a_filter_that_is_typed_after_the_file_was_read_finds_them():
    with kafkatest.Sharkd() as sharkd:
        sharkd.ask('load', file=str(ROOT / 'pcaps/java44-trouble.pcap'))
        heartbeats = sharkd.ask('frames', filter='kafka.error.group == "g-trouble" && kafka.api_key == 12')
        rebalances = sharkd.ask('frames', filter='kafka.error != 0 && kafka.api_key == 12')
    assert heartbeats
    assert [frame['num'] for frame in heartbeats] == [frame['num'] for frame in rebalances]


def test_errors_of_kafka_07_have_the_partitions_of_their_request():
    rows = kafkatest.fields(
        str(ROOT / 'pcaps/kafka07-brod-0.4.3.pcap'), ['kafka.error.partition'], '-Ykafka.error == 3'
    )
    assert rows == [[['brod-9']]]
