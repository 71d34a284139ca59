"""Finds out from a text of `golden --stable` what its clients are, and which partitions they use.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import itertools
import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from . import parsing
from .fetches import STARTS, STARTS_OVER, Key
from .stable import SUMMARY
from .tree import INDENT, Field

TITLE = re.compile(r'(.*): (\w+) (Request|Response)')
DEADLINE = re.compile(r'\b([tT]imeoutMs: )(\d{1,10})s(?=,|$)')  # as requests.simplify() writes it
# The IDs of a broker's own clients. Toward a controller it uses its number, which an application may have too.
BROKER_CLIENT = re.compile(
    r'(raft|Persister|AddPartitionsManager)-client-\d+|broker-\d+-(fetcher-\d+|txn-marker-sender)'
)
BROKER_API = re.compile(
    r'BrokerHeartbeat|(Broker|Controller)Registration|AllocateProducerIds|AlterPartition|AssignReplicasToDirs|Envelope'
    r'|LeaderAndIsr|StopReplica|UpdateMetadata|ControlledShutdown'
)


class Title(NamedTuple):
    client: str = ''
    api: str = ''
    kind: str = ''  # Request, Response or SUMMARY


def sections(lines: Iterable[str]) -> Iterator[tuple[Title, Iterator[str]]]:
    """Group the lines of consecutive messages that have the same title."""
    title = Title()

    def title_at(line: str) -> Title:
        nonlocal title
        if line.startswith(INDENT):
            return title
        if match := TITLE.fullmatch(line):
            title = Title(*match.groups())
        else:
            title = Title(line.removeprefix(SUMMARY), '', SUMMARY) if line.startswith(SUMMARY) else Title()
        return title

    return itertools.groupby(lines, title_at)


def api_in(line_of_summary: str) -> str:
    return line_of_summary.strip().partition(' ')[0]


def partitions(fields: Iterable[Field], topic: str = '') -> Iterator[tuple[Key, Field]]:
    for field in fields:
        own = field.get('Topic') or topic
        for child in field.children:
            if child.label in ('Partition', 'PartitionIndexes') and child.value:
                yield (own, child.value), field
        yield from partitions(field.children, own)


@dataclasses.dataclass
class Client:
    apis: set[str] = dataclasses.field(default_factory=set)
    software: set[str] = dataclasses.field(default_factory=set)
    deadlines: dict[str, set[int]] = dataclasses.field(default_factory=dict)  # of each API, in seconds
    assigned: set[Key] = dataclasses.field(default_factory=set)  # it has asked for their committed offsets
    lookups: dict[Key, set[str]] = dataclasses.field(default_factory=dict)  # the timestamps in ListOffsets
    fetched: set[Key] = dataclasses.field(default_factory=set)


class Outline:
    def __init__(self, lines: Iterable[str]) -> None:
        self.clients: dict[str, Client] = collections.defaultdict(Client)
        self.used: set[Key] = set()  # the partitions with a record, a seek, or an offset other than 0
        for title, section in sections(lines):
            if title.kind == SUMMARY:
                self.clients[title.client].apis.update(map(api_in, itertools.islice(section, 1, None)))
            elif title.kind == 'Request' and title.api == 'Produce':
                self._add_writes(section)
            elif title.kind == 'Request':
                self._add_requests(self.clients[title.client], title.api, section)

    def _add_writes(self, lines: Iterable[str]) -> None:
        topic = ''
        for line in lines:
            label, _, value = line.removeprefix(INDENT).partition(': ')
            if label == 'Topic':
                topic = value
            elif label == 'Partition':
                self.used.add((topic, value))

    def _add_requests(self, client: Client, api: str, lines: Iterable[str]) -> None:
        if api in ('Fetch', 'ListOffsets', 'OffsetFetch', 'OffsetCommit', 'TxnOffsetCommit'):
            lines = list(lines)  # these are merged, so they grow only with the number of partitions
            for key, struct in partitions(parsing.messages(lines)):
                self._add_partition(client, api, key, struct)
        for line in lines:
            if deadline := DEADLINE.search(line):
                client.deadlines.setdefault(api, set()).add(int(deadline[2]))
            elif line.startswith(f'{INDENT}ClientSoftwareName: '):
                client.software.add(line.partition(': ')[2])

    def _add_partition(self, client: Client, api: str, key: Key, struct: Field) -> None:
        if api == 'OffsetFetch':
            client.assigned.add(key)
            return
        if api == 'Fetch':
            client.fetched.add(key)
        elif api == 'ListOffsets':
            client.lookups.setdefault(key, set()).add(struct.get('Timestamp'))
        for field in struct.walk():
            if field.label == STARTS_OVER or (field.label in (STARTS, 'CommittedOffset') and field.value.strip('0')):
                self.used.add(key)


def is_broker(name: str, apis: set[str]) -> bool:
    """Take a client ID and the APIs in its summaries, which do not list heartbeats."""
    if name.isdigit():
        return apis <= {'ApiVersions'} or any(map(BROKER_API.fullmatch, apis))
    return bool(BROKER_CLIENT.fullmatch(name))
