"""Finds the messages that do not decode with the size or the header that was added to them.

Such a *misfit* says nothing about its sender, because the paste may lack bytes or have too many.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import NamedTuple

from kafkashark.base import apis

from . import trials
from .capture import MISFIT_MARK
from .dumps import Dump
from .links import Part
from .trials import MAX_TRIED, Kind, Trial, Verdict


class Completed(NamedTuple):
    """A message to which a size or a header was added."""

    dump: Dump
    part: Part
    kind: Kind
    added: str  # such as "a size"

    def trial(self) -> Trial:
        return Trial(self.kind, self.part.data[4:], self.part.missing, limit=len(self.part.data))

    def remark(self) -> str:
        return self.dump.remark(
            f'added {self.added}, but the bytes then do not fit the schema of {self.kind}s. The paste may lack bytes, '
            'have too many, or be another message, so the values shown may be wrong'
        )


class Misfits:
    """Collects the messages that were completed, and checks those that no trial has covered in one run of tshark."""

    def __init__(self) -> None:
        self._found: list[Completed] = []
        self._untried: list[Completed] = []

    def add(self, message: Completed, verdict: Verdict | None) -> None:
        """Take a message, with its verdict if it has been tried as its kind."""
        api = apis.find(str(message.kind.key))
        if not api or not api.has_version(message.kind.version):  # There is no schema that it could fit.
            return
        if verdict is None or len(message.part.data) > MAX_TRIED:
            self._untried.append(message)
        elif not verdict.fits:
            self._found.append(message)

    def mark(self) -> list[str]:
        """Mark the part of each misfit, and return a remark on each."""
        verdicts = trials.run(message.trial() for message in self._untried)
        misfits = self._found
        for message, verdict in zip(self._untried, verdicts, strict=True):
            if not verdict.fits:
                misfits.append(message)
        self._found = []
        self._untried = []
        misfits.sort(key=lambda message: (message.dump.source, message.dump.line))
        for message in misfits:
            message.part.mark = MISFIT_MARK
        return [message.remark() for message in misfits]
