"""The plugin adds no layer of its own to frame.protocols, which users filter on and count by.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import kafkatest

PCAPS = Path(kafkatest.ROOT, 'pcaps')
LAYERS = '-Tfields', '-eframe.protocols'


def test_the_layers_are_those_of_the_built_in_dissector():
    found = kafkatest.tshark('-r', PCAPS / 'demo.pcap', *LAYERS)
    assert ':tcp:kafka\n' in found
    assert found == kafkatest.tshark('-r', PCAPS / 'demo.pcap', *LAYERS, environment=kafkatest.BUILTIN)


def test_kafka_07_on_its_own_port_is_the_layer_kafka():
    found = kafkatest.tshark('-r', PCAPS / 'kafka07-made.pcap', '-okafka.legacy.tcp.port:9092', '-Ykafka', *LAYERS)
    assert {line.partition(':tcp:')[2].split(':')[0] for line in found.splitlines()} == {'kafka'}
