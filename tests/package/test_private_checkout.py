"""scripts/tshark works in a folder that only its owner can enter, such as /root.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import shutil
from pathlib import Path

import kafkatest

DEMO = Path(kafkatest.ROOT, 'pcaps/demo.pcap')


def test_tshark_loads_the_plugin_and_writes_a_file(build_dir, tmp_path):
    tmp_path.chmod(0o700)
    shutil.copytree(build_dir / 'plugins', tmp_path / 'plugins')
    shutil.copy(build_dir / 'VERSION', tmp_path)
    environment = kafkatest.OWN_START | {'KAFKASHARK_BUILD': str(tmp_path)}
    assert f'is loaded: {tmp_path}' in kafkatest.tshark('--check', environment=environment)

    written = tmp_path / 'written.pcap'
    kafkatest.tshark('-r', str(DEMO), '-Fpcap', '-w', str(written), environment=environment)
    assert written.read_bytes() == DEMO.read_bytes()
