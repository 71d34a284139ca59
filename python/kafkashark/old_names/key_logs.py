"""The released name of tshark.key_logs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from kafkashark.tshark.key_logs import *


def warnings(options: list[str]) -> Iterator[str]:
    """Name the key logs among tshark's options that have no keys."""
    paths = (match['path'] for match in map(OPTION.fullmatch, options) if match)
    return (f'{path}: no line has the form of a TLS key log' for path in paths if not has_keys(path))
