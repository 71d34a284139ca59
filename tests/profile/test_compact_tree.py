"""The preference kafka.compact_tree: fewer lines, the same fields, and no value or expert info lost.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import collections
import functools
import re
import struct
from pathlib import Path

import pytest

import kafkarecords
import kafkatest
import profiles

PCAPS = Path(kafkatest.ROOT) / 'pcaps'
CAPTURES = [PCAPS / 'java44-consume-classic.pcap', PCAPS / 'java44-trouble.pcap']
COMPACT = '-okafka.compact_tree:TRUE'
FRAMING = re.compile(  # these captures have no unknown tagged fields, which would keep their framing
    r'(Frame|(size|(key |value )?length|batchLength|messageSize|count|marker|tag|tagged_fields): .*|Tag \d+, .*)$'
)
TIME_PART = re.compile(r'\[Time (to|behind|at|lost) ')


@functools.cache
def tree(capture, *options):
    text = kafkatest.tshark('-2', '-r', str(capture), '-O', 'kafka', '-Y', 'kafka', *options)
    return [line.strip() for line in text.splitlines() if line.startswith(' ')]


@functools.cache
def items(capture, *options):
    packets = kafkatest.packets(str(capture), '-Y', 'kafka', '-J', 'kafka', *options)
    return [[item for message in packet.messages() for item in message.walk()] for packet in packets]


@pytest.mark.parametrize('capture', CAPTURES, ids=lambda path: path.stem)
def test_every_field_keeps_its_value_and_bytes(capture):
    """The order differs, because a tagged field moves out of its framing."""

    def fields(*options):
        rows = items(capture, *options)
        return [collections.Counter((item.name, item.show, item.start, item.size) for item in row) for row in rows]

    assert fields()
    assert fields(COMPACT) == fields()


@pytest.mark.parametrize(
    'display_filter',
    ['kafka.len > 100 && kafka.compact_length == 2 && kafka.tagged_fields == 0', 'kafka.time.broker > 0.01'],
)
def test_filters_find_hidden_fields_while_the_tree_is_shown(display_filter):
    def frames(*options):
        text = kafkatest.tshark('-2', '-r', str(CAPTURES[0]), '-O', 'kafka', '-Y', display_filter, *options)
        return re.findall(r'^Frame (\d+):', text, re.M)

    found = frames()
    assert found
    assert frames(COMPACT) == found


@pytest.mark.parametrize('capture', CAPTURES, ids=lambda path: path.stem)
def test_no_value_and_no_expert_info_is_lost(capture):
    def words(lines):
        return collections.Counter(re.findall(r'[\w.-]+', ' '.join(lines)))

    full, compact = tree(capture), tree(capture, COMPACT)
    values = [
        line.split(': ', 1)[1]
        for line in full
        if ': ' in line and not (FRAMING.match(line) or TIME_PART.match(line) or re.search(r'\d\]: | elements?$', line))
    ]
    values = [value for value in values if not value.startswith('00000000-0000-0000-0000-000000000000')]  # no ID
    assert not words(values) - words(compact)
    assert [line for line in compact if 'Expert Info' in line] == [line for line in full if 'Expert Info' in line]
    assert len(compact) < 0.6 * len(full)


def test_framing_is_hidden_and_small_structs_take_one_line():
    compact = tree(CAPTURES[0], COMPACT)
    assert [line for line in compact if FRAMING.match(line) or TIME_PART.match(line)] == []
    assert 'ApiVersion[0]: ApiKey: Produce (0), MinVersion: 0, MaxVersion: 13' in compact
    assert any(re.match(r'RequestHeader v2: client_id: \S+, correlation_id: \d+, ', line) for line in compact)
    assert any('ReplicaNodes: [1], IsrNodes: [1]' in line for line in compact)


def test_parts_of_the_response_time_have_their_unit():
    """The fields have seconds."""
    capture, names = str(PCAPS / 'java44-txn.pcap'), ('send', 'queue', 'broker', 'receive')
    [seconds] = kafkatest.fields(capture, [f'kafka.time.{name}' for name in names], '-2', '-Yframe.number == 105')
    text = kafkatest.tshark('-2', '-r', capture, '-Okafka', '-Yframe.number == 105', COMPACT)
    parts = re.search(r'\[Time from request: [^(\n]*\((.*)\)\]', text)[1].split(', ')
    assert 'broker 4.615 ms' in parts
    assert parts == [
        f'{name} {float(value) * 1000:g} ms' for name, [value] in zip(names, seconds, strict=True) if float(value)
    ]


def test_summaries_count_in_english_and_list_the_partitions_of_a_member():
    text = '\n'.join(line for capture in CAPTURES for line in tree(capture))
    assert re.search(r'^TopicProduceData\[0\]: \S+, 1 partition$', text, re.M)
    assert re.search(r'^FetchPartition\[0\]: .*partition max bytes 1048576$', text, re.M)
    assert re.search(r'^SyncGroupRequestAssignment\[0\]: \S+, 1 partition \(codecs-0\)$', text, re.M)
    assert not re.search(r'operations 0x|\d partition data', text)


def test_bad_crc_is_shown_and_found_by_the_findings_button(tmp_path):
    """Produce v3 with acks=1: an intact batch, and one whose last byte of the value has changed."""
    good = kafkarecords.batch([kafkarecords.record(0, b'k', b'value')])
    capture, path = kafkatest.Capture(), tmp_path / 'crc.pcap'
    for batch in good, good.replace(b'value', b'valuf'):
        header = struct.pack('>hhihhhiih1siii', 0, 3, 1, -1, -1, 1, 1000, 1, 1, b't', 1, 0, len(batch))
        capture.connection().request(header + batch)
    capture.write(path)
    findings = profiles.buttons()['Findings']
    rows = kafkatest.fields(str(path), ['kafka.expert_message'], '-okafka.find_causes:FALSE', '-Y', findings)
    assert [text[:7] for (texts,) in rows for text in texts] == ['Bad CRC']
    assert sum('Expert Info (Warning/Checksum)' in line for line in tree(path, COMPACT)) == 1
