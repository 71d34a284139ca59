"""confluent-kafka, whose wheel hides its OpenSSL, and the manual's recipe for pytest.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
import shutil
import sys
from pathlib import Path

import confluent_kafka
import pytest

import kafkatest

PYTEST = [sys.executable, '-m', 'pytest', '-p', 'kafkashark.pytest_plugin']
WITH_PACKAGE = {'PYTHONPATH': f'{kafkatest.ROOT}/python', 'KAFKASHARK_TSHARK': kafkatest.TSHARK}
PRODUCER = """import os, sys, confluent_kafka
producer = confluent_kafka.Producer({{'bootstrap.servers': '127.0.0.1:{port}', 'security.protocol': 'SASL_SSL',
    'ssl.ca.location': {pem!r}, 'sasl.mechanism': 'PLAIN', 'sasl.username': 'app', 'sasl.password': 'test-password'}})
for i in range(20): producer.produce('orders', os.environ.get('STATE', 'placed'), f'{{i:02}}')
sys.exit(producer.flush(300))"""


@pytest.mark.parametrize('listener', ['tls', 'tls12'])
def test_sasl_ssl(run, pem, request, listener):
    port = request.getfixturevalue(listener)
    done = run(PRODUCER.format(port=port, pem=pem))
    assert run.keys() == [f'{i:02}' for i in range(20)]
    assert 'holds a SASL login and TLS keys' in done.stderr and 'incomplete' not in done.stderr
    assert re.search(
        rf'run.pcapng has \d Kafka connections?.*\n +kafkashark diagnose run.pcapng --port {port}\n$', done.stderr
    )


def test_stripped_library_runs_and_the_missing_keys_are_reported(run, pem, tls, require_tool):
    package = Path(confluent_kafka.__file__).parent
    for folder in package, package.with_suffix('.libs'):
        shutil.copytree(folder, run.folder / folder.name)
    run.execute([require_tool('strip'), *run.folder.glob('*.libs/librdkafka*')])
    errors = run(PRODUCER.format(port=tls, pem=pem), '--port', tls).stderr
    assert re.search(f'logged no TLS keys.*\n +sudo tcpdump .* port {tls}\n', errors) and 'holds' not in errors
    assert 'TCP shows no lost segments' not in run.output('diagnose', '--port', tls)
    assert 'tls_not_decrypted' in run.findings('--port', tls)


def test_recipe_for_pytest(run, pem, tls):
    manual = Path(kafkatest.ROOT, 'docs/regression-tests.md').read_text('utf-8')
    (recipe,) = (code for code in re.findall(r'```python\n(.*?)```', manual, re.S) if 'kafka_golden.run(' in code)
    (run.folder / 'test_recipe.py').write_text(recipe)
    (run.folder / 'place_orders.py').write_text(PRODUCER.format(port=tls, pem=pem))
    (run.folder / 'pcaps').mkdir()
    shutil.copy(Path(kafkatest.ROOT, 'pcaps/java44-txn.pcap'), run.folder / 'pcaps')
    assert 'texts written: 2' in run.execute([*PYTEST, '--kafka-update'], variables=WITH_PACKAGE).stdout
    assert '2 passed' in run.execute(PYTEST, variables=WITH_PACKAGE).stdout
    assert 'cancelled' in run.execute(PYTEST, status=1, variables=WITH_PACKAGE | {'STATE': 'cancelled'}).stdout


def test_the_fixture_fails_with_its_program(run):
    """With -s, a child that outlived the timeout would keep the output open."""
    (run.folder / 'test_programs.py').write_text(
        'def test_status(kafka_golden): kafka_golden.run(["sh", "-c", "exit 3"])\n'
        'def test_timeout(kafka_golden): kafka_golden.run(["sh", "-c", "sleep 3000; :"], timeout=1)\n'
    )
    report = run.execute([*PYTEST, '-s', '--kafka-update'], status=1, variables=WITH_PACKAGE).stdout
    assert 'sh ended with status 3' in report and 'sh did not end within 1 s' in report and 'written: 0' in report
