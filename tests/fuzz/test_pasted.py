"""A short, seeded run of the fuzzer of pasted text, for each format.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pytest

import pasted_fuzzer


@pytest.mark.parametrize('name', pasted_fuzzer.FORMATS)
def test_round_trip_and_mutations(name):
    count = len(pasted_fuzzer.FORMATS)
    for number in range(list(pasted_fuzzer.FORMATS).index(name), 30 * count, count):
        pasted_fuzzer.check(1, number)
