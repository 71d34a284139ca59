"""The file of `golden --check` and `--update`: its options, its lines, and its comparison with a new text.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import itertools
import re
import shlex
import shutil
import tempfile
import weakref
from collections.abc import Iterable, Iterator
from typing import IO

from kafkashark.base.program import Failure, warn
from kafkashark.cli import options
from kafkashark.concealing import secret_apis

from . import formats

# A text stores the options that select its messages, and the preferences that decode them. Ports and files describe
# one capture. These are the names in the parsed arguments.
FLAG = 'compacted'  # the only one without a value
STORED_OPTIONS = FLAG, *options.SELECTORS, 'api', *options.FORMAT_OPTIONS, 'ignore', 'Y', 'o'
STORED_PREFERENCE = re.compile(
    r'(kafka\.(?!topic_names|schema_folder|message_schemas|[\w.]*ports?:)[\w.]+|gui\.max_tree_items):.*'
)
COMPARED_SECRET = re.compile(
    r'(password|token|hmac|proof|auth_bytes|config_value)\s*([!=~]|(eq|ne|in|contains|matches)\b)'
)
WITHHELD = '(not stored)'  # takes the place of a value with a secret or a control character
CHUNK_SIZE = 1 << 16
BLOCK_LINES = 50_000  # are compared at a time


def flag_of(name: str) -> str:
    return '-' * min(len(name), 2) + name.replace('_', '-')


def is_storable(name: str, value: str) -> bool:
    """In a filter, kafka.api_key==0 is no secret, but what a password is compared with is one."""
    has_secret = secret_apis.secrets_in(value.replace('==', ' ') if name == 'Y' else value)
    return value.isprintable() and not has_secret and not (name == 'Y' and COMPARED_SECRET.search(value))


def options_to_store(arguments: argparse.Namespace) -> list[tuple[str, str]]:
    values = vars(arguments) | {
        FLAG: [''] * getattr(arguments, FLAG, False),
        'Y': [re.sub(r'\s*\n\s*', ' ', arguments.Y).strip()] if arguments.Y else [],
        'o': [
            preference
            for preference in arguments.o
            if STORED_PREFERENCE.fullmatch(preference) and is_storable('o', preference)
        ],
    }
    return [
        (name, value if is_storable(name, value) else WITHHELD) for name in STORED_OPTIONS for value in values[name]
    ]


def described(stored: list[tuple[str, str]]) -> str:
    return shlex.join(word for name, value in stored for word in (flag_of(name), *[value] * (name != FLAG)))


def first_lines(kind: str, arguments: argparse.Namespace) -> list[str]:
    """Return the line that begins a text. Format 1 has none."""
    stored = options_to_store(arguments)
    for name in dict.fromkeys(name for name, value in stored if value == WITHHELD and not arguments.check):
        warn(f'warning: {flag_of(name)} has a secret or a control character and is not stored; always repeat it')
    if kind == 'format 1':
        return []
    start, _, end = formats.FIRST_LINES[kind].partition(', ')
    return [f'{start} {described(stored)}, {end}' if stored else f'{start}, {end}']


class Text:
    """Lines in a temporary file. They can be read any number of times, but by one reader at a time."""

    def __init__(self, file: IO[bytes], name: str = '') -> None:
        self.name = name
        self._file = formats.as_text(file)
        weakref.finalize(self, self._file.close)

    @classmethod
    def of_lines(cls, lines: Iterable[str]) -> 'Text':
        file = tempfile.TemporaryFile(buffering=CHUNK_SIZE)  # noqa: SIM115
        file.writelines(f'{line}\n'.encode() for line in lines)
        return cls(file)

    @classmethod
    def of_file(cls, path: str) -> 'Text':
        """Take a file or a pipe, as editors and PowerShell save it: with or without a BOM, with any line ending."""
        file = tempfile.TemporaryFile()  # noqa: SIM115
        with open(path, 'rb') as source:
            shutil.copyfileobj(source, file)
        return cls(file, path)

    def differs_from(self, other: Iterable[str]) -> bool:
        return any(own != line for own, line in itertools.zip_longest(self, other))

    def chunks(self) -> Iterator[str]:
        """Yield the text in pieces, with the ends of its lines."""
        self._file.seek(0)
        while chunk := self._file.read(CHUNK_SIZE):
            yield formats.without_controls(chunk)

    def __iter__(self) -> Iterator[str]:
        self._file.seek(0)
        try:
            for line in self._file:
                yield formats.without_controls(line.removesuffix('\n'))
        except UnicodeError as error:
            raise Failure(f'{self.name}: not a text in UTF-8 or UTF-16') from error


class Stored:
    def __init__(self, path: str) -> None:
        self.path = path
        self._text = Text.of_file(path)
        self.comments = list(itertools.takewhile(formats.COMMENT.match, self._text))
        self.first = next(formats.without_edits(self._text), '')
        match = formats.FIRST_LINE.fullmatch(self.first.strip())
        self.options = self._parse(match[2] or '') if match else None
        self.is_as_printed = bool(match and match[1] == '--exact' and match[0].endswith('3'))

    def _parse(self, text: str) -> list[tuple[str, str]]:
        names = {flag_of(name): name for name in STORED_OPTIONS}
        try:
            words = iter(shlex.split(text))
            found = [(names[flag], '' if names[flag] == FLAG else next(words)) for flag in words]
            if all(name != 'o' or STORED_PREFERENCE.fullmatch(value) for name, value in found):
                return found
        except (ValueError, KeyError, StopIteration):
            pass
        raise Failure(f'{self.path}: this release cannot use the options in the first line of the text')

    def apply_options(self, arguments: argparse.Namespace) -> None:
        """Add the stored options. Those of the command line replace the stored ones of the same name."""
        for name in STORED_OPTIONS:
            values = [value for stored, value in self.options or [] if stored == name]
            if name == FLAG:
                arguments.compacted |= bool(values) and not (arguments.stable or arguments.exact)
            elif name == 'o':
                given = {preference.partition(':')[0] for preference in arguments.o}
                values = [preference for preference in values if preference.partition(':')[0] not in given]
                arguments.o = values + arguments.o
                arguments.decoding = [word for value in values for word in ('-o', value)] + arguments.decoding
            elif WITHHELD in values and not getattr(arguments, name):
                raise Failure(
                    f'{self.path} was written with a {flag_of(name)} that it does not store; repeat that option'
                )
            elif values and not getattr(arguments, name):
                setattr(arguments, name, values[-1] if name == 'Y' else values)
            elif name == 'ignore' and (lost := [value for value in values if value not in arguments.ignore]):
                warn(f'warning: --ignore replaces the stored names; repeat it for {", ".join(lost)} to keep them')

    def lines(self, first: list[str]) -> Iterator[str]:
        """Yield the lines to compare. `first` begins the new text, and takes the place of the line with the options."""
        lines = formats.without_edits(self._text)
        if self.options is not None:
            next(lines)
        if formats.kind_of(self.first):
            yield from first
        yield from lines


def blocks(lines: Iterable[str]) -> Iterator[list[str]]:
    """Split a text into lists of whole messages."""
    block: list[str] = []
    for line in lines:
        if len(block) >= BLOCK_LINES and (not line.startswith(' ') or len(block) >= 2 * BLOCK_LINES):
            yield block
            block = []
        block.append(line)
    yield block
