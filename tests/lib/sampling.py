"""Chooses the cases of a slow test that plain scripts/test runs. The file of such a test has the tier "sampled".

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import hashlib
import math
import os
import re
from pathlib import Path

import kafkatest
lazy from changed_files import NoHistory, changed_files

SHARE = 1 / 4
SEED = 1
ABOUT_SECRETS = re.compile('secret|password|conceal')  # Tests with such a name always run.


def is_wanted():
    """scripts/test sets the first variable for the whole run, and ctest sets the second for a slow test."""
    return bool(os.environ.get('KAFKASHARK_SAMPLE') and os.environ.get('KAFKASHARK_IS_SLOW'))


def edited_files():
    with contextlib.chdir(kafkatest.ROOT), contextlib.suppress(NoHistory):
        return {path.resolve() for path in changed_files()}
    return set()


def divided(cases, name_of):
    """Return the sample and the rest. Unlike random.sample(), this keeps nearly the same one when a case is added."""
    ranked = sorted(cases, key=lambda case: hashlib.sha256(f'{SEED} {name_of(case)}'.encode()).digest())
    count = math.ceil(SHARE * len(ranked))
    return ranked[:count], ranked[count:]


def chosen(names):
    """Return the names of the cases that a test program runs."""
    return divided(names, str)[0] if is_wanted() else names


def left_out(items):
    """Return pytest's cases that are not in the sample. A file that the contributor has edited runs whole."""
    edited = edited_files()
    candidates = [
        item for item in items if Path(item.path).resolve() not in edited and not ABOUT_SECRETS.search(item.name)
    ]
    return divided(candidates, lambda item: item.name)[1]
