"""Each statistic in the manual is the same alone and beside the others, and does not change the packet details.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import functools
import re
from pathlib import Path

import pytest

import kafkatest
import merged

MANUAL = Path(kafkatest.ROOT, 'docs', 'statistics.md').read_text(encoding='utf-8')
FIRST_CELLS = ' '.join(re.findall(r'^\| `-z [^|]*', MANUAL, re.M)).replace('STREAM', '1')
# kafka,select exists to change the output of other statistics.
STATISTICS = sorted({*re.findall(r'`-z (\S+)`', FIRST_CELLS)} - {'kafka,select'})
EVERY_OPTION = [f'-z{name}' for name in STATISTICS]


@pytest.fixture(scope='module')
def lines(tmp_path_factory):
    """lines(OPTION...) counts the lines of tshark's output, since those of different statistics are interleaved."""
    capture = merged.write(tmp_path_factory.mktemp('samples') / 'samples.pcapng', *merged.VARIED)

    @functools.cache
    def run(*options):
        return collections.Counter(kafkatest.tshark('-r', capture, *options).split('\n')[:-1])

    return run


def missing(part, whole):
    return list(part - whole)[:3]


@pytest.mark.parametrize('passes', ['-n', '-n2'])
def test_alone_and_together(lines, passes):
    assert len(STATISTICS) >= 15
    together = lines(passes, '-q', *EVERY_OPTION)
    apart = collections.Counter()
    for option in EVERY_OPTION:
        alone = lines(passes, '-q', option)
        assert alone, option
        assert missing(alone, together) == [], option
        apart += alone
    assert missing(together, apart) == []


@pytest.mark.parametrize('option', EVERY_OPTION)
def test_beside_the_packet_details(lines, option):
    details = lines('-n', '-V')
    both = lines('-n', '-V', option)
    assert missing(details, both) == []

    apart = details + lines('-n', '-q', option)
    assert missing(apart, both) == []
    if option != '-zkafka,tree':  # It gains the compression ratios of what -V decompresses.
        assert missing(both, apart) == []


@pytest.mark.parametrize('preference', ['kafka.compact_tree', 'kafka.wire_tree'])
def test_the_wire_statistic_says_which_preferences_it_overrides(preference):
    options = '-r', kafkatest.captures()['demo'], f'-o{preference}:TRUE', '-zkafka,wire'
    assert preference in kafkatest.tshark(*options, '-V', stderr=True)[1]
    assert preference not in kafkatest.tshark(*options, '-q', stderr=True)[1]
