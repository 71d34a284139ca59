"""The list of clients, which `kafkashark story` prints if nothing is selected.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from kafkashark.base import tables, terminal
from kafkashark.base.program import counted
from kafkashark.concealing.message_secrets import Json

from . import words
from .clients import ClientIndex

HEADINGS = ['Client ID', 'Address', 'Requests', 'Errors', 'First', 'Last', 'Groups, transactional IDs and topics']
NUMERIC_COLUMNS = range(2, 6)
MAX_PADDING = 60  # A longer cell does not widen its column.
GAP = '  '


def describe_clients(index: ClientIndex) -> Iterator[Json]:
    """Yield a line of JSON for each client, and for each host that has failed to connect."""
    for client in sorted(index.clients.values(), key=lambda client: (client.client_id or '', client.address)):
        yield {
            'type': 'client',
            'client_id': client.client_id,
            'client': client.address,
            'requests': client.requests,
            'errors': client.errors,
            'first': round(index.second_of(client.first), 3),
            'last': round(index.second_of(client.last), 3),
            'software': sorted(client.software),
            'groups': sorted(client.groups),
            'transactional_ids': sorted(client.transactional_ids),
            'topics': sorted(client.topics),
            'topic_ids': sorted(client.unnamed_topics),
            'probable_topics': client.probable_topics,
        }
    failures = index.connection_failures
    for address in sorted({*failures.tcp, *failures.tls}):
        yield {
            'type': 'host',
            'client_id': None,
            'client': address,
            'failed_connections': failures.tcp[address],
            'failed_tls': failures.tls[address],
        }


def describe_topic(topic: str, client: Json) -> str:
    if probable_name := client['probable_topics'].get(topic):
        return f'topic ID {topic} (probably {probable_name})'
    if topic in client['topic_ids']:
        return f'topic ID {topic}'
    return topic


def cells_of(client: Json) -> list[str]:
    topics = [describe_topic(topic, client) for topic in client['topics']]
    names = [words.safe(name) for name in client['groups'] + client['transactional_ids'] + topics]
    return [
        words.value_text(client['client_id'] or '-', shortens_uuids=False),  # Users copy it into their next command.
        client['client'],
        f'{client["requests"]:,}',
        f'{client["errors"]:,}',
        f'{client["first"]:.1f}',
        f'{client["last"]:.1f}',
        words.join_limited(names, limit=4),
    ]


def cut_table(table: list[list[str]], width: int) -> Iterator[str]:
    """Yield exactly one line for each row, as a pipe needs it. The last column is cut at the width."""
    longest = [max(map(len, column)) for column in zip(*table, strict=True)]
    for *cells, last in table:
        padded = []
        for column, cell in enumerate(cells):
            size = min(longest[column], MAX_PADDING)
            padded.append(cell.rjust(size) if column in NUMERIC_COLUMNS else cell.ljust(size))
        start = GAP.join(padded)
        room = width - len(start) - len(GAP)
        if room <= 1:
            yield start
        elif len(last) > room:
            yield start + GAP + last[: room - 1] + '…'
        else:
            yield (start + GAP + last).rstrip()


def tabulate(lines: list[Json], width: int) -> Iterator[str]:
    """Yield the text for the lines of describe_clients()."""
    clients = [line for line in lines if line['type'] == 'client']
    hosts = [line for line in lines if line['type'] == 'host']
    if clients:
        table = [list(HEADINGS), *map(cells_of, clients)]
        if terminal.width():
            for row_lines in tables.lines_by_row(table, width, NUMERIC_COLUMNS):
                yield from row_lines
        else:
            yield from cut_table(table, width)
    for host in hosts:
        address = host['client']
        if count := host['failed_connections']:
            yield f'{address}: {counted(count, "attempt")} to connect refused or not answered'
        if count := host['failed_tls']:
            yield f'{address}: {counted(count, "connection")} rejected at the TLS ClientHello'
    if any(client['topic_ids'] for client in clients):
        yield '--topic-names gives topic IDs their names.'
    yield 'For a story, add one of these names to the command.'
