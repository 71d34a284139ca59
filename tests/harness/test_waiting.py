"""A wait that cannot succeed and a thread that fails both fail their test, and do not hang it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import http.client
import http.server
import signal
import subprocess
import sys
from pathlib import Path

import pytest

import kafkatest
import waiting
from threads import in_thread, serving

TESTS = Path(kafkatest.ROOT, 'tests')


def test_wait_returns_the_value():
    assert waiting.wait_until(iter([None, 0, 7]).__next__, 'a number') == 7


def test_wait_names_the_missing_event(monkeypatch):
    monkeypatch.setattr(waiting, 'TIMEOUT', 0)
    with pytest.raises(AssertionError, match='waiting for a file, but 0 s have passed'):
        waiting.wait_until(lambda: False, lambda: 'a file')


def test_wait_ends_with_the_process():
    with waiting.running(['false']) as process, pytest.raises(AssertionError, match='has exited with 1'):
        waiting.wait_until(lambda: False, 'a file', process)


def test_failed_block_kills_its_process():
    with pytest.raises(KeyError), waiting.running(['sleep', '100000']) as process:
        raise KeyError
    assert process.returncode == -signal.SIGKILL


def test_exit_of_a_thread_reaches_the_test():
    with pytest.raises(SystemExit, match='gave up'), in_thread(sys.exit, 'gave up'):
        pass


def test_exception_of_a_request_handler_reaches_the_test():
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            raise KeyError('planted')

    with pytest.raises(KeyError, match='planted'), serving(http.server.HTTPServer(('127.0.0.1', 0), Handler)) as server:
        connection = http.client.HTTPConnection(*server.server_address)
        connection.request('GET', '/')
        connection.getresponse()


def test_pytest_fails_on_an_exception_in_any_other_thread(tmp_path):
    (tmp_path / 'test_thread.py').write_text(
        'import threading\ndef test(): thread = threading.Thread(target=lambda: 1 / 0); thread.start(); thread.join()'
    )
    command = [sys.executable, '-B', TESTS / 'lib/run_pytest.py', '-c', TESTS / 'pytest.ini', tmp_path]
    result = subprocess.run(command, capture_output=True, text=True)
    assert result.returncode == 1
    assert 'ZeroDivisionError' in result.stdout
