"""Every output has the values that the libraries protobuf and fastavro read, on random schemas.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import decimal
import json
import math
import random
import re

import pytest

import commands
import kafkarecords
import kafkashark
import kafkatest
import kafkatraffic
from traffic import http_body, with_id

pytest.importorskip('fastavro')
pytest.importorskip('google.protobuf')
import random_values
from random_values import assert_same, canonical

SEED, COUNT = 189, 60
# In packet details, and in `explain`, which appends the place of the bytes
LINE = re.compile(r'^[ |+-]*(.*?)(?: \[0x\w+, \d+B\].*)?$', re.M)
PROTOBUF_LINE = re.compile(r'Field\(\d+\): (?P<name>\w+) = (?P<text>[^\[].*) \((?P<kind>\w+)(?: (?P<symbol>\w+))?\)')
AVRO_LINE = re.compile(r'(?P<name>f\d+)(?:\[\S+\])?: ?(?P<text>(?![\[{ ]).*)')


def parsed(text):
    return json.loads(text, parse_float=decimal.Decimal)


class Sample:
    """A capture with one request for each case. `source` says what the schemas are, and where."""

    def __init__(self, directory, source):
        self.is_avro = source == 'avro'
        self.has_search_path = source == 'search-path'
        make = random_values.avro_case if self.is_avro else random_values.protobuf_case
        generator = random.Random(f'{SEED} {source}')
        self.cases = [make(generator, number) for number in range(COUNT)]
        self.path, self.folder = directory / 'values.pcap', directory / 'schemas'
        self.folder.mkdir()
        traffic = kafkatraffic.Traffic()
        for number, case in enumerate(self.cases, 1):
            if source == 'captured-descriptors':
                registry = traffic.connection(8081)
                registry.send(True, b'GET /schemas/ids/%d HTTP/1.1\r\nHost: registry.test\r\n\r\n' % number)
                entry = {'schemaType': 'PROTOBUF', 'schema': case.descriptor}
                registry.send(False, b'HTTP/1.1 200 OK\r\n' + http_body(entry, 'application/json'))
            else:
                (self.folder / f'{number}.{"avsc" if self.is_avro else "proto"}').write_text(case.text)
        client = traffic.connect()
        for number, case in enumerate(self.cases, 1):
            record = kafkarecords.record(0, b'%03d' % number, with_id(number, case.data))
            client.produce(kafkarecords.batch([record]))
        traffic.write(self.path)
        self.preferences = [f'-okafka.schema_folder:{self.folder}']
        if self.has_search_path:
            commands.run(commands.KAFKASHARK, 'fetch-schemas', '--offline', self.folder)
            self.preferences.append(f'-ouat:protobuf_search_paths:"{self.folder}/protobuf","TRUE"')

    def run(self, *words):
        return commands.run(commands.KAFKASHARK, *words, self.path, '--schemas', self.folder).stdout

    def tshark(self, *options):
        return kafkatest.tshark('-r', str(self.path), *self.preferences, *options)

    def assert_values(self, values):
        for case, value in zip(self.cases, values, strict=True):
            assert_same(case.value, value)

    def lines_in(self, text):
        """Yield each case, with the name, type and text of each of its lines that has a single value."""
        pattern = AVRO_LINE if self.is_avro else PROTOBUF_LINE
        for case, part in zip(self.cases, re.split(r'\bSchema: ', text)[1:], strict=True):
            kinds = {leaf.name: leaf.kind for leaf in case.lines if leaf.kind != 'null'}
            lines = []
            for line in filter(None, map(pattern.fullmatch, LINE.findall(part))):
                if not self.is_avro:
                    lines.append((line['name'], line['kind'], line['text']))
                    assert line['kind'] != 'enum' or random_values.SYMBOLS.get(line['symbol'], 77) == int(line['text'])
                elif line['text'] == 'null':
                    lines.append((line['name'], 'null', 'null'))
                else:
                    is_bare = kinds[line['name']] == 'bytes' or line['text'] in ('NaN', 'Infinity', '-Infinity')
                    lines.append((line['name'], kinds[line['name']], f'"{line["text"]}"' if is_bare else line['text']))
            yield case, lines

    def assert_lines(self, text):
        for case, lines in self.lines_in(text):
            found = [(name, kind, canonical(kind, parsed(shown))) for name, kind, shown in lines]
            expected = [(name, kind, canonical(kind, value)) for name, kind, value in case.lines]
            assert collections.Counter(found) == collections.Counter(expected), lines

    def assert_finds_all(self, conditions):
        """Each case has a list of conditions, all of which its record must meet."""
        terms = [' && '.join([f'kafka.record.key == "{n:03}"', *own]) for n, own in enumerate(conditions, 1)]
        assert sum(map(len, conditions)) > COUNT
        keys = self.tshark('-Y', ' || '.join(f'({term})' for term in terms), '-Tfields', '-ekafka.record.key.text')
        assert list(map(int, keys.split())) == list(range(1, COUNT + 1))


@pytest.fixture(scope='module', params=['avro', 'folder', 'search-path', 'captured-descriptors'])
def sample(request, tmp_path_factory):
    return Sample(tmp_path_factory.mktemp(request.param), request.param)


def values_in(messages):
    for message in messages:
        if message['direction'] == 'request' and message['api'] == 'Produce':
            yield message['body']['topicData'][0]['partitionData'][0]['records'][0]['records'][0]['value']


def members_named(name, tree):
    """Yield the values of a field from the pairs of -T json."""
    for key, value in tree:
        if key == name:
            yield value
        elif isinstance(value, tuple):
            yield from members_named(name, value)


def test_records(sample):
    sample.assert_values(parsed(line)['value'] for line in sample.run('records').splitlines())


def test_messages(sample):
    sample.assert_values(values_in(map(parsed, sample.run('messages').splitlines())))


def test_python(sample, monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    sample.assert_values(record['value'] for record in kafkashark.records(sample.path, schemas=sample.folder))
    sample.assert_values(values_in(kafkashark.messages(sample.path, schemas=sample.folder)))


def test_effects(sample):
    text = sample.run('golden', '--effects')
    sample.assert_values(map(parsed, re.findall(r'^ +\S*\d{3}\S* .*?(\{.*\}) \(\S+\)$', text, re.M)))


def test_the_field_with_the_whole_value(sample):
    lines = sample.tshark('-Ykafka.record', '-Tjson', '-ekafka.record.value.json')
    packets = [packet['_source']['layers'] for packet in json.loads(lines)]
    sample.assert_values(parsed(*packet['kafka.record.value.json']) for packet in packets)


def test_tree_as_json(sample):
    packets = json.loads(sample.tshark('-Ykafka.record', '-Tjson'), object_pairs_hook=tuple)
    sample.assert_values(parsed(*members_named('kafka.record.value.json', packet)) for packet in packets)


def test_details(sample):
    sample.assert_lines(sample.tshark('-Ykafka.record', '-V'))


def test_explain(sample):
    sample.assert_lines(sample.run('explain', '--all'))


def fields_for(sample, root, name, kind):
    """Return the filter names that a number has."""
    if not sample.is_avro:
        if kind in ('float', 'double'):
            return ['kafka.protobuf.double']
        return ['kafka.protobuf.unsigned' if kind.startswith(('uint', 'fixed')) else 'kafka.protobuf.long']
    is_in_root = any(field['name'] == name for field in root['fields'])
    return [f'kafka.avro.{kind}', *[f'kafka.avro.{root["name"].lower()}.{name}'] * is_in_root]


def equals(field, text):
    """Wireshark 4.0 can parse neither the lowest integer of a type, nor the plus sign of an exponent."""
    if text in (str(-(2**31)), str(-(2**63))):
        return f'{field} < {int(text) + 1}'
    return f'{field} == {text.replace("+", "")}'


def test_a_filter_finds_each_number_that_the_details_show(sample):
    conditions = []
    for case, lines in sample.lines_in(sample.tshark('-Ykafka.record', '-V')):
        root = json.loads(case.text) if sample.is_avro else None
        numbers = [line for line in lines if type(parsed(line[2])) in (int, decimal.Decimal)]
        conditions.append([equals(field, text) for *leaf, text in numbers for field in fields_for(sample, root, *leaf)])
    sample.assert_finds_all(conditions)


def test_fields_print_each_float(sample):
    field = 'kafka.avro.float' if sample.is_avro else 'kafka.protobuf.double'
    rows = sample.tshark('-Ykafka.record', '-Tfields', f'-e{field}').splitlines()
    for case, row in zip(sample.cases, rows, strict=True):
        printed = {canonical('float', text) for text in row.split(',') if text}
        floats = [leaf.value for leaf in case.lines if leaf.kind == 'float' and math.isfinite(leaf.value)]
        assert printed >= {canonical('float', value) for value in floats}


def test_filters_on_wiresharks_fields_have_the_types_of_its_search_path(tmp_path):
    sample = Sample(tmp_path, 'search-path')
    conditions = []
    for case in sample.cases:
        integers = [leaf for leaf in case.lines if leaf.kind in ('sint64', 'int64', 'sfixed64')]
        conditions.append([f'protobuf.field.name == "{name}"' for name in case.value])
        conditions[-1] += [equals('protobuf.field.value.int64', str(leaf.value)) for leaf in integers]
    sample.assert_finds_all(conditions)

    sample.preferences += ['-oprotobuf.preload_protos:TRUE', '-oprotobuf.pbf_as_hf:TRUE']
    sample.assert_lines(sample.tshark('-Ykafka.record', '-V'))
    sample.assert_finds_all(
        [[f'pbf.shop{number}.M0.{name}' for name in case.value] for number, case in enumerate(sample.cases)]
    )
