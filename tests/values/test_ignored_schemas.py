"""Schemas in a capture that cannot be learned are reported, and no other schema silently takes their place.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import kafkarecords
import kafkatest
from traffic import Traffic, avro, with_id

MIB = 1 << 20
FAST = '--disable-protocol=json', '--disable-protocol=media'


def get(connection, path, body):
    """Returns the frame of the response. Without a path, the request is lost."""
    content = json.dumps(body).encode()
    if path:
        connection.send(True, f'GET {path} HTTP/1.1\r\nHost: registry.test\r\n\r\n'.encode())
    head = b'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n'
    return connection.stream(False, head % len(content) + content)


def entry(number, field, padding=0):
    return {'id': number, 'subject': 't-value', 'version': number, 'schema': avro(field) + ' ' * padding}


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    traffic = Traffic()
    http = traffic.connect(1, 101, 8081)
    get(http, '/schemas', [entry(number, 'listed', MIB // 2) for number in (1, 2, 3)])
    for number in range(256):
        get(http, '/schemas/ids/4', entry(4, f'field{number}'))
    record = kafkarecords.record(0, b'{}', json.dumps(entry(6, 'long', MIB)).encode())
    batch = kafkarecords.batch([record], kafkarecords.GZIP, payload=kafkarecords.gzipped(record))
    causes = {
        get(http, '/schemas/ids/4', entry(4, 'last')): 'An ID has more than 256 schemas',
        get(http, '/schemas/ids/2', entry(2, 'long', MIB)): 'A schema is longer than 1 MiB',
        get(http, '/schemas', [entry(7, 'long', 16 * MIB)]): 'The HTTP body is longer than 16 MiB',
        get(http, '/schemas', [0] * 250_001): 'The limit on JSON from registries is reached',
        traffic.connect(1, 200, 9092).request(
            kafkarecords.produce_request(batch, b'_schemas')
        ): 'A schema is longer than 1 MiB',
    }
    get(http, '/schemas/ids/5', {'schema': avro('cents')})
    get(http, None, {'schema': avro('celsius')})
    frames = {number: traffic.produce('t', with_id(number)) for number in range(1, 6)}
    directory = tmp_path_factory.mktemp('ignored')
    shown, warnings = traffic.dissect(directory, *FAST)
    return directory / 'traffic.pcap', causes, {number: shown[frame] for number, frame in frames.items()}, warnings


def test_each_frame_names_its_cause(capture):
    path, causes, _, warnings = capture
    options = *FAST, '-Ykafka.expert.ignored_schema', '-Tfields', '-ekafka.expert_message'
    lines = kafkatest.tshark('-r', str(path), '-2', *options).splitlines()
    assert lines == [f'{cause}: Kafka schemas in frame {frame} are ignored' for frame, cause in causes.items()]
    assert warnings.count('are ignored') == 1


def test_list_of_more_than_1_mib(capture):
    assert capture[2][3] == ({'listed': 5}, '', [])


@pytest.mark.parametrize('number', [2, 4])
def test_records_of_the_id_are_in_doubt(capture, number):
    assert 'another schema with this ID was ignored' in capture[2][number].experts


def test_response_to_a_lost_request_does_not_replace_the_previous_schema(capture):
    assert capture[2][5] == ({'cents': 5}, '', [])
