"""Decides whether a value of --client or --topic with an asterisk is a pattern, or a name in the capture.

An exact name wins. A command that prints while it reads must know that in advance, so it makes a silent pass.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse

from kafkashark.base.terminal import Progress
from kafkashark.tshark import channel
from kafkashark.tshark.runner import HEADERS_ONLY

from . import exchange_lines, options, reading
from .inputs import Inputs


class Search(reading.Probe):
    """A pass that finds which values of one kind occur literally. Selectors of two kinds would limit each other."""

    def __init__(self, inputs: Inputs, decoding: list[str], kind: str, values: list[str]) -> None:
        selectors = [f'-zkafka,only,{kind}={value}' for value in values]
        # The selectors need a statistic that applies them. This one prints the least.
        statistic = f'-z{exchange_lines.STATISTIC},errors'
        super().__init__(inputs, [*HEADERS_ONLY, *decoding, statistic, *selectors])
        self.found: set[options.Selector] = set()
        self._kind = kind

    def subscribe(self, router: channel.Router) -> None:
        super().subscribe(router)
        router.on(channel.Selected, self._add_result)

    def _add_result(self, result: channel.Selected) -> None:
        for value in result['names'][self._kind]['matched']:
            self.found.add((self._kind, value))


def find(arguments: argparse.Namespace, inputs: Inputs, progress: Progress) -> set[options.Selector]:
    """Return the selectors that look like patterns, but are names in the capture. A pipe cannot be searched."""
    found: set[options.Selector] = set()
    for kind in options.PATTERN_KINDS:
        values = [value for value in getattr(arguments, kind) if '*' in value]
        if values and not inputs.has_pipe:
            search = Search(inputs, arguments.decoding, kind, values)
            search.read(progress, 'Checking names')
            found |= search.found
    return found
