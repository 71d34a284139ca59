"""The hook that builds the plugin for pip.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import subprocess
import sys
import zipfile

import pytest

import kafkatest


@pytest.mark.usefixtures('python_packages')
def test_failed_build_costs_only_the_plugin(tmp_path):
    # As with Homebrew, there is no snappy.pc, and the build must still be attempted.
    for name, script in ('cmake', 'exit 1'), ('pkg-config', '[ "$2" != snappy ]'):
        (tmp_path / name).write_text(f'#!/bin/sh\n{script}\n')
        (tmp_path / name).chmod(0o755)
    environment = dict(os.environ, PATH=f'{tmp_path}:{os.environ["PATH"]}', CC='cc', KAFKASHARK_NATIVE='')
    command = [sys.executable, '-B', '-m', 'hatchling', 'build', '-t', 'wheel', '-d', tmp_path]
    subprocess.run(command, cwd=kafkatest.ROOT, env=environment, check=True)
    with zipfile.ZipFile(*tmp_path.glob('*-py3-none-any.whl')) as wheel:
        assert b'the build failed' in wheel.read('kafkashark/native/not-built.txt')
        assert any(name.endswith('.data/data/share/man/man1/kafkashark.1') for name in wheel.namelist())


@pytest.mark.usefixtures('python_packages')
def test_an_old_compiler_is_named(tmp_path):
    environment = dict(os.environ, CC='cc -U__clang__ -U__GNUC__ -D__GNUC__=15', KAFKASHARK_NATIVE='')
    command = [sys.executable, '-B', '-m', 'hatchling', 'build', '-t', 'wheel', '-d', tmp_path]
    subprocess.run(command, cwd=kafkatest.ROOT, env=environment, check=True)
    with zipfile.ZipFile(*tmp_path.glob('*-py3-none-any.whl')) as wheel:
        assert b'GCC 16' in wheel.read('kafkashark/native/not-built.txt')
