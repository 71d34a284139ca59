"""The list of parsers is complete, and a parser that the fuzzers miss fails the check of their coverage.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import reach


def test_every_file_of_the_plugin_is_listed():
    assert reach.faults_of_list(*reach.read_list()) == []


def test_a_file_that_is_not_listed_is_a_fault():
    parsers, others, exceptions = reach.read_list()
    (fault,) = reach.faults_of_list(parsers, others[1:], exceptions)
    assert fault.startswith(f'{others[0]} is not in parsers.toml')


def test_a_parser_below_the_limit_needs_a_reason():
    shares = {'low.c': 79, 'enough.c': 80, 'excused.c': 10}
    assert reach.faults_of_shares(shares, {'excused.c': 'a reason'}) == [
        'low.c: the fuzzers reach only 79% of its lines'
    ]
