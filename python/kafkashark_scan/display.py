"""The progress bars of a scan or a report, on standard error.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import threading
from collections.abc import Iterator
from typing import Any

import tqdm

from kafkashark.base import terminal


@contextlib.contextmanager
def bar(is_quiet: bool, **settings: Any) -> Iterator[Any]:
    """Yield a bar of tqdm whose clock also runs during a long step, such as one large capture."""
    done = threading.Event()
    disable = True if is_quiet else None  # With None, tqdm shows the bar only on a terminal.
    with tqdm.tqdm(disable=disable, **settings) as progress:

        def refresh() -> None:
            while not progress.disable and not done.wait(terminal.PROGRESS_SECONDS):
                progress.refresh()

        thread = threading.Thread(target=refresh, daemon=True)
        thread.start()
        try:
            yield progress
        finally:
            done.set()
            thread.join(timeout=1)  # Ctrl-C within tqdm may leave its lock held, and then the thread never ends.
