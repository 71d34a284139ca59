"""Real programs, which `kafkashark run` has recorded with Kafka 4.4. The expected values are from their own logs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from pathlib import Path

import pytest

RUNS = Path(__file__).with_name('runs')


def values(text, title):
    return re.findall(r': "(.*)"', re.search(rf'^{re.escape(title)}\n((?: .*\n)*)', text, re.M)[1])


@pytest.mark.parametrize(('name', 'change'), [('streams', 'duplicate'), ('keyless', 'nocommit')])
def test_a_rerun_with_other_offsets_passes_and_a_change_fails(golden, tmp_path, name, change):
    options = ['--compacted'] if name == 'streams' else []
    golden(RUNS / f'{name}.pcapng.gz', '--effects', *options, '--update', tmp_path / 'a')
    assert golden(RUNS / f'{name}-rerun.pcapng.gz', '--check', tmp_path / 'a').stderr == ''
    golden(RUNS / f'{name}-{change}.pcapng.gz', '--check', tmp_path / 'a', status=1)


def test_streams_with_exactly_once_has_its_final_sums(golden):
    text = golden(RUNS / 'streams.pcapng.gz', '--effects', '--compacted').stdout
    assert values(text, 'wrote to totals (in transactions)') == ['1000', '1050', '1100', '1150', '860']


def test_an_embedded_broker_adds_nothing(golden):
    lines = golden(RUNS / 'embedded.pcapng.gz', '--effects').stdout.splitlines()
    assert [line for line in lines[1:] if not line.startswith(' ')] == [
        'created topic orders (NumPartitions=3, ReplicationFactor=1)',
        'wrote to orders (in transactions)',
        'order-readers committed all records of orders',
    ]


@pytest.mark.parametrize('library', ['java', 'librdkafka'])
def test_transactions_that_commit_abort_time_out_are_fenced_or_stay_open(golden, library):
    result = golden(RUNS / f'transactions-{library}.pcapng.gz', '--effects')
    read = ['committed-1', 'committed-with-offsets', 'committed-by-successor', 'committed-2']
    assert values(result.stdout, 'wrote to ledger (in transactions)') == read
    assert 'copier committed input-0@2 (in transactions)\n' in result.stdout
    assert sorted(re.findall(r': "(.*)"', result.stdout.partition('failed to write')[2])) == ['fenced', 'timed-out']
    assert 'left out: 1 record of transactions' in result.stderr


def test_retries_during_a_pause_of_the_broker_count_once(golden):
    read = [f'{moment}-{key}' for key in range(3) for moment in ('before', 'paused', 'after')] + ['paused-3']
    assert values(golden(RUNS / 'retry.pcapng.gz', '--effects').stdout, 'wrote to orders') == read
