"""A user's test, which records blocks. test_stored_files.py runs it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import uuid

from confluent_kafka import Producer


def test_order(kafka_golden):
    producer = Producer({'test.mock.num.brokers': 1})
    order = str(uuid.uuid4())
    with kafka_golden.record(), kafka_golden.record(name='dead', topic='dead', allow_empty=True):
        producer.produce('orders', key=order, value='placed')
        producer.produce('invoices', key='ann', value=order)
        producer.flush()
