"""The page begins with the problems and lists nobody as active whom they name; --follow prints each change once.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import csv
import json
import pathlib
import re

import pytest

import kafkatest
import replaying
from kafkatraffic import Traffic, batch

FOLDER = pathlib.Path(kafkatest.ROOT, 'pcaps', 'incidents')
INCIDENTS = csv.DictReader((FOLDER / 'truth.tsv').read_text(encoding='utf-8').splitlines(), delimiter='\t')
CAPTURES = {one['file']: (FOLDER / one['file'], one['options'].replace(' ', '').split()) for one in INCIDENTS} | {
    name: (path, []) for name, path in kafkatest.captures().items()
}
NOT_ENOUGH_REPLICAS = 19
OF_CAPTURE = {'dropped_packets', 'late_segments', 'not_analyzed', 'one_direction', 'snaplen', 'tls_not_decrypted'}


def written(net, folder):
    net.write(folder / 'traffic.pcap', 262144)
    return folder / 'traffic.pcap'


def active_clients(lines):
    text = ''.join(one['text'] for one in lines if one.get('type') == 'verdict' and one['text'].startswith('Active:'))
    return {name for names in re.findall(r'\((.*?)(?: and \d+ more)?\)', text) for name in names.split(', ')}


@pytest.mark.parametrize('name', CAPTURES)
def test_the_overview_agrees_with_the_findings(name):
    path, options = CAPTURES[name]
    text = replaying.run('--only-pass', *options, '-zkafka,diagnosis', '-zkafka,outcomes', '-zkafka,findings', path)
    lines = [json.loads(line) for line in text.splitlines() if line.startswith('{')]
    page = ' '.join(' '.join(line for line in text.splitlines() if not line.startswith('{')).split())
    alarms = [one for one in lines if one.get('severity', 'note') != 'note' and one.get('cause') not in OF_CAPTURE]
    problems = [one for one in alarms if one.get('type') == 'problem']

    active = active_clients(lines)
    assert not active & {one.get('client_id', one.get('client')) for one in alarms}
    assert not (active and any(one.get('cause') == 'broker_down' for one in alarms))
    if problems:
        first = problems[0]
        assert page.startswith(' '.join([first['severity'].upper(), *first['text'].split()]))
        assert first['cause'] == 'growing_lag' or first.get('harm', '') in page.split('Kafka diagnosis: ')[0]
    else:
        assert page.startswith('No ')


def test_a_client_of_a_slow_broker_is_not_listed_as_active(tmp_path):
    net = Traffic()
    client = net.connect()
    for _ in range(12):
        client.stream(True, client.produce_bytes(batch()))
        net.pause(700)
        client.answer()
    page = replaying.page(written(net, tmp_path))
    assert page.startswith('WARNING  ')
    assert '10.0.0.1' in page.split('Kafka diagnosis: ')[0]
    assert 'Active:' not in page


def test_a_client_that_worked_until_its_broker_died_is_not_listed_as_active(tmp_path):
    net = Traffic()
    net.connect().metadata().produce(batch()).close(by_client=False)
    for _ in range(24):
        net.refuse()
        net.pause(1000)
    page = replaying.page(written(net, tmp_path))
    assert page.startswith(('ERROR', 'WARNING'))
    assert 'Active:' not in page


def test_a_pause_is_one_line_when_it_begins_and_one_when_it_ends(tmp_path):
    net = Traffic()
    clients = [net.connect(name).metadata() for name in 'ab']
    elsewhere = net.connect('busy', '10.0.0.4')

    def work(seconds, *working):
        for _ in range(2 * seconds):
            for client in working:
                client.produce(batch())
            net.pause(500)

    work(2, elsewhere, *clients)
    for client in clients:
        client.ask('Metadata', 4).control(False)
    work(4, elsewhere)
    for client in clients:
        client.answer()
    work(15, elsewhere, *clients)
    text = replaying.run('--only-pass', '-zkafka,follow,json', written(net, tmp_path))
    events = [(one['event'], one['cause']) for one in map(json.loads, text.splitlines())]
    assert events == [('began', 'broker_pause'), ('ended', 'broker_pause')]


def test_a_failing_partition_is_told_from_a_failing_topic(tmp_path):
    net = Traffic()
    client = net.connect()
    for _ in range(15):
        client.produce(batch(), partition=0, error=NOT_ENOUGH_REPLICAS).produce(batch(), partition=1)
        net.pause(1000)
    page = ' '.join(replaying.page(written(net, tmp_path)).split())
    assert 'could not write to at least one partition of orders for 14 s' in page
    assert 'other partitions or topics worked' in page


def test_a_stall_dates_from_its_beginning_and_not_from_its_finding():
    """The capture ends at 06:36:58, and by then the consumer has hung for 48 s."""
    path = FOLDER / '120-growing_lag_blocked.pcap.gz'
    page = replaying.page(path)
    assert 'From 06:36:09 UTC.' in page
    assert re.search(r'Since: +\S+T06:36:09', page)
    assert re.search(r'"problem","time":"[\d-]+T06:36:09', replaying.run('-zkafka,outcomes', path))
