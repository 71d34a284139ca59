"""The list of APIs for `kafkashark explain`, and the facts and smallest messages of one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

from kafkashark.base import apis, program
from kafkashark.base.program import Failure
from kafkashark.capture.merging import InMemory
from kafkashark.pasted import capture as pasted_capture
from kafkashark.tshark.runner import Tshark

from .layout import Form, Message

SMALLEST = """These are the smallest legal request and response: numbers are 0, strings and bytes are empty, each
array has one element, tagged fields are absent, and a records field holds one empty batch.
Sizes include the size field."""
FLEXIBLE = """In a flexible version such as this, each struct ends with its number of tagged fields, and strings, bytes
and arrays have a compact length: a uvarint of n + 1."""


def list_apis(form: Form) -> str:
    rows = [['Key', 'API', 'Versions', 'Flexible', 'Removed', 'Unstable']]
    for api in apis.all_apis():
        special = (apis.range_text(versions) if versions else '' for versions in (api.removed, api.unstable))
        rows.append([str(api.key), api.name, apis.range_text(api.versions), api.flexible_text, *special])
    advice = 'The newest Kafka rejects removed versions. `kafkashark explain API [VERSION]` shows an API.'
    return form.title("Kafka's APIs") + form.table(rows, has_head=True) + form.paragraph(advice)


def dissect(request: bytes, response: bytes, decoding: list[str]) -> list[Message]:
    """Return a made-up exchange without expert infos and computed rows, which would be about its made-up values."""
    capture = pasted_capture.capture_of([(True, request), (False, response)])
    preferences = ['-dtcp.port==9092,kafka', '-okafka.headers_only:FALSE']
    tshark = Tshark(InMemory(capture), ['-q', '-n', *preferences, *decoding, '-zkafka,wire'])
    with tshark.output() as output:
        lines = [json.loads(line) for line in output if line.endswith(b'\n')]
    if len(lines) != 2:
        raise Failure(tshark.message if tshark.status else 'tshark has not decoded the messages; check its preferences')
    for line in lines:
        if fault := line.get('malformed') or line.get('undecoded'):
            program.warn(f'the plugin that tshark loads may be of another release: {fault}')
        line['rows'] = [row for row in line['rows'] if 'severity' not in row and not row.get('computed')]
    return list(map(Message, lines))


def smallest_messages(api: apis.Api, version: int, decoding: list[str], form: Form) -> str:
    request, response = dissect(*api.smallest(version), decoding)
    facts = {
        'API key': str(api.key),
        'Encoded at': f'v{version}',
        'Flexible versions': api.flexible_text,
        'Headers': f'request v{api.request_header(version)}, response v{api.response_header(version)}',
        'Request versions': apis.range_text(api.versions),
        'Response versions': apis.range_text(api.versions),
        'Removed versions': apis.range_text(api.removed) if api.removed else '',
        'Unstable versions': apis.range_text(api.unstable) if api.unstable else '',
        'Request size': f'{request.size} bytes',
        'Response size': f'{response.size} bytes',
    }
    text = form.title(api.name) + (form.paragraph(api.description) if api.description else '')
    text += form.table([[name, value] for name, value in facts.items() if value])
    text += form.paragraph(f'{SMALLEST} {FLEXIBLE}' if version in api.flexible else SMALLEST)
    return text + form.message(request) + form.message(response)
