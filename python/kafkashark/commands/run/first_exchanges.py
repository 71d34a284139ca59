"""Recognizes Kafka connections that the plugin's heuristic rejects, such as those with an unusual client ID.

The heuristic must judge a single segment from anywhere in a connection. A recording has both sides from their start.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Collection

from .heads import SERVER_PORT, KafkaHeads
from .keys import Keys
from .recording import Connection, Traffic

EXPERTS = 'trailing', 'unknown_api', 'unknown_version', 'no_request', 'no_begin', 'incomplete'
FLAWS = '_ws.malformed', *(f'kafka.expert.{name}' for name in EXPERTS)
FILTER = ' || '.join(['kafka.api_key', *FLAWS])
FIELDS = 'tcp.dstport', 'kafka.len', *FLAWS
MAX_REQUEST_SIZE = 100 << 20  # a broker's default
# A shorter message is no sign of Kafka, because even eight zero bytes are a valid Produce response.
MIN_SIZE = 10
MIN_SIGNS = 2


def may_be_kafka(connection: Connection, keys: Keys) -> bool:
    """Return whether a connection is worth dissecting: it has TLS keys, or begins with a plausible size field."""
    if connection.is_tls:
        return bool(keys.of([connection]))
    return 0 < int.from_bytes(connection.opening.client_payload[:4]) <= MAX_REQUEST_SIZE


def recognized(
    recording: Traffic, connections: list[Connection], keys: Keys, ports: Collection[int]
) -> list[Connection]:
    """Return the connections that have two of the three signs of Kafka.

    The signs are one of the given ports, a first request that fits its schema, and a first response that does.
    """
    candidates = [connection for connection in connections if may_be_kafka(connection, keys)]
    request_fits: dict[Connection, bool] = {}
    response_fits: dict[Connection, bool] = {}
    heads = KafkaHeads(recording, candidates, keys.of(candidates))
    for connection, (destination_port, sizes, *flaws) in heads.dissect(FILTER, FIELDS):
        first_size = sizes.split(',')[0]
        fits = not any(flaws) and int(first_size or 0) >= MIN_SIZE
        if int(destination_port) == SERVER_PORT:
            request_fits.setdefault(connection, fits)
        else:
            response_fits.setdefault(connection, fits)

    found = []
    for connection in candidates:
        signs = [connection.goes_to(ports), request_fits.get(connection), response_fits.get(connection)]
        if signs.count(True) >= MIN_SIGNS:
            found.append(connection)
    return found
