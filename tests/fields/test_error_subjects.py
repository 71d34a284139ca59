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
SUBJECTS = '-Tfields', '-ekafka.error.group', '-ekafka.error.topic', '-ekafka.error.partition'


def expert_messages(folder, codes):
    net = Traffic()
    client = net.connect()
    for code in codes:
        client.heartbeat(error=code)
    options = '-okafka.find_causes:FALSE', '-Ykafka.error', '-Tfields', '-e_ws.expert.message', '-ekafka.expert_message'
    return [line.split('\t') for line in net.run(folder, *options).splitlines()]


def test_every_error_code_has_a_sentence_and_says_whether_clients_retry(tmp_path):
    codes = sorted(set(CODES) - {0})
    for code, (message, name) in zip(codes, expert_messages(tmp_path, codes), strict=True):
        assert name == CODES[code]
        assert message.startswith(name + ': ')
        assert message.endswith(('. Clients retry.', '. Clients adjust and retry.', '. Clients do not retry.'))


def test_what_clients_do_follows_kafkas_exceptions(tmp_path):
    """NotLeaderOrFollowerException is retriable, AbstractCoordinator joins again, and a denial is fatal."""
    messages = [message for message, _ in expert_messages(tmp_path, [6, 27, 30, 999])]
    assert [message.rpartition('. ')[2] for message in messages] == [
        'Clients retry.',
        'Clients adjust and retry.',
        'Clients do not retry.',
        'Unknown error code',
    ]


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
