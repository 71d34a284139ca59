"""Builds writes with chosen timestamps and responses.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import kafkarecords
from kafkatraffic import Traffic
from scenarios import findings

NOW = Traffic.START * 1000


def dated(count, first=NOW, last=None, size=1):
    records = [kafkarecords.record(i, None, b'v' * size) for i in range(count)]
    return kafkarecords.batch(records, base_timestamp=first, max_timestamp=last or first)


def send(client, records, acks=-1):
    data = [{'Name': 'orders', 'PartitionData': [{'Records': records}]}]
    client.ask('Produce', 7, Acks=acks, TopicData=data)
    if acks == 0:
        client.outstanding.pop()
    return client


def answer(client, offset, error=0, **fields):
    partition = {'BaseOffset': offset, 'ErrorCode': error, **fields}
    return client.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [partition]}])


def write(client, records, offset, error=0, **fields):
    return answer(send(client, records), offset, error, **fields)


def finding(cause, build, folder):
    """Its severity and summary, which must be the same without the records."""
    results = [
        [
            (f['severity'], f['summary'])
            for f in findings(lambda net, _: build(net) and None, True, folder, option)
            if f['cause'] == cause
        ]
        for option in ('-okafka.headers_only:FALSE', '-okafka.headers_only:TRUE')
    ]
    assert results[0] == results[1]
    return ': '.join(results[0][0]) if results[0] else None
