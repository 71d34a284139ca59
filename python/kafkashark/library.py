"""The functions of the package: most of them yield the JSON lines of a command as dictionaries.

The command runs in a process of its own, so the caller's signals and standard streams stay as they are.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import datetime
import decimal
import json
import os
import re
import subprocess
import sys
import tempfile
import warnings
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Literal, NamedTuple, TypedDict, Unpack, cast

from .results import Exchange

Path = str | os.PathLike[str]
Values = str | bytes | float | Iterable[str | bytes | float]  # of an option that may be repeated
Numbers = int | str | range | Iterable[int | str | range]  # a string may be a range that includes its end: '5-9'
Time = float | str | datetime.time | datetime.datetime  # seconds into the capture, or a time; without a zone, in UTC
Lines = Iterator[dict[str, Any]]

# Imports the package from where this copy is, and nothing from the current folder.
LAUNCH = (
    'import sys; sys.path.insert(0, sys.argv.pop(1)); from kafkashark.command import main, program; '
    'program.is_function = True; main()'
)
OPTIONS = {'ports': '--port', 'from_': '--from', 'filter': '-Y', 'preferences': '-o'}  # unlike their keywords
NO_MATCH = 10  # only such a process has this exit status in place of 1
# The JSON in a record may have numbers that Python would round or refuse. They pass through as strings in these marks.
NUMBER_MARK = os.urandom(16).hex()
PROGRAM_NAME = re.compile('^kafkashark([- ]golden)?: ')  # begins a line of standard error
EMPTY_IS_NONE = 'keys', 'topic_names', 'message_schemas', 'request', 'response'


class Error(Exception):
    """The captures could not be read, or not completely. `status` is the exit status of the command."""

    def __init__(self, message: str, status: int) -> None:
        super().__init__(message)
        self.status = status

    def __reduce__(self) -> tuple[object, ...]:
        """Tell pickle and copy how to rebuild the error. By default, they would call the class without `status`."""
        return type(self), (str(self), self.status), self.__dict__


class NoMatch(Error):
    """The captures were read completely and have Kafka's traffic, but nothing that was asked for."""


class Common(TypedDict, total=False):
    """The keyword arguments that all functions take."""

    keys: Path | None
    ports: Values
    topic_names: Path | None
    message_schemas: Path | None
    request: str | None
    response: str | None
    client: Values
    topic: Values
    group: Values
    broker: Values


class GoldenOptions(Common, total=False):
    """The keyword arguments of golden_text() and of the fixture kafka_golden."""

    stable: bool
    compacted: bool
    ignore: Values
    api: Values
    filter: str | None
    schemas: Path | None
    key_format: str | None
    value_format: str | None
    preferences: Values


class Result(NamedTuple):
    status: int
    output: str
    complaints: list[str]

    def warn(self) -> None:
        for complaint in self.complaints:
            warnings.warn(complaint.removeprefix('warning: '), stacklevel=3)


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


def as_text(value: Any) -> str:
    if isinstance(value, range):
        return f'{value[0]}-{value[-1]}' if value and value.step == 1 else ','.join(map(str, value))
    if isinstance(value, bytes) and b'\0' in value:  # no argument can hold such a key
        return base64.b64encode(value).decode()
    return str(value) if isinstance(value, int | float | datetime.time | datetime.datetime) else os.fsdecode(value)


def options_for(arguments: Mapping[str, Any]) -> Iterator[str]:
    """Yield the options of a command for the keyword arguments of its function."""
    for keyword, given in arguments.items():
        option = OPTIONS.get(keyword, '--' + keyword.replace('_', '-'))
        if isinstance(given, bool):
            yield from [option] * given
        elif isinstance(given, float) and keyword in ('from_', 'until'):
            yield f'{option}={given:.9f}'
        elif given is not None and (given != '' or keyword not in EMPTY_IS_NONE):
            is_span = isinstance(given, range) and keyword in ('partition', 'offset')
            is_single = is_span or isinstance(given, str | bytes | os.PathLike) or not isinstance(given, Iterable)
            words = [f'{option}={as_text(value)}' for value in ([given] if is_single else given)]
            yield from sorted(words) if isinstance(given, set | frozenset) else words


def launch(words: list[str]) -> list[str]:
    return [sys.executable, '-P', '-c', LAUNCH, os.path.dirname(os.path.dirname(__file__)), *words]


def as_files(paths: Iterable[Path]) -> list[str]:
    return [os.path.join('.', path) if path.startswith('-') else path for path in map(os.fsdecode, paths)]


def complaints_in(errors: bytes) -> list[str]:
    return [PROGRAM_NAME.sub('', line) for line in errors.decode(errors='replace').splitlines()]


def call(words: list[str]) -> Result:
    ended = subprocess.run(launch(words), stdin=subprocess.DEVNULL, capture_output=True)
    return Result(ended.returncode, ended.stdout.decode().replace('\r\n', '\n'), complaints_in(ended.stderr))


def read(words: list[str], paths: Iterable[Path], arguments: Mapping[str, Any], allow_empty: bool = False) -> Lines:
    command = launch([*words, *options_for(arguments), *as_files(paths)])
    with (
        tempfile.TemporaryFile() as errors,
        subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors) as process,
    ):
        assert process.stdout
        yield from map(decode, process.stdout)  # if the caller stops early, the closed pipe ends the command
        status = process.wait()
        errors.seek(0)
        complaints = complaints_in(errors.read())
    if status == NO_MATCH and allow_empty:
        del complaints[-1]  # it says that nothing matches
    elif status:
        raise NoMatch('\n'.join(complaints), 1) if status == NO_MATCH else Error('\n'.join(complaints), status)
    for complaint in complaints:
        warnings.warn(complaint, stacklevel=2)


def checked(function: str, common: Common, known: type = Common, /, **own: object) -> dict[str, object]:
    """Return all keyword arguments of a function, or raise TypeError as Python would."""
    for keyword in common:
        if keyword not in known.__annotations__:
            raise TypeError(f'{function}() got an unexpected keyword argument {keyword!r}')
    return {**own, **common}


def exchanges(
    *paths: Path,
    api: Values = (),
    errors: bool = False,
    slowest: int | None = None,
    from_: Time | None = None,
    until: Time | None = None,
    secrets: bool = False,
    **common: Unpack[Common],
) -> Iterator[Exchange]:
    """Yield the lines of `kafkashark list --json`, which may be none. Raises Error without Kafka's traffic."""
    own = {'api': api, 'errors': errors, 'slowest': slowest, 'from_': from_, 'until': until, 'secrets': secrets}
    return cast(Iterator[Exchange], read(['list', '--json'], paths, checked('exchanges', common, **own)))


def messages(
    *paths: Path,
    api: Values = (),
    filter: str | None = None,
    from_: Time | None = None,
    until: Time | None = None,
    schemas: Path | None = None,
    secrets: bool = False,
    connections: bool = False,
    key_format: str | None = None,
    value_format: str | None = None,
    allow_empty: bool = False,
    **common: Unpack[Common],
) -> Lines:
    """Yield the lines of `kafkashark messages`. Raises NoMatch if there is none, unless `allow_empty` is set."""
    given = checked('messages', common, api=api, filter=filter, secrets=secrets, connections=connections)
    given.update(from_=from_, until=until, schemas=schemas, key_format=key_format, value_format=value_format)
    return read(['messages'], paths, given, allow_empty)


def records(
    *paths: Path,
    key: Values = (),
    partition: Numbers = (),
    offset: Numbers = (),
    direction: Literal['produced', 'fetched', 'private', 'stored'] | None = None,
    from_: Time | None = None,
    until: Time | None = None,
    schemas: Path | None = None,
    key_format: str | None = None,
    value_format: str | None = None,
    allow_empty: bool = False,
    **common: Unpack[Common],
) -> Lines:
    """Yield the lines of `kafkashark records`. Raises NoMatch if there is none, unless `allow_empty` is set."""
    given = checked('records', common, key=key, partition=partition, offset=offset, direction=direction)
    given.update(from_=from_, until=until, schemas=schemas, key_format=key_format, value_format=value_format)
    return read(['records'], paths, given, allow_empty)


def clients(*paths: Path, versions: bool = False, allow_empty: bool = False, **common: Unpack[Common]) -> Lines:
    """Yield the lines of `kafkashark clients --json`. Raises NoMatch if there is none, unless `allow_empty` is set."""
    return read(['clients', '--json'], paths, checked('clients', common, versions=versions), allow_empty)


def story(*paths: Path, names: Values = (), allow_empty: bool = False, **common: Unpack[Common]) -> Lines:
    """Yield the lines of `kafkashark story --json`. Raises NoMatch if there is none, unless `allow_empty` is set."""
    files = [os.path.join('.', path) for path in paths]  # so that none is taken for a name
    return read(['story', '--json'], files, checked('story', common, name=names), allow_empty)


def findings(
    *paths: Path, cause: Values = (), ignore: Values = (), allow_empty: bool = False, **common: Unpack[Common]
) -> Lines:
    """Yield the lines of `kafkashark diagnose --json`, which may be none.

    Raises NoMatch if the capture lacks what a selector names, unless `allow_empty` is set.
    """
    return read(['diagnose', '--json'], paths, checked('findings', common, cause=cause, ignore=ignore), allow_empty)


def golden_words(function: str, paths: Iterable[Path], options: GoldenOptions) -> list[str]:
    given = checked(function, options, GoldenOptions, effects=not options.get('stable'), color='never')
    return ['golden', *options_for(given), *as_files(paths)]


def golden_text(*paths: Path, **options: Unpack[GoldenOptions]) -> str:
    """Return the text of `kafkashark golden --effects`, or with `stable` that of --stable. Raises Error without one."""
    result = call(golden_words('golden_text', paths, options))
    if result.status:
        raise Error('\n'.join(result.complaints), result.status)
    result.warn()
    return result.output
