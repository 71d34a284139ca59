"""Runs the recorded program as if nothing stood between it and the user.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import ctypes
import errno
import os
import re
import resource
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from kafkashark.base import program

CANNOT_EXECUTE, NOT_FOUND = 126, 127
GRACE_SECONDS = 2  # for processes that outlive the program
SET_PARENT_DEATH_SIGNAL, SET_CHILD_SUBREAPER = 1, 36  # of prctl()
ENDING = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP}
WATCHED = ENDING | {signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2, signal.SIGALRM, signal.SIGCHLD}


def start(command: list[str], environment: dict[str, str], prepare: Callable[[], None]) -> subprocess.Popen[bytes]:
    try:
        return subprocess.Popen(command, env=environment, close_fds=False, preexec_fn=prepare)
    except OSError as error:
        if error.errno == errno.ENOEXEC:  # a script without #!
            return start(['/bin/sh', '-c', 'exec "$@"', 'sh', *command], environment, prepare)
        status = NOT_FOUND if error.errno == errno.ENOENT else CANNOT_EXECUTE
        raise program.Failure(f'{command[0]}: {error.strerror}', status) from error


class Witness:
    """Tells a signal for the whole process group, such as Ctrl-C, from one for this process alone.

    It is an idle process in the group that has the signals blocked.
    """

    def __init__(self) -> None:
        self._process: subprocess.Popen[bytes] | None = None
        self._renew()

    def _renew(self) -> None:
        self.dismiss()
        with contextlib.suppress(OSError):
            self._process = subprocess.Popen(['cat'], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL)

    def has_received(self, info: signal.struct_siginfo) -> bool:
        with contextlib.suppress(OSError):
            status = Path(f'/proc/{self._process.pid}/status').read_text() if self._process else ''
            if any(int(mask, 16) & 1 << (info.si_signo - 1) for mask in re.findall(r'ShdPnd:\s*(\w+)', status)):
                self._renew()
                return True
        return info.si_signo == signal.SIGINT and info.si_code > 0  # from the terminal

    def dismiss(self) -> None:
        if self._process:
            self._process.kill()
            self._process.communicate()
            self._process = None


def reap(child: subprocess.Popen[bytes]) -> bool:
    """Return whether any descendant is still running."""
    with contextlib.suppress(ChildProcessError):
        while (ended := os.waitpid(-1, os.WNOHANG))[0]:
            if ended[0] == child.pid:
                child.returncode = os.waitstatus_to_exitcode(ended[1])
        return True
    return False


def pass_on_signals(child: subprocess.Popen[bytes], witness: Witness) -> None:
    while reap(child) and child.returncode is None:
        if (info := signal.sigwaitinfo(WATCHED)).si_signo == signal.SIGCHLD:
            continue
        has_it = witness.has_received(info) and os.getpgid(child.pid) == os.getpgrp()
        if not has_it and info.si_pid != child.pid:
            with contextlib.suppress(PermissionError):  # it has changed its user
                os.kill(child.pid, info.si_signo)


def run(command: list[str], environment: dict[str, str]) -> tuple[int, bool]:
    """Return the program's status as Popen has it, and whether it has left processes running. Signals stay blocked."""
    prctl = ctypes.CDLL(None).prctl
    prctl(SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, WATCHED)
    on_child = signal.signal(signal.SIGCHLD, signal.SIG_DFL)  # if it is ignored, there is no exit status

    def prepare() -> None:
        signal.signal(signal.SIGCHLD, on_child)
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        prctl(SET_PARENT_DEATH_SIGNAL, signal.SIGKILL, 0, 0, 0)  # the only way to pass that signal on

    witness = Witness()
    child = start(command, environment, prepare)
    pass_on_signals(child, witness)
    witness.dismiss()
    deadline = time.monotonic() + GRACE_SECONDS
    while (has_orphans := reap(child)) and (left := deadline - time.monotonic()) > 0:
        signal.sigtimedwait(WATCHED, left)
    return child.returncode, has_orphans


def postpone_one_signal() -> None:
    """A user who repeats Ctrl-C while the program ends should still get the capture."""

    def postpone(number: int, _frame: object) -> None:
        signal.signal(number, program.terminate)
        with contextlib.suppress(OSError):
            program.warn('the capture is being written. Repeat the signal to abort')

    while signal.sigtimedwait(WATCHED, 0):
        pass
    for number in ENDING:
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, postpone)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, ENDING)


def end_by_signal(number: int) -> None:
    """End as the program has, but without a core file. This returns in the first process of a container."""
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    with contextlib.suppress(OSError):  # SIGKILL has no handler
        signal.signal(number, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [number])
    os.kill(os.getpid(), number)
