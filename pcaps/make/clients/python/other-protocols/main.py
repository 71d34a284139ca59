"""Clients, and small servers, of protocols other than Kafka's: main.py PROTOCOL PORT

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
import pika  # type: ignore[import-not-found, unused-ignore]
from google.protobuf.wrappers_pb2 import StringValue
from kazoo.client import KazooClient  # type: ignore[import-not-found, unused-ignore]
from thrift.protocol.TBinaryProtocol import TBinaryProtocol  # type: ignore[import-not-found, unused-ignore]
from thrift.protocol.TCompactProtocol import TCompactProtocol  # type: ignore[import-not-found, unused-ignore]
from thrift.Thrift import TMessageType, TType  # type: ignore[import-not-found, unused-ignore]
from thrift.transport import TSocket, TTransport  # type: ignore[import-not-found, unused-ignore]

HOST = '127.0.0.1'
TEXTS = [('parcel has left the depot ' * 80)[:length] for length in (6, 60, 130, 300, 900, 2000)]
DOCUMENTS = [json.dumps({'order': number, 'note': text}).encode() for number, text in enumerate(TEXTS)]


def spaced(messages: list[bytes]) -> Iterator[bytes]:
    """Yield the messages with pauses, so that each gets a segment, and then the first three at once."""
    for message in messages:
        time.sleep(0.02)
        yield message
    yield from messages[:3]


def run_grpc(port: int) -> None:
    """Stream JSON, text and Protobuf in both directions."""
    server = grpc.server(ThreadPoolExecutor(1))
    echo = grpc.stream_stream_rpc_method_handler(lambda requests, _: spaced(list(requests)))
    server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler('shop.Parcels', {'Track': echo})])
    server.add_insecure_port(f'{HOST}:{port}')
    server.start()
    texts = [text.encode() for text in TEXTS]
    for messages in DOCUMENTS, texts, [StringValue(value=text).SerializeToString() for text in TEXTS]:
        with grpc.insecure_channel(f'{HOST}:{port}', [('grpc.enable_http_proxy', 0)]) as channel:
            assert list(channel.stream_stream('/shop.Parcels/Track')(spaced(messages)))
    server.stop(1).wait()


def write_thrift(protocol: Any, name: str, kind: int, number: int, text: str) -> None:
    """Write a message whose struct has one string."""
    protocol.writeMessageBegin(name, kind, number)
    protocol.writeStructBegin('arguments')
    protocol.writeFieldBegin('text', TType.STRING, int(kind == TMessageType.CALL))
    protocol.writeString(text)
    protocol.writeFieldEnd()
    protocol.writeFieldStop()
    protocol.writeStructEnd()
    protocol.writeMessageEnd()
    protocol.trans.flush()


def read_thrift(protocol: Any) -> tuple[str, int]:
    """Read a message, and return its name and sequence number."""
    name, _, number = protocol.readMessageBegin()
    protocol.skip(TType.STRUCT)
    protocol.readMessageEnd()
    return name, number


def run_thrift(port: int) -> None:
    """Make calls over the framed transport: binary, binary without a version, and compact."""
    protocols: list[Callable[[Any], Any]] = [
        TBinaryProtocol,
        lambda transport: TBinaryProtocol(transport, strictWrite=False),
        TCompactProtocol,
    ]
    listener = TSocket.TServerSocket(HOST, port)
    listener.listen()

    def serve() -> None:
        for make in protocols:
            protocol = make(TTransport.TFramedTransport(listener.accept()))
            for text in reversed(TEXTS):
                name, number = read_thrift(protocol)
                write_thrift(protocol, name, TMessageType.REPLY, number, text)
            protocol.trans.close()

    server = threading.Thread(target=serve)
    server.start()
    for make in protocols:
        protocol = make(TTransport.TFramedTransport(TSocket.TSocket(HOST, port)))
        protocol.trans.open()
        for number, name in enumerate(('id', 'get', 'ping', 'track', 'getParcel', 'listAllDepots')):
            write_thrift(protocol, name, TMessageType.CALL, number, TEXTS[number])
            read_thrift(protocol)
        protocol.trans.close()
    server.join()


def run_zookeeper(port: int) -> None:
    """Create, read, list and delete nodes. The first request IDs equal the versions of Produce."""
    client = KazooClient(f'{HOST}:{port}')
    client.start()
    for number, document in enumerate(DOCUMENTS):
        client.create(f'/order{number}', document)
        client.get(f'/order{number}')
    client.get_children('/')
    client.set('/order0', b'')
    client.delete('/order0')
    client.stop()


def run_amqp(port: int) -> None:
    """Publish to a queue, and read from it."""
    login = pika.PlainCredentials('alice', 'alice-secret')
    with pika.BlockingConnection(pika.ConnectionParameters(HOST, port, credentials=login)) as connection:
        channel = connection.channel()
        channel.queue_declare('orders')
        channel.confirm_delivery()
        for document in DOCUMENTS:
            channel.basic_publish('', 'orders', document)
        for _ in DOCUMENTS:
            channel.basic_get('orders', auto_ack=True)


if __name__ == '__main__':
    {'grpc': run_grpc, 'thrift': run_thrift, 'zookeeper': run_zookeeper, 'amqp': run_amqp}[sys.argv[1]](
        int(sys.argv[2])
    )
