"""Statistics count a message once, although the capture has it before and after a proxy.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import pytest

import commands
import kafkatest
import replaying
from hosts import Hosts
from kafkatraffic import batch
from printed import counts_in, times_in

CLIENT, PROXY, BROKER, LOOPBACK = '192.0.2.101', '192.0.2.10', '192.0.2.1', '127.0.0.1'
WRITES = 5
COPIES = ('Copies after NAT or a proxy (not counted)',)
PRODUCED = 'Topics', 'Records produced'


def capture(folder, hosts=(CLIENT, PROXY, BROKER)):
    """Each host passes the writes on to the next one. Frames are a millisecond apart."""
    net = Hosts(folder / 'traffic.pcap')
    legs = [net.dial(hosts[i], hosts[i + 1], 9092 + 10000 * i) for i in range(len(hosts) - 1)]
    for offset in range(WRITES):
        for leg in legs:
            leg.stream(True, leg.produce_bytes(batch()))
        for leg in reversed(legs):
            leg.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': offset}]}])
    return net.save()


def counts(path, *options, selection=''):
    return counts_in(kafkatest.tshark('-qr', path, *options, '-z', f'kafka,tree{selection}'))


@pytest.mark.parametrize('passes', [[], ['-2']])
def test_the_tree_counts_the_first_leg_and_names_the_copies(tmp_path, passes):
    text, warnings = kafkatest.tshark('-qr', capture(tmp_path), *passes, '-zkafka,tree', stderr=True)
    found = counts_in(text)
    assert found[PRODUCED] == found['Requests',] == found['Responses',] == WRITES
    assert found['Topics', 'Producers (records)', 'orders', 'app', f'app at {CLIENT}'] == WRITES
    assert found[COPIES] == 2 * WRITES
    assert 'proxy' not in warnings


def test_a_capture_without_copies_has_no_row_for_them(tmp_path):
    text = kafkatest.tshark('-qr', capture(tmp_path, (CLIENT, BROKER)), '-zkafka,tree', '-zkafka,srt')
    assert counts_in(text)[PRODUCED] == WRITES
    assert 'Copies' not in text


@pytest.mark.parametrize('passes', [[], ['-2']])
@pytest.mark.parametrize(
    ('selection', 'host'),
    [
        ('kafka.second_leg', PROXY),
        ('tcp.stream == 1', PROXY),
        (f'ip.addr == {BROKER}', PROXY),
        ('!kafka.second_leg', CLIENT),
        (f'ip.addr == {PROXY}', CLIENT),
        ('kafka.topic_name == "orders"', CLIENT),
    ],
)
def test_a_filter_counts_the_second_leg_only_without_the_first(tmp_path, passes, selection, host):
    found = counts(capture(tmp_path), *passes, selection=f',{selection}')
    assert found[PRODUCED] == found['Responses',] == WRITES
    assert found['Topics', 'Producers (records)', 'orders', 'app', f'app at {host}'] == WRITES


@pytest.mark.parametrize('selection', ['', ',kafka.response_header'])
@pytest.mark.parametrize('hosts', [(CLIENT, PROXY, BROKER), (CLIENT, PROXY, '192.0.2.11', BROKER)])
def test_each_response_counts_once(tmp_path, hosts, selection):
    assert counts(capture(tmp_path, hosts), selection=selection)['Responses',] == WRITES


def test_response_times_have_a_table_for_the_copies(tmp_path):
    found = times_in(kafkatest.tshark('-qr', capture(tmp_path), '-zkafka,srt'))
    assert {row: times[:3] for row, times in found.items()} == {
        ('API', 'Produce'): (WRITES, 3000, 3000),
        ('Produce', 'v7'): (WRITES, 3000, 3000),
        ('Copies of', 'Produce'): (WRITES, 1000, 1000),
    }


def test_a_single_pass_admits_that_it_has_recognized_a_proxy_late(tmp_path):
    path = capture(tmp_path, [LOOPBACK] * 3)
    _, warnings = kafkatest.tshark('-qr', path, '-zkafka,tree', stderr=True)
    assert 'whether TCP stream 1 is a copy' in warnings
    text, warnings = kafkatest.tshark('-2qr', path, '-zkafka,tree', stderr=True)
    assert counts_in(text)[PRODUCED] == WRITES
    assert 'proxy' not in warnings


def test_the_window_counts_anew_with_each_filter(tmp_path):
    steps = [f'start=0,1000,{capture(tmp_path)}', 'stop']
    for dialog in 'tree', 'tree,kafka.second_leg', 'tree':
        steps += [f'open={dialog}', 'print=tree']
    lines = replaying.run(*steps, is_window=True).splitlines()
    rows = [line.split(',')[2:4] for line in lines if '"app at ' in line]
    assert rows == [[f'"app at {host}"', str(WRITES)] for host in (CLIENT, PROXY, CLIENT)]


def test_each_value_is_exported_once(tmp_path):
    folder = tmp_path / 'values'
    kafkatest.tshark('-qr', capture(tmp_path), '--export-objects', f'kafka,{folder}')
    assert len(list(folder.iterdir())) == WRITES


def test_the_totals_of_a_report_leave_out_the_copies(tmp_path):
    commands.run(commands.KAFKASHARK, 'report', '-q', '-o', tmp_path / 'report.html', capture(tmp_path))
    page = (tmp_path / 'report.html').read_text('utf-8')
    assert f'id="total-exchanges">{WRITES}<' in page
    assert f'id="total-records">{WRITES}<' in page
    assert f'{WRITES} exchanges are copies' in page
