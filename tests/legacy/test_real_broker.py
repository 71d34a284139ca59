"""A recording of Kafka 0.7.1. real_records.tsv has what its own clients wrote and read.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from pathlib import Path

import commands
import kafkatest

CAPTURE = Path(kafkatest.ROOT, 'pcaps', 'kafka07-broker-0.7.1.pcap')


def run(command, *words):
    return commands.run(commands.KAFKASHARK, command, CAPTURE, *words)


def test_records_are_those_of_the_clients():
    rows = map(json.loads, run('records').stdout.splitlines())
    expected = Path(__file__).with_name('real_records.tsv').read_text(encoding='utf-8').splitlines()
    assert ['\t'.join([row['direction'], row['topic'], row['value']]) for row in rows] == expected


def test_only_the_responses_without_a_whole_message_get_the_note():
    """The first has a MAX_SIZE of 10, and the second an offset within a message."""
    fields = '-Tfields', '-eframe.number', '-e_ws.col.Info'
    lines = kafkatest.tshark('-r', str(CAPTURE), '-Ykafka.expert.no_whole_batch', *fields).splitlines()
    assert lines == [
        '111\tFETCH Response clicks-plain-0: no whole message in 10 bytes',
        '115\tFETCH Response clicks-plain-0: no whole message in 1000 bytes',
    ]
    assert run('list').stdout.count('no whole message') == 2


def test_commands_say_what_they_do_not_analyze():
    assert 'topics of Kafka 0.7 are not counted here; at least 33 requests' in run('clients').stdout
    assert run('diagnose').stdout.startswith('No verdict: the diagnosis does not analyze the messages of Kafka 0.7.')


def test_story_counts_compressed_messages_without_a_warning():
    story = run('story', '127.0.0.1')
    assert '17 in clicks-gzipped, 17 in clicks-snapped' in story.stdout
    assert story.stderr == ''
