"""The README's excerpts of a schema and of generated code are in the files that it names.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from pathlib import Path

import pytest

import kafkatest

ROOT = Path(kafkatest.ROOT)


@pytest.mark.parametrize('language', ['json', 'c'])
def test_excerpt_is_in_the_linked_file(language):
    readme = (ROOT / 'README.md').read_text('utf-8')
    (path,) = re.findall(rf'\]\((\S+\.{language})\)', readme)
    (excerpt,) = re.findall(rf'^```{language}\n(.*?)^```$', readme, re.M | re.S)
    source = (ROOT / path).read_text('utf-8')
    assert ' '.join(excerpt.split()) in ' '.join(source.split())
