"""The builder of messages writes what Kafka writes, and the plugin decodes every tagged field that it can build.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import json
import sys
from pathlib import Path

import pytest

import kafkatest
from kafkatraffic import Encoder, Traffic, covers, schema

ROOT = Path(kafkatest.ROOT)
sys.path.insert(0, str(ROOT / 'tests' / 'oracle'))
import archive  # noqa: E402

EXAMPLES = {'bool': True, 'string': 'pear', 'bytes': b'pear', 'uuid': bytes(range(16))}


def json_key(name):
    return name[0].lower() + name[1:]


def messages(net, folder):
    return [json.loads(line) for line in net.run(folder, '-q', '-zkafka,messages').splitlines()]


class OracleCase:
    """A message that Kafka's classes have written, with the JSON that Kafka prints for it."""

    def __init__(self, case):
        self.case = case
        self.encoder = Encoder(case['api'] + case['dir'].title(), case['version'])

    def value(self, field, kind, value, path):
        if value is None:
            return None
        if kind.startswith('[]'):
            return [self.value(field, kind[2:], element, f'{path}[{i}]') for i, element in enumerate(value)]
        if kind in ('uuid', 'bytes'):
            return base64.urlsafe_b64decode(value + '==')
        if kind == 'float64':
            return float(value)
        members = self.encoder.members(field)
        return value if members is None else self.values(members, value, path)

    def values(self, fields, printed, path=''):
        values = {
            field['name']: self.value(field, field['type'], printed[key], f'{path}/{key}')
            for field in fields
            if (key := json_key(field['name'])) in printed and covers(field['versions'], self.encoder.version)
        }
        unknown = [tag for tag in self.case.get('unknownTags', ()) if tag['path'] == path]
        return values | ({'UnknownTags': {tag['tag']: bytes.fromhex(tag['hex']) for tag in unknown}} if unknown else {})

    def built(self):
        fields = self.encoder.schema['fields']
        return self.encoder.struct(fields, self.values(fields, self.case['json']))

    def written(self):
        return bytes.fromhex(self.case['hex'])[4 + self.case['headerSize'] :]


def test_the_builder_writes_the_bytes_of_kafkas_classes(tmp_path):
    archive.unpack(ROOT / 'pcaps' / 'oracle' / 'random-2.tar.xz', tmp_path)
    cases = archive.load((tmp_path / 'cases.jsonl').read_bytes())
    # Kafka's JSON has no records, and the names of fields have changed since the older releases.
    cases = [OracleCase(case) for case in cases if case['source'] == '4.4.0' and not case.get('records')]
    assert len(cases) > 500
    assert [case.encoder.title for case in cases if case.built() != case.written()] == []


def example(kind):
    return [example(kind[2:])] if kind.startswith('[]') else EXAMPLES.get(kind, {} if kind[0].isupper() else 7)


def tagged_fields(encoder, fields):
    """Yield the name of each tagged field, and the values of a message that has it."""
    for field in (field for field in fields if covers(field['versions'], encoder.version)):
        if 'tag' in field:
            yield field['name'], {field['name']: example(field['type'])}
        for name, inner in tagged_fields(encoder, encoder.members(field) or ()):
            yield name, {field['name']: [inner] if field['type'].startswith('[]') else inner}


def test_every_tagged_field_is_decoded_by_its_name(tmp_path):
    """So a new tagged field needs no test of its own."""
    net, expected = Traffic(), []
    for path in sorted(ROOT.glob('schemas/rpc/*Request.json')):
        api, versions = path.stem.removesuffix('Request'), schema(path.stem)['validVersions']
        acks = {'Acks': 1} if api == 'Produce' else {}  # 0 would ask for no response
        for version in (version for version in range(100) if covers(versions, version)):
            request, response = Encoder(api + 'Request', version), Encoder(api + 'Response', version)
            for name, values in tagged_fields(request, request.schema['fields']):
                net.connect().ask(api, version, **values)
                expected.append((len(net.frames), name))
            for name, values in tagged_fields(response, response.schema['fields']):
                net.connect().ask(api, version, **acks).answer(**values)
                expected.append((len(net.frames), name))
    lines = {line['frame']: line for line in messages(net, tmp_path)}
    assert {'ReplicaState', 'DivergingEpoch', 'SupportedFeatures', 'NodeEndpoints'} <= {name for _, name in expected}
    for frame, name in expected:
        assert f'"{json_key(name)}":' in json.dumps(lines[frame]['body']), lines[frame]
        assert not lines[frame].keys() & {'malformed', 'data'}, lines[frame]


@pytest.mark.parametrize(('metadata_version', 'produce_version'), [(4, 3), (12, 9)], ids=['classic', 'flexible'])
def test_null_is_not_empty(tmp_path, metadata_version, produce_version):
    net = Traffic()
    client = net.connect().ask('Metadata', metadata_version, Topics=None).ask('Metadata', metadata_version)
    client.ask('Produce', produce_version, TransactionalId=None).ask('Produce', produce_version)
    bodies = [line['body'] for line in messages(net, tmp_path)]
    assert [body['topics'] for body in bodies[:2]] == [None, []]
    assert [body['transactionalId'] for body in bodies[2:]] == [None, '']


@pytest.mark.parametrize(
    ('api', 'version', 'fields', 'message'),
    [
        ('Fetch', 12, {'ReplicaState': {}}, 'FetchRequest v12 has no field ReplicaState here, only ClusterId, '),
        ('Metadata', 0, {'Topics': None}, 'Topics cannot be null in MetadataRequest v0'),
        ('Metadata', 4, {'UnknownTags': {9: b'pear'}}, 'MetadataRequest v4 has no field UnknownTags here'),
    ],
)
def test_the_builder_says_what_it_cannot_write(api, version, fields, message):
    with pytest.raises(ValueError, match=message):
        Traffic().connect().ask(api, version, **fields)
