"""The plugin reads DNS messages itself, and gets what Wireshark's DNS dissector shows.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ipaddress
import json
import random
import struct

import pytest

from kafkatraffic import Traffic, dns_name

A, CNAME, TXT, AAAA = 1, 5, 16, 28
TO_QUESTION = b'\xc0\x0c'
NAME = dns_name('Broker-1.Kafka.example')


def record(kind, data, name=TO_QUESTION):
    return name + struct.pack('>HHIH', kind, 1, 60, len(data)) + data


def response(*answers, name=NAME, flags=0x8180, additional=(), count=None):
    header = struct.pack('>6H', 7, flags, 1, len(answers) if count is None else count, 0, len(additional))
    return header + name + struct.pack('>HH', A, 1) + b''.join((*answers, *additional))


def read(tmp_path, messages):
    """The line of each message that has one, by its index."""
    net = Traffic()
    for message in messages:
        net.send_dns(message)
    # With two passes, the diagnosis also reads those messages that Wireshark rejects.
    lines = map(json.loads, net.run(tmp_path, '-2qzkafka,connections').splitlines())
    return net, {line['frame'] - 1: line for line in lines if line['event'] == 'answer'}


def test_random_responses_agree_with_the_dns_dissector(tmp_path):
    numbers = random.Random(87)

    def some_record():
        kind = numbers.choice((A, A, AAAA, CNAME, TXT))
        data = {A: numbers.randbytes(4), AAAA: numbers.randbytes(16), CNAME: b'\2lb' + TO_QUESTION, TXT: b'\3abc'}
        return record(kind, data[kind], numbers.choice((TO_QUESTION, NAME, b'\1x\xc0\x15')))

    messages = [
        response(*(some_record() for _ in range(numbers.randrange(6))), flags=0x8180 | numbers.choice((0, 0, 2, 3)))
        for _ in range(200)
    ]
    net, lines = read(tmp_path, messages)
    rows = net.run(tmp_path, '-Tfields', '-edns.qry.name', '-edns.flags.rcode', '-edns.a', '-edns.aaaa').splitlines()
    assert len(lines) == len(rows) == len(messages)
    for index, row in enumerate(rows):
        name, code, *addresses = row.split('\t')
        expected = [address for address in ','.join(addresses).split(',') if address]
        assert (lines[index]['name'], lines[index]['rcode']) == (name.lower(), int(code))
        assert sorted(lines[index]['addresses'], key=lambda text: ipaddress.ip_address(text).version) == expected


def test_addresses_of_name_servers_are_no_answers(tmp_path):
    _, lines = read(tmp_path, [response(record(A, b'\1\2\3\4'), additional=[record(A, b'\5\6\7\x08')])])
    assert lines[0]['addresses'] == ['1.2.3.4']


def test_a_cut_response_is_never_taken_for_one_without_addresses(tmp_path):
    whole = response(record(A, b'\1\2\3\4'), record(A, b'\5\6\7\x08'))
    _, lines = read(tmp_path, [whole[:length] for length in range(len(whole) + 1)])
    assert lines[len(whole)]['addresses'] == ['1.2.3.4', '5.6.7.8']
    assert all(line['addresses'][0] == '1.2.3.4' for line in lines.values())


@pytest.mark.parametrize(
    'message',
    [
        response(name=TO_QUESTION),
        response(name=b'\1a' + TO_QUESTION),
        response(name=b'\xff\xff'),
        response(name=b'\x41a\0'),
        response(name=dns_name('.'.join(['a' * 63] * 4))),
        response(count=65535),
        response(flags=0x8380),
    ],
    ids=['loop', 'longer loop', 'pointer beyond', 'reserved label', 'name too long', 'count too high', 'truncated'],
)
def test_an_invalid_response_is_ignored(tmp_path, message):
    _, lines = read(tmp_path, [message, response()])
    assert list(lines) == [1]


def test_the_longest_name_and_odd_characters(tmp_path):
    longest = '.'.join(['a' * 63] * 3 + ['b' * 61])
    _, lines = read(tmp_path, [response(name=dns_name(name)) for name in (longest, 'a\nb.example')])
    assert [line['name'] for line in lines.values()] == [longest, r'a\nb.example']
