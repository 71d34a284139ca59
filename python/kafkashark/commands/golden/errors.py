"""Finds the errors that no retry has resolved, for `golden --stable`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import re
from collections.abc import Iterable, Iterator

from kafkashark.base.program import Failure

from . import tree
from .requests import FieldPath, failed_part, identity, structs
from .tree import Exchange, Field

# Another API resolves these errors: the client joins again, or opens a new session.
RESOLVED_ELSEWHERE = re.compile(r'(REBALANCE_IN_PROGRESS|FETCH_SESSION_\w+|INVALID_FETCH_SESSION_EPOCH) .*')


def errors_of(response: Field) -> dict[FieldPath, bool]:
    """Return for each topic, partition or group with an error code whether it has failed."""
    has_failed: dict[FieldPath, bool] = {}
    for path, struct in structs(response):
        for child in struct.children:
            if child.is_error and not RESOLVED_ELSEWHERE.fullmatch(child.value):
                has_failed[path] = True
            elif child.name == tree.ERROR:
                has_failed.setdefault(path, False)
    return has_failed


class FinalErrors:
    """The errors that are the last answer about their topic, partition or group.

    It also counts as an error if the broker closes the connection instead of responding. The *subject* of a request is
    what its top-level fields say it is about, such as its GroupId. Many APIs, such as Fetch, have an empty one.
    """

    def __init__(self, exchanges: Iterable[Exchange] = ()) -> None:
        # The requests at which the broker has closed the connection, by their subject
        self._dropped: dict[FieldPath, Field] = {}
        # The failed responses, by the subject of the request and the path to the error. A key for OffsetCommit is like
        #     ((GroupId: shop), (Topic: orders, Partition: 2))
        # At Wireshark's limit of tree items, the plugin leaves the successful elements out of a response. One of them
        # may have resolved an earlier error. None then replaces the failed response, and __iter__() refuses the text.
        self._failed: dict[tuple[FieldPath, FieldPath], Field | None] = {}
        for exchange in exchanges:
            self.add(exchange)

    def __bool__(self) -> bool:
        return bool(self._failed or self._dropped)

    def add(self, exchange: Exchange) -> None:
        subject = identity(exchange.request) if exchange.request else ()
        self._dropped.pop(subject, None)
        if exchange.request and exchange.is_dropped:
            self._dropped[subject] = exchange.request.with_children([*subject, tree.DROPPED])
        if exchange.response:
            self._add_response(subject, exchange.response)

    def _add_response(self, subject: FieldPath, response: Field) -> None:
        if self._failed and tree.lacks_successes(response):
            for failed_subject, path in self._failed:
                if failed_subject == subject:
                    self._failed[subject, path] = None
        for path, has_failed in errors_of(response).items():
            if has_failed:
                self._failed[subject, path] = response
            else:
                self._failed.pop((subject, path), None)

    def __iter__(self) -> Iterator[Field]:
        """Yield the dropped requests, and then each failed response with only its final errors."""
        yield from self._dropped.values()
        # Both are by the id() of the response, because hashing a large one for each of its errors would be slow.
        responses: dict[int, Field] = {}
        paths: dict[int, set[FieldPath]] = collections.defaultdict(set)
        for (_, path), response in self._failed.items():
            if response is None:
                raise Failure(tree.INCOMPLETE)
            responses[id(response)] = response
            paths[id(response)].add(path)
        for key, response in responses.items():
            if part := failed_part(response, paths[key]):
                yield part
