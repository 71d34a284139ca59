"""Finds the responses and structures as which unknown bytes decode, by trying all of them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import NamedTuple

from kafkashark.base import apis

from . import structures, trials
from .dumps import Dump
from .framing import is_whole
from .trials import Kind, Trial

MAX_GUESSED = 1 << 14  # A dump with more bytes is not tried.
MAX_GUESSES = 2  # Once this many dumps of a text have been tried, Guesses.rough() tries no further one.


class Guess(NamedTuple):
    """What the bytes of a dump fit."""

    structures: list[str]
    responses: list[str]  # such as Produce:9, as --response takes them
    bodies: list[str]  # the responses that they fit if a header is added

    @property
    def fits_anything(self) -> bool:
        return bool(self.structures or self.responses or self.bodies)

    def advice(self) -> str:
        """Return the sentences that tell the user how to name the bytes."""
        if not self.fits_anything:
            return 'Name them with --request API:VERSION, --response API:VERSION or explain --as NAME'
        sentences = []
        if names := ', '.join(self.structures):
            sentences.append(f'They fit {names}: use kafkashark explain --as NAME')
        if names := ', '.join(self.responses):
            sentences.append(f'They fit as a response to {names}: use --response API:VERSION')
        if names := ', '.join(self.bodies):
            sentences.append(f'They fit as a response to {names} if they lack its header: use --response API:VERSION')
        return '. '.join(sentences)


def all_responses() -> list[Kind]:
    kinds = []
    for api in apis.all_apis():
        for version in filter(api.has_version, api.versions):
            kinds.append(Kind(is_request=False, key=api.key, version=version))
    return kinds


def guess(dump: Dump) -> Guess:
    """Return as which structures and responses a dump decodes."""
    is_sized = is_whole(dump)
    data = dump.data[4:] if is_sized else dump.data
    if dump.missing is None or len(data) + dump.missing > MAX_GUESSED:
        return Guess([], [], [])
    kinds = all_responses()
    as_responses = [Trial(kind, data, dump.missing) for kind in kinds]
    as_bodies = []
    if not is_sized:
        as_bodies = [Trial(kind, kind.header() + data, dump.missing) for kind in kinds]
    verdicts = trials.run(as_responses + as_bodies)

    names = [f'{kind.api.name}:{kind.version}' for kind in kinds]
    responses = [names[index] for index, verdict in enumerate(verdicts[: len(kinds)]) if verdict.fits]
    bodies = [names[index] for index, verdict in enumerate(verdicts[len(kinds) :]) if verdict.fits]
    if dump.is_abridged or (is_sized and responses):
        return Guess([], responses, bodies)
    return Guess(structures.names_that_fit(dump.data), responses, bodies)


class Guesses:
    """Keeps the guesses about the dumps of a text, and limits their number, because each has to start tshark."""

    def __init__(self) -> None:
        self._by_dump: dict[Dump, Guess] = {}

    def exact(self, dump: Dump) -> Guess:
        """Return the guess for a dump, even beyond MAX_GUESSES."""
        if dump not in self._by_dump:
            self._by_dump[dump] = guess(dump)
        return self._by_dump[dump]

    def rough(self, dump: Dump) -> Guess:
        """Return the guess for a dump. Beyond MAX_GUESSES, return the guess for the last dump that was tried."""
        if dump in self._by_dump or len(self._by_dump) < MAX_GUESSES:
            return self.exact(dump)
        return next(reversed(self._by_dump.values()))
