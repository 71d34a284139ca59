"""The page and the stories stay true if a recorded capture ends after a third or two thirds of its frames.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import gzip
import pathlib

import pytest

import page_audit
import story_audit
from recorded_captures import CAPTURES, joined
from story_telling import tell

PCAPNG, PACKET_BLOCK = b'\n\r\r\n', 6


def frame_ends(data):
    """Yield the position after each frame of a little-endian pcap or pcapng file."""

    def number(position):
        return int.from_bytes(data[position : position + 4], 'little')

    has_blocks = data.startswith(PCAPNG)
    end = 0 if has_blocks else 24
    while (start := end) < len(data):
        end += number(start + 4) if has_blocks else 16 + number(start + 8)
        if not has_blocks or number(start) == PACKET_BLOCK:
            yield end


@pytest.mark.parametrize('name', CAPTURES)
def test_the_statements_on_a_cut_capture_agree_with_its_messages(name, tmp_path):
    source, options = CAPTURES[name]
    data = pathlib.Path(source).read_bytes()
    data = gzip.decompress(data) if str(source).endswith('.gz') else data
    ends = list(frame_ends(data))
    for thirds in 1, 2:
        (tmp_path / 'cut').write_bytes(data[: ends[thirds * len(ends) // 3]])
        assert page_audit.audit(tmp_path / 'cut', *joined(options)) == [], thirds
        assert story_audit.faults(*tell(tmp_path / 'cut', *joined(options))) == [], thirds
