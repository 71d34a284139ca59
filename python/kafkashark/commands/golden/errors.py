"""Finds the errors that no retry has resolved, for `golden --stable`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import re
from collections.abc import Iterable, Iterator

from kafkashark.base.program import Failure

from . import tree
from .requests import Path, failed_part, identity, structs
from .tree import Exchange, Field

# Another API resolves these errors: the client joins again, or opens a new session.
RESOLVED_ELSEWHERE = re.compile(r'(REBALANCE_IN_PROGRESS|FETCH_SESSION_\w+|INVALID_FETCH_SESSION_EPOCH) .*')


def errors_of(response: Field | None) -> dict[Path, bool]:
    """Return for each topic, partition or group with an error code whether it has failed."""
    found: dict[Path, bool] = collections.defaultdict(bool)
    for path, struct in structs(response) if response else ():
        for code in (child for child in struct.children if child.name == tree.ERROR):
            found[path] |= code.is_error and not RESOLVED_ELSEWHERE.fullmatch(code.value)
    return found


class FinalErrors:
    """The errors that are the last answer about their topic, partition or group. A broker's close is one too."""

    def __init__(self, exchanges: Iterable[Exchange] = ()) -> None:
        # Both are by the subject of the request.
        self._dropped: dict[Path, Field] = {}
        self._failed: dict[tuple[Path, Path], Field | None] = {}  # None: a success may have been left out
        for exchange in exchanges:
            self.add(exchange)

    def __bool__(self) -> bool:
        return bool(self._failed or self._dropped)

    def add(self, exchange: Exchange) -> None:
        subject = identity(exchange.request) if exchange.request else ()
        self._dropped.pop(subject, None)
        if exchange.request and exchange.is_dropped:
            self._dropped[subject] = exchange.request.having([*subject, tree.DROPPED])
        if self._failed and tree.lacks_successes(exchange.response):
            self._failed.update({key: None for key in self._failed if key[0] == subject})
        for path, has_failed in errors_of(exchange.response).items():
            if has_failed and exchange.response:
                self._failed[subject, path] = exchange.response
            else:
                self._failed.pop((subject, path), None)

    def __iter__(self) -> Iterator[Field]:
        yield from self._dropped.values()
        responses: dict[int, tuple[Field, set[Path]]] = {}
        for (_, path), response in self._failed.items():
            if response is None:
                raise Failure(tree.INCOMPLETE)
            responses.setdefault(id(response), (response, set()))[1].add(path)
        yield from filter(None, itertools.starmap(failed_part, responses.values()))
