"""Large messages inside TLS, and TLS that cannot be decrypted.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json

import pytest

import kafkatest
import wire
from tls_flights import HANDSHAKE_FLIGHTS, encrypted_flights

INTACT, LOST, CUT, MIDDLE = range(40000, 40004)
MODES = {**wire.MODES, 'headers-only': wire.HEADERS_ONLY}  # TLS needs TCP's analysis where sequence numbers wrap


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    """The path of a capture, and the option for its keys."""
    folder = tmp_path_factory.mktemp('encrypted')
    keys, made = str(folder / 'keys'), kafkatest.Capture()
    wire.send(made, INTACT, itertools.chain(*encrypted_flights(keys)))

    flights = encrypted_flights(keys)
    del flights[HANDSHAKE_FLIGHTS + 1]
    last = flights[-1][-1]
    fin = last._replace(position=last.position + len(last.data), data=b'', flags=wire.FIN | wire.ACK)
    wire.send(made, LOST, itertools.chain(*flights, [fin]))

    flights = encrypted_flights(keys)[: HANDSHAKE_FLIGHTS + 2]
    del flights[HANDSHAKE_FLIGHTS][20]
    wire.send(made, CUT, itertools.chain(*flights))

    wire.send(made, MIDDLE, encrypted_flights(keys)[HANDSHAKE_FLIGHTS][1:], syn=False)
    made.write(folder / 'tls.pcap')
    return str(folder / 'tls.pcap'), '-otls.keylog_file:' + keys


@pytest.mark.parametrize('mode', MODES)
def test_records_are_counted(capture, mode):
    rows = wire.rows_by_port(*capture, *MODES[mode])
    found = {port: [(r['records'], r['unpaired'], r['incomplete']) for r in rows[port]] for port in (INTACT, CUT)}
    assert found[INTACT] == [('600', '', ''), ('600', '', ''), ('1', '', '')]
    assert found[CUT] == [('600', '', 'not_decrypted')]


def test_the_broker_is_not_blamed_for_a_lost_segment(capture):
    path, keys = capture
    rows = kafkatest.fields(path, ['kafka.expert.unanswered'], keys, '-Y', f'kafka && tcp.srcport == {LOST}')
    assert rows == [[[]]] * 3


@pytest.mark.parametrize('passes', [(), ('-2',)])
def test_ciphertext_is_no_continuation_data(capture, passes):
    lines = kafkatest.tshark(*passes, '-r', capture[0], '-Y', f'tcp.port == {MIDDLE}').splitlines()
    assert not [line for line in lines if 'Continuation' in line]
    assert 'Encrypted data' in lines[0 if passes else -1]


def test_out_of_order_reassembly_is_advised_for_late_segments_only(capture, tmp_path):
    keys, path, made = str(tmp_path / 'keys'), str(tmp_path / 'late.pcap'), kafkatest.Capture()
    flights = encrypted_flights(keys)
    request = flights[HANDSHAKE_FLIGHTS]
    request[0], request[1] = request[1], request[0]
    wire.send(made, INTACT, itertools.chain(*flights))
    made.write(path)
    late = path, '-otls.keylog_file:' + keys
    assert '"late_segments"' in kafkatest.tshark('-qzkafka,findings', '-r', *late)
    assert '"late_segments"' not in kafkatest.tshark('-qzkafka,findings', '-r', *capture)
    assert [row['records'] for row in wire.rows_by_port(*late, '-2', *wire.OUT_OF_ORDER)[INTACT]] == ['600', '600', '1']


@pytest.mark.parametrize(
    ('fault', 'remedies'), [('keys', ['key log']), ('segment', ['drops']), ('handshake', ['mergecap'])]
)
def test_advice_names_what_decryption_lacks(tmp_path, fault, remedies):
    keys, path, made = str(tmp_path / 'keys'), str(tmp_path / 'tls.pcap'), kafkatest.Capture()
    flights = encrypted_flights(keys)
    if fault == 'segment':
        del flights[HANDSHAKE_FLIGHTS][20]
    elif fault == 'handshake':
        del flights[:HANDSHAKE_FLIGHTS]
    wire.send(made, INTACT, itertools.chain(*flights), syn=fault != 'handshake')
    made.write(path)
    options = [] if fault == 'keys' else ['-otls.keylog_file:' + keys]
    found = map(json.loads, kafkatest.tshark('-qzkafka,findings', '-r', path, *options).splitlines())
    [advice] = [one['advice'] for one in found if one['cause'] == 'tls_not_decrypted']
    assert [remedy for remedy in ('drops', 'mergecap', 'key log') if remedy in advice] == remedies
