"""Records one run of a program, and saves its capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import contextlib
import os
from pathlib import Path
from typing import IO

from kafkashark.base import program, saving

from . import environment, process, summary
from .events import EventFile
from .heads import check_plugin
from .keys import Keys
from .obstacles import Obstacles
from .recording import Recording
from .registry_packets import SelectedCapture
from .selection import Selection
from .workspace import Workspace

NOT_STORED = 'the temporary folder (TMPDIR) was nearly full, or the program reached a limit on its files'


def check_output(path: str) -> None:
    """Fail before the program runs if the capture cannot be written to this path."""
    is_stream = path == '-' or path.startswith(saving.DESCRIPTORS)
    if is_stream or (os.path.exists(path) and not os.path.isfile(path)):
        raise program.Failure(f'{path} is not a regular file. The standard streams belong to the program')
    with saving.beside(os.path.realpath(path), path) as trial:
        trial.touch()


class Session:
    def __init__(self, arguments: argparse.Namespace) -> None:
        self._arguments = arguments
        check_output(arguments.output)
        self._workspace = Workspace(program.until_end)
        agent = None if arguments.no_java_agent else environment.find_agent()
        self._environment = environment.recording_environment(self._workspace.folder, agent)
        check_plugin()

    def run(self, command: list[str]) -> int:
        """Return the program's exit status, or the negative number of the signal that has ended it."""
        result = process.run(command, self._environment)
        self._workspace.is_used = result.has_orphans
        process.postpone_one_signal()
        self._obstacles = Obstacles(command[0], self._environment.get('PATH', ''), self._workspace.notes.read())
        return result.returncode

    def _key_logs(self) -> list[IO[bytes]]:
        """Return our key log, and the user's own SSLKEYLOGFILE if there is one, since some programs write there."""
        files: list[IO[bytes]] = [self._workspace.keys]
        path = Path(self._environment['SSLKEYLOGFILE'])
        with contextlib.suppress(OSError):
            if path.parent != self._workspace.folder and path.is_file():
                files.append(program.until_end.enter_context(path.open('rb')))
        return files

    def _write(self, key_logs: list[IO[bytes]], loss: str) -> list[str]:
        """Write the capture, and return the notes for the user. `loss` says why events are missing, if any are."""
        path = self._arguments.output
        recording = Recording(EventFile(self._workspace.events.fileno()))
        selection = Selection(recording, Keys(recording, key_logs), self._arguments.port)
        if recording.events.is_damaged and not loss:
            loss = 'a process was killed while its bytes were being stored'
        comment = ''
        notes = []
        if loss:
            comment = f'It is incomplete: {loss}.'
            notes.append(f'the recording is incomplete: {loss}')
        with saving.replacing(path) as file:
            os.fchmod(file.fileno(), 0o600)
            SelectedCapture(recording, selection, comment).write(file)
        notes.extend(summary.omissions(recording, selection, self._obstacles, self._arguments))
        notes.extend(summary.conclusion(path, selection))
        return notes

    def _write_what_fits(self, key_logs: list[IO[bytes]], earlier_loss: str) -> list[str]:
        """Call _write(). Whenever the capture has no room, drop the later half of the events and try again."""
        events = self._workspace.events
        whole_size = events.seek(0, os.SEEK_END)
        size = whole_size
        loss = earlier_loss
        while True:
            try:
                return self._write(key_logs, loss)
            except OSError as error:
                if error.errno not in saving.NO_SPACE or size == 0:
                    raise
                size = events.truncate(size // 2)
                share = size / whole_size
                loss = f'the capture had room for only the first {share:.0%} of what was stored ({error.strerror})'
                if earlier_loss:
                    loss = f'{earlier_loss}. Also, {loss}'

    def save(self) -> list[str]:
        """End the recording, write the capture, and return what the user must know."""
        key_logs = self._key_logs()
        notes = []
        if self._workspace.is_used:
            notes.append('the program has left processes running, which are no longer recorded')
        loss = '' if self._workspace.is_intact else NOT_STORED
        self._workspace.stop()
        # Delete an earlier run's capture first. If writing the new one fails, a test must not check the old one.
        with contextlib.suppress(OSError):
            os.unlink(os.path.realpath(self._arguments.output))
        return notes + self._write_what_fits(key_logs, loss)
