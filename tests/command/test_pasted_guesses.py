"""Pasted bytes without a size: they stay one message, and nobody is blamed if they do not fit.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import json
import struct

import pytest

from kafkashark.pasted.text import read_dumps
from kafkatest import framed

HEADER = [b'\0\3', b'\0\4', b'\0\0\0\6', b'\0\4', b'loom']
FIELDS = [*HEADER, b'\0\0\0\1', b'\0\7', b'bobbins', b'\0']
REQUEST = b''.join(FIELDS)  # Metadata v4
RESPONSE = struct.pack('>iiih4siihh7s?i', 6, 0, 0, 4, b'mill', 1, 1, 0, 7, b'bobbins', False, 0)
# The body of an ApiVersions v0 response. Each of its elements is also such a body.
VERSIONS = [b'\0\0', b'\0\0\0\x08', *(struct.pack('>3h', key, 0, 0) for key in range(8))]
MISFIT = 'do not fit the schema'

# The text before the first piece, between two, and after the last
LAYOUTS = {
    'plus': ('wire = ', ' +\n    ', ';'),
    'leading plus': ('wire = unhex(', '  // a field\n    + ', ');'),
    'one line': ('wire = ', ' + ', ''),
    'adjacent': ('wire = (\n', '\n', '\n)'),
    'list': ('parts = [\n', ',  # a field\n\n', ',\n]'),
    'lines': ('', '\n', '\n'),
}
NOTATIONS = {'hex': lambda data: f'"{data.hex()}"', 'spaced': lambda data: f'"{data.hex(" ")} "', 'bytes': repr}


def written(pieces, layout, notation):
    before, between, after = LAYOUTS[layout]
    return before + between.join(map(NOTATIONS[notation], pieces)) + after


@pytest.mark.parametrize('notation', NOTATIONS)
@pytest.mark.parametrize('layout', LAYOUTS)
@pytest.mark.parametrize('size', [[], [len(REQUEST).to_bytes(4)]])
def test_no_piece_is_dropped(size, layout, notation):
    dumps = read_dumps(written(size + FIELDS, layout, notation))
    assert b''.join(dump.data for dump in dumps) == b''.join(size + FIELDS)


@pytest.mark.parametrize(
    'text',
    [
        written(FIELDS, 'leading plus', 'spaced'),
        written(FIELDS, 'list', 'hex'),
        written(FIELDS, 'list', 'bytes'),
        f'{REQUEST[:14].hex()}\n\n{REQUEST[14:].hex()}',
        (bytes(4) + REQUEST).hex(),
    ],
)
def test_request_without_a_size(messages, text):
    (line,), errors = messages(text)
    assert line['body']['topics'] == [{'name': 'bobbins'}]
    assert 'expert' not in line and MISFIT not in errors


@pytest.mark.parametrize('layout', ['adjacent', 'list', 'lines'])
@pytest.mark.parametrize('pieces', [[*VERSIONS, bytes(4)], VERSIONS[:-1]])
def test_faulty_body_stays_one_message(messages, pieces, layout):
    (line,), errors = messages(written(pieces, layout, 'bytes'), '--response', 'ApiVersions:0')
    assert MISFIT in errors.splitlines()[0]
    assert 'violation' not in str(line)


@pytest.mark.parametrize('context', ['', framed(REQUEST).hex()])
def test_response_whose_size_was_left_zero(messages, context):
    lines, errors = messages(f'{context}\n{(bytes(4) + RESPONSE).hex()}', '--response', 'Metadata:4')
    assert lines[-1]['body']['clusterId'] == 'mill'
    assert 'in place of the 0' in errors and MISFIT not in errors


@pytest.mark.parametrize('command', ['diagnose', 'explain'])
@pytest.mark.parametrize('text', [REQUEST[:-3].hex(), REQUEST.hex() + '07', f'sent {REQUEST!r}\ngot {RESPONSE[:-2]!r}'])
def test_misfit_is_said_first_and_blames_nobody(kafkashark, command, text):
    output, errors = kafkashark(command, '-', stdin=text.encode())
    assert MISFIT in errors.splitlines()[0]
    assert 'violation' not in output and "sender's library" not in output


def test_each_added_size_is_mentioned_once(messages):
    _, errors = messages(f'sent {REQUEST!r}\ngot {RESPONSE[:-2]!r}')
    assert MISFIT in errors
    assert errors.count('line 1: added a size') == errors.count('line 2: added a size') == 1


def test_misfit_at_the_end_of_a_large_message(messages):
    request = b''.join(HEADER) + (400).to_bytes(4) + (b'\0\x64' + b'a' * 100) * 400
    (line,), errors = messages(request.hex())
    assert MISFIT in errors and 'violation' not in str(line)


def test_other_messages_keep_their_violations(kafkashark):
    second, third = (REQUEST[:4] + number.to_bytes(4) + REQUEST[8:] for number in (7, 8))
    requests = REQUEST + b'\7', framed(second + b'\7'), third.replace(b'bobbins', b'bob ins')
    text = ''.join(f'sent {request!r}\n' for request in requests)
    output, _ = kafkashark('diagnose', '--json', '-', stdin=text.encode())
    causes = [json.loads(line)['cause'] for line in output.splitlines()]
    assert causes.count('protocol_violation') == 2 and causes.count('malformed') == 1


@pytest.mark.parametrize('client_id', [b'\xff\xff', b'\0\0'])
def test_a_cut_repetition_without_a_client_id_is_no_response(messages, client_id):
    request = REQUEST.replace(b'\0\4loom', client_id)
    lines, errors = messages(f'{request.hex()}\n{request[:-3].hex()}')
    assert {line['direction'] for line in lines} == {'request'}
    assert 'line 2' in errors and 'the size field says' not in errors


def test_a_cut_repetition_of_a_request_is_not_its_response(messages):
    lines, errors = messages(f'{REQUEST.hex()}\n{REQUEST[:-3].hex()}')
    assert [line['direction'] for line in lines] == ['request', 'request']
    assert 'the size field says' not in errors
