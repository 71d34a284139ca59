"""Relates the messages of `explain --frame` to their exchanges, which `tshark -z kafka,list` prints.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import json
import re

from kafkashark.base.program import INVALID, Failure
from kafkashark.cli import exchange_lines, listing, reading
from kafkashark.cli.inputs import Inputs
from kafkashark.concealing.message_secrets import Concealer, Json
from kafkashark.tshark.runner import WITHOUT_CAUSES

Key = tuple[int, int, int | None]  # of a message: its frame in tshark, its TCP stream and its correlation ID
FRAMES = 'request_frame', 'response_frame'


def key_of(line: Json) -> Key:
    """Take a line of kafka,wire."""
    header = line.get('header') if line.get('api') else None
    return line['frame'], line['stream'], (header or {}).get('correlationId')


def key_in(exchange: Json, frame: str) -> Key:
    return exchange[frame], exchange['stream'], exchange['correlation_id']


def is_chosen(frame: int, chosen: list[range], inputs: Inputs) -> bool:
    _, number = reading.locate(inputs, frame)
    return any(number in frames for frames in chosen)


def selectors(frames: list[range]) -> list[str]:
    return [f'kafka,only,frames={one[0]}-{one[-1]}' for one in frames]


def locate_links(rows: list[Json], inputs: Inputs) -> None:
    """With several files, give the rows that link to a frame its file, and its number there."""
    for row in rows if len(inputs.names) > 1 else ():
        if row.get('frame_link') and (number := re.search(r'(?<=: )[1-9]\d*', row['label'])):
            row['label'] = row['label'].replace(number[0], reading.cite(inputs, int(number[0])), 1)


def describe(line: Json, exchange: Json | None, inputs: Inputs) -> str:
    """Name the client, the other frame and the response time. Only a request needs `exchange`."""
    words = [f'Client {line["client_id"]}' if line['client_id'] else 'No client ID']
    other, facts = ('response', exchange or {}) if line['direction'] == 'request' else ('request', line)
    if frame := facts.get(f'{other}_frame'):
        words.append(f'{other} in frame {reading.cite(inputs, frame)}')
    elif other == 'request':
        return 'Its request was not captured'
    elif exchange:
        words.append(exchange_lines.why_unpaired(exchange) or '')
    if facts.get('response_ms') is not None:
        words.append(f'response time {facts["response_ms"]:.3f} ms')
    return ', '.join(words)


class Search(listing.Printing):
    """A pass for --pair, which finds both messages of each chosen exchange."""

    ending_signals = ()
    preferences = WITHOUT_CAUSES

    def __init__(self, arguments: argparse.Namespace, inputs: Inputs) -> None:
        if inputs.has_pipe:
            raise Failure('--pair needs to read the capture twice; save it to a file', INVALID)
        self._frames: list[range] = arguments.frame
        narrowing = selectors(self._frames) if len(inputs.names) == 1 else []
        super().__init__(arguments, inputs, [exchange_lines.STATISTIC, *narrowing])
        self.messages: set[Key] = set()
        self.concealer = Concealer()  # it learns the secret settings, which an error message may quote
        self.read(self._progress, 'Looking for the other message')

    def add_line(self, line: bytes) -> None:
        exchange = json.loads(line)
        if line.startswith(exchange_lines.SETTINGS):
            self.concealer.conceal(exchange)
        keys = [key_in(exchange, frame) for frame in FRAMES if exchange.get(frame)]
        if any(is_chosen(key[0], self._frames, self.inputs) for key in keys):
            self.messages.update(keys)
            if exchange['outcome'] == 'unknown' or not exchange.get('settings_known', exchange['request_frame']):
                self.concealer = Concealer(sees_requests=False)
