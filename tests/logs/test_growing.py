"""A batch that the broker is still writing is not reported as torn.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import signal
import subprocess

import kafkarecords
import kafkatest
from waiting import running

NOW = 1_000_000_000
CHUNK = 1000
# Gives the test control of the program's clock: time stands still, and a pause lasts until SIGCONT.
CLOCK = f"""
#include <signal.h>
#include <time.h>
time_t time(time_t *result) {{ return result ? *result = {NOW} : {NOW}; }}
void g_usleep(unsigned long microseconds) {{ raise(SIGSTOP); }}
"""


def pauses(process):
    """Waits until the process pauses or exits, and returns whether it has paused."""
    return os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT).si_code == os.CLD_STOPPED


def test_reader_waits_as_long_as_the_batch_grows(tmp_path, build_dir, require_tool):
    clock, segment, capture = tmp_path / 'clock.so', tmp_path / 'growing.log', tmp_path / 'growing.pcapng'
    subprocess.run([require_tool('cc'), '-shared', '-fPIC', '-xc', '-', '-o', clock], input=CLOCK.encode(), check=True)
    batch = kafkarecords.batch([kafkarecords.record(0, None, bytes(range(256)) * 100)])

    def append(start):
        with segment.open('ab') as file:
            file.write(batch[start : start + CHUNK])
        os.utime(segment, (NOW, NOW))

    append(0)
    command = [build_dir / 'log' / 'kafkashark-log', '-o', capture, segment]
    with running(command, env=dict(os.environ, LD_PRELOAD=str(clock)), stderr=subprocess.PIPE, text=True) as process:
        for start in range(CHUNK, len(batch), CHUNK):
            assert pauses(process), process.stderr.read()
            append(start)
            process.send_signal(signal.SIGCONT)
        assert not pauses(process)
        assert (process.stderr.read(), process.wait()) == ('', 0)
    assert kafkatest.fields(capture, ['kafka.log.size', 'kafka.log.findings']) == [[[str(len(batch))], ['0']]]
