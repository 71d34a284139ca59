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
from .packets import Capture
from .recording import Recording
from .selection import Selection
from .workspace import Workspace

NOT_STORED = 'the temporary folder (TMPDIR) was nearly full, or the program reached a limit on its files'


def check_output(path: str) -> None:
    if path == '-' or path.startswith(saving.DESCRIPTORS) or os.path.exists(path) and not os.path.isfile(path):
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
        status, self._workspace.is_used = process.run(command, self._environment)
        process.postpone_one_signal()
        self._obstacles = Obstacles(command[0], self._environment.get('PATH', ''), self._workspace.notes.read())
        return status

    def _key_logs(self) -> list[IO[bytes]]:
        """Some programs prefer the user's own SSLKEYLOGFILE to ours."""
        files: list[IO[bytes]] = [self._workspace.keys]
        path = Path(self._environment['SSLKEYLOGFILE'])
        with contextlib.suppress(OSError):
            if path.parent != self._workspace.folder and path.is_file():
                files.append(program.until_end.enter_context(path.open('rb')))
        return files

    def _write(self, key_logs: list[IO[bytes]], loss: str) -> list[str]:
        path, ports = self._arguments.output, self._arguments.port
        recording = Recording(EventFile(self._workspace.events.fileno()))
        selection = Selection(recording, Keys(recording, key_logs), ports)
        if recording.events.is_damaged and not loss:
            loss = 'a process was killed while its bytes were being stored'
        with saving.replacing(path) as file:
            os.fchmod(file.fileno(), 0o600)
            Capture(recording, selection.kept, selection.keys, loss and f'It is incomplete: {loss}.').write(file)
        notes = [f'the recording is incomplete: {loss}'] if loss else []
        notes += summary.omissions(recording, selection, self._obstacles, self._arguments)
        return [*notes, *summary.conclusion(path, selection)]

    def save(self) -> list[str]:
        """Write the capture, and return what the user must know. If there is no room, write less."""
        workspace, events, key_logs = self._workspace, self._workspace.events, self._key_logs()
        notes = ['the program has left processes running, which are no longer recorded'] * workspace.is_used
        loss = first_loss = '' if workspace.is_intact else NOT_STORED
        workspace.stop()
        with contextlib.suppress(OSError):  # a test must not check an old capture instead
            os.unlink(os.path.realpath(self._arguments.output))
        whole = size = events.seek(0, os.SEEK_END)
        while True:
            try:
                return notes + self._write(key_logs, loss)
            except OSError as error:
                if error.errno not in saving.NO_SPACE or not size:
                    raise
                size = events.truncate(size // 2)
                cut = (
                    f'the capture had room for only the first {size / whole:.0%} of what was stored ({error.strerror})'
                )
                loss = f'{first_loss}. Also, {cut}' if first_loss else cut
