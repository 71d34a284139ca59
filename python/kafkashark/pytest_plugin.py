"""The pytest fixture `kafka_golden`: docs/regression-tests.md.

Every run of pytest loads this module, so it does nothing until a test asks for the fixture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from __future__ import annotations  # older releases of pytest do not export these types

import collections
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import zlib
from collections.abc import Mapping, Sequence
from typing import Any, Unpack

import pytest

from . import library
from .library import GoldenOptions, Path

FOLDER = '__kafka_golden__'
WRITTEN = 'kafka_golden_written'  # a property of a test's report, which xdist passes on from its workers
UPDATE = 'pytest --kafka-update'
DIFFERS = 1  # the exit status of golden --check
MAX_NAME = 120  # characters of a file name
MAX_DIFF_LINES = 200  # without -vv
GRACE_SECONDS = 10  # for a program to end after its timeout


def file_name(name: str) -> str:
    """Return a name that every file system accepts, and that differs for different tests."""
    safe = re.sub(r'[^\w.\[\]=,+-]', '_', name, flags=re.ASCII)[:MAX_NAME]
    return safe if safe == name else f'{safe}-{zlib.crc32(name.encode(errors="backslashreplace")):08x}'


class KafkaGolden:
    """Compares captures with the texts of one test. The keyword arguments are those of kafkashark.golden_text()."""

    def __init__(self, request: pytest.FixtureRequest) -> None:
        self._request = request
        self._calls: collections.Counter[str | None] = collections.Counter()  # by the name of the text

    def _next_text(self, name: str | None) -> pathlib.Path:
        self._calls[name] += 1
        test, path = self._request.node, self._request.path
        classes = [node.name for node in test.listchain() if isinstance(node, pytest.Class)]
        number = [str(self._calls[name])] * (self._calls[name] > 1)
        stem = '.'.join([*classes, test.name + (f'-{name}' if name else ''), *number])
        return path.parent / FOLDER / path.stem / f'{file_name(stem)}.txt'

    def _shown(self, path: pathlib.Path) -> str:
        start = self._request.config.invocation_params.dir
        return str(path.relative_to(start) if path.is_relative_to(start) else path)

    def _difference(self, text: pathlib.Path, captures: Sequence[Path], result: library.Result) -> str:
        diff = result.output.replace(str(text), self._shown(text), 1).splitlines()
        if len(diff) > MAX_DIFF_LINES and self._request.config.getoption('verbose') < 2:
            diff[MAX_DIFF_LINES:] = [f'... {len(diff) - MAX_DIFF_LINES} more lines; use -vv to show them']
        advice = f'The capture is {", ".join(map(str, captures))}. To accept the change, run: {UPDATE}'
        return '\n'.join([f'the Kafka traffic differs from {self._shown(text)}', *diff, '', *result.complaints, advice])

    def check(self, capture: Path, *more: Path, name: str | None = None, **options: Unpack[GoldenOptions]) -> None:
        """Check a capture, which may be in several files. A path is relative to the current folder or to the test's."""
        __tracebackhide__ = True
        text, folder = self._next_text(name), self._request.path.parent
        captures = [
            one if os.path.exists(one) or not (folder / one).exists() else folder / one for one in (capture, *more)
        ]
        words = library.golden_words('check', captures, options)
        result = library.call([*words, f'--check={text}']) if text.exists() else None
        if self._request.config.getoption('kafka_update') and (not result or result.status):
            text.parent.mkdir(parents=True, exist_ok=True)
            result = library.call([*words, f'--update={text}'])
            self._request.node.user_properties += [(WRITTEN, self._shown(text))] * (not result.status)
        if not result:
            raise AssertionError(f'{self._shown(text)} does not exist. To write it, run: {UPDATE}')
        if result.status == DIFFERS:
            raise AssertionError(self._difference(text, captures, result))
        if result.status:
            raise library.Error('\n'.join(result.complaints), result.status)
        result.warn()

    def run(
        self,
        command: Sequence[Path],
        *,
        cwd: Path | None = None,
        env: Mapping[str, str] | None = None,
        timeout: float | None = None,
        java_agent: bool = True,
        name: str | None = None,
        **options: Unpack[GoldenOptions],
    ) -> pathlib.Path:
        """Record a program that must succeed, check its capture, and return that. `env` adds variables."""
        __tracebackhide__ = True
        if isinstance(command, str | os.PathLike):
            raise TypeError('run() takes a list with the program and its arguments')
        library.checked('run', options, GoldenOptions)  # reports a mistyped keyword before the program runs
        capture: pathlib.Path = self._request.getfixturevalue('tmp_path_factory').mktemp('kafka') / 'run.pcapng'
        own = library.options_for({'output': capture, 'ports': options.get('ports'), 'no_java_agent': not java_agent})
        words = list(map(str, command))
        status = record(library.launch(['run', *own, '--', *words]), cwd, {**os.environ, **(env or {})}, timeout)
        if status != 0:
            ending = f'did not end within {timeout} s' if status is None else f'ended with status {status}'
            if status and not capture.exists():
                raise AssertionError(f'{words[0]} could not be recorded; the captured standard error says why')
            raise AssertionError(f'the recorded program {words[0]} {ending}. The capture is {capture}')
        self.check(capture, name=name, **options)
        return capture


def record(command: list[str], cwd: Path | None, env: Mapping[str, str], timeout: float | None) -> int | None:
    """Return the exit status, or None after the timeout, which also ends the program's children.

    Without a timeout, the program stays in pytest's process group, and gets the signals that are sent to that.
    """
    with subprocess.Popen(command, cwd=cwd, env=env, start_new_session=timeout is not None) as recorder:
        try:
            return recorder.wait(timeout)
        except subprocess.TimeoutExpired:
            return None
        finally:
            if sys.platform != 'win32' and recorder.poll() is None:
                for number in signal.SIGTERM, signal.SIGKILL:
                    with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                        recorder.send_signal(number) if timeout is None else os.killpg(recorder.pid, number)
                        recorder.wait(GRACE_SECONDS)


@pytest.fixture
def kafka_golden(request: pytest.FixtureRequest) -> KafkaGolden:
    """Compare the effects of a capture (check) or of a program (run) on Kafka with the text beside the test."""
    return KafkaGolden(request)


def pytest_addoption(parser: pytest.Parser) -> None:
    text = 'write the texts of the fixture kafka_golden that are missing or differ'
    parser.getgroup('kafkashark').addoption('--kafka-update', action='store_true', help=text)


def pytest_terminal_summary(terminalreporter: Any, config: pytest.Config) -> None:
    if config.getoption('kafka_update'):
        reports = (report for some in terminalreporter.stats.values() for report in some)
        properties = (pair for report in reports for pair in getattr(report, 'user_properties', ()))
        paths = sorted({path for key, path in properties if key == WRITTEN})
        terminalreporter.write_sep('-', f'Kafka golden texts written: {len(paths)}')
        for path in paths:
            terminalreporter.write_line(path)
