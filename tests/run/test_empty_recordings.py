"""An empty capture names the cause that applies, and no other.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import os
import random
import re
import shutil
import types
from pathlib import Path

import pytest

from kafkashark.commands.run import executables, obstacles

MAIN = 'int main(void) { return 0; }'
GO = '__attribute__((section(".go.buildinfo"))) char info[] = "Go";' + MAIN


@pytest.fixture
def build(run, require_tool):
    def compile_source(name, source, *options):
        run.execute([require_tool('cc'), '-xc', '-', '-o', name, *options], stdin=source)

    return compile_source


def causes(done):
    return re.findall(r'^  (\S.*)\.$', done.stderr, re.MULTILINE)


@pytest.mark.parametrize(
    'command',
    [
        ['./client'],
        ['sh', '-c', 'cd tmp; ../client; ../client; ./absent; true'],
        ['env', 'PATH=/absent:.', 'client'],
        'import subprocess; subprocess.run("./client")',
        'os.posix_spawn("./client", ["client"], os.environ); os.wait()',
    ],
)
def test_static_program(run, build, command):
    build('client', MAIN, '-static')
    (cause,) = causes(run(command))
    assert 'client is linked statically' in cause


def test_go_but_not_with_librdkafka(run, build):
    build('pure', GO)
    build('confluent', GO + 'char name[] = "kafka._Cfunc_rd_kafka_new";')
    (cause,) = causes(run(['sh', '-c', './pure; ./confluent']))
    assert cause.startswith('./pure is a Go program')


@pytest.mark.parametrize('option', ['-i', '-uLD_PRELOAD', '-uKAFKASHARK_RECORDING'])
def test_cleared_environment(run, option):
    (cause,) = causes(run(['env', option, 'true']))
    assert cause.startswith('true did not inherit')


@pytest.mark.parametrize(
    ('library', 'symbol', 'phrase'),
    [
        ('./librdkafka.so.1', 'zend_error', 'LD_PRELOAD=./librdkafka.so.1'),
        ('./librdkafka.so.1', 'other', 'no obstacle'),
        ('./libnetty_transport_native_io_uring.so', 'other', 'traffic through io_uring'),
    ],
)
def test_libraries(run, build, library, symbol, phrase):
    build(library, 'int unused;', '-shared')
    source = f'#include <dlfcn.h>\nint {symbol}; int main(void) {{ return !dlopen("{library}", RTLD_NOW); }}'
    build('host', source, '-rdynamic')
    assert phrase in run(['./host']).stderr


def test_musl_and_32_bits(run, build):
    build('alpine', MAIN, '-Wl,-dynamic-linker,/absent/ld-musl.so.1')
    (run.folder / 'old').write_bytes(executables.ELF_32 + bytes(64))
    (run.folder / 'old').chmod(0o700)
    musl, old = causes(run(['sh', '-c', './alpine; ./old; true']))
    assert musl.startswith('./alpine uses musl') and old == './old is a 32-bit program'


@pytest.mark.parametrize(('name', 'phrase'), [('docker', 'in a container'), ('sudo', 'another user')])
def test_starter_is_only_a_possible_cause(run, name, phrase):
    (run.folder / name).symlink_to('/bin/sh')
    done = run([f'./{name}', '-c', ':'])
    (cause,) = causes(done)
    assert phrase in cause and 'Possible cause:' in done.stderr


@pytest.mark.parametrize(
    ('mode', 'attributes', 'phrase'),
    [(0o4700, [], 'set-user-ID'), (0o2710, [], 'set-group-ID'), (0o700, ['security.capability'], 'capabilities')],
)
def test_privileges_count_only_where_linux_grants_them(tmp_path, monkeypatch, mode, attributes, phrase):
    program = tmp_path / 'program'
    script = tmp_path / 'script'
    mount = types.SimpleNamespace(f_flag=0)
    shutil.copy('/bin/true', program)
    script.write_text('#!/bin/sh')
    for path in program, script:
        path.chmod(mode)
    monkeypatch.setattr(os, 'getuid', lambda: -1)
    monkeypatch.setattr(os, 'getgid', lambda: -1)
    monkeypatch.setattr(os, 'listxattr', lambda _: attributes)
    monkeypatch.setattr(os, 'statvfs', lambda _: mount)
    assert phrase in executables.obstacle_of(str(program))
    assert executables.obstacle_of(str(script)) == ''
    mount.f_flag = os.ST_NOSUID
    assert executables.obstacle_of(str(program)) == ''


def test_search_for_a_library_is_no_cause(run):
    assert 'no obstacle' in run('import ctypes.util; ctypes.util.find_library("m")').stderr


def test_capture_with_kafka_needs_no_cause(run, plain):
    assert causes(run(f'os.system("env -i true"); Producer(dial({plain}))')) == []


def test_kernel_without_cookies(monkeypatch):
    monkeypatch.setattr(obstacles, 'SO_COOKIE', 9999)
    (cause,) = obstacles.Obstacles([]).to_traffic()
    assert 'SO_COOKIE' in cause


def test_damaged_programs_raise_nothing(tmp_path):
    rng = random.Random(1)
    original = Path('/bin/true').read_bytes()
    for _ in range(300):
        image = bytearray(original)
        image[rng.randrange(16, 200)] = rng.randrange(256)
        (tmp_path / 'program').write_bytes(image[: rng.choice([0, 20, 100, None, None, None])])
        executables.obstacle_of(str(tmp_path / 'program'))
