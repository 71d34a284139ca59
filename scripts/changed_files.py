"""Finds the files that a contributor has changed, for the option --changed of scripts/lint and scripts/test.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import os
import shutil
import subprocess
from pathlib import Path

# The first of these that exists is the published state. Without a remote, that is the local main branch.
PUBLISHED = 'origin/HEAD', 'origin/main', '@{upstream}', 'main'


class NoHistory(Exception):
    """The project is no clone, as in a source archive, or git cannot read it."""


def git(*arguments: str) -> str:
    result = subprocess.run(['git', *arguments], capture_output=True)
    if result.returncode:
        raise NoHistory(os.fsdecode(result.stderr).partition('\n')[0])
    return os.fsdecode(result.stdout)


def last_published_commit() -> str:
    for name in PUBLISHED:
        with contextlib.suppress(NoHistory):
            return git('merge-base', 'HEAD', name).strip()
    return 'HEAD'


def changed_files() -> set[Path]:
    """Return the files of the current folder that are new, or differ from the last published commit."""
    if not Path('.git').exists():
        raise NoHistory('this is not a clone')
    if not shutil.which('git'):
        raise NoHistory('git is not installed')
    untracked = git('ls-files', '-z', '--others', '--exclude-standard')
    edited = git('diff', '-z', '--name-only', last_published_commit(), '--')
    return {Path(name) for name in (edited + untracked).split('\0') if name}
