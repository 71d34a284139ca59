"""The interpreter of loaded schemas gives the trees of the generated code, for every version of every API.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import re
from pathlib import Path

import pytest

import exchanges
import kafkatest
from forking import option

SCHEMAS = Path(kafkatest.ROOT, 'schemas')
INTERPRETED = {'KAFKASHARK_INTERPRET_ALL': '1'}
SCHEMA_FILE = re.compile(r' *<field name="kafka\.schema_file".*\n|"schema_file":"[^"]*",')
APIS = json.loads(Path(kafkatest.ROOT, 'generated/smallest_messages.json').read_bytes())['apis']


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    folder = tmp_path_factory.mktemp('oracle')
    traffic = kafkatest.Capture()
    found = exchanges.of_oracle(str(folder), ('smallest', 'random-2'))
    assert {(one.key, one.version) for one in found} == {
        (facts['key'], row[0]) for facts in APIS.values() for row in facts['smallest']
    }
    for exchange in found:
        connection = traffic.connection()
        connection.stream(True, kafkatest.framed(exchange.request))
        connection.stream(False, kafkatest.framed(exchange.response))
    traffic.write(str(folder / 'all.pcap'))
    return str(folder / 'all.pcap')


def both(capture, *arguments):
    generated = kafkatest.tshark('-r', capture, *arguments)
    return generated, kafkatest.tshark('-r', capture, *arguments, option(SCHEMAS), environment=INTERPRETED)


def without_files(text):
    return re.sub(r'">\n *</field>', '"/>', SCHEMA_FILE.sub('', text))


def assert_same(generated, interpreted):
    pairs = zip(generated.splitlines()[5:], without_files(interpreted).splitlines()[5:], strict=True)
    assert next(((left, right) for left, right in pairs if left != right), None) is None


def test_trees(capture):
    generated, interpreted = both(capture, '-Tpdml', '-J', 'kafka')
    files = set(re.findall(r'name="kafka\.schema_file".*? show="rpc/(\w+)\.json"', interpreted))
    assert files == {path.stem for path in (SCHEMAS / 'rpc').iterdir()}
    assert_same(generated, interpreted)


@pytest.mark.parametrize(
    'arguments', [(), ('-q', '-zkafka,messages'), ('-Y', 'kafka.topic_name', '-Tfields', '-ekafka.error')]
)
def test_info_column_json_and_filters(capture, arguments):
    assert_same(*both(capture, *arguments))


@pytest.mark.parametrize('name', ['java44-internal-topics', 'java44-quorum-form', 'java44-streams-classic'])
def test_records_of_internal_topics_and_members(name):
    assert_same(*both(kafkatest.captures()[name], '-Tpdml', '-J', 'kafka', *kafkatest.options(name)))


def test_our_own_schemas_change_nothing(capture):
    assert kafkatest.tshark('-r', capture, '-Y', 'kafka.schema_file', option(SCHEMAS), stderr=True)[0] == ''
