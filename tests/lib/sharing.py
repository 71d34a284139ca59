"""Runs a command in which scripts/tshark shares one start of tshark: sharing.py COMMAND [ARGUMENT]...

tests/shared_start/server.c explains how.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import os
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

import kafkatest

SERVER = Path(kafkatest.BUILD, 'tests', 'shared_start', 'server.so')


@contextlib.contextmanager
def shared_start():
    """Start the server, and yield the variables with which scripts/tshark uses it."""
    # With -v, a tshark that cannot load the server ends at once, and each client starts its own.
    # The path of the server is relative, because LD_PRELOAD cannot hold spaces.
    command = kafkatest.TSHARK, f'LD_PRELOAD=./{SERVER.name}', 'tshark', '-v'
    environment = dict(kafkatest.ENVIRONMENT, KAFKASHARK_TSHARK='env')
    with tempfile.TemporaryDirectory(dir='/tmp') as folder:  # the path of a socket must be short
        with socket.create_server(path := f'{folder}/socket', family=socket.AF_UNIX) as listener:
            server = subprocess.Popen(
                command, cwd=SERVER.parent, env=environment, stdin=listener, stdout=subprocess.DEVNULL
            )
        try:
            yield {'KAFKASHARK_SHARED_START': path}
        finally:
            server.terminate()
            server.wait()


if __name__ == '__main__':
    for ending in signal.SIGINT, signal.SIGTERM:
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    with shared_start() as variables:
        sys.exit(subprocess.call(sys.argv[1:], env=os.environ | variables))
