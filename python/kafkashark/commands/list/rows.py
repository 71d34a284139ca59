"""Turns a line of `tshark -z kafka,list` into a row of `kafkashark list`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
from collections.abc import Iterator

from kafkashark.cli import exchange_lines, reading
from kafkashark.cli.inputs import Inputs
from kafkashark.results import Exchange, ExchangeError
from kafkashark.tshark import channel

from . import summaries
from .summaries import Summary


@dataclasses.dataclass(slots=True)
class Row:
    """An exchange as `list --json` prints it, and the further facts that the table needs."""

    exchange: Exchange
    request: Summary  # The summary of a missing message is empty.
    response: Summary
    error_codes: dict[str, int]  # by the names of the errors
    topic_errors: set[str]  # the names of those that the response has within a topic
    node_id: int | None  # of the broker
    is_late: bool  # The response was overdue, and the client had closed the connection.
    earlier_frame: str | None  # of the request, if that has been listed without this response


def errors_by_subject(errors: list[channel.ExchangeError]) -> Iterator[ExchangeError]:
    """Yield each error once for each topic, partition or group that it applies to."""
    for error in errors:
        for topic, partition, group in error['subjects']:
            yield ExchangeError(
                error=error['error'], topic=topic, partition=partition, group=group, message=error['message']
            )


def add_errors(row: Row, errors: list[channel.ExchangeError]) -> None:
    row.exchange['routine'] = all(error['routine'] for error in errors)
    row.exchange['errors'] = list(errors_by_subject(errors))
    row.error_codes = {error['error']: error['code'] for error in errors}
    row.topic_errors = {error['error'] for error in errors if error['in_topic']}


def locate_frames(exchange: Exchange, inputs: Inputs) -> None:
    """Replace the frames of a merged capture with their files, and their numbers there."""
    if exchange['request_frame'] is not None:
        exchange['request_file'], exchange['request_frame'] = reading.locate(inputs, exchange['request_frame'])
    if exchange['response_frame'] is not None:
        exchange['response_file'], exchange['response_frame'] = reading.locate(inputs, exchange['response_frame'])


def row_of(line: channel.Exchange, inputs: Inputs) -> Row:
    request: Summary = []
    request_text = None
    if line['request'] is not None:
        request = summaries.of_parts(line['request'])
        request_text = summaries.text_of(request)

    response: Summary = []
    response_text = None
    if 'response' in line:
        response = summaries.of_parts(line['response'])
        response_text = summaries.text_of(response)

    exchange: Exchange = {
        'time': line['time'],
        'seconds': line['elapsed_ns'] / 1e9,
        'request_frame': line['request_frame'],
        'response_frame': line.get('response_frame'),
        'request_file': None,
        'response_file': None,
        'stream': line['stream'],
        'client': line['client'],
        'client_port': line['client_port'],
        'client_id': line['client_id'],
        'broker': line['broker'],
        'second_leg': line['second_leg'],
        'api': line['api'],
        'api_key': line['api_key'],
        'api_version': line['api_version'],
        'probable_api': 'probable_api' in line,
        'assumed_version': line.get('assumed_version'),
        'correlation_id': line['correlation_id'],
        'response_ms': line.get('response_ms'),
        'max_wait_ms': line['max_wait_ms'],
        'queue_ms': line.get('queue_ms'),
        'request': request_text,
        'response': response_text,
        'outcome': line['outcome'],
        'unpaired': exchange_lines.why_unpaired(line),
        'after_close': 'after_close' in line,
        'routine': False,
        'errors': [],
    }
    row = Row(exchange, request, response, {}, set(), line.get('node_id'), 'late' in line, None)
    if 'errors' in line:
        add_errors(row, line['errors'])
    if inputs.merged:
        locate_frames(exchange, inputs)
    if 'earlier_frame' in line:
        row.earlier_frame = reading.cite(inputs, line['earlier_frame'])
    return row
