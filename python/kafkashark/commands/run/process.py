"""Runs the recorded program as if nothing stood between it and the user.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import ctypes
import errno
import os
import resource
import signal
import subprocess
import time

from kafkashark.base import program

CANNOT_EXECUTE, NOT_FOUND = 126, 127
GRACE_SECONDS = 2  # for processes that outlive the program
SET_CHILD_SUBREAPER = 36  # of prctl()
ENDING = {signal.SIGINT, signal.SIGTERM, signal.SIGHUP}
WATCHED = ENDING | {signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2, signal.SIGALRM, signal.SIGCHLD}


def start(command: list[str], environment: dict[str, str]) -> subprocess.Popen[bytes]:
    """From here on, signals wait for wait()."""
    ctypes.CDLL(None).prctl(SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, WATCHED)
    on_child = signal.signal(signal.SIGCHLD, signal.SIG_DFL)  # if it is ignored, there is no exit status

    def restore() -> None:
        signal.signal(signal.SIGCHLD, on_child)
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)

    try:
        return subprocess.Popen(command, env=environment, close_fds=False, preexec_fn=restore)
    except OSError as error:
        restore()
        if error.errno == errno.ENOEXEC:  # a script without #!
            return start(['/bin/sh', '-c', 'exec "$@"', 'sh', *command], environment)
        status = NOT_FOUND if error.errno == errno.ENOENT else CANNOT_EXECUTE
        raise program.Failure(f'{command[0]}: {error.strerror}', status) from error


def is_for_program(info: signal.struct_siginfo, pid: int) -> bool:
    """The terminal sends its signals to the program too, except that a hangup goes to the session's leader alone."""
    if info.si_code > 0:
        return info.si_signo == signal.SIGHUP and os.getsid(0) == os.getpid()
    return info.si_signo != signal.SIGCHLD and info.si_pid != pid


def reap(child: subprocess.Popen[bytes]) -> bool:
    """Return whether any descendant is still running."""
    with contextlib.suppress(ChildProcessError):
        while (ended := os.waitpid(-1, os.WNOHANG))[0]:
            if ended[0] == child.pid:
                child.returncode = os.waitstatus_to_exitcode(ended[1])
        return True
    return False


def wait(child: subprocess.Popen[bytes]) -> bool:
    """Pass on signals until the program has ended. Return whether it has left processes running."""
    while reap(child) and child.returncode is None:
        if is_for_program(info := signal.sigwaitinfo(WATCHED), child.pid):
            with contextlib.suppress(PermissionError):  # it has changed its user
                os.kill(child.pid, info.si_signo)
    deadline = time.monotonic() + GRACE_SECONDS
    while (has_orphans := reap(child)) and (left := deadline - time.monotonic()) > 0:
        signal.sigtimedwait(WATCHED, left)
    return has_orphans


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
