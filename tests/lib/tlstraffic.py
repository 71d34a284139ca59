"""Builds captures of Kafka in TLS, and their key logs. The same seed gives the same bytes.

    net = TlsTraffic(seed=1)
    client = net.connect_tls(tlsrecords.TLS13_AES128, late=True).skip(records=5_000_000_000, generations=3)
    client.metadata().key_update(True).produce(kafkatraffic.batch(10))      # any exchange of kafkatraffic.Client
    del net.frames[2]                                                       # a lost packet
    capture, keys = net.save(tmp_path)

SPDX-License-Identifier: GPL-2.0-or-later
"""

import random
import subprocess
from pathlib import Path
from typing import Self

import kafkatraffic
import tlsrecords
from tlsrecords import Suite

FIRST_CLIENT_PORT = 20000


class TlsClient(kafkatraffic.Client):
    """A connection whose stream() encrypts, and with it all exchanges. send() still sends a segment as it is.

    `SEGMENT` and `record_size` are the largest payload of a segment and of a record. They may be set at any time.
    """

    SEGMENT = 1448
    record_size = tlsrecords.MAX_CONTENT
    session: tlsrecords.Session

    def stream(self, from_client: bool, octets: bytes) -> int:
        return self.stream_records(from_client, b''.join(self.session.records(from_client, octets, self.record_size)))

    def stream_records(self, from_client: bool, records: bytes) -> int:
        """Send bytes without encrypting them, and return the number of the last frame."""
        return int(super().stream(from_client, records))

    def shake_hands(self, server_name: str = 'broker.example', alpn: tuple[str, ...] = ()) -> Self:
        for from_client, flight in self.session.handshake(server_name, alpn):
            self.stream_records(from_client, flight)
        return self

    def skip(self, records: int = 0, generations: int = 0) -> Self:
        """Go on as if each side had sent these KeyUpdates and then these records. TCP's numbers do not change."""
        for from_client, writer in self.session.writers.items():
            for _ in range(generations):
                self.session.next_generation(from_client)
            writer.number += records
        return self

    def key_update(self, from_client: bool, asks_peer: bool = False) -> Self:
        """Update the key of one direction. With `asks_peer`, the other side then updates its own."""
        self.stream_records(from_client, self.session.key_update(from_client, asks_peer))
        if asks_peer:
            self.key_update(not from_client)
        return self

    def ticket(self) -> Self:
        self.stream_records(False, self.session.ticket())
        return self

    def close_notify(self, from_client: bool = True) -> Self:
        self.stream_records(from_client, self.session.close_notify(from_client))
        return self


class TlsTraffic(kafkatraffic.Traffic):
    """A capture that may have connections with TLS. `logged` has the sessions of its key log, oldest first."""

    def __init__(self, seed: int = 1) -> None:
        super().__init__()
        self.numbers = random.Random(seed)
        self.logged: list[tlsrecords.Secrets] = []
        self.next_client_port = FIRST_CLIENT_PORT

    def connect_tls(
        self,
        suite: Suite = tlsrecords.TLS13_AES256,
        client_id: str | None = 'app',
        *,
        broker: str = '10.0.0.2',
        port: int = 9093,
        late: bool = False,
        handshake: bool = True,
        logged: bool = True,
        padding: int = 0,
    ) -> TlsClient:
        """Open a connection. A `late` one began before the capture, which lacks the handshakes of TCP and TLS.

        With handshake=False, the caller sends a preamble and then calls shake_hands(). With logged=False, the key log
        lacks the session.
        """
        client = TlsClient(self, client_id, broker, port, late, self.next_client_port)
        self.next_client_port += 1
        client.session = tlsrecords.Session(suite, self.numbers, padding)
        if logged:
            self.logged.append(client.session.secrets)
        if late:
            client.session.handshake()  # In TLS 1.2, it takes the first record number of each direction.
        elif handshake:
            client.shake_hands()
        return client

    def log_other_sessions(self, count: int, suite: Suite = tlsrecords.TLS13_AES256) -> None:
        """Append sessions to the key log whose connections are not in the capture."""
        self.logged += [tlsrecords.Secrets(suite, self.numbers) for _ in range(count)]

    def key_log(self) -> str:
        return ''.join(secrets.key_log() for secrets in self.logged)

    def save(self, folder: Path, name: str = 'traffic') -> tuple[Path, Path]:
        """Write NAME.pcap and NAME.keys, and return their paths."""
        capture, keys = folder / f'{name}.pcap', folder / f'{name}.keys'
        self.write(capture)
        keys.write_text(self.key_log(), encoding='ascii')
        return capture, keys

    def save_with_secrets(self, folder: Path, name: str = 'traffic') -> Path:
        """Call save(), and also write NAME.pcapng, in which the key log is embedded. Return its path."""
        capture, keys = self.save(folder, name)
        path = capture.with_suffix('.pcapng')
        subprocess.run(['editcap', '--inject-secrets', f'tls,{keys}', capture, path], check=True)
        return path
