"""Turns a command line that expects Kafkashark to capture into one with tcpdump, which alone needs privileges.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import itertools
import re
import shlex
from typing import NamedTuple

DEFAULT_PORT = '9092'
PORTS = re.compile(r'\d+(?:,\d+)*')
FILE = 'kafka.pcap'
# A capture filter is recognized by its beginning.
FILTER = re.compile(
    r'(?:tcp|udp|ip6?|vlan|inbound|outbound)(?:[ \[].*)?'
    r'|(?:port|portrange|host|net|src|dst|not|ether|greater|less)[ (].+|[(!].*',
    re.DOTALL,
)
# In a capture filter, a value follows one of these words or an operator.
PRECEDES_VALUE = re.compile(
    r'[(!]*(?:port|portrange|host|net|mask|src|dst|proto|vlan|greater|less|and|or|not)|.*[-+&|!=<>(]'
)
KEYWORD = re.compile(rf'{PRECEDES_VALUE.pattern}|tcp|udp|ip6?|ether|inbound|outbound|[^\w*].*')
FILTER_LIKE_VALUES = '-Y', '-R', '-w'  # The value of these options is no capture filter, even if it looks like one.
# These commands require one of some options, which are named by their `dest`. The words are added if none is given.
REQUIRED = {
    'report': ({'output'}, ['-o', 'report.html']),
    'scan': ({'output'}, ['-o', 'dataset']),
    'explain': ({'all', 'frame', 'filter', 'api', 'client', 'topic', 'group', 'broker'}, ['--all']),
}
# These commands cannot read a pipe, or give no result at Ctrl-C.
NEED_FILE = 'golden', 'report', 'scan'
# These options make a command read its capture twice.
OPTIONS_THAT_NEED_FILE = {'records': '--group', 'explain': '--pair'}

# These options take the place of the capture. They are named by their `dest`.
OTHER_INPUTS = {'watch'}


class CommandLine(NamedTuple):
    parser: argparse.ArgumentParser
    words: list[str]
    passed: list[str]  # the words for tshark, which follow two hyphens
    takes_names: bool  # as in `story FILE NAME`


class Words(NamedTuple):
    own: list[str]  # for the command
    capture_filter: list[str]
    left_out: list[str]  # such as the options of tcpdump and tshark


def with_pipe(interface: str, capture_filter: list[str], reader: list[str]) -> str:
    """Return the sentence with a command in which `reader` gets the output of tcpdump."""
    tcpdump = ['sudo', 'tcpdump', '-i', interface, '-B', '262144', '-U', '-w', '-', *capture_filter]
    return f'To watch live traffic:\n    {shlex.join(tcpdump)} | {shlex.join(reader)}'


def with_file(interface: str, capture_filter: list[str], reader: list[str]) -> str:
    tcpdump = ['sudo', 'tcpdump', '-i', interface, '-B', '262144', '-w', FILE, *capture_filter]
    return f'Capture until Ctrl-C, and then read the file:\n    {shlex.join(tcpdump)}\n    {shlex.join(reader)}'


def given_ports(words: list[str]) -> list[str]:
    """Return the valid values of --port."""
    ports = []
    for word, following in itertools.zip_longest(words, words[1:], fillvalue=''):
        option, has_value, value = word.partition('=')
        if not has_value:
            value = following
        if option == '--port' and PORTS.fullmatch(value):
            ports += value.split(',')
    return ports


def port_filter(ports: list[str]) -> list[str]:
    """Return the words of a capture filter for any of the ports."""
    distinct = dict.fromkeys(ports or [DEFAULT_PORT])
    return ' or '.join(f'port {port}' for port in distinct).split()


def needs_file(subcommand: str, words: list[str]) -> bool:
    options = {word.partition('=')[0] for word in words}
    return subcommand in NEED_FILE or OPTIONS_THAT_NEED_FILE.get(subcommand) in options


def own_option(parser: argparse.ArgumentParser, word: str) -> argparse.Action | None:
    """Return the command's option that a word names, also as --port=1, -j4 or an abbreviation."""
    actions = parser._option_string_actions  # argparse has no public list
    name = word.partition('=')[0]
    if name in actions:
        return actions[name]
    if not word.startswith('--'):
        action = actions.get(word[:2])
        return action if action and action.nargs != 0 else None
    matches = {action for option, action in actions.items() if option.startswith(name)}
    return matches.pop() if parser.allow_abbrev and len(matches) == 1 else None


def takes_next_word(action: argparse.Action, word: str, following: str) -> bool:
    has_value = '=' in word or (not word.startswith('--') and len(word) > len('-x'))
    if has_value or action.nargs == 0:
        return False
    return not action.choices or following in action.choices  # --color needs no value


def belongs_to_command(action: argparse.Action, given: list[str]) -> bool:
    """Return whether the advice can keep an option, of which `given` has the name and any value.

    A letter may also be an option of tcpdump or tshark, as in `-j adapter`. Then the command would refuse its value.
    """
    if action.dest in OTHER_INPUTS:
        return False
    if given[0].startswith('--') or not callable(action.type):
        return True
    try:
        action.type(''.join(given)[len('-x') :].removeprefix('='))
    except (argparse.ArgumentTypeError, ValueError):
        return False
    return True


def split_capture_filter(passed: list[str]) -> tuple[list[str], list[str]]:
    """Return the value of -f, which tshark refuses for a file, and the other words for tshark."""
    for index, word in enumerate(passed):
        if word.startswith('-f'):
            following = passed[index + 1 :]
            if word == '-f':
                return following[:1], passed[:index] + following[1:]
            return [word.removeprefix('-f')], passed[:index] + following
    return [], passed


def without_names(operands: list[str]) -> list[str]:
    """Return the words of the capture filter, which names may follow, as in `port 9092 billing`."""
    for index in range(1, len(operands)):
        if not PRECEDES_VALUE.fullmatch(operands[index - 1]) and not KEYWORD.fullmatch(operands[index]):
            return operands[:index]
    return operands


def divided(parser: argparse.ArgumentParser, words: list[str], takes_names: bool) -> Words:
    """Divide a command line. Only the options that the parser knows stay with the command."""
    result = Words([], [], [])
    rest = list(words)
    while rest:
        operands = list(itertools.takewhile(lambda word: not word.startswith('-'), rest))
        if FILTER.fullmatch(' '.join(operands)) and not result.capture_filter:
            if takes_names:
                operands = without_names(operands)
            result.capture_filter.extend(operands)
            del rest[: len(operands)]
            continue
        word = rest.pop(0)
        if word in ('-', '-r', '-f'):
            continue
        if not word.startswith('-'):
            kept = result.own if takes_names else result.left_out
            kept.append(word)
        elif action := own_option(parser, word):
            given = [word]
            if rest and takes_next_word(action, word, rest[0]):
                given.append(rest.pop(0))
            kept = result.own if belongs_to_command(action, given) else result.left_out
            kept.extend(given)
        else:
            result.left_out.append(word)
            may_be_value = bool(rest) and not rest[0].startswith('-')
            if may_be_value and (word in FILTER_LIKE_VALUES or not FILTER.fullmatch(' '.join(rest))):
                result.left_out.append(rest.pop(0))
    return result


def for_command(typed: CommandLine, interface: str = 'any', port: str = '') -> str:
    """Return the advice for a command line, from whose words the interface or the broker has been removed."""
    parser = typed.parser
    subcommand = re.split('[ -]', parser.prog)[-1]  # The program may also be kafkashark-golden.
    options, capture_filter, left_out = divided(parser, typed.words, typed.takes_names)
    ports = given_ports(options)
    if port:
        ports.insert(0, port)
    passed_filter, passed = split_capture_filter(typed.passed)
    capture_filter = passed_filter or capture_filter or port_filter(ports)
    if subcommand in REQUIRED:
        alternatives, default = REQUIRED[subcommand]
        given = {action.dest for word in options if (action := own_option(parser, word))}
        if given.isdisjoint(alternatives):
            options += default
    if passed:
        options += ['--', *passed]

    reader = parser.prog.split()
    if needs_file(subcommand, options):
        advice = with_file(interface, capture_filter, [*reader, FILE, *options])
    else:
        if subcommand == 'diagnose' and '--follow' not in options:
            reader.append('--follow')
        advice = with_pipe(interface, capture_filter, [*reader, '-', *options])
    if left_out:
        advice = f'This advice leaves out `{shlex.join(left_out)}`. {advice}'
    return f'Kafkashark reads captures, and tcpdump takes them. {advice}'
