"""The output that the manual shows in its `console` blocks is what the commands print. An ellipsis stands for any text.

KAFKASHARK_COMMAND names an installed kafkashark to run in place of that of the checkout.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import subprocess
from pathlib import Path

import pytest

import kafkatest
from waiting import TIMEOUT

ROOT = Path(kafkatest.ROOT)
PROGRAMS = """export COLUMNS=120
[[ ! $KAFKASHARK_COMMAND ]] || unset PYTHONPATH KAFKASHARK_TSHARK KAFKASHARK_SCAN_TSHARK
kafkashark() { command "${KAFKASHARK_COMMAND:-$0/scripts/kafkashark}" "$@"; }
tshark() { "$0/scripts/tshark" "$@"; }
"""
EXAMPLES = [
    pytest.param(block, id=page.stem)
    for page in [ROOT / 'README.md', *sorted(ROOT.glob('docs/*.md'))]
    for block in re.findall(r'^```console\n(.*?)^```$', page.read_text('utf-8'), re.M | re.S)
]


@pytest.mark.parametrize('block', EXAMPLES)
def test_commands_print_what_the_manual_shows(block, tmp_path):
    for step in re.split(r'^\$ ', block, flags=re.M)[1:]:
        command, *shown = step.splitlines()
        script = PROGRAMS + re.sub(r'\b(pcaps|tests)/', r'"$0"/\1/', command)
        done = subprocess.run(
            ['bash', '-c', script, ROOT], cwd=tmp_path, capture_output=True, check=False, timeout=TIMEOUT
        )
        printed = (done.stdout + done.stderr).decode()
        for line in shown:
            assert re.search('.*'.join(map(re.escape, line.split('…'))), printed), printed


def test_the_readme_quotes_its_source_files():
    quoted = re.findall(r'^(\S.*?) +// (\S+)$', (ROOT / 'README.md').read_text('utf-8'), re.M)
    assert quoted
    for line, path in quoted:
        assert line in (ROOT / path).read_text('utf-8')
