"""Builds the TCP segments of a connection with TLS.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import ssl

import wire
from records import Side

HANDSHAKE_FLIGHTS = 4
MESSAGES = (*wire.produce(1, 600), *wire.fetch(2, [200, 300], [100]), *wire.produce(3, 1))


def encrypted_flights(keys):
    client, server = Side(ssl.PROTOCOL_TLS_CLIENT, keys), Side(ssl.PROTOCOL_TLS_SERVER, keys)
    turns, flight = [], b''
    for side in (client, server, client, server, client):
        flight = side.shake_hands(flight)
        turns.append((side is client, flight))
    data = [(up, (client if up else server).records([message])) for up, message in wire.alternating(*MESSAGES)]
    flights = wire.flights(turns[:HANDSHAKE_FLIGHTS] + data, itertools.repeat(1448))
    # OpenSSL cannot be seeded. After a gap, Wireshark takes ciphertext that begins with a content type for a record.
    heads = [segment.data for segment in flights[HANDSHAKE_FLIGHTS] if segment.data[1:3] != bytes([3, 3])]
    return encrypted_flights(keys) if any(head[0] in range(20, 26) for head in heads) else flights
