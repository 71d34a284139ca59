"""Masks the parts of names and values that `--ignore '/REGEX/'` matches.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import bisect
import re
from collections.abc import Callable, Iterable

from kafkashark.base.program import Failure
from kafkashark.concealing.secret_apis import MASK

from ..ignoring import is_pattern
from .placeholders import VARYING, start_of

Span = tuple[int, int]  # the start and the end of a part of a text


def cuts(position: int, spans: list[Span]) -> bool:
    """Return whether a position lies strictly inside one of the spans, which must be sorted."""
    following = bisect.bisect_left(spans, (position, position))
    return following > 0 and position < spans[following - 1][1]


class Patterns:
    """The regular expressions among the names of --ignore. `on_match` gets the name of each that masks something."""

    def __init__(self, names: Iterable[str], on_match: Callable[[str], object] = lambda name: None) -> None:
        self.by_name: dict[str, re.Pattern[str]] = {}
        self._on_match = on_match
        for name in filter(is_pattern, names):
            try:
                self.by_name[name] = re.compile(name[1:-1])
            except (re.error, OverflowError, RecursionError) as error:
                raise Failure(f'--ignore {name} is not a valid regular expression: {error}') from error

    def _spans(self, text: str) -> list[Span]:
        """Return the matches, except those that cut through a UUID or a time, whose rest would then vary."""
        spans = []
        for name, pattern in self.by_name.items():
            found = [match.span() for match in pattern.finditer(text) if match[0]]
            if not found:
                continue
            protected = [(start_of(match), match.end()) for match in VARYING.finditer(text)]
            for start, end in found:
                if not cuts(start, protected) and not cuts(end, protected):
                    self._on_match(name)
                    spans.append((start, end))
        return sorted(spans)

    def _between_matches(self, text: str) -> list[str]:
        pieces = []
        position = 0
        for start, end in self._spans(text):
            if start >= position:
                pieces.append(text[position:start])
            position = max(position, end)
        pieces.append(text[position:])
        return pieces

    def masked(self, text: str) -> str:
        return MASK.join(self._between_matches(text)) if self.by_name else text

    def masked_hex(self, data: bytes) -> str:
        """The patterns match the bytes. On hexadecimal digits, one for random names would hide every binary value."""
        if not self.by_name:
            return data.hex()
        pieces = self._between_matches(data.decode('latin-1'))
        return MASK.join(piece.encode('latin-1').hex() for piece in pieces)
