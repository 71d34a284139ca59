"""Compares texts of `golden --exact` by their fields and values, so that a stored one survives a change of wording.

    a field          must be in both texts, with the same name and value
    a summary        is the Info column, or a label of an item with fields below it; only its name is compared
    a computed item  is in brackets. If the stored text has it, the new one must too, with the same value
    an expert info   likewise, with the same severity and group. A new one is a difference if it reports damage

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import difflib
import enum
import itertools
import re
from collections.abc import Callable, Iterable, Iterator

from .. import item_text, tree, values
from ..inspection import CUT_MARK, Inspection, beginning
from . import wording

FRAME = re.compile(r'frame (\d+): ')
OUR_LAYER = re.compile(r'Kafka(?! diagnosis)|\[\D')  # the latter is a remark such as [Malformed Packet]
EXPERT = re.compile(r'\[ ?(?:\[(?:truncated|…)\] ?)?Expert Info \((\w+/[^)]+)\)')
DAMAGE = re.compile(r'.*/(Malformed|Undecoded|Checksum|Reassemble|Dissector bug)')
END_OF_NAME = re.compile(r': |:$|, | \(')
TAGGED_FIELD = re.compile(r'Tag \d+(,.*)?|tagged_field(\[\d+\])?')  # format 2 has their positions instead of their tags
PART_LENGTHS = 'key length', 'value length'  # format 2 lacks these, or has them as `length` below the key or value
# The fields below these do not show all of their bytes.
CONTENTS = 'key', 'value', 'Bearer token'


class Kind(enum.Enum):
    FIELD = enum.auto()
    SUMMARY = enum.auto()
    COMPUTED = enum.auto()
    EXPERT = enum.auto()
    OTHER_LAYER = enum.auto()


@dataclasses.dataclass(slots=True, eq=False)
class Item:
    line: str
    children: list['Item']
    kind: Kind = Kind.FIELD
    name: str = ''  # of an expert info, its severity and group
    value: str = ''
    is_cut: bool = False  # by Wireshark

    def lines(self) -> Iterator[str]:
        yield self.line
        for child in self.children:
            yield from child.lines()

    @property
    def is_on_wire(self) -> bool:
        return self.kind in (Kind.FIELD, Kind.SUMMARY)

    @property
    def is_content(self) -> bool:
        """Return whether its parent only summarizes it."""
        return self.is_on_wire and self.name.partition(' ')[0] != 'length' and not item_text.BITS.match(self.name)


def classify(item: Item, depth: int) -> None:
    label = item.line.lstrip(' ')
    start, _, item.value = label.partition(': ')
    item.name = CUT_MARK.sub('', start)
    item.is_cut = item.name != start
    if depth == 0:
        item.kind = Kind.SUMMARY
    elif depth == 1 and not OUR_LAYER.match(label):
        item.kind = Kind.OTHER_LAYER
    elif depth == 1:
        title = item_text.TITLE.match(label)
        item.kind, item.name = Kind.SUMMARY, title[1] if title and title[2] else END_OF_NAME.split(label)[0]
    elif expert := EXPERT.match(label):
        item.kind, item.name = Kind.EXPERT, expert[1]
    elif any(child.is_content for child in item.children):
        item.kind = Kind.SUMMARY
        item.name = 'tagged_field' if TAGGED_FIELD.fullmatch(item.name) else END_OF_NAME.split(item.name)[0]
    elif (own := next(iter(item.children), None)) and own.kind is Kind.EXPERT and is_text_of(own, label):
        item.kind, item.name, item.value = Kind.EXPERT, own.name, label
    elif label.startswith('[') and label.endswith(']') and not CUT_MARK.match(label):
        item.kind, item.value = Kind.COMPUTED, item.value.removesuffix(']')
    elif TAGGED_FIELD.fullmatch(item.name):
        item.name, item.value = 'tagged_field', ''


def is_text_of(expert: Item, label: str) -> bool:
    """Return whether an item is there only for this expert info."""
    return any(beginning(line.line) == beginning(label) for line in expert.children)


def parsed(lines: list[str]) -> Item:
    """Return the tree of a frame."""
    path = [Item(lines[0], [])]
    for line in [*lines[1:], None]:
        depth = max((len(line) - len(line.lstrip(' '))) // len(tree.INDENT), 1) if line is not None else 1
        while len(path) > depth:
            classify(path.pop(), len(path))
        if line is not None:
            path[-1].children.append(item := Item(line, []))
            path.append(item)
    classify(path[0], 0)
    return path[0]


def aligned(stored: list[Item], current: list[Item]) -> dict[Item, Item]:
    """Return the stored item for each current one that has its name and its place."""
    old, new = [item.name for item in stored], [item.name for item in current]
    same = next((at for at, pair in enumerate(zip(old, new, strict=False)) if pair[0] != pair[1]), None)
    pairs = dict(zip(current[:same], stored[:same], strict=False))
    if same is not None:
        for start, new_start, size in difflib.SequenceMatcher(None, old[same:], new[same:]).get_matching_blocks():
            pairs.update((current[same + new_start + at], stored[same + start + at]) for at in range(size))
    return pairs


def counterparts(stored: Item, current: Item) -> dict[Item, Item]:
    """Pair the children. The fields have an order; a release may move other items, and rename computed ones."""
    pairs = aligned(*([child for child in parent.children if child.is_on_wire] for parent in (stored, current)))
    rest = [child for child in stored.children if child.kind in (Kind.COMPUTED, Kind.EXPERT)]
    keys: list[Callable[[Item], object]] = [
        lambda item: item.line,
        lambda item: (item.kind, item.name, bool(item.children) and item.children[0].kind),
        lambda item: item.kind is Kind.COMPUTED and item.value or item,
    ]
    for key in keys:
        for child in (child for child in current.children if rest and not child.is_on_wire and child not in pairs):
            if found := next((one for one in rest if key(one) == key(child)), None):
                rest.remove(found)
                pairs[child] = found
    return pairs


def is_dispensable(stored: Item) -> bool:
    """Return whether a new text may lack an item."""
    is_no_time = (
        stored.kind is Kind.COMPUTED and stored.value.endswith('seconds') and not wording.quantity(stored.value)
    )
    return is_no_time or stored.kind is Kind.OTHER_LAYER


def is_addition(current: Item) -> bool:
    """Return whether a stored text may lack an item."""
    if current.is_on_wire:
        return current.name in PART_LENGTHS
    return current.kind is not Kind.EXPERT or not DAMAGE.fullmatch(current.name)


def move_lengths_inside(current: Item, pairs: dict[Item, Item]) -> None:
    """Put the length of a decoded key or value where a text of format 2 has it."""
    for length, part in itertools.pairwise(list(current.children)):
        if length.name in PART_LENGTHS and length not in pairs and part in pairs:
            old, new = (sum(one.name == 'length' for one in item.children) for item in (pairs[part], part))
            if old > new:
                line = f'{length.line.partition(length.name)[0]}{tree.INDENT}length: {length.value}'
                part.children.insert(0, Item(line, [], Kind.FIELD, 'length', length.value))


def form_of(content: str) -> str:
    """Return how a key, value or token is written, or nothing if its label is only a summary."""
    if wording.HEX.fullmatch(content) or values.stated(content) == content:
        return 'digits'
    return content[0] if content.startswith(('"', '{', '[', 'ey')) else ''


class Comparison:
    """`inspect` reads the capture again, so it is only called for a line that differs."""

    def __init__(self, inspect: Callable[[], Inspection]) -> None:
        self._inspect = inspect

    def _has_same_value(self, stored: Item, current: Item) -> bool:
        old, new = stored.value, current.value
        if (
            old == new
            or wording.is_beginning(old, stored.is_cut, new)
            or wording.is_beginning(new, current.is_cut, old)
        ):
            return True
        return wording.is_same_quantity(old, new) and current.line.lstrip(' ') not in self._inspect().strings

    def _is_same(self, stored: Item, current: Item) -> bool:
        old, new = stored.value, current.value
        if Kind.SUMMARY in (stored.kind, current.kind):
            is_content = current.name in CONTENTS and form_of(old) and form_of(old) == form_of(new)
            return not is_content or self._has_same_value(stored, current)
        if current.kind is Kind.EXPERT:  # an item of its own may be all that shows a number, such as an unknown API key
            is_attached = bool(EXPERT.match(current.line.lstrip(' ')))
            return is_attached or wording.has_same_numbers(old, new) or self._inspect().is_finding(new)
        is_sentence = current.kind is Kind.COMPUTED and ' ' in old and ' ' in new and wording.quantity(old) is None
        return self._has_same_value(stored, current) or is_sentence and wording.has_same_numbers(old, new)

    def _reworded(self, stored: Item, current: Item) -> Iterator[str]:
        is_same = stored.line == current.line or self._is_same(stored, current)
        if current.kind is Kind.EXPERT:
            yield from (stored if is_same else current).lines()
            return
        yield stored.line if is_same else current.line
        if not stored.children and not current.children:
            return
        pairs = counterparts(stored, current)
        move_lengths_inside(current, pairs)
        # What is new follows the item before it, in the order of the stored text.
        paired = {old: new for new, old in pairs.items()}
        added: dict[Item, list[Item]] = {}
        before = stored
        for child in current.children:
            if child in pairs:
                before = pairs[child]
            elif not is_addition(child):
                added.setdefault(before, []).append(child)
        for old in stored, *stored.children:
            if old in paired:
                yield from self._reworded(old, paired[old])
            elif old is not stored and is_dispensable(old):
                yield from old.lines()
            for child in added.get(old, ()):
                yield from child.lines()

    def in_stored_wording(self, stored: Iterable[str], current: Iterable[str]) -> Iterator[str]:
        """Yield the current text with the stored lines wherever they say the same, so a diff shows only the rest."""
        old_frames = numbered_frames(stored)
        old_number, old = next(old_frames, (None, []))
        for number, new in numbered_frames(current):
            while old_number is not None and old_number < number:
                old_number, old = next(old_frames, (None, []))
            yield from self._reworded(parsed(old), parsed(new)) if old_number == number > 0 and old != new else new


def numbered_frames(lines: Iterable[str]) -> Iterator[tuple[int, list[str]]]:
    """Yield the number and the lines of each frame. What precedes the first one has the number 0."""
    number = 0

    def number_at(line: str) -> int:
        nonlocal number
        number = int(match[1]) if (match := FRAME.match(line)) else number
        return number

    return ((key, list(group)) for key, group in itertools.groupby(lines, number_at))
