"""A recording has the schemas of a registry, but neither its credentials nor any other HTTP.

Everything that must stay out of a capture contains the word `private`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import gzip
import json
import re
from pathlib import Path

import pytest

import kafkatest
import mock_broker
from kafkashark.commands.run import registry_api
from mock_registry import AVRO, FIVE, request, response

ENTRY = {'schema': AVRO}
DECODED = {'cents': 5}
V2 = '/apis/registry/v2'
V3 = '/apis/registry/v3'


def lookup(schema_id):
    return request(f'GET /schemas/ids/{schema_id}'), response(ENTRY)


def answer_lookup(connection):
    connection.recv(9999)
    connection.sendall(response(ENTRY))
    while connection.recv(9999):
        pass


def chunked(first_line, body):
    head = f'{first_line}\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n'.encode()
    chunks = [b'%x;private\r\n%s\r\n' % (len(part), part) for part in (body[:5], body[5:])]
    return head + b''.join(chunks) + b'0\r\nX-Token: private\r\n\r\n'


@pytest.fixture
def record(run, plain):
    def record(connections, values=None, size=10_000, more=''):
        """Record the HTTP connections and then a producer, and return the summary."""
        (run.folder / 'program.py').write_text(f"""from mock_registry import *
for exchanges in {connections!r}: converse(exchanges, {size})
{more}
produce({plain}, {values or {1: FIVE}!r})""")
        summary = run('import program').stderr
        assert b'private' not in run.capture.read_bytes()
        assert 'has 1 Kafka connection' in summary
        return summary

    return record


def values_in(run):
    return [line.get('value') for line in run.lines('records')]


def test_endpoints_are_those_of_the_plugin():
    folder = Path(kafkatest.ROOT, 'plugin/values')
    source = (folder / 'apicurio.c').read_text() + (folder / 'confluent.c').read_text()
    assert [endpoint.pattern for endpoint in registry_api.ENDPOINTS] == re.findall(r'\{ "(\S+)", learn_', source)


def test_each_api_and_framing_is_decoded(run, record):
    entry = json.dumps(ENTRY).encode()
    large = json.dumps(json.loads(AVRO) | {'doc': 'd' * 900_000})
    created = {'version': {'globalId': 105, 'contentId': 5, 'artifactType': 'AVRO'}}
    artifact = {'firstVersion': {'content': {'content': AVRO}}}
    protobuf = {'schemaType': 'PROTOBUF', 'schema': 'syntax = "proto3"; message Payment { int32 cents = 1; }'}
    connections = [
        [(request('GET /config'), response({})), (request('POST /subjects/a/versions', ENTRY), response({'id': 1}))],
        [(request('GET /gateway/contexts/.shop/schemas/ids/2?subject=orders-value'), response(ENTRY))],
        [(request('GET /apis/ccompat/v7/subjects/a/versions/latest'), response(ENTRY | {'id': 3}))],
        [(request(f'GET {V2}/ids/globalIds/4/'), response(AVRO.encode()))],
        [(request(f'POST {V3}/groups/default/artifacts', artifact), response(created))],
        [(chunked('POST /subjects/a/versions HTTP/1.1', entry), chunked('HTTP/1.1 200', b'{"id": 6}'))],
        [(request('GET /schemas/ids/7'), response(gzip.compress(entry), 'Content-Encoding: gzip'))],
        [(request('GET //schemas/ids/8'), b'HTTP/1.0 200 OK\r\n\r\n' + entry)],
        [(request('POST /subjects/a', ENTRY), b'HTTP/1.1 100 Continue\r\n\r\n' + response(ENTRY | {'id': 9}))],
        [(request('GET /schemas/ids/10') + request('GET /schemas/ids/11'), response(ENTRY) * 2)],
        [(request('HEAD /'), b'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n'), lookup(12)],
        [(request('POST /subjects/a/versions', {'schema': large}), response({'id': 13}))],
        [(request('GET /schemas/ids/14'), response({'schema': large}))],
        [(request('GET /schemas/ids/15'), response(protobuf))],
        [(request('GET /schemas/ids/16'), response({'schemaType': 'JSON', 'schema': '{}'}))],
    ]
    summary = record(connections, dict.fromkeys(range(1, 15), FIVE) | {15: b'\0\x08\x05', 16: b'{"cents":5}'})
    assert values_in(run) == [DECODED] * 16
    assert 'kept 16 schema registry calls of 15 connections' in summary and 'parsed' not in summary
    assert run.fields('tcp.analysis.flags || _ws.malformed || tcp.checksum.status == 0', 'frame.number') == []


@pytest.mark.parametrize('size', [1, 10_000])
def test_credentials_are_blanked(run, record, size):
    names = 'Authorization', 'proxy-authorization', 'Cookie', 'Set-Cookie', 'X-Api-Key', 'Location', 'Anything'
    headers = [f'{name}: private\r\n private' for name in names]
    url = 'http://me:private@registry.test/private/subjects/a/versions;id=private?key=private&normalize=true&private'
    entry = ENTRY | {'id': 1, 'ruleSet': {'domainRules': [{'params': {'token.id': 'private'}}]}}
    sent = request(f'POST {url}', entry, *headers).replace(b'Host: ', b'Host: me:private@')
    received = response(entry, *headers, status='200 private').replace(b'/json', b'/json; token=private')
    record([[(sent, received)]], size=size)
    assert values_in(run) == [DECODED]
    shown = run.fields('http.request', 'http.host', 'http.request.uri', 'http.authorization')
    assert shown == ['registry.test\t/*1/subjects/a/versions?normalize=true\t*']


def test_rules_are_removed_from_a_request_without_a_schema(run, record):
    rules = {'domainRules': [{'params': {'token.id': 'private'}}]}
    tags = {'tagsToAdd': [], 'metadata': {'properties': {'key': 'private'}}, 'ruleSet': rules, 'rulesToMerge': rules}
    record([[(request('POST /subjects/a/versions/1/tags', tags), response(ENTRY | {'id': 1}))]])
    assert values_in(run) == [DECODED]


def test_record_may_precede_its_schema(run, plain):
    run(f'from mock_registry import *; produce({plain}, {{1: FIVE}}); converse([{lookup(1)!r}], 999)')
    assert values_in(run) == [DECODED]
    run.capture.write_bytes(gzip.compress(run.capture.read_bytes()))
    assert values_in(run) == [DECODED]


def test_other_http_is_left_out(run, record):
    page = response({'id': 7, 'name': 'private'})
    unrelated = [
        (request('POST /oauth/token', b'client_secret=private'), page),
        (request('GET /dek-registry/v1/keks/a/deks/orders-value/versions/1'), page),
        (request('GET /subjects/7'), page),
        (request('POST /subjects/7/versions', {'name': 'private'}), page),
        (request('POST /subjects/7', {'schema': {'type': 'struct'}, 'payload': 'private'}), page),
        (request('GET /schemas'), response({'columns': ['schema', 'private']})),
        (request(f'POST {V3}/groups/a/artifacts/b'), page),
        (request('GET /database/schemas'), response([{'schema': 'private'}])),
        (request('GET /groups/a/artifacts/b/versions/1'), page),
        (request('GET /schemas/ids/2'), response({'schema': 'private'}, status='401 Unauthorized')),
    ]
    summary = record([unrelated, [*unrelated, lookup(1), *unrelated]])
    assert values_in(run) == [DECODED]
    assert 'left out 1 connection to' in summary and 'left out 20 failed or unrelated requests' in summary


def test_what_cannot_be_parsed_is_left_out_and_reported(run, record):
    sent = request('GET /schemas/ids/2')
    entry = json.dumps(ENTRY | {'ruleSet': 'private'}).encode()
    faults = [
        (sent, response({'schema': 'private'})[:-1]),
        (sent, b'HTTP/1.0 200 OK\r\n\r\n' + entry[:-1]),
        (sent, response(entry.replace(b'Payment', b'\xe9'))),
        (sent, response(b'private', 'Content-Encoding: gzip')),
        (sent, response(b'private', 'Content-Encoding: br')),
        (sent, response(b'private', 'Content-Length: 3')),
        (sent, response(b'private', 'Transfer-Encoding: chunked')),
        (sent, response(ENTRY, 'private')),
        (sent, response(gzip.compress(bytes(17 << 20)), 'Content-Encoding: gzip')),
        (sent, b'HTTP/1.1 101 Switching Protocols\r\n\r\nprivate'),
        (b'\xffprivate\r\n', b''),
    ]
    summary = record([[lookup(1), fault] for fault in faults])
    assert values_in(run) == [DECODED]
    assert 'kept 11 schema' in summary and re.search('messages of 11 connections.*could not be parsed', summary)


def test_nothing_after_a_gap_is_kept(run, record):
    (run.folder / 'unseen').write_bytes(b'seen')
    head, _ = request('POST /subjects/a/versions', b'seen').split(b'seen')
    with mock_broker.listening(answer_lookup) as port:
        code = f"""s = dial({port}); s.sendall({lookup(1)[0]!r}); s.recv(9999)
s.sendall({head!r}); s.sendfile(open('unseen', 'rb')); s.close()"""
        summary = record([], more=code)
    assert 'kept 1 schema' in summary and 'could not be parsed' in summary


def test_registry_changes_no_other_output(run, record):
    def outputs():
        texts = run.output('golden', '--ignore', 'BaseOffset'), run.output('golden', '--stable')
        return texts, list(run.findings()), len(run.lines('clients', '--json')), len(run.lines('list', '--json'))

    record([])
    expected = outputs()
    record([[lookup(1)]])
    assert outputs() == expected
    assert 'cents' in run.output('golden', '--stable', '--', '-okafka.registry_traffic:all')

    [port] = run.fields('http.request', 'tcp.dstport')
    assert run.lines('records', '--port', port)[0]['value'] == DECODED
    assert run.findings('--port', port) == run.findings()


def test_preference_chooses_the_traffic(run, record):
    def decodes(capture, choice):
        options = f'-okafka.registry_traffic:{choice}', '-Ykafka.record.value.json'
        return bool(kafkatest.tshark('-r', str(capture), *options))

    record([[lookup(1)]])
    captured = Path(kafkatest.ROOT, 'pcaps/values/registry.pcap')
    choices = 'all', 'captured', 'none'
    assert [decodes(run.capture, choice) for choice in choices] == [True, False, False]
    assert [decodes(captured, choice) for choice in choices] == [True, True, False]


@pytest.mark.parametrize('is_decoded', [False, True])
def test_registry_behind_tls_stays_out(run, record, pem, is_decoded):
    untitled = request('GET /schemas/ids/100001'), response({'schemaType': 'JSON', 'schema': '{}'})
    with mock_broker.listening(answer_lookup, mock_broker.tls_context(pem)) as port:
        code = f's = dial({port}, {pem!r}); s.sendall(request("GET /schemas/ids/100001")); s.recv(9999)'
        summary = record([[untitled]] if is_decoded else [], {100001: b'{"cents":5}'}, more=code)
    assert ('fetch-schemas' not in summary) == is_decoded
    assert run.fields(f'tcp.port == {port}', 'frame.number') == [] and b'SECRET' not in run.capture.read_bytes()
