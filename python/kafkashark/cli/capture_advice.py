"""Turns a command line that expects Kafkashark to capture into one with tcpdump, which alone needs privileges.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import re
import shlex

DEFAULT_PORT = '9092'
PORTS = re.compile(r'\d+(?:,\d+)*')
FILE = 'kafka.pcap'
FILTER_START = re.compile(r'(?:port|portrange|host|net|tcp|ip6?|src|dst|not)(?: .*)?|[(!].*')
PORT_FILTER = re.compile(r'(?:not )?(?:tcp )?port(?:range)? \d')
# These commands cannot read a pipe, or give no result at Ctrl-C.
NEED_FILE = 'golden', 'report', 'scan'
# These options make a command read its capture twice.
OPTIONS_THAT_NEED_FILE = {'records': '--group', 'explain': '--pair'}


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


def without_capture_options(words: list[str]) -> tuple[list[str], list[str]]:
    """Return the words that are meant for the command, and the capture filter that the others give."""
    kept: list[str] = []
    capture_filter: list[str] = []
    rest = list(words)
    while rest:
        may_be_value = bool(kept) and kept[-1].startswith('--')
        begins_filter = PORT_FILTER.match(' '.join(rest)) or (FILTER_START.fullmatch(rest[0]) and not may_be_value)
        if begins_filter:
            capture_filter = list(itertools.takewhile(lambda word: not word.startswith('-'), rest))
            del rest[: len(capture_filter)]
        elif rest[0] in ('-f', '-w'):
            capture_filter = rest[1:2] if rest[0] == '-f' else capture_filter
            del rest[:2]
        elif (word := rest.pop(0)) not in ('-', '-r'):
            kept.append(word)
    return kept, capture_filter


def for_command(command: str, words: list[str], passed: list[str], interface: str = 'any', port: str = '') -> str:
    """Return the advice for a command such as 'kafkashark list', with its remaining words and those for tshark."""
    subcommand = re.split('[ -]', command)[-1]  # The program may also be kafkashark-golden.
    ports = given_ports(words)
    if port:
        ports.insert(0, port)
    options, capture_filter = without_capture_options(words)
    capture_filter = capture_filter or port_filter(ports)
    if passed:
        options += ['--', *passed]

    reader = command.split()
    if needs_file(subcommand, words):
        advice = with_file(interface, capture_filter, [*reader, FILE, *options])
    else:
        if subcommand == 'diagnose' and '--follow' not in options:
            reader.append('--follow')
        advice = with_pipe(interface, capture_filter, [*reader, '-', *options])
    return f'Kafkashark reads captures, and tcpdump takes them. {advice}'
