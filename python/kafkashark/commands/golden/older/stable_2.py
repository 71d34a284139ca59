"""Writes format 2 of the stable text. It shows where a consumer starts, but no seek to an offset that it has reached.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterable, Iterator

from .. import fetches, records, stable, varying
from ..fetches import Key, Start
from ..ignoring import NOTHING, Ignored
from ..tree import Exchange, Field


def without_uuids(key: Key) -> Key:
    """Return the key as this format has it, which does not tell topics apart by their UUIDs."""
    topic, partition = key
    return varying.ids_as_kinds(topic), partition


class Fetches(fetches.Fetches):
    """Finds only the offsets to which no response has led."""

    def _add_fetch(self, exchange: Exchange) -> None:
        if exchange.request:
            self._ask(exchange.stream, exchange.request, fetches.fetch_offsets(exchange.request))
        if exchange.response:
            # If several topics have the same key, the last one counts.
            answers = {without_uuids(key): answer for key, answer in fetches.partitions(exchange.response)}
            for key, answer in answers.items():
                self._partitions[key].reached.update(fetches.next_offsets(answer))

    def _move(self, stream: str, request: Field, key: Key, offset: int) -> Start | None:
        if offset in self._partitions[without_uuids(key)].reached:
            return None
        return Start(key, offset, is_new=True, is_jump=False, former_stream=None)

    def shown(self, request: Field, labels: dict[Key, str]) -> Field:
        """Return the request with only the labelled offsets. It keeps its ReplicaId."""
        return fetches.with_starts(request, labels)


class Writer(stable.Writer):
    fetches_class = Fetches

    def consumer_id(self, exchange: Exchange) -> str:
        """Take clients whose IDs differ only in a UUID for one consumer."""
        return varying.ids_as_kinds(exchange.client)

    def was_received(self, exchange: Exchange) -> bool:
        """Count a response even if it came after the client's close."""
        return exchange.response is not None and not records.is_abandoned(exchange.response)

    def listed_versions(self, api: str, used: set[str]) -> set[str]:
        return used


def text(exchanges: Iterable[Exchange], ignored: Ignored = NOTHING) -> Iterator[str]:
    return Writer(ignored).lines(exchanges)
