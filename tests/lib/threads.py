"""Threads whose exceptions fail the test that started them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import ssl
import sys
import threading

from waiting import TIMEOUT


@contextlib.contextmanager
def in_thread(function, *arguments):
    """Runs a function beside the block, then waits for it and raises its exception. A failed block does not wait."""
    errors = []

    def run():
        try:
            function(*arguments)
        except BaseException as error:  # includes SystemExit, which a thread would discard silently
            errors.append(error)

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    try:
        yield
        thread.join(TIMEOUT)
        assert not thread.is_alive(), f'{function} has not returned within {TIMEOUT} s'
    finally:
        if errors:
            raise errors[0]


@contextlib.contextmanager
def serving(server):
    """Runs a socketserver beside the block and closes it. Raises the first exception of a request handler."""
    errors = []

    def record_error(*_):
        if not isinstance(sys.exception(), ConnectionError | ssl.SSLError):  # clients may disconnect at any time
            errors.append(sys.exception())

    server.handle_error = record_error
    with server, in_thread(server.serve_forever, 0.01):
        try:
            yield server
        finally:
            server.shutdown()
            if errors:
                raise errors[0]
