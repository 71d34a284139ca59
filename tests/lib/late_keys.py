"""Builds a pcapng file that has its TLS keys after some of its packets.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import tempfile
from pathlib import Path

from kafkashark.capture import capture_file, late_secrets, writing
from tlstraffic import TlsTraffic

ETHERNET = 1


def with_secrets_after(net: TlsTraffic, frames: int) -> bytes:
    """Return the file, with the key log after this many frames."""
    with tempfile.TemporaryDirectory() as folder, net.save(Path(folder))[0].open('rb') as file:
        packets = list(capture_file.read_pcap(file))
    blocks = [writing.packet_block(0, time, length, data) for _, time, _, length, data in packets]
    secrets = capture_file.Secrets(late_secrets.TLS_KEY_LOG, net.key_log().encode())
    blocks.insert(frames, writing.secrets_block(secrets))
    return writing.section_block() + writing.interface_block(ETHERNET) + b''.join(blocks)
