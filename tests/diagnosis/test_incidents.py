"""The diagnosis of real incidents: pcaps/incidents/truth.tsv has the cause that each one was set up to show.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json

import pytest

import kafkatest
import replaying
from recorded_captures import FOLDER, INCIDENTS

AS_A_SCAN = ['-okafka.headers_only:TRUE', '-otcp.analyze_sequence_numbers:FALSE']


def tshark(prefix, *options):
    incident = next(incident for incident in INCIDENTS if incident['file'].startswith(prefix))
    return kafkatest.tshark('-r', str(FOLDER / incident['file']), *incident['options'].split(), *options)


def findings_in(text):
    return [json.loads(line) for line in text.splitlines() if line.startswith('{')]


@pytest.mark.parametrize('incident', INCIDENTS, ids=lambda incident: incident['file'])
def test_the_cause_comes_first(incident):
    findings = replaying.findings(FOLDER / incident['file'], *incident['options'].replace(' ', '').split())
    if incident['cause'] == 'none':
        assert [finding for finding in findings if finding['severity'] != 'note'] == []
        return
    first = findings[0]
    assert first['cause'] == incident['cause']
    assert incident['subject'] in json.dumps(first)
    assert all(finding[key] for finding in findings for key in ('summary', 'evidence', 'advice', 'frames'))

    options = AS_A_SCAN[:1] if '.pcapng' in incident['file'] else AS_A_SCAN  # decryption needs TCP's analysis
    text = tshark(incident['file'], *options, '-zkafka,findings', '-Y', first['filter'], '-Tfields', '-eframe.number')
    assert findings_in(text) == findings
    assert set(first['frames']) <= {int(line) for line in text.splitlines() if line.isdigit()}


def test_the_page_puts_symptoms_below_their_cause():
    page = tshark('18-', '-qzkafka,diagnosis')
    assert page.startswith('ERROR    ')
    assert '1 error, 0 warnings, 0 notes' in page.splitlines()
    assert (
        page.index('skipped 90 offsets')
        < page.index('auto.offset.reset')
        < page.index('Symptom:   OFFSET_OUT_OF_RANGE')
    )
    assert max(map(len, page.splitlines())) <= 100


def test_a_healthy_page_says_what_was_examined():
    verdict, *clients, _, overview, _, _, story = tshark('24-', '-qzkafka,diagnosis').splitlines()
    sizes = tshark('24-', '-Tfields', '-ekafka.len')
    assert f'{len(sizes.splitlines())} frames' in overview
    assert f'{len(sizes.replace(",", " ").split())} Kafka messages' in overview
    assert verdict.startswith('No known problem found')
    assert clients[0] == ''  # the producer has exited in the last 5 s
    assert story == '  kafkashark story FILE'


def test_encrypted_traffic_is_not_called_healthy():
    page = tshark('55-', '-qzkafka,diagnosis')
    assert 'No known problem found' not in page
    assert 'docs/tls.md' in page


def test_a_finding_is_an_expert_info_on_a_frame_without_a_message():
    text = tshark(
        '01-',
        '-2',
        '-Ykafka.expert.advertised_unreachable',
        '-Tfields',
        '-ekafka.finding',
        '-etcp.dstport',
        '-etcp.len',
        '-ekafka.api_key',
    )
    advertisement, *attempts = (line.split() for line in text.splitlines())
    assert (advertisement[0], advertisement[-1]) == ('advertised_unreachable', '3')  # Metadata
    assert set(map(tuple, attempts)) == {('advertised_unreachable', '9097', '0')}


@pytest.mark.parametrize('prefix', ['10-', '20-', '23-'])
def test_two_passes_find_the_same(prefix):
    assert tshark(prefix, '-2', '-qzkafka,findings') == tshark(prefix, '-qzkafka,findings')


@pytest.mark.parametrize(
    ('options', 'expected'),
    [
        (['-Ykafka.expert.rebalance'], 'SyncGroup'),
        (['-Ykafka.rebalance.time'], 'SyncGroup'),
        (['-qzkafka,exchanges,kafka.expert.rebalance'], 'SyncGroup'),
        (['-2', '-qzkafka,exchanges,kafka.expert.rebalance'], 'SyncGroup'),
        (['-Tfields', '-ekafka.finding'], 'rebalance'),
        (['-Tfields', '-e_ws.expert.message'], 'rebalanced'),
        (['-ogui.column.format:"E","%Cus:kafka.expert_message"'], 'rebalanced'),
        (['-qzexpert'], 'rebalanced'),
        (['-V'], 'rebalanced'),
    ],
)
def test_analyzers_run_for_each_way_of_asking(options, expected):
    assert expected in tshark('25-', *options)
