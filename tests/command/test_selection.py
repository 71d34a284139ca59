"""kafkashark diagnose: selectors, the names of files in evidence, and --follow.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import gzip
import json
import re
import subprocess
from pathlib import Path

import pytest

import kafkatest
from kafkashark import Error, NoMatch, library
from kafkatraffic import Traffic, batch

UNREACHABLE = Path(kafkatest.ROOT, 'pcaps/incidents/01-advertised_unreachable.pcap.gz')
NOT_LEADER, MESSAGE_TOO_LARGE, GROUP_AUTHORIZATION_FAILED = 6, 10, 30


def findings(output):
    return [json.loads(line) for line in output.splitlines()]


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    """Each of two brokers rejects a client, and a third client is healthy."""
    traffic = Traffic()
    traffic.connect('till', '10.0.0.2').produce(batch(), error=MESSAGE_TOO_LARGE)
    traffic.connect('ledger, "old"', '10.0.0.3').heartbeat(error=GROUP_AUTHORIZATION_FAILED)
    traffic.connect('idle', '10.0.0.4').ask('Metadata', 4, Topics=[{'Name': 'audit'}]).answer(
        Brokers=[{'NodeId': 7, 'Host': '10.0.0.4', 'Port': 9092}], Topics=[{'Name': 'audit'}]
    )
    path = tmp_path_factory.mktemp('selection') / 'traffic.pcap'
    traffic.write(path)
    return path


@pytest.mark.parametrize(
    ('options', 'clients'),
    [
        (['--client', 'till'], {'till'}),
        (['--client', 'idle', '--client', 'ledger, "old"'], {'ledger'}),
        (['--client', '10.0.0.1'], {'till', 'ledger'}),
        (['--topic', 'orders'], {'till'}),
        (['--group', 'billing'], {'ledger'}),
        (['--broker', '10.0.0.3:9092'], {'ledger'}),
        (['--ignore', 'message_too_large'], {'ledger'}),
        (['--topic', 'audit', '--broker', '7'], set()),
        (['--client', 'till', '--group', 'billing'], set()),
    ],
)
def test_selectors(kafkashark, capture, options, clients):
    output = kafkashark(capture, '--json', '--fail-on', 'warning', *options, status=4 if clients else 0)[0]
    assert {one['client_id'].split(',')[0] for one in findings(output) if 'client_id' in one} == clients


def test_page_says_what_is_left_out(kafkashark, capture):
    page = kafkashark(capture, '--client', 'idle', '--ignore', 'message_too_large')[0]
    assert 'Left out: 1 ignored finding (the worst: error), and 1 unselected finding (the worst: error).' in ' '.join(
        page.split()
    )
    assert 'No known problem found' not in page
    assert 'till' not in page and 'ledger' not in page


def test_ignoring_a_cause_accepts_its_symptoms_but_not_the_reverse(kafkashark, capture):
    command = capture, '--client', 'till', '--fail-on', 'error'
    cause, symptom = findings(kafkashark(*command, '--json', status=4)[0])[:2]
    assert (symptom['symptom_of'], symptom['severity']) == ('message_too_large', 'error')
    page = kafkashark(*command, '--ignore', 'message_too_large')[0]
    assert cause['harm'] in ' '.join(page.split())
    kafkashark(*command, '--ignore', symptom['cause'], status=4)


def test_selector_that_matches_nothing_is_an_error(kafkashark, capture):
    options = [word for kind in ('client', 'topic', 'group', 'broker') for word in (f'--{kind}', 'typo')]
    output, errors = kafkashark(capture, '--client', 'till', *options, status=1)
    assert output == ''
    assert re.findall(r'no (\w+) "(\w+)"', errors) == [
        (kind, 'typo') for kind in ('client', 'topic', 'group', 'broker')
    ]


def test_unknown_cause_is_an_error(kafkashark, capture):
    assert 'no cause "no_bathing"' in kafkashark(capture, '--ignore', 'no_bathing', status=2)[1]


@pytest.mark.parametrize('name', ['a"\nThe causes are: b', 'a\n{"type":"unmatched"'])
def test_unknown_cause_that_looks_like_the_refusal(kafkashark, capture, name):
    errors = kafkashark(capture, '--ignore', name, status=2)[1]
    assert 'message_too_large' in errors.rpartition('". The causes are: ')[2]


@pytest.mark.usefixtures('tshark_with_plugin')
@pytest.mark.parametrize('name', ['typo', 'a", no client "b', 'a no client '])
@pytest.mark.parametrize(('others', 'error'), [([], NoMatch), (['till'], Error)])
def test_result_is_empty_only_if_all_clients_are_missing(capture, name, others, error):
    with pytest.raises(Error, match='the capture has no client') as raised:
        list(library.findings(capture, client=[name, *others]))
    assert raised.type is error


def test_tshark_alone_refuses_a_selector_with_a_sentence(capture):
    command = [kafkatest.TSHARK, '-qr', capture, '-zkafka,select,client=typo', '-zkafka,clients']
    done = subprocess.run(command, capture_output=True, text=True, env=kafkatest.ENVIRONMENT, check=False)
    assert (done.returncode, done.stdout) == (1, '')
    assert done.stderr.endswith('kafka,select: the capture has no client "typo"\n')


def test_evidence_names_the_file_and_its_frame(kafkashark, split, tmp_path):
    files = split(UNREACHABLE, tmp_path, 12)  # of 6 frames each

    def place(frame):
        return {'file': str(files[(frame - 1) // 6]), 'frame': (frame - 1) % 6 + 1}

    whole, ring = (findings(kafkashark('--json', source)[0])[0] for source in (UNREACHABLE, tmp_path))
    assert 'in frame 9.' in whole['evidence']
    assert ring['evidence'] == whole['evidence'].replace('frame 9', f'frame 3 of {files[1].name}')
    assert ring['locations'] == list(map(place, whole['frames']))
    assert ring['frames'] == [one['frame'] for one in ring['locations'] if one['file'] == ring['file']]
    for one in ring['locations']:
        matched = kafkatest.tshark('-r', one['file'], '-Y', ring['filter'], '-Tfields', '-eframe.number').split()
        assert str(one['frame']) in matched
    page = ' '.join(kafkashark(tmp_path)[0].split())
    assert all(f'{one["frame"]} of {Path(one["file"]).name}' in page for one in ring['locations'])


def test_a_file_name_does_not_shorten_a_note(kafkashark, split, tmp_path):
    traffic = Traffic()
    traffic.connect().produce(batch(), error=NOT_LEADER).produce(batch())
    traffic.write(tmp_path / 'traffic.pcap')
    (tmp_path / 'ring').mkdir()
    split(tmp_path / 'traffic.pcap', tmp_path / 'ring', 2)
    page = kafkashark(tmp_path / 'ring')[0]
    assert re.search(r'\[note] NOT_LEADER_OR_FOLLOWER in response to Produce \(retriable_error, frame \d+ of ', page)


@pytest.mark.parametrize('options', [[], ['--json']])
def test_follow_prints_a_finding_while_the_pipe_is_open(kafkashark, options):
    command = [*kafkashark.program, 'diagnose', '--follow', *options, '-']
    with subprocess.Popen(
        command, env=kafkashark.environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as process:
        process.stdin.write(gzip.decompress(UNREACHABLE.read_bytes()))
        process.stdin.flush()
        line = next(line for line in process.stdout if b'advertised_unreachable' in line)
        process.stdin.close()
        rest = process.stdout.read().decode()
    assert process.returncode == 0
    if options:
        assert 'event' in json.loads(line)
        assert [one['cause'] for one in findings(rest) if 'event' not in one][0] == 'advertised_unreachable'
    else:
        assert 'Advice:' in rest
