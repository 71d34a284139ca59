"""The private temporary folder of a recording, which holds all traffic and keys of the program.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import fcntl
import os
import shutil
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path

PREFIX = 'kafkashark-run-'
NOT_STORED = 'the temporary folder (TMPDIR) was nearly full, or the program reached a limit on its files'


def is_intact(folder: Path) -> bool:
    """Return whether all events and keys were stored. The recorder reports a loss by deleting the file `intact`."""
    return (folder / 'intact').exists()


def named_ports(folder: Path) -> list[int]:
    """Return the values of `run --port`."""
    return [int(word) for word in (folder / 'ports').read_text().split()]


def users_key_log(folder: Path, environment: Mapping[str, str]) -> Path | None:
    """Return the user's own SSLKEYLOGFILE if it can be read. Some programs log their keys only there."""
    path = Path(environment.get('SSLKEYLOGFILE', ''))
    if path.parent != folder and os.path.isfile(path) and os.access(path, os.R_OK):
        return path
    return None


@contextlib.contextmanager
def locked(folder: Path, flags: int = 0) -> Iterator[None]:
    """Hold the lock of a folder. Each run locks its own folder, so that other runs do not remove it as stale."""
    descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | flags)
        yield
    finally:
        os.close(descriptor)


def is_in_use(folder: Path) -> bool:
    """Return whether the environment of any running process names the folder."""
    for environment in Path('/proc').glob('[0-9]*/environ'):
        with contextlib.suppress(OSError):
            if os.fsencode(folder) in environment.read_bytes():
                return True
    return False


def discard(folder: Path, is_used: bool) -> None:
    """Delete the folder, or only its traffic and keys if a process still uses it.

    Such a process may fail if it cannot open its key log, so that file becomes a link to /dev/null.
    """
    if not is_used:
        shutil.rmtree(folder, ignore_errors=True)
        return
    with contextlib.suppress(OSError):
        for name in 'events', 'notes', 'intact', 'ports':
            (folder / name).unlink(missing_ok=True)
        (folder / 'null').symlink_to(os.devnull)
        (folder / 'null').replace(folder / 'keys')


def remove_stale() -> None:
    """Remove what earlier runs of this user have left, for example after SIGKILL."""
    for folder in Path(tempfile.gettempdir()).glob(f'{PREFIX}*'):
        with contextlib.suppress(OSError), locked(folder, fcntl.LOCK_NB):
            # A folder without `keys` may belong to a run that has just begun, and has not locked it yet.
            if folder.stat().st_uid == os.geteuid() and os.path.lexists(folder / 'keys'):
                discard(folder, is_in_use(folder))


class Workspace:
    """The files that recorder/files.c names. They stay open, in case the program empties the temporary folder."""

    def __init__(self, until_end: contextlib.ExitStack, ports: list[int]) -> None:
        remove_stale()
        self.folder = Path(tempfile.mkdtemp(prefix=PREFIX)).absolute()
        self.is_used = False  # by a process that outlives the run
        until_end.enter_context(locked(self.folder))
        until_end.callback(lambda: discard(self.folder, self.is_used))
        for name in 'keys', 'events', 'notes', 'intact':
            (self.folder / name).touch(0o600)
        (self.folder / 'ports').write_text(' '.join(map(str, ports)))
        self.events = until_end.enter_context((self.folder / 'events').open('r+b'))
        # Empty the file at the end, because deleting it frees no space while another process has it open.
        until_end.callback(self.events.truncate, 0)
        self.keys = until_end.enter_context((self.folder / 'keys').open('rb'))
        self.notes = until_end.enter_context((self.folder / 'notes').open('rb'))

    def stop(self) -> None:
        """End the recording of processes that are still running."""
        (self.folder / 'events').unlink(missing_ok=True)
