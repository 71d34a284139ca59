"""--response is not forced on pasted bytes that do not fit it, and a doubted framing raises no alarm.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import json
import struct

import pytest

from kafkatest import framed
from kafkatraffic import Traffic

OPTION = '--response', 'Fetch:11'
ASSIGNMENT = struct.pack('>hih5siii', 1, 1, 5, b'probe', 1, 0, 0)  # Its first four bytes look like the size 65,536.


def response(api, version, **fields):
    return Traffic().connect().ask(api, version).response_bytes(**fields)


def fetched(**fields):
    return response('Fetch', 11, Responses=[{'Topic': 'probe', 'Partitions': [{}, {}]}], **fields)


JOINED = response('JoinGroup', 5, ErrorCode=79, GenerationId=-1, MemberId='reader-9a8e4de7')


def log(*payloads):
    """Return the bytes as KafkaJS logs them."""
    lines = [{'message': 'Response', 'payload': {'type': 'Buffer', 'data': list(data)}} for data in payloads]
    return ''.join(json.dumps(line, separators=(',', ':')) + '\n' for line in lines)


@pytest.fixture
def causes(kafkashark):
    def run(text):
        output, errors = kafkashark('diagnose', '--json', '-', *OPTION, stdin=text.encode())
        return {json.loads(line)['cause'] for line in output.splitlines()} - {'partial_view'}, errors

    return run


@pytest.mark.parametrize('start', [0, 8], ids=['with sizes', 'bodies'])
def test_option_is_not_forced_on_other_dumps_of_a_log(messages, start):
    (line,), errors = messages(log(JOINED[start:], ASSIGNMENT, fetched()[start:], ASSIGNMENT), *OPTION)
    assert line['body']['responses'][0]['topic'] == 'probe'
    assert 'do not fit a Fetch v11 response; to read them, paste them alone: lines 1-2, line 4' in errors


def test_cut_and_faulty_responses_are_read_beside_a_whole_one(messages):
    whole = fetched()
    lines, errors = messages(log(whole, framed(whole[4:-9]), whole[:-9]), *OPTION)
    assert [('malformed' in line, line['body']['responses'][0]['topic']) for line in lines[:2]] == [
        (False, 'probe'),
        (True, 'probe'),
    ]
    assert len(lines) == 3 and 'left out' not in errors


def test_doubted_size_raises_no_alarm(causes):
    found, errors = causes(log(ASSIGNMENT))
    assert 'might be the correlation ID, so the diagnosis ignores this response' in errors
    assert not found


def test_doubted_size_does_not_swallow_the_next_response(messages):
    lines, errors = messages(log(ASSIGNMENT, fetched()[8:-9]), *OPTION)
    assert lines[-1]['body']['responses'][0]['topic'] == 'probe' and 'continue' not in errors


def test_cut_response_with_a_name_keeps_its_alarm(causes):
    found, errors = causes(fetched(ThrottleTimeMs=9000)[:-9].hex() + '...')
    assert 'throttled' in found and 'might be' not in errors
