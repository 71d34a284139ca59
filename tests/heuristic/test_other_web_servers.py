"""HTTP that is no schema registry's looks the same with the plugin as without, even with a registry's paths.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

import kafkatest
from guest import PASSES, Hosts, assert_same_without_plugin

SNAPLEN = 300
PADDING = {'lessons': list(range(200))}
SCHEMA = {'schema': json.dumps({'type': 'enum', 'name': 'E', 'symbols': [f'S{number}' for number in range(99)]})}


def body(content, media_type):
    octets = json.dumps(content).encode()
    return f'Content-Type: {media_type}\r\nContent-Length: {len(octets)}\r\n\r\n'.encode() + octets


def call(path, response, request=None, media_type='application/json'):
    head = f'{"POST" if request else "GET"} {path} HTTP/1.1\r\nHost: app.example\r\n'.encode()
    return [
        (True, head + (body(request, media_type) if request else b'\r\n')),
        (False, b'HTTP/1.1 200 OK\r\n' + body(response, media_type)),
    ]


def written(folder, conversations, snaplen=SNAPLEN):
    capture = Hosts()
    for segments in conversations:
        capture.converse(segments, 80)
    capture.write(folder / 'http.pcap', snaplen)
    return str(folder / 'http.pcap')


@pytest.mark.parametrize('passes', PASSES)
@pytest.mark.parametrize('snaplen', [SNAPLEN, 262144])
def test_similar_paths_are_no_evidence(tmp_path, passes, snaplen):
    calls = [
        call('/api/subjects/math', {'subject': 'math', **PADDING}),
        call('/api/subjects/math/versions', {'id': 1}, request=PADDING),
        call('/database/schemas', [{'schema': 'public', **PADDING}]),
        call('/builds/7/artifacts', PADDING),
        call('/builds/7/artifacts/report', PADDING, media_type='application/octet-stream'),
        call('/orders/7', PADDING, media_type='application/x-protobuf'),
    ]
    assert_same_without_plugin(written(tmp_path, calls, snaplen), *PASSES[passes], '-PV')


def test_a_registry_that_is_cut_short_is_reported(tmp_path):
    calls = [
        call('/schemas/ids/1', PADDING),
        call('/apis/registry/v3/groups/shop/artifacts', PADDING),
        call('/subjects/orders-value', PADDING, media_type='application/vnd.schemaregistry.v1+json'),
        call('/subjects/orders-value/versions/1', SCHEMA),
        call('/subjects/orders-value/versions', {'id': 1}, request=SCHEMA),
        call('/schemas/ids/1', {'schema': '"int"'}) + call('/subjects/orders-value', PADDING),
    ]
    options = '-Ykafka.expert.ignored_schema', '-Tfields', '-etcp.stream'
    assert kafkatest.tshark('-r', written(tmp_path, calls), *options).split() == list('012345')


def test_media_types_keep_their_dissectors():
    ours, theirs = (
        {line for line in kafkatest.tshark('-G', 'decodes', environment=which).splitlines() if '\tkafka' not in line}
        for which in (None, kafkatest.BUILTIN)
    )
    assert theirs
    assert ours == theirs
