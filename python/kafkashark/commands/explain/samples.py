"""Lets the plugin dissect the samples of the protocol reference. One run of tshark takes any number of pages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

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
    """One page."""

    subject: Subject
    version: int
    has_tags: bool = False

    def packets(self, number: int) -> Iterator[Packet]:
        samples = self.subject.samples(self.version, self.has_tags)
        if self.subject.is_structure:
            part = self.subject.parts[0]
            yield from Structure(part.name, self.version, part.by_version[self.version].framing, samples[0]).packets()
            return
        connection = Connection(number)
        for is_request, sample in zip((True, False), samples, strict=False):
            yield from exported_ip(connection.send(is_request, sample))


def without_analysis(text: bytes) -> Message:
    """Return a sample without expert infos and computed rows, which would be about its made-up values."""
    line = json.loads(text)
    if fault := line.get('malformed') or line.get('undecoded'):
        program.warn(f'the plugin that tshark loads may be of another release: {line["title"]}: {fault}')
    line['rows'] = [row for row in line['rows'] if 'severity' not in row and not row.get('computed')]
    return Message(line)


def dissected(choices: list[Choice], decoding: list[str]) -> Iterator[list[Message]]:
    """Yield the messages of each page. Raises Failure."""
    packets = [packet for number, choice in enumerate(choices) for packet in choice.packets(number)]
    tshark = Tshark(Generated(lambda: packets), ['-q', '-n', *PREFERENCES, *decoding, '-zkafka,wire'])
    with tshark.output() as output:
        lines = [line for line in output if line.endswith(b'\n')]
    if len(lines) != sum(len(choice.subject.parts) for choice in choices):
        advice = 'tshark has not decoded the samples; check its preferences, and the release of its plugin'
        raise Failure(tshark.message if tshark.status else advice)
    messages = map(without_analysis, lines)
    return ([next(messages) for _ in choice.subject.parts] for choice in choices)
