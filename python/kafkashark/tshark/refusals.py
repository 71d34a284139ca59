"""Reads why the plugin has refused a selector of -z kafka,select. See diagnosis/output/selection.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import cast

from . import channel

Refusal = channel.UnknownCause | channel.Unmatched


def find(errors: str) -> Refusal | None:
    """Return the refusal in the standard error of a run with plugin.FACTS."""
    for line in errors.encode(errors='replace').splitlines(keepends=True):
        kind = channel.kind_of(line)
        if kind is channel.UnknownCause or kind is channel.Unmatched:
            try:
                refusal = channel.decode(kind, line)
            except ValueError:  # The line is a part of another message, which quotes an option.
                continue
            if refusal.keys() == kind.__required_keys__:
                return cast('Refusal', refusal)
    return None
