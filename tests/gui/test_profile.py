"""The columns, buttons and coloring rules of the profile, as tshark applies them. check.py looks at the window.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import csv
import json
import shutil
import struct
from pathlib import Path
from xml.etree import ElementTree

import pytest

import kafkarecords
import kafkatest

ROOT = Path(kafkatest.ROOT)
PROFILE = ROOT / 'profile' / 'Kafka'
TROUBLE = ROOT / 'pcaps' / 'java44-trouble.pcap'
UNREACHABLE = ROOT / 'pcaps' / 'incidents' / '01-advertised_unreachable.pcap.gz'
BUTTONS = {row[1]: row[2] for row in csv.reader((PROFILE / 'dfilter_buttons').read_text('utf-8').splitlines())}


@pytest.fixture
def tshark(tmp_path):
    """Runs tshark with the profile, which must load without a complaint."""
    shutil.copytree(PROFILE, tmp_path / 'wireshark' / 'profiles' / 'Kafka')

    def run(capture, *options):
        home = {'KAFKASHARK_HOME': str(tmp_path)}
        output, errors = kafkatest.tshark(
            '-CKafka', '--color', '-2', '-r', str(capture), *options, environment=home, stderr=True
        )
        assert errors == ''
        return output

    return run


def packet_list(tshark, capture, display_filter):
    titles, *packets = ElementTree.fromstring(tshark(capture, '-Y', display_filter, '-T', 'psml'))
    return [{title.text: cell.text or '' for title, cell in zip(titles, packet, strict=True)} for packet in packets]


def test_lag_button_shows_the_lag_and_no_note_on_the_partial_batch(tshark):
    """java-slow reads the six records of orders-0 one at a time."""
    rows = packet_list(tshark, TROUBLE, BUTTONS['Lag'])
    assert [(row['Client'], row['Broker'], row['Lag'], row['Expert info']) for row in rows] == [
        ('java-slow', '127.0.0.1:9092', lag, '') for lag in '54321'
    ]


def test_lag_column_sums_the_partitions_without_overflow(tshark, tmp_path):
    """Fetch v4 responses in which each of two partitions returns offset 0."""
    batch = kafkarecords.batch([kafkarecords.record(0, None, b'v')], base_offset=0)
    largest = 2**63 - 1
    capture = kafkatest.Capture()
    for watermarks in (11, 101), (largest, largest):
        connection = capture.connection()
        connection.request(struct.pack('>hhihiiiibi', 1, 4, 1, -1, -1, 500, 1, 1000, 0, 0))
        partitions = [
            struct.pack('>ihqqii', index, 0, watermark, watermark, 0, len(batch)) + batch
            for index, watermark in enumerate(watermarks)
        ]
        connection.response(struct.pack('>iiih1si', 1, 0, 1, 1, b't', 2) + b''.join(partitions))
    capture.write(tmp_path / 'lag.pcap')
    assert [row['Lag'] for row in packet_list(tshark, tmp_path / 'lag.pcap', 'kafka')] == ['', '110', '', str(largest)]


@pytest.mark.parametrize('capture', [TROUBLE, UNREACHABLE], ids=lambda path: path.name)
def test_findings_button_shows_every_finding(tshark, capture):
    findings = [json.loads(line) for line in tshark(capture, '-q', '-z', 'kafka,findings').splitlines()]
    shown = {int(row['No.']) for row in packet_list(tshark, capture, BUTTONS['Findings'])}
    assert findings
    assert [finding['cause'] for finding in findings if not shown.issuperset(finding['frames'])] == []


def test_only_the_expert_info_follows_the_info_column(tshark):
    (row,) = packet_list(tshark, TROUBLE, 'frame.number == 109')
    assert list(row)[-2:] == ['Info', 'Expert info']


def test_finding_takes_the_place_of_its_error_code(tshark):
    (row,) = packet_list(tshark, TROUBLE, 'kafka.expert.missing_topic')
    assert row['Expert info'].startswith('Topic gone does not exist')


def test_finding_on_a_tcp_frame_is_colored_and_all_buttons_compile(tshark):
    any_button = ' || '.join(f'({button})' for button in BUTTONS.values())
    display_filter = f'kafka.expert.advertised_unreachable && ({any_button})'
    rules = tshark(UNREACHABLE, '-Y', display_filter, '-T', 'fields', '-e', 'frame.coloring_rule.name')
    assert set(rules.splitlines()) == {'Kafka: finding, error'}
