"""Lets the plugin dissect the samples of the protocol reference. One run of tshark takes any number of pages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import json
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base import program
from kafkashark.base.program import Failure
from kafkashark.pasted.capture import Connection, Generated, Packet, Structure, exported_ip
from kafkashark.tshark.runner import Tshark

from .layout import Message
from .subjects import Subject

PREFERENCES = ['-dtcp.port==9092,kafka', '-okafka.headers_only:FALSE', '-okafka.decompress:TRUE']


class Choice(NamedTuple):
    """Identifies a page of the reference. With `has_tags`, its samples contain every tagged field."""

    subject: Subject
    version: int
    has_tags: bool = False

    def packets(self, number: int) -> Iterator[Packet]:
        """Yield packets with the samples of the page. `number` gives each page a TCP connection of its own."""
        samples = self.subject.samples(self.version, self.has_tags)
        if self.subject.is_structure:
            part = self.subject.parts[0]
            framing = part.by_version[self.version].framing
            yield from Structure(part.name, self.version, framing, samples[0]).packets()
            return
        connection = Connection(number)
        for index, sample in enumerate(samples):
            is_request = index == 0
            yield from exported_ip(connection.send(is_request, sample))


def without_analysis(text: bytes) -> Message:
    """Return a sample without expert infos and computed rows, which would be about its made-up values."""
    line = json.loads(text)
    fault = line.get('malformed') or line.get('undecoded')
    if fault:
        program.warn(f'the plugin that tshark loads may be of another release: {line["title"]}: {fault}')
    line['rows'] = [row for row in line['rows'] if 'severity' not in row and not row.get('computed')]
    return Message(line)


def dissected(choices: list[Choice], decoding: list[str]) -> Iterator[list[Message]]:
    """Return an iterator over the messages of each page. Raise Failure at once if tshark has not decoded them all."""
    packets: list[Packet] = []
    for number, choice in enumerate(choices):
        packets += choice.packets(number)
    tshark = Tshark(Generated(lambda: packets), ['-q', '-n', *PREFERENCES, *decoding, '-zkafka,wire'])
    with tshark.output() as output:
        lines = [line for line in output if line.endswith(b'\n')]
    counts = [len(choice.subject.parts) for choice in choices]  # of the messages of each page
    if len(lines) != sum(counts):
        advice = 'tshark has not decoded the samples; check its preferences, and the release of its plugin'
        raise Failure(tshark.message if tshark.status else advice)
    messages = map(without_analysis, lines)
    return (list(itertools.islice(messages, count)) for count in counts)
