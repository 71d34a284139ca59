"""-DKAFKASHARK_DIAGNOSIS=OFF builds a dissector that decodes as the whole plugin does, and has no findings.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import os
import re
import subprocess
from pathlib import Path

import pytest

import kafkatest
from variant_build import BUILD, GENERATED, SOURCE, compile_plugin
from variant_build import VARIABLES as ALONE

ROOT = Path(kafkatest.ROOT)
CAPTURES = 'demo.pcap', 'java44-txn.pcap', 'java44-trouble.pcap', 'java44-consume-classic.pcap'
INCIDENT = ROOT / 'pcaps' / 'incidents' / '01-advertised_unreachable.pcap.gz'


def run(*command, **environment):
    result = subprocess.run(command, capture_output=True, encoding='utf-8', env=kafkatest.ENVIRONMENT | environment)
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


@pytest.fixture(scope='module', autouse=True)
def built(build_dir):
    run(build_dir / 'generator/kafka-gen', 'generate', ROOT / 'schemas', GENERATED)
    compile_plugin(has_diagnosis=False)


def both(*options):
    """What tshark prints with the dissector alone, and with the whole plugin."""
    return kafkatest.tshark(*options, environment=ALONE), kafkatest.tshark(*options)


def test_nothing_of_the_diagnosis_is_compiled():
    assert f'{SOURCE}/plugin/packet-kafka.c' in (BUILD / 'compile_commands.json').read_text(encoding='utf-8')
    assert f'{SOURCE}/diagnosis/' not in (BUILD / 'compile_commands.json').read_text(encoding='utf-8')


def test_its_tree_lacks_only_the_findings():
    values = kafkatest.tshark('-r', ROOT / 'pcaps' / 'demo.pcap', '-Tfields', '-ekafka.topic_name', environment=ALONE)
    assert 'codecs' in re.split(r'[,\s]', values)
    alone, whole = both('-2Vr', ROOT / 'pcaps' / 'demo.pcap', '-okafka.judged_severities:FALSE')
    assert 'Record[0]' in alone
    assert alone == re.sub(r'^Kafka diagnosis.*\n( .*\n)*', '', whole, flags=re.MULTILINE)


@pytest.mark.parametrize(
    'options', [(), ('-2',), ('-okafka.headers_only:TRUE',)], ids=['1 pass', '2 passes', 'headers']
)
@pytest.mark.parametrize('capture', CAPTURES)
def test_info_and_statistics_are_those_of_the_whole_plugin(capture, options):
    statistics = [f'-zkafka,{name}' for name in ('exchanges', 'messages', 'records', 'srt', 'tree')]
    alone, whole = both('-r', ROOT / 'pcaps' / capture, '-PYkafka', *options, *statistics)
    assert '"api":"Metadata"' in alone
    assert alone == whole


def test_it_has_no_findings():
    alone, whole = both('-2Vr', INCIDENT)
    assert 'Kafka diagnosis' in whole
    assert 'Kafka diagnosis' not in alone
    assert 'MetadataResponse' in alone


def test_the_profile_is_not_installed_because_its_filters_would_be_invalid(tmp_path):
    run('cmake', '--install', BUILD, DESTDIR=str(tmp_path / 'system'))
    home = str(tmp_path / 'home')
    run(ROOT / 'scripts' / 'install-personal', HOME=home, XDG_CONFIG_HOME=home, WIRESHARK_CONFIG_DIR=home, **ALONE)
    assert [name for _, _, names in os.walk(tmp_path) for name in names] == ['kafkashark.so'] * 2


def test_the_path_of_a_produce_request_names_real_functions():
    comment = (ROOT / 'plugin' / 'packet-kafka.c').read_text(encoding='utf-8').partition('*/')[0]
    steps = re.findall(r'(\w+)\(\) +(\S+\.c)', comment)
    assert len(steps) == 10
    for function, file in steps:
        assert f'\n{function}(' in (ROOT / 'plugin' / file).read_text(encoding='utf-8')
