"""A program that starts again may overwrite its key log while a live capture is read.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import subprocess
from pathlib import Path

import pytest

import commands
from kafkatraffic import batch
from tlstraffic import TlsTraffic
from waiting import TIMEOUT

FILE_HEADER = 24  # bytes


def one_run(folder: Path, number: int, connections: int) -> tuple[bytes, str]:
    net = TlsTraffic(seed=number)
    net.next_client_port += 100 * number
    net.pause(10_000 * number)
    for _ in range(connections):
        net.connect_tls().produce(batch()).close()
    return net.save(folder)[0].read_bytes(), net.key_log()


@pytest.mark.parametrize('is_old', [False, True], ids=['just written', 'written long ago'])
@pytest.mark.parametrize(('mode', 'connections'), [('w', 1), ('w', 2), ('w', 3), ('a', 2)])
def test_the_second_run_is_read(tmp_path: Path, mode: str, connections: int, is_old: bool) -> None:
    first, first_keys = one_run(tmp_path, 1, 2)
    second, second_keys = one_run(tmp_path, 2, connections)
    keys = tmp_path / 'live.keys'
    keys.write_text(first_keys)
    if is_old:
        os.utime(keys, (0, 1_700_000_000))
    command = [commands.KAFKASHARK, 'records', '-', '--keys', keys]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as live:
        live.stdin.write(first)
        assert live.stdout.readline()
        assert live.stdout.readline()
        with keys.open(mode) as file:
            file.write(second_keys)
        assert len(live.communicate(second[FILE_HEADER:], TIMEOUT)[0].splitlines()) == connections
