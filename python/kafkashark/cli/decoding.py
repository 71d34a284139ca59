"""Checks the options that tell tshark how to decode, and the files that they name.

The commands call a list of such options `decoding`. In `arguments.decoding`, which decoding_options() makes, an option
and its value are separate words: ['-o', 'kafka.slow_ms:200']. Other lists may join them: ['-okafka.slow_ms:200'].

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import os
import re
import stat
from collections.abc import Iterable

from kafkashark.base.program import Failure, warn
from kafkashark.tshark import key_logs, message_schemas

# These options of tshark change how it decodes, but not the form of its output.
DECODING = [
    '-d',
    '-o',
    '-C',
    '-K',
    '-X',
    '--enable-protocol',
    '--disable-protocol',
    '--enable-heuristic',
    '--disable-heuristic',
]
# These preferences name a file. tshark prints no warning if it is missing.
FILE_PREFERENCE = re.compile(r'(?P<name>(?:tls|ssl)\.keylog_file|kafka\.topic_names): *(?P<path>.+)')
KEY_OPTION = re.compile(r'keylog_file|rsa_keys|ssl_keys|keys_list|\.psk')


def decoding_options(program: str, words: list[str]) -> list[str]:
    """Return options and values as separate words, with absolute paths. An option outside DECODING is a usage error."""
    allowed = ', '.join(DECODING)
    usage = f'%(prog)s ... -- [options of tshark: {allowed}]'
    parser = argparse.ArgumentParser(program, usage=usage, add_help=False, allow_abbrev=False, color=False)
    for option in DECODING:
        parser.add_argument(option, dest=option, action='append', default=[])
    parsed = parser.parse_args(words)
    decoding = []
    for option, values in vars(parsed).items():
        for value in values:
            decoding += [option, with_resolved_path(value)]
    return decoding


def with_resolved_path(value: str) -> str:
    """Make the path in a preference absolute. A source of message schemas is replaced with the folder that has them."""
    if match := FILE_PREFERENCE.fullmatch(value):
        return match['name'] + ':' + os.path.abspath(match['path'])
    if match := message_schemas.PREFERENCE.fullmatch(value):
        name, source = match.group('name', 'source')
        folder = message_schemas.folder_of(source)
        return f'{name}:{folder}'
    return value


def has_keys(decoding: Iterable[str]) -> bool:
    """Return whether one of the options gives tshark keys for TLS."""
    return any(map(KEY_OPTION.search, decoding))


def may_name_keys(options: list[str]) -> bool:
    """Return whether tshark may get keys for TLS from these options, or from the profile that -C chooses."""
    return has_keys(options) or '-C' in options


def key_log_in(options: Iterable[str]) -> str | None:
    """Return the path of the key log that tshark's options name last."""
    paths = [option.partition('keylog_file:')[2] for option in options if 'keylog_file:' in option]
    return paths[-1] if paths else None


def readable(path: str) -> str:
    """Return the absolute path of a regular file. Raises Failure or OSError if it is none, or cannot be read."""
    if not stat.S_ISREG(os.stat(path).st_mode):
        raise Failure(f'{path}: not a regular file')
    open(path, 'rb').close()
    return os.path.abspath(path)


def check_files(decoding: list[str], is_live: bool, optional: list[str]) -> None:
    """Raise Failure or OSError if a preference names a file that cannot be read.

    A missing key log causes only a warning in two cases. In a live capture, the client may create it later, and tshark
    looks for it at each handshake. The other case is a key log among the `optional` preferences, which come from
    `golden -o`: a test may always name its key log, although that exists only if the test has used TLS.
    """
    is_key_log_optional = any('keylog' in preference for preference in optional)
    for word in decoding:
        preference = FILE_PREFERENCE.fullmatch(word)
        if not preference:
            continue
        path = preference['path']
        is_key_log = 'keylog' in preference['name']
        if is_key_log and not os.path.exists(path):
            if is_live:
                warn(f'{path}: waiting for this key log to be created; until then, TLS is not decrypted')
                continue
            if is_key_log_optional:
                warn(f'{path}: there is no such key log')
                continue
        if path != os.path.abspath(os.devnull):
            readable(path)  # raises an error if the file cannot be read
        awaits_first_key = is_live and not os.path.getsize(path)
        if is_key_log and not awaits_first_key and not key_logs.has_keys(path):
            warn(f'{path}: no line has the form of a TLS key log')
