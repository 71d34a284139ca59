"""Lists the refusals of requests that precede a write or a commit, such as Metadata and FindCoordinator.

A client that gives up after such a refusal never sends the write or commit, so nothing else would show its failure.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator
from typing import NamedTuple

from . import drafts, facts
from .exchanges import Exchange
from .scope import Scope


class Refusal(NamedTuple):
    exchange: Exchange
    outcome: str


class Refusals:
    def __init__(self, scope: Scope) -> None:
        self._scope = scope
        # The latest refusal, by client ID, topic and action
        self._refusals: dict[tuple[str | None, str | None, str], Refusal] = {}

    def add(self, exchange: Exchange, action: str, code: int, topic: str | None) -> None:
        """Note an error, unless it is transient. `topic` is a name or an ID."""
        if topic:
            topic = self._scope.topic_name(None, topic)
        outcome = facts.outcome_of(code)
        if not facts.is_transient(outcome):
            self._refusals[exchange.client_id, topic, action] = Refusal(exchange, outcome)

    def _last_uses(self) -> dict[tuple[str | None, str | None], int]:
        """Return the position of the last write or commit, by client ID and topic. The topic None stands for any."""
        last_uses: dict[tuple[str | None, str | None], int] = {}
        for (client_id, topic), sent in self._scope.last_uses.items():
            last_uses[client_id, topic] = sent
            last_uses[client_id, None] = max(sent, last_uses.get((client_id, None), 0))
        return last_uses

    def _final(self) -> Iterator[str]:
        """Yield a line for each refusal after which its client has sent no write or commit for the topic."""
        scope = self._scope
        last_uses = self._last_uses()
        for (client_id, topic, action), refusal in self._refusals.items():
            exchange = refusal.exchange
            is_final = last_uses.get((client_id, topic), 0) < exchange.request_position
            if is_final and not scope.is_broker(exchange.connection, client_id) and scope.selects(exchange, topic):
                if topic is None:
                    yield f'failed to {action}: {refusal.outcome}'
                else:
                    yield f'failed to {action} {scope.shown_topic(topic)}: {refusal.outcome}'

    def lines(self) -> list[str]:
        return drafts.in_order(set(self._final()))
