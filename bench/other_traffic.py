"""Generates captures without Kafka, and measures what the plugin adds to their dissection.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import os
import random
import struct
from collections.abc import Callable, Iterator

import counting
from kafkatraffic import Traffic

FRAMES = 15_000  # more would run out of client ports
RUNS = 2
MODES = {'plain': [], '-2': ['-2']}
EXCHANGES = 10  # in a connection of HTTP or TLS
NAMES = FRAMES // 2  # as many as there are lookups, so that most answers are new


def http(net: Traffic, numbers: random.Random) -> None:
    client = net.connect(port=80)
    for _ in range(EXCHANGES):
        order = numbers.randrange(100_000)
        body = json.dumps({'order': order, 'state': 'paid', 'items': [{'sku': f'sku-{order % 97}', 'count': 2}]})
        head = f'Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n'
        client.send(True, f'PUT /api/orders/{order} HTTP/1.1\r\nHost: shop.example\r\n{head}{body}'.encode())
        client.send(False, f'HTTP/1.1 200 OK\r\nServer: shop\r\n{head}{body}'.encode())
    client.close()


def tls(net: Traffic, numbers: random.Random) -> None:
    def record(kind: int, content: bytes) -> bytes:
        return struct.pack('>BHH', kind, 0x0303, len(content)) + content

    client = net.connect(port=443).client_hello('shop.example')
    hello = b'\3\3' + numbers.randbytes(32) + b'\0\x13\1\0' + struct.pack('>4H', 6, 43, 2, 0x0304)
    client.send(False, record(22, struct.pack('>BxH', 2, len(hello)) + hello) + record(20, b'\1'))
    for _ in range(EXCHANGES):
        client.send(True, record(23, numbers.randbytes(200)))
        client.send(False, record(23, numbers.randbytes(1200)))
    client.close()


def short_connection(net: Traffic, numbers: random.Random) -> None:
    """On an unassigned port, so that the heuristics see it."""
    client = net.connect(port=7311)
    client.send(True, b'get item-%d\r\n' % numbers.randrange(100_000))
    client.send(False, b'count %d of item\r\n' % numbers.randrange(100_000))
    client.close()


def dns(net: Traffic, numbers: random.Random) -> None:
    number = numbers.randrange(NAMES)
    net.resolve(f'host-{number}.shop.example', f'10.1.{number // 250}.{number % 250 + 1}', with_query=True)


# What writes a part of each capture, and the limit for the instructions that the plugin adds.
KINDS: dict[str, tuple[Callable[[Traffic, random.Random], None], float]] = {
    'HTTP': (http, 0.03),
    'TLS': (tls, 0.03),
    'short connections': (short_connection, 0.03),
    'DNS': (dns, 0.05),
}


def write(kind: str, path: str) -> int:
    """Returns the number of frames."""
    net, numbers = Traffic(), random.Random(1)
    while len(net.frames) < FRAMES:
        KINDS[kind][0](net, numbers)
    net.write(path)
    return len(net.frames)


def measure(bench: counting.Bench, empty: str) -> Iterator[tuple[bool, str]]:
    """Prints a table. Yields each limit, after whether it is kept."""
    print('\nwithout Kafka: instructions for each frame, start-up subtracted')
    print(f'  {"":<18} {"":<6} {"without":>9} {"with":>9} {"added":>7}')
    for kind, (_, limit) in KINDS.items():
        path = os.path.join(bench.folder, f'{kind}.pcap')
        frames = write(kind, path)
        for mode, options in MODES.items():
            columns = [('without', 'without', options), ('with', 'with', options)]
            counts = bench.without_startup(columns, path, empty, RUNS)
            without = counts['without']
            with_plugin = counts['with']
            added = with_plugin / without - 1
            print(
                f'  {kind:<18} {mode:<6} {without / frames:9.0f} {with_plugin / frames:9.0f} {added:+7.1%}', flush=True
            )
            yield added <= limit, f'{kind}, {mode}: at most {limit:.0%} more'
