"""Nothing passes on selected traffic that could not be read, and each failure names a remedy that works.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import re
import struct

import pytest

import kafkashark as k
import kafkatest
from kafkatraffic import batch
from tlstraffic import TlsTraffic

OTHER_BROKER = '10.0.0.3'
KINDS = [[], ['--stable'], ['--exact'], ['--effects']]
GATE = '--cause', 'protocol_violation', '--fail-on', 'warning'
pytestmark = [pytest.mark.usefixtures('tshark_with_plugin'), pytest.mark.filterwarnings('ignore::UserWarning')]


def produce(client, size=1):
    for _ in range(4):
        client.produce(batch(size=size))
    return client


def encryption(net):
    produce(net.connect_tls(client_id='billing', broker=OTHER_BROKER))


def one_encrypted_write(net):
    net.connect_tls(client_id='billing', broker=OTHER_BROKER).produce(batch())


def all_payload_lost(net):
    client = net.connect('billing', OTHER_BROKER)
    first = len(net.frames)
    client.produce(batch())
    del net.frames[first:]
    client.close()


def dropped_packets(net):
    client = produce(net.connect('billing', OTHER_BROKER))
    produce(client)
    del net.frames[-4]


def cut_packets(net):
    produce(net.connect('billing', OTHER_BROKER), size=3000)


def an_unknown_api_or_version(net):
    client = net.connect('billing', OTHER_BROKER)
    client.ask('Produce', 40, Acks=1).answer()


def the_size_limit(net):
    produce(net.connect('billing', OTHER_BROKER)).send(True, struct.pack('>ihhi', 1 << 28, 0, 7, 5) + bytes(100))


REASONS = [encryption, dropped_packets, cut_packets, an_unknown_api_or_version, the_size_limit]


@pytest.fixture
def capture(tmp_path):
    """capture(add) has the readable writes of the client `shop`, and what the function adds."""

    def write(add):
        net = TlsTraffic()
        produce(net.connect('shop'))
        add(net)
        net.write(tmp_path / 'traffic.pcap', snaplen=1500)
        return tmp_path / 'traffic.pcap'

    return write


@pytest.mark.parametrize('kind', KINDS, ids=str)
@pytest.mark.parametrize('reason', REASONS)
def test_golden(kafkashark, capture, tmp_path, reason, kind):
    text = tmp_path / 'expected.txt'
    kafkashark('golden', capture(lambda _: None), *kind, '--update', text)
    stored = text.read_bytes()
    path = capture(reason)
    for action in '--check', '--update':
        output, errors = kafkashark('golden', path, *kind, action, text, status=2)
        assert output == '' and text.read_bytes() == stored
        assert 'frame' in errors.splitlines()[-1]
    kafkashark('golden', path, *kind, '--client', 'shop')
    kafkashark('golden', path, *kind, '--broker', '10.0.0.2')
    kafkashark('golden', path, *kind, '--broker', OTHER_BROKER, status=2)


@pytest.mark.parametrize('reason', REASONS)
def test_the_failure_names_its_reason_and_the_option_is_stored(kafkashark, capture, tmp_path, reason):
    path = capture(reason)
    failure = kafkashark('golden', path, status=2)[1].splitlines()[-1]
    assert f'because of {reason.__name__.replace("_", " ")}' in failure.lower()
    assert OTHER_BROKER in failure and failure.endswith('--allow-unread')
    kafkashark('golden', path, '--allow-unread', '--update', tmp_path / 'expected.txt')
    kafkashark('golden', path, '--check', tmp_path / 'expected.txt')


@pytest.mark.parametrize('reason', REASONS)
def test_fail_on(kafkashark, capture, reason):
    path = capture(reason)
    _, errors = kafkashark('diagnose', path, *GATE, status=3)
    remedy = re.search(r'pass (--ignore \w+)$', errors)
    kafkashark('diagnose', path, *GATE, *remedy[1].split())
    kafkashark('diagnose', path, *GATE, '--client', 'shop')
    kafkashark('diagnose', path, *GATE, '--broker', '10.0.0.2:9092')
    assert 'No known problem' not in kafkashark('diagnose', path)[0].splitlines()[0]


@pytest.mark.parametrize('hidden', [one_encrypted_write, all_payload_lost])
def test_a_connection_without_a_readable_message(kafkashark, capture, hidden):
    path = capture(hidden)
    for selectors in [], ['--client', '10.0.0.1'], ['--broker', OTHER_BROKER, '--broker', '10.0.0.2']:
        assert OTHER_BROKER in kafkashark('golden', '--effects', path, *selectors, status=2)[1]
        assert kafkashark('diagnose', path, *GATE, *selectors, status=3)[0].startswith('No full verdict')
    assert kafkashark('diagnose', path, *GATE, '--client', 'shop')[0].startswith('No known problem')


def test_tls_on_a_port_that_is_advertised_later(kafkashark, capture):
    def advertised(net):
        produce(net.connect_tls(broker=OTHER_BROKER, port=31443))
        net.connect('shop').metadata(brokers=[('10.0.0.2', 9092), (OTHER_BROKER, 31443)])

    path = capture(advertised)
    assert f'{OTHER_BROKER}:31443' in kafkashark('diagnose', path, *GATE, status=3)[1]
    kafkashark('diagnose', path, *GATE, '--broker', '10.0.0.2')


def test_each_client_of_a_connection_counts(kafkashark, capture):
    def two_clients(net):
        client = net.connect('billing').ask('Produce', 40, Acks=1).answer()
        client.client_id = 'other'
        client.heartbeat()

    kafkashark('diagnose', capture(two_clients), *GATE, '--client', 'billing', status=3)


def test_a_filter_rules_out_an_unknown_version_only_by_its_header(kafkashark, capture):
    path = capture(lambda net: net.connect('billing').ask('ListGroups', 40).answer())
    kafkashark('golden', path, '-Y', 'kafka.api_key != 16')
    kafkashark('golden', path, '--api', 'Produce')
    assert '--api' in kafkashark('golden', path, '-Y', 'kafka.api_key != 3', status=2)[1]
    kafkashark('golden', path, '-Y', 'kafka.topic_name == "orders"', status=2)
    assert list(k.records(path, key='absent', allow_empty=True)) == []


@pytest.mark.parametrize('reason', [cut_packets, an_unknown_api_or_version])
def test_effects_may_leave_an_unread_write_out(kafkashark, capture, reason):
    path = capture(reason)
    assert '--allow-unread' in kafkashark('golden', '--effects', path, status=2)[1]
    output, errors = kafkashark('golden', '--effects', '--allow-unread', path)
    assert output.count('"v"') == 4 and 'which may have effects' in errors


def test_fail_on_needs_a_message(kafkashark, tmp_path):
    net = TlsTraffic()
    net.connect(port=22).send(False, b'SSH-2.0-server\r\n')
    net.write(tmp_path / 'ssh.pcap')
    assert '--ignore no_kafka' in kafkashark('diagnose', tmp_path / 'ssh.pcap', *GATE, status=3)[1]
    kafkashark('diagnose', tmp_path / 'ssh.pcap', *GATE, '--ignore', 'no_kafka')


def test_fail_on_at_the_limit_of_the_analysis(kafkashark, capture):
    def many_clients(net):
        for number in range(300):
            net.connect(f'client-{number}').produce(batch(sequence=0), partition=number)

    path = capture(many_clients)
    kafkashark('diagnose', path, *GATE)
    _, errors = kafkashark('diagnose', path, *GATE, '--', '-o', 'kafka.analysis_entries:100', status=3)
    assert 'kafka.analysis_entries' in errors


@pytest.mark.parametrize('reason', REASONS)
def test_functions(capture, reason):
    path = capture(reason)
    calls = [
        lambda **more: k.exchanges(path, api='Metadata', errors=True, **more),
        lambda **more: k.findings(path, cause='protocol_violation', **more),
        lambda **more: k.records(path, key='absent', allow_empty=True, **more),
    ]
    if reason is an_unknown_api_or_version:  # Another API rules that out.
        assert list(calls.pop(0)()) == []
    for call in calls:
        with pytest.raises(k.Error, match='allow_unread=True|ignore=') as raised:
            list(call())
        assert raised.value.status == 3 and not isinstance(raised.value, k.NoMatch)
        assert list(call(client='shop')) == []
        assert list(call(allow_unread=True)) == []
    assert len(list(k.records(path, client='shop'))) == 4
    with pytest.raises(k.Error):
        k.golden_text(path)
    assert 'orders' in k.golden_text(path, client='shop')


def test_a_client_that_was_not_found_may_be_encrypted(capture):
    with pytest.raises(k.Error, match='encryption'):
        list(k.exchanges(capture(encryption), client='billing', errors=True, allow_empty=True))


def test_a_misspelled_name_is_no_match(capture):
    def another_topic(net):
        net.connect('billing').ask('Metadata', 4, Topics=[{'Name': 'invoices'}]).answer()

    path = capture(another_topic)
    for selector in (
        {'topic': 'ordres'},
        {'client': 'shpo'},
        {'group': 'billing'},
        {'broker': '10.0.0.9'},
        {'topic': ['orders', 'x']},
    ):
        with pytest.raises(k.NoMatch):
            list(k.exchanges(path, errors=True, **selector))
        assert list(k.exchanges(path, errors=True, allow_empty=True, **selector)) == []
    assert list(k.exchanges(path, errors=True, topic='orders')) == []
    assert list(k.exchanges(path, errors=True, topic='ord*', api='DeleteTopics')) == []
    assert list(k.exchanges(path, errors=True, topic='orders', client='billing')) == []


def test_allow_unread_hides_no_misspelled_name(capture):
    for function in k.exchanges, k.findings, k.records:
        with pytest.raises(k.NoMatch):
            list(function(capture(encryption), topic='ordres', allow_unread=True))


def a_tls_handshake_alone(net):
    net.connect_tls().close_notify().close()


def a_newer_request_at_the_end(net):
    client = net.connect('billing')
    client.send(True, client.request_bytes('Heartbeat', 5, GroupId='billing' * 20)[:80])


def unanswered_attempts(net):
    for _ in range(3):
        net.connect(None, OTHER_BROKER, late=True).control(True, net.SYN)


def https(net):
    produce(net.connect_tls(port=443, handshake=False).shake_hands(alpn=('h2',)))


def tls_on_another_port(net):
    produce(net.connect_tls(port=6380))


def from_the_middle(net):
    client = net.connect('billing', late=True)
    client.send(True, client.produce_bytes(batch(size=300))[100:])
    produce(client.answer())


def another_protocol_with_a_gap(net):
    client = net.connect(port=5432)
    for _ in range(4):
        client.send(True, b'Q\0\0\0\x0dselect 1\0')
        client.send(False, b'Z\0\0\0\5I')
    del net.frames[-4]


HARMLESS = [
    https,
    tls_on_another_port,
    from_the_middle,
    another_protocol_with_a_gap,
    a_tls_handshake_alone,
    a_newer_request_at_the_end,
    unanswered_attempts,
]


@pytest.mark.parametrize('harmless', HARMLESS)
def test_other_traffic_fails_no_check(kafkashark, capture, harmless):
    path = capture(harmless)
    for kind in KINDS:
        kafkashark('golden', path, *kind)
    kafkashark('diagnose', path, *GATE)
    assert kafkashark('diagnose', path)[0].startswith('No known problem found')
    assert list(k.exchanges(path, errors=True)) == []


def test_effects_need_only_what_may_have_an_effect(kafkashark, capture):
    def reads(net):
        client = net.connect('billing').ask('ListGroups', 40).answer()
        client.fetch(0, Records=batch(size=3000))

    path = capture(reads)
    assert 'orders' in kafkashark('golden', '--effects', path)[0]
    kafkashark('golden', '--stable', path, status=2)


def test_an_unknown_api_counts_only_if_it_is_answered(kafkashark, capture):
    def unknown(net, is_answered):
        client = net.connect('billing')
        client.request(struct.pack('>hhih7s', 900, 0, 1, 7, b'billing'))
        if is_answered:
            client.send(False, kafkatest.framed(struct.pack('>i', 1)))

    kafkashark('golden', capture(lambda net: unknown(net, False)))
    _, errors = kafkashark('golden', '--effects', capture(lambda net: unknown(net, True)), status=2)
    assert '--message-schemas' in errors


@pytest.mark.parametrize('command', ['list', 'messages', 'records'])
def test_a_selector_warns_of_unknown_versions(kafkashark, capture, command):
    _, errors = kafkashark(command, capture(an_unknown_api_or_version), '--topic', 'orders')
    (warning,) = errors.splitlines()
    assert '2 messages (such as Produce v40)' in warning and '--message-schemas' in warning
