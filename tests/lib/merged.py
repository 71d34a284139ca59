"""Joins the project's captures, so that one run of tshark reads them all.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import subprocess
from pathlib import Path

import kafkatest

FOLDER = Path(kafkatest.ROOT, 'pcaps')


def write(path, *names):
    """Writes the named captures, or else all, one after another. Returns the path as a string."""
    # demo.pcap repeats the start of another capture, and Wireshark's TCP would reassemble the two as one connection.
    paths = [FOLDER / f'{name}.pcap' for name in names] or sorted({*FOLDER.glob('**/*.pcap*')} - {FOLDER / 'demo.pcap'})
    subprocess.run(['mergecap', '-aw', path, *paths], check=True)
    return str(path)
