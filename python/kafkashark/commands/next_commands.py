"""Completes the commands at the end of the diagnosis with the files and the decoding options that the user gave.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import os
import re

from kafkashark.base import system

COMMAND = b'  kafkashark story '
TEMPLATE = COMMAND + b'FILE'  # begins each command that diagnosis/output/stories.c prints
MAX_FILES = 20  # more would push the diagnosis off the screen
# These preferences hold a key, or the password of a key file. They are masked, because the page is often shared.
SECRET = re.compile(r'(\.psk|\.keys_list|uat:(?:rsa_keys|ssl_keys)):.*', re.DOTALL)


def typed(word: str, placeholder: str) -> str:
    """Return a word for the shell, or a placeholder if it has characters that a terminal would act on."""
    return system.quote(word) if word.isprintable() else placeholder


def decoding_words(arguments: argparse.Namespace) -> list[str]:
    """Return the options that say how to decode, as they were given."""
    words = []
    if arguments.port:
        words += ['--port', ','.join(map(str, arguments.port))]
    for name in 'keys', 'topic_names', 'message_schemas', 'request', 'response':
        if value := getattr(arguments, name):
            option = '--' + name.replace('_', '-')
            words += [option, typed(as_operand(value), placeholder=name.upper())]
    if arguments.passed:
        words.append('--')
        for word in arguments.passed:
            masked = SECRET.sub(r'\1:SECRET', word)
            words.append(typed(masked, placeholder='OPTION'))
    return words


def as_operand(path: str, is_first: bool = True) -> str:
    """Put ./ before a path that a command would otherwise misread.

    A leading hyphen makes it an option. After the first file, `story` may take a plain word for the name of a client.
    """
    is_plain_word = not os.path.dirname(path) and '.' not in path
    if path.startswith('-') or (is_plain_word and not is_first):
        return os.path.join('.', path)
    return path


def file_words(paths: list[str], has_pipe: bool) -> str:
    """Return what replaces FILE in a command. The placeholder stays for a pipe, which cannot be read again."""
    if has_pipe or '-' in paths or len(paths) > MAX_FILES:
        return 'FILE'
    words = []
    for index, path in enumerate(paths):
        operand = as_operand(path, is_first=index == 0)
        words.append(typed(operand, placeholder='FILE'))
    return ' '.join(words)


def name_words(subject: bytes) -> bytes:
    """Return the words after FILE, such as `"my app" --client 10.0.0.1`, so that `story` reads them as a name.

    If a file happens to have that name, `story` would read it as a capture, so the option --name is put before it.
    """
    quoted_name = subject.rsplit(b' --client ', 1)[0]
    if os.path.exists(quoted_name.strip(b'"')):
        return b'--name ' + subject
    return subject


def complete(page: list[bytes], arguments: argparse.Namespace, has_pipe: bool) -> list[bytes]:
    """Return the lines of the page, with the commands at its end ready to be pasted into a shell."""
    first_command = len(page)
    while first_command > 0 and page[first_command - 1].startswith(TEMPLATE):
        first_command -= 1

    files = file_words(arguments.files, has_pipe).encode()
    options = [word.encode() for word in decoding_words(arguments)]
    lines = page[:first_command]
    for line in page[first_command:]:
        words = [files]
        subject = line.removeprefix(TEMPLATE).strip()
        if subject:
            words.append(name_words(subject))
        lines.append(COMMAND + b' '.join(words + options) + b'\n')
    return lines
