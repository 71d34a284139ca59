"""kafkashark explain with messages whose rows arrive in several lines.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from kafkashark.commands.explain.rows import CHUNK
from kafkatraffic import Traffic, batch

# This runs the command, and then prints the peak memory of its Python process. ru_maxrss would include that of pytest.
MEASURED = """
import sys
from kafkashark.commands.explain import command
command.explain()
print(open('/proc/self/status').read(), file=sys.stderr)
"""
MAX_BYTES_PER_ROW = 300  # A row takes more than 1,000 bytes if all are kept as objects.


@pytest.mark.skipif(sys.platform != 'linux', reason='needs /proc')
@pytest.mark.parametrize('options', [[], ['-o', '-']], ids=['text', 'page'])
def test_rows_take_little_memory(kafkashark: Any, tmp_path: Path, options: list[str]) -> None:
    rows, peaks = [], []
    for count in 300, 3000:
        net = Traffic()
        net.connect().metadata(leaders=[1] * count, in_sync=range(5))
        net.write(tmp_path / 'a.pcap')
        words = [sys.executable, '-c', MEASURED, tmp_path / 'a.pcap', '--all', *options]
        run = subprocess.run(words, env=kafkashark.environment, capture_output=True, text=True, check=True)
        assert re.findall(r'PartitionIndex\S* int32 = (\d+)', run.stdout) == list(map(str, range(count)))
        rows.append(run.stdout.count('+-- '))
        peaks.append(1024 * int(re.findall(r'VmHWM:\s*(\d+)', run.stderr)[0]))
    assert peaks[1] - peaks[0] < MAX_BYTES_PER_ROW * (rows[1] - rows[0])


def test_frame_has_all_its_records_and_no_others(kafkashark: Any, tmp_path: Path) -> None:
    net = Traffic()
    client = net.connect()
    client.fetch(0, Records=batch(CHUNK))
    client.fetch(CHUNK, Records=batch(CHUNK // 2, CHUNK))
    net.write(tmp_path / 'a.pcap')
    output = kafkashark('explain', tmp_path / 'a.pcap', '--frame', len(net.frames))[0]
    assert re.findall(r'\+-- Record\[(\d+)\]', output) == list(map(str, range(CHUNK // 2)))


def test_late_rows_decide_branches_and_concealed_bytes(kafkashark: Any, tmp_path: Path) -> None:
    settings = [{'Name': 'retention.ms', 'Value': '1'}] * CHUNK + [{'Name': 'ssl.key.password', 'Value': '~~'}]
    net = Traffic()
    net.connect().ask('AlterConfigs', 1, Resources=[{'Configs': settings}])
    net.write(tmp_path / 'a.pcap')
    output = kafkashark('explain', tmp_path / 'a.pcap', '--all')[0]
    assert '~~' not in output
    assert len(re.findall(r' \*\*(?! and)', output)) == 2
    assert re.findall(r'^(.*)\+-- Name ', output, re.M) == ['    |           |   '] * CHUNK + ['    |               ']
