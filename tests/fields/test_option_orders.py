"""The order and the spelling of tshark's options change no result, whether or not they allow a shortcut.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import random

import pytest

import kafkatest
from kafkatraffic import Traffic, batch

BUILT_ON_REQUEST = 'time_ms', 'records_total', 'column.client', 'column.broker', 'expert_severity'
NO_SHORTCUT = '-Xunused:1'
SYSLOG = bytes(12) + bytes.fromhex('0800 45000024 00000000 40110000 0a000001 0a000009 9c400202 00100000') + b'<13>a\0bc'


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    net = Traffic()
    net.frames += [SYSLOG] * 3
    client = net.connect('shop')
    client.produce(batch(2))
    client.produce(batch(3), error=6)
    net.frames += [SYSLOG] * 3
    path = tmp_path_factory.mktemp('orders') / 'orders.pcap'
    net.write(path)
    path.parent.chmod(0o777)
    (path.parent / 'empty.lua').touch()
    return path


def harmless_options(folder):
    """Groups of words that do not change what is printed."""
    return [
        ['-l'],
        ['-M', '1000'],
        ['-c1000'],
        ['-w', f'{folder}/out.pcap'],
        ['--export-objects', f'kafka,{folder}/objects'],
        ['-X', f'lua_script:{folder}/empty.lua'],
        ['--disable-protocol', 'gopher'],
        ['--disable-proto=irc'],
        ['--temp-dir', str(folder)],
        ['--log-level', 'error'],
        ['-o', 'kafka.slow_ms:1000'],
        ['-E', 'separator=/t'],
    ]


def shuffled(numbers, groups, folder):
    # With -w, tshark omits the start of its output, and so all of -T json. It does so also without the plugin.
    harmless = [words for words in harmless_options(folder) if words[0] != '-w' or ['-Tjson'] not in groups]
    groups = groups + numbers.sample(harmless, numbers.randrange(4))
    numbers.shuffle(groups)
    return [word for group in groups for word in group]


@pytest.mark.parametrize('seed', range(12))
def test_fields_that_are_built_on_request(capture, seed):
    numbers = random.Random(seed)
    names = numbers.sample(BUILT_ON_REQUEST, numbers.randrange(1, len(BUILT_ON_REQUEST) + 1))
    groups = [
        numbers.choice((['-e', f'kafka.{name}'], [f'-ekafka.{name}'], ['-ne', f'kafka.{name}'])) for name in names
    ]
    groups += [['-r', str(capture)], ['-T', 'fields'], ['-Y', 'kafka'], ['-E', 'occurrence=f']]
    options = shuffled(numbers, groups, capture.parent)
    rows = [line.split('\t') for line in kafkatest.tshark(*options).splitlines()]
    order = [name for word in options for name in names if word.endswith(f'kafka.{name}')]
    expected = {
        'time_ms': ['', '1', '', '1'],
        'records_total': ['2', '', '3', ''],
        'column.client': ['shop'] * 4,
        'column.broker': ['10.0.0.2:9092'] * 4,
        'expert_severity': ['', '', '', str(0x400000)],  # PI_NOTE
    }
    assert [list(column) for column in zip(*rows, strict=True)] == [expected[name] for name in order], options


@pytest.mark.parametrize('seed', range(3))
@pytest.mark.parametrize(
    'output',
    [
        '-Tfields -ekafka.record.offset -Y_ws.expert||kafka',
        '-Tfields -e_ws.col.Info',
        '-Tek -ekafka.finding',
        '-Tjson',
        '-V',
        '-Okafka -Ykafka.len>50',
    ],
)
def test_whole_outputs(capture, output, seed):
    numbers = random.Random(f'{output} {seed}')
    groups = [['-r', str(capture)], *([word] for word in output.split())]
    options = shuffled(numbers, groups, capture.parent)
    expected = kafkatest.tshark('-r', capture, *output.split(), NO_SHORTCUT)
    assert len(expected.splitlines()) >= 4
    assert kafkatest.tshark(*options) == expected, options


@pytest.mark.parametrize('more', [(), ('--disable-protocol', 'kafka')], ids=['enabled', 'disabled'])
def test_expert_infos_of_other_protocols(capture, more):
    """Wireshark notices the characters after a NUL only when it builds the item."""
    options = '-r', capture, '-Y', '_ws.expert && udp', '-Tfields', '-eframe.number', *more
    assert kafkatest.tshark(*options).split() == ['1', '2', '3', '11', '12', '13']
