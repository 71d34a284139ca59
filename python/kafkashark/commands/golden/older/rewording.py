"""Removes the differences in wording between a stored text and a new one.

Any release of the plugin or of Wireshark may reword its labels. That affects the texts that copy them: those of
--exact, and those of any kind that were written with kafka.wire_tree.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Callable, Iterable, Iterator

from .. import outline, pdml, stable
from ..comparison import Comparison
from ..diff import Sides
from ..source import Source
from ..stored import Text
from .compact_lines import CompactLines
from .wire_rows import PlainWireRows, StableWireRows, WireRows


def values_only(sides: Sides, rewrite: Callable[[Iterable[str]], Iterator[str]]) -> Sides:
    """Rewrite both texts if they differ. The stored one comes first, because `rewrite` learns its wording."""
    if not sides.differ():
        return sides
    stored = Text.of_lines(rewrite(sides.stored))
    new = Text.of_lines(rewrite(sides.new))
    return Sides(stored, new, f'{sides.name} (values only)')


def of_plain_texts(source: Source, sides: Sides) -> Sides:
    if pdml.layout_of(source.options) == pdml.WIRE:
        return values_only(sides, PlainWireRows())
    return sides


def of_stable_texts(source: Source, sides: Sides) -> Sides:
    if pdml.layout_of(source.options) == pdml.WIRE:
        return values_only(sides, StableWireRows())
    return sides


def of_exact_texts(source: Source, sides: Sides) -> Sides:
    layout = pdml.layout_of(source.options)
    if layout == pdml.WIRE:
        sides = values_only(sides, WireRows())
    elif layout == pdml.COMPACT:
        sides = values_only(sides, CompactLines(source.inspect))
    reworded = Comparison(source.inspect).in_stored_wording(sides.stored, sides.new)
    return sides._replace(new=Text.of_lines(reworded))


def without_broker_heartbeats(stable_text: Iterable[str]) -> Iterator[str]:
    """Leave out the BrokerHeartbeat requests, each of which earlier releases have listed."""
    for title, lines in outline.sections(stable_text):
        if title.kind == stable.SUMMARY:
            yield from (line for line in lines if outline.api_in(line) != 'BrokerHeartbeat')
        elif (title.api, title.kind) != ('BrokerHeartbeat', 'Request'):
            yield from lines
