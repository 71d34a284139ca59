"""What the frames of a finding show.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import pathlib
from xml.etree import ElementTree

import pytest

import kafkatest

PCAPS = pathlib.Path(kafkatest.ROOT, 'pcaps')
TROUBLE = PCAPS / 'java44-trouble.pcap'


def shown(element, name):
    return [field.get('show') for field in element.iter('field') if field.get('name') == name]


def severities(packet, cause):
    """Those of the expert infos of a cause. A retriable error may be one that is routine for a moment."""
    names = {f'kafka.expert.{cause}', f'kafka.finding.{cause}'}
    if cause == 'retriable_error':
        names.add('kafka.expert.routine_error')
    return {
        field.get('showname').removeprefix('Severity level: ').lower()
        for expert in packet.iter('field')
        if expert.get('name') == '_ws.expert' and any(child.get('name') in names for child in expert)
        for field in expert
        if field.get('name') == '_ws.expert.severity'
    }


@pytest.mark.parametrize(
    'capture', [TROUBLE, PCAPS / 'incidents' / '58-rebalance_storm.pcap.gz'], ids=lambda path: path.name
)
def test_frames_of_each_finding_have_its_severity_evidence_and_advice(capture):
    output = kafkatest.tshark('-2', '-r', str(capture), '-Ykafka.finding', '-Tpdml', '-zkafka,findings')
    pdml, end, lines = output.partition('</pdml>')
    packets = {int(shown(packet, 'frame.number')[0]): packet for packet in ElementTree.fromstring(pdml + end)}
    findings = [json.loads(line) for line in lines.split('\n') if line]
    assert findings
    for finding in findings:
        for packet in (packets[frame] for frame in finding['frames']):
            assert finding['cause'] in shown(packet, 'kafka.finding')
            if 'symptom_of' not in finding or finding['cause'] != 'retriable_error':  # see the next test
                assert finding['severity'] in severities(packet, finding['cause'])
            assert finding['evidence'] in ' '.join(shown(packet, 'kafka.finding.evidence'))
            advice = ' '.join(shown(packet, 'kafka.finding.advice'))
            assert (finding['advice'] in advice) == ('symptom_of' not in finding)  # that of the cause applies
            assert advice


def test_an_error_code_has_the_severity_of_its_cause():
    """Two brokers advertise one address, which is an error. By itself, the retriable code would be a note."""
    capture = PCAPS / 'incidents' / '29-same_advertised_address.pcap.gz'
    output = kafkatest.tshark('-2', '-r', str(capture), '-Ykafka.error == NOT_LEADER_OR_FOLLOWER', '-Tpdml')
    assert {'error'} == set().union(*(severities(one, 'retriable_error') for one in ElementTree.fromstring(output)))


def test_expert_information_lists_a_finding_under_its_own_severity():
    """java-denied never gets its topic. Another client asks for the topic gone for under 10 s, which is a note."""
    text = kafkatest.tshark('-2', '-r', str(TROUBLE), '-qzexpert,note')
    errors, _, rest = text.partition('\nWarns (')
    warnings, _, notes = rest.partition('\nNotes (')
    assert 'TOPIC_AUTHORIZATION_FAILED' in errors
    assert text.count('TOPIC_AUTHORIZATION_FAILED') == 1
    assert 'Topic gone does not exist' in notes
    assert 'Topic gone does not exist' not in warnings


def test_capture_without_kafka_gets_no_mark(tmp_path):
    capture = kafkatest.Capture()
    capture.connection(5432).request(b'SELECT 1')
    capture.write(tmp_path / 'other.pcap')
    output = kafkatest.tshark('-2', '-r', str(tmp_path / 'other.pcap'), '-Ykafka.finding', '-zkafka,findings')
    assert [json.loads(line)['cause'] for line in output.splitlines()] == ['no_kafka']
