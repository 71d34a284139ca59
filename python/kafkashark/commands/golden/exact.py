"""Writes the text of `golden --exact`: Kafka's layers of each frame, as tshark prints them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import re
from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.base.program import Failure
from kafkashark.cli.selection import Selection
from kafkashark.tshark import plugin

from . import experts, pdml, reader, tree

# The layers that carry Kafka's messages
OTHERS = re.compile(
    r'Frame \d+: |Ethernet II, |Linux cooked capture|Raw packet data|Null/Loopback|Internet Protocol Version \d, '
    r'|Transmission Control Protocol, |Transport Layer Security|\[\d+ Reassembled (TCP Segments|TLS segments) '
)


class Frame(NamedTuple):
    summary: str  # its number and the Info column, as in `frame 4: ApiVersions v3 Request`
    layers: list[list[str]]  # the lines of each


def layers(lines: list[str]) -> list[list[str]]:
    """Split the lines of a frame into its layers, and leave out those that only carry Kafka's messages."""
    found: list[list[str]] = []
    for line in lines:
        if line.startswith(' ') and found:
            found[-1].append(line)
        else:
            found.append([line])
    return [layer for layer in found if not OTHERS.match(layer[0])]


def frames(capture: str, options: list[str]) -> Iterator[Frame]:
    columns = 'gui.column.format:"No.","%m","Info","%i"'
    options = [*options, plugin.OWN_TOPICS, '-P', '-O', 'kafka', '-o', columns]
    with pdml.output_of(capture, options) as output:
        for is_blank, block in itertools.groupby(output, key=lambda line: line == b'\n'):
            if is_blank:  # blank lines separate the frames
                continue
            text = b''.join(block).decode('utf-8', 'replace')
            columns, *details = text.strip('\n').split('\n')
            summary = re.sub(r'^ *(\d+) ', r'frame \1: ', columns)
            yield Frame(summary, layers(details))


def lines(capture: str, options: list[str], selection: Selection | None = None) -> Iterator[str]:
    """Yield the lines of the selected frames. Raise Failure if the plugin has left out a part of one."""
    is_selected = reader.frame_test(capture, options, selection)
    for frame in frames(capture, options):
        number = frame.summary.removeprefix('frame ').partition(':')[0]
        if not is_selected(int(number)):
            continue
        yield frame.summary
        for line in itertools.chain.from_iterable(frame.layers):
            if experts.LOST_ELEMENTS_LINE.match(line):
                raise Failure(tree.INCOMPLETE)
            yield tree.INDENT + line
