"""Names the broker of an exchange in the table of `kafkashark list`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator

from .rows import Row

# The parts of an IP address, each with its separator, as in "10", ".0", ".0", ".13", or "[fd00", "::13]"
ADDRESS_PART = re.compile(r'\[?[.:]*[^.:]+')
MAX_ADDRESS_PARTS = 8


def remark(row: Row) -> str:
    if row.node_id is None:
        return f'[broker {row.exchange["broker"]}]'
    return f'[broker {row.node_id} at {row.exchange["broker"]}]'


def endings(broker: str) -> Iterator[str]:
    """Yield ever longer ends of `host:port`, such as ".13", ":9092", ".13:9092", ".0.13" and ".0.13:9092"."""
    host, _, port = broker.rpartition(':')
    parts = ADDRESS_PART.findall(host)
    for count in range(1, MAX_ADDRESS_PARTS + 1):
        end = ''.join(parts[-count:])
        yield end
        if count == 1:
            yield f':{port}'
        yield f'{end}:{port}'


def short_names(brokers: set[str]) -> dict[str, str]:
    """Return the shortest ends of the addresses that tell all brokers apart."""
    for names in zip(*map(endings, brokers), strict=True):
        if len(set(names)) == len(brokers):
            return dict(zip(brokers, names, strict=True))
    return {broker: broker for broker in brokers}
