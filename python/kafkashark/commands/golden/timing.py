"""Removes the differences that timing causes from two texts of `golden --stable`, before --check compares them.

The rules work on lines, so they also apply to the texts that earlier releases have stored.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import dataclasses
import functools
import re
from collections.abc import Iterable, Iterator

from . import item_text, parsing, stable, tree
from .fetches import Key
from .outline import DEADLINE, Client, Outline, Title, api_in, is_broker, sections
from .tree import Field

EARLIEST, LATEST = 'earliest (-2)', 'latest (-1)'
# Streams' TopicPartitionMetadata in base64: version 1 or 2, a time of 64 bits, and then any ProcessorMetadata
STREAMS_METADATA = re.compile(r'(?<=\bCommittedMetadata: )A[Qg]AA[A-Za-z0-9+/]{8,}={0,2}$')


def without_stream_times(metadata: re.Match[str]) -> str:
    """ProcessorMetadata has a count, and for each processor a name and the time of its last emitted window."""
    data = base64.b64decode(metadata[0]) if len(metadata[0]) % 4 == 0 else b''
    names, position = [], 13 if len(data) > 13 else 9
    while position < len(data):
        end = position + 4 + int.from_bytes(data[position : position + 4], 'big')
        names.append(item_text.user_bytes(data[position + 4 : end]))
        position = end + 8
    if position != len(data) or len(names) != int.from_bytes(data[9:13], 'big'):
        return metadata[0]
    return ' '.join([f'* (Streams v{data[0]})', *sorted(names)])


@dataclasses.dataclass
class Tolerance:
    """What one client may do differently in two runs."""

    own: Client
    other: Client
    used: set[Key]  # see Outline

    @functools.cached_property
    def reads_in_both(self) -> bool:
        return not self.own.fetched.isdisjoint(self.other.fetched)

    @functools.cached_property
    def used_topics(self) -> set[str]:
        return {topic for topic, _ in self.used}

    def has_deadline(self, api: str) -> bool:
        """KafkaAdminClient subtracts the time that it took to connect. Less than half counts as another setting."""
        is_admin = self.own.software <= {'apache-kafka-java'} and not (api == 'ListOffsets' and self.own.fetched)
        both = [client.deadlines.get(api, {0}) for client in (self.own, self.other)]
        pairs = (sorted(map(extreme, both)) for extreme in (min, max))
        return is_admin and all(0 < longer <= 2 * shorter for shorter, longer in pairs)

    def is_unreached(self, key: Key) -> bool:
        """Return whether the other run has closed the consumer when it was about to fetch an empty partition."""
        is_wanted = key in self.other.assigned or key in self.other.lookups
        is_empty = key not in self.used and key[0] in self.used_topics  # otherwise the texts do not show its records
        return is_wanted and is_empty and self.reads_in_both and key not in self.other.fetched

    def is_optional_lookup(self, key: Key, timestamp: str) -> bool:
        """Consumer.currentLag(), which Streams calls, asks for the latest offset unless a Fetch has returned it."""
        others = self.other.lookups.get(key, set())
        if timestamp == LATEST and (key in self.own.fetched or key in self.other.fetched):
            return LATEST not in others
        return timestamp in (EARLIEST, LATEST) and not others and self.is_unreached(key)

    def has_only_optional_lookups(self) -> bool:
        found = [self.is_optional_lookup(key, one) for key, times in self.own.lookups.items() for one in times]
        return bool(found) and all(found)

    def required(self, api: str, fields: Iterable[Field], topic: str = '') -> Iterator[Field]:
        """Leave out the optional partitions of Fetch or ListOffsets, and the topics and requests without others."""
        for field in fields:
            if field.get('Partition'):
                key, timestamp = (topic, field.get('Partition')), field.get('Timestamp')
                if not (self.is_unreached(key) if api == 'Fetch' else self.is_optional_lookup(key, timestamp)):
                    yield field
                continue
            rest = list(self.required(api, field.children, field.get('Topic') or topic))
            if len(rest) == len(field.children) or any(child.children for child in rest):
                yield field.having(rest)

    def summary(self, lines: Iterable[str]) -> Iterable[str]:
        """Return the client's list of APIs, without ListOffsets if all those requests are left out."""
        if self.has_only_optional_lookups():
            return (line for line in lines if api_in(line) != 'ListOffsets')
        return lines

    def requests(self, api: str, lines: Iterable[str]) -> Iterable[str]:
        if api.endswith('OffsetCommit'):
            return (STREAMS_METADATA.sub(without_stream_times, line) for line in lines)
        if self.has_deadline(api):
            lines = (DEADLINE.sub(r'\1*', line) for line in lines)
            if stable.is_routine(api):  # only their deadlines may have kept them apart
                lines = written(stable.merged(parsing.messages(lines)))
        if api in ('Fetch', 'ListOffsets'):
            return written(self.required(api, parsing.messages(lines)))
        return lines

    def applied(self, title: Title, lines: Iterable[str]) -> Iterable[str]:
        if title.kind == stable.SUMMARY:
            return self.summary(lines)
        return self.requests(title.api, lines) if title.kind == 'Request' else lines


def written(messages: Iterable[Field]) -> Iterator[str]:
    return (line for message in messages for line in tree.lines(message))


def normalized(
    first: Iterable[str], second: Iterable[str], compares_brokers: bool = False
) -> tuple[Iterator[str], Iterator[str]]:
    """Return both texts, each of which is read twice. Brokers are also compared if there are no other clients."""
    old, new = Outline(first), Outline(second)
    used, names = old.used | new.used, {*old.clients, *new.clients}
    brokers = {name for name in names if is_broker(name, old.clients[name].apis | new.clients[name].apis)}
    if compares_brokers or brokers == names:
        brokers = set()

    def lines(text: Iterable[str], own: Outline, other: Outline) -> Iterator[str]:
        for title, section in sections(text):
            if title.client not in brokers:
                yield from Tolerance(own.clients[title.client], other.clients[title.client], used).applied(
                    title, section
                )

    return lines(first, old, new), lines(second, new, old)
