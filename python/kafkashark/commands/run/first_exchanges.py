"""Recognizes Kafka connections that the plugin's heuristic rejects, such as those with an unusual client ID.

The heuristic must judge a single segment from anywhere in a connection. A recording has both sides from their start.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Collection

from .heads import SERVER_PORT, KafkaHeads, dissect
from .keys import Keys
from .recording import Connection, Recording

EXPERTS = 'trailing', 'unknown_api', 'unknown_version', 'no_request', 'no_begin', 'incomplete'
FLAWS = '_ws.malformed', *(f'kafka.expert.{name}' for name in EXPERTS)
FILTER = ' || '.join(['kafka.api_key', *FLAWS])
FIELDS = 'tcp.dstport', 'kafka.len', *FLAWS
MAX_REQUEST_SIZE = 100 << 20  # a broker's default
MIN_SIZE = 10  # of a message that counts; eight zeros are a valid Produce response
MIN_SIGNS = 2


def may_be_kafka(connection: Connection, keys: Keys) -> bool:
    if connection.is_tls:
        return bool(keys.of([connection]))
    return 0 < int.from_bytes(connection.hellos[True][:4]) <= MAX_REQUEST_SIZE


def recognized(
    recording: Recording, connections: list[Connection], keys: Keys, ports: Collection[int]
) -> list[Connection]:
    """There are three signs: a port of Kafka, a first request that fits its schema, and a first response that does."""
    candidates = [one for one in connections if may_be_kafka(one, keys)]
    fits: dict[Connection, dict[bool, bool]] = {one: {} for one in candidates}  # by direction
    frames = dissect(recording, candidates, keys.of(candidates), FILTER, *FIELDS, heads=KafkaHeads)
    for connection, (port, sizes, *flaws) in frames:
        is_valid = not any(flaws) and int(sizes.split(',')[0] or 0) >= MIN_SIZE
        fits[connection].setdefault(int(port) == SERVER_PORT, is_valid)
    return [one for one in candidates if (one.port in ports) + sum(fits[one].values()) >= MIN_SIGNS]
