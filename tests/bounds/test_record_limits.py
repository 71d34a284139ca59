"""Each limit of a packet's records is exceeded, under a cap on memory and CPU time.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import random
import subprocess

import pytest

import kafkarecords
import kafkatest

TENTH = '-ogui.max_tree_items:100000'  # of all these limits
JSON = '-okafka.json:TRUE'
COMPACT = '-okafka.compact_tree:TRUE'
SECONDS = 100
NOISE = random.Random(1).randbytes(200)  # keeps the data below the limit of the compression ratio
DENSE = b'[' + b'1,' * 1000 + b'1]'
HEADERS = [(b'k', b'v')] * 100
LOST = 'the remaining ones are not shown and filters miss them'

# A case has the value and the headers of each record, the number of records in a batch, the number of batches, the
# options, the cap in MB, and the expected sentence. Without its limit, each would need several times the cap.
CASES = {
    'visible items': (b'v' * 200, HEADERS[:10], 1000, 3000, ['-V'], 2000, 'the remaining records are not shown'),
    'visible headers': (b'', HEADERS, 100, 1000, ['-V', TENTH], 500, 'the remaining records are not shown'),
    'compact headers': (b'', HEADERS, 100, 1000, ['-V', TENTH, COMPACT], 500, 'the remaining records are not shown'),
    'headers of one record': (b'', HEADERS * 400, 1, 50, ['-V', TENTH], 500, 'the remaining records are not shown'),
    'referenced items': (b'', HEADERS, 100, 2000, ['-Ykafka.record.header.key', TENTH], 600, LOST),
    'referenced items of values': (DENSE, (), 100, 300, ['-Yjson.value.number', JSON, TENTH], 700, LOST),
    'long referenced items': (
        b'{"%1000d":%s}' % (1, DENSE),
        (),
        10,
        300,
        ['-Yjson.path_with_value', JSON, TENTH],
        1200,
        LOST,
    ),
    'bytes of values': (b'["%2000d"]' % 1, (), 100, 1000, ['-Yjson.key', JSON, TENTH], 700, 'first 6.4 MB'),
    'one value': (b'[' + b'1,' * 150000 + b'1]', (), 1, 50, ['-Yjson.key', JSON, TENTH], 400, 'is too large'),
    'records': (b'', (), 20000, 1000, ['-Ykafka.record.key'], 700, LOST),
}


@pytest.mark.parametrize('case', CASES)
def test_a_limit_bounds_the_cost_and_says_so(tmp_path, case):
    value, headers, count, batches, options, megabytes, sentence = CASES[case]
    records = [kafkarecords.record(0, key, value, headers) for key in (NOISE, None)]
    payload = kafkarecords.gzipped(records[0] + records[1] * (count - 1))
    batch = kafkarecords.batch([], kafkarecords.GZIP, count=count, last_offset_delta=count - 1, payload=payload)
    kafkarecords.send(capture := kafkatest.Capture(), [batch * batches])
    capture.write(path := tmp_path / 'large.pcap')
    kafkatest.require_plugin()
    capped = 'prlimit', f'--data={megabytes * 10**6}', f'--cpu={SECONDS}', kafkatest.TSHARK, '-r', path, '-zexpert'
    with subprocess.Popen(
        [*capped, *options], env=kafkatest.ENVIRONMENT | kafkatest.OWN_START, stdout=subprocess.PIPE
    ) as run:
        ending = subprocess.check_output(['tail', '-n', '40'], stdin=run.stdout, text=True, errors='replace')
    assert run.returncode == 0 and sentence in ending and 'Dissector bug' not in ending
