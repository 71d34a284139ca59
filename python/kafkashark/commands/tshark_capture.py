"""Lets `kafkashark tshark` capture, although its tshark may have given up root in order to load the plugin.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import re
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.cli import capture_advice
from kafkashark.cli.paths import is_pipe

# If this is set, scripts/tshark and packaging/launcher keep CAP_NET_RAW when they change from root to another user.
# If they cannot, or if their tshark has no dumpcap, they print its value.
VARIABLE = 'KAFKASHARK_CAPTURE_ADVICE'
# These are tshark's short options that take no value. Any other takes the rest of its word, or else the next word.
FLAGS = '2DghIlLnpPqQvVx'
SHORT_OPTIONS = re.compile(f'-(?P<flags>[{FLAGS}]*)(?P<letter>[^-{FLAGS}])(?P<value>.*)', re.DOTALL)
LONG_OPTIONS = {'--interface': 'i', '--read-file': 'r', '--buffer-size': 'B'}
CAPTURE_OPTIONS = 'i', 'f', 'B'  # tcpdump replaces them


class Option(NamedTuple):
    letter: str  # empty unless it is a short option with a value, or one of LONG_OPTIONS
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
            yield Option('', '', [word])


def advice_for(options: list[Option]) -> str:
    """Return the command in which tcpdump captures for a tshark with the other options."""
    values = {option.letter: option.value for option in options}
    reader = ['kafkashark', 'tshark', '-l', '-r', '-']
    for option in options:
        if option.letter not in CAPTURE_OPTIONS:
            reader += option.words
    capture_filter = [values['f']] if 'f' in values else capture_advice.port_filter([])
    return capture_advice.with_pipe(values.get('i', 'any'), capture_filter, reader)


def prepare(arguments: list[str]) -> None:
    """Set the variable if tshark is to capture on a network interface."""
    os.environ.pop(VARIABLE, None)
    options = list(options_in(arguments))
    letters = {option.letter for option in options}
    if 'r' in letters or letters.isdisjoint({'i', 'f'}):
        return
    sources = [option.value for option in options if option.letter == 'i']
    if sources and all(source == '-' or is_pipe(source) for source in sources):
        return
    os.environ[VARIABLE] = advice_for(options)
