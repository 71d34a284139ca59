"""kafkashark explain shows the findings and the links of batches that tshark -V shows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from pathlib import Path

import pytest

import kafkatest

PCAPS = Path(kafkatest.ROOT, 'pcaps')
WRONG_MECHANISM = PCAPS / 'incidents' / '38-sasl_wrong_mechanism.pcap.gz'


def details(capture, frame):
    return kafkatest.tshark('-r', capture, '-V', f'-Yframe.number == {frame}')


@pytest.mark.parametrize('options', [[], ['--pair'], ['-Ykafka.len']], ids=str)
@pytest.mark.parametrize(
    ('capture', 'frame', 'word'),
    [(PCAPS / 'java44-trouble.pcap', 59, 'hrottl'), (WRONG_MECHANISM, 10, 'offers only PLAIN')],
    ids=['about a field', 'about the frame'],
)
def test_every_expert_info_is_shown(kafkashark, capture, frame, word, options):
    sentences = re.findall(r'\[Expert Info \(.*?\): (.*)]', details(capture, frame))
    output, _ = kafkashark('explain', capture, '--frame', frame, *options)
    assert any(word in sentence for sentence in sentences)
    assert [sentence for sentence in sentences if sentence not in output] == []


def test_a_finding_names_its_cause_and_stays_with_its_frame(kafkashark):
    output, _ = kafkashark('explain', WRONG_MECHANISM, '--frame=10', '--pair')
    before, _, response = output.partition('Frame 10, ')
    assert 'SaslHandshakeRequest' in before and 'Finding' not in before
    assert 'Finding in this frame (error, sasl_wrong_mechanism): inlet-app' in response


def test_a_batch_links_to_a_produce_request_that_is_not_shown(kafkashark):
    capture = PCAPS / 'java44-txn.pcap'
    link = re.compile(r'Produced in: (\d+)')
    expected = link.findall(details(capture, 105))
    output, _ = kafkashark('explain', capture, '--frame=105')
    assert expected and link.findall(output) == expected
