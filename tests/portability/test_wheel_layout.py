"""The wheels of all systems have the plugin and the profile where `kafkashark install` looks for them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import subprocess
import sys
import zipfile

import pytest

import kafkatest


@pytest.mark.parametrize(
    ('folder', 'variables', 'tag'),
    [
        ('plugins', {'KAFKASHARK_PLATFORM': 'macosx_11_0_universal2'}, 'macosx_11_0_universal2'),
        ('runtime/lib/x86_64-linux-gnu/wireshark/plugins', {}, 'manylinux*'),
    ],
)
def test_plugin_and_profile(tmp_path, folder, variables, tag):
    plugin = tmp_path / 'native' / folder / '4.4/epan/kafkashark.so'
    plugin.parent.mkdir(parents=True)
    plugin.write_text('mock')
    environment = dict(os.environ, KAFKASHARK_NATIVE=str(tmp_path / 'native'), **variables)
    command = [sys.executable, '-B', '-m', 'hatchling', 'build', '-t', 'wheel', '-d', tmp_path]
    subprocess.run(command, cwd=kafkatest.ROOT, env=environment, check=True)
    with zipfile.ZipFile(*tmp_path.glob(f'*-py3-none-{tag}.whl')) as wheel:
        for place in folder, 'plugins':
            assert wheel.read(f'kafkashark/native/{place}/4.4/epan/kafkashark.so') == b'mock'
        assert 'kafkashark/native/profiles/Kafka/preferences' in wheel.namelist()
