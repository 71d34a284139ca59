"""How a command reports failures and ends: its messages, its exit status, and the signals that end it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import errno
import os
import signal
import sys
import traceback
from collections.abc import Callable
from typing import NoReturn

from kafkashark.library import NO_MATCH

from . import system, terminal

FAILED, INVALID, INCOMPLETE = 1, 2, 3
BROKEN_PIPE = 141  # as a shell reports SIGPIPE

name = 'kafkashark'  # begins each message
until_end = contextlib.ExitStack()  # what is cleaned up when the command ends
is_subcommand = False  # the user has typed `kafkashark golden`, not `kafkashark-golden`
is_function = False  # a script has called one of the package's functions


class Failure(Exception):
    """The command ends without a result."""

    def __init__(self, message: str, status: int = FAILED) -> None:
        super().__init__(message)
        self.status = status


class NoMatch(Failure):
    """All inputs were read and have Kafka's traffic, but nothing that was asked for."""

    def __init__(self, message: str) -> None:
        super().__init__(message, NO_MATCH if is_function else FAILED)


class Terminated(BaseException):
    """A signal ends the command. Raising this first lets it stop tshark and delete its temporary files."""


def terminate(number: int, _frame: object) -> None:
    raise Terminated(number)


def as_called(program: str) -> str:
    """Return the name of a program, such as kafkashark-golden, as the user has typed it."""
    return program.replace('kafkashark-', 'kafkashark ') if is_subcommand else program


def warn(message: str) -> None:
    print(f'{name}: {message}', file=sys.stderr, flush=True)


def remark(message: str) -> None:
    """Tell a person something that is no reason to warn a script."""
    if not is_function:
        width = os.get_terminal_size(sys.stderr.fileno()).columns if terminal.is_terminal(sys.stderr) else None
        print(*terminal.wrapped(f'{name}: {message}', width, '  '), sep='\n', file=sys.stderr, flush=True)


def counted(count: int, noun: str) -> str:
    return f'{count:,} {noun}' + 's' * (count != 1)


def describe(error: OSError) -> str:
    if error.errno == errno.EBADF:
        return 'standard output is closed'
    return f'{error.filename}: {error.strerror}' if error.filename else error.strerror or str(error)


def open_closed_streams() -> None:
    """Python has None for a stream that the shell has closed. Writing to a closed standard output must still fail."""
    for stream, flags, mode in ('stdin', os.O_RDONLY, 'r'), ('stdout', os.O_RDONLY, 'w'), ('stderr', os.O_WRONLY, 'w'):
        if getattr(sys, stream) is None:
            setattr(sys, stream, os.fdopen(os.open(os.devnull, flags), mode))


def call(
    command: Callable[[], int], program: str = name, failed: int | None = None, interrupted: str | None = 'interrupted'
) -> int:
    """Call a command, report its failure, and return its exit status.

    `failed` replaces the status of any failure. `interrupted` is the message for Ctrl-C; with None, the signal ends
    the process.
    """
    global name
    name = as_called(program)
    open_closed_streams()
    system.prepare_streams()
    for number in *system.ENDING_SIGNALS, *([] if interrupted else [signal.SIGINT]):
        if signal.getsignal(number) != signal.SIG_IGN:  # nohup ignores SIGHUP
            signal.signal(number, terminate)
    try:
        with until_end:
            status = command()
        sys.stdout.flush()
        return status
    except Failure as error:
        warn(str(error))
        return failed or error.status
    except OSError as error:
        if system.is_broken_pipe(error) or error.errno == errno.EBADF:  # Python would fail again at its exit
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        if system.is_broken_pipe(error):  # as with `| head`
            return BROKEN_PIPE
        warn(describe(error))
    except KeyboardInterrupt:
        warn(interrupted or 'interrupted')
    except Terminated as ending:
        system.end_by_signal(ending.args[0])
    except Exception as error:
        if sys.flags.dev_mode:
            traceback.print_exc()
        if isinstance(error, MemoryError) or "can't start new thread" in str(error):
            warn('there is not enough memory')
        else:
            warn(f'internal error: {error!r:.300}. Please report it, with the output of a run with PYTHONDEVMODE=1')
    return failed or FAILED


def end(status: int) -> NoReturn:
    """Exit without waiting for threads, which may still read a pipe or run in Arrow."""
    with contextlib.suppress(OSError):
        sys.stdout.flush()
    os._exit(status)
