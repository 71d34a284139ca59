"""The import keeps the names in schemas/ when Kafka changes them, and stops if it is in doubt.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
import subprocess
import zipfile

import pytest


def field(name, kind='int32', versions='0+', **more):
    return {'name': name, 'type': kind, 'versions': versions, **more}


def tagged(name, tag):
    return field(name, taggedVersions='0+', tag=tag)


def request(*fields, name='Probe', versions='0', key=47, **more):
    facts = {'apiKey': key, 'type': 'request', 'validVersions': versions, 'flexibleVersions': '0+'}
    return {'name': f'{name}Request', **facts, 'fields': list(fields), **more}


class Importer:
    def __init__(self, program, folder):
        self.program = program
        self.folder = folder
        self.schemas = folder / 'schemas'
        self.jars = []

    def again(self):
        command = [self.program, 'import', *self.jars, self.schemas]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def __call__(self, *messages):
        self.jars.append(self.folder / f'kafka-clients-{len(self.jars) + 1}.0.0.jar')
        with zipfile.ZipFile(self.jars[-1], 'w') as jar:
            jar.writestr('org/apache/kafka/common/metadata/MetadataRecordType.class', '\0')
            for message in messages:
                folder = 'metadata' if message['type'] == 'metadata' else 'message'
                jar.writestr(f'common/{folder}/{message["name"]}.json', json.dumps(message))
        return self.again()

    def files(self):
        return {path.stem: json.loads(path.read_text()) for path in self.schemas.glob('*/*.json')}


@pytest.fixture
def importer(build_dir, tmp_path):
    return Importer(build_dir / 'generator/kafka-gen', tmp_path)


def test_every_kind_of_name_is_kept_and_reported(importer):
    def release(api, plain, tag, inline, common, inner, *added, versions):
        fields = field(plain), field('List', f'[]{inline}', fields=[field('Shared', common)]), tagged(tag, 0), *added
        structs = [{'name': common, 'versions': '0+', 'fields': [field(inner)]}]
        return request(*fields, name=api, versions=versions, commonStructs=structs)

    importer(release('Probe', 'Id', 'Hint', 'Item', 'Place', 'Port', versions='0'))
    added = field('Depth', versions='1+'), tagged('Note', 1)
    result = importer(release('Test', 'Key', 'Tip', 'Entry', 'Site', 'Door', *added, versions='0-1'))
    assert result.stdout.splitlines()[:-1] == [
        'ProbeRequest (key 47): versions 1',
        'ProbeRequest: keeps its name, although Kafka now calls it TestRequest',
        'ProbeRequest.Item: keeps its name, although Kafka now calls it Entry',
        'ProbeRequest.Place: keeps its name, although Kafka now calls it Site',
        'ProbeRequest.Id: keeps its name, although Kafka now calls it Key',
        'ProbeRequest.Hint: keeps its name, although Kafka now calls it Tip',
        'ProbeRequest.Depth: new field, int32, versions 1+',
        'ProbeRequest.Note: new field, int32, versions 0+, tag 1',
        'ProbeRequest.Place.Port: keeps its name, although Kafka now calls it Door',
    ]
    [kept] = importer.files().values()
    assert (kept['name'], kept['kafkaName']) == ('ProbeRequest', 'TestRequest')
    assert kept['fields'][:3] == [
        field('Id', kafkaName='Key'),
        field('List', '[]Item', kafkaType='Entry', fields=[field('Shared', 'Place', kafkaType='Site')]),
        {**tagged('Hint', 0), 'kafkaName': 'Tip'},
    ]
    assert kept['commonStructs'] == [{'name': 'Place', 'versions': '0+', 'fields': [field('Port', kafkaName='Door')]}]
    assert importer.again().stdout == '1 API keys with 2 versions; 0 of 1 files written\n'


def test_record_is_known_by_its_type(importer):
    for name in 'OldRecord', 'NewRecord':
        importer({**request(field('Id')), 'type': 'metadata', 'name': name})
    assert {name: schema['kafkaName'] for name, schema in importer.files().items()} == {'OldRecord': 'NewRecord'}


def struct(name, kind, versions='0+'):
    return field(name, f'[]{kind}', versions, fields=[field('Id')])


UNSTABLE = {'latestVersionUnstable': True}
# The releases before and after, the names that the error must have, and the fields or messages after its advice
DOUBTS = {
    'a new field takes an old name': (
        request(field('Lag')),
        [request(field('LegacyLag', versions='0'), field('Lag', 'int64', '1+'), versions='0-1')],
        ['Lag', 'LegacyLag'],
        ['Lag', 'Chosen'],
    ),
    'two fields swap their names': (
        request(field('Left'), field('Right')),
        [request(field('Right'), field('Left'))],
        ['Left', 'Right'],
        ['Left', 'Right'],
    ),
    'one field replaces two': (
        request(field('Early', versions='0'), field('Late', versions='1+'), versions='0-1'),
        [request(field('Both'), versions='0-1')],
        ['Early', 'Late', 'Both'],
        ['Early'],
    ),
    'an unstable field is renamed': (
        request(field('Draft'), **UNSTABLE),
        [request(field('Final'))],
        ['Draft', 'Final'],
        ['Draft'],
    ),
    'two unstable fields are renamed': (
        request(field('One'), field('Two'), **UNSTABLE),
        [request(field('First'), field('Second'))],
        ['One', 'Two', 'First', 'Second'],
        ['One', 'Two'],
    ),
    'an unstable field gives its name to another type': (
        request(field('Draft'), **UNSTABLE),
        [request(field('Final'), field('Draft', 'string'))],
        ['Draft', 'Final'],
        ['Draft', 'Chosen'],
    ),
    'a field gets another type in a new version': (
        request(field('Id')),
        [request(field('Id', 'int64', '1+'), versions='1')],
        ['Id'],
        ['Id', 'Chosen'],
    ),
    'a new field takes the name of a struct': (
        request(struct('Items', 'Item')),
        [request(struct('Items', 'Entry'), field('Item', versions='1+'), versions='0-1')],
        ['Item', 'Entry'],
        ['Items', 'Chosen'],
    ),
    'a new struct takes the name of a field': (
        request(field('Item')),
        [request(field('Thing'), struct('More', 'Item', '1+'), versions='0-1')],
        ['Item', 'Thing'],
        ['Item', 'More'],
    ),
    'an unstable field is removed': (request(field('Draft'), **UNSTABLE), [request()], ['Draft'], []),
    'a new struct takes an old name': (
        request(struct('Items', 'Item')),
        [request(struct('Items', 'OldItem'), struct('More', 'Item', '1+'), versions='0-1')],
        ['Item', 'OldItem'],
        ['Items', 'More'],
    ),
    'a new API takes an old name': (
        request(field('Id')),
        [request(field('Id'), name='Test'), request(key=48)],
        ['ProbeRequest'],
        ['Id'],
    ),
}


@pytest.mark.parametrize(('before', 'after', 'names', 'fields'), DOUBTS.values(), ids=DOUBTS)
def test_doubt_stops_the_import_until_its_line_is_added(importer, before, after, names, fields):
    importer(before)
    held = importer.files()
    result = importer(*after)
    assert (result.returncode, result.stdout, importer.files()) == (1, '', held)
    assert all(f'"{name}"' in result.stderr for name in names), result.stderr

    decisions = importer.schemas / 'renames.txt'
    lines = []
    for _ in range(2):  # One decision can raise another doubt.
        lines += re.findall(r'renames\.txt: (.*)', result.stderr)
        decisions.write_text('\n'.join(lines).replace('NEW_NAME', 'Chosen'))
        result = importer.again()
        if result.returncode == 0:
            break
    assert result.stderr == ''
    assert [one['name'] for one in importer.files()['ProbeRequest']['fields']] == fields
    assert not decisions.exists()
    assert ' 0 of ' in importer.again().stdout


@pytest.mark.parametrize(
    ('line', 'error'),
    [
        ('field ProbeRequest.Added', 'renames.txt:2: error: expected'),
        ('field ProbeRequest.Added NEW_NAME', 'renames.txt:2: error: expected'),
        ('field ProbeRequest.Id Other', 'renames.txt:2: error: there is nothing to decide'),
        ('field ProbeRequest.Added Id', '"Id" is already ours'),
        ('message NewRequest Scan', 'must end in "Request"'),
    ],
)
def test_bad_line_is_an_error(importer, line, error):
    importer(request(field('Id')))
    held = importer.files()
    (importer.schemas / 'renames.txt').write_text(f'# fine\n{line}\n')
    result = importer(request(field('Id'), field('Added', versions='1+'), versions='0-1'), request(name='New', key=48))
    assert error in result.stderr
    assert importer.files() == held
