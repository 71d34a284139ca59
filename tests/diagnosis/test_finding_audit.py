"""The audit of findings catches false statements.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import finding_audit
import replaying
from kafkatraffic import Traffic, batch


@pytest.fixture(scope='module')
def incident(tmp_path_factory):
    """Within 7 s, 8 writes and 8 SYNs are refused. Then "reader" is reset from offset 5 to 40."""
    net, path = Traffic(), tmp_path_factory.mktemp('audit') / 'traffic.pcap'
    writer, reader = net.connect('writer'), net.connect('reader')
    for _ in range(8):
        writer.produce(batch(), error=6)
        net.refuse('10.0.0.3')
        net.pause(996)
    reader.fetch(5, ErrorCode=1).fetch(40)
    net.write(path)
    return finding_audit.lines_of(path), {finding['cause']: finding for finding in replaying.findings(path)}


def test_the_audit_accepts_true_statements(incident):
    lines, findings = incident
    assert list(finding_audit.contradictions(lines, findings.values())) == []


@pytest.mark.parametrize(
    ('cause', 'planted', 'fault'),
    [
        ('stale_leader', {'frames': [999]}, 'a frame that the capture does not have'),
        ('stale_leader', {'time': '2023-11-14T22:13:20.500Z'}, 'is not the time of one of its frames'),
        ('stale_leader', {'summary': 'It fails for 6.5 s'}, 'no two of its frames are 6.5 s apart'),
        ('stale_leader', {'summary': 'It sends 7 Produce requests'}, 'the lines give {8} for 7'),
        ('stale_leader', {'summary': 'It has 3 threads'}, 'no rule accounts for 3'),
        ('stale_leader', {'summary': 'reader (10.0.0.1) fails'}, 'it cites no frame of reader'),
        ('retriable_error', {'count': 7}, 'for its count of 7'),
        ('connection_failed', {'client_id': 'writer'}, 'frames that are not of writer'),
        ('connection_failed', {'summary': '9 refused'}, 'for 9'),
        ('offset_reset', {'summary': 'It went on at offset 41'}, 'for 41'),
        ('offset_reset', {'summary': 'It skipped 36 offsets'}, 'for 36'),
    ],
)
def test_the_audit_catches_a_false_statement(incident, cause, planted, fault):
    lines, findings = incident
    assert fault in next(finding_audit.contradictions(lines, [findings[cause] | planted]))
