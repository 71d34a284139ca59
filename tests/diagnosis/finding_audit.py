"""Holds each frame, time, number and client name of a finding to the lines of `kafkashark messages --connections`.

It shares no code and no state with the diagnosis. A number that no rule of finding_numbers.py accounts for is a fault.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import re

from audit import read
from finding_facts import FRAME, Capture, View, label_of, rounds_to, seconds_of
from finding_numbers import CONSTANTS, COUNTS, RULES, UNSHOWN

OF_HARM = {'growing_lag', 'no_progress'}  # see harm_audit.py
NUMBER = r'(?<![\w.:/-])(-?\d+(?:\.\d+)?)(?![\w/-]|[.:][\w:])'  # not a part of a name, an address or a date
CLIENT = re.compile(r'\S+ \(((?:\d+\.){3}\d+|[\da-f]*:[\da-f]*:[\da-f:]*)\)')
NODE = re.compile(r'(?:[Bb]roker|Follower) \d+ \(')
# These findings also list a frame of another client: one that witnesses the fault, or takes over.
WITH_WITNESS = {'session_timeout', 'slow_rebalance', 'broker_fenced', 'acknowledged_loss', 'stuck_offset'}


def applies(causes, view):
    return causes == '*' or view.finding['cause'] in causes.split()


def may_be_of(view, label, frame):
    """A frame without a line can be of any connection."""
    lines = view.capture.at[frame]
    return not lines or any('stream' not in line or label in view.capture.labels[line['stream']] for line in lines)


def check_time(view):
    """It is that of a frame, cut to milliseconds, and none that the finding lists as an occurrence comes earlier."""
    if 'time' not in view.finding or not view.frames:
        return
    time = seconds_of(view.finding['time'])
    frames = view.frames + list(range(1, view.frames[0])) * (view.finding['count'] > 1)
    if not any(low - 0.00101 <= time <= high + 0.00001 for low, high in map(view.capture.time_of, frames)):
        yield f'{view.finding["time"]} is not the time of one of its frames'


def check_clients(view):
    finding, known = view.finding, set().union(*view.capture.labels.values()) - {None}
    if 'client_id' in finding:
        own = [may_be_of(view, label_of(finding), frame) for frame in finding['frames']]
        if not (any if finding['cause'] in WITH_WITNESS else all)(own):
            yield f'it lists frames that are not of {label_of(finding)}'
    for match in CLIENT.finditer(NODE.sub('', view.text)):
        labels = [label for label in known if label.endswith(match[0])]
        if not any(may_be_of(view, label, frame) for label in labels for frame in view.frames):
            yield f'it cites no frame of {match[0]}'


def is_duration(view, number, unit):
    scale = 1000 if unit == 'ms' else 1
    pairs = [*itertools.combinations(view.frames, 2)] or [view.frames * 2]
    return any(rounds_to(number, *(scale * bound for bound in view.capture.between(*pair))) for pair in pairs)


def is_among(number, allowed):
    if isinstance(allowed, range):
        return int(number) in allowed
    return any(rounds_to(number, value, value) for value in allowed)


def numbers_of(pattern, text):
    """The positions of the numbers that a pattern marks. Matches may overlap."""
    return {match.start(match.lastindex) for match in re.finditer(f'(?={pattern.replace("#", NUMBER)})', text)}


def check_numbers(view):
    text = view.text
    for label in set().union(*view.capture.labels.values()):
        text = text.replace(label, 'CLIENT') if label and '(' in label else text
    text = re.sub(f'".*"|{FRAME.pattern}|{CONSTANTS}', '_', text)
    unshown = {at for causes, pattern, _ in UNSHOWN if applies(causes, view) for at in numbers_of(pattern, text)}
    rules = [rule for causes, rules in RULES.items() if applies(causes, view) for rule in rules]
    recounts = {at: recount for pattern, recount in rules for at in numbers_of(pattern, text)}
    for match in re.finditer(NUMBER + r'(?: (m?s)\b)?', text):
        if match.start() in unshown:
            continue
        if match.start() in recounts:
            if not is_among(match[1], allowed := recounts[match.start()](view)):
                yield f'the lines give {allowed!s:.60} for {match[0]}'
        elif not match[2]:
            yield f'no rule accounts for {match[0]}'
        elif not is_duration(view, *match.groups()):
            yield f'no two of its frames are {match[0]} apart'


def check_count(view):
    count = view.finding['count']
    for causes, recount in COUNTS.items():
        if applies(causes, view) and count not in (allowed := recount(view)):
            yield f'the lines give {allowed} for its count of {count}'


def check(view):
    if view.frames and not 1 <= view.frames[0] <= view.frames[-1] <= view.capture.last_frame:
        return ['it cites a frame that the capture does not have']
    return [*check_time(view), *check_clients(view), *check_numbers(view), *check_count(view)]


def contradictions(message_lines, findings):
    """Yield a sentence for each statement of the findings that the lines refute, or that no rule accounts for."""
    capture = Capture(message_lines)
    for view in (View(capture, finding, findings) for finding in findings if finding['cause'] not in OF_HARM):
        yield from (f'{view.finding["cause"]}: {fault}: {view.text} {view.finding["frames"]}' for fault in check(view))


def lines_of(path, *options):
    return read(path, *options, '-zkafka,messages', '-zkafka,connections')


def audit(path, *options):
    findings = read(path, *options, '-zkafka,findings')
    lines = lines_of(path, *options) if findings else []
    return list(contradictions(lines, findings)) if lines and lines[-1].get('event') == 'end' else []
