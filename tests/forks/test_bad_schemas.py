"""A bad schema names its file and line, and costs only its API.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import os

import pytest

import kafkatest
import kafkatraffic
from forking import apaches, api, field, lines_of, option, write

GOOD = api('Good', 600, [field('Level', 'int8')], [])


def nested(depth):
    return [field('Inner', f'[]Level{depth}', fields=nested(depth - 1))] if depth else [field('Leaf', 'int8')]


def doubling(depth):
    structs = [
        {'name': f'S{n}', 'versions': '0+', 'fields': [field(name, f'S{n + 1}') for name in 'AB']} for n in range(depth)
    ]
    return {
        'fields': [field('Top', 'S0')],
        'commonStructs': [*structs, {'name': f'S{depth}', 'versions': '0+', 'fields': []}],
    }


def request(**changes):
    return json.dumps(api('Bad', 601, [], [])['BadRequest'] | changes, indent=1)


BAD = {
    'type': (request(fields=[field('A', 'int31')]), ':9: error: unknown type "int31"'),
    'syntax': (request()[:-1], ':8: error: not valid JSON: the file ends before'),
    'tags': (request(fields=[field('A', 'int8', tag=0, taggedVersions='0+')]), ':9: error: field "A" is tagged in'),
    'cycle': (request(fields=[field('A', 'S', fields=[field('B', 'S')])]), ':14: error: field "B" makes struct'),
    'size': (request(about='a' * (1 << 20)), ': error: Longer than 1 MiB'),
    'JSON nesting': ('{"a":' + '[' * 100_000, ':1: error: not valid JSON: nested too deeply'),
    'struct nesting': (request(fields=nested(17)), 'error: field "Leaf" is inside of more than 16 structs'),
    'fields': (
        request(fields=[field(f'F{n}', 'int8') for n in range(1001)]),
        ':2: error: BadRequest has more than 1000',
    ),
    'expansion': (request(**doubling(15)), 'exceeds the limit of 10000 fields'),
    'versions': (request(validVersions='0+'), ':2: error: BadRequest has versions above 1000'),
    'addition': (request(fields=[field('A', 'bytes', length='rest')]), ':9: error: field "A" has "bits" or "length"'),
}


@pytest.fixture
def capture(fork, saved):
    fork(GOOD)
    traffic = kafkatraffic.Traffic()
    traffic.connect().ask('Good', 0, Level=3).answer().heartbeat()
    return saved(traffic)


def complaints_of(capture, folder, is_loaded=True):
    text, complaints = kafkatest.tshark('-r', capture, option(folder), stderr=True)
    assert ('Good v0 Request' in text) == is_loaded and 'Heartbeat' in text
    return complaints


@pytest.mark.parametrize('kind', BAD)
def test_bad_file(capture, tmp_path, kind):
    folder = write(tmp_path / 'schemas', api('Bad', 601, [], []))
    (folder / 'BadRequest.json').write_text(BAD[kind][0])
    line = next(line for line in complaints_of(capture, folder).splitlines() if 'BadRequest.json' in line)
    assert line.startswith(str(folder / 'BadRequest.json')) and BAD[kind][1] in line


def test_broken_schema_of_apache_leaves_the_generated_code(capture, tmp_path):
    folder = write(tmp_path / 'schemas', apaches('HeartbeatRequest', more_fields=[field('A', 'missing')]))
    assert 'unknown type "missing"' in complaints_of(capture, folder)
    assert lines_of(capture, option(folder))[2]['body']['groupId'] == 'billing'


def test_errors_have_no_control_characters(capture, tmp_path):
    (tmp_path / 'schemas/\x1b[2J.json').write_text(request(name='a\a\n\x9b\u202e'))
    complaints = complaints_of(capture, tmp_path / 'schemas')
    assert r'\u001b[2J.json:2: error: invalid name "a\u0007\u000a\u009b\u202e"' in complaints
    assert complaints.replace('\n', '').isprintable()


def test_new_api_needs_both_messages_and_its_own_key(capture, tmp_path):
    schemas = (
        api('Twin', 602, [], []) | api('Twain', 602, [], []) | {'Alone': api('Alone', 601, [], [])['AloneRequest']}
    )
    schemas |= {'Other' + name: schema for name, schema in api('GOOD', 603, [], []).items()}
    complaints = complaints_of(capture, write(tmp_path / 'schemas', schemas))
    assert 'duplicate message "GOODRequest"' in complaints
    assert 'AloneRequest is left out, because API key 601 has no valid response' in complaints
    assert 'TwainRequest has the same key or name as TwinRequest' in complaints


def test_pipe_and_too_many_files(capture, tmp_path):
    folder = tmp_path / 'schemas'
    os.mkfifo(folder / 'A.json')
    for number in range(2000):
        (folder / f'Z{number:04}.json').write_text('{"name": "Z", "validVersions": "none"}')
    complaints = complaints_of(capture, folder)
    assert 'A.json: error: Not a regular file' in complaints
    assert 'Z1997.json: error: this file and all later ones are left out: the limits are 2000 files' in complaints


@pytest.mark.parametrize(
    ('name', 'text'), [('empty', 'no schemas found'), ('missing', 'no such folder'), ('traffic.pcap', 'not a folder')]
)
def test_bad_folder(capture, tmp_path, name, text):
    (tmp_path / 'empty').mkdir()
    assert f'{tmp_path / name}: error: {text}' in complaints_of(capture, tmp_path / name, is_loaded=False)


def test_deepest_nesting_and_colliding_names_decode(fork, saved):
    fields = [
        field('Topics', '[]Topics', fields=[field('Id', 'int8'), field('ID', 'string')]),
        field('TopicId', 'int8', about='Caf\u00e9\nau lait'),
        *nested(16),
    ]
    folder = fork(api('Odd', 600, fields, []))
    value = {'Leaf': 7}
    for _ in range(16):
        value = {'Inner': [value]}
    traffic = kafkatraffic.Traffic()
    traffic.connect().ask('Odd', 0, Topics=[{'Id': 1, 'ID': 'one'}], TopicId=2, **value).answer()
    capture = saved(traffic)
    names = 'topics', 'topics_entry.id', 'topics_entry.id_string', 'topic_id', 'level1.leaf'
    rows = kafkatest.fields(capture, [f'kafka.odd_request.{name}' for name in names], option(folder))
    assert [['1'], ['1'], ['one'], ['2'], ['7']] in rows
    assert json.dumps(lines_of(capture, option(folder))[0]['body']).count('"inner"') == 16
    assert 'Caf\u00e9 au lait' in kafkatest.tshark('-r', capture, '-q', '-zkafka,wire', option(folder))
