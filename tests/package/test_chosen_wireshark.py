"""KAFKASHARK_TSHARK chooses the Wireshark of the build and of the commands, and no other one is used in silence.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
from pathlib import Path

import pytest

import commands
import kafkatest
from kafkashark.base import wireshark

PROJECT = f"""
cmake_minimum_required(VERSION 4.4)
project(sample C)
include(GNUInstallDirs)
find_package(PkgConfig REQUIRED)
include("{kafkatest.ROOT}/cmake/Wireshark.cmake")
message(NOTICE "plugins: ${{wireshark_plugins}}")
"""


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)
    return path


def installation(prefix, series, description=None):
    """Return the tshark of a mock Wireshark. `description` is how its headers are found, if it has any."""
    plugins = f'lib/wireshark/plugins/{series}'
    if description:
        (prefix / 'include/wireshark').mkdir(parents=True)
    if description == 'cmake':
        text = f'set(Wireshark_VERSION {series}.1)\nset(Wireshark_PLUGIN_INSTALL_DIR "{prefix}/{plugins}")\n'
        write(prefix / 'lib/cmake/wireshark/WiresharkConfig.cmake', text + 'add_library(epan INTERFACE IMPORTED)\n')
    elif description == 'pkg-config':
        text = f'prefix={prefix}\nplugindir={plugins}\nName: Wireshark\nDescription: mock\nVersion: {series}.1\n'
        write(prefix / 'lib/pkgconfig/wireshark.pc', text)
    return write(prefix / 'bin/tshark', f'#!/bin/sh\necho "TShark (Wireshark) {series}.1"\n')


def configure(folder, tshark, status=0):
    """Return what CMake says, on one line."""
    write(folder / 'CMakeLists.txt', PROJECT)
    variables = {'KAFKASHARK_TSHARK': tshark, 'PKG_CONFIG_PATH': ''}
    options = '-GNinja', '-DWIRETAP=wiretap'
    done = commands.run('cmake', '-S', folder, '-B', folder / 'build', *options, variables=variables, status=status)
    return ' '.join(done.stderr.partition('CMake Warning')[0].split())  # WIRETAP may be unused.


@pytest.mark.parametrize('description', ['cmake', 'pkg-config'])
def test_an_existing_build_follows_the_variable(tmp_path, description):
    for series in '8.0', '8.2':
        prefix = tmp_path.resolve() / series
        said = configure(tmp_path, installation(prefix, series, description))
        assert f'plugins: {prefix}/lib/wireshark/plugins/{series}' in said
    assert configure(tmp_path, '') == said


def test_a_relative_path_is_not_looked_up_on_the_path(tmp_path):
    assert 'Set it to an absolute one' in configure(tmp_path, './tshark', status=1)


def test_a_link_chooses_the_installation_of_its_target(tmp_path):
    (tmp_path / 'tshark-8').symlink_to(installation(tmp_path / 'own', '8.0', 'cmake'))
    assert '/own/lib/wireshark/plugins/8.0' in configure(tmp_path, tmp_path / 'tshark-8')


def test_the_headers_of_another_series_are_not_used(tmp_path):
    said = configure(tmp_path, installation(tmp_path / 'own', '8.0'), status=1)
    assert 'the headers of that series were not found' in said
    assert '--component Development' in said


def test_a_prefix_in_place_of_the_program_is_named(tmp_path):
    installation(tmp_path / 'own', '8.0', 'cmake')
    assert 'Set it to PREFIX/bin/tshark' in configure(tmp_path, tmp_path / 'own', status=1)


def test_the_script_of_the_checkout_chooses_nothing(tmp_path):
    series = '.'.join(map(str, kafkatest.series()))
    assert configure(tmp_path, kafkatest.TSHARK).endswith(f'/plugins/{series}')


def test_a_tshark_of_another_series_is_not_run_without_the_plugin(tmp_path):
    variables = {'KAFKASHARK_TSHARK': installation(tmp_path, '8.0')}
    done = commands.run(
        kafkatest.TSHARK, '-r', Path(kafkatest.ROOT, 'pcaps/demo.pcap'), variables=variables, status=126
    )
    assert f'but {tmp_path}/bin/tshark is 8.0' in done.stderr


def test_the_commands_take_editcap_from_the_same_installation(tmp_path, monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', str(installation(tmp_path, '8.0')))
    editcap = write(tmp_path / 'bin/editcap', '')
    assert os.path.samefile(wireshark.find_program('editcap'), editcap)
    assert wireshark.find_program('mergecap')
