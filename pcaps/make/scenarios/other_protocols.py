"""Protocols other than Kafka's, on an unassigned port. The captures belong in tests/heuristic/captures/.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
from contextlib import AbstractContextManager
from pathlib import Path

from lab import scenario
from lab.bench import Lab

HOST, PORT = '127.0.0.1', 36333
CLIENT = 'python/other-protocols'
DOCUMENTS = [json.dumps({'note': 'parcel has left the depot ' * count}) for count in (0, 2, 12, 80)]
NOT_ROOT = ['unshare', '--map-user=1000', '--map-group=1000']


def recording(lab: Lab, name: str) -> AbstractContextManager[str]:
    """Record the port into NAME.pcap."""
    capture: AbstractContextManager[str] = lab.recording(f'tcp port {PORT}', name)
    return capture


def write(lab: Lab, name: str, text: str) -> str:
    """Write a file in the lab's folder, and return its path."""
    path = Path(lab.path(name))
    path.parent.mkdir(exist_ok=True)
    path.write_text(text, encoding='utf-8')
    return str(path)


def http(lab: Lab) -> None:
    """Record HTTP/2 in plaintext and in TLS."""
    paths = [write(lab, f'site/{number}.json', text) for number, text in enumerate(DOCUMENTS)]
    key, certificate = lab.path('site.key'), lab.path('site.pem')
    request = ['-x509', '-nodes', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-subj', '/CN=shop.example']
    lab.run(['openssl', 'req', *request, '-keyout', key, '-out', certificate])
    for name, scheme, security in ('http2', 'http', ['--no-tls']), ('https', 'https', [key, certificate]):
        urls = [f'{scheme}://{HOST}:{PORT}/{Path(path).name}' for path in paths]
        with lab.service(['nghttpd', '-a', HOST, '-d', lab.path('site'), PORT, *security], PORT), recording(lab, name):
            lab.run(['nghttp', *urls])
            lab.run(['nghttp', '--window-bits=8', '--padding=16', '--data', paths[2], *urls[1:]])


def postgresql(lab: Lab) -> None:
    """Record simple queries and COPY."""
    programs = max(Path('/usr/lib/postgresql').glob('*/bin'))
    lab.run([*NOT_ROOT, programs / 'initdb', '--no-sync', '-U', 'alice', lab.path('database')])
    server = [*NOT_ROOT, programs / 'postgres', '-D', lab.path('database'), '-h', HOST, '-p', PORT, '-k', '']
    inserts = [f"insert into orders values ('{text}')" for text in DOCUMENTS]
    queries = ['create table orders (note text)', *inserts, 'select * from orders', 'copy orders to stdout']
    with lab.service(server, 'ready to accept connections'), recording(lab, 'postgresql'):
        lab.run([programs / 'psql', '-h', HOST, '-p', PORT, '-U', 'alice', 'postgres', *(f'-c{q}' for q in queries)])


def redis(lab: Lab) -> None:
    """Record commands on strings and lists."""
    address = ['-h', HOST, '-p', PORT]
    with lab.service(['redis-server', '--bind', HOST, '--port', PORT, '--save', ''], PORT), recording(lab, 'redis'):
        lab.run(['redis-cli', *address, 'rpush', 'orders', *DOCUMENTS])
        lab.run(['redis-cli', *address, '-r', 3, 'lpop', 'orders'])
        lab.run(['redis-benchmark', *address, '-c', 1, '-n', 4, '-P', 2, '-d', 100, '-t', 'set,get'])


def mqtt(lab: Lab) -> None:
    """Record a publisher and a subscriber."""
    settings = write(lab, 'mosquitto.conf', f'listener {PORT} {HOST}\nallow_anonymous true\n')
    topic = ['-h', HOST, '-p', PORT, '-t', 'shop/orders']
    with lab.service(['mosquitto', '-c', settings], PORT), recording(lab, 'mqtt'):
        lab.run(['mosquitto_pub', *topic, '-q', 2, '--retain', '-l'], stdin='\n'.join(DOCUMENTS))
        lab.run(['mosquitto_sub', *topic, '-V', 5, '-q', 1, '-C', 1])


def zookeeper(lab: Lab) -> None:
    """Record a session."""
    main = ['-cp', '/usr/share/java/zookeeper.jar', 'org.apache.zookeeper.server.ZooKeeperServerMain']
    server = ['java', '-Dzookeeper.admin.enableServer=false', *main, PORT, lab.path('zookeeper')]
    with lab.service(server, PORT), recording(lab, 'zookeeper'):
        lab.client(CLIENT, 'zookeeper', PORT)


def amqp(lab: Lab) -> None:
    """Record AMQP 0-9-1 with RabbitMQ."""
    settings = f'listeners.tcp.1 = {HOST}:{PORT}\ndefault_user = alice\ndefault_pass = alice-secret\n'
    environment = {
        'HOME': lab.folder,
        'RABBITMQ_NODENAME': 'rabbit@localhost',
        'RABBITMQ_CONFIG_FILE': write(lab, 'rabbitmq.conf', settings + 'cluster_name = shop\n'),
        'RABBITMQ_MNESIA_BASE': lab.path('rabbitmq'),
        'RABBITMQ_LOG_BASE': lab.path('rabbitmq'),
        'RABBITMQ_ENABLED_PLUGINS_FILE': write(lab, 'plugins', '[].\n'),
    }
    with lab.service(['/usr/lib/rabbitmq/bin/rabbitmq-server'], PORT, 240, environment), recording(lab, 'amqp'):
        lab.client(CLIENT, 'amqp', PORT)


def other_protocols(lab: Lab) -> None:
    """gRPC, Thrift, HTTP/2, HTTPS, PostgreSQL, Redis, MQTT, ZooKeeper and AMQP, each in a capture of its own"""
    lab.run(['ip', 'link', 'set', 'lo', 'mtu', 1500, 'gso_max_segs', 1])
    for name in 'grpc', 'thrift':
        with recording(lab, name):
            lab.client(CLIENT, name, PORT)
    for record in http, postgresql, redis, mqtt, zookeeper, amqp:
        record(lab)


scenario('other-protocols', jars='', programs=CLIENT)(other_protocols)
