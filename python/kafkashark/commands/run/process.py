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
from typing import NamedTuple

from kafkashark.base import program

from .statuses import CANNOT_EXECUTE, NOT_FOUND

GRACE_SECONDS = 2  # for processes that outlive the program

# Operations of prctl()
SET_PARENT_DEATH_SIGNAL = 1
SET_CHILD_SUBREAPER = 36  # orphaned descendants become children of this process

ENDING = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP}
WATCHED = ENDING | {signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2, signal.SIGALRM, signal.SIGCHLD}


class Result(NamedTuple):
    returncode: int  # the exit status, or the negative number of a signal
    has_orphans: bool  # the program has left processes running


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

    The witness is an idle process in the same group, which inherits the mask of blocked signals. A signal for the
    group therefore stays pending in the witness, where /proc shows it.
    """

    def __init__(self) -> None:
        self._process: subprocess.Popen[bytes] | None = None
        self._renew()

    def _renew(self) -> None:
        self.dismiss()
        with contextlib.suppress(OSError):
            self._process = subprocess.Popen(['cat'], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL)

    def _is_pending(self, number: int) -> bool:
        if not self._process:
            return False
        status = Path(f'/proc/{self._process.pid}/status').read_text()
        mask = re.search(r'ShdPnd:\s*(\w+)', status)
        if not mask:
            return False
        bit = 1 << (number - 1)
        return bool(int(mask[1], 16) & bit)

    def has_received(self, info: signal.struct_siginfo) -> bool:
        """Return whether a signal that this process has got was sent to its whole group."""
        with contextlib.suppress(OSError):
            if self._is_pending(info.si_signo):
                # The signal stays pending in this witness, so only a new witness can show the next one.
                self._renew()
                return True
        # Even without a witness, a SIGINT from the kernel is known to be the terminal's, which goes to the group.
        is_from_kernel = info.si_code > 0
        return info.si_signo == signal.SIGINT and is_from_kernel

    def dismiss(self) -> None:
        if self._process:
            self._process.kill()
            self._process.communicate()
            self._process = None


def reap(child: subprocess.Popen[bytes]) -> bool:
    """Collect the children that have ended, and return whether any is still running. This sets `child.returncode`."""
    while True:
        try:
            pid, wait_status = os.waitpid(-1, os.WNOHANG)
        except ChildProcessError:
            return False
        if pid == 0:
            return True
        if pid == child.pid:
            child.returncode = os.waitstatus_to_exitcode(wait_status)


def pass_on_signals(child: subprocess.Popen[bytes], witness: Witness) -> None:
    """Wait for the program to end. Forward each signal to it, unless it has got or sent that signal itself."""
    while reap(child) and child.returncode is None:
        info = signal.sigwaitinfo(WATCHED)
        if info.si_signo == signal.SIGCHLD:
            continue
        has_reached_child = witness.has_received(info) and os.getpgid(child.pid) == os.getpgrp()
        if not has_reached_child and info.si_pid != child.pid:
            with contextlib.suppress(PermissionError):  # the program may have changed its user
                os.kill(child.pid, info.si_signo)


def wait_for_orphans(child: subprocess.Popen[bytes]) -> bool:
    """Give the processes that outlive the program some time to end. Return whether all of them have."""
    deadline = time.monotonic() + GRACE_SECONDS
    while reap(child):
        seconds_left = deadline - time.monotonic()
        if seconds_left <= 0:
            return False
        signal.sigtimedwait(WATCHED, seconds_left)
    return True


def run(command: list[str], environment: dict[str, str]) -> Result:
    """Run the program to its end. The signals in WATCHED stay blocked afterwards: see postpone_one_signal()."""
    prctl = ctypes.CDLL(None).prctl
    prctl(SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, WATCHED)
    # If our caller has set SIGCHLD to be ignored, the kernel would discard the program's exit status.
    on_child = signal.signal(signal.SIGCHLD, signal.SIG_DFL)

    def prepare() -> None:
        """Restore the original handling of signals in the child, before it executes the program."""
        signal.signal(signal.SIGCHLD, on_child)
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)
        # SIGKILL cannot be caught and forwarded, so the kernel must kill the program when this process dies.
        prctl(SET_PARENT_DEATH_SIGNAL, signal.SIGKILL, 0, 0, 0)

    witness = Witness()
    child = start(command, environment, prepare)
    pass_on_signals(child, witness)
    witness.dismiss()
    have_all_ended = wait_for_orphans(child)
    return Result(child.returncode, has_orphans=not have_all_ended)


def postpone_one_signal() -> None:
    """Discard the pending signals, and let each signal in ENDING only print a note the first time that it comes.

    A user who repeats Ctrl-C while the program ends should still get the capture.
    """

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
    """End this process by the signal that has ended the program, but without a core file.

    In the first process of a container, the kernel ignores the signal, and this function returns.
    """
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    with contextlib.suppress(OSError):  # SIGKILL has no handler
        signal.signal(number, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [number])
    os.kill(os.getpid(), number)
