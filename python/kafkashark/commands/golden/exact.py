"""Writes the text of `golden --exact`: Kafka's layers of each frame, as tshark prints them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import re
from collections.abc import Iterator

from kafkashark.base.program import Failure
from kafkashark.cli.selection import Selection

from . import pdml, reader, tree

# The layers that carry Kafka's messages
OTHERS = re.compile(
    r'Frame \d+: |Ethernet II, |Linux cooked capture|Raw packet data|Null/Loopback|Internet Protocol Version \d, '
    r'|Transmission Control Protocol, |Transport Layer Security|\[\d+ Reassembled (TCP Segments|TLS segments) '
)
LOST_ELEMENTS = re.compile(r' +\[The remaining (?!contents)[a-z ]+ not shown;')


def layers(lines: list[str]) -> list[list[str]]:
    """Return the lines of each layer of a frame that is ours."""
    found: list[list[str]] = []
    for line in lines:
        if line.startswith(' ') and found:
            found[-1].append(line)
        else:
            found.append([line])
    return [layer for layer in found if not OTHERS.match(layer[0])]


def frames(capture: str, options: list[str]) -> Iterator[tuple[str, list[list[str]]]]:
    """Yield for each frame a line with its number and the Info column, and its layers."""
    options = [*options, '-P', '-O', 'kafka', '-o', 'gui.column.format:"No.","%m","Info","%i"']
    with pdml.output_of(capture, options) as output:
        for _, frame in itertools.groupby(output, key=b'\n'.__eq__):
            summary, *rest = b''.join(frame).decode('utf-8', 'replace').strip('\n').split('\n')
            if summary:
                yield re.sub(r'^ *(\d+) ', r'frame \1: ', summary), layers(rest)


def lines(capture: str, options: list[str], selection: Selection | None = None) -> Iterator[str]:
    is_selected = reader.frame_test(capture, options, selection)
    for summary, shown in frames(capture, options):
        if not is_selected(summary.removeprefix('frame ').partition(':')[0]):
            continue
        yield summary
        for line in itertools.chain(*shown):
            if LOST_ELEMENTS.match(line):
                raise Failure(tree.INCOMPLETE)
            yield tree.INDENT + line
