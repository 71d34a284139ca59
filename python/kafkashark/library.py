"""The functions of the package: they yield the JSON lines of a command as dictionaries.

The command runs in a process of its own, so the caller's signals and standard streams stay as they are.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import decimal
import json
import os
import subprocess
import sys
import tempfile
import warnings
from collections.abc import Callable, Iterable, Iterator
from typing import Any

Path = str | os.PathLike[str]

# Imports the package from where this copy is, and nothing from the current folder.
LAUNCH = 'import sys; sys.path.insert(0, sys.argv.pop(1)); from kafkashark.command import main; main()'


class Error(Exception):
    """The captures could not be read, or not completely. `status` is the exit status of the command."""

    def __init__(self, message: str, status: int) -> None:
        super().__init__(message)
        self.status = status


def decode(line: bytes, parse_huge: Callable[[str], object] = decimal.Decimal, **options: Any) -> Any:
    try:
        return json.loads(line, **options)
    except ValueError:  # Python refuses an integer with thousands of digits, which a record may have
        return json.loads(line, parse_int=lambda n: parse_huge(n) if len(n) > 100 else int(n), **options)


def read(
    words: list[str], paths: Iterable[Path], keys: Path | None, ports: Iterable[int], topic_names: Path | None
) -> Iterator[dict[str, Any]]:
    words += [f'--port={port}' for port in ports]
    words += [f'--{name}={os.fspath(path)}' for name, path in (('keys', keys), ('topic-names', topic_names)) if path]
    files = [os.path.join('.', path) if os.fspath(path).startswith('-') else path for path in paths]
    command = [sys.executable, '-P', '-c', LAUNCH, os.path.dirname(os.path.dirname(__file__)), *words, *files]
    with (
        tempfile.TemporaryFile() as errors,
        subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors) as process,
    ):
        assert process.stdout
        yield from map(decode, process.stdout)  # if the caller stops early, the closed pipe ends the command
        status = process.wait()
        errors.seek(0)
        complaints = [line.removeprefix('kafkashark: ') for line in errors.read().decode(errors='replace').splitlines()]
    if status:
        raise Error('\n'.join(complaints), status)
    for complaint in complaints:
        warnings.warn(complaint, stacklevel=2)


def naming(request: str | None, response: str | None) -> list[str]:
    """Return the options that name a pasted message, as in 'Produce:7'."""
    return [f'--{name}={value}' for name, value in (('request', request), ('response', response)) if value]


def messages(
    *paths: Path,
    keys: Path | None = None,
    ports: Iterable[int] = (),
    topic_names: Path | None = None,
    secrets: bool = False,
    request: str | None = None,
    response: str | None = None,
) -> Iterator[dict[str, Any]]:
    """Yield the lines of `kafkashark messages`. Raises Error if there is none, or after an incomplete result."""
    return read(
        ['messages', *(['--secrets'] if secrets else []), *naming(request, response)], paths, keys, ports, topic_names
    )


def findings(
    *paths: Path,
    keys: Path | None = None,
    ports: Iterable[int] = (),
    topic_names: Path | None = None,
    request: str | None = None,
    response: str | None = None,
) -> Iterator[dict[str, Any]]:
    """Yield the lines of `kafkashark diagnose --json`. Raises Error without a result, or after an incomplete one."""
    return read(['diagnose', '--json', *naming(request, response)], paths, keys, ports, topic_names)
