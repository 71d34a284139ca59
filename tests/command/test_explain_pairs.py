"""kafkashark explain: the other message of an exchange, and the pages of causes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re
from unittest import mock

import pytest

import kafkatest
import planted
from kafkashark.base.program import Failure
from kafkashark.cli import listing, selection
from kafkashark.commands.explain import command, pairs
from kafkashark.commands.explain.capture import MARGIN
from kafkatraffic import Traffic, batch

LATE = MARGIN + 108  # the frame of the Fetch response


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    """Frame 4 has two requests, which 5 and 6 answer. Frame 7 is a long poll, and the last request has no response."""
    net, path = Traffic(), tmp_path_factory.mktemp('pairs') / 'pairs.pcap'
    client = net.connect('shop')
    client.send(True, client.request_bytes('Metadata', 4) + client.request_bytes('AlterConfigs', 2, **planted.ALTER))
    client.answer().answer(**planted.REJECTED).ask('Fetch', 11, MaxWaitMs=5000)
    for _ in range(MARGIN + 100):
        client.control(True)
    client.answer().ask('Heartbeat', 2).close(by_client=False)
    net.write(path)
    return path


def titles(output):
    return re.findall(r'^(\w+) v\d+, ', output, re.M)


@pytest.mark.parametrize(
    ('frame', 'expected'),
    [
        (4, ['response in frame 5, response time 1.000 ms', 'response in frame 6, response time 2.000 ms']),
        (6, ['request in frame 4, response time 2.000 ms']),
        (7, [f'response in frame {LATE}, response time {LATE - 7}.000 ms']),
        (LATE + 1, ['no response; the broker closed the connection after 1.0 ms']),
    ],
)
def test_a_message_names_the_other_frame(kafkashark, capture, frame, expected):
    output = kafkashark('explain', capture, '--frame', frame)[0]
    assert re.findall('^Client shop, (.*)', output, re.M) == expected
    assert kafkashark('explain', '-', '--frame', frame, stdin=capture.read_bytes())[0] == output


def test_reading_further_repeats_no_message(kafkashark, capture):
    assert titles(kafkashark('explain', capture, '--frame=6-7')[0]) == ['AlterConfigsResponse', 'FetchRequest']


@pytest.fixture
def readings(tshark_with_plugin, monkeypatch):
    """Collects the frame limit of each reading that explain makes in this process."""
    limits = []
    read = listing.Printing.read

    def note_and_read(self, *arguments):
        limits.append(self.frame_limit)
        read(self, *arguments)

    monkeypatch.setattr(listing.Printing, 'read', note_and_read)
    return limits


@pytest.mark.parametrize(('frame', 'limits'), [(1, [1 + MARGIN, None]), (500, [500 + MARGIN])])
def test_an_empty_frame_is_read_again_only_if_frames_remain(capture, readings, monkeypatch, frame, limits):
    monkeypatch.setattr('sys.argv', ['explain', str(capture), f'--frame={frame}'])
    with pytest.raises(Failure, match='because it has no TCP payload'):
        command.explain()
    assert readings == limits


@pytest.mark.parametrize(
    ('frame', 'api', 'limits'), [(5, 'Metadata', [15]), (6, 'AlterConfigs', [16, None]), (7, 'Fetch', [17, None])]
)
def test_a_pair_is_searched_to_the_end_only_for_a_late_response_or_settings(
    capture, readings, monkeypatch, capfd, frame, api, limits
):
    monkeypatch.setattr(pairs, 'SEARCH_MARGIN', 10)
    monkeypatch.setattr('sys.argv', ['explain', str(capture), f'--frame={frame}', '--pair'])
    assert command.explain() == 0
    assert titles(capfd.readouterr().out) == [f'{api}Request', f'{api}Response']
    assert readings[:-1] == limits  # the last reading prints the messages


@pytest.fixture
def lookup(tshark_with_plugin):
    """Records the extra passes for --broker."""
    with mock.patch.object(selection, 'Lookup', wraps=selection.Lookup) as spy:
        yield spy


def test_a_pair_looks_up_its_broker_once(lookup, monkeypatch, capfd, tmp_path):
    """The node IDs appear only after the chosen exchanges, so selecting by one needs the address from the look-up."""
    net = Traffic()
    net.connect('till', '10.0.0.2').heartbeat()
    client = net.connect('reader', '10.0.0.3').fetch(0)
    frames = f'--frame=1-{len(net.frames)}'
    client.metadata([('10.0.0.2', 9092), ('10.0.0.3', 9092)])
    path = tmp_path / 'brokers.pcap'
    net.write(path)
    monkeypatch.setattr('sys.argv', ['explain', str(path), frames, '--pair', '--broker=2'])
    assert command.explain() == 0
    output, warnings = capfd.readouterr()
    assert titles(output) == ['FetchRequest', 'FetchResponse']
    assert warnings == ''
    assert lookup.call_count == 1


def test_a_pair_in_tls_with_a_late_segment(kafkashark):
    """The request that frame 134 answers follows a late segment."""
    path = f'{kafkatest.ROOT}/tests/scan/captures/tls-swap-req.pcapng'
    assert titles(kafkashark('explain', path, '--frame=134', '--pair')[0]) == ['ProduceRequest', 'ProduceResponse']


def test_a_response_may_follow_many_frames_of_other_protocols(kafkashark, tmp_path):
    net = Traffic()
    client = net.connect().ask('Fetch', 11)
    for _ in range(MARGIN + 1):
        net.resolve('example.org')
    client.answer()
    net.write(tmp_path / 'mixed.pcap')
    assert f'response in frame {len(net.frames)},' in kafkashark('explain', tmp_path / 'mixed.pcap', '--frame=4')[0]


def test_a_pair_has_only_its_own_request_and_no_secret(kafkashark, capture):
    output = kafkashark('explain', capture, '--frame=6', '--pair')[0]
    assert titles(output) == ['AlterConfigsRequest', 'AlterConfigsResponse']
    assert not planted.has_secret(output.encode())


def test_a_pair_shows_a_harmless_error_message(kafkashark):
    output = kafkashark('explain', f'{kafkatest.ROOT}/pcaps/java44-admin.pcap', '--frame=24', '--pair')[0]
    assert 'already exists."' in output


def test_a_pair_may_span_two_files(kafkashark, capture, split, tmp_path):
    files = split(capture, tmp_path, 2)
    output = kafkashark('explain', *files, '--frame=7', '--pair')[0]
    assert titles(output) == ['FetchRequest', 'FetchResponse'] and f'request in frame 7 of {files[0]},' in output


def test_a_response_may_end_long_after_it_has_begun(kafkashark, tmp_path):
    net = Traffic()
    client = net.connect().ask('Fetch', 11)
    response = client.response_bytes()
    client.send(False, response[:-1])
    for _ in range(MARGIN):
        client.control(True)
    client.send(False, response[-1:])
    net.write(tmp_path / 'slow.pcap')
    assert f'response in frame {len(net.frames)},' in kafkashark('explain', tmp_path / 'slow.pcap', '--frame=4')[0]


def test_a_link_to_a_frame_names_its_file(kafkashark, split, tmp_path):
    net = Traffic()
    net.connect().heartbeat().heartbeat().produce(batch()).fetch(0, Records=batch()).control(True)
    net.write(tmp_path / 'linked.pcap')
    files = split(tmp_path / 'linked.pcap', tmp_path, 2)
    assert f'Produced in: 2 of {files[1]} ' in kafkashark('explain', *files, '--frame=5')[0]


def test_a_name_of_both_a_cause_and_an_error_shows_both(kafkashark):
    page = kafkashark('explain', 'message_too_large')[0]
    assert 'kafka.finding == "message_too_large"' in page and 'kafka.error == 10' in page


def test_a_cause_has_a_page_with_its_advice(kafkashark):
    page = kafkashark('explain', 'stuck_offset')[0]
    assert 'dead letter topic' in ' '.join(page.split()) and 'kafka.finding == "stuck_offset"' in page
    assert '--reset-offsets' not in page  # Only a capture can be evidence for skipping a record.
    assert re.search('^stuck_offset +Consumer', kafkashark('explain', 'causes')[0], re.M)
    assert 'Did you mean the cause stuck_offset?' in kafkashark('explain', 'stuck_ofset', status=2)[1]
