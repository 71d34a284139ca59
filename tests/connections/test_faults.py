"""Captures with lost segments, resets, copies, a late start, or more than 4 GiB on a connection.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import itertools
import re
import struct

import pytest

import kafkatest
import wire
from wire import Segment

LOST, CLOSED, ENDED = 'lost_segment', 'connection_closed', 'capture_ended'
NO_RESPONSE = 'response not captured'
SKIPPED = 'lost_segment, but not with headers_only'


def laid_out(*messages, without=(), size=1000):
    """The segments of requests and responses, without some: (number of the message, number of its segment)."""
    flights = wire.flights(wire.alternating(*messages), itertools.repeat(size))
    dropped = [flights[message][segment] for message, segment in without]
    return [segment for segment in itertools.chain(*flights) if segment not in dropped]


def shifted(segments, distance):
    return [s._replace(position=s.position + distance, acknowledged=s.acknowledged + distance) for s in segments]


def closed(segments):
    """With a handshake, and a FIN after the last response."""
    last = segments[-1]
    fin = Segment(True, last.acknowledged, last.position + len(last.data), flags=wire.FIN | wire.ACK)
    return [*wire.HANDSHAKE, *segments, fin]


def after_broker_tail(request, response):
    """The capture begins with the last 3 bytes of a response, which the Java broker sends by themselves."""
    return list(itertools.chain(*wire.flights([(False, bytes(3)), *wire.alternating(request, response)])))


TWO_PRODUCES = (*wire.produce(1, 50), *wire.produce(2, 30))
TWO_FETCHES = (*wire.fetch(1, [25, 30], [40]), *wire.fetch(2, [7]))  # headers in segments 0, 2 and 5
UNKNOWN_API = struct.pack('>hhih5s', 999, 0, 7, 5, b'baker'), struct.pack('>i', 7) + b'x' * 2500
SMPP_LOOKALIKE = kafkatest.framed(struct.pack('>ii', 9, 0) + bytes(18))
PRODUCE_LOOKALIKE = kafkatest.framed(struct.pack('>iihhiih1siii', 2, 0, 0, 0, 0, 1, 1, b't', 1, 1, 0))
BOTH = [(1, 50, '', ''), (2, 30, '', '')]

# name: (segments, options of wire.send, rows of correlation ID, records, `unpaired` and `incomplete`)
CASES = {
    'hole in records': (laid_out(*TWO_PRODUCES, without=[(0, 2)]), {}, [(1, 50, '', SKIPPED), BOTH[1]]),
    'end of a request lost': (laid_out(*TWO_PRODUCES, without=[(0, -1)]), {}, [(1, 50, '', LOST), BOTH[1]]),
    'end of a response lost': (laid_out(*TWO_FETCHES, without=[(1, -1)]), {}, [(1, 95, '', LOST), (2, 7, '', '')]),
    'batch header lost': (laid_out(*TWO_FETCHES, without=[(1, 2)]), {}, [(1, 65, '', LOST), (2, 7, '', '')]),
    'partition header lost': (laid_out(*TWO_FETCHES, without=[(1, 5)]), {}, [(1, 55, '', LOST), (2, 7, '', '')]),
    'reset': (
        [*laid_out(*TWO_PRODUCES)[:2], Segment(False, 0, 1000, flags=wire.RST)],
        {},
        [(1, 50, NO_RESPONSE, CLOSED)],
    ),
    'closed by the sender': (
        [*laid_out(*TWO_PRODUCES)[:2], Segment(True, 2000, 0, flags=wire.FIN | wire.ACK)],
        {},
        [(1, 50, NO_RESPONSE, CLOSED)],
    ),
    'capture ends in a request': (laid_out(*TWO_PRODUCES)[:2], {}, [(1, 50, NO_RESPONSE, ENDED)]),
    'capture ends in a response': (laid_out(*TWO_FETCHES)[:3], {}, [(1, 25, '', ENDED)]),
    'one direction with a hole': (
        [s for s in laid_out(*TWO_PRODUCES, without=[(0, 2)]) if s.from_client],
        {'syn': False},
        [(1, 50, NO_RESPONSE, SKIPPED), (2, 30, NO_RESPONSE, '')],
    ),
    'each segment three times': ([s for s in laid_out(*TWO_PRODUCES) for _ in range(3)], {}, BOTH),
    'whole connection twice': (2 * laid_out(*TWO_PRODUCES), {}, BOTH),
    'a copy from the SYN on after the FIN': (2 * closed(laid_out(*TWO_PRODUCES)), {'syn': False}, BOTH),
    'beyond 4 GiB': (
        [s for i in range(6) for s in shifted(laid_out(*wire.produce(i + 1, 50)), i * (2**30 + 100))],
        {},
        [(i + 1, 50, '', '') for i in range(6)],
    ),
    'running producer on another port': (laid_out(*TWO_PRODUCES), {'syn': False, 'server_port': 9094}, BOTH),
    'a response that looks like SMPP comes first': (
        list(itertools.chain(*wire.flights([(False, SMPP_LOOKALIKE), *wire.alternating(*TWO_PRODUCES)]))),
        {'syn': False, 'server_port': 9094},
        [*BOTH, (9, 0, 'request not captured', '')],
    ),
    'responses alone on another port': ([Segment(False, 0, 0, PRODUCE_LOOKALIKE)], {'server_port': 21058}, []),
    'large first response': (after_broker_tail(*wire.fetch(64, [100] * 120)), {'syn': False}, [(64, 12000, '', '')]),
    'first response of an unknown API': (after_broker_tail(*UNKNOWN_API), {'syn': False}, [(7, 0, '', '')]),
    'first response with an unknown error': (
        laid_out(*wire.produce(9, 1, error=999), size=30),
        {'syn': False},
        [(9, 1, '', '')],
    ),
}
PORTS = {name: port for port, name in enumerate(CASES, 40100)}


@pytest.fixture(scope='module')
def faulty(tmp_path_factory):
    """The path of a capture with all cases, and the frames of each."""
    capture, path = kafkatest.Capture(), tmp_path_factory.mktemp('faults') / 'faults.pcap'
    frames = {}
    for name, (segments, options, _) in CASES.items():
        capture.pause(2000)
        frames[name] = wire.send(capture, PORTS[name], segments, **options)
    capture.write(path)
    return str(path), frames


rows_of = functools.cache(wire.rows_by_port)


@pytest.mark.parametrize('mode', wire.MODES)
@pytest.mark.parametrize('case', CASES)
def test_exchanges(faulty, case, mode):
    rows = rows_of(faulty[0], *wire.MODES[mode])[PORTS[case]]
    skipped = '' if mode.startswith('headers-only') else LOST
    expected = [(*row, skipped if reason == SKIPPED else reason) for *row, reason in CASES[case][2]]
    assert [
        (int(r['correlation_id']), int(r['records'] or 0), r['unpaired'], r['incomplete']) for r in rows
    ] == expected


def test_one_pass_gives_the_rows_of_two(faulty):
    """Only a second pass knows the client of a first response, which a later request names."""
    two_passes = wire.rows_by_port(faulty[0], '-2')
    first_response = two_passes[PORTS['a response that looks like SMPP comes first']][-1]
    assert first_response['client_id']
    first_response['client_id'] = ''
    assert wire.rows_by_port(faulty[0]) == two_passes


@pytest.mark.parametrize('mode', wire.MODES)
def test_incomplete_messages_count_in_statistics(faulty, mode):
    text = kafkatest.tshark('-qr', faulty[0], '-z', 'kafka,tree', *wire.MODES[mode])
    counts = {name: int(count) for name, count in re.findall(r'(?m)^ ?(\w[\w ]*?)  +(\d+) ', text)}
    rows = [row for _, _, expected in CASES.values() for row in expected]
    assert counts['Requests'] == sum(unpaired != 'request not captured' for _, _, unpaired, _ in rows)
    assert counts['Requests without a response'] == sum(row[2] == NO_RESPONSE for row in rows)
    assert counts['Records produced'] + counts['Records fetched'] == sum(row[1] for row in rows)


def test_a_reset_request_has_its_client_and_size(faulty):
    (row,) = rows_of(faulty[0])[PORTS['reset']]
    assert (row['client_id'], int(row['request_bytes'])) == ('baker', len(TWO_PRODUCES[0]))


def test_an_incomplete_message_is_on_its_first_frame(faulty):
    path, frames = faulty
    names = ['frame.number', 'kafka.incomplete', 'kafka.record.value', 'kafka.response_frame']
    rows = kafkatest.fields(path, names, '-Y', f'kafka && tcp.srcport == {PORTS["hole in records"]}')
    (frame, reason, values, response), whole = rows
    own = [str(number) for number in frames['hole in records']]
    assert (frame, reason, response) == ([own[0]], ['1'], [own[5]])
    assert len(values) == 18  # those before the hole
    line = kafkatest.tshark('-2', '-r', path, '-Y', f'frame.number == {own[0]}')
    assert 'Produce v3 Request' in line
    assert 'Incomplete' in line
    assert whole[:2] == [[own[-2]], []]


def test_nobody_is_blamed(faulty):
    """Except for a real reset, and where the dissectors of TCP or SMPP fail."""
    signs = 'kafka.expert.malformed || kafka.expert.bad_crc || _ws.short || _ws.malformed || kafka.expert.unanswered'
    excepted = ', '.join(str(PORTS[name]) for name in CASES if re.search('reset|GiB|SMPP|responses alone', name))
    assert not kafkatest.tshark('-2', '-r', faulty[0], '-Y', f'({signs}) && !(tcp.port in {{{excepted}}})')


@pytest.mark.parametrize('mode', ['default', 'headers-only'])
def test_batch_headers_within_the_snapshot_length_count(tmp_path, mode):
    capture = kafkatest.Capture()
    wire.send(capture, 40000, laid_out(*TWO_PRODUCES))
    capture.write(tmp_path / 'short.pcap', snaplen=256)
    rows = wire.rows_by_port(tmp_path / 'short.pcap', *wire.MODES[mode])[40000]
    assert [(r['records'], r['unpaired'], r['incomplete']) for r in rows] == [
        ('50', '', 'snaplen'),
        ('30', '', 'snaplen'),
    ]


def test_a_size_beyond_the_snapshot_length_invents_no_message(tmp_path):
    requests = b''.join(kafkatest.framed(wire.produce(number, 3)[0]) for number in range(1, 20))
    capture = kafkatest.Capture()
    wire.send(capture, 40000, *wire.flights([(True, requests)]))
    capture.write(tmp_path / 'short.pcap', snaplen=256)
    sizes = [size for (found,) in kafkatest.fields(str(tmp_path / 'short.pcap'), ['kafka.len']) for size in found]
    assert len(sizes) > 1
    assert set(sizes) == {str(len(wire.produce(1, 3)[0]))}


def test_kafka07_pairs_a_first_offsets_response(tmp_path):
    request, response = struct.pack('>hh1siqi', 4, 1, b't', 0, -1, 1), struct.pack('>hiq', 0, 1, 500)
    capture = kafkatest.Capture()
    wire.send(capture, 40000, laid_out(request, response, request, response), syn=False)
    capture.write(tmp_path / 'old.pcap')
    assert kafkatest.fields(str(tmp_path / 'old.pcap'), ['kafka.request_frame']) == [[[]], [['1']], [[]], [['3']]]


def test_second_legs_are_marked(tmp_path):
    """A proxy answers after the broker does. Two equal clients get their responses in the order of their requests."""
    capture = kafkatest.Capture()
    fetches = [message for number in (1, 2, 3) for message in wire.fetch(number)]
    for port, messages, is_proxy in ((41000, TWO_PRODUCES, True), (42000, fetches, True), (43000, fetches, False)):
        capture.pause(2000)
        for segment in laid_out(*messages):
            for leg in (1, 0) if is_proxy and not segment.from_client else (0, 1):
                capture.CLIENT = bytes((10, 0, 1, 1 + leg))
                wire.send(capture, port + leg, [segment], syn=False)
    capture.write(tmp_path / 'legs.pcap')
    rows = wire.rows_by_port(tmp_path / 'legs.pcap', '-2')
    marked = {port: sum(bool(row['second_leg']) for row in found) for port, found in rows.items()}
    assert marked == {41000: 0, 41001: 2, 42000: 0, 42001: 3, 43000: 0, 43001: 0}


def test_writing_to_two_clusters_is_no_second_leg(tmp_path):
    capture = kafkatest.Capture()
    for segment, cluster in itertools.product(laid_out(*TWO_PRODUCES), (0, 1)):
        capture.SERVER = bytes((10, 0, 2, 1 + cluster))
        wire.send(capture, 41000 + cluster, [segment], syn=False)
    capture.write(tmp_path / 'clusters.pcap')
    assert [row['second_leg'] for row in wire.rows_by_port(tmp_path / 'clusters.pcap', '-2')[41001]] == ['', '']


def test_thousands_of_messages_after_an_unacknowledged_hole_reach_the_statistics(tmp_path):
    request = kafkatest.framed(wire.produce(1, 1)[0])
    (segments,) = wire.flights([(True, request * 6000)], itertools.repeat(100 * len(request) + 1))
    del segments[1]  # with bytes of 101 requests
    capture = kafkatest.Capture()
    wire.send(capture, 40000, segments, syn=False)
    capture.write(tmp_path / 'one-way.pcap')
    assert len(wire.rows_by_port(tmp_path / 'one-way.pcap')[40000]) == 6000 - 101
