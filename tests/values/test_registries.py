"""Which schema a record gets from the registry traffic in its capture.

The calls follow RestService.java of Confluent's client, and RegistryClientFacadeImpl.java and its _v2 of Apicurio's.
All scenarios share one capture; each has its own hosts, topics and IDs (n, n + 1, ...). A scenario yields the frame of
a record, its value (a name stands for {name: 5}), and the words of its expert info, if it must have one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import struct
import uuid

import pytest

from traffic import FIVE, Traffic, avro, with_id

V2, V3 = '/apis/registry/v2', '/apis/registry/v3'
CENTS, CELSIUS = {'schema': avro('cents')}, {'schema': avro('celsius')}
AMBIGUOUS = None, 'Not decoded, 2 schemas match', 'Cents (', 'Celsius ('
SCENARIOS = []
scenario = SCENARIOS.append


@scenario
def each_host_has_its_registry(t, n):
    t.call(f'/schemas/ids/{n}', CENTS, client=1, registry=101)
    t.call(f'/schemas/ids/{n}', CELSIUS, client=2, registry=102)
    t.call(f'/schemas/ids/{n + 1}', {'schema': '"int"'}, client=3, registry=101)
    yield t.produce('t', with_id(n), client=1), 'cents'
    yield t.fetch(with_id(n), client=2), 'celsius'
    yield t.produce('t', with_id(n), client=3), 'cents'
    yield t.produce('t', with_id(n), client=4), *AMBIGUOUS, 'registry101', 'registry102'
    yield t.produce('t', with_id(n + 1), client=2), 5, 'Assumed int', 'another registry'


@scenario
def two_registries_with_one_host_name(t, n):
    t.call(f'/schemas/ids/{n}', CENTS, client=1, registry=101, host='schemas.test')
    t.call(f'/schemas/ids/{n}', CELSIUS, client=2, registry=102, host='schemas.test')
    yield t.produce('t', with_id(n), client=1), 'cents'
    yield t.produce('t', with_id(n), client=3), *AMBIGUOUS


@scenario
def staging_and_production_share_a_subject(t, n):
    t.call('/subjects/staged-value/versions', {'id': n}, CENTS, client=1, registry=101)
    t.call(f'/schemas/ids/{n}', CELSIUS, client=2, registry=102)
    yield t.produce('staged', with_id(n), client=2), 'celsius'
    yield t.produce('staged', with_id(n), client=3), 'cents'


@scenario
def nodes_of_one_registry_format_a_schema_differently(t, n):
    t.call(f'/schemas/ids/{n}', CENTS, client=1, registry=101)
    t.call(f'/schemas/ids/{n}', {'schema': avro('cents', {'type': 'int'})}, client=2, registry=102)
    yield t.produce('t', with_id(n), client=3), 'cents'


@scenario
def schemas_differ_in_a_logical_type(t, n):
    t.call(f'/schemas/ids/{n}', CENTS, registry=101)
    t.call(f'/schemas/ids/{n}', {'schema': avro('cents', {'type': 'int', 'logicalType': 'date'})}, registry=102)
    yield t.produce('t', with_id(n)), None, '2 schemas match'


@scenario
def only_one_schema_fits(t, n):
    t.call(f'/schemas/ids/{n}', CENTS, client=1, registry=101)
    t.call(f'/schemas/ids/{n}', {'schema': avro('note', 'string')}, client=2, registry=102)
    yield t.produce('t', with_id(n), client=3), 'cents'
    yield t.produce('t', with_id(n), client=2), None, 'note'  # a damaged value is not given to the other schema


@scenario
def contexts(t, n):
    t.call(f'/schemas/ids/{n}?fetchMaxId=false&subject=crates-value', {'schema': avro('weight')})
    t.call(f'/contexts/.billing/schemas/ids/{n}?subject=invoices-value', CENTS)
    t.call('/subjects/%3A.plant%3Aoven-1-com.example.Reading/versions', {'id': n}, CELSIUS)
    yield t.produce('crates', with_id(n)), 'weight'
    yield t.produce('invoices', with_id(n)), 'cents'
    yield t.produce('oven-1', with_id(n), client=2), 'celsius'
    yield t.produce('t', with_id(n)), None, '3 schemas match', '.billing', '.plant'


@scenario
def registry_is_set_up_again(t, n):
    yield t.fetch(with_id(n), client=2), 'cents'
    for entry, name in (CENTS, 'cents'), (CELSIUS, 'celsius'), (CENTS, 'cents'):
        t.call('/subjects/Reset/versions', {'id': n}, entry)
        yield t.produce('reset', with_id(n)), name
        yield t.fetch(with_id(n), client=2), name
        t.pause(60000)


@scenario
def client_of_two_registries_has_asked_only_one_for_the_id(t, n):
    t.call(f'/schemas/ids/{n}?subject=fees-value', CENTS, registry=101)
    t.call(f'/schemas/ids/{n + 1}', CELSIUS, registry=102)
    yield t.produce('fees', with_id(n)), 'cents'
    yield t.produce('coffees', with_id(n)), 'cents', 'Assumed Cents', 'other topics'


@scenario
def consumer_asks_again_after_a_fetch(t, n):
    t.call(f'/schemas/ids/{n}', CENTS)
    yield t.fetch(with_id(n)), *AMBIGUOUS
    t.call(f'/schemas/ids/{n}', CELSIUS)
    yield t.fetch(with_id(n)), 'celsius'


@scenario
def two_clusters_store_schemas(t, n):
    t.produce('_schemas', json.dumps({'id': n, **CENTS}).encode(), broker=201)
    t.produce('_schemas', json.dumps({'id': n, **CELSIUS}).encode(), broker=202)
    yield t.produce('t', with_id(n), broker=201), 'cents'
    yield t.produce('t', with_id(n), broker=202), 'celsius'


@scenario
def references_stay_in_their_registry_and_context(t, n):
    outer = {'schema': avro('part', 'Inner'), 'references': [{'name': 'Inner', 'subject': 'inner', 'version': 1}]}
    for client, registry, base, name in (1, 101, '', 'a'), (2, 102, '', 'b'), (3, 102, '/contexts/.c', 'c'):
        inner = {'id': n + 1, 'subject': 'inner', 'version': 1, 'schema': avro(name, name='Inner')}
        t.call(f'{base}/schemas/ids/{n}', outer, client=client, registry=registry)
        t.call(f'{base}/subjects/inner/versions/1', inner, client=client, registry=registry)
    for client, name in enumerate('abc', 1):
        yield t.produce('t', with_id(n), client=client), {'part': {name: 5}}
    t.call(f'/schemas/ids/{n}', outer, client=4, registry=103)
    yield t.produce('t', with_id(n), client=4), None, 'Unknown type Inner'


@scenario
def confluent_guid_and_metadata(t, n):
    guid = uuid.UUID(int=n)
    t.call(f'/schemas/guids/{guid}', CENTS)
    t.call('/subjects/tagged-value/metadata?key=major&value=2', {'id': n, 'version': 3, **CELSIUS})
    yield t.produce('t', FIVE, [(b'__value_schema_id', b'\1' + guid.bytes)]), 'cents'
    yield t.produce('tagged', with_id(n)), 'celsius'


@scenario
def confluent_subjects_of_an_id(t, n):
    t.call(f'/schemas/ids/{n}/schema', avro('cents'), registry=101)
    t.call(f'/schemas/ids/{n}', CELSIUS, registry=102)
    t.call(f'/schemas/ids/{n}/subjects', ['paid-value'], registry=101)
    t.call(f'/schemas/ids/{n}/versions', [{'subject': 'heated-value', 'version': 1}], registry=102)
    yield t.produce('paid', with_id(n)), 'cents'
    yield t.produce('heated', with_id(n)), 'celsius'


@scenario
def apicurio_kinds_of_id(t, n):
    for api, number, usual in (V3, n, 'cents'), (V2, n + 1, 'celsius'):
        t.call(f'{api}/ids/contentIds/{number}/', avro('cents'), media_type='application/octet-stream')
        t.call(f'{api}/ids/globalIds/{number}', avro('celsius'))
        yield t.produce('t', with_id(number)), usual, 'Assumed ' + usual.title(), 'also possible'
    yield t.produce('t', FIVE, [(b'apicurio.value.globalId', struct.pack('>q', n))]), 'celsius'


def metadata(n):
    return {'artifactId': f't{n}-value', 'artifactType': 'AVRO', 'version': '1', 'contentId': n, 'globalId': n + 1}


@scenario
def apicurio_producers_register_or_search(t, n):
    content = {'content': {'content': avro('cents'), 'contentType': 'application/json'}}
    t.call(
        f'{V3}/groups/default/artifacts?ifExists=FIND_OR_CREATE_VERSION',
        {'version': metadata(n)},
        {'firstVersion': content},
    )
    t.call(f'{V3}/groups/g/artifacts/t{n + 2}-value/versions', metadata(n + 2), content)
    t.call(f'{V3}/search/versions?canonical=false', {'count': 1, 'versions': [metadata(n + 4)]}, avro('cents'))
    t.call(
        f'{V2}/groups/g/artifacts/t{n + 6}-value/meta',
        metadata(n + 6),
        content['content'],
        media_type='application/get.extended+json',
    )
    for number in range(n, n + 8):
        yield t.produce(f't{number - number % 2}', with_id(number)), 'cents'


@scenario
def apicurio_producer_finds_the_latest(t, n):
    t.call(f'{V3}/groups/default/artifacts/t{n}-value/versions/branch%3Dlatest', metadata(n))
    t.call(f'{V3}/ids/globalIds/{n + 1}', avro('cents'))
    yield t.produce(f't{n}', with_id(n)), 'cents'


@scenario
def apicurio_versions_differ_only_in_a_reference(t, n):
    for number, name in (n, 'old'), (n + 1, 'new'):
        t.call(f'{V3}/ids/contentIds/{number}', avro('part', 'Inner'))
        t.call(f'{V3}/ids/contentIds/{number}/references', [{'artifactId': 'inner', 'version': name, 'name': 'Inner'}])
        t.call(f'{V3}/groups/default/artifacts/inner/versions/{name}/content', avro(name, name='Inner'))
    yield t.fetch(with_id(n)), {'part': {'old': 5}}
    yield t.fetch(with_id(n + 1)), {'part': {'new': 5}}


@scenario
def apicurio_content_hash(t, n):
    t.call(f'{V3}/ids/contentHashes/{n:064x}', avro('cents'))
    yield t.produce('t', FIVE, [(b'apicurio.value.contentHash', b'%064x' % n)]), 'cents'


@scenario
def apicurio_protobuf_in_any_media_type(t, n):
    for number, media_type in enumerate(('application/x-protobuf', 'application/octet-stream'), n):
        t.call(f'{V3}/ids/contentIds/{number}', 'message Crate { int32 weight = 1; }', media_type=media_type)
        yield t.fetch(with_id(number, b'\x7e')), None, 'Invalid index of a Protobuf message type'


@pytest.fixture(scope='module')
def results(tmp_path_factory):
    traffic, expected = Traffic(), {}
    for number, build in enumerate(SCENARIOS, 1):
        traffic.network = number
        expected[build] = list(build(traffic, 10 * number))
    return expected, traffic.dissect(tmp_path_factory.mktemp('registries'), '-2')[0]


@pytest.mark.parametrize('build', SCENARIOS)
def test_scenario(results, build):
    expected, shown = results
    for frame, value, *words in expected[build]:
        assert shown[frame].value == ({value: 5} if isinstance(value, str) else value), shown[frame]
        assert bool(shown[frame].experts) == bool(words), shown[frame]
        assert [word for word in words if word not in shown[frame].experts] == [], shown[frame]
