"""A connection of Kafka 0.7 is recognized even if the snapshot length has cut off its first request.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

import kafkatest


def message_set(topic):
    return struct.pack('>h', len(topic)) + topic + struct.pack('>ii', 0, 300) + struct.pack('>i', 296) + bytes(296)


def test_cut_produce_is_not_read_as_a_modern_request(tmp_path):
    capture = kafkatest.Capture()
    capture.connection(client_port=50001).request(struct.pack('>h', 0) + message_set(b'orders'))
    capture.connection(client_port=50002).request(struct.pack('>hh', 3, 2) + 2 * message_set(b'orders'))
    capture.write(tmp_path / 'cut.pcap', 200)
    lines = kafkatest.tshark('-r', tmp_path / 'cut.pcap', '-Y', 'kafka').splitlines()
    assert ['PRODUCE Request orders-0' in line for line in lines] == [True, True]
