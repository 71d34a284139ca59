"""The options for tshark on the command line. They say how it decodes, and what it prints is ours to say.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import argparse
import os
import re

from .captures import Fatal

DECODING = ('-d', '-o', '-C', '-K', '-X', '--enable-protocol', '--disable-protocol', '--enable-heuristic',
            '--disable-heuristic')
KEYS = re.compile(r'((?:tls|ssl)\.keylog_file:|kafka\.topic_names:)(.+)')


def parse(words):
    """The same options in words of their own. Paths of TLS keys are absolute: workers may run in other folders."""
    parser = argparse.ArgumentParser(prog='kafkashark-scan', add_help=False, allow_abbrev=False,
                                     usage='%%(prog)s … -- [options of tshark: %s]' % ', '.join(DECODING))
    for option in DECODING:
        parser.add_argument(option, dest=option, action='append', default=[])
    return [word for option, values in vars(parser.parse_args(words)).items() for value in values
            for word in (option, KEYS.sub(lambda match: match[1] + os.path.abspath(match[2]), value))]


def keys(options):
    """The files of TLS keys and topic names, with their sizes and times: other contents may give other rows."""
    found = []
    for path in (match[2] for match in map(KEYS.fullmatch, options) if match):
        try:
            with open(path, 'rb') as file:
                state = os.fstat(file.fileno())
        except OSError as error:            # tshark would go on without a word
            raise Fatal('%s: %s' % (path, error.strerror)) from error
        found.append([path, state.st_size, state.st_mtime])
    return found
