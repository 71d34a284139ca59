"""The broker confirms records, the response is lost, and the producer writes them again.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import pytest

from kafkatraffic import RST
from producer_steps import NOW, answer, dated, finding, send, write
from tcp_steps import acknowledge, found, repeat


def confirm_in_vain(net, count):
    """The client acknowledges none of the responses to `count` batches of two records, which begin at offset 10."""
    client = write(net.connect(), dated(10, NOW - 1), 0)
    for i in range(count):
        send(client, dated(2, NOW + i))
    for i in range(count):
        answer(client, 10 + 2 * i)
    return client, net.frames[-count]


@pytest.mark.parametrize('count', [1, 3])
@pytest.mark.parametrize('is_rebuilt', [True, False])
@pytest.mark.parametrize('is_reset', [True, False])
def test_both_copies_are_confirmed(tmp_path, count, is_rebuilt, is_reset):
    def build(net):
        client, response = confirm_in_vain(net, count)
        if is_reset:
            client.control(True, RST)
        else:
            repeat(net, response, 200)
        retries = [dated(16, NOW, NOW + 900)] if is_rebuilt else [dated(2, NOW + i) for i in range(count)]
        client = net.connect()
        for i, retry in enumerate(retries):
            write(client, retry, 10 + 2 * (count + i))

    expected = f'warning: Retries of app (10.0.0.1) have written at least {2 * count} duplicate records to orders'
    assert finding('duplicate_records', build, tmp_path) == expected


@pytest.mark.parametrize('case', ['response arrives', 'other records', 'ACK is only delayed'])
def test_a_larger_batch_that_is_no_retry(tmp_path, case):
    def build(net):
        client, response = confirm_in_vain(net, 1)
        if case != 'ACK is only delayed':
            repeat(net, response, 200)
        if case == 'response arrives':
            acknowledge(client, True, client.next[False])
        write(net.connect(), dated(16, NOW + (case == 'other records'), NOW + 900), 12)

    assert finding('duplicate_records', build, tmp_path) is None


@pytest.mark.parametrize('is_of_writing', [True, False])
def test_the_stall_is_a_symptom_of_the_duplicates(tmp_path, is_of_writing):
    def build(net):
        _, response = confirm_in_vain(net, 1)
        repeat(net, response, 200)
        if not is_of_writing:
            net.connect().heartbeat()
            response = net.frames[-1]
        repeat(net, response, 400, 800, 1600)
        write(net.connect(), dated(16, NOW, NOW + 900), 12)

    causes = found(build, tmp_path)
    assert next(iter(causes)) == 'duplicate_records'
    assert 'had not acknowledged that response' in causes['duplicate_records']['evidence']
    assert causes['no_progress'].get('symptom_of') == ('duplicate_records' if is_of_writing else None)
