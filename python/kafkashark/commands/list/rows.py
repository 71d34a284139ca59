"""Turns a line of `tshark -z kafka,list` into a row of `kafkashark list`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.cli import exchange_lines, reading
from kafkashark.cli.inputs import Inputs
from kafkashark.concealing.message_secrets import Json
from kafkashark.results import Exchange, ExchangeError

from . import summaries
from .summaries import Part, Summary


class Row(NamedTuple):
    """An exchange as `list --json` prints it, and the further facts that the table needs."""

    exchange: Exchange
    request: Summary  # The summary of a missing message is empty.
    response: Summary
    error_codes: dict[str, int]  # by the names of the errors
    topic_errors: set[str]  # the names of those that the response has within a topic
    node_id: int | None  # of the broker
    is_late: bool  # The response was overdue, and the client had closed the connection.
    earlier_frame: str | None  # of the request, if that has been listed without this response


def errors_by_subject(errors: list[Json]) -> Iterator[ExchangeError]:
    """Yield each error once for each topic, partition or group that it applies to."""
    for error in errors:
        for topic, partition, group in error['subjects']:
            yield ExchangeError(
                error=error['error'], topic=topic, partition=partition, group=group, message=error['message']
            )


def row_of(line: Json, inputs: Inputs) -> Row:
    request: Summary = []
    request_file = request_frame = None
    if line['request'] is not None:
        request = [Part(*part) for part in line['request']]
    if line['request_frame'] is not None:
        request_file, request_frame = reading.locate(inputs, line['request_frame'])

    response: Summary = []
    response_file = response_frame = None
    if 'response' in line:
        response = [Part(*part) for part in line['response']]
        response_file, response_frame = reading.locate(inputs, line['response_frame'])

    errors = line.get('errors', [])
    exchange: Exchange = {
        'time': line['time'],
        'seconds': line['elapsed_ns'] / 1e9,
        'request_frame': request_frame,
        'response_frame': response_frame,
        'request_file': request_file,
        'response_file': response_file,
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
        'correlation_id': line['correlation_id'],
        'response_ms': line.get('response_ms'),
        'max_wait_ms': line['max_wait_ms'],
        'queue_ms': line.get('queue_ms'),
        'request': summaries.text_of(request) if line['request'] is not None else None,
        'response': summaries.text_of(response) if 'response' in line else None,
        'outcome': line['outcome'],
        'unpaired': exchange_lines.why_unpaired(line),
        'after_close': 'after_close' in line,
        'routine': bool(errors) and all(error['routine'] for error in errors),
        'errors': list(errors_by_subject(errors)),
    }
    error_codes = {error['error']: error['code'] for error in errors}
    topic_errors = {error['error'] for error in errors if error['in_topic']}
    earlier_frame = None
    if 'earlier_frame' in line:
        earlier_frame = reading.cite(inputs, line['earlier_frame'])
    return Row(
        exchange, request, response, error_codes, topic_errors, line.get('node_id'), 'late' in line, earlier_frame
    )
