"""The Java recipes of docs/tls.md. The capture and its two key logs belong in pcaps/tls/.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

from lab import cache, scenario
from lab.bench import Lab
from scenarios.clients import SASL_IN_TLS, TLS, WITH_TLS
from scenarios.java import login


def key_logs(lab: Lab) -> None:
    """TLS key logs from a Java agent: a client started with it, then a running broker to which it is attached"""
    agent = Path(cache.jar_folder('extract-tls-secrets'), 'extract-tls-secrets-4.0.0.jar')
    trust = {'ssl.truststore.type': 'PEM', 'ssl.truststore.location': lab.path('server.pem')}
    tls13 = {**trust, 'client.id': 'with-agent', 'bootstrap.servers': TLS, 'security.protocol': 'SSL'}
    sasl_tls12 = {
        **trust,
        **login('PLAIN', 'alice', 'alice-secret'),
        'client.id': 'without-agent',
        'bootstrap.servers': SASL_IN_TLS,
        'security.protocol': 'SASL_SSL',
        'ssl.enabled.protocols': 'TLSv1.2',
    }
    with_agent = {'JAVA_TOOL_OPTIONS': f'-javaagent:{agent}={lab.path("client.keys")}'}

    lab.key_store()
    with lab.broker(*WITH_TLS) as broker:
        lab.java('Topics', 'orders:1')
        with lab.recording('tcp port 9095 or tcp port 9096'):
            lab.java('Produce', 'orders', 5, settings=tls13, environment=with_agent)
            lab.run(['java', '-jar', agent, broker.process.pid, lab.path('broker.keys')])
            lab.java('Produce', 'orders', 7, settings=sasl_tls12)


scenario('java44-key-logs', jars='kafka-4.4 extract-tls-secrets')(key_logs)
