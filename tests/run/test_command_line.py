"""Mistakes and unsupported systems fail before the program starts, and a capture named `run` is still diagnosed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import gzip
import shutil
import sys
from pathlib import Path

import pytest

import kafkatest

MARK = ['--', 'touch', 'started']


@pytest.mark.parametrize(
    ('words', 'variables', 'phrase'),
    [
        (['-o', 'absent/run.pcapng', *MARK], {}, 'absent/run.pcapng: No such file'),
        (['-o', 'tmp', *MARK], {}, 'not a regular file'),
        (['-o', '-', *MARK], {}, 'not a regular file'),
        (['-o', 'run.pcapng', 'touch', 'started'], {}, 'must follow --'),
        (['-o', 'run.pcapng', '--port', 'x', *MARK], {}, 'not a port'),
        (['-o', 'run.pcapng', *MARK], {'KAFKASHARK_JAVA_AGENT': 'absent.jar'}, 'absent.jar'),
        (['-o', 'run.pcapng', *MARK], {'KAFKASHARK_JAVA_AGENT': __file__}, 'not a valid jar'),
        (['-o', 'run.pcapng', *MARK], kafkatest.BUILTIN, 'does not load the Kafkashark plugin'),
    ],
)
def test_mistakes(run, words, variables, phrase):
    assert phrase in run.execute([run.launcher, 'run', *words], status=125, variables=variables).stderr
    assert list(run.folder.rglob('*')) == [run.temporary]


@pytest.mark.parametrize('name', ['app.py', 'link.pcapng'])
def test_file_that_is_no_capture_is_not_replaced(run, name):
    (run.folder / 'app.py').write_text('print(1)\n')
    (run.folder / 'link.pcapng').symlink_to('app.py')
    done = run.execute([run.launcher, 'run', '-o', name, *MARK], status=125)
    assert f'{name} is not a pcap or pcapng file' in done.stderr
    assert (run.folder / 'app.py').read_text() == 'print(1)\n' and not (run.folder / 'started').exists()


def test_file_that_the_program_writes_is_not_replaced(run):
    script = 'echo 42 | tee result result-1.pcapng'
    done = run.execute([run.launcher, 'run', '-o', 'result', '--', 'sh', '-c', script], status=125)
    assert 'result is not replaced' in done.stderr and 'the capture is result-2.pcapng' in done.stderr
    assert [(run.folder / name).read_text() for name in ('result', 'result-1.pcapng')] == ['42\n'] * 2
    assert (run.folder / 'result-2.pcapng').read_bytes().startswith(b'\n\r\r\n')


def test_the_program_may_replace_our_package(run, plain):
    checkout = run.folder / 'checkout'
    for name in 'python', 'scripts', 'profile':
        shutil.copytree(Path(kafkatest.ROOT, name), checkout / name)
    (checkout / 'generated').symlink_to(Path(kafkatest.ROOT, 'generated'))
    code = f"""Producer(dial({plain})).produce('a')
for folder, _, names in os.walk('checkout/python'):
    for name in names:
        if name.endswith(('.py', '.pyc')): os.remove(f'{{folder}}/{{name}}')"""
    variables = {'KAFKASHARK_BUILD': kafkatest.BUILD, 'KAFKASHARK_PYTHON': sys.executable}
    run.execute([checkout / 'scripts/kafkashark', *run.command(code)[1:]], variables=variables)
    assert run.keys() == ['a']


@pytest.mark.parametrize('change', [bytes, gzip.compress, lambda _: b''], ids=['pcap', 'compressed', 'empty'])
def test_capture_or_empty_file_is_replaced(run, change):
    (run.folder / 'old').write_bytes(change(Path(kafkatest.ROOT, 'pcaps/demo.pcap').read_bytes()))
    run.execute([run.launcher, 'run', '-o', 'old', '--', 'true'])
    assert (run.folder / 'old').read_bytes().startswith(b'\n\r\r\n')


@pytest.mark.parametrize('library', [None, b'for another C library'])
def test_missing_or_unusable_library(run, library):
    folder = run.folder / 'build/recorder'
    folder.mkdir(parents=True)
    if library:
        (folder / 'recorder.so').write_bytes(library)
    done = run(MARK[1:], '--port', 9094, status=125, variables={'KAFKASHARK_BUILD': str(folder.parent)})
    assert ('needs glibc' if library else 'is not installed') in done.stderr
    assert done.stderr.endswith('tcp port 9094\n') and not (run.folder / 'started').exists()


def test_only_the_version_of_pytest_needs_no_output_file(run):
    python = [run.launcher, 'run', '--', sys.executable]
    done = run.execute([*python, '-m', 'pytest', '--version'])
    assert done.stdout.startswith('pytest ') and not done.stderr
    assert '-o FILE is missing' in run.execute([*python, '--version'], status=125).stderr


def test_other_system(run):
    code = """import sys; from kafkashark import command; from kafkashark.base import system
system.IS_LINUX = False; sys.modules.update(fcntl=None, resource=None); command.main()"""
    variables = {'PYTHONPATH': str(Path(kafkatest.ROOT, 'python'))}
    done = run.execute([sys.executable, '-c', code, 'run', '-o', 'a.pcapng', *MARK], status=125, variables=variables)
    assert 'only on Linux' in done.stderr and 'sudo tcpdump' in done.stderr


@pytest.mark.parametrize('is_folder', [False, True])
def test_capture_named_run(run, is_folder):
    if is_folder:
        (run.folder / 'run').mkdir()
    shutil.copy(Path(kafkatest.ROOT, 'pcaps/demo.pcap'), run.folder / 'run')
    for more in [], ['--port', '9092'], ['--', '-o', 'kafka.slow_ms:200']:
        expected = run.execute([run.launcher, 'diagnose', 'run', *more]).stdout
        assert 'Kafka diagnosis' in expected and run.execute([run.launcher, 'run', *more]).stdout == expected
    assert 'must follow --' in run.execute([run.launcher, 'run', '-o', 'a', 'true'], status=125).stderr
    assert run(['echo', 'recorded']).stdout == 'recorded\n'


def test_control_characters_in_paths_are_escaped(run, plain):
    name = 'a\x1b[2Jb'
    for done in (
        run(f'Producer(dial({plain}))', '-o', name),
        run(['true'], '-o', f'absent/{name}', status=125),
        run([f'absent/{name}'], status=127),
    ):
        assert r'a\x1b[2Jb' in done.stderr and '\x1b' not in done.stderr
