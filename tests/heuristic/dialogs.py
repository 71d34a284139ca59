"""The payloads of short connections, each as a list of (is it from the client?, bytes of a segment).

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ssl

from kafkatraffic import Traffic, batch


def session():
    """The segments of ApiVersions and of two writes, of which the second spans two segments."""
    client = Traffic().connect('shop')
    segments = [(True, client.request_bytes('ApiVersions', 2)), (False, client.response_bytes())]
    for size in 1, 2000:
        request = client.produce_bytes(batch(size=size))
        segments += [(True, request[at : at + 1448]) for at in range(0, len(request), 1448)]
        segments.append((False, client.response_bytes(Responses=[{'Name': 'orders', 'PartitionResponses': [{}]}])))
    return segments


SESSION = session()
API_KEYS = ['18', '18', '0', '0', '0', '0']


def encrypted(segments, keys, alpn=(), is_alpn_ignored=False):
    """The segments inside TLS, after a handshake without certificates. The keys are added to that file."""
    sides = {}
    for is_client, protocol in (True, ssl.PROTOCOL_TLS_CLIENT), (False, ssl.PROTOCOL_TLS_SERVER):
        context = ssl.SSLContext(protocol)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        context.set_ciphers('AECDH-AES128-SHA:@SECLEVEL=0')
        context.keylog_filename = keys
        if alpn and (is_client or not is_alpn_ignored):
            context.set_alpn_protocols(alpn)
        received, sent = ssl.MemoryBIO(), ssl.MemoryBIO()
        sides[is_client] = context.wrap_bio(received, sent, server_side=not is_client), received, sent
    flights = []
    for is_client in True, False, True, False, True:
        tls, _, sent = sides[is_client]
        try:
            tls.do_handshake()
        except ssl.SSLWantReadError:
            assert len(flights) < 3
        if flight := sent.read():
            sides[not is_client][1].write(flight)
            flights.append((is_client, flight))
    for is_client, payload in segments:
        tls, _, sent = sides[is_client]
        tls.write(payload)
        flights.append((is_client, sent.read()))
    return flights


def post(body):
    header = f'POST /in HTTP/1.1\r\nHost: shop.example\r\nContent-Length: {len(body)}\r\n\r\n'
    return [(True, header.encode()), (True, body), (False, b'HTTP/1.1 204 No Content\r\n\r\n')]
