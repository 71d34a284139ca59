"""A scan does not read the files of its dataset again and again, but still sees those that it has changed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import sys
from collections import Counter
from pathlib import Path

import commands
import kafkatest
import pcapfiles
from kafkashark_scan import findings
from kafkashark_scan.output import FINDINGS, Dataset
from kafkatraffic import Traffic, batch
from scanning import scan

MESSAGE_TOO_LARGE = 10
# Runs the command, and prints the path of each Parquet file that its process opens.
WATCHED = """
import os, runpy, sys

def print_path(event, arguments):
    if event == 'open' and str(arguments[0]).endswith('.parquet'):
        os.write(1, os.fsencode(arguments[0]) + b'\\n')

sys.addaudithook(print_path)
runpy.run_module('kafkashark', run_name='__main__')
"""


def test_a_scan_with_nothing_new_opens_each_file_at_most_twice(tmp_path: Path) -> None:
    net = Traffic()
    client = net.connect()
    for _ in range(9):
        client.produce(batch(), error=MESSAGE_TOO_LARGE)
    net.write(single := tmp_path / 'single.pcap')
    ring = [pcapfiles.later(part, 3600) for part in pcapfiles.split(single, 3)]
    pcapfiles.write(tmp_path / 'ring', ['b.pcap0', 'b.pcap1', 'b.pcap2'], ring)
    dataset = tmp_path / 'dataset'
    arguments = '-j1', single, tmp_path / 'ring', '-o', dataset
    scan(*arguments)
    assert len(list((dataset / FINDINGS).glob('*.parquet'))) == 2  # of the single capture, and of the ring buffer

    variables = {'PYTHONPATH': Path(kafkatest.ROOT, 'python'), 'KAFKASHARK_TSHARK': kafkatest.TSHARK}
    run = commands.run(sys.executable, '-B', '-c', WATCHED, 'scan', *arguments, variables=variables)
    assert '18 exchanges in 4 captures' in run.stderr
    opens = Counter(map(Path, run.stdout.splitlines()))
    assert opens.keys() == set(dataset.rglob('*.parquet'))
    assert {path: count for path, count in opens.items() if count > 2} == {}


def test_a_changed_file_is_read_again(tmp_path: Path) -> None:
    """With --watch, the same object serves all joins."""
    dataset = Dataset(str(tmp_path))
    name = f'{findings.RING}0123456789ab.parquet'
    for cause in 'slow', 'throttled':
        findings.store(dataset, name, [{'cause': cause}], origin={'path': cause})
        assert findings.read(dataset)['cause'].to_pylist() == [cause]
        assert findings.ring_origins(dataset) == {name: {'path': cause}}
    dataset.remove(f'{FINDINGS}/{name}')
    assert dataset.origin(f'{FINDINGS}/{name}') is None
