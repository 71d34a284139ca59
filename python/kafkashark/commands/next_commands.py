"""Completes the commands at the end of the diagnosis with the files and the decoding options that the user gave.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import os
import re

from kafkashark.base import system

COMMAND = b'  kafkashark story '  # as diagnosis/output/stories.c prints it, followed by FILE
MAX_FILES = 20  # more would push the diagnosis off the screen
# These preferences hold a key, or the password of a key file. People paste the page into bug reports.
SECRET = re.compile(r'(\.psk|\.keys_list|uat:(?:rsa_keys|ssl_keys)):.*', re.DOTALL)


def typed(word: str, placeholder: str) -> str:
    """Return a word for the shell, or a placeholder if it has characters that a terminal would act on."""
    return system.quote(word) if word.isprintable() else placeholder


def decoding_words(arguments: argparse.Namespace) -> list[str]:
    """Return the options that say how to decode, as they were given."""
    words = ['--port', ','.join(map(str, arguments.port))] if arguments.port else []
    for name in 'keys', 'topic_names', 'message_schemas', 'request', 'response':
        if value := getattr(arguments, name):
            words += ['--' + name.replace('_', '-'), typed(as_operand(value), name.upper())]
    passed = [typed(SECRET.sub(r'\1:SECRET', word), 'OPTION') for word in arguments.passed]
    return words + ['--'] * bool(passed) + passed


def as_operand(path: str, is_first: bool = True) -> str:
    """Return a path that is not taken for an option, nor after the first file for a name."""
    is_ambiguous = path.startswith('-') or not (is_first or os.path.dirname(path) or '.' in path)
    return os.path.join('.', path) if is_ambiguous else path


def name_words(words: bytes) -> bytes:
    """Take what follows FILE. A name that is also a path needs an option, or the command would read that file."""
    name = words.rsplit(b' --client ', 1)[0].strip(b'"')
    return b'--name ' + words if os.path.exists(name) else words


def complete(page: list[bytes], arguments: argparse.Namespace, has_pipe: bool) -> list[bytes]:
    """Return the page with commands that can be pasted. A pipe cannot be read again, so it remains FILE."""
    paths = [typed(as_operand(path, index == 0), 'FILE') for index, path in enumerate(arguments.files)]
    files = 'FILE' if has_pipe or '-' in arguments.files or len(paths) > MAX_FILES else ' '.join(paths)
    options = ''.join(f' {word}' for word in decoding_words(arguments))
    start = len(page)
    while start and page[start - 1].startswith(COMMAND + b'FILE'):
        start -= 1
    names = [name_words(line.removeprefix(COMMAND + b'FILE').strip()) for line in page[start:]]
    commands = [b' '.join(filter(None, [files.encode(), name])) for name in names]
    return page[:start] + [b'%s%s%s\n' % (COMMAND, command, options.encode()) for command in commands]
