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

# Timestamps in ListOffsets
EARLIEST = 'earliest (-2)'
LATEST = 'latest (-1)'
# Streams' TopicPartitionMetadata in base64: version 1 or 2, a time of 64 bits, and then any ProcessorMetadata
STREAMS_METADATA = re.compile(r'(?<=\bCommittedMetadata: )A[Qg]AA[A-Za-z0-9+/]{8,}={0,2}$')


INT32_SIZE = 4
TIME_SIZE = 8
PROCESSORS_START = 1 + TIME_SIZE  # in that metadata, after the version and the time


def int32_at(data: bytes, position: int) -> int:
    return int.from_bytes(data[position : position + INT32_SIZE], 'big')


def processor_names(data: bytes) -> list[str] | None:
    """Return the names in Streams' ProcessorMetadata, or None if the bytes are something else.

    It is either empty, or has a count, and for each processor a name and the time of its last emitted window.
    """
    if not data:
        return []
    names = []
    position = INT32_SIZE
    while position < len(data):
        start = position + INT32_SIZE
        end = start + int32_at(data, position)
        names.append(item_text.user_bytes(data[start:end]))
        position = end + TIME_SIZE
    if names and position == len(data) and len(names) == int32_at(data, 0):
        return names
    return None


def without_stream_times(metadata: re.Match[str]) -> str:
    """Reduce a match of STREAMS_METADATA to its version and its processors. If it does not decode, it stays."""
    text = metadata[0]
    if len(text) % 4 != 0:  # then it is not base64
        return text
    data = base64.b64decode(text)
    names = processor_names(data[PROCESSORS_START:])
    if names is None:
        return text
    version = data[0]
    return ' '.join([f'* (Streams v{version})', *sorted(names)])


def are_similar(first: int, second: int) -> bool:
    """Return whether two timeouts may be what was left of one deadline. Less than half counts as another setting."""
    shorter, longer = sorted([first, second])
    return 0 < longer <= 2 * shorter


@dataclasses.dataclass
class Tolerance:
    """What one client may do differently in two runs."""

    own: Client  # the client in the text that is being rewritten
    other: Client  # the same client in the other text
    used: set[Key]  # Outline.used of both texts

    @functools.cached_property
    def reads_in_both(self) -> bool:
        return not self.own.fetched.isdisjoint(self.other.fetched)

    @functools.cached_property
    def used_topics(self) -> set[str]:
        return {topic for topic, _ in self.used}

    def has_similar_deadlines(self, api: str) -> bool:
        """Return whether an API's timeouts may differ only because KafkaAdminClient subtracts its time to connect."""
        may_be_java = self.own.software <= {'apache-kafka-java'}
        is_lookup_of_consumer = api == 'ListOffsets' and bool(self.own.fetched)
        if not may_be_java or is_lookup_of_consumer:
            return False
        own = self.own.deadlines.get(api, {0})
        other = self.other.deadlines.get(api, {0})
        return are_similar(min(own), min(other)) and are_similar(max(own), max(other))

    def is_unreached(self, key: Key) -> bool:
        """Return whether the other run has closed the consumer when it was about to fetch an empty partition."""
        is_wanted = key in self.other.assigned or key in self.other.lookups
        topic, _ = key
        # An unused partition is known to be empty only if the texts show the use of others in its topic.
        is_empty = key not in self.used and topic in self.used_topics
        return is_wanted and is_empty and self.reads_in_both and key not in self.other.fetched

    def is_optional_lookup(self, key: Key, timestamp: str) -> bool:
        """Return whether timing explains that only this run has asked for an offset with ListOffsets.

        Consumer.currentLag(), which Streams calls, asks for the latest offset unless a Fetch has already returned it.
        """
        others = self.other.lookups.get(key, set())
        if timestamp == LATEST and (key in self.own.fetched or key in self.other.fetched):
            return LATEST not in others
        return timestamp in (EARLIEST, LATEST) and not others and self.is_unreached(key)

    def has_only_optional_lookups(self) -> bool:
        for key, timestamps in self.own.lookups.items():
            if not all(self.is_optional_lookup(key, timestamp) for timestamp in timestamps):
                return False
        return bool(self.own.lookups)

    def is_optional(self, api: str, topic: str, partition: Field) -> bool:
        key = topic, partition.get('Partition')
        if api == 'Fetch':
            return self.is_unreached(key)
        return self.is_optional_lookup(key, partition.get('Timestamp'))

    def required(self, api: str, fields: Iterable[Field], topic: str = '') -> Iterator[Field]:
        """Leave out the optional partitions of Fetch or ListOffsets, and any topic or request left empty."""
        for field in fields:
            if field.get('Partition'):
                if not self.is_optional(api, topic, field):
                    yield field
                continue
            rest = list(self.required(api, field.children, field.get('Topic') or topic))
            has_lost_nothing = len(rest) == len(field.children)
            if has_lost_nothing or any(child.children for child in rest):
                yield field.with_children(rest)

    def summary(self, lines: Iterable[str]) -> Iterable[str]:
        """Return the client's list of APIs, without ListOffsets if all those requests are left out."""
        if self.has_only_optional_lookups():
            return (line for line in lines if api_in(line) != 'ListOffsets')
        return lines

    def requests(self, api: str, lines: Iterable[str]) -> Iterable[str]:
        """Return the lines of the client's requests of one API, without what depends on timing."""
        if api.endswith('OffsetCommit'):
            return (STREAMS_METADATA.sub(without_stream_times, line) for line in lines)
        if self.has_similar_deadlines(api):
            lines = (DEADLINE.sub(r'\g<label>*', line) for line in lines)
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
    for message in messages:
        yield from tree.lines(message)


def normalized(
    first: Iterable[str], second: Iterable[str], compares_brokers: bool = False
) -> tuple[Iterator[str], Iterator[str]]:
    """Return both texts without the differences that timing causes. Each argument is iterated over twice.

    The brokers' own requests are left out, unless `compares_brokers` is set or there are no other clients.
    """
    old = Outline(first)
    new = Outline(second)
    used = old.used | new.used
    names = {*old.clients, *new.clients}
    brokers = {name for name in names if is_broker(name, old.clients[name].apis | new.clients[name].apis)}
    left_out = set() if compares_brokers or brokers == names else brokers

    def lines(text: Iterable[str], own: Outline, other: Outline) -> Iterator[str]:
        for title, section in sections(text):
            if title.client not in left_out:
                tolerance = Tolerance(own.clients[title.client], other.clients[title.client], used)
                yield from tolerance.applied(title, section)

    return lines(first, old, new), lines(second, new, old)
