"""Reads the files of a Wireshark profile.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import csv
from pathlib import Path

import kafkatest

SHIPPED = Path(kafkatest.ROOT, 'profile', 'Kafka')


def buttons(profile=SHIPPED):
    """Return the display filter of each button, by its label."""
    rows = csv.reader((profile / 'dfilter_buttons').read_text('utf-8').splitlines())
    return {row[1]: row[2].replace(r'\x22', '"') for row in rows}
