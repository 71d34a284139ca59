"""The sentences that tell the user what was taken from a pasted text, what was left out, or why nothing was taken.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
import itertools
from collections.abc import Collection

from kafkashark.base.program import counted
from kafkashark.capture import file_kinds, file_names

from . import structures
from .dumps import BINARY, MAX_NUMBER, Dump
from .messages import Conversation
from .trials import Kind


def places(dumps: Collection[Dump]) -> str:
    """Return where dumps are. Those on adjacent lines are one place."""
    found: list[Dump] = []
    count = end = 0
    for before, dump in zip([None, *dumps], dumps, strict=False):
        if not before or dump.source != before.source or dump.line > end + 1:
            count, end = count + 1, 0
            found += [dataclasses.replace(dump)] * (count <= file_names.MAX_LISTED)
        end = max(end, dump.last_line)
        if count == len(found):
            found[-1].last_line = end
    return ', '.join(dump.place for dump in found) + f' and {count - len(found):,} more places' * (count > len(found))


def total(dumps: Collection[Dump]) -> str:
    return counted(sum(len(dump.data) for dump in dumps), 'byte')


def account(dumps: list[Dump], used: Collection[Dump], how: str, reason: str) -> list[str]:
    """Return the sentences that name every dump as read or as left out. `reason` is the usual one for the latter."""
    notations = ', '.join(dict.fromkeys(dump.notation for dump in used))
    notes = [f'read {total(used)} ({notations})' + f' in {places(used)}' * any(dump.place for dump in used) + how]
    others: dict[str, list[Dump]] = {}
    for dump in itertools.filterfalse(set(used).__contains__, dumps):
        others.setdefault(dump.fault or reason, []).append(dump)
    notes += [f'left out {total(some)} that {why}: {places(some)}' for why, some in others.items()]
    return notes + [dump.remark(lost_rows(dump)) for dump in used if dump.skipped][:1]


def lost_rows(dump: Dump) -> str:
    return f'the table does not begin at the offset 0, so its first {counted(dump.skipped, "byte")} are missing'


def subject(dump: Dump) -> str:
    return f'the {total([dump])} ({dump.notation})'


def refusal_of(conversation: Conversation, dump: Dump, kind: Kind | None) -> str | None:
    """Return why a dump is no message; None if it may be any number in a log."""
    if dump.skipped:
        return dump.remark(f'{lost_rows(dump)}. Paste it from its first row')
    if kind:
        return dump.remark(f'nothing of {subject(dump)} decodes as a {kind}, with or without size and header')
    if structures.has_records_header(dump.data):
        records = structures.records_in(dump.data).name
        if dump.missing != 0 or structures.batch_size(dump.data) <= len(dump.data) or records == 'RecordBatch':
            problem = f'begin like a {records}, but it is cut short or its CRC is wrong'
            return dump.remark(f'{subject(dump)} {problem}. Use kafkashark explain --as {records}')
    guess = conversation.guess(dump, is_needed=True)
    if not any(guess) and (rows := dump.rows()) and any(first := conversation.guess(rows[0], is_needed=True)):
        dump, guess = rows[0], first
    if not (dump.is_explicit or dump.is_stream or len(dump.data) > (MAX_NUMBER // 2 if any(guess) else MAX_NUMBER)):
        return None
    problem = f'{file_kinds.NO_CAPTURE}, and ' * (dump.notation == BINARY)
    problem += f'{subject(dump)} are neither a request nor the response to one'
    return dump.remark(f'{problem}. {guess.advice()}')
