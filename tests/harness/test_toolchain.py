"""scripts/toolchain fetches the tools that are too old, or names all of them. The tools and micromamba are mocks.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import kafkatest

BASIC_TOOLS = 'bash', 'chmod', 'cp', 'dirname', 'ln', 'mkdir', 'mktemp', 'mv', 'rm', 'sed', 'uname'
CURRENT = {
    'cc': ':',
    'cmake': 'echo cmake version 4.4.0',
    'python3': f'exec "{sys.executable}" "$@"',
    'javac': 'echo javac 25',
    'mvn': 'echo Apache Maven 3.10.0',
}
OLD = {
    'cc': 'exit 1',
    'cmake': 'echo cmake version 3.31.6',
    'python3': 'echo Python 3.9.2',
    'javac': 'echo javac 21.0.8',
    'mvn': r"printf '\033[1mApache Maven 3.9.9\033[m\n'",
}
COMPILER = 'GCC 16 or Clang 22, as cc or in the variable CC'
PYTHON = 'Python 3.15, as python3 or python3.15'
# It is called as `micromamba create -q -y -p PREFIX ... PACKAGE`, and puts all current tools into each prefix.
MICROMAMBA = """
for package; do :; done
echo "$package" >>"$HOME/fetched"
mkdir -p "$5/lib/gcc/target/16" "$5/ssl"
echo '%{!static:-rpath /conda/lib} -lc' >"$5/lib/gcc/target/16/specs"
cp -R "$HOME/current" "$5/bin"
cp "$5/bin/cc" "$5/bin/$(uname -m)-conda-linux-gnu-gcc"
"""


def add_programs(folder, scripts):
    folder.mkdir(parents=True, exist_ok=True)
    for name, script in scripts.items():
        (folder / name).write_text(f'#!/bin/sh\n{script}\n')
        (folder / name).chmod(0o755)


@pytest.fixture
def build(tmp_path):
    return tmp_path / 'the build'


@pytest.fixture
def run(tmp_path, build):
    """run(PROGRAMS, SCRIPT, ARGUMENT...) runs one of our scripts on a system that has only these programs."""
    add_programs(tmp_path / 'current', CURRENT)
    (tmp_path / 'bin').mkdir()
    for name in BASIC_TOOLS:
        (tmp_path / 'bin' / name).symlink_to(shutil.which(name))

    def run_script(programs, script='toolchain', *arguments, **variables):
        add_programs(tmp_path / 'bin', programs)
        environment = {'PATH': tmp_path / 'bin', 'HOME': tmp_path, 'KAFKASHARK_BUILD': build} | variables
        command = Path(kafkatest.ROOT, 'scripts', script), *arguments
        return subprocess.run(command, env=environment, capture_output=True, text=True)

    return run_script


def listed(result):
    assert (result.returncode, result.stdout) == (1, '')
    return [line.strip() for line in result.stderr.splitlines() if line.startswith(' ')]


@pytest.mark.parametrize(
    ('command', 'more'),
    [(['demo'], []), (['test', '--quick'], []), (['test', '--all'], ['Java 25, with javac', 'Maven 3.10'])],
)
def test_one_message_comes_before_anything_is_installed(run, build, command, more):
    result = run(OLD | {'apt-get': 'echo called apt'}, *command)
    assert listed(result) == [COMPILER, 'CMake 4.4', PYTHON, *more]
    assert 'micromamba' in result.stderr.splitlines()[-1]
    assert not build.exists()


@pytest.mark.parametrize('later', [{}, {'cmake': 'echo cmake version 4.10.1'}, {'cmake': 'echo cmake version 5.0.0'}])
def test_current_tools_are_used_as_they_are(run, build, tmp_path, later):
    result = run(CURRENT | later | {'micromamba': MICROMAMBA}, 'toolchain', '--java')
    assert (result.returncode, result.stdout, result.stderr) == (0, '', '')
    assert not (tmp_path / 'fetched').exists()
    assert os.listdir(build / 'toolchain/bin') == ['python3']


def test_python_may_have_its_version_in_its_name(run, build):
    assert run(CURRENT | {'python3': OLD['python3'], 'python3.15': CURRENT['python3']}).returncode == 0
    assert (build / 'toolchain/bin/python3').samefile(sys.executable)


def test_only_the_old_tools_are_fetched_and_only_once(run, tmp_path):
    programs = OLD | {'cc': CURRENT['cc'], 'micromamba': MICROMAMBA}
    assert [run(programs).returncode for _ in range(2)] == [0, 0]
    assert (tmp_path / 'fetched').read_text().split() == ['cmake=4.4', 'python=3.15']


def test_the_fetched_compiler_adds_an_rpath_only_for_sanitizers(run, build):
    assert run(CURRENT | {'cc': OLD['cc'], 'micromamba': MICROMAMBA}).returncode == 0
    assert (build / 'toolchain/gcc/lib/gcc/target/16/specs').read_text() == '%{fsanitize=*:-rpath /conda/lib} -lc\n'
    subprocess.run([build / 'toolchain/bin/cc'], check=True)


def test_a_chosen_compiler_is_not_replaced(run, tmp_path):
    programs = OLD | {'micromamba': MICROMAMBA, 'clang': CURRENT['cc']}
    refused = run(programs, CC='cc')
    assert listed(refused)[0] == f'{COMPILER}, which is now cc' and 'unset CC' in refused.stderr
    assert run(programs, CC='clang').returncode == 0
    assert 'gcc' not in (tmp_path / 'fetched').read_text()


@pytest.mark.parametrize(('tools', 'is_kept'), [(CURRENT, True), (OLD, False)], ids=['current', 'old'])
def test_a_build_forgets_only_older_tools(run, build, tmp_path, tools, is_kept):
    add_programs(build / 'python/bin', {'python': tools['python3'], 'cc': tools['cc']})
    (build / 'python/pyvenv.cfg').touch()
    (build / 'CMakeCache.txt').write_text(f'CMAKE_C_COMPILER:FILEPATH={build}/python/bin/cc\n')
    result = run(CURRENT)
    assert result.returncode == 0
    assert [(build / name).exists() for name in ('CMakeCache.txt', 'python')] == [is_kept, is_kept]
    assert result.stdout.count('too old') == (0 if is_kept else 2)


def test_the_compiler_of_the_build_serves_further_builds(run, build, tmp_path):
    build.mkdir()
    (build / 'CMakeCache.txt').write_text(f'CMAKE_C_COMPILER:FILEPATH={tmp_path}/current/cc\n')
    assert run(CURRENT | {'cc': OLD['cc']}).returncode == 0
    assert (build / 'toolchain/bin/cc').samefile(tmp_path / 'current/cc')


@pytest.mark.parametrize('programs', [{}, {'python3': 'echo Unknown option: $1 >&2; exit 2'}], ids=['none', '3.10'])
def test_the_command_says_that_it_has_no_python(run, programs):
    result = run(programs, 'kafkashark', '--version')
    assert (result.returncode, result.stderr.count('\n')) == (127, 1)
    assert 'needs Python 3.15' in result.stderr


@pytest.mark.parametrize(('first_word', 'error'), [('-m', 'SystemExit'), ('script.py', 'ImportError')])
def test_the_package_refuses_an_older_python(first_word, error):
    code = f"""import sys
sys.version_info, sys.argv = (3, 11), ['{first_word}']
try: import kafkashark
except {error} as refusal: print(refusal)"""
    output = subprocess.check_output([sys.executable, '-Bc', code], cwd=Path(kafkatest.ROOT, 'python'), text=True)
    assert output.startswith('kafkashark needs Python 3.15 or later')
