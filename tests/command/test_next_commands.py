"""The commands `kafkashark story` at the end of the diagnosis: whom they name, and that they can be pasted.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import shlex
from pathlib import Path

import pytest

import kafkatest
from kafkatraffic import Traffic, batch

INCIDENTS = Path(kafkatest.ROOT, 'pcaps', 'incidents')
HEADING = '\nTo see what each client did:\n'
MESSAGE_TOO_LARGE, TOPIC_AUTHORIZATION_FAILED = 10, 29


def commands(page):
    return [line.removeprefix('  kafkashark story ') for line in page.partition(HEADING)[2].splitlines()]


def of_tshark(net, folder, *options):
    return commands(net.run(folder, '-qzkafka,diagnosis', *options))


def rejected(*names):
    net = Traffic()
    for name in names:
        net.connect(name).produce(batch(), error=MESSAGE_TOO_LARGE)
    return net


def add_stopping_consumer(net, name):
    """It fetches for 3 s, and then only sends heartbeats for 12 s."""
    client = net.connect(name).join(1)
    for second in range(15):
        client.fetch(0, wait=500).heartbeat() if second < 3 else client.heartbeat()
        net.pause(1000)


def test_a_healthy_capture_leads_to_the_story_of_all_clients(tmp_path):
    net = Traffic()
    net.connect().metadata().produce(batch())
    assert net.run(tmp_path, '-qzkafka,diagnosis').endswith('\n  kafkashark story FILE\n')


def test_a_client_that_has_stopped_is_named_without_a_problem(tmp_path):
    net = Traffic()
    add_stopping_consumer(net, 'reader')
    page = net.run(tmp_path, '-qzkafka,diagnosis')
    assert page.startswith('No known problem') and commands(page) == ['FILE reader']


def test_each_problem_and_a_stop_come_before_further_clients_of_one_problem(tmp_path):
    net = rejected('large-1', 'large-2', 'large-3')
    net.connect('denied').produce(batch(), error=TOPIC_AUTHORIZATION_FAILED)
    add_stopping_consumer(net, 'reader')
    *problems, last = of_tshark(net, tmp_path)
    assert sorted(line.partition('-')[0] for line in problems) == ['FILE denied', 'FILE large']
    assert last == 'FILE reader'


def test_three_clients_at_most_and_each_once(tmp_path):
    found = of_tshark(rejected(*'aabcde'), tmp_path)
    assert len(found) == len(set(found)) == 3


def test_only_selected_clients_are_named(tmp_path):
    assert of_tshark(rejected('a', 'b'), tmp_path, '-zkafka,select,client=b') == ['FILE b']


@pytest.mark.parametrize(('incident', 'name'), [('19', 'lentil-bakers'), ('22', 'flax-orders')])
def test_a_problem_without_a_client_gives_its_group_or_topic(incident, name):
    (path,) = INCIDENTS.glob(f'{incident}-*')
    assert commands(kafkatest.tshark('-r', path, '-qzkafka,diagnosis')) == [f'FILE {name}']


@pytest.mark.parametrize(
    ('client_id', 'word'),
    [
        ('billing.eu_1', 'billing.eu_1'),
        ('zählwerk', 'zählwerk'),
        ("Ann's app; (v2) > x", '"Ann\'s app; (v2) > x"'),
        ('@args', '"@args"'),
        *((name, '10.0.0.1') for name in (None, '', '-h', '$HOME', '`id`', '%PATH%', 'a"b', 'a“b', 'a\\', 'a!', 'a*')),
        *((name, '10.0.0.1') for name in ('a\nb', '\x1b[2J', 'a\u202eb', 'password=hunter2', 'x' * 500)),
    ],
)
def test_a_client_id_is_quoted_or_replaced_by_the_address(tmp_path, client_id, word):
    assert of_tshark(rejected(client_id), tmp_path) == [f'FILE {word}']


def with_namesake():
    net = rejected('app')
    net.CLIENT = bytes([10, 0, 0, 9])
    net.connect('app').produce(batch())
    return net


def test_the_address_tells_apart_the_hosts_of_one_client_id(tmp_path):
    assert of_tshark(with_namesake(), tmp_path) == ['FILE app --client 10.0.0.1']


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    rejected('my app').write('a b.pcap')
    return tmp_path


def test_files_and_decoding_options_are_repeated(kafkashark, folder):
    (folder / 'keys').write_text(f'CLIENT_RANDOM {"0" * 64} {"0" * 96}\n')
    (folder / 'names').write_text('')
    options = '--port 9092,9093 --keys keys --topic-names names -- -o kafka.slow_ms:200'
    page, _ = kafkashark('--topic', 'orders', 'a b.pcap', *options.split())
    assert commands(page) == [f'\'a b.pcap\' "my app" {options}']


def test_a_key_in_a_preference_is_not_repeated(kafkashark, folder):
    page, _ = kafkashark('a b.pcap', '--', '-o', 'tls.psk:c0ffee')
    assert commands(page) == ['\'a b.pcap\' "my app" -- -o tls.psk:SECRET']


def test_a_file_name_with_control_characters_is_not_printed(kafkashark, folder):
    (folder / 'a b.pcap').rename('\x1b[2J.pcap')
    assert commands(kafkashark('\x1b[2J.pcap')[0]) == ['FILE "my app"']


def pasted(kafkashark, *arguments):
    """Run the only command of the page, and return the clients of its stories."""
    (command,) = commands(kafkashark(*arguments)[0])
    stories = map(json.loads, kafkashark('story', '--json', *shlex.split(command))[0].splitlines())
    return [(story['client_id'], story['client']) for story in stories]


def test_the_command_prints_the_story_of_that_client(kafkashark, folder):
    with_namesake().write('-two.pcap')
    assert pasted(kafkashark, './-two.pcap') == [('app', '10.0.0.1')]
    assert pasted(kafkashark, 'a b.pcap', '--', '-dtcp.port==9092,kafka') == [('my app', '10.0.0.1')]


def test_a_client_that_is_named_like_a_file_is_not_read_as_one(kafkashark, folder):
    rejected('app.py').write('one.pcap')
    (folder / 'app.py').write_text('')
    assert pasted(kafkashark, 'one.pcap') == [('app.py', '10.0.0.1')]
