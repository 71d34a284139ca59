"""A Python with a shared start behaves like a new one, and every command also works with a start of its own.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import os
import resource
import signal
import subprocess
from pathlib import Path

import pytest

import commands
import kafkatest
import sharing
from kafkashark.command import COMMANDS, PROGRAMS
from waiting import TIMEOUT, running

pytestmark = pytest.mark.skipif(not commands.CAN_SHARE, reason='this build cannot share the start of Python')

CAPTURE = kafkatest.captures()['java44-txn']
# The arguments of each command, and a text that it must print.
RUNS = {
    'diagnose': ([CAPTURE], 'Kafka diagnosis'),
    'list': ([CAPTURE], 'EndTxn'),
    'run': (['-o', 'run.pcapng', '--', 'echo', 'recorded'], 'recorded'),
    'clients': ([CAPTURE, '--json'], '"client_id"'),
    'story': ([CAPTURE, 'AddPartitionsManager-client-1'], 'AddPartitionsToTxn'),
    'messages': (['-'], '"api":"EndTxn"'),
    'records': ([CAPTURE], '"key":"k3"'),
    'explain': ([CAPTURE, '--frame', '29'], 'Produce'),
    'report': (['-q', CAPTURE, '-o', 'report.html'], ''),
    'scan': (['-q', CAPTURE, '-o', 'dataset'], ''),
    'golden': ([CAPTURE, '--stable'], 'EndTxn'),
    'fetch-schemas': (['--offline', '.'], '0 Protobuf schemas'),
    'install': (['--help'], 'usage: kafkashark install'),
    'completion': (['bash'], 'complete '),
    'log': (['--help'], 'kafkashark log'),
    'tshark': (['-r', CAPTURE], 'EndTxn'),
}


@pytest.fixture(scope='module')
def shared():
    with sharing.shared_start() as variables:
        yield variables | {'KAFKASHARK_PYTHON': str(commands.SHARED_PYTHON)}


@pytest.mark.parametrize('name', [*COMMANDS, *PROGRAMS])
def test_a_command_does_the_same_with_its_own_start(shared, name, tmp_path):
    """The server would hide a missing import. All its children also have the same order in their sets."""
    arguments, text = RUNS[name]
    script = commands.SCRIPTS / name
    program = [script] if script.is_symlink() else [commands.KAFKASHARK, name]

    def outcome(folder, variables):
        folder.mkdir()
        result = commands.run(*program, *arguments, stdin=Path(CAPTURE).read_bytes(), variables=variables, cwd=folder)
        assert text in result.stdout
        return result.stdout.replace(str(folder), ''), result.stderr, sorted(os.listdir(folder))

    own = outcome(tmp_path / 'own', dict.fromkeys(shared))
    assert any(own)
    assert outcome(tmp_path / 'shared', shared) == own


@pytest.mark.parametrize('command', ['list', 'scan', 'report'])
def test_each_server_takes_jobs(shared, command):
    """A client that finds no server becomes a real Python, so no other test would notice that a server has failed."""
    variables = shared | {'PYTHONPATH': None}  # Then only a server has our packages.
    words = '-P', '-m', 'kafkashark', command, '--help'
    assert 'usage: ' in commands.run(commands.SHARED_PYTHON, *words, variables=variables).stdout


def in_pytest(folder, code):
    """Return a command that runs the code as a test."""
    (folder / 'test_job.py').write_text(f'import os, resource, sys, tempfile, time\ndef test():\n    {code}\n')
    return commands.SHARED_PYTHON, '-B', '-m', 'pytest', '-qs', '--disable-plugin-autoload', folder


@pytest.mark.parametrize(
    ('variables', 'is_shared'),
    [({}, True), ({'PYTHONPATH': '/nonexistent'}, False), ({'PYTHONHASHSEED': '7'}, False), ({'LC_ALL': 'C'}, False)],
)
def test_only_a_variable_that_acts_at_the_start_needs_a_new_python(shared, tmp_path, variables, is_shared):
    command = in_pytest(tmp_path, 'print("kafkashark" in sys.modules)')
    assert commands.run(*command, variables=shared | variables).stdout.startswith(f'{is_shared}\n')


def test_a_job_has_the_settings_of_its_client(shared, tmp_path):
    def prepare():
        os.umask(0o27)
        resource.setrlimit(resource.RLIMIT_NOFILE, (99, 99))

    facts = 'os.getcwd(), tempfile.gettempdir(), time.timezone, os.umask(0), resource.getrlimit(resource.RLIMIT_NOFILE)'
    command = in_pytest(tmp_path, f'print({facts}, input())')
    variables = shared | {'TZ': 'JST-9', 'TMPDIR': tmp_path}
    result = commands.run(*command, stdin='é\n'.encode(), variables=variables, cwd=tmp_path, preexec_fn=prepare)
    assert result.stdout.startswith(f'{tmp_path} {tmp_path} {-9 * 3600} {0o27} (99, 99) é\n')


@pytest.mark.parametrize(
    ('code', 'status'), [('assert False', 1), ('os._exit(42)', 42), ('os.kill(os.getpid(), 9)', -signal.SIGKILL)]
)
def test_a_client_ends_as_its_job_does(shared, tmp_path, code, status):
    assert commands.run(*in_pytest(tmp_path, code), variables=shared, status=None).returncode == status


def test_a_job_and_its_children_end_with_the_client(shared, tmp_path):
    command = in_pytest(tmp_path, 'os.system("echo waiting; cat")')
    with running(command, env=kafkatest.ENVIRONMENT | shared, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        assert client.stdout.readline() == b'waiting\n'
        client.kill()
        # The input stays open, so the output ends only if the job does.
        subprocess.run(['cat'], stdin=client.stdout, capture_output=True, timeout=TIMEOUT, check=True)
