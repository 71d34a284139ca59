"""Relates the messages of `explain --frame` to their exchanges, which `tshark -z kafka,list` prints.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import re
from typing import NamedTuple

from kafkashark.base.program import INVALID, Failure
from kafkashark.cli import exchange_lines, listing, reading
from kafkashark.cli.inputs import Inputs
from kafkashark.concealing import secret_apis
from kafkashark.concealing.message_secrets import Concealer, Json
from kafkashark.tshark import channel
from kafkashark.tshark.runner import WITHOUT_CAUSES

# The frames that --pair reads after the last chosen one. They are many, so that it rarely has to read again, even for a
# long poll on a busy broker.
SEARCH_MARGIN = 200_000
LINKED_FRAME = re.compile(r'(?<=: )[1-9]\d*')  # in Wireshark's label of a frame number, such as "Produced in: 12"


class Key(NamedTuple):
    """Identifies a message in the lines of both kafka,wire and kafka,list."""

    frame: int  # as tshark counts it, across all files
    stream: int
    correlation_id: int | None


def key_of(line: Json) -> Key:
    """Return the key of a line of kafka,wire. It has no correlation ID if the API is unknown, as in kafka,list."""
    correlation_id = None
    if line.get('api') and line.get('header'):
        correlation_id = line['header'].get('correlationId')
    return Key(line['frame'], line['stream'], correlation_id)


def key_in(exchange: channel.Exchange, frame: int) -> Key:
    """Return the key of the request or the response in a line of kafka,list, given that message's frame."""
    return Key(frame, exchange['stream'], exchange['correlation_id'])


def is_chosen(frame: int, chosen: list[range], inputs: Inputs) -> bool:
    """Return whether --frame names one of tshark's frames. With several files, it names frames within each file."""
    _, number = reading.locate(inputs, frame)
    return any(number in frames for frames in chosen)


def selectors(ranges: list[range]) -> list[str]:
    return [f'kafka,only,frames={frames[0]}-{frames[-1]}' for frames in ranges]


def locate_links(rows: list[Json], inputs: Inputs) -> None:
    """With several files, change each link to a frame from tshark's number to a text such as "2 of b.pcap"."""
    if len(inputs.names) == 1:
        return

    def cite(number: re.Match[str]) -> str:
        return reading.cite(inputs, int(number[0]))

    for row in rows:
        if row.get('frame_link'):
            row['label'] = LINKED_FRAME.sub(cite, row['label'], count=1)


def describe(line: Json, exchange: channel.Exchange | None, inputs: Inputs) -> str:
    """Return a sentence with a message's client, the frame of its request or response, and the response time.

    The line of a response has these facts itself. For a request they come from `exchange`, if that is known.
    """
    words = [f'Client {line["client_id"]}' if line['client_id'] else 'No client ID']
    response_ms = None
    if line['direction'] != 'request':
        if 'probable_api' in line:
            return 'Its request was not captured. It is probably of this API, but its bytes also fit another'
        if not line.get('request_frame'):
            return 'Its request was not captured'
        words.append('request in frame ' + reading.cite(inputs, line['request_frame']))
        response_ms = line.get('response_ms')
    elif exchange:
        if exchange.get('response_frame'):
            words.append('response in frame ' + reading.cite(inputs, exchange['response_frame']))
        else:
            words.append(exchange_lines.why_unpaired(exchange) or '')
        response_ms = exchange.get('response_ms')
    if response_ms is not None:
        words.append(f'response time {response_ms:.3f} ms')
    return ', '.join(words)


def are_settings_known(exchange: channel.Exchange) -> bool:
    """Return whether kafka,list has printed all settings of the request that an error message could quote."""
    if exchange['outcome'] == 'unknown':
        return False
    if 'settings_known' in exchange:  # only a line with errors has this key
        return exchange['settings_known']
    return bool(exchange['request_frame'])


def may_depend_on_later_frames(exchange: channel.Exchange) -> bool:
    """Return whether the rest of the capture could complete an exchange, or reveal that it has a secret."""
    has_both_messages = exchange['request_frame'] and exchange.get('response_frame')
    if not has_both_messages or 'incomplete' in exchange:
        return True
    return secret_apis.quotes_settings(exchange.get('api'))


class Search(listing.Printing):
    """A pass for --pair, which finds both messages of each chosen exchange."""

    ending_signals = ()
    preferences = WITHOUT_CAUSES

    def __init__(self, arguments: argparse.Namespace, inputs: Inputs) -> None:
        if inputs.has_pipe:
            raise Failure('--pair needs to read the capture twice; save it to a file', INVALID)
        self._frames: list[range] = arguments.frame
        statistics = [exchange_lines.STATISTIC]
        limit = None
        if len(inputs.names) == 1:  # only then does tshark number the frames as the user does
            statistics += selectors(self._frames)
            limit = max(frames[-1] for frames in self._frames) + SEARCH_MARGIN
        super().__init__(arguments, inputs, statistics, frame_limit=limit)
        self.messages: set[Key] = set()
        self.concealer = Concealer()  # it learns the secret settings, which an error message may quote
        self._frames_read = 0
        self._needs_rest = False

    def run(self) -> None:
        """Fill `messages` and `concealer`. Read the whole capture only if SEARCH_MARGIN proves too small."""
        self.read(self._progress, 'Looking for the other message')
        if self.frame_limit is None or self._frames_read < self.frame_limit:
            return
        if self._needs_rest or not self.messages:
            self.messages = set()
            self.concealer = Concealer()
            self.read_again(None)

    def subscribe(self, router: channel.Router) -> None:
        super().subscribe(router)
        router.on(channel.Settings, self._add_settings)
        router.on(channel.Exchange, self._add_exchange)
        router.on(channel.ExchangeCounts, self._add_counts)

    def _add_settings(self, line: channel.Settings) -> None:
        self.concealer.conceal({'settings': line['settings']})

    def _add_counts(self, line: channel.ExchangeCounts) -> None:
        self._frames_read = line['frames']

    def _add_exchange(self, exchange: channel.Exchange) -> None:
        frames = [frame for frame in (exchange['request_frame'], exchange.get('response_frame')) if frame]
        if not any(is_chosen(frame, self._frames, self.inputs) for frame in frames):
            return
        self.messages.update(key_in(exchange, frame) for frame in frames)
        if may_depend_on_later_frames(exchange):
            self._needs_rest = True
        # An error message may quote a secret setting of its request. If some settings are unknown, the concealer
        # must not rely on those that it has learned.
        if not are_settings_known(exchange):
            self.concealer = Concealer(sees_requests=False)
