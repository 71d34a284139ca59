#!/usr/bin/env python3
"""Tries an installed command with the Wireshark of this system. It installs the plugin for this user, and removes it.

    smoke.py KAFKASHARK

SPDX-License-Identifier: GPL-2.0-or-later
"""

import subprocess
import sys
import tempfile
from pathlib import Path

PCAPS = Path(__file__).resolve().parents[2] / 'pcaps'


def expect(text: str, *arguments: str | Path, stdin: bytes = b'') -> None:
    done = subprocess.run([sys.argv[1], *arguments], input=stdin, stdout=subprocess.PIPE, timeout=300)
    if done.returncode or text.encode() not in done.stdout:
        sys.exit(f'{arguments}: exit status {done.returncode}; expected {text!r} in {done.stdout[:2000]!r}')


def main() -> None:
    incident = PCAPS / 'incidents/01-advertised_unreachable.pcap.gz'
    expect('loads Kafkashark', 'install')
    expect('advertised_unreachable', 'diagnose', '-', stdin=incident.read_bytes())
    expect('connect refused ×', 'story', incident, 'mill-spelt')
    expect(
        'Produce', 'golden', '--allow-unread', '--keys', PCAPS / 'tls/client.keys', PCAPS / 'tls/java44-key-logs.pcap'
    )
    expect('ThrottleTimeMs int32', 'explain', 'Heartbeat')
    expect('"Brötchen-1"', 'records', '--schemas', PCAPS / 'values/folder.schemas', PCAPS / 'values/folder.pcap')
    with tempfile.TemporaryDirectory() as folder:
        page = Path(folder, 'мой отчёт.html')
        expect('', 'report', '-q', incident, '-o', page)
        if b'localhost:9097' not in page.read_bytes():
            sys.exit('the report lacks the finding')
    expect('Removed the profile', 'install', '--remove')
    print('smoke test: passed')


if __name__ == '__main__':
    main()
