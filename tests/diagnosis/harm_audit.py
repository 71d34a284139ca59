"""Holds each sentence about harm or lag, with its times, client and outcome, to the lines of `messages --connections`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

from audit import has_succeeded
from finding_facts import View, label_of, rounds_to, seconds_of, structs, values

APIS = {'write': 'Produce', 'read': 'Fetch|ShareFetch', 'commit': 'OffsetCommit|ShareAcknowledge'}
DURATION = re.compile(r' (?:for|for up to|for at least|over|waited|wait|within) ([\d.]+) s\b')
TO_THE_END = 'had not recovered when the capture ended'


def is_time_of(capture, text, frame):
    """JSON cuts a time to milliseconds."""
    earliest, latest = capture.time_of(frame)
    return earliest - 0.00101 <= seconds_of(text) <= latest + 0.00001


def check_times(view, episode):
    capture, (first, last) = view.capture, episode['harm_frames']
    bounds = [capture.between(first, last)]
    if 'was told to wait' in episode['harm']:
        bounds = [(ms / 1000, ms / 1000) for ms in view.value('throttleTimeMs')]
    if not any(low - 0.00101 <= episode['harm_ms'] / 1000 <= high + 0.00001 for low, high in bounds):
        yield 'harm_ms is not the time between its frames'
    for number in DURATION.findall(episode['harm']):
        if not any(rounds_to(number, *pair) for pair in bounds):
            yield f'its frames are not {number} s apart'
    if not is_time_of(capture, episode['time'], episode['frame']):
        yield 'it does not begin at the time of its first frame'
    if episode['count'] == 1 and not is_time_of(capture, episode['end_time'], last):
        yield 'it does not end at the time of its last frame'


def check_client(view, episode):
    """A frame without a line can be anybody's. The records that a consumer leaves waiting are written by others."""
    frames = [view.capture.at[frame] for frame in episode['harm_frames']]
    is_of_others = re.search('made no progress in|they are lost', episode['harm'])
    if not is_of_others and not any(not lines or any(map(view.is_own, lines)) for lines in frames):
        yield f'none of its frames is of {label_of(episode)}'
    if not re.match(f'{re.escape(label_of(episode))} |Group |Broker |Node |The replica fetcher ', episode['harm']):
        yield 'it names another client'


def check_counts(view, episode):
    attempts = [line for line in view.capture.lines if line['frame'] >= episode['frame'] and view.is_own(line)]
    for number in re.findall(r'(\d+) (?:times|delays|failures)', episode['harm']):
        if int(number) != episode['count'] or (view.requests() and int(number) > len(attempts)):
            yield f'it has not happened {number} times'
    for offset in re.findall(r'past offset (\d+)', episode['harm']):
        if int(offset) not in values(view.requests('Fetch'), 'fetchOffset'):
            yield f'it never asks for offset {offset}'


def check_outcome(view, episode):
    text, last = episode['harm'], episode['harm_frames'][1]
    later = [line for line in view.responses() if line['frame'] >= last]
    if 'client_id' not in episode and 'could not connect to' in text:
        opened = {line['stream'] for line in view.events('connect') if line['frame'] > last}
        successes = [line for line in later if line['broker'] == episode['broker'] and line['stream'] in opened]
    elif episode['activity'] in APIS and 'error' in episode and 'harm_extent' not in episode:
        successes = [
            line
            for line in view.responses(APIS[episode['activity']], view.of_topic)
            if line['frame'] > last and has_succeeded(line['body'] or {}) and not any(values(line, 'errorCode'))
        ]
    else:
        successes = []
    if successes and (TO_THE_END in text or 'shows no recovery' in text):
        yield f'it succeeds in frame {successes[0]["frame"]}'
    # Another member or instance may take over a partition or a transactional ID, and TLS hides the responses.
    is_its_own = 'could not' in text and episode['activity'] != 'transact' and view.responses()
    if re.search('(then|and|it) recovered', text) and is_its_own and not later:
        yield 'no response follows'
    silence = view.capture.between(last, view.capture.last_frame)[0]
    if TO_THE_END in text and silence > 2.5 * episode['harm_ms'] / 1000 + 1.01:  # no backoff grows faster
        yield f'its last attempt is {silence:.0f} s before the end'
    if 'then left its group' in text and not any(map(is_leaving, view.capture.at[last])):
        yield 'its last frame does not leave the group'


def is_leaving(line):
    is_request = line.get('direction') == 'request'
    return is_request and (line['api'] == 'LeaveGroup' or min(values(line, 'memberEpoch'), default=0) < 0)


def check_episode(capture, episode):
    view = View(capture, episode | {'cause': 'harm', 'summary': episode['harm'], 'frames': episode['harm_frames']})
    for check in check_times, check_client, check_counts, check_outcome:
        yield from (f'{fault}: {episode["harm"]} {episode["harm_frames"]}' for fault in check(view, episode))


def rows_of(line, partition):
    return [
        row
        for row in structs(line.get('body'))
        if partition in (row.get('index'), row.get('partition'), row.get('partitionIndex'))
    ]


def offsets_in(view, partition, last_frame):
    """The ends of a partition and its readers' positions so far. Its topic may have only an ID, so any topic counts."""
    ends, fetched, committed = set(), set(), set()
    for line in (line for line in view.capture.lines if line['frame'] <= last_frame and 'api' in line):
        rows = rows_of(line, partition)
        ends.update(values(rows, 'highWatermark', 'lastStableOffset'))
        committed.update(values(rows, 'committedOffset'))
        fetched.update(values(rows, 'fetchOffset'))
        if line['api'] == 'Fetch':
            fetched.update(one['offset'] + 1 for one in structs(rows) if 'offset' in one and 'magic' in one)
            fetched.update(
                one['baseOffset'] + one['lastOffsetDelta'] + 1 for one in structs(rows) if 'lastOffsetDelta' in one
            )
        elif line['api'] == 'Produce' and line['direction'] == 'response':
            counts = values([rows_of(one, partition) for one in view.request_of(line)], 'recordsCount') or [1]
            ends.update(base + count for base in values(rows, 'baseOffset') for count in counts)
    return ends, fetched, committed


def check_lag(capture, finding):
    view = View(capture, finding)
    first, last = map(int, re.search(r'rom frame (\d+) to frame (\d+)', view.text).groups())
    partition = int(re.search(r'-(\d+) (?:stalls|within)', view.text)[1])
    ends, fetched, committed = offsets_in(view, partition, capture.last_frame)
    positions, seconds = fetched | committed | {0}, capture.between(first, last)
    is_one = 'partitions of' not in finding['summary']

    def is_lag(number):
        return number == 0 or any(end - number in positions | ends for end in ends)

    for pattern, holds in {
        r'up to offset (\d+)': lambda offset: offset + 1 in ends,
        r'committed offset was (\d+)': committed.__contains__,
        r'lag of at least (\d+)': is_lag if is_one else bool,
        r'(?:grew from|\d to) (\d+)': is_lag,
        r'(\d+) partitions of': lambda count: count <= len(set(view.any_value('partition', 'index'))),
    }.items():
        wrong = [match[0] for match in re.finditer(pattern, view.text) if not holds(int(match[1]))]
        yield from (f'the lines refute "{words}": {view.text}' for words in wrong)
    if not rounds_to(DURATION.search(finding['summary'])[1], *seconds):
        yield f'its frames are {seconds[0]:.1f} s apart: {view.text}'


def contradictions(capture, findings, outcomes):
    """The harm of each finding must be that of an episode. A finding without a cause says nothing else."""
    episodes = [line for line in outcomes if line['type'] == 'episode']
    for episode in episodes:
        yield from check_episode(capture, episode)
    for finding in findings:
        harm = finding['summary'] if finding['cause'] == 'no_progress' else finding.get('harm')
        if harm and harm not in [episode['harm'] for episode in episodes]:
            yield f'no episode has this harm: {harm}'
        if finding['cause'] == 'growing_lag':
            yield from check_lag(capture, finding)
