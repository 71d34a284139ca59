"""Reads why the plugin has refused a selector of -z kafka,select. See diagnosis/output/selection.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from typing import NamedTuple


class UnknownCause(NamedTuple):
    name: str
    causes: list[str]  # all that the plugin knows


class Unmatched(NamedTuple):
    """Some of the given clients, topics, groups or brokers are not in the capture."""

    reason: str  # a message that names them
    selects_nothing: bool  # the capture lacks all given clients, or all given topics, and so on


def find(errors: str) -> UnknownCause | Unmatched | None:
    """Return the refusal in the standard error of a run with -z kafka,facts."""
    for line in errors.split('\n'):
        if not line.startswith('{"refusal":'):
            continue
        try:
            facts = json.loads(line)
            if facts['refusal'] == 'unknown_cause':
                return UnknownCause(facts['name'], facts['causes'])
            return Unmatched(facts['reason'], facts['selects_nothing'])
        except (ValueError, KeyError):  # The line is a part of another message, which quotes an option.
            continue
    return None
