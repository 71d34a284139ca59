"""A summary has only the roles that somebody has listed, so a role that a list lacks would be absent in silence.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import re
from pathlib import Path

import pytest

import kafkatest
import replaying

ROOT = Path(kafkatest.ROOT)
CAPTURES = sorted(ROOT.glob('pcaps/**/*.pcap*'))
ALL_ROLES = {'KAFKASHARK_ALL_ROLES': '1'}
# The diagnosis runs alone, because the roles of the statistics would stand in for those that it lacks.
OUTPUTS = {
    'diagnosis': ['diagnosis', 'findings', 'outcomes', 'clients,json', 'follow,json'],
    'statistics': ['exchanges', 'records', 'outlines', 'transport'],
}
READS = re.compile(r'kafka_(?:number_in|string_in|find_field)\([^,;]+,\s+(KAFKA_\w+)')


def outputs(names):
    replaying.started.cache_clear()  # the program reads the environment when it starts
    options = ['--only-pass', '--no-close', *(f'-zkafka,{name}' for name in names)]
    texts = {path.name: replaying.run(*options, path) for path in CAPTURES}
    replaying.started(replaying.PROGRAM, False).communicate()
    replaying.started.cache_clear()
    return texts


@pytest.mark.parametrize('kind', OUTPUTS)
def test_every_role_changes_no_statistic(monkeypatch, kind):
    listed = outputs(OUTPUTS[kind])
    monkeypatch.setattr(kafkatest, 'ENVIRONMENT', kafkatest.ENVIRONMENT | ALL_ROLES)
    assert len(listed) > 150 and all(listed.values())
    for name, text in outputs(OUTPUTS[kind]).items():
        assert text.splitlines() == listed[name].splitlines(), name


@pytest.mark.parametrize(
    'options',
    [
        ['-2', '-P', '-Okafka', '-Y_ws.expert'],
        ['-zexpert'],
        ['-q', '-zkafka,tree', '-zkafka,srt', '-zkafka,messages'],
        ['-q', '-zkafka,list', '-zkafka,switch,facts'],
    ],
    ids=' '.join,
)
def test_every_role_changes_no_output_of_tshark(all_captures, options):
    listed, whole = (kafkatest.tshark('-r', all_captures, *options, environment=one) for one in ({}, ALL_ROLES))
    pairs = zip(listed.splitlines(), whole.splitlines(), strict=True)
    assert 'Produce' in listed and next((pair for pair in pairs if pair[0] != pair[1]), None) is None


def listed_in(text):
    return set(re.findall(r'KAFKA_\w+', ' '.join(re.findall(r'KAFKA_ROLES\([^)]*', text))))


def test_no_list_relies_on_that_of_another_analyzer():
    """The comparisons above cannot find a role that two read and only one lists."""
    table = (ROOT / 'plugin/message/demand_table.h').read_text()
    parties = re.search(r'X\(KAFKA_FOR_PARTIES[^)]*', table)[0]
    on_demand = {('refetching.c', re.search(r'X\(KAFKA_FOR_FETCH_SIZES.*, (\w+)\)', table)[1])}
    common = listed_in((ROOT / 'plugin/observer/observer.c').read_text()) | set(re.findall(r'KAFKA_\w+', parties))
    sources = {
        path: path.read_text('utf-8') for path in [*ROOT.glob('diagnosis/**/*.c'), *ROOT.glob('plugin/cluster/*.c')]
    }
    readers = {path: text for path, text in sources.items() if '_analyzer = {' in text or path.parent.name == 'cluster'}
    missing = {
        (path.name, role)
        for path, text in readers.items()
        for role in set(READS.findall(text)) - listed_in(text) - common
    }
    assert len(readers) > 50 and missing == on_demand
