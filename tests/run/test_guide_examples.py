"""The examples of kafka_golden.record() in docs/regression-tests.md run as they are written.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
from pathlib import Path

import kafkatest

GUIDE = Path(kafkatest.ROOT, 'docs/regression-tests.md').read_text('utf-8')
EXAMPLES = re.findall(r'^```\w*\n(.*?)^```$', GUIDE, re.M | re.S)
EXISTING_SUITE = """
@pytest.fixture
def producer():
    return confluent_kafka.Producer({'bootstrap.servers': f'127.0.0.1:{PLAIN}'})
def test_traced(producer):
    producer.produce('orders', 'placed', 'a', headers={'traceparent': os.urandom(8).hex()})
    producer.flush()
def test_plain():
    write('b')
def test_without_kafka():
    pass
"""


def test_first_example_of_the_guide(suite, run):
    source, command, text, failure = EXAMPLES[:4]
    assert command == 'kafkashark run -- pytest test_orders.py --kafka-update\n'
    test = run.folder / 'test_orders.py'
    test.write_text(source)
    suite.start('test_orders.py', '--kafka-update')
    assert (run.folder / '__kafka_golden__/test_orders/test_place_order.txt').read_text() == text
    suite.start('-Werror')
    before, after = re.search(r'change `(.+?)` to `(.+?)`', GUIDE).groups()
    test.write_text(source.replace(before, after))
    suite.start(status=1)
    for part in failure.split('…\n'):
        assert part in suite.report
    assert 'If you have changed it, do not ignore it' in suite.report
    assert not list(run.temporary.glob('kafkashark*'))


def test_fixture_for_an_existing_suite(suite, run):
    [fixture] = [example for example in EXAMPLES if 'autouse' in example]
    (run.folder / 'conftest.py').write_text(fixture)
    suite.update(EXISTING_SUITE)
    assert suite.keys() == {'test_traced': ['a'], 'test_plain': ['b'], 'test_without_kafka': []}
    suite.save(EXISTING_SUITE.replace("write('b')", "write('c')"))
    suite.start(status=1)
    assert re.findall(r'^ERROR test_shop.py::(\w+)', suite.report, re.M) == ['test_plain']
