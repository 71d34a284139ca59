"""Kinds of connections whose messages or segments cost more than their size, or are lost.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import os
import struct
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkarecords
import kafkatest
from carriers import make
from kafkarecords import unsigned
from kinds import into
from messages import heartbeats, several

API_VERSIONS = 18
KINDS = []
kind = into(KINDS)


# ------------------------------------------------------------------------------------------------------ many messages
def shortest_requests(first, count):
    """ApiVersions requests of 14 bytes."""
    return b''.join(struct.pack('>ihhih', 10, API_VERSIONS, 0, first + i, -1) for i in range(count))


@kind()
def many_messages_in_frame():
    """18,000 messages in a frame, four times: a message does not cost more for those before it in its frame"""
    capture = kafkatest.Capture()
    connection = capture.connection()
    for frame in range(4):
        connection.send(True, shortest_requests(frame * 18000, 18000))
    return capture


@kind(memory=65, part=4)
def no_responses(part=1):
    """400,000 Produce requests that ask for no response: none of them waits for one as long as the file is open"""
    request = make('ProduceRequest', 3, None, {'Acks': b'\0\0'})
    return several(*[(True, request * 2000) for _ in range(200 // part)])


@kind(memory=50, part=4)
def versions_of_broker(part=1):
    """100,000 times the versions that a broker supports, which are the same each time, and are kept once"""
    request = make('ApiVersionsRequest', 0)
    response = make('ApiVersionsResponse', 0, {('ApiKeys',): 1})
    return several(*[(True, request * 1000), (False, response * 1000)] * (100 // part))


@kind()
def long_names_of_sasl():
    """A mechanism and a user of 32,000 bytes, and 20,000 tokens of a byte with their answers, which show both"""
    handshake = make('SaslHandshakeRequest', 0, None, {'Mechanism': b'PLAIN' + b'x' * 32000})
    tokens = kafkatest.framed(b'\0' + b'u' * 32000 + b'\0password') + kafkatest.framed(b'x') * 20000
    return several((True, handshake), (False, make('SaslHandshakeResponse', 0)), (True, tokens),
                   (False, kafkatest.framed(b'') * 20000))


@kind()
def pieces_of_snapshot():
    """30,000 responses, each with a piece of the same snapshot, behind a gap"""
    size, position = struct.pack('>q', 1000000), b'position'
    response = make('FetchSnapshotResponse', 0, {('Topics',): 1, ('Topics', 'Partitions'): 1}, {
        'Size': size, 'Position': position, 'UnalignedRecords': b'x'})
    capture = kafkatest.Capture()
    connection = capture.connection()
    for i in range(0, 30000, 100):
        connection.send(True, make('FetchSnapshotRequest', 0) * 100)
        connection.send(False, b''.join(response.replace(position, struct.pack('>q', 1 + i + j)) for j in range(100)))
    return capture


# ------------------------------------------------------------------------------------------------------------- trials
@kind()
def search_for_begin():
    """A segment of 250 KB in which each place looks like a request that is read to the end before it fails"""
    size, request = 250000, 19
    count = size // 2 // request
    elements = size - count * request - 11

    def uvarint(number):
        """In three bytes, whatever the number: what is behind it has a place that does not move."""
        return bytes((number & 127 | 128, number >> 7 & 127 | 128, number >> 14))

    # Each request has all behind it in a tagged field of its header; the last bytes are no array of topics.
    requests = b''.join(struct.pack('>ihhih', size - i * request - 4, 15, 5, i + 1, -1) + b'\1\0' +
                        uvarint((count - 1 - i) * request) for i in range(count))
    capture = kafkatest.Capture()
    capture.connection(late=True).send(True, b'\xff' * 4 + requests + uvarint(elements + 1) + b'\1' * elements +
                                       b'\xff' * 8)
    return capture


@kind()
def search_for_legacy_begin():
    """The same with responses of Kafka 0.7: each has a message of all that follows, with a checksum over it"""
    size = 250000
    lengths = range(size // 15 * 15, 0, -15)        # of each response with its size
    capture = kafkatest.Capture()
    capture.connection(late=True).send(False, b'\xff' * 4 + b''.join(
        struct.pack('>ihibI', length - 4, 0, length - 10, 0, 0) for length in lengths))
    return capture


@kind()
def responses_without_requests():
    """48 responses of 60 KB that all versions of all APIs read, to the end of the header's 20,000 tagged fields"""
    tags = unsigned(20000) + b''.join(unsigned(i) + b'\0' for i in range(20000))
    capture = kafkatest.Capture()
    for i in range(48):
        capture.connection().stream(False, kafkatest.framed(struct.pack('>i', i + 1) + tags + b'\x7f' * 8))
    return capture


@kind(times=8)
def search_for_chain():
    """Segments in which 7,000 places lead to the only responses: none of them is tried beyond what a search may read"""
    count = 7000
    places = b''.join(struct.pack('>ii', (count - i) * 8 - 4, 1000 + i) for i in range(count))
    responses = b''.join(make('HeartbeatResponse', 0, number=i) for i in (5, 6))
    capture = kafkatest.Capture()
    for _ in range(4):
        capture.connection(late=True).send(False, b'\xff' * 4 + places + responses)
    return capture


@kind('-2', part=4)
def many_bad_sizes_in_frame(part=1):
    """14,000 requests in a frame, each behind a size that nobody sends: on later passes each is found at once"""
    capture = kafkatest.Capture()
    connection = capture.connection()
    for frame in range(4):
        connection.send(True, b''.join(b'\x7f\xff\xff\xff' + shortest_requests(frame * 14000 + i, 1)
                                       for i in range(14000 // part)))
    return capture


# ------------------------------------------------------------------------------------------------------ out of order
@kind(arguments=['-o', 'tcp.no_subdissector_on_error:FALSE', '-o', 'tcp.analyze_sequence_numbers:FALSE'],
      counts={'kafka.len': 6, 'kafka.api_key': 6})
def out_of_order():
    """Two segments with a request each, swapped: all three requests are found, and answered"""
    capture = kafkatest.Capture()
    connection = capture.connection()
    connection.send(True, heartbeats(1, 1))
    begin = connection.next[True]
    connection.next[True] += len(heartbeats(2, 1))
    connection.send(True, heartbeats(3, 1))
    connection.next[True] = begin
    connection.send(True, heartbeats(2, 1))
    for i in (1, 2, 3):
        connection.send(False, make('HeartbeatResponse', 0, number=i))
    return capture


# ------------------------------------------------------------------------------------------------------------- hashes
@kind()
def names_with_one_hash():
    """10,000 groups whose names are the same number to g_str_hash(): they are found by a hash that nobody can foresee"""
    names = (b''.join((b'ab', b'bA')[i >> bit & 1] for bit in range(14)) for i in range(10000))
    return several((True, b''.join(make('JoinGroupRequest', 0, None, {'GroupId': name}) for name in names)))


@kind()
def producers_with_one_hash():
    """The same with 20,000 partitions to which a producer sends, each in another epoch"""
    whole = kafkarecords.batch([], count=1, crc=0)
    batches = (whole[:43] + struct.pack('>qHi', 1, 31 * i & 0xffff, 0) + whole[57:] for i in range(20000))
    counts = {('TopicData', 'PartitionData'): 1, ('TopicData',): 1}
    return several((True, b''.join(make('ProduceRequest', 3, counts, {
        'Index': struct.pack('>i', i << 16), 'Records': batch}) for i, batch in enumerate(batches))))
