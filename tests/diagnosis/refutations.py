"""Looks in the lines of `kafkashark messages` for a later success that refutes a claim of the diagnosis.

The claims are that a client had not recovered, that it has stopped, and that records are lost. This shares no code with
the diagnosis.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import datetime
import itertools
import re
from typing import NamedTuple

import audit
from finding_facts import structs, values

UNRECOVERED = re.compile('had not recovered|shows no recovery')
STOPPED_ONE = re.compile(r'Stopped: (.*?)(?: \(([\d.:a-f]+)\))?: (?:last (write|Fetch|commit) )?at ([\d.]+) of')
STOPPED_MANY = re.compile(r'Stopped: (\d+ .*), (?:the last )?at ([\d.]+) of')
TALLY = re.compile(r'\d+ (producer|consumer)s? \(((?:[^()]|\([^()]*\))*?)(?: and \d+ more)?\)')
GIVEN_UP = re.compile(r'The first is at offset (\d+) of (\S+)-(\d+)\. It was delivered .*? frame (\d+)')
FETCHES = 'Fetch', 'ShareFetch'
SHARE_SESSION = 'ShareFetch', 'ShareAcknowledge'
FINISHING = {1, 2, 3}  # ACCEPT, RELEASE and REJECT
APIS = {
    'write': ('Produce',),
    'read': FETCHES,
    'replicate': ('Fetch',),
    'commit': ('OffsetCommit', 'ShareAcknowledge'),
    'join': ('SyncGroup', 'Heartbeat', 'ConsumerGroupHeartbeat', 'StreamsGroupHeartbeat', 'ShareGroupHeartbeat'),
    'transact': ('EndTxn',),
}
WORK = {None: ('Produce', *FETCHES), 'write': ('Produce',), 'producer': ('Produce',)} | dict.fromkeys(
    ('Fetch', 'commit', 'consumer'), FETCHES
)
LOSSES = 'data_loss', 'producer_gap', 'acknowledged_loss'
OUT_OF_ORDER = 45
LAST_POLL = 1.5  # seconds: the verdict rounds its times, and the response to the last Fetch may still come


class Exchange(NamedTuple):
    request: dict
    response: dict | None
    seconds: float  # from the start of the capture to the request

    def is_of(self, client_id, host):
        return (self.request['client_id'] or None) == client_id and self.request['client'] == host

    def has_succeeded(self):
        is_whole = self.response and self.response['body'] and 'malformed' not in self.response
        return bool(is_whole) and audit.has_succeeded(self.response['body'])


def rows_in(line):
    """Each partition's struct, with the name or the ID of its topic."""
    for topic in structs(line and line['body']):
        name = topic.get('name') or topic.get('topic') or topic.get('topicId')
        for row in topic.get('partitions') or topic.get('partitionData') or topic.get('partitionResponses') or []:
            if isinstance(row, dict):
                yield name, row.get('index', row.get('partition', row.get('partitionIndex'))), row


class Traffic:
    def __init__(self, lines):
        def seconds(line):
            return datetime.datetime.fromisoformat(line['time'][:26] + '+00:00').timestamp()

        start = seconds(lines[-1]) - lines[-1]['ms'] / 1000
        messages = [line for line in lines if 'api' in line and line['header'] and not line.get('second_leg')]
        responses = {
            (line['stream'], line.get('request_frame'), line['header'].get('correlationId')): line
            for line in messages
            if line['direction'] == 'response'
        }
        self.exchanges = [
            Exchange(
                line,
                responses.get((line['stream'], line['frame'], line['header'].get('correlationId'))),
                seconds(line) - start,
            )
            for line in messages
            if line['direction'] == 'request'
        ]
        self.opened = collections.defaultdict(
            int, {line['stream']: line['frame'] for line in lines if line.get('event') == 'connect'}
        )
        self.names = {
            one['topicId']: one['name'] for one in structs(messages) if one.get('topicId') and one.get('name')
        }

    def partitions(self, line, is_wanted=lambda _: True):
        return {(self.names.get(topic, topic), number) for topic, number, row in rows_in(line) if is_wanted(row)}

    def of(self, claim, apis):
        own = (one for one in self.exchanges if one.is_of(claim.get('client_id'), claim['client']))
        return [one for one in own if one.request['api'] in apis]


def refute_dialing(traffic, episode):
    for one in traffic.exchanges:
        is_same = (one.request['client'], one.request['broker']) == (episode['client'], episode.get('broker'))
        is_new = traffic.opened[one.request['stream']] > episode['harm_frames'][1]
        if is_same and is_new and one.has_succeeded():
            yield one.response


def refute_failure(traffic, episode, apis):
    """The work of the last failed request succeeds later, at another broker or on a connection that is no older."""
    own = traffic.of(episode, apis)
    at_broker = [one for one in own if one.request['broker'] == episode.get('broker')]
    first, last = episode['harm_frames']
    failed = [
        one for one in at_broker if one.request['frame'] <= last and (not one.response or one.response['frame'] == last)
    ]
    if not failed:
        return
    request = failed[-1].request
    earlier = [
        one
        for one in at_broker
        if one.request['stream'] == request['stream'] and one.request['frame'] <= request['frame']
    ]
    work = next(filter(None, (traffic.partitions(one.request) for one in reversed(earlier))), set())
    if 'harm_partition' in episode:
        work = {
            (topic, number)
            for topic, number in work
            if (topic, number) == (episode['topic'], episode['harm_partition'])
        }
    done = set()
    for one in own:
        is_peer = one.request['broker'] == request['broker'] and one.request['stream'] != request['stream']
        if one.request['frame'] <= request['frame'] or not one.has_succeeded() or one.response['frame'] <= first:
            continue
        if is_peer and traffic.opened[one.request['stream']] < first:  # Processes may share a client ID.
            continue
        if one.request['api'] == 'EndTxn' and not one.request['body']['committed']:
            continue
        done |= work & traffic.partitions(one.response, lambda row: not row.get('errorCode'))
        is_done = done == work or 'harm_extent' not in episode  # That key says that other partitions worked.
        if episode['activity'] not in ('write', 'read', 'replicate') or (done and is_done):
            yield one.response


def refute_stall(traffic, episode, topic, partition):
    """Its reader commits a new offset of the partition later, or receives new records of it."""
    apis, key = (
        (('OffsetCommit',), 'committedOffset') if 'committed no' in episode['harm'] else (('Fetch',), 'baseOffset')
    )
    highest = -1
    for one in traffic.of(episode, apis):
        line = one.request if key == 'committedOffset' else one.response
        rows = [
            row for name, number, row in rows_in(line) if (traffic.names.get(name, name), number) == (topic, partition)
        ]
        offset = max(values(rows, key), default=-1)
        if one.has_succeeded() and offset > highest >= 0 and one.request['frame'] > episode['harm_frames'][1]:
            yield one.response
        highest = max(highest, offset)


def share_sessions(traffic, group):
    sessions = (one for one in traffic.exchanges if one.request['api'] in SHARE_SESSION and one.has_succeeded())
    return [one for one in sessions if values(one.request, 'groupId') == [group]]


def refute_share_stall(traffic, episode, topic, partition):
    """The broker later confirms that any member of the group has finished a record of the partition."""
    for one in share_sessions(traffic, episode.get('group')):
        finished = traffic.partitions(one.request, lambda row: FINISHING & set(acknowledge_types(row)))
        confirmed = traffic.partitions(
            one.response, lambda row: not row['errorCode'] | row.get('acknowledgeErrorCode', 0)
        )
        if (topic, partition) in finished & confirmed and one.request['frame'] > episode['harm_frames'][1]:
            yield one.response


def acknowledge_types(row):
    return [kind for batch in row.get('acknowledgementBatches') or [] for kind in batch['acknowledgeTypes']]


def refute_giving_up(traffic, finding):
    """The record that the evidence names is delivered to the group again."""
    offset, topic, partition, frame = GIVEN_UP.match(finding['evidence']).groups()
    for one in share_sessions(traffic, finding['group']):
        acquired = traffic.partitions(
            one.response,
            lambda row: any(
                each['firstOffset'] <= int(offset) <= each['lastOffset'] for each in row.get('acquiredRecords') or []
            ),
        )
        if (traffic.names.get(topic, topic), int(partition)) in acquired and one.response['frame'] > int(frame):
            yield one.response


def refute_episode(traffic, episode):
    harm, activity = episode['harm'], episode['activity']
    if place := re.search(r'(?:no progress in|nothing from|no new offset of) (\S+)-(\d+)', harm):
        stall = traffic, episode, traffic.names.get(place[1], place[1]), int(place[2])
        return itertools.chain(refute_stall(*stall), refute_share_stall(*stall))
    if re.search('could not keep up|fast enough|get past offset|kept rejoining|had no partitions|did not accept', harm):
        return []  # These are claims about requests that succeed.
    if api := re.search(r'could not complete (.+) requests', harm):
        return refute_failure(traffic, episode, [api[1]])
    if activity == 'connect':
        return (
            refute_dialing(traffic, episode)
            if 'topic' not in episode and 'client_id' not in episode
            else refute_lookup(traffic, episode)
        )
    assert 'could not' in harm, f'the audit does not know this claim: {harm}'
    return refute_failure(traffic, episode, APIS[activity])


def refute_lookup(traffic, episode):
    """A later Metadata response has the topic without an error, or comes from that broker on a new connection."""
    for one in traffic.of(episode, ['Metadata']):
        if one.request['frame'] <= episode['harm_frames'][1] or not one.has_succeeded():
            continue
        if 'topic' in episode:
            topics = [topic for topic in one.response['body']['topics'] if topic['name'] == episode['topic']]
            if topics and not any(values(topics, 'errorCode')) and -1 not in values(topics, 'leaderId'):
                yield one.response
        elif one.request['broker'] == episode['broker'] and traffic.opened[one.request['stream']] > episode['frame']:
            yield one.response


def stopped_clients(line):
    """The name, the host if it is given, the APIs of its work, and the time of each client in a line."""
    if one := STOPPED_ONE.match(line):
        return [(one[1], one[2], WORK[one[3]], float(one[4]))]
    many = STOPPED_MANY.match(line)
    assert many, f'the audit does not know this claim: {line}'
    return [
        (*re.fullmatch(r'(.*?)(?: \((.*)\))?', name).groups(), WORK[role], float(many[2]))
        for role, names in TALLY.findall(many[1])
        for name in names.split(', ')
    ]


def refute_stop(traffic, line):
    for name, host, apis, seconds in stopped_clients(line):
        for one in traffic.exchanges:
            request = one.request
            is_own = (request['client_id'] or request['client']) == name and host in (None, request['client'])
            is_work = request['api'] in apis and not audit.only_closes_session(request['body'] or {})
            if is_own and is_work and one.seconds > seconds + LAST_POLL and one.has_succeeded():
                yield one.response


def refute_absence(traffic, finding):
    """A member of the group sends a heartbeat after the time for which the group was not seen."""
    for one in traffic.exchanges:
        is_member = one.request['api'] in APIS['join'] and values(one.request, 'groupId') == [finding['group']]
        if is_member and one.has_succeeded() and one.request['frame'] > finding['harm_frames'][1]:
            yield one.response


def batches_with(traffic, one, code):
    """The producers and sequence numbers that the response to a Produce request answers with this code."""
    answered = traffic.partitions(one.response, lambda row: row['errorCode'] == code)
    return {
        (traffic.names.get(topic, topic), number, batch['producerId'], batch['producerEpoch'], batch['baseSequence'])
        for topic, number, row in rows_in(one.request)
        for batch in structs(row)
        if (traffic.names.get(topic, topic), number) in answered and batch.get('baseSequence', -1) >= 0
    }


def refute_loss(traffic, finding):
    """A batch that was out of order is accepted later, or a batch whose offset another one got is fetched later."""
    writes = [one for one in traffic.exchanges if one.request['api'] == 'Produce' and one.response]
    cited = [one for one in writes if one.response['frame'] in finding['frames']]
    if finding['cause'] == 'acknowledged_loss':
        fetches = [one for one in traffic.exchanges if one.request['api'] == 'Fetch' and one.has_succeeded()]
        fetched = {
            crc: one
            for one in fetches
            if one.request['frame'] > max(finding['frames'])
            for crc in values(one.response, 'crc')
        }
        checksums = {crc for one in cited for crc in values(one.request, 'crc')}
        if len(checksums) > 1 and checksums <= fetched.keys():
            yield fetched[min(checksums)].response
    for refused in cited:
        batches = batches_with(traffic, refused, OUT_OF_ORDER)
        later = (one for one in writes if one.response['frame'] > refused.response['frame'])
        yield from (one.response for one in later if batches & batches_with(traffic, one, 0))


def claims_of(path, *options):
    """Each claim as its text, the function that may refute it, and its argument."""
    findings = audit.read(path, *options, '-zkafka,findings')
    absences = {f'Stopped: {one["summary"]}.': one for one in findings if one.get('cause') == 'growing_lag'}
    claims = [(one['summary'], refute_loss, one) for one in findings if one.get('cause') in LOSSES]
    claims += [
        (one['summary'], refute_giving_up, one)
        for one in findings
        if one.get('cause') == 'delivery_limit' and re.search('gave up|given up', one['summary'])
    ]
    for line in audit.read(path, *options, '-zkafka,outcomes'):
        if line['type'] == 'episode' and UNRECOVERED.search(line['harm']):
            claims.append((line['harm'], refute_episode, line))
        elif line['type'] == 'verdict' and line['text'] in absences:
            claims.append((line['text'], refute_absence, absences[line['text']]))
        elif line['type'] == 'verdict' and line['text'].startswith('Stopped'):
            claims.append((line['text'], refute_stop, line['text']))
    return claims


def refuted(claims, path, *options):
    """A sentence for each of the claims that the capture refutes."""
    if not claims:
        return []
    lines = audit.read(path, *options, '-zkafka,messages', '-zkafka,connections')
    assert lines[-1]['event'] == 'end'
    traffic = Traffic(lines)
    successes = [(text, next(iter(refute(traffic, claim)), None)) for text, refute, claim in claims]
    return [f'frame {success["frame"]} refutes: {text}' for text, success in successes if success]
