"""Turns a line of `tshark -z kafka,list` into a line of `list --json`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from kafkashark.cli import exchange_lines, reading
from kafkashark.cli.inputs import Inputs
from kafkashark.concealing.message_secrets import Concealer, Json, concealed_name
from kafkashark.results import Exchange


class Secrets:
    """The plugin conceals the texts of messages. But an error message may quote a setting of any earlier request."""

    def __init__(self) -> None:
        self._concealer = Concealer()

    def add_settings(self, line: Json) -> None:
        self._concealer.conceal(line)

    def conceal(self, line: Json) -> None:
        """Change a line in place. It gets the key `has_mask` if an error message has changed."""
        line['client_id'] = line['client_id'] and concealed_name(line['client_id'])
        for error in line.get('errors', ()):
            response = {'api': line['api'], 'errorMessage': error['message']}
            if (self._concealer if line['settings_known'] else Concealer(sees_requests=False)).conceal(response):
                error['message'], line['has_mask'] = response['errorMessage'], True
            for subject in error['subjects']:
                subject[:] = (concealed_name(one) if isinstance(one, str) else one for one in subject)


def exchange_of(line: Json, inputs: Inputs) -> Exchange:
    request_file, request_frame = (
        reading.locate(inputs, line['request_frame']) if line['request_frame'] else (None, None)
    )
    response_file, response_frame = (
        reading.locate(inputs, line['response_frame']) if 'response_frame' in line else (None, None)
    )
    return {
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
        'correlation_id': line['correlation_id'],
        'response_ms': line.get('response_ms'),
        'max_wait_ms': line['max_wait_ms'],
        'queue_ms': line.get('queue_ms'),
        'request': line['request'],
        'response': line.get('response'),
        'outcome': line['outcome'],
        'unpaired': exchange_lines.why_unpaired(line),
        'after_close': 'after_close' in line,
        'routine': 'errors' in line and all(error['routine'] for error in line['errors']),
        'errors': [
            {
                'error': error['error'],
                'topic': topic,
                'partition': partition,
                'group': group,
                'message': error['message'],
            }
            for error in line.get('errors', ())
            for topic, partition, group in error['subjects']
        ],
    }
