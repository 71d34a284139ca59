"""Findings about connections, waits and error codes stay true next to traffic that their analyzers skip.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import replaying
from kafkatraffic import Traffic, batch

UNSUPPORTED_SASL_MECHANISM = 33
SASL_AUTHENTICATION_FAILED = 58


@pytest.fixture
def net():
    return Traffic()


@pytest.fixture
def finding(net, tmp_path):
    def with_cause(cause, snapshot_length=262144):
        path = tmp_path / 'traffic.pcap'
        net.write(path, snapshot_length)
        return next(one for one in replaying.findings(path) if one['cause'] == cause)

    return with_cause


def test_the_time_at_the_broker_excludes_the_wait_behind_a_fetch(net, finding):
    client = net.connect().ask('Fetch', 11, MaxWaitMs=3000, MinBytes=1).ask('ListOffsets', 2)
    net.pause(3000)
    client.answer()
    net.pause(2000)
    client.answer()
    assert finding('slow')['summary'].endswith(': 2.0 s at the broker')


def test_a_login_that_fails_at_one_broker_may_be_the_fault_of_that_broker(net, finding):
    for broker, error in ('10.0.0.2', 0), ('10.0.0.3', SASL_AUTHENTICATION_FAILED):
        client = net.connect(broker=broker).ask('SaslHandshake', 1, Mechanism='PLAIN').answer(Mechanisms=['PLAIN'])
        client.ask('SaslAuthenticate', 1, AuthBytes=b'\0alice\0invented').answer(ErrorCode=error)
    advice = finding('access_denied')['advice']
    assert "the client's credentials" in advice
    assert "this broker's users" in advice


def test_one_response_gives_a_lower_bound_of_the_partitions_that_lack_replicas(net, finding, tmp_path):
    row = {'LeaderId': 1, 'ReplicaNodes': [1, 2], 'IsrNodes': [1], 'OfflineReplicas': [2]}
    for topic in 'orders', 'prices':
        net.connect().ask('Metadata', 5).answer(Topics=[{'Name': topic, 'Partitions': [row]}])
    assert finding('under_replicated')['summary'].startswith('At least 1 partition ')
    assert '[1 partition with replicas' in net.run(tmp_path, '-V')  # as in stored golden texts


def test_a_response_on_an_old_connection_is_no_accepted_connection(net, finding):
    client = net.connect().produce(batch())
    net.refuse()
    client.produce(batch())
    evidence = finding('connection_failed')['evidence']
    assert 'at least 1 refused' in evidence
    assert 'accepted' not in evidence


def test_a_truncated_list_of_mechanisms_is_not_called_complete(net, finding):
    client = net.connect().ask('SaslHandshake', 1, Mechanism='PLAIN')
    client.answer(ErrorCode=UNSUPPORTED_SASL_MECHANISM, Mechanisms=['GSSAPI', 'SCRAM-SHA-256', 'SCRAM-SHA-512'])
    assert finding('sasl_wrong_mechanism')['summary'].endswith('offers only GSSAPI, SCRAM-SHA-256, SCRAM-SHA-512')
    assert finding('sasl_wrong_mechanism', 96)['summary'].endswith('does not offer it')
