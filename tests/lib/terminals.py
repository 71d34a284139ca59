"""Runs a command on a pseudo-terminal.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import os
import pty
import subprocess
import termios
import tty

import kafkatest
from waiting import running


def on_terminal(command: list, columns: int, **environment) -> str:
    """Returns standard output, whatever the exit status. `environment` is added to that of the tests.

    The terminal has colors unless NO_COLOR is given. Variables of the terminal that runs the tests are not passed on.
    """
    variables = kafkatest.ENVIRONMENT | environment
    for name in 'COLUMNS', 'LINES', 'TERM':
        if variables.get(name) == os.environ.get(name):
            variables.pop(name, None)
    variables = {'TERM': 'xterm'} | variables | {'NO_COLOR': environment.get('NO_COLOR', '')}
    screen, device = pty.openpty()
    tty.setraw(device)  # line feeds stay as they are
    termios.tcsetwinsize(device, (24, columns))
    output = bytearray()
    with running(list(map(str, command)), env=variables, stdin=subprocess.DEVNULL, stdout=device):
        os.close(device)
        with contextlib.suppress(OSError):  # Linux reports the end of a terminal as an error
            while data := os.read(screen, 1 << 16):
                output += data
    os.close(screen)
    return output.decode()
