#!/usr/bin/env python3
"""Writes a capture of TLS 1.3 that begins in the middle, for outputs.py. It runs on Linux for both systems.

    middle_capture.py FOLDER

SPDX-License-Identifier: GPL-2.0-or-later
"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / 'lib'))
import kafkatraffic
import tlsrecords
from tlstraffic import TlsTraffic


def main(folder: Path) -> None:
    net = TlsTraffic()
    net.log_other_sessions(20)
    for name in 'tls13-aes128', 'tls13-aes256':
        client = net.connect_tls(tlsrecords.SUITES[name], name, late=True, padding=16)
        client.skip(records=5_000_000_000)  # This does not fit into a long on Windows.
        client.metadata()
        lost = len(net.frames) + 20
        client.produce(kafkatraffic.batch(50, size=1000))
        del net.frames[lost]
        client.key_update(True, asks_peer=True)
        client.ask('Heartbeat', 2, GroupId=f'after-{name}', MemberId='a').answer()
        client.produce(kafkatraffic.batch(2, size=5))

    folder.mkdir(parents=True, exist_ok=True)
    net.save_with_secrets(folder, 'middle')
    (folder / 'middle.keys').write_text(net.key_log(), encoding='ascii', newline='\r\n')  # as Java does on Windows


if __name__ == '__main__':
    main(Path(sys.argv[1]))
