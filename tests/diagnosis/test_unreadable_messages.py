"""What the decoder reads although its receiver cannot: the mark, and its place before the consequences.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import struct

import pytest

import commands
import kafkarecords
import kafkatest
import replaying
from kafkarecords import GZIP, LZ4, SNAPPY, ZSTD, gzipped, message, record
from kafkatraffic import Encoder, Traffic, batch

VIOLATION = 'protocol_violation'
RECORDS = [record(0, b'k', b'v')]
PLAIN = b''.join(RECORDS)
OLD = message(0, b'k', b'v', magic=1)
SUBSCRIPTION_V0 = struct.pack('>ih6si', 1, 6, b'orders', -1)
LACKING = b'\0\1' + SUBSCRIPTION_V0
COMPLETE = LACKING + bytes(4)


@pytest.fixture
def path(tmp_path):
    return tmp_path / 'traffic.pcap'


@pytest.fixture
def findings(path):
    def run(net):
        net.write(path)
        found = replaying.findings(path, '-okafka.headers_only:TRUE')
        return [finding for finding in found if finding['cause'] != 'outdated_version']

    return run


def packed(codec, payload):
    return kafkarecords.batch(RECORDS, attributes=codec, payload=payload)


def wrapper(content, offset=0, codec=GZIP):
    return message(offset, None, kafkarecords.COMPRESSORS[codec](content), magic=1, attributes=codec)


def fetch(client, version, records, offset=0):
    client.ask('Fetch', version, ReplicaId=-1, Topics=[{'Topic': 'orders', 'Partitions': [{'FetchOffset': offset}]}])
    client.answer(Responses=[{'Topic': 'orders', 'Partitions': [{'HighWatermark': 1000, 'Records': records}]}])
    client.capture.pause(300)


def read_other_partition(client, offset):
    """It shows that the consumer has a group, and can process other records."""
    client.heartbeat().fetch(offset, PartitionIndex=1, HighWatermark=1000, Records=batch(offset=offset))


def fetch_partitions(client, *partitions):
    """Each partition is a tuple of its number, the fetch offset and the records."""
    asked = [{'Partition': number, 'FetchOffset': offset} for number, offset, _ in partitions]
    rows = [{'PartitionIndex': number, 'HighWatermark': 1000, 'Records': records} for number, _, records in partitions]
    client.ask('Fetch', 11, ReplicaId=-1, Topics=[{'Topic': 'orders', 'Partitions': asked}])
    client.answer(Responses=[{'Topic': 'orders', 'Partitions': rows}])
    client.capture.pause(300)


def join(client, own, others, generation=1):
    protocols = [{'Name': 'range', 'Metadata': own}]
    client.ask('JoinGroup', 4, GroupId='billing', MemberId='a', ProtocolType='consumer', Protocols=protocols)
    members = [{'MemberId': 'a', 'Metadata': own}, {'MemberId': 'b', 'Metadata': others}]
    client.answer(GenerationId=generation, Leader='a', MemberId='a', Members=members)


FETCHED = [
    ('Fetch v3 is answered with message format 2', 'warning', (3, batch()), (4, batch())),
    ('Fetch v1 is answered with message format 1', 'warning', (1, OLD), (2, OLD)),
    (
        'zstd has compressed',
        'note',
        (9, packed(ZSTD, kafkarecords.zstd(PLAIN))),
        (10, packed(ZSTD, kafkarecords.zstd(PLAIN))),
    ),
    ('signature of ZSTD data', 'warning', (11, packed(0, kafkarecords.zstd(PLAIN))), (11, packed(0, PLAIN))),
    ('signature of GZIP data', 'warning', (11, packed(LZ4, gzipped(PLAIN))), (11, packed(GZIP, gzipped(PLAIN)))),
    (
        'little-endian',
        'warning',
        (11, packed(SNAPPY, kafkarecords.xerial(PLAIN, '<', '<'))),
        (11, packed(SNAPPY, kafkarecords.xerial(PLAIN))),
    ),
    ('format 1 is compressed with zstd', 'warning', (11, wrapper(OLD, codec=ZSTD)), (11, wrapper(OLD, codec=LZ4))),
    ('is compressed a second time', 'warning', (3, wrapper(wrapper(OLD))), (3, wrapper(OLD))),
    ('has a wrong CRC', 'warning', (3, wrapper(message(0, b'k', b'v', 1, crc=1))), (3, wrapper(OLD))),
    ('message 1 of a compressed set is incomplete', 'warning', (3, wrapper(OLD + OLD[:-1])), (3, OLD + OLD[:-1])),
    ('the last one in it has 9', 'warning', (3, wrapper(message(9, b'k', b'v', 1), 5)), (3, wrapper(OLD, 5))),
]


@pytest.mark.parametrize(('phrase', 'severity', 'faulty', 'sound'), FETCHED, ids=[case[0] for case in FETCHED])
def test_faulty_records_are_named_and_never_skipped(findings, phrase, severity, faulty, sound):
    def repeated(times, version, records):
        net = Traffic()
        client = net.connect()
        for offset in range(times):
            fetch(client, version, records)
            read_other_partition(client, offset)
        return findings(net)

    [found] = repeated(1, *faulty)
    assert phrase in found['summary']
    assert found['severity'] == severity
    assert repeated(1, *sound) == []

    stuck = repeated(7, *faulty)
    assert {finding['cause'] for finding in stuck} == {VIOLATION, 'stuck_offset'}
    assert stuck[0]['cause'] == ('stuck_offset' if severity == 'note' else VIOLATION)
    assert not any('--reset-offsets' in finding['advice'] for finding in stuck)
    assert '--reset-offsets' in repeated(7, *sound)[0]['advice']


@pytest.mark.parametrize(('at', 'value'), [(8, b'\0\0\0\5'), (8, b'\0\x70\0\0'), (16, b'\3')])
def test_batch_that_no_consumer_gets_past_explains_the_stall(findings, path, at, value):
    records = bytearray(batch() + batch(offset=1))
    records[at : at + len(value)] = value
    net = Traffic()
    client = net.connect()
    for _ in range(40):
        fetch(client, 11, bytes(records))
        net.pause(1000)
    [found] = findings(net)
    assert (found['cause'], found['severity']) == (VIOLATION, 'error')
    assert 'could not read orders' in found['harm']
    assert kafkatest.tshark('-r', str(path), '-Ykafka.expert.no_whole_batch').count('no whole record in') == 40


def test_records_that_were_not_checked_are_never_skipped(findings):
    large = packed(GZIP, gzipped(record(0, b'k', bytes(5 << 20))))
    net = Traffic()
    client = net.connect()
    for _ in range(7):
        fetch(client, 11, large)
    [found] = [finding for finding in findings(net) if finding['cause'] == 'stuck_offset']
    assert 'were not checked' in found['advice'] and '--reset-offsets' not in found['advice']


@pytest.mark.parametrize(('checks_all', 'phrase'), [('FALSE', 'were not checked'), ('TRUE', 'could not be checked')])
@pytest.mark.parametrize('is_lost', [False, True], ids=['snaplen', 'lost segment'])
def test_records_of_incomplete_responses_are_never_skipped(path, is_lost, checks_all, phrase):
    """The capture has the corrupt batch, but not all of the partition after it."""
    net = Traffic()
    client = net.connect()
    client.SEGMENT = 1400
    for offset in range(8):
        later = batch(offset=offset, size=5000 if is_lost else 1000)
        fetch_partitions(client, (0, 0, kafkarecords.batch(RECORDS, crc=1)), (1, offset, later))
        if is_lost:
            del net.frames[-2]
        client.fetch(offset, PartitionIndex=2, HighWatermark=1000, Records=batch(offset=offset))
    net.write(path, 65535 if is_lost else 400)
    found = replaying.findings(path, f'-okafka.check_all_records:{checks_all}')
    [advice] = [finding['advice'] for finding in found if finding['cause'] == 'stuck_offset']
    assert phrase in advice and '--reset-offsets' not in advice


def test_a_partition_that_is_too_large_to_check_does_not_affect_the_next_one(findings):
    large = packed(GZIP, gzipped(record(0, b'k', bytes(5 << 20))))
    net = Traffic()
    client = net.connect().heartbeat()
    for offset in range(7):
        fetch_partitions(client, (1, offset, struct.pack('>q', offset) + large[8:]), (0, 0, batch()))
    [found] = [finding for finding in findings(net) if finding['cause'] == 'stuck_offset']
    assert 'orders:0 --to-offset 1' in found['advice']


def test_close_follows_from_a_body_that_has_null_in_the_declared_version(findings):
    net = Traffic()
    client = net.connect()
    encoder = Encoder('OffsetCommitRequest', 4)
    body = encoder.struct(encoder.schema['fields'], {'RetentionTimeMs': -1, 'Topics': [{'Name': 'orders'}]})
    client.stream(True, kafkatest.framed(client.request_bytes('OffsetCommit', 5)[4:17] + body))
    client.close(by_client=False)
    violation, unanswered = findings(net)
    assert (violation['cause'], unanswered['cause'], unanswered['symptom_of']) == (VIOLATION, 'unanswered', VIOLATION)


@pytest.mark.parametrize('members', [0, -1])
def test_response_with_a_forbidden_null_is_not_routine(path, members):
    net = Traffic()
    client = net.connect().ask('JoinGroup', 4, GroupId='billing')
    client.stream(False, client.response_bytes(ErrorCode=79)[:-4] + struct.pack('>i', members))
    net.write(path)
    assert ('[routine]' in commands.run(commands.KAFKASHARK, 'list', path).stdout) == (members == 0)


def test_consumer_that_has_passed_a_faulty_batch_is_stuck_by_itself(findings):
    net = Traffic()
    client = net.connect().heartbeat()
    fetch(client, 11, packed(SNAPPY, kafkarecords.xerial(PLAIN, '<', '<')))
    for _ in range(7):
        fetch(client, 11, batch(offset=1), 1)
    stuck, violation = findings(net)
    assert (stuck['cause'], violation['cause'], violation['severity']) == ('stuck_offset', VIOLATION, 'warning')
    assert '--to-offset 2' in stuck['advice']


def test_records_that_are_fetched_again_are_checked_beyond_the_budget(findings):
    net = Traffic()
    for number in range(9):
        client = net.connect(f'app{number}')
        for offset in range(18):
            fetch(client, 11, batch(offset=offset, size=60000), offset)
    for _ in range(7):
        fetch(client, 11, kafkarecords.batch(RECORDS, base_offset=18, crc=1), 18)
    cause, symptom = findings(net)[:2]
    assert (cause['cause'], symptom['cause']) == (VIOLATION, 'stuck_offset')
    assert '--reset-offsets' not in symptom['advice']


def test_records_that_have_passed_a_check_get_no_new_budget(path):
    """The 18 large batches use up the client's MiB, so nothing after them is checked."""
    net = Traffic()
    client = net.connect()
    for _ in range(2):
        fetch(client, 11, batch())
    for offset in range(1, 19):
        fetch(client, 11, batch(offset=offset, size=60000), offset)
    fetch(client, 11, batch(offset=19), 19)
    for offset in range(7):
        fetch(client, 11, batch())
        read_other_partition(client, offset)
    net.write(path)
    assert 'records of 15 of 35 messages with batches were not checked' in ' '.join(replaying.page(path).split())
    [stuck] = [finding for finding in replaying.findings(path) if finding['cause'] == 'stuck_offset']
    assert '--to-offset 1' in stuck['advice']


ZSTD_BATCH = packed(ZSTD, kafkarecords.zstd(PLAIN))
# What has passed a check, and the version and the records with which its offset is delivered later
CHANGED = {
    'another batch follows': (
        packed(0, PLAIN),
        11,
        packed(0, PLAIN) + kafkarecords.batch(RECORDS, base_offset=1, crc=1),
    ),
    'a byte is damaged': (packed(0, PLAIN), 11, packed(0, PLAIN)[:-2] + b'w\0'),
    'the version is too old': (ZSTD_BATCH, 9, ZSTD_BATCH),
}


@pytest.mark.parametrize('case', CHANGED)
def test_an_earlier_check_of_an_offset_does_not_clear_other_records(findings, case):
    sound, version, faulty = CHANGED[case]
    net = Traffic()
    client = net.connect()
    for _ in range(2):
        fetch(client, 11, sound)
    for offset in range(1, 19):
        fetch(client, 11, batch(offset=offset, size=60000), offset)
    for offset in range(7):
        fetch(client, version, faulty)
        read_other_partition(client, offset)
    found = {finding['cause']: finding for finding in findings(net)}
    assert VIOLATION in found and '--reset-offsets' not in found['stuck_offset']['advice']


@pytest.mark.parametrize('has_same_size', [False, True])
@pytest.mark.parametrize('seeks', [1, 2])
def test_earlier_seeks_do_not_clear_responses_that_were_not_checked(findings, seeks, has_same_size):
    sound = batch() + batch(offset=1, size=5000)
    net = Traffic()
    client = net.connect()
    client.SEGMENT = 1400
    for _ in range(1 + seeks):
        fetch(client, 11, sound if has_same_size else batch())
    for _ in range(7):
        fetch(client, 11, sound[:-2] + b'!\0')
        del net.frames[-2]
    client.control(True)
    [advice] = [finding['advice'] for finding in findings(net) if finding['cause'] == 'stuck_offset']
    assert 'were not checked' in advice and '--reset-offsets' not in advice


@pytest.mark.parametrize(('size', 'growth'), [(1_100_000, 0), (100_000, 1)], ids=['large', 'growing'])
def test_sound_records_are_skipped_although_the_budget_covers_only_some_copies(findings, size, growth):
    net = Traffic()
    client = net.connect()
    for number in range(5 + 10 * growth):
        fetch(client, 11, batch(size=size) + b''.join(batch(offset=1 + i) for i in range(number * growth)))
        read_other_partition(client, number)
    [advice] = [finding['advice'] for finding in findings(net) if finding['cause'] == 'stuck_offset']
    assert '--to-offset 1' in advice


def test_forgetting_checked_records_is_no_loss(path):
    net = Traffic()
    client = net.connect()
    for offset in range(120):
        fetch(client, 11, batch(offset=offset // 2), offset // 2)
    net.write(path)
    assert replaying.findings(path, '-okafka.analysis_entries:20') == []


@pytest.mark.parametrize('also_when_sound', [False, True])
def test_error_of_a_misread_request_is_its_symptom(findings, also_when_sound):
    net = Traffic()
    client = net.connect()
    topics = [{'Name': 'orders', 'Partitions': [{'PartitionIndex': 1, 'CommittedOffset': 77}] * 2}]
    for layout in 6, 5 if also_when_sound else 6:
        encoder = Encoder('OffsetCommitRequest', layout)
        body = encoder.struct(encoder.schema['fields'], {'Topics': topics})
        header = client.request_bytes('OffsetCommit', 5)[4:17]
        client.stream(True, kafkatest.framed(header + body))
        client.answer(Topics=[{'Name': 'orders', 'Partitions': [{'ErrorCode': 28}]}])
    [error] = [finding for finding in findings(net) if finding['cause'] == 'error_code']
    assert bool(error.get('symptom_of')) != also_when_sound


@pytest.mark.parametrize('layout', [0, 3])
def test_only_a_refusal_in_v0_is_routine(findings, path, layout):
    net = Traffic()
    client = net.connect().ask('ApiVersions', 3, ClientSoftwareName='a', ClientSoftwareVersion='1')
    client.outstanding[0] = ('ApiVersions', layout, 1)
    client.answer(ErrorCode=35, ApiKeys=[{'ApiKey': 18, 'MaxVersion': 2}])
    summaries = [finding['summary'] for finding in findings(net)]
    assert any('refuses ApiVersions v3 in v3 instead of v0' in summary for summary in summaries) == (layout != 0)
    assert ('[routine]' in commands.run(commands.KAFKASHARK, 'list', path).stdout) == (layout == 0)


@pytest.mark.parametrize('operation', [0, 1])
def test_acl_filter_must_not_be_unknown(findings, operation):
    net = Traffic()
    known = {'ResourceTypeFilter': 1, 'PatternTypeFilter': 1, 'PermissionType': 1}
    net.connect().ask('DescribeAcls', 2, Operation=operation, **known).answer()
    summaries = [finding['summary'] for finding in findings(net)]
    assert summaries == ([] if operation else ['Protocol violation by the client: Operation is UNKNOWN (0)'])


def test_subscription_without_its_fields_is_a_note_within_one_library(findings, path):
    net = Traffic()
    client = net.connect()
    join(client, LACKING, LACKING)
    join(client, LACKING, LACKING)
    [found] = [finding for finding in findings(net) if finding['cause'] == VIOLATION]
    assert found['severity'] == 'note'
    assert 'v1 has only the fields of v0' in found['summary']
    assert len(kafkatest.tshark('-r', str(path), '-Ykafka.expert.older_layout').splitlines()) == 4


def test_leader_that_is_told_to_skip_the_assignment_has_not_failed(findings):
    net = Traffic()
    client = net.connect()
    client.ask('JoinGroup', 9, GroupId='billing', ProtocolType='consumer', Protocols=[{'Metadata': COMPLETE}])
    members = [{'MemberId': 'a', 'Metadata': COMPLETE}, {'MemberId': 'b', 'Metadata': LACKING}]
    client.answer(ProtocolType='consumer', Leader='a', MemberId='a', SkipAssignment=True, Members=members)
    client.ask('SyncGroup', 5, GroupId='billing').answer()
    assert [finding for finding in findings(net) if finding['severity'] != 'note'] == []


@pytest.mark.parametrize('assigned', ['', 'a', 'ab'])
def test_leader_that_fails_on_such_a_subscription_is_reported(findings, assigned):
    net = Traffic()
    client = net.connect()
    for generation in 1, 2:
        join(client, COMPLETE, LACKING, generation)
        if assigned:
            plan = [{'MemberId': member} for member in assigned]
            client.ask('SyncGroup', 2, GroupId='billing', GenerationId=generation, Assignments=plan).answer()
    join(client, COMPLETE, LACKING, 3)
    client.ask('LeaveGroup', 2, GroupId='billing', MemberId='a').answer()
    found = [(finding['severity'], finding['group']) for finding in findings(net) if finding['cause'] == VIOLATION]
    assert found == ([] if assigned == 'ab' else [('warning', 'billing')])


@pytest.mark.parametrize(
    ('api', 'version', 'epoch'), [('Fetch', 11, 'SessionEpoch'), ('ShareFetch', 1, 'ShareSessionEpoch')]
)
def test_closing_a_session_is_no_recovery(findings, api, version, epoch):
    net = Traffic()
    client = net.connect()
    for _ in range(40):
        client.ask(api, version, **{epoch: 1}).answer(ErrorCode=-1)
        net.pause(1000)
    client.ask(api, version, **{epoch: -1}).answer()
    [found] = findings(net)
    assert 'had not recovered' in found['harm']


@pytest.mark.parametrize(
    ('records', 'info', 'has_note'),
    [
        (OLD[:20], 'orders-0: no whole record in 20 bytes', True),
        (OLD + OLD[:20], '1 record', False),
        (b'', 'no records', False),
    ],
)
def test_response_without_a_whole_message_does_not_look_empty(path, records, info, has_note):
    net = Traffic()
    fetch(net.connect(), 2, records)
    net.write(path)
    assert info in kafkatest.tshark('-r', str(path)).splitlines()[-1]
    assert bool(kafkatest.tshark('-r', str(path), '-Ykafka.expert.no_whole_batch')) == has_note
