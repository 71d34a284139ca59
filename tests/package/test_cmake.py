"""The plain CMake build: what it finds, and where it installs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import os
import re
import shutil
import tempfile
from pathlib import Path

import pytest

import chosen_wireshark
import commands
import kafkatest

ROOT = Path(kafkatest.ROOT)
PLUGINS = 'share/kafkashark/python/kafkashark/native/plugins'
NOBODY = 65534
USER = {'user': NOBODY, 'group': NOBODY, 'extra_groups': []} if os.geteuid() == 0 else {}


def install(folder: Path, prefix: str) -> list[str]:
    """Do what `cmake --install --prefix` does in the folder, with DESTDIR=stage. Return the manifest."""
    # The script is copied, because it would replace the list of the files that the user has really installed.
    script = Path(kafkatest.BUILD, 'cmake_install.cmake').read_text('utf-8')
    script = re.sub(r'file\(WRITE "[^"]*/', f'file(WRITE "{folder}/', script)
    (folder / 'install.cmake').write_text(script, 'utf-8')
    options = f'-DCMAKE_INSTALL_PREFIX={prefix}', '-DKAFKASHARK_SKIP_BYTECODE=ON'
    commands.run('cmake', *options, '-P', 'install.cmake', variables={'DESTDIR': folder / 'stage'}, cwd=folder)
    return (folder / 'install_manifest.txt').read_text('utf-8').splitlines()


@pytest.mark.parametrize('prefix', ['/usr', '/usr/local'])
def test_system_prefix_uses_the_folders_of_wireshark_and_zsh(prefix, tmp_path, require_tool):
    files = install(tmp_path, prefix)
    plugins = chosen_wireshark.plugin_folder()
    assert f'{plugins}/epan/kafkashark.so' in files
    assert any('/share/wireshark/profiles/Kafka/' in file for file in files)
    assert any(file.endswith('/wireshark/extcap/kafkashark-log') for file in files)
    assert {'NOTICE', 'Apache-2.0'} <= {Path(file).name for file in files}
    assert not any('/native/' in file or file.endswith('.pyc') for file in files)

    searched = commands.run(require_tool('zsh'), '-fc', 'print -l $fpath').stdout.splitlines()
    assert any(f'{folder}/_kafkashark' in files for folder in searched)


@pytest.mark.parametrize('prefix', ['/home/ada/my tools', 'relative'])
def test_private_prefix_gets_all_files(prefix, tmp_path):
    files = install(tmp_path, prefix)
    assert [file for file in files if not Path(file).is_relative_to(tmp_path / prefix)] == []


def test_private_prefix_keeps_no_plugin_of_an_earlier_wireshark(tmp_path):
    plugins = tmp_path / 'stage/my tools' / PLUGINS
    earlier = plugins / '3.6/epan/kafkashark.so'
    earlier.parent.mkdir(parents=True)
    earlier.touch()
    install(tmp_path, '/my tools')
    [plugin] = plugins.glob('*/epan/kafkashark.so')
    assert plugin != earlier


def test_command_in_a_private_prefix_finds_its_plugin(tmp_path):
    install(tmp_path, '/my tools')
    with tempfile.TemporaryDirectory() as home:
        prefix = shutil.move(tmp_path / 'stage/my tools', home)
        if USER:
            commands.run('chown', '-R', NOBODY, home)

        def run(*arguments: str, stdin: bytes = b'') -> str:
            environment = 'env', '-i', f'HOME={home}', f'PATH={prefix}/bin:{os.environ["PATH"]}'
            return commands.run(*environment, *arguments, stdin=stdin, cwd=home, **USER).stdout

        assert 'Produce' in run('kafkashark', 'list', '-', stdin=(ROOT / 'pcaps/demo.pcap').read_bytes())
        assert 'loads Kafkashark' in run('kafkashark', 'install')
        assert Path(home, '.config/wireshark/profiles/Kafka').is_dir()
        assert any(Path(home).glob('.*/**/extcap/kafkashark-log'))

        [series] = Path(prefix, PLUGINS).iterdir()
        series.rename(series.with_name('3.6'))
        advice = run('sh', '-c', '! kafkashark install 2>&1')
        assert 'It has one for 3.6. If Wireshark was upgraded, build Kafkashark again' in advice


def test_plain_build_is_optimized_and_needs_no_snappy_pc(tmp_path):
    pkg_config = tmp_path / 'pkg-config'
    pkg_config.write_text('#!/bin/sh\ncase " $* " in *" snappy "*) exit 1;; esac\nexec pkg-config "$@"\n')
    pkg_config.chmod(0o755)
    homebrew = tmp_path / 'homebrew'
    for file in homebrew / 'include/snappy-c.h', homebrew / 'lib/libsnappy.a':
        file.parent.mkdir(parents=True)
        file.touch()

    build = tmp_path / 'build'
    variables = {'PKG_CONFIG': pkg_config, 'HOMEBREW_PREFIX': homebrew, 'CMAKE_BUILD_TYPE': None}
    commands.run('cmake', '-GNinja', '-S', ROOT, '-B', build, variables=variables)
    assert f'{homebrew}/lib/libsnappy.a' in (build / 'build.ninja').read_text()
    for entry in json.loads((build / 'compile_commands.json').read_text()):
        assert ' -O2 ' in entry['command']
        if entry['file'].endswith('/compression/decompress.c'):
            assert f'{homebrew}/include' in entry['command']
