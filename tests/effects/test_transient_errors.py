"""Stored effects depend on which errors count as transient, so that set stays as it was released.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.commands.golden.effects import facts

# The error codes of release 0.7.0, and those of them that were transient
CODES = range(-1, 137)
TRANSIENT = """
    1 2 3 5 6 7 9 11 13 14 15 16 19 20 22 25 27 41 45 47 51 52 55 56 59 70 71 72 74 75 77 78 79 82 88 89 90 98 100
    101 103 106 107 109 110 111 113 117 122 123 124 129 132 133
"""


def test_the_transient_errors_are_the_released_ones() -> None:
    found = [str(code) for code in CODES if facts.is_transient(facts.outcome_of(code))]
    assert found == TRANSIENT.split()
