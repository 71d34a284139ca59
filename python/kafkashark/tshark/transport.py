"""Reads the lines of `-z kafka,transport`, which say what a capture has and what could not be read of it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import re
from typing import Any

from .ports import may_be_kafka_port
from .tls_reasons import Reason

STATISTIC = '-zkafka,transport'
LINE = re.compile(rb'\{"type":"(capture|unread_tls|left|cut)"')  # of that statistic


def broker_port(unread: dict[str, Any]) -> int:
    """Read the plugin's line about a TLS connection that stays encrypted. For a tunnel, the target's port counts."""
    return int(unread.get('target_port', unread['port']))


def may_be_kafka(unread: dict[str, Any]) -> bool:
    return bool(unread.get('is_kafka')) or may_be_kafka_port(broker_port(unread))


@dataclasses.dataclass
class Transport:
    """What `-z kafka,transport` has printed."""

    capture: dict[str, Any] = dataclasses.field(default_factory=dict)  # empty if tshark has read nothing
    # For each reason and port, the number of TLS connections that were not decrypted completely
    unread: dict[Reason, collections.Counter[int]] = dataclasses.field(default_factory=dict)
    # The ports of their brokers: for a tunnel, that of its target
    unread_brokers: set[int] = dataclasses.field(default_factory=set)
    # The TCP stream numbers of the Kafka connections on which responses have stayed encrypted
    hiding_responses: set[int] = dataclasses.field(default_factory=set)
    # For each port, the number of connections with Kafka requests that were left to the dissector of another protocol
    left: collections.Counter[int] = dataclasses.field(default_factory=collections.Counter)

    def add(self, line: dict[str, Any]) -> None:
        if line.get('type') == 'capture':
            self.capture = line
        elif line.get('type') == 'left':
            self.left[line['port']] += 1
        elif line.get('type') == 'unread_tls':
            if may_be_kafka(line):
                reason = Reason(line['reason'])
                self.unread.setdefault(reason, collections.Counter())[line['port']] += 1
                self.unread_brokers.add(broker_port(line))
            if line.get('hides_responses'):
                self.hiding_responses.add(line['stream'])

    @property
    def is_decrypted(self) -> bool:
        return bool(self.capture.get('decrypted'))
