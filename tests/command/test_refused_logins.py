"""How the commands show logins that are refused without an error code.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import json

import pytest

import kafkatest
from kafkatraffic import Traffic


@pytest.fixture(params=['bare', 'header'])
def invalid_token(request, tmp_path):
    if request.param == 'bare':
        return kafkatest.login_captures()['oauthbearer-bare-refused']
    net = Traffic()
    client = net.connect('py2-oauth-expired').ask('SaslHandshake', 1, Mechanism='OAUTHBEARER').answer()
    client.ask('SaslAuthenticate', 1, AuthBytes=b'n,,\1auth=Bearer invented\1\1')
    client.answer(AuthBytes=b'{"status":"invalid_token"}')
    net.write(tmp_path / 'traffic.pcap')
    return tmp_path / 'traffic.pcap'


def test_an_error_in_a_token_is_an_error(kafkashark, invalid_token):
    (line,) = kafkashark('list', '--errors', '--json', invalid_token)[0].splitlines()
    row = json.loads(line)
    assert (row['outcome'], [error['error'] for error in row['errors']]) == ('error', ['invalid_token'])
    assert 'refused with invalid_token' in kafkashark('list', invalid_token)[0]
    assert 'invalid_token' in kafkashark('story', invalid_token, 'py2-oauth-expired')[0]


def test_the_list_of_stories_counts_refused_logins(kafkashark, tmp_path):
    net = Traffic()
    net.connect('welcome').metadata()
    for _ in range(3):
        client = net.connect('refused').ask('SaslHandshake', 0, Mechanism='PLAIN').answer()
        client.request(b'\0alice\0invented')
        client.close(by_client=False)
    net.write(tmp_path / 'traffic.pcap')
    rows = [line.split() for line in kafkashark('story', tmp_path / 'traffic.pcap')[0].splitlines()]
    assert [(row[0], row[3]) for row in rows[1:3]] == [('refused', '3'), ('welcome', '0')]


@pytest.mark.parametrize('groups', [0, 2000])
def test_the_user_of_a_token_does_not_depend_on_its_size(kafkashark, tmp_path, groups):
    claims = {'groups': [{'sub': f'team-{number}'} for number in range(groups)], 'sub': 'dave'}
    parts = [base64.urlsafe_b64encode(json.dumps(part).encode()).rstrip(b'=') for part in ({'alg': 'none'}, claims)]
    net = Traffic()
    client = net.connect().ask('SaslHandshake', 1, Mechanism='OAUTHBEARER').answer()
    client.ask('SaslAuthenticate', 1, AuthBytes=b'n,,\1auth=Bearer ' + b'.'.join(parts) + b'.\1\1').answer().metadata()
    net.write(tmp_path / 'traffic.pcap')
    (line,) = kafkashark('clients', '--json', tmp_path / 'traffic.pcap')[0].splitlines()
    assert json.loads(line)['user'] == 'dave'
