"""Kinds of messages that cost more than their size, or cost other messages something.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import os
import struct
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkarecords
import kafkatest
from carriers import make, produce
from kinds import into

MEBI = 1 << 20
KINDS = []
kind = into(KINDS)


def one(message, from_client=True):
    """A capture of one message."""
    return several((from_client, message))


def several(*sent):
    """A capture of a connection: (from the client?, bytes)."""
    capture = kafkatest.Capture()
    connection = capture.connection()
    for from_client, data in sent:
        connection.stream(from_client, data)
    return capture


def heartbeats(first, count):
    return b''.join(make('HeartbeatRequest', 0, number=first + i) for i in range(count))


# -------------------------------------------------------------------------------------------------------- statistics
@kind('-q -z kafka,exchanges', memory=50, times=12)
def long_topic_of_partitions():
    """20,000 partitions of a topic whose name has 30,000 bytes: a line of statistics names each with its topic"""
    count = 20000
    partitions = b''.join(struct.pack('>iq', i, 0) for i in range(count))
    body = b'\0\0\0\1' + struct.pack('>h', 30000) + b't' * 30000 + struct.pack('>i', count) + partitions + bytes(4)
    return one(kafkatest.framed(struct.pack('>hhih', 21, 0, 1, -1) + body))          # DeleteRecords


@kind('-q -z kafka,exchanges', memory=60, part=4)
def unanswered_partitions(part=1):
    """12 requests of 50,000 partitions each that get no response: they are kept until the end of the capture"""
    count = 50000
    topics = struct.pack('>ih249si%di' % count, 1, 249, b't' * 249, count, *range(count))
    return several(*[(True, kafkatest.framed(struct.pack('>hhih', 35, 1, i, -1) + topics))     # DescribeLogDirs
                     for i in range(12 // part)])


# ------------------------------------------------------------------------------------------------------- compression
def zstd_of_zeros(size, block=131072):
    """A frame of blocks that repeat one byte: 4 bytes for each block, of 128 KiB at most (RFC 8878, 3.1.1)."""
    last = size // block - 1
    blocks = (struct.pack('<I', (i == last) | 1 << 1 | block << 3)[:3] + b'\0' for i in range(last + 1))
    return b'\x28\xb5\x2f\xfd\xa0' + struct.pack('<I', size) + b''.join(blocks)


@kind('-V', memory=430, times=12)
def telemetry_bomb():
    """50 PushTelemetry in a segment, each 32 MiB once decompressed: a packet has one budget, whatever is compressed"""
    contents = {'CompressionType': b'\4', 'Metrics': zstd_of_zeros(32 * MEBI)}
    return one(b''.join(make('PushTelemetryRequest', 0, None, contents, i) for i in range(50)))


@kind('-Y kafka.record.value==00', memory=430, times=12)
def many_large_batches():
    """50 batches of 64 KiB, each 32 MiB once decompressed: together they have the budget of the packet"""
    payload = zstd_of_zeros(32 * MEBI, 2048)
    return one(produce('t', kafkarecords.batch([], kafkarecords.ZSTD, count=1000000, crc=0, payload=payload) * 50))


@kind('-V', ['-o', 'uat:kafka_topics:"t","value","none","json",""', '-o', 'gui.max_tree_items:100000'], memory=300,
      times=12, counts={'json.value.number': 1})
def json_bomb():
    """30 values of a million elements, for which Wireshark's JSON dissector takes 500 MiB each, behind a small one"""
    values = [b'{"a":1}'] + [b'[' + b'1,' * 500000] * 30
    records = b''.join(kafkarecords.record(i, None, value) for i, value in enumerate(values))
    return one(produce('t', kafkarecords.batch([], kafkarecords.GZIP, count=31, crc=0,
                                               payload=kafkarecords.gzipped(records))))


@kind('-Y kafka.record.header.key=="x"', memory=430, times=2, part=8)
def record_bomb(part=1):
    """Records of 7 bytes by the million from a few KiB: a packet has a budget for records, too"""
    records = kafkarecords.record(0, b'', b'') * (31 * MEBI // 7)
    batch = kafkarecords.batch([], kafkarecords.GZIP, count=len(records) // 7, crc=0,
                               payload=kafkarecords.gzipped(records))
    fetches = [(False, kafkatest.framed(kafkarecords.fetch_response([batch * (8 // part)], i))) for i in range(4)]
    return several((True, b''.join(kafkatest.framed(kafkarecords.fetch_request(i)) for i in range(4))), *fetches)


@kind('-Y kafka.record.value==00', memory=430, times=12)
def bombs_in_small_frames():
    """30 frames of 8 KB, each with 8 batches that make 32 MiB: what decompression may make depends on the size, too"""
    batch = kafkarecords.batch([], kafkarecords.ZSTD, count=1000000, crc=0, payload=zstd_of_zeros(32 * MEBI))
    return several(*[(True, produce('t', batch * 8))] * 30)


@kind('-Y kafka.record.value==00', memory=300, times=8)
def many_compressed_batches():
    """40,000 compressed batches in a Fetch response: Wireshark walks the list of a packet's data sources for each"""
    record = kafkarecords.record(0, b'', b'')
    batch = kafkarecords.batch([record], kafkarecords.GZIP, crc=0, payload=kafkarecords.gzipped(record))
    return one(produce('t', batch * 40000))


@kind('-Y kafka.record.value==00', memory=250, times=20)
def small_compressed_batches():
    """100,000 batches that decompress to a byte: none keeps room for more"""
    return one(produce('t', kafkarecords.batch([], kafkarecords.SNAPPY, crc=0, payload=b'\1\0x') * 100000))


@kind('-Y kafka.record.value==00', times=5)
def empty_lz4_frames():
    """450,000 empty LZ4 frames whose headers have wrong checksums: old clients write such headers, but a single frame"""
    frames = (b'\x04\x22\x4d\x18\x60\x40\x83' + bytes(4)) * 450000
    return one(produce('t', kafkarecords.batch([], kafkarecords.LZ4, crc=0, payload=frames)))


# -------------------------------------------------------------------------------------------------------- many items
@kind('-V', memory=730, times=22, counts={'kafka.len': 301, 'kafka.api_key': 301})
def many_items():
    """A message with more items than Wireshark's tree may have, and 300 heartbeats behind it: all are found"""
    message = make('DescribeLogDirsRequest', 1, {('Topics',): 1, ('Topics', 'Partitions'): 1100000})
    return several((True, message[:-1000]), (True, message[-1000:] + heartbeats(2, 300)))


@kind('-V', memory=730, times=22, counts={'kafka.len': 5, 'kafka.api_key': 5})
def scram_items():
    """The same with a SCRAM token of 400,000 attributes, and a heartbeat with its response"""
    handshake = {'Mechanism': b'SCRAM-SHA-256'}
    token = {'AuthBytes': b'n,,n=u,r=x' + b',a' * 400000}
    return several((True, make('SaslHandshakeRequest', 1, None, handshake)), (False, make('SaslHandshakeResponse', 1)),
                   (True, make('SaslAuthenticateRequest', 0, None, token, 2) + heartbeats(3, 1)),
                   (False, make('HeartbeatResponse', 0, number=3)))


@kind('-V', ['-o', 'kafka.json:TRUE'], counts={'json.key': 1000, 'kafka.record.value': 1000})
def json_records():
    """1,000 records that are JSON, in a batch: Wireshark allows 500 calls of dissectors one in another, not in a row"""
    records = [kafkarecords.record(i, None, b'{"a":1}') for i in range(1000)]
    return one(produce('t', kafkarecords.batch(records)))


@kind('-V', counts={'json': 1000, 'kafka.len': 12})
def bearer_tokens():
    """50 bearer tokens in each of 10 messages of a frame, each with two parts of JSON: the same, merely opened"""
    handshake = {'Mechanism': b'OAUTHBEARER'}
    tokens = {'AuthBytes': b'n,,\1' + b'auth=Bearer e30.e30.\1' * 50 + b'\1'}
    return several((True, make('SaslHandshakeRequest', 1, None, handshake)), (False, make('SaslHandshakeResponse', 1)),
                   (True, b''.join(make('SaslAuthenticateRequest', 0, None, tokens, 2 + i) for i in range(10))))


@kind()
def snapshot_pieces():
    """40,000 pieces of a byte behind a gap in a FetchSnapshot response"""
    def piece(position):
        snapshot = struct.pack('>qi', 5, 1) + b'\0'
        return struct.pack('>ih', 0, 0) + snapshot + struct.pack('>qq', MEBI, position) + b'\2x\0'

    pieces = kafkarecords.unsigned(40001) + b''.join(piece(1 + i) for i in range(40000))
    response = struct.pack('>i', 1) + b'\0' + struct.pack('>ih', 0, 0) + b'\2\2t' + pieces + b'\0\0'
    return several((True, make('FetchSnapshotRequest', 0)), (False, kafkatest.framed(response)))


# -------------------------------------------------------------------------------------------------------- long names
@kind('-V', ['-o', 'kafka.json:TRUE'], memory=400)
def records_of_long_topic():
    """60,000 records of a topic with a name of 32,767 bytes, which is not looked up again for each"""
    return one(produce('t' * 32767, kafkarecords.batch([kafkarecords.record(0, b'', b'x')] * 60000, crc=0)))


@kind('-T fields -e kafka.topic_name', memory=400, times=8)
def long_name_of_topic_id():
    """A topic id whose name has 120,000 bytes, 6,000 times in a Fetch request"""
    return several((True, make('MetadataRequest', 12)),
                   (False, make('MetadataResponse', 12, {('Topics',): 1}, {'Name': b't' * 120000})),
                   (True, make('FetchRequest', 13, {('Topics',): 6000})))


# ------------------------------------------------------------------------------------------------------------- sizes
@kind(counts={'kafka.len': 2, 'kafka.api_key': 2, 'kafka.incomplete': 1})
def large_response():
    """The beginning of a Fetch response of 120 MB is legal, and incomplete: the limit is the broker's for requests"""
    response = kafkatest.framed(kafkarecords.fetch_response([bytes(120000000)]))
    return several((True, kafkatest.framed(kafkarecords.fetch_request())), (False, response[:40000]))


@kind(is_printed=True)
def control_characters():
    """Control characters in a group and its member: none reaches the terminal through the Info column"""
    return one(make('HeartbeatRequest', 1, None, {'GroupId': b'g\tb\nx\x1b[31mred\x07\r', 'MemberId': b'm\n'}))
