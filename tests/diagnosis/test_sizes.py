"""A size that counts its own 4 bytes is named wherever its message is, and a message that is only cut off is not.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import itertools
import pathlib
import struct

import pytest

import commands
import kafkatest
import replaying
from kafkatraffic import ACK, RST, Traffic, batch

CAUSE = 'protocol_violation'
MISTAKE = 'it counts its own 4 bytes'
RECORDS = {'Records': batch(2)}

# The API, the version, and the fields of the request and of the response.
EXCHANGES = [
    ('ApiVersions', 0, {}, {'ApiKeys': [{'ApiKey': 18, 'MaxVersion': 4}]}),
    ('ApiVersions', 3, {'ClientSoftwareName': 'kiln', 'ClientSoftwareVersion': '1'}, {}),
    ('Metadata', 1, {'Topics': [{'Name': 'orders'}]}, {'ControllerId': 1}),
    ('Metadata', 12, {'Topics': [{'Name': 'orders'}]}, {'ClusterId': 'east'}),
    ('Produce', 7, {'Acks': 1, 'TopicData': [{'Name': 'orders', 'PartitionData': [RECORDS]}]}, {}),
    ('OffsetCommit', 2, {'GroupId': 'billing'}, {}),
    ('Fetch', 4, {}, {'Responses': [{'Topic': 'orders', 'Partitions': [RECORDS]}]}),
    ('ConsumerGroupHeartbeat', 0, {'GroupId': 'billing'}, {'HeartbeatIntervalMs': 5000}),
]
ENDINGS = {
    'capture ends': lambda _client: None,
    'client closes': lambda client: client.close(),
    'broker closes': lambda client: client.close(by_client=False),
    'reset': lambda client: client.control(True, RST | ACK),
}
each_exchange = pytest.mark.parametrize('exchange', EXCHANGES, ids=lambda one: f'{one[0]} v{one[1]}')
each_ending = pytest.mark.parametrize('ending', ENDINGS)
each_side = pytest.mark.parametrize('is_request', [True, False], ids=['request', 'response'])


def message(client, exchange, is_request):
    """Returns the bytes of a request, or sends the request and returns those of its response."""
    api, version, request, response = exchange
    if is_request:
        return client.request_bytes(api, version, **request)
    return client.ask(api, version, **request).response_bytes(**response)


def counting_itself(octets):
    return struct.pack('>i', len(octets)) + octets[4:]


def violations(net, folder):
    net.write(folder / 'traffic.pcap')
    return [found for found in replaying.findings(folder / 'traffic.pcap') if found['cause'] == CAUSE]


def is_named(net, folder, is_request):
    culprit = 'by the client' if is_request else 'by the broker'
    named = [found for found in violations(net, folder) if MISTAKE in found['summary']]
    return bool(named) and all(culprit in found['summary'] and found['severity'] != 'note' for found in named)


def test_the_gate_fails_for_a_response_with_only_an_error_code():
    path = pathlib.Path(__file__).parent / 'faults' / 'size-counts-itself.pcap'
    done = commands.run(commands.KAFKASHARK, 'diagnose', path, '--cause', CAUSE, '--fail-on', 'warning', status=4)
    assert f'response is 10 where 6 bytes follow: {MISTAKE}' in ' '.join(done.stdout.split())


@each_exchange
@each_side
@each_ending
def test_the_last_message(tmp_path, exchange, is_request, ending):
    net = Traffic()
    client = net.connect(late=True).metadata()
    client.stream(is_request, counting_itself(message(client, exchange, is_request)))
    ENDINGS[ending](client)
    assert is_named(net, tmp_path, is_request)


@pytest.mark.parametrize(
    ('is_request', 'edit'),
    [
        pytest.param(False, lambda m: m[:8], id='response without a body'),
        pytest.param(False, lambda m: m[:10], id='response with only an error code'),
        pytest.param(False, lambda m: m[:10] + b'\x7f' + m[11:], id='response with a wrong count'),
        pytest.param(False, lambda m: m[:8] + struct.pack('>hihhh', 35, 1, 18, 0, 2), id='refusal in v0'),
        pytest.param(False, lambda m: m + b'spare', id='response with spare bytes'),
        pytest.param(True, lambda m: m[:-6], id='request without its last fields'),
    ],
)
@each_ending
def test_the_last_message_with_a_wrong_body(tmp_path, is_request, edit, ending):
    net = Traffic()
    client = net.connect()
    client.stream(is_request, counting_itself(edit(message(client, EXCHANGES[1], is_request))))
    ENDINGS[ending](client)
    assert is_named(net, tmp_path, is_request)


@each_exchange
@each_side
@pytest.mark.parametrize(
    ('ending', 'segments', 'wrong', 'first_id'),
    [
        ('capture ends', 'one each', 3, 5000),
        ('client closes', 'one each', 1, 0),
        ('capture ends', 'one for all', 1, 2**30),
        ('reset', 'one for all', 3, 0),
        ('broker closes', 'sizes apart', 3, 5000),
    ],
)
def test_a_message_that_others_follow(tmp_path, exchange, is_request, ending, segments, wrong, first_id):
    """The first `wrong` of three have the mistake. The next correlation ID of a response is read as a size."""
    net = Traffic()
    client = net.connect()
    client.correlation_id, waiting = first_id, b''
    for i in range(3):
        octets = message(client, exchange, is_request)
        octets = counting_itself(octets) if i < wrong else octets
        if segments == 'one for all':
            waiting += octets
            continue
        for part in [octets] if segments == 'one each' else [octets[:4], octets[4:]]:
            client.stream(is_request, part)
    if waiting:
        client.stream(is_request, waiting)
    ENDINGS[ending](client)
    assert is_named(net, tmp_path, is_request)


@each_exchange
@each_side
def test_spare_bytes_that_resemble_a_size_are_not_the_next_message(tmp_path, exchange, is_request):
    net = Traffic()
    client = net.connect()
    for _ in range(3):
        client.stream(is_request, kafkatest.framed(message(client, exchange, is_request)[4:] + struct.pack('>i', 30)))
    found = violations(net, tmp_path)
    assert found and not any(MISTAKE in one['summary'] for one in found)


@each_exchange
@each_side
@each_ending
def test_a_valid_message_that_is_cut_off_anywhere_blames_nobody(tmp_path, exchange, is_request, ending):
    net = Traffic()
    for length in itertools.count(1):
        client = net.connect()
        octets = message(client.metadata(), exchange, is_request)
        if length == len(octets):
            break
        client.stream(is_request, octets[:length])
        ENDINGS[ending](client)
    assert violations(net, tmp_path) == []


def test_a_message_that_is_cut_off_at_the_size_of_a_tagged_field_blames_nobody(tmp_path):
    """The tagged field is TopicConfigErrorCode, an int16."""
    net = Traffic()
    client = net.connect()
    octets = client.ask('CreateTopics', 5).response_bytes(Topics=[{'Name': 'orders', 'TopicConfigErrorCode': 40}])
    client.stream(False, octets[:-4])
    client.close()
    assert violations(net, tmp_path) == []


@pytest.mark.parametrize(
    'body',
    [
        pytest.param(b'\0\0\1' + bytes(4) + b'\2\1\x08' + bytes(8) + b'\3\1\1', id='within tagged fields'),
        pytest.param(b'\0\x23' + bytes(4), id='empty refusal in v0'),
        pytest.param(struct.pack('>hihhh', 35, 1, 18, 0, 2), id='refusal in v0'),
    ],
)
def test_other_valid_responses_that_lack_4_bytes_blame_nobody(tmp_path, body):
    net = Traffic()
    client = net.connect()
    client.stream(False, kafkatest.framed(message(client, EXCHANGES[1], False)[4:8] + body)[:-4])
    assert violations(net, tmp_path) == []
