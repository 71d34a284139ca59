"""The two legs of an exchange are paired, and the diagnosis says on which side of a gateway the time went.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
from pathlib import Path

import pytest

import commands
import kafkatest
from hosts import Hosts
from kafkatraffic import ACK, FIN, batch

CLIENT, GATEWAY, BROKER, OTHER_BROKER, LOOPBACK = '192.0.2.101', '192.0.2.10', '192.0.2.1', '192.0.2.2', '127.0.0.1'
FRONT, BACK = f'{GATEWAY}:19092', f'{BROKER}:9092'
RECORDED = Path(kafkatest.ROOT, 'pcaps', 'gateways')
LEG_FIELDS = 'frame.number', 'kafka.first_leg_frame', 'kafka.second_leg_frame', 'kafka.time.gateway'


@pytest.fixture
def net(tmp_path):
    return Hosts(tmp_path / 'traffic.pcap')


def connect(net, hosts=(CLIENT, GATEWAY, BROKER), renumbers=True, port=19092, client_id='app'):
    """Return the legs of a connection, that of the client first."""
    legs = []
    for i in range(len(hosts) - 1):
        leg = net.dial(hosts[i], hosts[i + 1], 9092 if i == len(hosts) - 2 else port, client_id)
        leg.correlation_id = 500 * i if renumbers else 0
        legs.append(leg)
    return legs


def send_write(leg, offset, topic='orders', idempotent=True):
    records = batch(size=offset + 1, sequence=offset if idempotent else None)
    leg.ask('Produce', 7, Acks=1, TopicData=[{'Name': topic, 'PartitionData': [{'Records': records}]}])


def answer_write(leg, offset, topic='orders'):
    leg.answer(Responses=[{'Name': topic, 'PartitionResponses': [{'BaseOffset': offset}]}])


def write(legs, offset, pauses=(0, 0, 0), idempotent=True):
    """The pauses precede the forwarded request, the broker's response, and the client's response."""
    net = legs[0].capture
    send_write(legs[0], offset, idempotent=idempotent)
    net.pause(pauses[0])
    for leg in legs[1:]:
        send_write(leg, offset, idempotent=idempotent)
    net.pause(pauses[1])
    for leg in reversed(legs[1:]):
        answer_write(leg, offset)
    net.pause(pauses[2])
    answer_write(legs[0], offset)


def write_some(legs, count=5, first=0, **options):
    for offset in range(first, first + count):
        write(legs, offset, **options)


def relay(legs, api):
    for leg in legs:
        leg.ask(api, 2)
    for leg in reversed(legs):
        leg.answer()


def causes(net):
    return {one['cause'] for one in net.findings()}


def summaries(net):
    return [one['summary'] for one in net.alarms() if not one.get('symptom_of')]


def leg_fields(net, *options):
    text = kafkatest.tshark('-r', net.save(), *options, '-Ykafka', '-Tfields', *(f'-e{name}' for name in LEG_FIELDS))
    return [tuple(float(cell) if cell else None for cell in line.split('\t')) for line in text.splitlines()]


# Pairing


@pytest.mark.parametrize('idempotent', [False, True])
def test_renumbered_writes_count_once(net, idempotent):
    write_some(connect(net), idempotent=idempotent)
    assert net.rows() == [(CLIENT, 5)]
    assert causes(net) == {'duplicate_packets'}


@pytest.mark.parametrize('idempotent', [False, True])
def test_renumbered_writes_on_loopback(net, idempotent):
    legs = connect(net, [LOOPBACK] * 3)
    for api in 'ApiVersions', 'Metadata':
        relay(legs, api)
    write_some(legs, idempotent=idempotent)
    assert net.rows() == [(LOOPBACK, 5)]


def test_a_gateway_may_also_rename_the_topic(net):
    first, second = connect(net)
    for offset in range(5):
        send_write(first, offset)
        send_write(second, offset, 'acme-orders')
        answer_write(second, offset, 'acme-orders')
        answer_write(first, offset)
    assert net.rows() == [(CLIENT, 5)]


@pytest.mark.parametrize('renumbers', [False, True])
def test_many_equal_consumers_in_lockstep(net, renumbers):
    hosts = [f'192.0.2.{number}' for number in range(101, 121)]
    pairs = [connect(net, (host, GATEWAY, BROKER), renumbers) for host in hosts]

    def fetch(some, offset):
        for side in 0, 1:
            for legs in some:
                legs[side].ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{'FetchOffset': offset}]}])
        partitions = [{'HighWatermark': offset + 1, 'Records': batch(1, offset)}]
        for side in 1, 0:
            for legs in some:
                legs[side].answer(Responses=[{'Topic': 'orders', 'Partitions': partitions}])

    for legs in pairs:
        fetch([legs], 0)
    for offset in range(1, 5):
        fetch(pairs, offset)
    assert sorted(net.rows()) == [(host, 5) for host in hosts]
    assert {frame - first for frame, first, _, _ in leg_fields(net)[-80:-40] if first} == {len(hosts)}


def test_pipelined_equal_requests_keep_their_order(net):
    first, second = legs = connect(net)
    write_some(legs, 2)
    start = len(net.frames)
    for leg in first, first, second, second:
        leg.ask('Metadata', 4)
    for leg in second, first, second, first:
        leg.answer()
    assert [row[1] - start for row in leg_fields(net)[-8:] if row[1]] == [1, 2]


def test_a_wrong_twin_refutes_only_its_own_pair(net):
    """The client greets two brokers at once. The gateway's first copy is taken for that of the wrong request."""
    first, second = connect(net, renumbers=False)
    other = net.dial(CLIENT, GATEWAY, 19093)
    for leg in first, other, second:
        leg.ask('ApiVersions', 2)
    for leg in other, second, first:
        leg.answer()
    for offset in range(5):
        for leg in first, second:
            leg.ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{'FetchOffset': offset}]}])
        for leg in second, first:
            leg.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch(1, offset)}]}])
    assert net.rows() == [(CLIENT, 5)]


@pytest.mark.parametrize('host', [BROKER, OTHER_BROKER])
def test_a_retry_on_another_connection_is_no_copy(net, host):
    """The capture has neither a response to the first attempt nor the end of its connection."""
    first, second = net.dial(CLIENT, BROKER), net.dial(CLIENT, host)
    second.correlation_id = 1
    for leg in first, second:
        send_write(leg, 0)
    answer_write(second, 0)
    assert 'producer_retry' in causes(net)
    assert all(row[1:] == (None, None, None) for row in leg_fields(net, '-2'))


def test_a_retry_through_the_gateway_counts_once_for_each_attempt(net):
    first, second = legs = connect(net)
    write_some(legs, 3)
    for leg in legs:
        send_write(leg, 3)
    first.close()
    again = connect(net, (CLIENT, GATEWAY, OTHER_BROKER), port=19093)
    again[0].correlation_id = first.correlation_id
    write(again, 3)
    requests = [line for line in net.lines('-zkafka,messages') if line.get('direction') == 'request']
    assert [line['client'] for line in requests if 'second_leg' not in line] == [CLIENT] * 5
    assert 'producer_retry' in causes(net)


@pytest.mark.parametrize('idempotent', [False, True])
def test_equal_writes_to_two_clusters_count_twice(net, idempotent):
    """Even their offsets are equal, and the later one is always answered first."""
    legs = [net.dial(CLIENT, host) for host in (BROKER, OTHER_BROKER)]
    legs[1].correlation_id = 500
    write_some(legs, idempotent=idempotent)
    assert sum(records for _, records in net.rows()) == 10


def test_a_request_to_all_brokers_on_loopback_is_no_copy(net):
    legs = [net.dial(LOOPBACK, LOOPBACK, port) for port in (9092, 9093)]
    legs[1].correlation_id = 500
    for api in 'ApiVersions', *['ListGroups'] * 5:
        relay(legs, api)
    assert not has_second_leg(net)


def has_second_leg(net):
    return any('second_leg' in line for line in net.lines('-zkafka,messages'))


def test_a_retry_on_loopback_is_no_copy(net):
    first, second = (net.dial(LOOPBACK, LOOPBACK, port) for port in (9092, 9093))
    second.correlation_id = 1
    for leg in first, second:
        send_write(leg, 0)
    answer_write(second, 0)
    assert not has_second_leg(net)


def test_a_share_consumer_on_loopback_is_no_copy(net):
    legs = [net.dial(LOOPBACK, LOOPBACK, port) for port in (9092, 9093)]
    legs[1].correlation_id = 500
    for epoch in range(1, 6):
        for leg in legs:
            leg.ask('ShareFetch', 1, GroupId='queue', MemberId='a', ShareSessionEpoch=epoch)
        for leg in reversed(legs):
            leg.answer()
    assert not has_second_leg(net)


def test_a_mirror_on_the_host_of_the_broker_is_no_copy(net):
    legs = net.dial(CLIENT, BROKER), net.dial(BROKER, OTHER_BROKER, client_id='mirror')
    for offset in range(5):
        for leg, topic in zip(legs, ('orders', 'east.orders'), strict=True):
            leg.ask(
                'Produce', 7, Acks=0, TopicData=[{'Name': topic, 'PartitionData': [{'Records': batch(size=offset)}]}]
            )
    assert not has_second_leg(net)


def test_two_monitors_make_no_gateway_of_a_broker(net):
    writer = net.dial(CLIENT, BROKER, client_id='shop')
    monitors = net.dial(CLIENT, BROKER), net.dial('192.0.2.102', OTHER_BROKER)
    monitors[1].correlation_id = 77
    for _ in range(4):
        relay(monitors, 'ListGroups')
    send_write(writer, 0)
    net.pause(5000)
    answer_write(writer, 0)
    assert summaries(net) == [f'Slow Produce response from broker {BACK}: 5.0 s at the broker']


def test_a_client_on_the_host_of_a_stalled_broker_makes_no_gateway_of_it(net):
    remote, local = net.dial(CLIENT, BROKER), net.dial(BROKER, OTHER_BROKER)
    local.correlation_id = 77
    remote.ask('Metadata', 4)
    for _ in range(3):
        local.ask('Metadata', 4).answer()
    net.pause(5000)
    remote.answer()
    assert summaries(net) == [f'Slow Metadata response from broker {BACK}: 5.0 s at the broker']


def test_a_response_from_before_the_capture_makes_no_client_of_the_gateway(net):
    legs = [net.dial(CLIENT, GATEWAY, 19092, late=True), net.dial(GATEWAY, BROKER, late=True)]
    for offset in range(3):
        start = len(net.frames)
        for leg in legs:
            leg.ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{'FetchOffset': offset}]}])
        if offset == 0:
            del net.frames[start:]
        for leg in reversed(legs):
            leg.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch(1, offset)}]}])
    for leg in legs:
        leg.close()
    assert [host for host, _ in net.rows('-okafka.assume_response:Fetch,11')] == [CLIENT]


def connect_through_two_addresses(net, port=19092):
    return [net.dial(CLIENT, GATEWAY, port), net.dial('198.51.100.10', BROKER)]


def test_the_first_exchange_through_a_gateway_with_two_addresses(net):
    first, second = connect_through_two_addresses(net)
    for leg in first, second:
        leg.ask('Fetch', 11, Topics=[{'Topic': 'orders', 'Partitions': [{}]}])
        net.pause(4000 if leg is first else 0)
    for leg in second, first:
        leg.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'Records': batch(5)}]}])
    assert net.rows() == [(CLIENT, 5)]
    assert summaries(net) == [
        f'Slow Fetch response from gateway {FRONT}: 4.0 s at the gateway, and 0.0 s at broker {BACK}'
    ]


@pytest.mark.parametrize('is_known_later', [False, True])
def test_a_connection_for_bootstrapping_through_a_gateway_with_two_addresses(net, is_known_later):
    """By itself, it could also be that of an equal client on another host."""
    legs = connect_through_two_addresses(net, 19090)
    for api in 'ApiVersions', 'Metadata':
        relay(legs, api)
    if is_known_later:
        write_some(connect_through_two_addresses(net))
    assert len(net.rows()) == (1 if is_known_later else 2)


# The fields


@pytest.mark.parametrize('passes', [[], ['-2']])
def test_the_legs_link_to_each_other(net, passes):
    """Frames are a millisecond apart, and the first six open the connections."""
    write(connect(net), 0, pauses=(1500, 300, 700))
    ahead = bool(passes)  # A single pass cannot link to a later frame.
    assert leg_fields(net, *passes) == [
        (7, None, 8 if ahead else None, None),
        (8, 7, None, None),
        (9, 10 if ahead else None, None, None),
        (10, None, 9, 2.202),
    ]


def test_the_time_covers_all_gateways_on_the_way(net):
    write(connect(net, (CLIENT, GATEWAY, '192.0.2.11', BROKER)), 0, pauses=(100, 300, 0))
    assert leg_fields(net, '-2')[-1][-1] == 0.104


def test_a_closed_window_of_the_broker_is_not_the_time_of_the_gateway(net):
    first, second = legs = connect(net)
    write_some(legs, 2)
    second.control(False, window=0)
    send_write(first, 2)
    net.pause(4000)
    second.control(False)
    send_write(second, 2)
    answer_write(second, 2)
    answer_write(first, 2)
    assert leg_fields(net)[-1][-1] == 0.002
    assert summaries(net) == [
        f'Slow Produce response from broker {BACK} behind the gateway {FRONT}: 4.0 s at the broker'
    ]


def test_a_window_that_closes_only_after_the_pause_does_not_excuse_the_gateway(net):
    first, second = legs = connect(net)
    write_some(legs, 2)
    send_write(first, 2)
    net.pause(4000)
    second.control(False, window=0)
    second.control(False)
    send_write(second, 2)
    answer_write(second, 2)
    answer_write(first, 2)
    assert leg_fields(net)[-1][-1] == 4.003


# The verdict


@pytest.mark.parametrize(
    ('pauses', 'summary'),
    [
        ((3800, 200, 0), f'from gateway {FRONT}: 3.8 s at the gateway, and 0.2 s at broker {BACK}'),
        ((0, 200, 3800), f'from gateway {FRONT}: 3.8 s at the gateway, and 0.2 s at broker {BACK}'),
        ((100, 3800, 100), f'from broker {BACK} behind the gateway {FRONT}: 3.8 s at the broker'),
    ],
)
@pytest.mark.parametrize('renumbers', [False, True])
def test_the_slow_side_is_named(net, renumbers, pauses, summary):
    legs = connect(net, renumbers=renumbers)
    write_some(legs, 2)
    write(legs, 2, pauses)
    [alarm] = net.alarms()
    assert alarm['summary'] == f'Slow Produce response {summary}'
    assert ('RequestQueueTimeMs' in alarm['advice']) == ('behind' in summary)


def test_a_slow_handshake_with_the_broker_is_not_the_fault_of_the_gateway(net):
    write_some(connect(net))
    first = net.dial(CLIENT, GATEWAY, 19092)
    send_write(first, 5)
    second = net.dial(GATEWAY, BROKER)
    net.pauses[len(net.frames) - 2] = 4000  # before the SYN-ACK
    send_write(second, 5)
    answer_write(second, 5)
    answer_write(first, 5)
    assert summaries(net) == [
        f'Slow Produce response from broker {BACK} behind the gateway {FRONT}: 4.0 s between the gateway and the broker'
    ]


def test_a_closed_window_of_the_client_is_not_the_time_of_the_gateway(net):
    first, second = legs = connect(net)
    write_some(legs, 2)
    for leg in legs:
        send_write(leg, 2)
    first.control(True, window=0)
    answer_write(second, 2)
    net.pause(4000)
    first.control(True)
    answer_write(first, 2)
    assert leg_fields(net)[-1][-1] == 0.002
    assert 'at the gateway' not in net.page()


def test_a_long_poll_is_not_the_fault_of_the_broker(net):
    first, second = legs = connect(net)
    write_some(legs, 2)
    for leg in legs:
        leg.ask('Fetch', 11, MaxWaitMs=10_000)
    net.pause(10_000)
    second.answer()
    net.pause(4000)
    first.answer()
    assert summaries(net) == [
        f'Slow Fetch response from gateway {FRONT}: 4.0 s at the gateway, and 10.0 s at broker {BACK}'
    ]


def test_nobody_is_blamed_if_the_copy_is_missing(net):
    legs = connect(net)
    write_some(legs, 3)
    write(legs, 3, (0, 4000, 0))
    del net.frames[-3]
    net.pauses = {len(net.frames) - 2: 4000}
    assert summaries(net)[0] == f'Slow Produce response from gateway {FRONT}: 4.0 s at the gateway or behind it'


def test_the_ports_of_a_slow_gateway_are_one_problem(net):
    pairs = [connect(net), connect(net, (CLIENT, GATEWAY, OTHER_BROKER), port=19093, client_id='other')]
    for legs in pairs:
        write_some(legs, 2, idempotent=False)
    for legs in pairs:
        write(legs, 2, (4000, 0, 0), idempotent=False)
    assert '0 errors, 1 warning' in net.page()


def begin_pause(net, is_of_gateway):
    """Return two connections whose writes hang, although the hosts acknowledge them."""
    pairs = [connect(net, client_id=name) for name in ('a', 'b')]
    for number, legs in enumerate(pairs):
        write_some(legs, 3, 3 * number, idempotent=False)
    for number, legs in enumerate(pairs):
        net.pause(2000)
        for leg in legs[:1] if is_of_gateway else legs:
            send_write(leg, 6 + number, idempotent=False)
            leg.control(False, ACK)
    net.pause(3000)
    pairs[0][0].control(False, ACK)
    net.pause(3000)
    return pairs


@pytest.mark.parametrize('has_ended', [False, True])
@pytest.mark.parametrize(
    ('is_of_gateway', 'subject', 'title'),
    [
        (True, f'Gateway {FRONT}', 'Gateway pauses'),
        (False, f'Broker {BACK} behind the gateway {FRONT}', 'Broker pauses'),
    ],
)
def test_the_paused_side_is_named(net, is_of_gateway, subject, title, has_ended):
    pairs = begin_pause(net, is_of_gateway)
    for number, (first, second) in enumerate(pairs):
        if not has_ended:
            first.control(False, ACK)
            continue
        if is_of_gateway:
            send_write(second, 6 + number, idempotent=False)
        answer_write(second, 6 + number)
        answer_write(first, 6 + number)
    [summary] = summaries(net)
    assert summary.startswith(f'{subject} pauses')
    assert f'{title} (broker_pause)' in net.page()


def test_a_pause_that_cuts_off_a_response_lasts_until_the_end(net):
    reader = net.dial(CLIENT, GATEWAY, 19092, 'reader').ask('Fetch', 11)
    reader.send(False, reader.response_bytes()[:-4])
    pairs = begin_pause(net, is_of_gateway=True)
    pairs[0][0].control(False, ACK)
    assert summaries(net)[0].startswith(f'Gateway {FRONT} pauses, and sends nothing for at least')


def test_connections_that_are_opened_in_a_pause_show_no_connection_limit(net):
    legs = connect(net)
    write_some(legs, 3)
    net.pause(2000)
    waiting = [net.dial(CLIENT, GATEWAY, 19092).ask('ApiVersions', 2) for _ in range(3)]
    for leg in waiting:
        leg.control(False, ACK)
    net.pause(6000)
    for leg in waiting:
        leg.control(True, FIN | ACK)
    net.pause(2000)
    write(legs, 3)
    for leg in waiting:
        leg.control(False, FIN | ACK)
    assert 'connection_limit' not in causes(net)


@pytest.mark.parametrize(
    ('is_forwarded', 'subject'), [(False, f'Gateway {FRONT}'), (True, f'Broker {BACK} behind the gateway {FRONT}')]
)
def test_the_side_that_has_not_answered_is_named(net, is_forwarded, subject):
    legs = connect(net)
    write_some(legs, 3)
    for leg in legs if is_forwarded else legs[:1]:
        send_write(leg, 3)
        leg.control(False, ACK)
    net.pause(30_000)
    legs[0].close()
    assert summaries(net) == [f'{subject} has not answered Produce when the client closes the connection after 30.0 s']


# Recordings. The expected counts are from the logs of their clients.


def run(command, name, *options):
    keys = RECORDED / f'{name}.keys'
    if keys.exists():
        options += '--keys', keys
    return commands.run(commands.KAFKASHARK, command, RECORDED / f'{name}.pcap.gz', *options).stdout


def objects(command, name, *options):
    return [json.loads(line) for line in run(command, name, '--json', *options).splitlines()]


def problems(name):
    verdict = re.sub(r'\n +', ' ', run('diagnose', name).split('\n\n')[0])
    return [line for line in verdict.splitlines() if line.startswith(('ERROR', 'WARNING'))]


def test_a_paused_haproxy():
    [problem] = problems('slow-proxy')
    assert re.search(r'from gateway 192.0.2.5:\d+: [\d.]+ s at the gateway', problem)


def test_a_paused_broker_behind_haproxy():
    """Writes with acks=all at the other two brokers wait for it too."""
    found = problems('slow-broker')
    assert 'from broker 192.0.2.12:9094 behind the gateway' in found[0]
    assert all('s at the broker' in problem for problem in found)


@pytest.mark.parametrize(
    ('name', 'logged'),
    [
        ('gateway', {'audit': 103, 'invoice-1': 46, 'shop': 103, 'intake': 170}),
        ('proxy-start', {'audit': 131, 'shop': 148}),
    ],
)
def test_the_counts_are_those_of_the_clients(name, logged):
    """The first exchange of each connection may precede the capture."""
    rows = objects('clients', name)
    for client, count in logged.items():
        assert count - 4 <= sum(row['records'] or 0 for row in rows if row['client_id'] == client) <= count + 4


def test_a_gateway_is_not_listed_as_a_client():
    assert {row['client'] for row in objects('clients', 'gateway')} == {f'192.0.2.{n}' for n in (21, 61, 71, 72)}


def test_the_leg_on_port_443_is_read():
    [problem] = problems('sni')
    assert 'Gateway 192.0.2.5:443 pauses' in problem
    assert 'uploader (192.0.2.73) waited 4.8 s' in problem


@pytest.mark.parametrize('topic', ['carts', 'acme-carts', 'c*'])
def test_each_name_of_a_topic_selects_its_fetches(topic):
    fetched = objects('records', 'renamed', '--topic', topic, '--direction', 'fetched')
    assert sum('second_leg' not in record for record in fetched) == 77
    assert {row['client_id'] for row in objects('clients', 'renamed', '--topic', topic)} == {'audit', 'shop'}
    assert 'Fetch' in run('golden', 'renamed', '--topic', topic, '--api', 'Fetch')


def test_a_refused_handshake_explains_its_unanswered_requests():
    found = problems('no-certificate')
    assert len(found) == 3
    assert all('A client certificate is required' in problem for problem in found)
