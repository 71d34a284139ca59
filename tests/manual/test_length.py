"""The manual stays short enough to be read.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import kafkatest

ROOT = Path(kafkatest.ROOT)
WORDS = {page.name: len(page.read_text('utf-8').split()) for page in [ROOT / 'README.md', *ROOT.glob('docs/*.md')]}
FOR_LOOKUP = {'causes.md', 'fields.md', 'statistics.md'}


def test_each_guide_has_at_most_1500_words():
    assert {name for name, count in WORDS.items() if count > 1500} <= FOR_LOOKUP


def test_the_readme_has_at_most_150_lines():
    assert len((ROOT / 'README.md').read_text('utf-8').splitlines()) <= 150


def test_contributing_has_at_most_16000_bytes():
    assert (ROOT / 'CONTRIBUTING.md').stat().st_size <= 16_000
