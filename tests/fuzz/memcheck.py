#!/usr/bin/env python3
"""Runs tshark in valgrind: are there wrong accesses or leaks in the plugin?

    memcheck.py [--messages N] [NAME]...        100,000 messages and all captures in pcaps/, if not told otherwise

The captures are dissected in two passes with all details, the messages, those of the captures over and over, in one
without. Only errors with the plugin's functions count, and not what it has from its registration until Wireshark ends.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import argparse
import os
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = os.path.dirname(os.path.realpath(__file__))
sys.path[:0] = [os.path.join(HERE, '..', 'lib'), os.path.join(HERE, '..', '..', 'bench')]
import captures
import exchanges
import kafkatest

VALGRIND = '''#!/bin/sh
exec valgrind --quiet --leak-check=full --show-leak-kinds=definite --keep-debuginfo=yes --fullpath-after= \
    --num-callers=40 tshark "$@"
'''
OURS = re.compile(r'\(\S*(plugin|diagnosis|generated)/\S+\.c:\d+\)')


def complaints(program, *options):
    """The blocks of valgrind's report that have a function of the plugin."""
    run = subprocess.run([kafkatest.TSHARK, *options], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                         env=dict(kafkatest.ENVIRONMENT, KAFKASHARK_TSHARK=program, G_SLICE='always-malloc',
                                  WIRESHARK_DEBUG_WMEM_OVERRIDE='simple'))
    text = re.sub(r'(?m)^==\d+== ?', '', run.stderr.decode('utf-8', 'replace'))
    if run.returncode:
        return [text]
    return [block for block in text.split('\n\n') if OURS.search(block) and 'register_kafka' not in block]


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    parser.add_argument('--messages', type=int, default=100000)
    parser.add_argument('names', metavar='NAME', nargs='*')
    a = parser.parse_args()
    kafkatest.require_plugin()
    report = kafkatest.Report()
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        program = os.path.join(folder, 'tshark')
        with open(program, 'w', encoding='utf-8') as file:
            file.write(VALGRIND)
        os.chmod(program, 0o755)

        every = kafkatest.captures()
        for name in a.names or every:
            found = complaints(program, '-2', '-V', '-r', every[name], *kafkatest.options(name))
            report.check(not found, '%s:\n%s' % (name, '\n\n'.join(found)))
            print(name, flush=True)
        if a.messages:
            path = os.path.join(folder, 'messages.pcap')
            written = captures.write(exchanges.of_captures(), path, a.messages)
            found = complaints(program, '-r', path)
            report.check(not found, '%d messages:\n%s' % (written, '\n\n'.join(found)))
    report.end()


if __name__ == '__main__':
    main()
