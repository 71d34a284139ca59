"""Describes a field by how its values have behaved: as a constant, a counter, a few changes, or a range.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
from collections import defaultdict
from collections.abc import Iterator

from . import words
from .field_names import COUNTER, EMPTY, MEANINGFUL, NO_CHANGE_ROW, OPAQUE
from .fields import IN_SYNC, MAX_STEPS, Series, Table
from .words import NOWHERE, Place

MAX_GROUPS = 6  # of places with the same history


@dataclasses.dataclass
class FieldSummary:
    """What a field has done at all of its places."""

    name: str
    text: str
    is_constant: bool  # apart from the changes that have rows
    unusual: str  # `back` or `still` and the name, for a counter that does not just advance; else empty
    changes: list[tuple[float, Place, str]]  # those that get a row of their own


def has_change_rows(name: str, series: Series) -> bool:
    is_counter = COUNTER.fullmatch(name) and series.high is not None
    return 0 < series.changes <= MAX_STEPS and not is_counter and not NO_CHANGE_ROW.fullmatch(name)


def is_long(seconds: float, series: Series, min_seconds: float) -> bool:
    """Return whether a time without a change exceeds both the minimum and three of the value's usual intervals."""
    usual = (series.changed - series.began) / series.changes if series.changes > 2 else 0
    return seconds > max(min_seconds, 3 * usual)


def is_still(name: str, series: Series, min_seconds: float) -> bool:
    """An epoch or a generation normally stays as it is."""
    return not name.endswith(('Epoch', 'Id')) and is_long(series.seen - series.changed, series, min_seconds)


def history(name: str, series: Series, min_seconds: float) -> str:
    first, last = words.value_text(series.first), words.value_text(series.value)
    if not series.changes:  # Exchanges that have crossed may differ without a change.
        return first if series.low == series.high else f'{series.low}..{series.high}'
    if has_change_rows(name, series):
        return f'{first} at first'
    if series.high is None:
        values = list(dict.fromkeys([first, *(words.value_text(step[2]) for step in series.steps), last]))
        if len(values) > MAX_STEPS:
            values[MAX_STEPS - 1 : -1] = ['…']
        return ' | '.join(values) + (f' ({series.changes} changes)' if series.changes > 1 else '')
    if series.backs and not COUNTER.fullmatch(name):
        return f'{series.low}..{series.high}'
    notes = []
    if series.back:
        time, old, new = series.back
        notes.append(f'back {f"×{series.backs}, first " if series.backs > 1 else ""}{old}→{new} at {time:.1f}')
        if series.backs > 1 and series.high > max(series.value, old):
            notes.append(f'highest {series.high}')
    if is_still(name, series, min_seconds):
        notes.append(f'still since {series.changed:.1f}')
    return f'{first}→{last}' + (f' ({", ".join(notes)})' if notes else '')


def list_groups(groups: dict[str, list[Place]], limit: int) -> str:
    """Return a list such as `orders[0]=5, [1,2]=7`. A note that all values share comes once, at the end."""
    notes = {text.partition(' (')[2] for text in groups}
    shared = notes.pop() if len(notes) == 1 < len(groups) else ''
    parts, previous = [], ''
    for text, found in list(groups.items())[:limit]:
        where = words.places(found)
        topic = where.partition('[')[0] if where.count('[') == 1 and where.endswith(']') else ''
        where = where.removeprefix(topic) if topic == previous else where
        value = text.removesuffix(f' ({shared}')
        parts.append(f'{where}={value}' if where else value)
        previous = topic
    rest = sum(map(len, list(groups.values())[limit:]))
    return ', '.join(parts) + (f' and {rest} more' if rest else '') + (f' (all {shared}' if shared else '')


def describe(name: str, found: dict[Place, Series], is_everywhere: bool, start: float, min_seconds: float) -> str:
    """A beginning long after `start`, a standstill or an early end is mentioned from `min_seconds` on."""
    changes, sample = max(one.changes for one in found.values()), next(iter(found.values()))
    is_uniform = not changes and len({(one.first, one.low) for one in found.values()}) == 1
    if name in OPAQUE and NO_CHANGE_ROW.fullmatch(name):
        return f'{name} changes' + (f' ×{changes}' if changes > 1 else '')
    if name.endswith('Message'):  # such texts are long, and differ in their numbers
        return f'{name}={words.value_text(sample.first or sample.value)}' + ('' if is_uniform else ' (and others)')
    is_counter = COUNTER.fullmatch(name) and all(one.high is not None for one in found.values())
    began, ended = min(one.began for one in found.values()), max(one.seen for one in found.values())
    of_partitions = all(partition is not None for _, _, partition in found)
    if (
        found.keys() == {NOWHERE}
        or is_uniform
        and is_everywhere
        and of_partitions
        and not is_counter
        and name != 'leaderId'
    ):
        is_late = is_long(began - start, sample, min_seconds)
        return f'{name}={history(name, sample, min_seconds)}' + f' (from {began:.1f})' * is_late

    groups: dict[str, list[Place]] = defaultdict(list)
    for place in sorted(found, key=lambda place: (place[0], place[1], place[2] or 0)):
        series = found[place]
        text = history(name, series, min_seconds)
        if is_long(series.began - began, series, min_seconds):
            text += f' (from {series.began:.1f})'
        if is_long(ended - series.seen, series, min_seconds):
            text += f' (until {series.seen:.1f})'
        groups[text].append(place)
    if len(groups) <= MAX_GROUPS or not is_counter or not changes:
        return f'{name}: {list_groups(groups, MAX_GROUPS)}'
    # Among many partitions, one that rests is an exception only if most do not.
    odd = {text: places for text, places in groups.items() if '(' in text or '→' not in text}
    if 4 * sum(map(len, odd.values())) > len(found):
        odd = {text: places for text, places in odd.items() if '(back' in text}
    moving = [one.value - max(one.first, 0) for one in found.values() if one.changes]
    text = f'{name}: {len(moving)} of {len(found)} partitions move, by {sum(moving):,} in all'
    return f'{text}, with {list_groups(odd, MAX_GROUPS // 2)}' if odd else text


def describe_change(name: str, old: object, new: object) -> str:
    """The value of a leader includes the replicas that are in sync, which may be all that has changed."""
    if name == 'leaderId':
        (leader, _, before), (successor, _, after) = (
            str(one).removesuffix(')').partition(IN_SYNC) for one in (old, new)
        )
        if leader == successor:
            name, old, new = 'isrNodes', before or 'all', after or 'all'
    return f'{name} {words.value_text(old)} → {words.value_text(new)}'


def summarize(table: Table, min_seconds: float) -> Iterator[FieldSummary]:
    """Yield the fields in the order of the wire, without those that are always empty."""
    by_name: dict[str, dict[Place, Series]] = defaultdict(dict)
    sometimes_empty = set()
    start = min((series.began for fields in table.values() for series in fields.values()), default=0)
    for place, fields in table.items():
        for name, series in fields.items():
            if series.changes or (series.first not in EMPTY and name not in OPAQUE) or MEANINGFUL.fullmatch(name):
                by_name[name][place] = series
            else:
                sometimes_empty.add(name)
    for name, found in by_name.items():
        changes = [
            (time, place, describe_change(name, old, new))
            for place, series in found.items()
            if has_change_rows(name, series)
            for time, old, new in series.steps
        ]
        is_constant = not any(series.changes and not has_change_rows(name, series) for series in found.values())
        unusual = ''
        if COUNTER.fullmatch(name) and any(series.backs for series in found.values()):
            unusual = f'back {name}'
        elif COUNTER.fullmatch(name) and any(is_still(name, series, min_seconds) for series in found.values()):
            unusual = f'still {name}'
        text = describe(name, found, name not in sometimes_empty, start, min_seconds)
        yield FieldSummary(name, text, is_constant, unusual, changes)
