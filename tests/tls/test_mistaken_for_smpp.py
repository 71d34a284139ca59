"""A connection that begins with Produce is read although SMPP's heuristic in TLS is asked first, and takes it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

import pytest

import kafkatest
import talks
from tlsrecords import TLS12_AES128, TLS13_AES256

PORT = 19093  # Wireshark assigns it to no protocol.
ENQUIRE_LINK = struct.pack('>IIII', 16, 0x15, 0, 1)
KINDS = {
    'tls12': {'suite': TLS12_AES128},
    'tls13': {'suite': TLS13_AES256},
    'tls13-padded': {'suite': TLS13_AES256, 'padding': talks.JAVA_PADDING},
}


def after_smpp(options):
    """Wireshark moves the heuristic that has accepted a connection to the front."""

    def build(net):
        net.connect_tls(broker='10.0.9.9', port=PORT).stream(True, ENQUIRE_LINK)
        return talks.connect(net, port=PORT, **options).produce().fetch()

    return build


@pytest.fixture(scope='module')
def scene(tmp_path_factory):
    return talks.build({name: after_smpp(options) for name, options in KINDS.items()}, tmp_path_factory.mktemp('smpp'))


def test_every_message_is_read(scene):
    reading = scene.read()
    for talk in scene.talks.values():
        talks.check(talk, reading)


def test_smpp_keeps_its_own_connections(scene):
    options = '-r', scene.capture, scene.key_option, '-Yip.dst == 10.0.9.9', '-Tfields', '-eframe.protocols'
    assert kafkatest.tshark(*options) == kafkatest.tshark(*options, environment=kafkatest.BUILTIN)
