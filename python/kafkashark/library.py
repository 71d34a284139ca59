"""The functions of the package: they yield the JSON lines of a command as dictionaries.

The command runs in a process of its own, so the caller's signals and standard streams stay as they are.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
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
Values = str | bytes | float | Iterable[str | bytes | float]  # of an option that may be repeated
Lines = Iterator[dict[str, Any]]

# Imports the package from where this copy is, and nothing from the current folder.
LAUNCH = 'import sys; sys.path.insert(0, sys.argv.pop(1)); from kafkashark.command import main; main()'
# The JSON in a record may have numbers that Python would round or refuse. They pass through as strings in these marks.
NUMBER_MARK = os.urandom(16).hex()
EMPTY_IS_NONE = 'keys', 'topic_names', 'message_schemas', 'request', 'response'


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


def marked(number: str) -> str:
    return NUMBER_MARK + number + NUMBER_MARK


def encode(value: object) -> str:
    """Return compact JSON, in which marked numbers are as they were."""
    text = json.dumps(value, ensure_ascii=False, separators=(',', ':'))
    return text.replace(f'"{NUMBER_MARK}', '').replace(f'{NUMBER_MARK}"', '')


def options_for(arguments: dict[str, Any]) -> Iterator[str]:
    """Yield the options of a command for the keyword arguments of its function."""
    for keyword, given in arguments.items():
        option = '--' + {'ports': 'port'}.get(keyword, keyword).replace('_', '-')
        if isinstance(given, bool):
            yield from [option] * given
        elif given is not None and (given != '' or keyword not in EMPTY_IS_NONE):
            for value in [given] if isinstance(given, str | bytes | int | float | os.PathLike) else given:
                if isinstance(value, bytes) and b'\0' in value:  # no argument can hold such a key
                    value = base64.b64encode(value)
                yield f'{option}={value if isinstance(value, int | float) else os.fsdecode(value)}'


def read(words: list[str], paths: Iterable[Path], **arguments: Any) -> Lines:
    words += options_for(arguments)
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


def common_arguments(
    *,
    keys: Path | None = None,
    ports: Values = (),
    topic_names: Path | None = None,
    message_schemas: Path | None = None,
    request: str | None = None,
    response: str | None = None,
    client: Values = (),
    topic: Values = (),
    group: Values = (),
    broker: Values = (),
) -> dict[str, Any]:
    """Return the keyword arguments that all functions take. Any other one raises TypeError."""
    return dict(locals())


def messages(
    *paths: Path,
    api: Values = (),
    filter: str | None = None,
    schemas: Path | None = None,
    secrets: bool = False,
    connections: bool = False,
    key_format: str | None = None,
    value_format: str | None = None,
    **common: Any,
) -> Lines:
    """Yield the lines of `kafkashark messages`. Raises Error if there is none, or after an incomplete result."""
    own = {'api': api, 'filter': filter, 'schemas': schemas, 'secrets': secrets, 'connections': connections}
    own |= {'key_format': key_format, 'value_format': value_format}
    return read(['messages'], paths, **own, **common_arguments(**common))


def records(
    *paths: Path,
    key: Values = (),
    schemas: Path | None = None,
    key_format: str | None = None,
    value_format: str | None = None,
    **common: Any,
) -> Lines:
    """Yield the lines of `kafkashark records`. Raises Error if there is none, or after an incomplete result."""
    own = {'key': key, 'schemas': schemas, 'key_format': key_format, 'value_format': value_format}
    return read(['records'], paths, **own, **common_arguments(**common))


def clients(*paths: Path, **common: Any) -> Lines:
    """Yield the lines of `kafkashark clients --json`. Raises Error if there is none, or after an incomplete result."""
    return read(['clients', '--json'], paths, **common_arguments(**common))


def story(*paths: Path, names: Values = (), **common: Any) -> Lines:
    """Yield the lines of `kafkashark story --json`. Raises Error if there is none, or after an incomplete result."""
    files = [os.path.join('.', path) for path in paths]  # so that none is taken for a name
    return read(['story', '--json'], files, name=names, **common_arguments(**common))


def findings(*paths: Path, cause: Values = (), ignore: Values = (), **common: Any) -> Lines:
    """Yield the lines of `kafkashark diagnose --json`. Raises Error without a result, or after an incomplete one."""
    return read(['diagnose', '--json'], paths, cause=cause, ignore=ignore, **common_arguments(**common))
