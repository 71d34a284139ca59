"""kafkashark clients --versions: counts clients by library and version. A client is a client ID at an address.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from collections import defaultdict
from collections.abc import Iterator

from kafkashark.base import tables, terminal
from kafkashark.base.program import counted
from kafkashark.cli.paths import natural_order
from kafkashark.concealing.message_secrets import Json
from kafkashark.tshark import channel

# This statistic prints lines of the type channel.Libraries. The plugin escapes the names and conceals their secrets.
STATISTIC = '-zkafka,clients,libraries'
TITLES = ['Library', 'Version', 'Clients', 'Client IDs']
MAX_NAMES = 3
UNKNOWN = '(unknown)'
NO_SOFTWARE = ''  # stands for the software of a client that has reported none


def client_ids(clients: list[channel.Libraries]) -> list[str]:
    return sorted({client['client_id'] for client in clients if client['client_id']})


def summarize(software: str, clients: list[channel.Libraries]) -> Json:
    """Return the JSON object for a library and version, such as 'librdkafka 2.3.0', and the clients that use it."""
    library, _, version = software.partition(' ')  # Kafka allows no space in either (KIP-511)
    rejected = [client for client in clients if client['removed_versions']]
    removed_versions = set()  # the versions of APIs that the newest Kafka no longer accepts
    for client in rejected:
        removed_versions.update(client['removed_versions'])
    return {
        'type': 'library',
        'library': library or None,
        'version': version or None,
        'clients': len(clients),
        'client_ids': client_ids(clients),
        'addresses': sorted({client['client'] for client in clients}),
        'removed_versions': sorted(removed_versions, key=natural_order),
        'rejected_clients': len(rejected),
        'rejected_client_ids': client_ids(rejected),
    }


def summarize_libraries(clients: list[channel.Libraries]) -> list[Json]:
    """Return a summary for each library and version. That of the clients without a known library comes last."""
    users = defaultdict(list)
    for client in clients:
        for software in client['software'] or [NO_SOFTWARE]:
            users[software].append(client)
    unknown = users.pop(NO_SOFTWARE, [])
    libraries = [summarize(software, users[software]) for software in sorted(users, key=natural_order)]
    if unknown:
        libraries.append(summarize(NO_SOFTWARE, unknown))
    return libraries


def abridged(names: list[str]) -> str:
    text = ', '.join(names[:MAX_NAMES])
    omitted = len(names) - MAX_NAMES
    if omitted > 0:
        text += f' and {omitted:,} more'
    return text


def remarks(libraries: list[Json], clients: list[channel.Libraries]) -> Iterator[str]:
    """Yield the sentences below the table."""
    rejected = sum(1 for client in clients if client['removed_versions'])
    unknown = sum(1 for client in clients if not client['software'])
    shared = sum(1 for client in clients if len(client['software']) > 1)
    yield f'{counted(len(clients), "client")} in all; {rejected:,} sent API versions that the newest Kafka rejects.'
    if unknown:
        yield (
            f'The capture shows no library for {counted(unknown, "client")}. Only ApiVersions v3 and later name it, '
            'at the start of a connection.'
        )
    if shared:
        yield f'Counted in several rows: {counted(shared, "client")} with several libraries under one ID and address.'
    if any(len(library['client_ids']) > MAX_NAMES for library in libraries):
        yield '--json lists all client IDs.'


def cells_of(library: Json) -> list[str]:
    return [
        library['library'] or UNKNOWN,
        library['version'] or '-',
        f'{library["clients"]:,}',
        abridged(library['client_ids']) or '-',
    ]


def rejection(library: Json) -> str:
    """Return the sentence below the row of a library whose clients have sent removed versions of APIs."""
    versions = ', '.join(library['removed_versions'])
    senders = counted(library['rejected_clients'], 'client')
    if names := abridged(library['rejected_client_ids']):
        senders += f' ({names})'
    return f'The newest Kafka rejects {versions}, sent by {senders}.'


def tabulate(libraries: list[Json], clients: list[channel.Libraries]) -> Iterator[str]:
    width = terminal.width()
    rows = [cells_of(library) for library in libraries]
    numeric_columns = [TITLES.index('Clients')]
    head, *body = tables.lines_by_row([TITLES, *rows], width, numeric_columns)
    yield from head
    for library, lines in zip(libraries, body, strict=True):
        yield from lines
        if library['removed_versions']:
            yield from terminal.wrapped(tables.INDENT + rejection(library), width, tables.INDENT)
    yield ''
    for remark in remarks(libraries, clients):
        yield from terminal.wrapped(remark, width)


def render(rows: list[bytes], is_json: bool) -> list[bytes]:
    """Return the lines to print for those of STATISTIC, which repeats a client for each topic and direction."""
    distinct_rows = dict.fromkeys(rows)
    clients = [channel.decode(channel.Libraries, row) for row in distinct_rows]
    libraries = summarize_libraries(clients)
    lines = map(json.dumps, libraries) if is_json else tabulate(libraries, clients)
    return [f'{line}\n'.encode() for line in lines]
