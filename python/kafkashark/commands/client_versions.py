"""kafkashark clients --versions: counts clients by library and version. A client is a client ID at an address.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from collections import defaultdict
from collections.abc import Iterator

from kafkashark.base import tables, terminal
from kafkashark.base.program import counted
from kafkashark.cli.inputs import natural_order
from kafkashark.concealing.message_secrets import Json

STATISTIC = '-zkafka,clients,libraries'  # its names are escaped, and their secrets concealed
TITLES = ['Library', 'Version', 'Clients', 'Client IDs']
MAX_NAMES = 3
UNKNOWN = '(unknown)'


def client_ids(clients: list[Json]) -> list[str]:
    return sorted({client['client_id'] for client in clients if client['client_id']})


def summarize(software: str, clients: list[Json]) -> Json:
    library, _, version = software.partition(' ')  # Kafka allows no space in either (KIP-511)
    rejected = [client for client in clients if client['removed_versions']]
    return {
        'type': 'library',
        'library': library or None,
        'version': version or None,
        'clients': len(clients),
        'client_ids': client_ids(clients),
        'addresses': sorted({client['client'] for client in clients}),
        'removed_versions': sorted(
            {one for client in rejected for one in client['removed_versions']}, key=natural_order
        ),
        'rejected_clients': len(rejected),
        'rejected_client_ids': client_ids(rejected),
    }


def count(clients: list[Json]) -> list[Json]:
    """Return a line for each library and version, and last one for the clients that have not reported theirs."""
    users = defaultdict(list)
    for client in clients:
        for software in client['software'] or ['']:
            users[software].append(client)
    return [summarize(one, users[one]) for one in sorted(users, key=lambda one: (not one, natural_order(one)))]


def some(names: list[str]) -> str:
    return ', '.join(names[:MAX_NAMES]) + f' and {len(names) - MAX_NAMES:,} more' * (len(names) > MAX_NAMES)


def remarks(libraries: list[Json], clients: list[Json]) -> Iterator[str]:
    rejected = sum(bool(client['removed_versions']) for client in clients)
    yield f'{counted(len(clients), "client")} in all; {rejected:,} sent API versions that the newest Kafka rejects.'
    if unknown := sum(not client['software'] for client in clients):
        yield (
            f'{counted(unknown, "client")} did not report a library. Only ApiVersions v3 and later name it, '
            'at the start of a connection, which the capture must show.'
        )
    if shared := sum(len(client['software']) > 1 for client in clients):
        yield f'Counted in several rows: {counted(shared, "client")} with several libraries under one ID and address.'
    if any(len(library['client_ids']) > MAX_NAMES for library in libraries):
        yield '--json lists all client IDs.'


def tabulate(libraries: list[Json], clients: list[Json]) -> Iterator[str]:
    width = terminal.width()
    rows = [
        [one['library'] or UNKNOWN, one['version'] or '-', f'{one["clients"]:,}', some(one['client_ids']) or '-']
        for one in libraries
    ]
    head, *body = tables.lines_by_row([TITLES, *rows], width, [TITLES.index('Clients')])
    yield from head
    for library, lines in zip(libraries, body, strict=True):
        yield from lines
        if removed := ', '.join(library['removed_versions']):
            names = some(library['rejected_client_ids'])
            who = counted(library['rejected_clients'], 'client') + f' ({names})' * bool(names)
            text = f'The newest Kafka rejects {removed}, sent by {who}.'
            yield from terminal.wrapped(tables.INDENT + text, width, tables.INDENT)
    yield ''
    for remark in remarks(libraries, clients):
        yield from terminal.wrapped(remark, width)


def render(rows: list[bytes], is_json: bool) -> list[bytes]:
    """Take the lines of the statistic, which are equal for all rows of a client."""
    clients = [json.loads(row) for row in dict.fromkeys(rows)]
    libraries = count(clients)
    return [f'{line}\n'.encode() for line in (map(json.dumps, libraries) if is_json else tabulate(libraries, clients))]
