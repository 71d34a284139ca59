"""The progress bars and the summary of a scan or a report, on standard error.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import os
import sys
import threading
from collections.abc import Iterator
from typing import Any

import tqdm

from kafkashark.base import program, terminal


@contextlib.contextmanager
def bar(is_quiet: bool, **settings: Any) -> Iterator[Any]:
    """Yield a bar of tqdm whose clock also runs during a long step, such as one large capture."""
    done = threading.Event()
    with tqdm.tqdm(disable=is_quiet or None, **settings) as progress:

        def refresh() -> None:
            while not progress.disable and not done.wait(terminal.PROGRESS_SECONDS):
                progress.refresh()

        thread = threading.Thread(target=refresh, daemon=True)
        thread.start()
        try:
            yield progress
        finally:
            done.set()
            thread.join(1)  # Ctrl-C within tqdm may leave its lock held


def summarize(text: str) -> None:
    width = os.get_terminal_size(sys.stderr.fileno()).columns if terminal.is_terminal(sys.stderr) else None
    print(*terminal.wrapped(f'{program.name}: {text}', width, '  '), sep='\n', file=sys.stderr, flush=True)
