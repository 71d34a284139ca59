"""Chooses the registry calls for the capture of a block. Earlier calls count too, because clients cache their schemas.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections

from ..recording import Connection
from ..registries import Call, Registries


def contradicts(earlier: Call, later: Call) -> bool:
    """Return whether two calls give one ID different meanings, as when each test has an empty registry."""
    assert earlier.definition and later.definition
    if earlier.service != later.service:
        return True
    if earlier.definition.endpoint != later.definition.endpoint:
        return False
    return earlier.definition.text != later.definition.text


def current_calls(registries: Registries, begin: int) -> dict[Connection, list[Call]]:
    """Return the latest copy of each call. Leave out the calls before `begin` whose ID has a new meaning."""
    copies = {}
    for connection, calls in registries.calls.items():
        copies.update(dict.fromkeys(calls, connection))

    seen = set()
    latest: dict[str, Call] = {}  # by schema ID
    chosen = collections.defaultdict(list)
    for call in sorted(copies, key=lambda call: call.request_time, reverse=True):
        content = call.service, call.request, call.response
        if content in seen:
            continue
        seen.add(content)
        if call.definition:
            later = latest.setdefault(call.definition.schema_id, call)
            if call.request_time < begin and contradicts(call, later):
                continue
        chosen[copies[call]].append(call)
    return {connection: calls[::-1] for connection, calls in chosen.items()}
