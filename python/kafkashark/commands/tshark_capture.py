"""Lets `kafkashark tshark` capture, although its tshark may have given up root in order to load the plugin.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import re
import stat
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base import program, system
from kafkashark.cli import capture_advice
from kafkashark.cli.paths import is_pipe

# If this is set, scripts/tshark and packaging/launcher keep CAP_NET_RAW when they change from root to another user.
# If they cannot, or if their tshark has no dumpcap, they print its value.
VARIABLE = 'KAFKASHARK_CAPTURE_ADVICE'
# These are tshark's short options that take no value. Any other takes the rest of its word, or else the next word.
FLAGS = '2DghIlLnpPqQvVx'
SHORT_OPTIONS = re.compile(f'-(?P<flags>[{FLAGS}]*)(?P<letter>[^-{FLAGS}])(?P<value>.*)', re.DOTALL)
LONG_OPTIONS = {'--interface': 'i', '--read-file': 'r', '--buffer-size': 'B', '--autostop': 'a', '--ring-buffer': 'b'}
LONG_FLAGS = '--', '--color', '--print', '--no-duplicate-keys', '--no-promiscuous-mode'
CAPTURE_OPTIONS = 'i', 'f', 'B', 'a', 'b', 's', 'y'  # A tshark that reads a pipe refuses them.
FILTER_WORD = 'operand'


class Option(NamedTuple):
    letter: str  # of a short option with a value or of one of LONG_OPTIONS; FILTER_WORD; or else empty
    value: str
    words: list[str]  # as they can be passed on


def letter_of(name: str) -> str:
    """Return the short form of one of LONG_OPTIONS, which may be abbreviated, or else an empty string."""
    for long_option, letter in LONG_OPTIONS.items():
        if len(name) >= len('--rea') and long_option.startswith(name):
            return letter
    return ''


def options_in(arguments: list[str]) -> Iterator[Option]:
    """Divide tshark's arguments, so that a value such as the filter of -Y is not taken for an option."""
    words = iter(arguments)
    may_be_value = False  # of a long option that this module does not know
    for word in words:
        name, has_value, value = word.partition('=')
        if letter := letter_of(name):
            if not has_value:
                value = next(words, '')
            yield Option(letter, value, [name, value])
        elif short := SHORT_OPTIONS.fullmatch(word):
            if short['flags']:
                yield Option('', '', ['-' + short['flags']])
            value = short['value'] or next(words, '')
            yield Option(short['letter'], value, ['-' + short['letter'], value])
        else:
            yield Option('' if word.startswith('-') or may_be_value else FILTER_WORD, word, [word])
        may_be_value = word.startswith('--') and not letter and not has_value and word not in LONG_FLAGS


def values_of(letter: str, options: list[Option]) -> list[str]:
    return [option.value for option in options if option.letter == letter]


def advice_for(options: list[Option]) -> str:
    """Return the command in which tcpdump captures for a tshark with the other options."""
    reader = ['kafkashark', 'tshark', '-l', '-r', '-']
    for option in options:
        if option.letter not in (*CAPTURE_OPTIONS, FILTER_WORD):
            reader += option.words
    given_filter = values_of('f', options)[-1:] or values_of(FILTER_WORD, options)
    capture_filter = given_filter or ['port', capture_advice.DEFAULT_PORT]
    interfaces = values_of('i', options)
    return capture_advice.with_pipe(interfaces[0] if len(interfaces) == 1 else 'any', capture_filter, reader)


def is_closed_to_dumpcap(path: str) -> bool:
    """Root's tshark runs as the user nobody, and dumpcap gives up the capability to write to any folder."""
    folder = os.path.dirname(path) or '.'
    is_root = not system.IS_WINDOWS and os.geteuid() == 0
    return is_root and path != '-' and os.path.isdir(folder) and not os.stat(folder).st_mode & stat.S_IWOTH


def prepare(arguments: list[str]) -> None:
    """Set the variable if tshark is to capture on a network interface."""
    os.environ.pop(VARIABLE, None)
    options = list(options_in(arguments))
    letters = {option.letter for option in options}
    if 'r' in letters or letters.isdisjoint({'i', 'f', 'Y', 'w'}):
        return
    sources = values_of('i', options)
    if sources and all(source == '-' or is_pipe(source) or os.path.isfile(source) for source in sources):
        return
    os.environ[VARIABLE] = advice_for(options)
    for path in values_of('w', options):
        if is_closed_to_dumpcap(path):
            program.warn(f'as root, tshark may not be allowed to write {path} while it captures. {advice_for(options)}')
