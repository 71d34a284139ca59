"""The diagnosis claims nothing about the network of a connection that `kafkashark run` has recorded.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

from kafkashark.commands.run.packets import MARK
from node_steps import pause_broker
from scenarios import findings
from tcp_steps import long_transfer

IP, TCP = 14, 34  # offsets in a frame


def found(scenario, folder, is_recorded):
    def build(net, faulty):
        scenario(net, faulty)
        for index, frame in enumerate(net.frames):
            if is_recorded and frame[TCP + 13] == net.SYN:  # the first segment decides
                marked = bytearray(frame[: TCP + 20] + MARK)
                struct.pack_into('>H', marked, IP + 2, len(marked) - IP)
                marked[TCP + 12] = (len(marked) - TCP) << 2
                net.frames[index] = bytes(marked)

    return {finding['cause']: finding for finding in findings(build, True, folder)}


def test_other_port_needs_no_option(tmp_path):
    def refused(net, _):
        for _ in range(5):
            net.refuse(port=31012)
            net.pause(1000)

    assert 'connection_failed' not in found(refused, tmp_path, False)
    assert 'connection_failed' in found(refused, tmp_path, True)


def test_bursts_are_no_small_window(tmp_path):
    def bursts(net, _):
        long_transfer(net, [32000] * 12)

    assert 'small_window' in found(bursts, tmp_path, False)
    assert 'small_window' not in found(bursts, tmp_path, True)


def test_pause_may_be_an_outage(tmp_path):
    captured, recorded = (found(pause_broker, tmp_path, marked)['broker_pause'] for marked in (False, True))
    assert 'TCP retransmits nothing' in captured['evidence'] and 'probably' not in captured['summary']
    assert 'retransmits' not in recorded['evidence'] and 'outage of the network' in recorded['evidence']
    assert 'probably pauses' in recorded['summary']


def test_slow_transfer_may_be_the_program(tmp_path):
    def slow_read(net, _):
        client = net.connect().ask('Metadata', 4)
        response = client.response_bytes()
        client.send(False, response[:10])
        net.pause(3000)
        client.send(False, response[10:])

    assert 'retransmissions and zero windows' in found(slow_read, tmp_path, False)['slow']['advice']
    assert 'The program may have been slow' in found(slow_read, tmp_path, True)['slow']['advice']


def test_request_may_not_have_arrived(tmp_path):
    def gives_up(net, _):
        client = net.connect().metadata().ask('Metadata', 4)
        net.pause(30_000)
        client.close()

    assert 'network' not in found(gives_up, tmp_path, False)['unanswered']['evidence']
    assert 'whether the network has delivered' in found(gives_up, tmp_path, True)['unanswered']['evidence']


def test_synthetic_ack_is_no_proof_of_delivery(tmp_path):
    def waits(net, _):
        other = net.connect('other').metadata()
        net.connect().ask('Metadata', 4).ask('Metadata', 4).answer()
        net.pause(20_000)
        other.metadata()

    assert "acknowledged by the broker's host" in str(found(waits, tmp_path, False))
    assert "acknowledged by the broker's host" not in str(found(waits, tmp_path, True))
