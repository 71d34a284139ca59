"""Tells the user which dumps were read and which were left out, or why a text has no message.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import dataclasses
from collections.abc import Collection

from kafkashark.base.program import counted
from kafkashark.capture import file_kinds, file_names

from . import structures
from .dumps import BINARY, MAX_NUMBER, Dump
from .guessing import Guesses
from .trials import Kind


def places(dumps: Collection[Dump]) -> str:
    """Return a listing of the dumps' places, such as "lines 3-5". Dumps on adjacent lines share one place."""
    merged: list[Dump] = []  # a copy of the first dump in each place, which is extended to the place's last line
    for dump in dumps:
        if merged and dump.source == merged[-1].source and dump.line <= merged[-1].last_line + 1:
            merged[-1].last_line = max(merged[-1].last_line, dump.last_line)
        else:
            merged.append(dataclasses.replace(dump))
    return file_names.listing([dump.place for dump in merged])


def total_size(dumps: Collection[Dump]) -> str:
    return counted(sum(len(dump.data) for dump in dumps), 'byte')


def subject(dump: Dump) -> str:
    """Return words such as "the 31 bytes (hex)"."""
    return f'the {total_size([dump])} ({dump.notation})'


def lost_rows(dump: Dump) -> str:
    return f'the table does not begin at the offset 0, so its first {dump.skipped:,} bytes are missing'


def account(dumps: list[Dump], used: Collection[Dump], how: str, reason: str) -> list[str]:
    """Return the sentences that name every dump as read or as left out.

    `how` ends the sentence on the `used` dumps. `reason` says why the others were left out, unless they have a fault.
    """
    notations = ', '.join(dict.fromkeys(dump.notation for dump in used))
    what_was_read = f'read {total_size(used)} ({notations})'
    if any(dump.place for dump in used):
        what_was_read += f' in {places(used)}'
    notes = [what_was_read + how]

    used_set = set(used)
    by_reason: dict[str, list[Dump]] = {}
    for dump in dumps:
        if dump not in used_set:
            by_reason.setdefault(dump.fault or reason, []).append(dump)
    for why, left_out in by_reason.items():
        notes.append(f'left out {total_size(left_out)} that {why}: {places(left_out)}')

    if headless := next((dump for dump in used if dump.skipped), None):
        notes.append(headless.remark(lost_rows(headless)))
    return notes


def refusal_of(dump: Dump, kind: Kind | None, guesses: Guesses) -> str | None:
    """Return the error message for a dump that is no message, or None if it may be just a number in a log."""
    if dump.skipped:
        return dump.remark(f'{lost_rows(dump)}. Paste it from its first row')
    if kind:
        return dump.remark(f'nothing of {subject(dump)} decodes as a {kind}, with or without size and header')
    if structures.has_records_header(dump.data):
        records = structures.as_records(dump.data)
        # The magic of the older formats is 0 or 1, which many other bytes have. So those also need a plausible length.
        has_plausible_length = dump.is_abridged or structures.batch_size(dump.data) <= len(dump.data)
        if has_plausible_length or records.version == structures.BATCH_FORMAT:
            problem = f'begin like a {records.name}, but it is cut short or its CRC is wrong'
            advice = f'Use kafkashark explain --as {records.name}'
            if guesses.exact(dump).responses:  # A small correlation ID and zeros look like an offset.
                advice += f'. {guesses.exact(dump).advice()}'
            return dump.remark(f'{subject(dump)} {problem}. {advice}')
    if not guesses.exact(dump).fits_as_whole:
        rows = dump.rows()
        if rows and guesses.exact(rows[0]).fits_as_whole:
            return refusal_with_advice(rows[0], guesses)
    return refusal_with_advice(dump, guesses)


def refusal_with_advice(dump: Dump, guesses: Guesses) -> str | None:
    """Return an error message that says how to name a dump, or None if it may be just a number in a log."""
    guess = guesses.exact(dump)
    max_number = MAX_NUMBER // 2 if guess.fits_as_whole else MAX_NUMBER
    if not dump.is_explicit and not dump.is_stream and len(dump.data) <= max_number:
        return None
    problem = f'{subject(dump)} are neither a request nor the response to one'
    if dump.notation == BINARY:
        problem = f'{file_kinds.NO_CAPTURE}, and {problem}'
    return dump.remark(f'{problem}. {guess.advice()}')
