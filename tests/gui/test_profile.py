"""The columns, buttons and coloring rules of the profile, as tshark applies them. check.py looks at the window.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import csv
import json
import re
import shutil
import struct
from pathlib import Path
from xml.etree import ElementTree

import pytest

import kafkarecords
import kafkatest
import profiles
from kafkatraffic import Traffic, batch

ROOT = Path(kafkatest.ROOT)
PROFILE = ROOT / 'profile' / 'Kafka'
TROUBLE = ROOT / 'pcaps' / 'java44-trouble.pcap'
UNREACHABLE = ROOT / 'pcaps' / 'incidents' / '01-advertised_unreachable.pcap.gz'
PREFETCHED = ROOT / 'pcaps' / 'incidents' / '62-growing_lag_prefetched.pcap.gz'
REPLICAS = ROOT / 'pcaps' / 'incidents' / '114-not_enough_replicas.pcap.gz'
GRAPHS = {row[1]: row for row in csv.reader((PROFILE / 'io_graphs').read_text('utf-8').splitlines())}
BUTTONS = profiles.buttons()


@pytest.fixture
def tshark(tmp_path):
    """Runs tshark with the profile, which must load without a complaint."""
    shutil.copytree(PROFILE, tmp_path / 'wireshark' / 'profiles' / 'Kafka')

    def run(capture, *options):
        home = {'KAFKASHARK_HOME': str(tmp_path)}
        output, errors = kafkatest.tshark(
            '-CKafka', '--color', '-2', '-r', str(capture), *options, environment=home, stderr=True
        )
        assert errors == ''
        return output

    return run


def packet_list(tshark, capture, display_filter):
    titles, *packets = ElementTree.fromstring(tshark(capture, '-Y', display_filter, '-T', 'psml'))
    return [{title.text: cell.text or '' for title, cell in zip(titles, packet, strict=True)} for packet in packets]


def fields(tshark, capture, display_filter, *names):
    output = tshark(capture, '-Y', display_filter, '-T', 'fields', *(f'-e{name}' for name in names))
    return [line.split('\t') for line in output.splitlines()]


def test_lag_button_shows_the_lag(tshark):
    """java-slow reads the six records of orders-0 one at a time."""
    rows = packet_list(tshark, TROUBLE, BUTTONS['Lag'])
    assert [(row['Client'], row['Broker'], row['Lag']) for row in rows] == [
        ('java-slow', '127.0.0.1:9092', lag) for lag in '54321'
    ]
    assert fields(tshark, TROUBLE, BUTTONS['Lag'], 'kafka.expert_message') == [['']] * 5  # none on the partial batch


def test_lag_column_has_the_commit_lag(tshark):
    assert max(int(row['Lag']) for row in packet_list(tshark, PREFETCHED, BUTTONS['Lag'])) >= 2700


def test_lag_column_sums_the_partitions_without_overflow(tshark, tmp_path):
    """Fetch v4 responses in which each of two partitions returns offset 0."""
    batch = kafkarecords.batch([kafkarecords.record(0, None, b'v')], base_offset=0)
    largest = 2**63 - 1
    capture = kafkatest.Capture()
    for watermarks in (11, 101), (largest, largest):
        connection = capture.connection()
        connection.request(struct.pack('>hhihiiiibi', 1, 4, 1, -1, -1, 500, 1, 1000, 0, 0))
        partitions = [
            struct.pack('>ihqqii', index, 0, watermark, watermark, 0, len(batch)) + batch
            for index, watermark in enumerate(watermarks)
        ]
        connection.response(struct.pack('>iiih1si', 1, 0, 1, 1, b't', 2) + b''.join(partitions))
    capture.write(tmp_path / 'lag.pcap')
    assert [row['Lag'] for row in packet_list(tshark, tmp_path / 'lag.pcap', 'kafka')] == ['', '110', '', str(largest)]


@pytest.mark.parametrize('capture', [TROUBLE, UNREACHABLE], ids=lambda path: path.name)
def test_findings_button_shows_every_finding(tshark, capture):
    findings = [json.loads(line) for line in tshark(capture, '-q', '-z', 'kafka,findings').splitlines()]
    shown = {int(row['No.']) for row in packet_list(tshark, capture, BUTTONS['Findings'])}
    assert findings
    assert [finding['cause'] for finding in findings if not shown.issuperset(finding['frames'])] == []


def test_info_is_the_last_column_so_that_new_ones_come_before_it(tshark):
    (row,) = packet_list(tshark, TROUBLE, 'frame.number == 109')
    assert list(row) == ['No.', 'Time', 'Stream', 'Client', 'Broker', 'Resp. ms', 'Lag', 'Info']


def test_finding_takes_the_place_of_its_error_code(tshark):
    for (texts,) in fields(tshark, TROUBLE, 'kafka.expert.missing_topic', 'kafka.expert_message'):
        assert texts.startswith('UNKNOWN_TOPIC_OR_PARTITION,Topic gone does not exist')


def test_every_row_has_its_client_and_broker(tshark):
    rows = packet_list(tshark, UNREACHABLE, 'frame')
    assert all(row['Client'] and row['Broker'] for row in rows)
    refused = packet_list(tshark, UNREACHABLE, 'tcp.port == 9097')
    assert len(refused) > 1
    assert {(row['Client'], row['Broker']) for row in refused} == {('127.0.0.1', '(127.0.0.1:9097)')}


def test_icmp_error_has_its_sender_in_the_place_of_the_broker(tshark, tmp_path):
    """A router tells the client that the broker's host is unreachable."""

    def ip(source, destination, protocol, payload):
        addresses = bytes([10, 0, 0, source, 10, 0, 0, destination])
        return struct.pack('>BxHxxxxBBxx', 0x45, 20 + len(payload), 64, protocol) + addresses + payload

    packet = ip(254, 1, 1, struct.pack('>BB6x', 3, 1) + ip(1, 2, 6, struct.pack('>HHI', 40000, 9092, 1)))
    header = struct.pack('<IHH8xII', 0xA1B2C3D4, 2, 4, 65535, 101) + struct.pack('<8xII', len(packet), len(packet))
    (tmp_path / 'icmp.pcap').write_bytes(header + packet)
    (row,) = packet_list(tshark, tmp_path / 'icmp.pcap', 'icmp')
    assert (row['Client'], row['Broker']) == ('10.0.0.1', '(10.0.0.254)')


def test_response_time_is_in_milliseconds(tshark):
    rows = fields(tshark, TROUBLE, 'kafka.time', 'kafka.time', 'kafka.time_ms')
    assert len(rows) > 100
    for seconds, milliseconds in rows:
        assert abs(float(seconds.split(',')[0]) * 1000 - float(milliseconds.split(',')[0])) <= 0.0501
        assert len(milliseconds.split(',')[0].partition('.')[2]) <= 1


def test_column_of_response_times_always_has_one_decimal(tshark):
    cells = [row['Resp. ms'] for row in packet_list(tshark, TROUBLE, 'kafka.time')]
    times = [float(values.split(',')[0]) for (values,) in fields(tshark, TROUBLE, 'kafka.time', 'kafka.time_ms')]
    assert any(time.is_integer() for time in times)
    assert cells == [f'{time:.1f}' for time in times]


def rebalances(tshark, capture):
    """Returns the frames of the button, which must be those that the coloring rule would color."""
    assert f'@Kafka: rebalance@{BUTTONS["Rebalances"]}@' in (PROFILE / 'colorfilters').read_text('utf-8')
    return {int(frame) for (frame,) in fields(tshark, capture, BUTTONS['Rebalances'], 'frame.number')}


def test_rebalances_have_the_heartbeats_that_announce_one(tshark):
    assert {473, 545, 550} <= rebalances(tshark, TROUBLE)


@pytest.mark.parametrize(
    ('api', 'acknowledged', 'assigned'),
    [
        ('ConsumerGroupHeartbeat', {'TopicPartitions': []}, {'Assignment': {'TopicPartitions': []}}),
        ('ShareGroupHeartbeat', None, {'Assignment': {'TopicPartitions': []}}),
        ('StreamsGroupHeartbeat', {'ActiveTasks': []}, {'ActiveTasks': []}),
    ],
)
def test_rebalances_have_joins_assignments_and_leaves_but_no_idle_heartbeats(
    tshark, tmp_path, api, acknowledged, assigned
):
    net, version = Traffic(), int(api == 'ShareGroupHeartbeat')
    member = net.connect()
    for epoch, request, response in (0, {}, assigned), (5, acknowledged or {}, {}), (5, {}, {}), (-1, {}, {}):
        request, response = (dict.fromkeys(acknowledged or ()) | request, dict.fromkeys(assigned) | response)
        member.ask(api, version, GroupId='g', MemberId='m', MemberEpoch=epoch, **request)
        member.answer(MemberEpoch=epoch or 5, **response)
    net.write(tmp_path / 'group.pcap')
    shown = rebalances(tshark, tmp_path / 'group.pcap')
    messages = [int(frame) in shown for (frame,) in fields(tshark, tmp_path / 'group.pcap', 'kafka', 'frame.number')]
    assert messages == [True, True, bool(acknowledged), False, False, False, True, True]


def test_members_with_one_client_id_have_different_streams(tshark, tmp_path):
    net = Traffic()
    net.connect('rdkafka').heartbeat()
    net.connect('rdkafka').heartbeat()
    net.write(tmp_path / 'group.pcap')
    assert [row['Stream'] for row in packet_list(tshark, tmp_path / 'group.pcap', 'kafka')] == ['0', '0', '1', '1']


def test_rows_of_an_export_keep_their_colors_and_begin_with_the_message(tshark, tmp_path):
    """The export lacks the Metadata exchange after each Produce exchange. Then the client's window closes."""
    net = Traffic()
    client = net.connect()
    for _ in range(2):
        client.produce(batch())
        client.metadata()
        del net.frames[-2:]
    client.control(True, window=0)
    export = tmp_path / 'export.pcap'
    net.write(export)
    rules = fields(tshark, export, 'tcp.analysis.lost_segment && !kafka.finding', 'frame.coloring_rule.name')
    assert rules == [['Kafka: Produce'], ['Bad TCP']]
    request, response = packet_list(tshark, export, 'kafka && tcp.analysis.lost_segment')
    assert request['Info'].startswith('Produce v7 Request')
    assert request['Info'].endswith(' [TCP ACKed unseen segment] [TCP Previous segment not captured]')
    assert response['Info'].startswith('Produce v7 Response')
    assert 'not captured] Produce' in kafkatest.tshark('-r', str(export))  # without the profile


def test_a_missing_segment_of_another_protocol_is_still_bad_tcp(tshark, tmp_path):
    net = Traffic()
    client = net.connect(port=22)
    for _ in range(3):
        client.send(False, b'SSH-2.0-server\r\n')
    del net.frames[-2]
    net.write(tmp_path / 'ssh.pcap')
    rules = fields(tshark, tmp_path / 'ssh.pcap', 'tcp.analysis.lost_segment', 'frame.coloring_rule.name')
    assert rules == [['Bad TCP']]


def test_no_part_of_a_response_time_has_a_line_if_it_is_zero():
    tree = kafkatest.tshark('-2', '-r', str(TROUBLE), '-Okafka', '-Ykafka.time')
    parts = re.findall(r'\[Time (?:to|behind|at|lost) [a-z ]+: (.*)\]', tree)
    assert parts
    assert not [part for part in parts if not re.search('[1-9]', part)]


def test_protocol_hierarchy_does_not_count_the_diagnosis():
    hierarchy = kafkatest.tshark('-2', '-r', str(TROUBLE), '-qz', 'io,phs')
    assert ' kafka ' in hierarchy
    assert 'expert' not in hierarchy


def test_expert_information_has_no_heading_twice_for_a_cause():
    rows = [line.split('\t') for line in kafkatest.tshark('-G', 'fields').splitlines()]
    headings = {row[2]: row[1] for row in rows if row[2].startswith(('kafka.expert.', 'kafka.finding.'))}
    assert headings['kafka.finding.missing_topic'] == headings['kafka.expert.missing_topic'] + ' (related frames)'


def graph_values(tshark, capture, name):
    _, _, display_filter, _, _, _, field, *_ = GRAPHS[name]
    rows = fields(tshark, capture, f'({display_filter}) && {field or "frame"}', field or 'frame.number')
    return [float(value) for (values,) in rows for value in values.split(',')]


def test_graphs_count_records_without_markers_and_partial_batches(tshark):
    """The fetches of both captures have more batches than that: the one has markers, the other cut batches."""
    for capture in TROUBLE, ROOT / 'pcaps' / 'runs' / 'transactions-1.pcap':
        for name, kind in ('Records produced', 'produce_request'), ('Records fetched', 'fetch_response'):
            rows = fields(tshark, capture, f'kafka.{kind}', 'kafka.record.length', 'kafka.control_record_key.type')
            records, markers = (sum(len(row[i].split(',')) for row in rows if row[i]) for i in (0, 1))
            assert sum(graph_values(tshark, capture, name)) == records - markers > 0


def test_records_are_counted_without_a_visible_tree_and_without_columns(tshark):
    """As for a graph. The one Produce request of the capture has 40 records."""
    table = tshark(ROOT / 'pcaps' / 'demo.pcap', '-qz', 'io,stat,0,SUM(kafka.records_total)kafka.records_total')
    assert re.search(r'<>.*\| +40 \|', table)


@pytest.mark.parametrize('name', GRAPHS)
def test_every_graph_has_values(tshark, name):
    assert graph_values(tshark, PREFETCHED if name.startswith('Commit') else TROUBLE, name)


def test_graphs_that_are_on_at_first_share_one_unit():
    assert all('records' in name.lower() for name, row in GRAPHS.items() if row[0] == 'Enabled')


@pytest.mark.parametrize('capture', [TROUBLE, REPLICAS], ids=lambda path: path.name)
def test_an_event_has_one_severity_and_its_color(tshark, capture):
    """Each frame of these captures is about one event."""
    names = {'error': '8388608', 'warning': '6291456', 'note': '4194304'}
    rows = fields(tshark, capture, 'kafka.finding', 'frame.number', 'kafka.expert_severity', 'frame.coloring_rule.name')
    shown = {int(frame): (set(severities.split(',')) - {'2097152'}, rule) for frame, severities, rule in rows}
    findings = [json.loads(line) for line in tshark(capture, '-q', '-z', 'kafka,findings').splitlines()]
    for finding in findings:
        for frame in finding['frames']:
            assert shown[frame] == ({names[finding['severity']]}, f'Kafka: {finding["severity"]}'), finding
    assert all(len(severities) == 1 for severities, _ in shown.values())


def test_a_denied_request_is_listed_once(tshark):
    ((texts,),) = fields(tshark, TROUBLE, 'frame.number == 109 && kafka.finding.access_denied', '_ws.expert.message')
    assert texts.startswith('TOPIC_AUTHORIZATION_FAILED: ')
    assert texts.endswith('Kafka classes it as not retriable.') and ',' not in texts


def test_the_preference_leaves_the_judged_severity_to_the_layer(tshark):
    usual = 'frame.number == 109 && kafka.expert_severity == "Warning"'
    assert not tshark(TROUBLE, '-Y', usual)
    assert tshark(TROUBLE, '-Y', usual + ' && kafka.expert_severity == "Error"', '-okafka.judged_severities:FALSE')


def test_equal_events_have_one_severity(tshark):
    capture = ROOT / 'pcaps' / 'incidents' / '44-removed_version.pcap.gz'
    summary = tshark(capture, '-qz', 'expert')
    assert summary.count('No response: ') == 1


def test_equal_responses_have_one_layer_with_the_cause_below_the_message(tshark):
    frames = tshark(REPLICAS, '-V', '-Y', 'kafka.error == NOT_ENOUGH_REPLICAS').strip().split('\n\n')
    assert len(frames) == 23
    for frame in frames:
        layers = [line for line in frame.splitlines() if line.startswith('Kafka')]
        assert layers[0].startswith('Kafka, Produce')
        assert layers[1:] == ['Kafka diagnosis: Too few replicas in sync for acks=all']
        assert (frame.count('Harm: '), frame.count('Advice: '), frame.count('Symptom: Retriable')) == (1, 1, 1)


def test_json_values_can_be_filtered(tshark):
    assert fields(tshark, ROOT / 'pcaps' / 'demo.pcap', 'json.value.string == "customer-7"', 'frame.number') == [['26']]


def test_a_line_begins_with_the_name_and_has_no_zero_uuid(tshark):
    tree = tshark(ROOT / 'pcaps' / 'demo.pcap', '-V', '-Y', 'frame.number == 8')
    assert ' MetadataRequestTopic[0]: Name: codecs\n' in tree


def test_the_line_of_a_partition_has_its_lag(tshark):
    tree = tshark(TROUBLE, '-V', '-Y', 'kafka.lag == 5')
    assert 'PartitionData[0]: partition 0, 1 record [lag 5], high watermark 6' in tree


def test_finding_on_a_tcp_frame_is_colored_and_all_buttons_compile(tshark):
    any_button = ' || '.join(f'({button})' for button in BUTTONS.values())
    display_filter = f'kafka.expert.advertised_unreachable && ({any_button})'
    rules = tshark(UNREACHABLE, '-Y', display_filter, '-T', 'fields', '-e', 'frame.coloring_rule.name')
    assert set(rules.splitlines()) == {'Kafka: error'}
