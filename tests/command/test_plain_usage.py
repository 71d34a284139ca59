"""argparse adds no colors to a usage message, which may go to a file or into an exception.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

import commands
import kafkatest
from kafkashark.command import COMMANDS


@pytest.mark.parametrize('name', [name for name in COMMANDS if name not in ('log', 'tshark')])
def test_force_color_does_not_reach_the_usage(name):
    variables = kafkatest.OWN_START | {'FORCE_COLOR': '1', 'NO_COLOR': None}
    help_text = commands.run(commands.KAFKASHARK, name, '--help', variables=variables).stdout
    assert help_text.startswith('usage: ') and '\x1b' not in help_text
