"""What a command needs for a pipe that stays open: lines and warnings that do not wait for its end.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import contextlib
import io
import sys
import threading
import time
from collections.abc import Callable, Collection, Iterator
from typing import Any, NamedTuple

from kafkashark.base import periodic, program, terminal
from kafkashark.base.terminal import Progress
from kafkashark.tshark import channel, omissions, transport
from kafkashark.tshark.omissions import Kind, Omission
from kafkashark.tshark.tls_reasons import Reason

# A packet that was captured out of order can close a gap again, so these kinds are reported only if they last.
WITHDRAWABLE = Kind.PACKETS, Kind.DIRECTION, Kind.TLS
HOLD_SECONDS = 0.4
POLL_SECONDS = 0.1
READ_SIZE = 1 << 16


class Subject(NamedTuple):
    """What one warning is about."""

    kind: Kind
    reason: Reason | None  # only for TLS


class Warnings:
    """Warns of each kind of missed traffic when the plugin first reports it."""

    def __init__(self, progress: Progress, kinds: Collection[Kind], noun: str) -> None:
        """Only `kinds` concern the command, and `noun` is what it prints."""
        self._progress = progress
        self._kinds = kinds
        self._noun = noun
        self._lock = threading.Lock()  # guards the following members
        self._counts: collections.Counter[Subject] = collections.Counter()
        self._ports: dict[Subject, collections.Counter[int]] = collections.defaultdict(collections.Counter)
        self._since: dict[Subject, float] = {}  # the withdrawable ones that apply

    def add(self, line: channel.Missed) -> None:
        kind = Kind(line['kind'])
        if kind not in self._kinds:
            return
        reason = None
        if kind is Kind.TLS:
            if not transport.may_be_kafka(line):
                return
            reason = Reason(line['reason'])
        subject = Subject(kind, reason)
        if subject.reason in omissions.reported.get(kind, ()):
            return
        with self._lock:
            if 'port' in line:
                self._ports[subject][line['port']] += line['change']
            if kind not in WITHDRAWABLE:
                self._warn(subject)
                return
            self._counts[subject] += line['change']
            if self._counts[subject] > 0:
                self._since.setdefault(subject, time.monotonic())
            else:
                self._since.pop(subject, None)

    def _omission(self, subject: Subject) -> Omission:
        kind, reason = subject
        if reason:
            return omissions.unread_tls(reason, +self._ports[subject], is_total=False)
        if kind is Kind.PORT:
            return omissions.left_connections(self._ports[subject], is_total=False)
        if kind is Kind.RECORDING:
            return omissions.INCOMPLETE_RECORDING
        if kind is Kind.TOPICS:
            return omissions.unnamed_topics(self._noun)
        return omissions.of_kind(kind)

    def _warn(self, subject: Subject) -> None:
        with self._progress.erased():
            omissions.warn([self._omission(subject)])

    def _warn_of_lasting(self) -> None:
        with self._lock, contextlib.suppress(OSError):  # standard error may be a pipe whose reader has ended
            for subject, since in list(self._since.items()):
                if time.monotonic() >= since + HOLD_SECONDS:
                    del self._since[subject]
                    self._warn(subject)

    def watching(self) -> contextlib.AbstractContextManager[None]:
        """Keep the time during the block. What has not lasted long enough by its end is left to the final report."""
        return periodic.repeating(self._warn_of_lasting, POLL_SECONDS)


class Flushing(io.RawIOBase):
    """The output of tshark, with a call of `flush` before each read, which may block."""

    def __init__(self, output: io.BufferedReader, flush: Callable[[], None]) -> None:
        self._output = output
        self._flush = flush

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        self._flush()
        return self._output.readinto1(buffer)


def flushing_lines(output: io.BufferedReader, progress: Progress) -> Iterator[bytes]:
    """Yield tshark's lines. What the caller prints for them is flushed before it has to wait for more."""
    return io.BufferedReader(Flushing(output, progress.flush), READ_SIZE)


def announce_wait(is_quiet: bool, end: str = 'the input ends, or at Ctrl-C', alternative: str = '') -> None:
    """Tell a user at a terminal why a command that reads a pipe prints nothing yet."""
    if not is_quiet and terminal.is_terminal(sys.stderr):
        program.remark(f'the result is printed when {end}{alternative}')
