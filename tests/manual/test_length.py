"""The README stays short enough to be read.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import kafkatest


def test_the_readme_has_at_most_160_lines():
    assert len(Path(kafkatest.ROOT, 'README.md').read_text('utf-8').splitlines()) <= 160
