"""Joins the project's captures, so that one run of tshark reads them all.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import subprocess
from pathlib import Path

import kafkatest

FOLDER = Path(kafkatest.ROOT, 'pcaps')
# These samples are small, and have all message formats, transactions, groups, logins and errors.
VARIED = (
    'java44-txn',
    'java44-trouble',
    'java44-admin',
    'java44-consume-classic',
    'java44-internal-topics',
    'java44-sasl-plain-scram',
    'java44-values',
    'java39-mix',
    'old-1.1.1-mixed-formats',
    'kafka07-made',
)


def paths():
    # demo.pcap repeats the start of another capture, and Wireshark's TCP would reassemble the two as one connection.
    return sorted({*FOLDER.glob('**/*.pcap*')} - {FOLDER / 'demo.pcap'})


def write(path, *names):
    """Writes the named captures, or else all, one after another. Returns the path as a string."""
    parts = [FOLDER / f'{name}.pcap' for name in names] or paths()
    subprocess.run(['mergecap', '-aw', path, *parts], check=True)
    return str(path)
