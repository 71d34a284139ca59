"""Traffic as it is captured in tunnels, on container hosts and at mirror ports.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import struct

import kafkarecords
import kafkatest
import wire


def vlan(frame):
    return frame[:12] + struct.pack('>HH', 0x8100, 7) + frame[12:]


def vxlan(frame):
    """Between the same addresses as the inner packet."""
    udp = struct.pack('>4HII', 50000, 4789, 16 + len(frame), 0, 0x08000000, 7 << 8) + frame
    return frame[:14] + struct.pack('>HHIBBH', 0x4500, 20 + len(udp), 0, 64, 17, 0) + frame[26:34] + udp


def ipv6_with_options(frame):
    payload = bytes((6, 0, 1, 4, 0, 0, 0, 0)) + frame[34:]
    addresses = b''.join(b'\xfd' + bytes(11) + frame[at : at + 4] for at in (26, 30))
    return frame[:12] + struct.pack('>HIHBB', 0x86DD, 6 << 28, len(payload), 60, 64) + addresses + payload


def offloaded(frame):
    return frame[:16] + bytes(2) + frame[18:]


def with_trailer(frame):
    return frame + bytes(10)


def test_withheld_segments_are_found_in_any_encapsulation(tmp_path):
    """TCP does not pass a first segment that comes last."""
    forms = dict(enumerate((vlan, vxlan, ipv6_with_options, offloaded, with_trailer), 40000))
    request, response = wire.flights(wire.alternating(*wire.produce(1, 50)))
    capture = kafkatest.Capture()
    for port, form in forms.items():
        first = len(capture.frames)
        wire.send(capture, port, request[1:] + request[:1] + response)
        capture.frames[first:] = map(form, capture.frames[first:])
    capture.write(tmp_path / 'forms.pcap')
    rows = wire.rows_by_port(tmp_path / 'forms.pcap')
    found = {port: [(row['records'], row['unpaired'], row['incomplete']) for row in rows[port]] for port in forms}
    assert found == {port: [('50', '', '')] for port in forms}


def test_copies_make_no_sign_but_a_real_retry_does(tmp_path):
    batch = wire.batch(3)
    idempotent = batch[:43] + struct.pack('>qhi', 7, 0, 0) + batch[57:]

    def exchange(number):
        request = kafkarecords.produce_request(idempotent, correlation_id=number, client=b'baker')
        return list(itertools.chain(*wire.flights(wire.alternating(request, wire.produce(number, 3)[1]))))

    capture = kafkatest.Capture()
    for segment, server in itertools.product(exchange(1), (2, 2, 9, 9)):  # twice before and twice after DNAT
        capture.SERVER = bytes((10, 0, 0, server))
        wire.send(capture, 40000, [segment], syn=False)
    capture.SERVER = kafkatest.Capture.SERVER
    wire.send(capture, 40001, exchange(2))

    request = kafkatest.framed(kafkarecords.fetch_request())
    fin = wire.Segment(True, len(request), 0, flags=wire.FIN | wire.ACK)
    wire.send(capture, 40002, [wire.Segment(True, 0, 0, request), fin])
    capture.pause(5000)
    wire.send(capture, 40002, [fin], syn=False)

    capture.write(tmp_path / 'copies.pcap')
    signs = 'kafka.expert.producer_retry || kafka.expert.unanswered'
    assert kafkatest.fields(str(tmp_path / 'copies.pcap'), ['tcp.srcport'], '-Y', signs) == [[['40001']]]
