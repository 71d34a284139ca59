"""Incidents of clients that cannot connect, or lose their connection.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import time

from lab.incident import JAVA, KAFKA_PYTHON, KAFKAJS, LIBRDKAFKA, Run, Settings, incident

JAVA_TIMEOUTS = {'max.block.ms': 8000, 'request.timeout.ms': 5000, 'delivery.timeout.ms': 12000}
FEW_RETRIES = {'retry': {'retries': 3}}
ALICE = {'username': 'alice', 'password': 'alice-secret'}


def lose_idle_connections(run: Run, verdict: str, seconds: int, settings: Settings) -> None:
    """Acts as a middlebox that forgets the connections of a producer between its two rounds."""
    producer = run.background('produce', settings, rounds=2, records=5, pause_ms=seconds * 1000, seconds=40)
    with run.recording(), producer:
        producer.wait_log('sent round 0')
        time.sleep(seconds / 2)
        sockets = run.lab.run(['ss', '-Htn', f'dport = {run.incident.port}'])
        ports = ','.join(re.findall(r'127\.0\.0\.1:(\d+)', sockets))
        run.firewall(f'tcp sport {{ {ports} }} {verdict}')
        producer.wait_end()
    run.confirm('sent round 1')


@incident(30, 'anchor', KAFKA_PYTHON)
def idle_dropped(run: Run) -> None:
    """After 190 s of idleness a middlebox (nftables) drops the connection silently; a new one works."""
    lose_idle_connections(run, 'drop', 190, {'request_timeout_ms': 8000})
    run.confirm('RequestTimedOut')


@incident(31, 'buoy', LIBRDKAFKA)
def idle_reset(run: Run) -> None:
    """After 75 s of idleness a middlebox (nftables) answers the next request with RST; a new connection works."""
    lose_idle_connections(run, 'reject with tcp reset', 75, {'debug': 'broker'})
    run.confirm('reset by peer')


@incident(32, 'cable', KAFKAJS, advertised='127.0.21.{node}')
def advertised_unreachable(run: Run) -> None:
    """The brokers advertise addresses where connections are refused."""
    run.record('produce', FEW_RETRIES)
    run.confirm('ECONNREFUSED 127.0.21.1')


@incident(33, 'davit', JAVA, advertised='127.0.22.{node}')
def advertised_unreachable_silent(run: Run) -> None:
    """The brokers advertise addresses where a firewall drops every SYN."""
    run.firewall('ip daddr 127.0.22.0/24 drop')
    run.record('produce', JAVA_TIMEOUTS | {'socket.connection.setup.timeout.ms': 4000, 'enable.idempotence': False})
    run.confirm('socket connection setup timeout')


@incident(34, 'ensign', LIBRDKAFKA, advertised='pod-{node}.inner.test')
def advertised_unresolvable(run: Run) -> None:
    """The brokers advertise names that the producer cannot resolve."""
    run.record('produce')
    run.confirm('Failed to resolve')


@incident(35, 'fender', KAFKAJS, advertised='pod-{node}.inner.test')
def advertised_unresolvable_consumer(run: Run) -> None:
    """The brokers advertise names that the consumer cannot resolve."""
    run.record('consume', FEW_RETRIES, seconds=6)
    run.confirm('getaddrinfo')


@incident(36, 'galley', KAFKAJS, advertised='broker-1.harbor.test', leaders=(1, 2))
def same_advertised_address(run: Run) -> None:
    """Two real brokers advertise the same name and port, so requests for broker 2 reach broker 1."""
    run.record('produce', FEW_RETRIES, records=10, rounds=2)
    run.confirm('not the leader')


@incident(37, 'hatch', JAVA, protocol='SASL_PLAINTEXT')
def sasl_missing(run: Run) -> None:
    """A client without SASL talks to a SASL listener."""
    run.record('produce', JAVA_TIMEOUTS)
    run.confirm(f'{run.incident.port}.*\n.*during SASL handshake')


@incident(38, 'inlet', KAFKAJS, protocol='SASL_PLAINTEXT')
def sasl_wrong_mechanism(run: Run) -> None:
    """The client asks for SCRAM-SHA-256; the listener has only PLAIN."""
    run.record('produce', FEW_RETRIES | {'sasl': ALICE | {'mechanism': 'scram-sha-256'}})
    run.confirm('does not support the requested SASL mechanism')


@incident(39, 'jetty', KAFKAJS)
def sasl_on_plaintext(run: Run) -> None:
    """A SASL client talks to a listener without SASL."""
    run.record('produce', FEW_RETRIES | {'sasl': ALICE | {'mechanism': 'plain'}})
    run.confirm('not valid given the current SASL state')


@incident(40, 'keel', KAFKAJS)
def tls_on_plaintext(run: Run) -> None:
    """A TLS client talks to a plaintext listener."""
    run.record('produce', FEW_RETRIES | {'ssl': True})
    run.confirm('before secure TLS connection|ECONNRESET')


@incident(41, 'lagoon', KAFKA_PYTHON, protocol='SSL')
def plaintext_on_tls(run: Run) -> None:
    """A plaintext client talks to a TLS listener."""
    run.record('produce', {'max_block_ms': 5000})
    run.confirm(f'{run.incident.port}.*SSL handshake failed')


@incident(42, 'mast', JAVA, protocol='SSL')
def untrusted_certificate(run: Run) -> None:
    """The client does not trust the certificate and sends an encrypted TLS 1.3 alert."""
    run.record('produce', JAVA_TIMEOUTS | {'security.protocol': 'SSL'}, rounds=4, pause_ms=500)
    run.confirm('PKIX path building failed')


@incident(43, 'narrows', KAFKAJS, protocol='SSL')
def untrusted_certificate_no_alert(run: Run) -> None:
    """Node.js checks the certificate after the TLS 1.3 handshake, and closes without an alert."""
    run.record('produce', FEW_RETRIES | {'ssl': True})
    run.confirm('self.signed certificate')


@incident(44, 'oar', KAFKA_PYTHON)
def removed_version(run: Run) -> None:
    """A consumer pinned to Kafka 0.10.1 sends a Fetch version that Kafka 4 has removed."""
    run.record('consume', {'api_version': '0.10.1', 'group_id': None}, seconds=4)
    run.confirm('Fetch.*unsupported version')


@incident(82, 'helm', JAVA, advertised='pod-{node}.inner.test')
def advertised_unresolvable_coordinator(run: Run) -> None:
    """A Java consumer cannot resolve the advertised name of its coordinator."""
    run.record('consume', seconds=15)
    run.confirm('UnknownHostException: pod-')


@incident(83, 'islet', KAFKA_PYTHON, advertised='pod-{node}.inner.test')
def advertised_unresolvable_python(run: Run) -> None:
    """A kafka-python producer cannot resolve the advertised names."""
    run.record('produce', {'max_block_ms': 10000})
    run.confirm('DNS')


@incident(84, 'junk', KAFKAJS, protocol='SASL_PLAINTEXT')
def sasl_missing_few_attempts(run: Run) -> None:
    """A client without SASL gives up after few attempts, and sends ApiVersions only on its first connection."""
    run.record('produce', FEW_RETRIES)
    run.confirm(f'{run.incident.port}.*\n.*during SASL handshake')
