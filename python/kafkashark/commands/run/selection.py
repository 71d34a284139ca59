"""Chooses the connections and the TLS keys that go into the capture. The plugin decides what is Kafka.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from .first_exchanges import recognized
from .heads import SERVER_PORT, Heads, KafkaHeads, dissect
from .keys import Keys
from .recording import Connection, Recording

AMAZON_MSK_PORTS = 9194, 9196, 9198, 20092, 20094, 20096, 20098
USUAL_PORTS = {*range(9092, 9100), *range(19092, 19100), *range(29092, 29100), *AMAZON_MSK_PORTS}  # as in the plugin
FILTER = f'kafka.api_key || kafka.legacy.request_type || (tls.app_data && tcp.dstport == {SERVER_PORT})'
FIELDS = 'kafka.api_key', 'kafka.legacy.request_type', 'kafka.port', 'kafka.sasl_mechanism'


class Selection:
    def __init__(self, recording: Recording, keys: Keys, named_ports: list[int]) -> None:
        self.kafka: set[Connection] = set()
        self.has_login = False
        encrypted: set[Connection] = set()  # the client has sent data in TLS
        ports, used = {*USUAL_PORTS, *named_ports}, [one for one in recording.connections if one.size]

        def read(connections: list[Connection], heads: type[Heads]) -> None:
            for connection, values in dissect(
                recording, connections, keys.of(connections), FILTER, *FIELDS, heads=heads
            ):
                api_key, legacy_type, advertised, mechanism = values
                (self.kafka if api_key or legacy_type else encrypted).add(connection)
                ports.update(int(port) for port in advertised.split(',') if port)
                self.has_login |= bool(mechanism)
            ports.update(one.port for one in self.kafka)

        read(used, Heads)
        read(recognized(recording, [one for one in used if one not in self.kafka], keys, ports), KafkaHeads)
        self.keys = keys.of(self.kafka)

        self.without_keys = {one for one in encrypted - self.kafka if not keys.of([one])}
        decrypted = {one for one in encrypted - self.without_keys if not one.missing}
        # These may be attempts to reach a broker. A socket without a port has found no route, and has sent nothing.
        unknown = {one for one in recording.connections if one.is_tls or not one.size} - self.kafka - decrypted
        self.unread = {one for one in unknown if one.port in ports and one.client[1]}
        self.kept = self.kafka | self.unread
        self.doubtful = {one for one in unknown if one.port not in ports}
        self.left_out = set(recording.connections) - self.kept
        self.unrecognized = {one for one in self.left_out if one.size and one.port in ports}
