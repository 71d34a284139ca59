"""Lists the refusals in the steps before a write or a commit. A client that gives up there sends neither.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from . import facts
from .exchanges import Exchange
from .scope import Scope


class Refusals:
    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        self._refusals: dict[tuple[str | None, str | None, str], tuple[Exchange, str]] = {}

    def add(self, exchange: Exchange, action: str, code: int, topic: str | None) -> None:
        topic = topic and self._scope.topic_in(None, topic)
        if not facts.is_transient(outcome := facts.outcome_of(code)):
            self._refusals[exchange.client_id, topic, action] = exchange, outcome

    def _final(self) -> Iterator[str]:
        scope = self._scope
        last_uses: dict[tuple[str | None, str | None], int] = {}
        for (client_id, topic), sent in sorted(scope.last_uses.items(), key=lambda use: use[1]):
            last_uses[client_id, topic] = last_uses[client_id, None] = sent
        for (client_id, name, action), (exchange, outcome) in self._refusals.items():
            is_final = last_uses.get((client_id, name), 0) < exchange.sent
            if is_final and not scope.is_broker(exchange.connection, client_id) and scope.selects(exchange, name):
                yield f'failed to {action}{"" if name is None else " " + scope.topic(name)}: {outcome}'

    def lines(self) -> list[str]:
        return sorted(set(self._final()))
