"""Remembers which files have passed clang-tidy, so that scripts/lint checks them again only after a change.

An entry lists the headers that clang-tidy has read, and has a digest of all that can change the result: the contents
of the file and of those headers, the command, the compiler's flags, the settings and the linter itself.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import functools
import hashlib
import json
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

import compilations
from tidy_header import INCLUDED, Header, Precompiler

PROGRAM = __file__, Path(__file__).with_name('tidy_header.py')
INCLUDE_VARIABLES = 'CPATH', 'C_INCLUDE_PATH'


@functools.cache
def file_digest(path: str | Path) -> str | None:
    """None if the file cannot be read."""
    try:
        return hashlib.sha256(Path(path).read_bytes()).hexdigest()
    except OSError:
        return None


@functools.cache
def linter_version(program: str | Path) -> str:
    """Includes the program's digest, because a distribution's patches leave the version unchanged."""
    version = subprocess.run([program, '--version'], capture_output=True, text=True).stdout
    return f'{version} {file_digest(shutil.which(program) or program)}'


class TidyCache:
    def __init__(self, build: Path, root: Path) -> None:
        self.started = time.time()
        self.folder = build / 'tidy-cache'
        self.precompiler = Precompiler()
        entries: list[compilations.Entry] = []
        with contextlib.suppress(OSError, ValueError):  # clang-tidy reports that
            entries = compilations.without_precompiled_header(build)
        self.compilations: dict[Path, list[compilations.Entry]] = {}
        for entry in entries:
            self.compilations.setdefault(Path(entry['directory'], entry['file']).resolve(), []).append(entry)
        # clang-tidy cannot read the compiler's precompiled header, so it gets its own copy of the commands.
        self.database = tempfile.TemporaryDirectory()
        if entries:
            Path(self.database.name, compilations.NAME).write_text(json.dumps(entries))
        self.project_headers = sorted(
            header
            for path in root.iterdir()
            if not path.name.startswith('.') and not (path / 'CMakeCache.txt').exists()
            for header in (path.rglob('*.h') if path.is_dir() else [path])
        )

    def digest(self, command: Sequence[str | Path], headers: list[str]) -> str:
        source = Path(command[-1]).resolve()
        names = {os.path.basename(header) for header in headers}
        inputs = [
            command,
            linter_version(command[0]),
            # For a file without an entry, such as a header, clang-tidy borrows the flags of a similar file.
            self.compilations.get(source) or file_digest(Path(self.database.name, compilations.NAME)),
            [os.environ.get(name) for name in INCLUDE_VARIABLES],
            [file_digest(folder / '.clang-tidy') for folder in source.parents],
            [(path, file_digest(path)) for path in (*PROGRAM, source, *headers)],
            [path for path in self.project_headers if path.name in names],  # a new one may hide an included one
        ]
        return hashlib.sha256(json.dumps(inputs, default=str).encode()).hexdigest()

    def run(self, command: Sequence[str | Path]) -> tuple[int, str]:
        """Returns the exit status and output of a clang-tidy command whose last word is the file."""
        entry = self.folder / f'{command[-1]}.json'
        with contextlib.suppress(OSError, ValueError):
            digest, headers = json.loads(entry.read_bytes())
            if digest == self.digest(command, headers):
                return 0, ''
        precompiled = self.precompiler.header_for(
            str(command[0]), self.compilations.get(Path(command[-1]).resolve(), [])
        )
        # A file may conflict with headers that it does not include, so only a run without them reports findings.
        for header in dict.fromkeys([precompiled, Header()]):
            words = [*command, '-p', self.database.name, *header.options, '--extra-arg=-H']
            result = subprocess.run(words, capture_output=True, text=True, errors='replace')
            if result.returncode == 0:
                with contextlib.suppress(OSError):  # the cache is optional
                    self.store(entry, command, sorted({*header.files, *INCLUDED.findall(result.stderr)}))
                break
        return result.returncode, result.stdout + INCLUDED.sub('', result.stderr)

    def store(self, entry: Path, command: Sequence[str | Path], headers: list[str]) -> None:
        if not all(map(os.path.isabs, headers)):
            return  # relative to the compiler's folder; CMake writes absolute paths
        digest = self.digest(command, headers)
        if any(os.path.getmtime(path) >= self.started for path in (command[-1], *headers)):
            return  # clang-tidy may have read other contents than those in the digest
        entry.parent.mkdir(parents=True, exist_ok=True)
        entry.write_text(json.dumps([digest, headers]))
