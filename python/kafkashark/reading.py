"""Runs tshark on the inputs of a command, and turns its complaints into the command's.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import fcntl
import os
import re
import signal
import subprocess
import tempfile
from collections.abc import Callable, Iterator

from . import key_logs, wireshark
from .capture_file import TRUNCATED
from .inputs import Inputs
from .options import FAILED, INVALID, Failure, warn
from .terminal import Progress

MISSING_PLUGIN = re.compile(r'Invalid -z argument|kafka\.(headers_only|fast_path|topic_names).*unknown preference')
CUT_SHORT = 'cut short in the middle of a packet'
INPUT_FAULT = re.compile(r'^tshark: (The (standard input|file "-")|An error occurred while reading)', re.MULTILINE)
REFUSED_SELECTOR = re.compile(r'kafka,select: ((the capture has no)?.*)')
FRAME = re.compile(r'(?<=\b[Ff]rame )\d+\b')
MAX_ERROR_BYTES = 1 << 16
PIPE_SIZE = 1 << 20
TSHARK_INVALID_OPTION = 1


class Run:
    """One pass of tshark over the inputs."""

    def __init__(self, inputs: Inputs, options: list[str]) -> None:
        self.inputs = inputs
        self.options = options
        self.is_interrupted = False
        self.status = 0
        self.errors = ''

    @contextlib.contextmanager
    def _ending_on_signals(self) -> Iterator[None]:
        """The first Ctrl-C ends the input, as an interrupted tshark prints no statistics. The second one aborts."""

        def interrupt(*_: object) -> None:
            if self.is_interrupted:
                raise KeyboardInterrupt
            self.is_interrupted = True
            self.inputs.feed.stop()

        previous = {number: signal.signal(number, interrupt) for number in (signal.SIGINT, signal.SIGTERM)}
        try:
            yield
        finally:
            for number, handler in previous.items():
                signal.signal(number, handler)

    def read(self, on_line: Callable[[bytes], None], progress: Progress, verb: str = 'Reading') -> None:
        """Pass each line of tshark's output to `on_line`. Raises Failure or SetupError if tshark did not start."""
        feed = self.inputs.feed
        with (
            tempfile.TemporaryFile() as errors,
            key_logs.converted(self.options) as options,
            self._ending_on_signals(),
            progress.showing(verb, lambda: feed.bytes_read),
        ):
            process = subprocess.Popen(
                [wireshark.find_tshark(), '-q', '-n', '-r', '-', *options],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                env=dict(os.environ, LC_ALL='C.UTF-8', LANGUAGE=''),
                start_new_session=True,
            )
            assert process.stdin and process.stdout
            with contextlib.suppress(AttributeError, OSError):  # only Linux has this, and within a limit
                fcntl.fcntl(process.stdin, fcntl.F_SETPIPE_SZ, PIPE_SIZE)
            try:
                with feed.feeding(process.stdin):
                    for line in process.stdout:
                        on_line(line)
                    self.status = process.wait()
                    if self.inputs.has_pipe:  # it may be silent for long
                        feed.stop()
            finally:
                process.kill()
            errors.seek(0)
            self.errors = errors.read(MAX_ERROR_BYTES).decode(errors='replace')
        self._check()

    def _check(self) -> None:
        if MISSING_PLUGIN.search(self.errors):
            raise wireshark.SetupError(wireshark.missing_plugin_message())
        if self.status < 0 or self.status > 128:
            raise Failure('tshark has crashed, or was killed for lack of memory')
        if refusal := REFUSED_SELECTOR.search(self.errors):
            raise Failure(refusal[1], FAILED if refusal[2] else INVALID)
        if self.status == TSHARK_INVALID_OPTION:
            raise Failure(wireshark.error_message(self.errors), INVALID)

    def failure(self) -> Failure:
        """Return why tshark has printed no result."""
        prefix = f'{self.inputs.label}: ' if INPUT_FAULT.search(self.errors) else ''
        return Failure(prefix + wireshark.error_message(self.errors))

    def _cite(self, frame: re.Match[str]) -> str:
        merged = self.inputs.merged
        if not merged or not 1 <= int(frame[0]) <= merged.frames:
            return frame[0]
        path, number = merged.locate(int(frame[0]))
        return f'{number} of {path}'

    def report(self) -> None:
        """Print the warnings of a run that has a result, and note in the inputs whether all was read."""
        inputs = self.inputs
        fault = INPUT_FAULT.search(self.errors)
        for line in self.errors[: fault.start() if fault else None].splitlines():
            if not wireshark.NOISE.search(line):
                warn(FRAME.sub(self._cite, line.removeprefix('tshark: ').strip()))
        inputs.report_parts()
        if self.is_interrupted:
            if not inputs.has_pipe:
                inputs.report(inputs.label, 'interrupted; the rest was not read')
        elif self.status:
            message = wireshark.error_message(self.errors[fault.start() if fault else 0 :])
            inputs.report(inputs.label, TRUNCATED if CUT_SHORT in message else message)
