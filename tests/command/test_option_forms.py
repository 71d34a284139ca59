"""All commands take patterns, lists of APIs and --json, and their help begins with their own options.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import importlib
import json
import re

import pytest

import kafkashark as library
from kafkashark.command import COMMANDS
from kafkatraffic import Traffic, batch

CLIENTS = {'shop-1', 'shop-2', 'shop*', 'audit'}
TOPIC_AUTHORIZATION_FAILED = 29
SHARED = {'--keys', '--topic-names', '--message-schemas', '--request', '--response', '--quiet', '--color', '--client'}
SHARED |= {'--topic', '--group', '--broker', '--api', '--from', '--until', '--schemas', '--key-format', '--cacert'}


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    net = Traffic()
    for client in sorted(CLIENTS):
        net.connect(client).metadata().produce(batch(), error=TOPIC_AUTHORIZATION_FAILED).heartbeat()
    path = tmp_path_factory.mktemp('forms') / 'a.pcap'
    net.write(path, 262144)
    return path


def clients_in(output):
    return {client for client in CLIENTS if client in output}


@pytest.mark.parametrize('command', ['diagnose', 'clients', 'story', 'list', 'messages', 'records', 'explain'])
def test_an_asterisk_stands_for_any_text(kafkashark, capture, command):
    form = [] if command == 'explain' else ['--json']
    output, errors = kafkashark(command, capture, *form, '--client=shop**', '--topic=*r*s')
    assert clients_in(output) == {'shop-1', 'shop-2', 'shop*'}
    assert 'match' not in errors


@pytest.mark.parametrize('command', ['clients', 'story', 'messages --connections'])
def test_a_pattern_does_not_match_an_address(kafkashark, capture, command):
    """All clients are on 10.0.0.1."""
    output = kafkashark(*command.split(), capture, '--json', '--client=*1')[0]
    assert clients_in(output) == {'shop-1'}
    assert len(set(re.findall(r'"stream":\d+', output))) <= 1


def test_each_pattern_without_a_match_is_reported(kafkashark, capture):
    unmatched = ['*.1', '*hop', 'hop*', 'shop-?*']
    words = [f'--client={value}' for value in [*unmatched, '10.0.0.1', '**audit**', 's*2']]
    errors = kafkashark('messages', capture, *words)[1]
    assert re.findall("--client '(.*)' matches none", errors) == unmatched


@pytest.mark.parametrize('command', ['diagnose', 'story'])
def test_a_pattern_without_a_match_is_an_error(kafkashark, capture, command):
    assert 'has no topic' in kafkashark(command, capture, '--topic=x*', status=1)[1]


def test_a_name_from_the_first_pass_is_no_pattern(kafkashark, capture):
    output = kafkashark('story', capture, '--json', '--name=shop*')[0]
    assert json.loads(output)['client_id'] == 'shop*'


@pytest.mark.parametrize('command', ['list', 'messages', 'explain', 'golden'])
def test_apis_may_be_separated_by_commas(kafkashark, capture, command):
    output = kafkashark(command, capture, '--api=produce, 12')[0]
    assert set(re.findall('Produce|Heartbeat|Metadata', output)) == {'Produce', 'Heartbeat'}


def test_invalid_forms_are_refused(kafkashark, capture):
    assert 'a name is empty' in kafkashark('list', capture, '--api=Produce,', status=2)[1]
    assert 'Fetch' in kafkashark('list', capture, '--api=Produce,Fetsh', status=2)[1]
    assert 'not allowed with' in kafkashark('records', capture, '--json', '--text', status=2)[1]


@pytest.mark.usefixtures('tshark_with_plugin')
def test_python_takes_the_same_forms(capture):
    lines = library.messages(capture, api='Produce,Heartbeat', client='au*')
    assert {(line['client_id'], line['api']) for line in lines} == {('audit', 'Produce'), ('audit', 'Heartbeat')}


@pytest.mark.parametrize('command', COMMANDS)
def test_the_help_has_shared_options_in_groups_below_the_own_ones(command):
    module = importlib.import_module(COMMANDS[command].module, 'kafkashark')
    above, _, rest = module.create_parser().format_help().partition('\noptions:\n')
    own = rest.partition('\n\n')[0]
    option = re.compile(r'^  (?:-\w[^,\n]*, )?(--[\w-]+)', re.MULTILINE)
    assert not option.search(above)
    assert '--help' in option.findall(own)
    assert SHARED.isdisjoint(option.findall(own))
