"""How the audit accounts for each number of a finding that is neither a frame nor the time between two frames.

A rule is a regular expression with # for a number, and a function from a View to the values that this may have.
`at_most` marks the counts that depend on the thresholds of a cause, so that the lines give only a bound.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

from finding_facts import label_of, seconds_of, structs, values, values_at

ERROR_CAUSES = 'access_denied data_loss fenced error_code retriable_error'
OUT_OF_ORDER_SEQUENCE_NUMBER = 45
REBALANCING = 'SyncGroup|.+GroupHeartbeat'

# What the lines cannot show: causes, the patterns of their numbers, and the reason.
UNSHOWN = [
    ('*', r'# (?:missing )?bytes|the size #|# kbit/s', 'lines have no sizes'),
    ('small_window', r'# (?:kB|ms|of them)', 'lines have no windows and round trips'),
    ('packet_loss', r'# packets', 'one line may stand for several packets, and most packets have none'),
    ('broker_pause', r'# times', 'lines do not show which segments have payload, above all in TLS'),
    ('*', r'(?:TLS|SSL) #|alert #', 'lines do not have the content of TLS handshakes'),
    ('protocol_violation malformed', r'#', 'they are about bytes, which test_violations.py plants'),
    (
        'dropped_packets snaplen one_direction tls_not_decrypted late_segments duplicate_packets not_analyzed no_kafka',
        r'#',
        'they are about the traffic that yields no lines',
    ),
]

# Kafka's documented defaults and releases, and constants of the protocol.
CONSTANTS = (
    r'default session timeout is 9 s|the default timeout is 60 s|leader -1|'
    r'Kafka (?:4|3\.7)|acks=[01]|dated 1970'
)


def at_most(bound):
    """`bound` is a list of lines, or a set of sums."""
    return range((len(bound) if isinstance(bound, list) else max(bound, default=0)) + 1)


def records(node):
    """The old formats have no count."""
    return sum(values(node, 'recordsCount')) or len(values(node, 'offset'))


def produced(view):
    return {sum(records(view.of_topic(line)) for line in view.requests('Produce'))}


def last_offsets(view):
    batches = structs([view.about(line) for line in view.responses('Fetch')])
    return [one['baseOffset'] + one['lastOffsetDelta'] for one in batches if 'lastOffsetDelta' in one]


def offsets_in_ranges(view):
    """How many offsets share consumers have acquired or acknowledged."""
    ranges = [one for one in structs([line.get('body') for line in view.capture.lines]) if 'firstOffset' in one]
    return sum(one['lastOffset'] - one['firstOffset'] + 1 for one in ranges if 'lastOffset' in one)


def acknowledged(view):
    return [
        base + records([view.about(request) for request in view.request_of(line)]) - 1
        for line in view.cited
        for base in values(view.about(line), 'baseOffset')
    ]


def written_since(view):
    """The records of each partition, from the frame that the evidence names on; the most come first."""
    sums, since = {}, view.said('From frame #')
    for line in view.requests('Produce', lambda line: line['frame'] >= since):
        for row in structs(view.of_topic(line)):
            if 'index' in row:
                sums[row['index']] = sums.get(row['index'], 0) + records(row)
    return [*sorted(sums.values(), reverse=True), 0]


def listed(view, test=bool):
    """The number of such partitions in each cited Metadata response."""
    return [sum('isrNodes' in row and bool(test(row)) for row in structs(line)) for line in view.cited]


def lengths(view, *keys):
    return [len(value) for value in view.value(*keys)]


def failed_dials(view):
    accepted = set(streams(view.events('accept')))
    return [line for line in view.own_events('connect') if line['stream'] not in accepted]


def dials(view, is_refused):
    refused = set(streams(view.events('refuse')))
    return view.series([line for line in failed_dials(view) if (line['stream'] in refused) == is_refused])


def ages(view, unit=1):
    """The distance between the cited requests and the timestamps of their batches."""
    return [
        abs(seconds_of(line['time']) - (line.get('send_ms', 0) * ('incomplete' in line) + timestamp) / 1000) / unit
        for line in view.exchanges
        for timestamp in values(line, 'baseTimestamp', 'maxTimestamp', 'timestamp')
    ]


def resets(view):
    """The distance from each refused offset to the next one, summed forwards and backwards."""
    refused, steps = {}, []
    rejected = [
        request
        for line in view.responses('Fetch')
        if 1 in values(line, 'errorCode')
        for request in view.request_of(line)
    ]
    for line in view.requests('Fetch'):
        for row in structs(view.of_topic(line)):
            if 'fetchOffset' in row:
                steps.append(row['fetchOffset'] - refused.pop(row['partition'], row['fetchOffset']))
                refused |= {row['partition']: row['fetchOffset']} if line in rejected else {}
    return [sum(step for step in steps if step > 0), -sum(step for step in steps if step < 0)]


def members(view):
    return list(set(view.any_value('memberId')))


def turnover(view, sign):
    """How many members the list of the new generation has that the previous one lacks, or the reverse."""
    joins = view.responses(
        'JoinGroup', lambda line: values(view.request_of(line), 'groupId') == [view.finding['group']]
    )
    lists = [
        set(values(line['body'].get('members'), 'memberId'))
        for line in joins
        if line['body'] and line['frame'] < view.said('assignment in frame #')
    ]
    old, new = [one for one in lists if one][-2:][::sign]
    return [len(new - old)]


def streams(lines):
    return list({line['stream'] for line in lines})


def partitions(view):
    return view.any_value('partitionIndex', 'index')


def nodes(view):
    return set(view.any_value('nodeId', 'brokerId', 'replicaId', 'leaderId')).union(*view.any_value('replicaNodes'))


def in_seconds(milliseconds):
    return [value / 1000 for value in milliseconds]


def broker_seconds(view, response):
    """The time until a response begins, from its request or from the previous response on its connection."""
    waited = response['response_ms'] / 1000
    for line in view.capture.lines:
        if line is response:
            break
        if line.get('direction') == 'response' and line['stream'] == response['stream']:
            waited = min(waited, seconds_of(response['time']) - seconds_of(line['time']))
    return waited - response.get('receive_ms', 0) / 1000


RULES = {
    '*': [
        (r'(?:[Bb]rokers?|Node|Follower) #|# both|(?:\d|\)), #(?= \(|,|\.|;)', nodes),
        (r'MaxWaitMs #|a wait of # ms', lambda v: v.value('maxWaitMs', 'rebalanceTimeoutMs', 'timeoutMs')),
        (r'(?:MinBytes|fetch.min.bytes is) #', lambda v: v.value('minBytes')),
        (r'(?:Producer|producer ID) #', lambda v: v.value('producerId')),
        (r'sequence number #|# came instead', lambda v: v.offset('baseSequence')),
        (r'high watermark is #', lambda v: values([v.about(one) for one in v.responses('Fetch')], 'highWatermark')),
        (r'# [\w ]+ a second', lambda v: v.rates()),
        (r'# refused', lambda v: dials(v, True)),
        (r'# without an answer', lambda v: dials(v, False)),
        (r'retransmitted # times', lambda v: at_most(v.events('retransmit'))),
        (r'[Tt]he broker (?:closes|ends) (?:at least )?# conn', lambda v: at_most(v.own_events('close'))),
        (r'(?:client closes|host accepts) at least # conn', lambda v: at_most(v.own_events('close'))),
    ],
    ERROR_CAUSES: [(r'code #', lambda v: [code for line in v.cited for code in error_codes(line)])],
    'missing_topic': [('at least # Metadata', lambda v: v.series(v.errors('Metadata', 3)))],
    'under_replicated': [
        (
            '^At least # partition',
            lambda v: listed(v, lambda row: {*row['replicaNodes']} - {*row['isrNodes']} or row.get('offlineReplicas')),
        ),
    ],
    'truncation': [('offset #', lambda v: v.value('endOffset'))],
    'partial_view': [
        ('(?:advertises|of) # broker', lambda v: lengths(v, 'brokers')),
        (
            'only # of',
            lambda v: (
                at_most(streams(v.responses()))
                if v.events('client_hello')
                else [len({line['broker'] for line in v.responses()})]
            ),
        ),
        ('at most # of', lambda v: at_most(streams(v.responses()))),
        (r'\(SYN\) of #', lambda v: [len({*streams(v.requests())} - {*streams(v.events('connect'))})]),
        ('(?:recorded|PDUs of|close) # conn', lambda v: at_most(list(v.capture.labels))),
    ],
    'topic_ids_without_names': [('# topic ID', lambda v: at_most(list(set(v.any_value('topicId')))))],
    'connection_failed': [
        (
            'port #',
            lambda v: [
                int(line['broker'].split(':')[-1]) for line in v.capture.lines if line.get('direction') == 'response'
            ],
        )
    ],
    'sasl_session_expired': [('expires after # s', lambda v: in_seconds(v.any_value('sessionLifetimeMs')))],
    'commit_per_record': [('# OffsetCommit', lambda v: at_most(v.series(v.responses('OffsetCommit'))))],
    'delivery_limit': [
        ('offset #', lambda v: v.any_value('firstOffset')),
        ('# times', lambda v: v.any_value('deliveryCount')),
        ('# (?:accepted )?records?', lambda v: at_most({offsets_in_ranges(v)})),
    ],
    'fetch_busy_loop': [('# responses', lambda v: v.series(v.responses('.*Fetch', lambda line: not records(line))))],
    'fetch_min_bytes': [
        ('# responses', lambda v: at_most(v.series(v.responses('.*Fetch', records)))),
        ('up to # s', lambda v: in_seconds(v.value('maxWaitMs'))),
    ],
    'idle_consumers': [
        ('^At least #|to # of|# captured', lambda v: at_most(members(v))),
        ('of (?:the )?# members|partitions: #', lambda v: [len(one) for one in v.any_value('members', 'assignments')]),
        ('and #,|all # partitions', lambda v: [sum(map(len, values(line, 'partitions'))) for line in v.cited]),
    ],
    'offset_reset': [
        ('at (?:offset )?#', lambda v: v.offset('fetchOffset')),
        ('# offset', resets),
        ('earliest offset is #', lambda v: values(v.responses('ListOffsets'), 'offset')),
    ],
    'poll_timeout': [('interval is # s', lambda v: in_seconds(v.value('rebalanceTimeoutMs')))],
    'rebalance': [
        ('generation #', lambda v: [v.said('to #') - 1, *v.any_value('generationId')]),
        ('epoch from #|to #', lambda v: v.value('generationId', 'memberEpoch')),
        (
            'members: #',
            lambda v: [
                len(line['body']['members'])
                for line in v.responses('JoinGroup')
                if values(line, 'generationId')[:1] == [v.said('to #')]
            ],
        ),
        ('# joined', lambda v: turnover(v, 1)),
        ('# gone', lambda v: turnover(v, -1)),
    ],
    'rebalance_storm rolling_deploy': [
        ('rebalanced at least # time', lambda v: at_most(v.series(v.responses(REBALANCING)))),
        ('rejoined at least # times|# joins', lambda v: at_most(v.responses('JoinGroup|.+GroupHeartbeat'))),
        ('# members', lambda v: at_most(members(v))),
    ],
    'reprocessing': [
        ('# offset', lambda v: at_most({sum(records(v.of_topic(line)) for line in v.responses('Fetch'))})),
        ('commit of offset #', lambda v: v.offset('committedOffset')),
        ('up to offset #', last_offsets),
        ('again from #', lambda v: v.offset('fetchOffset')),
    ],
    'skipped_to_latest': [
        ('# offset', lambda v: at_most({sum(values(v.responses('ListOffsets'), 'offset'))})),
        ('latest one, #', lambda v: v.offset('fetchOffset')),
        ('instead of #', lambda v: [0, *v.any_value('fetchOffset'), *(last + 1 for last in last_offsets(v))]),
    ],
    'session_timeout': [('timeout is # ms', lambda v: values(v.requests('JoinGroup'), 'sessionTimeoutMs'))],
    'stuck_offset': [
        ('offset #', lambda v: v.any_value('fetchOffset')),
        ('size from #', lambda v: v.any_value('partitionMaxBytes')),
        ('# times', lambda v: at_most(v.series(v.responses('Fetch')) | v.series(v.requests('Fetch')))),
        ('# partitions', lambda v: at_most(partitions(v))),
    ],
    'connection_limit': [('# open', lambda v: at_most(list(v.capture.labels)))],
    'mtu_black_hole': [('# more', lambda v: at_most(list(set(v.any_value('broker')))))],
    'wrong_broker': [('# requests', lambda v: at_most(v.series(v.errors('.*', 3, 6, 16, 129))))],
    'controller_change controller_elections': [
        ('epoch #', lambda v: v.value('leaderEpoch')),
        ('(?:from|to|are|node) #', nodes),
        ('# times', lambda v: at_most(list(set(v.any_value('leaderEpoch'))))),
    ],
    'leader_change reassignment': [
        ('# (?:leader )?change', lambda v: at_most(partitions(v))),
    ],
    'leader_imbalance': [
        ('leads #', lambda v: listed(v, lambda row: row['leaderId'] == v.said('Broker #'))),
        ('# listed', listed),
        ('# of them', lambda v: listed(v, lambda row: v.said('Broker #') == row['leaderId'] != row['replicaNodes'][0])),
    ],
    'no_coordinator': [
        ('# FindCoordinator', lambda v: v.series(v.errors('FindCoordinator', 15))),
        ('only # broker', lambda v: map(len, v.any_value('brokers'))),
    ],
    'slow_follower': [('# slow', lambda v: at_most(v.series(v.responses('Produce'))))],
    'offline_partition': [('# Metadata', lambda v: v.series(v.errors('Metadata', 5)))],
    'not_enough_replicas': [
        ('# writes', lambda v: v.series([one for one in v.errors('Produce', 19, 20) if label_of(one) in v.text])),
        ('# of', lambda v: map(len, v.any_value('isrNodes'))),
        ('# replicas', lambda v: map(len, v.any_value('replicaNodes'))),
    ],
    'acknowledged_loss duplicate_records wrong_timestamps': [
        ('# (?:acknowledged|duplicate) record', lambda v: at_most(produced(v))),
        ('offsets up to #', acknowledged),
        ('offset #', lambda v: v.offset('baseOffset')),
        (r'risen from #|\d to #', lambda v: v.any_value('leaderEpoch')),
        ('timestamp #', lambda v: v.value('baseTimestamp', 'maxTimestamp', 'timestamp')),
        ('# s (?:after|before)', ages),
        ('# h ', lambda v: ages(v, 3600)),
        ('# days', lambda v: ages(v, 86400)),
    ],
    'connection_churn': [
        ('# connections', lambda v: at_most(streams(v.requests('Produce')))),
        ('at most #', lambda v: [5]),
    ],
    'hot_partition': [
        ('it receives #', lambda v: written_since(v)[:1]),
        ('of # records', lambda v: [sum(written_since(v))]),
        ('capture receives #', lambda v: written_since(v)[1:2]),
        ('#%', lambda v: [100 * v.said('it receives #') / v.said('of # records')]),
    ],
    'metadata_storm': [('# responses', lambda v: at_most(v.series(v.responses('Metadata'))))],
    'no_batching': [
        ('# Produce requests in', lambda v: v.series(v.requests('Produce', lambda one: records(one) == 1)))
    ],
    'producer_backlog': [('# s old', ages)],
    'producer_gap': [
        ('with the sequence number #', lambda v: v.any_value('baseSequence')),
        ('skipped #', lambda v: [(v.said('# came') - v.said('instead of #')) % 2**31]),
        (
            'instead of #',
            lambda v: [
                (one['baseSequence'] + one['recordsCount']) % 2**31
                for one in structs(v.requests('Produce'))
                if 'recordsCount' in one
            ],
        ),
    ],
    'stale_leader': [('# Produce', lambda v: v.series(v.errors('Produce', 6)))],
    'transaction_timeout hanging_transaction': [
        ('ts timeout is # s', lambda v: in_seconds(v.any_value('transactionTimeoutMs'))),
        ('offset #', lambda v: v.offset('lastStableOffset')),
    ],
    'throttled': [('# ms', lambda v: [max(values(v.responses(), 'throttleTimeMs'))])],
    'slow': [
        ('# s (?:to send|sending)', lambda v: in_seconds(line.get('send_ms', 0) for line in v.exchanges)),
        ('# s (?:to receive|receiving)', lambda v: in_seconds(line.get('receive_ms', 0) for line in v.cited)),
        ('# s waiting for', lambda v: in_seconds(v.value('retransmit_ms'))),
        ('# s (?:at the|to fail)', lambda v: [broker_seconds(v, line) for line in v.cited if line.get('response_ms')]),
        (
            '# s until',
            lambda v: in_seconds((line.get('response_ms') or 0) - line.get('receive_ms', 0) for line in v.cited),
        ),
    ],
}


def error_codes(line):
    return values(line, *(key for key in line.fields if key.endswith('rrorCode')))


def rejections(view):
    """Each response of the named API counts, and none counts more often than it has the code."""
    code, topic = view.said('code #'), view.finding.get('topic')
    lines = view.responses(test=lambda line: code in error_codes(line))
    named = [
        line
        for line in lines
        if view.finding['summary'].endswith(f' {line["api"]}')
        and topic in [*values(line, 'name', 'topic'), *line.get('topics', {}).values()]
    ]
    least = sum(code in values(view.of_topic(line), 'errorCode') for line in named)
    keys = 'summary', 'topic', 'client', 'client_id'  # a topic ID has a finding of its own until its name is known
    twins = [one for one in view.findings if values_at(one, *keys) == values_at(view.finding, *keys)]
    least -= sum(one['count'] for one in twins if one is not view.finding)
    is_shared = 'group' in view.finding or code == OUT_OF_ORDER_SEQUENCE_NUMBER  # with other groups or causes
    return range(1 if is_shared else least, sum(error_codes(line).count(code) for line in lines) + 1)


# The key `count`. That of a series is a number of its texts.
COUNTS = {
    ERROR_CAUSES: rejections,
    'throttled': lambda v: [len(v.responses(test=lambda line: any(values(line, 'throttleTimeMs'))))],
    'message_too_large': lambda v: [
        values([v.of_topic(line) for line in v.responses('Produce')], 'errorCode').count(10)
    ],
    'hot_partition': lambda v: v.series(v.requests('Produce', v.about)),
    'rebalance': lambda v: at_most(v.responses(REBALANCING)),
    'slow behind_long_poll': lambda v: at_most(v.responses()),
    'unanswered': lambda v: at_most(v.requests()),
    'connection_failed': lambda v: v.series(failed_dials(v)),
    'no_batching fetch_busy_loop commit_per_record metadata_storm stale_leader wrong_broker no_coordinator '
    'offline_partition not_enough_replicas slow_follower connection_limit connection_churn': lambda v: map(
        int, re.findall(r'(?<= )\d+(?= )', v.text)
    ),
}
