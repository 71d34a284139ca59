"""The stories stay true if a recorded capture ends after a third or two thirds of its frames.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import subprocess

import pytest

import story_audit
from story_telling import tell
from test_audit import CAPTURES, joined


@pytest.mark.parametrize('name', CAPTURES)
def test_the_stories_of_a_cut_capture_agree_with_its_messages(name, tmp_path):
    source, options = CAPTURES[name]
    frames = int(subprocess.check_output(['capinfos', '-TMrc', source]).split()[-1])
    for last in frames // 3, 2 * frames // 3:
        subprocess.run(['editcap', source, tmp_path / 'cut.pcapng', f'{last + 1}-{frames}'], check=True)
        assert story_audit.faults(*tell(tmp_path / 'cut.pcapng', *joined(options))) == [], last
