"""The protocol reference of kafkashark explain: schemas, changes, samples, and the site.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import html
import json
import re
import subprocess
from pathlib import Path

import pytest

import kafkatest
from kafkashark.commands.explain import changes, samples, site, subjects
from kafkashark.pasted.capture import Generated
from kafkashark.tshark.runner import Tshark

pytestmark = pytest.mark.usefixtures('tshark_with_plugin')


def cells(output, name):
    """Return the cells of the first row of a schema that begins with a name."""
    return re.split(' {2,}', re.search(rf'^ *{re.escape(name)}  .*kafka\..*', output, re.M)[0].strip())


def test_schema_has_type_versions_nullability_default_tag_and_filter(kafkashark):
    output = kafkashark('explain', 'FetchSnapshot', 'v0')[0]
    assert cells(output, 'ClusterId') == ['ClusterId', 'string', '0+', '0+', 'null', '0', 'kafka.cluster_id']
    assert cells(output, 'MaxBytes')[:4] == ['MaxBytes', 'int32', '0+', '0x7fffffff']
    assert cells(output, '(ReplicaDirectoryId)')[:4] == ['(ReplicaDirectoryId)', 'uuid', '1+', '0']
    assert cells(output, '(Host)')[1:3] == ['string', '1+']
    assert 'snapshot of the metadata log' in output.splitlines()[2]


def test_tagged_adds_every_tagged_field(kafkashark):
    assert re.findall(r'Tag \d+, (\w+)', kafkashark('explain', 'FetchSnapshot', 'v1', '--tagged')[0]) == [
        *['ReplicaDirectoryId', 'ClusterId'],
        *['CurrentLeader', 'NodeEndpoints'],
    ]
    assert 'defines no tagged fields' in ' '.join(kafkashark('explain', 'Produce:7', '--tagged')[0].split())


@pytest.mark.parametrize(
    ('name', 'version', 'expected'),
    [  # as the comments in Kafka's schemas and its protocol guide describe these versions
        ('Produce', 3, 'the request adds TransactionalId.'),
        ('Produce', 7, 'has the same fields as version 6'),
        ('Produce', 9, 'Version 9 is the first flexible one.'),
        ('Produce', 13, 'the request adds TopicData.TopicId; it removes TopicData.Name.'),
        ('Fetch', 15, 'the request adds ReplicaState (tag 1); it removes ReplicaId.'),
        ('Metadata', 1, 'the request makes Topics nullable.'),
        ('ControlledShutdown', 1, 'has the request header v1'),
        ('MessageSetEntry', 1, 'adds attributes.timestampType and timestamp.'),
        ('OffsetCommitValue', 2, 'removes expireTimestamp.'),
    ],
)
def test_changes(name, version, expected):
    assert expected in ' '.join(changes.sentences(subjects.find(name), version))


def test_every_schema_is_on_a_listed_page_with_a_purpose(kafkashark):
    listed = set(re.findall(r'^(?:\d+ +)?(\w+)  +\d', kafkashark('explain')[0], re.M))
    files = {path.stem for path in Path(kafkatest.ROOT, 'schemas').glob('*/*.json')}
    assert {re.sub('(Request|Response)$', '', name) for name in files} == listed
    assert [subject.name for subject in subjects.all_subjects() if not subject.purpose] == []


def test_batch_has_one_record_with_one_header(kafkashark):
    output = kafkashark('explain', 'recordbatch')[0]
    for text in 'recordsCount int32 = 1', 'Header[0]', '[correct]', 'Schema of BatchRecord':
        assert text in output


def test_kafka_07_has_the_fields_of_its_document(kafkashark):
    output = kafkashark('explain', 'LegacyFetch')[0]
    assert re.findall(r'\+-- ([A-Z_]+) \w+ = ', output) == [
        *['REQUEST_LENGTH', 'REQUEST_TYPE', 'TOPIC', 'PARTITION', 'OFFSET', 'MAX_SIZE'],
        *['RESPONSE_LENGTH', 'ERROR_CODE', 'MESSAGES', 'LENGTH', 'MAGIC', 'COMPRESSION', 'CHECKSUM', 'PAYLOAD'],
    ]


def test_every_sample_decodes_to_its_last_byte():
    choices = list(site.choices())
    packets = [packet for number, choice in enumerate(choices) for packet in choice.packets(number)]
    with Tshark(Generated(lambda: packets), ['-q', *samples.PREFERENCES, '-zkafka,wire']).output() as output:
        lines = list(map(json.loads, output))
    expected = [
        (part.name, sample.hex())
        for subject, version, has_tags in choices
        for part, sample in zip(subject.parts, subject.samples(version, has_tags), strict=True)
    ]
    assert [(line['title'], line['bytes'][0]['hex']) for line in lines] == expected
    for line in lines:
        rows = [row for row in line['rows'] if 'offset' in row and 'severity' not in row and 'decompressed' not in row]
        covered = {at for row in rows if 'type' in row for at in range(row['offset'], row['offset'] + row['size'])}
        assert covered == set(range(line['size'])), line['title']
        assert not line.keys() & {'malformed', 'undecoded', 'incomplete', 'data'}, line['title']
        assert not [row for row in line['rows'] if row['part'] == 'undecoded' or 'incorrect' in row['label']]


def test_every_filter_name_is_registered(kafkashark):
    fields = subprocess.run([kafkatest.TSHARK, '-G', 'fields'], capture_output=True, text=True, check=True).stdout
    known = {line.split('\t')[2] for line in fields.splitlines()}
    schemas = [part.first for subject in subjects.all_subjects() for part in subject.parts]
    assert {field.filter for schema in schemas for field, _ in schema.fields(0)} - known <= {''}


@pytest.fixture(scope='module')
def folder(kafkashark, tmp_path_factory):
    path = tmp_path_factory.mktemp('site') / 'new/reference'
    assert 'index.html' in kafkashark('explain', '--site', path)[1]
    return path


def test_every_link_leads_to_a_page_and_every_page_is_reached(folder):
    pages = {path.name: path.read_text('utf-8') for path in folder.iterdir()}
    reached, waiting = set(), ['index.html']
    while waiting:
        if (name := waiting.pop()) not in reached:
            reached.add(name)
            for target in re.findall(r'(?:href|src)="([^"]*)"', pages[name]):
                page, _, place = target.partition('#')
                assert (page or name) in pages and (not place or f'id="{place}"' in pages[page or name])
                waiting.append(page or name)
    assert reached == pages.keys()
    assert {'Fetch-v11.html', 'Fetch-v12-tagged.html', 'RecordBatch-v2.html'} <= set(
        re.findall('href="(.*?)"', pages['Fetch-v12.html'])
    )


def test_error_codes_have_a_page_that_their_fields_link_to(folder):
    page = (folder / 'errors.html').read_text('utf-8')
    assert re.search('<td>6<td><a id="NOT_LEADER_OR_FOLLOWER".*?<td>yes<td>[^<]*<td>This node does not lead', page)
    assert '<a href="errors.html">kafka.error</a>' in (folder / 'Produce-v9.html').read_text('utf-8')
    assert 'href="errors.html#' in (folder / 'LegacyFetch-v0.html').read_text('utf-8')
    assert 'href="errors.html"' in (folder / 'index.html').read_text('utf-8')


@pytest.mark.parametrize(
    ('name', 'words'),
    [('Fetch-v18-tagged', ['Fetch', '18', '--tagged']), ('SyncGroup-v3', ['SyncGroup:3']),
     ('LegacyOffsets-v0', ['LegacyOffsets']), ('TopicRecord-v0', ['TopicRecord'])],
)  # fmt: skip
def test_page_of_the_site_equals_the_single_one(kafkashark, folder, name, words):
    def text(page):
        return html.unescape(re.sub('<.*?>', '', re.split('</nav>|</h1>', page)[-1])).strip()

    assert text((folder / f'{name}.html').read_text('utf-8')) == text(kafkashark('explain', *words, '-o', '-')[0])


def test_site_replaces_only_its_own_pages(kafkashark, folder, tmp_path):
    kafkashark('explain', '--site', folder)
    (tmp_path / 'index.html').write_text('mine')
    assert 'not a page of Kafkashark' in kafkashark('explain', '--site', tmp_path, status=1)[1]
    assert [path.read_text() for path in tmp_path.iterdir()] == ['mine']


@pytest.mark.parametrize(
    ('words', 'message'),
    [
        (['RecordBach'], 'Did you mean RecordBatch'),
        (['OffsetCommitValue', '9'], 'knows versions 0-4'),
        (['--site', 'folder', 'Fetch'], 'takes no NAME'),
        (['--tagged'], 'needs the name of an API'),
        (['-', '--as', 'OffsetComitValue'], 'Did you mean OffsetCommitValue'),
        (['-', '--as', 'FetchRequest'], 'use --request Fetch:VERSION'),
        (['-', '--as', 'RecordBatch', '--request', 'Fetch:4'], 'cannot be combined'),
        ([Path(kafkatest.ROOT, 'pcaps/demo.pcap'), '--as', 'RecordBatch'], '--as names pasted bytes'),
    ],
)
def test_mistakes_get_advice(kafkashark, words, message):
    assert message in kafkashark('explain', *words, status=2)[1]
