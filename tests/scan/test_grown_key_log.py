"""After a key log has grown, a scan reads only those captures again that have unread TLS.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

import kafkatest
import scanning
from pcapfiles import exchanges, write

TLS = Path(kafkatest.ROOT, 'pcaps/tls/java44-key-logs.pcap')
FIRST, SECOND = (TLS.with_name(f'{end}.keys').read_text() for end in ('broker', 'client'))  # of two sessions each
OTHER = f'CLIENT_RANDOM {"1" * 64} {"2" * 96}\n'
DEMO = Path(kafkatest.captures()['demo']).read_bytes()


@pytest.mark.parametrize(
    ('before', 'after', 'read_again'),
    [
        (FIRST, FIRST + SECOND, 1),
        (FIRST + SECOND, FIRST + SECOND + OTHER, 0),
        (FIRST + SECOND, OTHER + FIRST + SECOND, 3),
    ],
    ids=['a missing key', 'another key', 'written anew'],
)
def test_files_that_are_read_again(tmp_path, before, after, read_again):
    write(folder := tmp_path / 'captures', ['tls.pcap', 'plain.pcap', 'copy.pcap'], [TLS.read_bytes(), DEMO, DEMO])
    keys, runs = tmp_path / 'keys.log', tmp_path / 'runs'
    script = f'#!/bin/sh\ncase "$*" in *kafka,exchanges*) echo >>"{runs}";; esac\nexec "{kafkatest.TSHARK}" "$@"\n'
    counting = {'KAFKASHARK_TSHARK': scanning.program(tmp_path, 'tshark', script)}
    for content in before, after:
        keys.write_text(content)
        runs.write_text('')
        scanning.scan(folder, '--keys', keys, '-o', tmp_path / 'out', environment=counting)
    assert len(runs.read_text()) == read_again
    scanning.scan(folder, '--keys', keys, '-o', tmp_path / 'fresh')
    assert exchanges(tmp_path / 'out') == exchanges(tmp_path / 'fresh')
