"""Opens a capture in sharkd, whose `load` does the same first pass as Wireshark's window.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

TSHARK = Path(__file__).resolve().parent.parent / 'scripts/tshark'


class Cost(NamedTuple):
    seconds: float  # of CPU time
    peak_bytes: int


def load(capture: str | Path, preferences: Sequence[str] = (), *, is_builtin: bool, before: Sequence[str] = ()) -> Cost:
    """A preference has the form NAME:VALUE. `before` is a command such as taskset."""
    calls = [('setconf', dict(zip(('name', 'value'), setting.split(':'), strict=True))) for setting in preferences]
    calls.append(('load', {'file': os.path.abspath(capture)}))
    requests = [{'jsonrpc': '2.0', 'id': 1, 'method': method, 'params': params} for method, params in calls]
    environment = os.environ | {'KAFKASHARK_TSHARK': 'sharkd', 'KAFKASHARK_BUILTIN': '1' if is_builtin else ''}
    pipe = subprocess.PIPE
    sharkd = subprocess.Popen(
        [*before, TSHARK, '-'], env=environment, text=True, stdin=pipe, stdout=pipe, stderr=subprocess.DEVNULL
    )
    assert sharkd.stdin and sharkd.stdout
    with sharkd.stdin, sharkd.stdout:
        sharkd.stdin.writelines(json.dumps(request) + '\n' for request in requests)
        sharkd.stdin.flush()
        answers = [json.loads(line) for line in itertools.islice(filter(str.strip, sharkd.stdout), len(requests))]
        if [answer.get('result') for answer in answers] != [{'status': 'OK'}] * len(requests):
            sys.exit(f'sharkd could not load {capture}: {answers}')
        # The peak that wait4() reports would include the memory of this process.
        peak_kib = int(Path(f'/proc/{sharkd.pid}/status').read_text().partition('VmHWM:')[2].split()[0])
    _, sharkd.returncode, usage = os.wait4(sharkd.pid, 0)
    return Cost(usage.ru_utime + usage.ru_stime, peak_kib * 1024)
