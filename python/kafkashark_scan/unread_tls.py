"""The members of a capture's origin that count its unread TLS connections, by reason and port.

With keys, a file of a ring buffer has no counts, because the other files may decrypt more of it. Only the findings on
the ring buffer then say what has stayed encrypted.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from typing import Any

from kafkashark.cli.decoding import has_keys
from kafkashark.tshark.tls_reasons import Reason
from kafkashark.tshark.transport import Transport

WITHOUT_KEYS = 'unread_tls'  # This member is None if there are no counts.
MEMBERS = {reason: f'unread_tls_{reason.value}' for reason in Reason} | {Reason.NO_KEYS: WITHOUT_KEYS}


def described(transport: Transport, options: list[str], is_in_ring: bool) -> dict[str, Any]:
    """Return the members for a capture that tshark has read with these options."""
    has_found_keys = transport.is_decrypted or bool(transport.unread.keys() - {Reason.NO_KEYS})
    if is_in_ring and (has_found_keys or has_keys(options)):
        return {WITHOUT_KEYS: None}
    return {WITHOUT_KEYS: {}} | {MEMBERS[reason]: ports for reason, ports in transport.unread.items()}


def is_counted(origin: dict[str, Any]) -> bool:
    return origin.get(WITHOUT_KEYS) is not None


def has_connections(origin: dict[str, Any]) -> bool:
    return any(origin.get(member) for member in MEMBERS.values())
