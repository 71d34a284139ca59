"""Opens a capture in sharkd, whose `load` does the same first pass as Wireshark's window.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

import kafkatest


class Cost(NamedTuple):
    seconds: float  # of CPU time
    peak_bytes: int


def load(capture: str | Path, preferences: Sequence[str] = (), *, is_builtin: bool, before: Sequence[str] = ()) -> Cost:
    """A preference has the form NAME:VALUE. `before` is a command such as taskset."""
    calls = [('setconf', dict(zip(('name', 'value'), setting.split(':'), strict=True))) for setting in preferences]
    calls.append(('load', {'file': os.path.abspath(capture)}))
    environment = {'KAFKASHARK_BUILTIN': '1' if is_builtin else ''}
    with kafkatest.Sharkd(before, environment, subprocess.DEVNULL) as sharkd:
        for method, values in calls:
            if sharkd.ask(method, **values) != {'status': 'OK'}:
                sys.exit(f'sharkd has refused {method} with {values}')
        # The peak that wait4() reports would include the memory of this process.
        peak_kib = int(Path(f'/proc/{sharkd.process.pid}/status').read_text().partition('VmHWM:')[2].split()[0])
    return Cost(sharkd.usage.ru_utime + sharkd.usage.ru_stime, peak_kib * 1024)
