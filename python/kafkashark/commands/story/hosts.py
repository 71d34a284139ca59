"""The stories of hosts, which have the events without a client ID: DNS lookups, and connections without a request.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterable

from kafkashark.concealing.message_secrets import Json

from .clients import IN_FLIGHT, Client, ClientIndex
from .folding import Story
from .rows import NO_RESPONSE, PLAIN, UNKNOWN, count_places

MAX_HOSTS = 20_000
MAX_QUERIES = 20_000  # that wait for an answer
COPY_MS = 1  # A message that recurs within this time was captured twice, as by `tcpdump -i any`.
DNS_OUTCOMES = {0: PLAIN, 1: 'FORMERR', 2: 'SERVFAIL', 3: 'NXDOMAIN', 4: 'NOTIMP', 5: 'REFUSED'}  # by RCODE
DNS_TYPES = {1: 'A', 28: 'AAAA'}


def addresses_of(clients: Iterable[Client]) -> set[str]:
    return {address for client in clients for address in client.addresses}


class Hosts:
    """Keeps a story for each host that has one of the chosen clients, or no client at all."""

    def __init__(self, index: ClientIndex, chosen: list[Client]) -> None:
        self.stories: dict[str, Story] = {}  # by address
        self.of_chosen = addresses_of(chosen)
        self._index = index
        self._ignored = addresses_of(index.clients.values()) - self.of_chosen

    def story_of(self, address: str) -> Story | None:
        """Return the story of a host, and create it if necessary. Return None if the host gets no story."""
        if not address or address in self._ignored:
            return None
        if address not in self.stories and len(self.stories) < MAX_HOSTS:
            self.stories[address] = Story(self._index, address, client=None, topics=())
        return self.stories.get(address)


class Lookups:
    """Pairs DNS queries with their answers, and adds them to the stories of their hosts."""

    def __init__(self, hosts: Hosts) -> None:
        self._hosts = hosts
        self._queries: dict[tuple[object, ...], Json] = {}  # those without an answer, the oldest first
        self._recent: dict[tuple[object, ...], int] = {}  # the times of the latest messages

    def _is_copy(self, key: tuple[object, ...], ms: int) -> bool:
        if key in self._recent and abs(ms - self._recent[key]) <= COPY_MS:
            return True
        if len(self._recent) >= MAX_QUERIES:
            self._recent.clear()
        self._recent[key] = ms
        return False

    def add(self, line: Json) -> None:
        key = line['client'], line['server'], line['id'], line['name'], line['type']
        if self._is_copy((*key, line['event']), line['ms']):
            return
        query = self._queries.pop(key, None)
        if line['event'] == 'answer':
            self._add_lookup(query or line, line)
            return
        if query:  # The client repeats a query, so the earlier one counts as unanswered.
            self._add_lookup(query, None)
        elif len(self._queries) >= MAX_QUERIES:
            oldest = next(iter(self._queries))
            self._add_lookup(self._queries.pop(oldest), None)
        self._queries[key] = line

    def finish(self, time: float) -> None:
        """Add the queries whose answers are overdue when the capture ends at `time`."""
        for query in self._queries.values():
            if time - query['ms'] / 1000 > IN_FLIGHT:
                self._add_lookup(query, None)

    def _add_lookup(self, query: Json, answer: Json | None) -> None:
        """Add a lookup to the story of its host. If the query was not captured, the answer is passed for both."""
        story = self._hosts.story_of(query['client'])
        if not story:
            return
        outcome = NO_RESPONSE
        ms = UNKNOWN
        if answer:
            outcome = DNS_OUTCOMES.get(answer['rcode'], f'error {answer["rcode"]}')
            if answer is not query:
                ms = answer['ms'] - query['ms']

        time = query['ms'] / 1000
        row = story.row('DNS', None, outcome, is_failure=outcome != PLAIN)
        row.add(time, query['server'], ms)
        place = query['name'], '', None
        if answer and not row.is_failure:
            table = story.tables['DNS', None, PLAIN].responses
            record_type = DNS_TYPES.get(query['type'], 'address')
            story.flattener.add_values(table, time, place, {record_type: answer['addresses']})
        else:
            count_places(row.error_places[outcome], [place])
