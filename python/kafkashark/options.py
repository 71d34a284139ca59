"""The options that `kafkashark diagnose` and `kafkashark records` share, and their exit status.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import os
import re
import signal
import stat
import sys
from collections.abc import Callable
from typing import NoReturn

from . import __version__, key_logs, wireshark

FAILED, INVALID, INCOMPLETE = 1, 2, 3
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
# tshark goes on without a word if one of these files is missing.
FILE_PREFERENCE = re.compile(r'((?:tls|ssl)\.keylog_file|kafka\.topic_names): *(.+)')
KEY_OPTION = re.compile(r'keylog_file|rsa_keys|ssl_keys|keys_list|\.psk')


class Failure(Exception):
    """The command ends without a result."""

    def __init__(self, message: str, status: int = FAILED) -> None:
        super().__init__(message)
        self.status = status


def port(text: str) -> int:
    if not (text.isascii() and text.isdigit() and 0 < int(text) < 65536):
        raise argparse.ArgumentTypeError(f'{text!r} is not a port number')
    return int(text)


def ports(text: str) -> list[int]:
    return [port(one.strip()) for one in text.split(',')]


def name(text: str) -> str:
    if not text:
        raise argparse.ArgumentTypeError('a name is empty')
    return text


class Once(argparse.Action):
    """Stores a value, and refuses a second one instead of dropping the first."""

    def __call__(
        self, parser: argparse.ArgumentParser, namespace: argparse.Namespace, values: object, option: str | None = None
    ) -> None:
        if getattr(namespace, self.dest) is not None:
            parser.error(f'{option} can be given only once; concatenate the files')
        setattr(namespace, self.dest, values)


def create_parser(command: str, description: str, statuses: str) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        f'kafkashark {command}',
        usage='%(prog)s [OPTION]... FILE... [-- TSHARK_OPTION...]',
        description=description,
        epilog=f'Arguments after -- are decoding options for tshark, such as: -- -o kafka.slow_ms:200\n\n{statuses}',
        formatter_class=argparse.RawDescriptionHelpFormatter,
        allow_abbrev=False,
    )
    add = parser.add_argument
    add('files', nargs='+', type=name, metavar='FILE', help='a capture, a folder of captures, or - for a pipe')
    add('--keys', action=Once, type=name, metavar='FILE', help='a TLS key log')
    add('--topic-names', action=Once, type=name, metavar='FILE', help='names for topic IDs: kafka-topics.sh --describe')
    add('--port', action='extend', type=ports, default=[], help='a port of the brokers, if it is not detected')
    add('-q', '--quiet', action='store_true', help='show no progress')
    add('--version', action='version', version=f'kafkashark {__version__}')
    return parser


def readable(path: str) -> str:
    if not stat.S_ISREG(os.stat(path).st_mode):
        raise Failure(f'{path}: not a regular file')
    open(path, 'rb').close()
    return os.path.abspath(path)


def decoding_options(program: str, words: list[str]) -> list[str]:
    """Check the arguments after --, which may change how tshark decodes but not what it prints."""
    usage = f'%(prog)s ... -- [options of tshark: {", ".join(DECODING)}]'
    parser = argparse.ArgumentParser(program, usage=usage, add_help=False, allow_abbrev=False)
    for option in DECODING:
        parser.add_argument(option, dest=option, action='append', default=[])
    options = []
    for option, values in vars(parser.parse_args(words)).items():
        for value in values:
            match = FILE_PREFERENCE.fullmatch(value)
            options += [option, f'{match[1]}:{readable(match[2])}' if match else value]
    return options


def parse(parser: argparse.ArgumentParser) -> argparse.Namespace:
    """Parse the command line. `decoding` becomes the options for tshark, and `has_keys` whether they name TLS keys."""
    words = sys.argv[1:]
    end = words.index('--') if '--' in words else len(words)
    arguments = parser.parse_intermixed_args(words[:end])
    own = [f'-dtcp.port=={number},kafka' for number in arguments.port]
    own += [f'-otls.keylog_file:{arguments.keys}'] if arguments.keys else []
    own += [f'-okafka.topic_names:{arguments.topic_names}'] if arguments.topic_names else []
    arguments.decoding = decoding_options(parser.prog, own + words[end + 1 :])
    arguments.has_keys = any(map(KEY_OPTION.search, arguments.decoding))
    for message in key_logs.warnings(arguments.decoding):
        warn(message)
    return arguments


def warn(message: str) -> None:
    print(f'kafkashark: {message}', file=sys.stderr, flush=True)


def run(command: Callable[[], int]) -> NoReturn:
    """Call a command, report its failure, and exit."""
    try:
        status = command()
        sys.stdout.flush()
    except Failure as error:
        warn(str(error))
        status = error.status
    except BrokenPipeError:  # as with `| head`
        status = 128 + signal.SIGPIPE
    except OSError as error:
        warn(f'{error.filename}: {error.strerror}' if error.filename else error.strerror or str(error))
        status = FAILED
    except wireshark.SetupError as error:
        warn(str(error))
        status = FAILED
    except KeyboardInterrupt:
        warn('interrupted')
        status = FAILED
    os._exit(status)  # a thread may still wait for a pipe, and standard output may be broken
