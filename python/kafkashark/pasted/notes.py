"""The sentences that tell the user what was taken from a pasted text, what was left out, or why nothing was taken.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses

from kafkashark.base.program import counted
from kafkashark.capture import file_kinds, file_names

from . import structures
from .dumps import BINARY, Dump
from .messages import Conversation
from .trials import Kind

MAX_NUMBER = 20  # bytes; hex within a log's line that is no longer may be a number, an ID or a hash


def places(dumps: list[Dump]) -> str:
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


def taken(dumps: list[Dump]) -> str:
    """Return the sentence that says what was read: how many bytes, in which notations, and in which lines."""
    notations = ', '.join(dict.fromkeys(dump.notation for dump in dumps))
    size = counted(sum(len(dump.data) for dump in dumps), 'byte')
    return f'read {size} ({notations})' + f' in {places(dumps)}' * bool(dumps[0].place)


def left_out(dumps: list[Dump], reason: str) -> list[str]:
    size = counted(sum(len(dump.data) for dump in dumps), 'byte')
    return [f'left out {size} that {reason}: {places(dumps)}'] if dumps else []


def subject(dump: Dump) -> str:
    return f'the {counted(len(dump.data), "byte")} ({dump.notation})'


def refusal_of(conversation: Conversation, kind: Kind | None) -> str | None:
    """Return why the most promising dump is no message; None if it may be any number in a log."""
    if not (dump := max(conversation.left_out, key=lambda one: (one.is_explicit, len(one.data)), default=None)):
        return None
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
