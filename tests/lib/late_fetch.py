"""A capture that begins with a Fetch of the key k3, whose topic "orders" is named only later.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

from kafkarecords import batch, record
from kafkatraffic import Traffic

TOPIC_ID = bytes(range(1, 17))


def write(folder: Path, has_request: bool = False, segments: int = 3) -> Path:
    """The response is followed by the next Fetch request, an unrelated Produce request, and a Metadata exchange."""
    traffic = Traffic()
    reader = traffic.connect('reader', late=True)
    topics = [{'TopicId': TOPIC_ID, 'Partitions': [{'Partition': 0}]}]
    request = reader.request_bytes('Fetch', 13, Topics=topics)
    if has_request:
        reader.send(True, request)
    partitions = [{'Records': batch([record(0, b'k3', b'v' * 300)])}]
    response = reader.response_bytes(Responses=[{'TopicId': TOPIC_ID, 'Partitions': partitions}])
    size = len(response) // segments + 1
    for start in range(0, len(response), size):
        reader.send(False, response[start : start + size])
    reader.ask('Fetch', 13, Topics=topics)

    data = [{'Name': 'audit', 'PartitionData': [{'Records': batch([record(0, b'other', b'v')])}]}]
    traffic.connect('writer').ask('Produce', 7, TopicData=data)
    traffic.connect('admin').ask('Metadata', 12).answer(Topics=[{'Name': 'orders', 'TopicId': TOPIC_ID}])
    path = folder / 'late.pcap'
    traffic.write(path)
    return path
