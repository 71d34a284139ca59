"""Keeps stored golden texts valid, also when the plugin learns to say more about the same bytes.

Generated fields, and expert infos attached to a field, have no bytes and are never part of the text. An expert info
that is an item of its own does cover bytes. It is part of the text only if format version 1 had it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import codecs
import difflib
import io
import itertools
import re
from collections.abc import Iterable, Iterator
from typing import IO
from xml.etree.ElementTree import Element

from kafkashark.base.program import Failure, warn

STABLE_2 = '--stable in format 2'  # a kind of text; format 3 adds the rewinds of consumers
EFFECTS = '--effects'
STABLE_KINDS = '--stable', STABLE_2
CURRENT_KINDS = {'format 1': 'plain', STABLE_2: '--stable'}  # what --update makes of the older ones
# Plain texts of format 1 have no such line, and those of --exact in format 2 only if they have options.
FIRST_LINES = {
    'plain': '# kafkashark golden, format 2',
    STABLE_2: '# kafkashark golden --stable, format 2',
    '--exact': '# kafkashark golden --exact, format 3',
    '--stable': '# kafkashark golden --stable, format 3',
    EFFECTS: '# kafkashark golden --effects, format 1',
}
# Its groups are the kind, the options and the format.
FIRST_LINE = re.compile(r'# kafkashark golden(?: (--stable|--exact|--effects))?( -.*)?, format ([123])')
KINDS = {  # by the option and the format in the first line
    (None, '2'): 'plain',
    ('--stable', '2'): STABLE_2,
    ('--stable', '3'): '--stable',
    ('--exact', '2'): '--exact',
    ('--exact', '3'): '--exact',
    (EFFECTS, '1'): EFFECTS,
}
COMMENT = re.compile(r'\s*$|\s*#(?! kafkashark golden.*, format )')
NOT_IN_VERSION_1 = (
    'tagged fields, CRCs, headers, fields named size or length, repeated writes, and messages with lost packets'
)

# Never extend this list: that would change the texts that users have committed.
VERSION_1_NAMES = """
    access_denied bad_array_length bad_batch_length bad_bytes_length bad_compression bad_crc bad_index_entry
    bad_null bad_offset_delta bad_record_length bad_records_count bad_size bad_string_length bad_struct_marker
    bad_tagged_field bad_token bad_value bad_varint data_loss decompression_limit empty_compression error_code
    fallback fenced hanging_transaction log_gap malformed missing_topic nested_compression no_begin no_request
    not_offered offsets_go_back open_transaction partial_batch poll_timeout producer_gap producer_retry rebalance
    retriable_error routine_error slow streams_not_ready throttled too_many_items torn_batch trailing truncation
    unanswered unclean_epoch under_replicated unknown_api unknown_content unknown_magic unknown_version
"""
VERSION_1_EXPERTS = frozenset(f'kafka.expert.{name}' for name in VERSION_1_NAMES.split())
# The values of kafka.incomplete for which a message is part of the text: absent, snaplen and not_reassembled.
VERSION_1_INCOMPLETE = None, '2', '5'
HEX = re.compile('[0-9a-f:]+')
INFO_COLUMN = re.compile(r'^frame \d+: .*', re.M)
# These end a line or reorder it on a terminal. Earlier releases did not escape them, so that is done on reading too.
CONTROLS = re.compile('[\x80-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]')


def as_text(file: IO[bytes]) -> IO[str]:
    file.seek(0)
    is_utf16 = file.read(2) in (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)
    file.seek(0)
    return io.TextIOWrapper(file, encoding='utf-16' if is_utf16 else 'utf-8-sig')


def without_controls(line: str) -> str:
    return line if line.isascii() else CONTROLS.sub(lambda control: f'\\u{ord(control[0]):04x}', line)


def without_edits(stored: Iterable[str]) -> Iterator[str]:
    """Undo what cannot hide a change: comments above the text, blank lines, and the same spaces after every line."""
    lines = itertools.dropwhile(COMMENT.match, stored)
    first = next(lines, '')
    is_current = FIRST_LINE.fullmatch(first.strip())
    spaces = first.removeprefix(first.rstrip()) if is_current else ''
    blank: list[str] = []  # in the older formats, only those at the end are edits
    for line in itertools.chain([first], lines):
        if line.strip():
            yield from blank
            yield line.removesuffix(spaces)
            blank.clear()
        elif not is_current:
            blank.append(line)


def kind_of(first: str) -> str | None:
    """Return the kind of the text that begins with this line: plain, format 1, STABLE_2, or its option."""
    if match := FIRST_LINE.fullmatch(first.strip()):
        return KINDS.get((match[1], match[3]))
    return 'format 1' if first.strip().startswith('connection of ') else '--exact' if INFO_COLUMN.match(first) else None


def kind_to_check(path: str, stored: list[str], requested: str | None) -> str:
    """Return the kind of a stored text, of which the first line is enough. An option must not contradict it."""
    first, kind = stored[0].strip(), kind_of(stored[0])
    if not kind and first.startswith('# kafkashark golden'):
        raise Failure(f'{path}: this release does not know the format of the text. Is it newer, or was line 1 edited?')
    if first and not kind and requested != '--exact':
        warn(f'warning: {path} names no format: it must begin with the first line that kafkashark golden writes')
    if kind == '--exact' and not requested:  # its diff would show secrets that nobody has asked for
        raise Failure(f'{path} was written with --exact; add that option')
    if kind and requested and CURRENT_KINDS.get(kind, kind) != requested:
        raise Failure(f'{path} was not written with {requested}; omit that option, or write the text again')
    return kind or requested or 'plain'


def items(lines: list[str]) -> list[list[str]]:
    """Split lines into groups of one line and those that are indented below it."""
    groups: list[list[str]] = []
    indents = [len(line) - len(line.lstrip(' ')) for line in lines]
    depth = 0
    for line, indent in zip(lines, indents, strict=True):
        if not groups or indent <= depth:
            groups.append([])
            depth = indent
        groups[-1].append(line)
    return groups


def replacements(old: list[str], new: list[str]) -> Iterator[tuple[list[str], list[str]]]:
    """Pair a block, and then its items: the release that wrote a text may have concealed only some of them."""
    yield old, new
    old_items, new_items = items(old), items(new)
    if len(old_items) == len(new_items) > 1:
        for pair in zip(old_items, new_items, strict=True):
            yield from replacements(*pair)
    elif len(old_items) == len(new_items) == 1 and len(old) > 1 and len(new) > 1:
        yield old[:1], new[:1]
        yield from replacements(old[1:], new[1:])


def without_secrets(stored: list[str], revealing: list[str], concealed: list[str]) -> list[str]:
    """Convert a stored text that has secrets in it, given both forms of the capture's text. Others stay as they are."""
    if stored in (revealing, concealed):
        return concealed
    text = '\n'.join(['', *stored, ''])
    for kind, start, end, new_start, new_end in difflib.SequenceMatcher(None, revealing, concealed).get_opcodes():
        if kind == 'replace':
            for pair in replacements(revealing[start:end], concealed[new_start:new_end]):
                old, new = ('\n'.join(['', *lines, '']) for lines in pair)
                text = text.replace(old, new)
    return text.split('\n')[1:-1]


def is_bytes(show: str) -> bool:
    """Return whether a PDML value is like 01:ab. A pattern with a repeated group takes 100 bytes for each of them."""
    colons = show[2::3]
    return len(show) % 3 == 2 and show.count(':') == colons.count(':') == len(colons) and bool(HEX.fullmatch(show))


def is_newer_expert(item: Element) -> bool:
    """Return whether a PDML item is only an expert info that format version 1 does not have."""
    if item.get('name'):
        return False
    children = [child for child in item if child.get('hide') != 'yes']
    if not children or any(child.get('name') != '_ws.expert' for child in children):
        return False
    names = (field.get('name', '') for field in children[0])
    return any(name.startswith('kafka.expert.') and name not in VERSION_1_EXPERTS for name in names)


# In version 1, the length of a record's key, value or header was part of the item of its content.
RECORD_LENGTHS = frozenset(f'kafka.record.{part}.length' for part in ('key', 'value', 'header.key', 'header.value'))


def join_record_lengths(pdml: Element) -> Element:
    """Make each such length a part of the item that follows it."""
    for parent in [parent for parent in pdml.iter('field') if len(parent) > 1]:
        for length, content in itertools.pairwise(list(parent)):
            if length.get('name') in RECORD_LENGTHS:
                content.set('size', str(int(length.get('size', 1)) + int(content.get('size', 1))))
                content.set('value', length.get('value', '') + content.get('value', ''))
                parent.remove(length)
    return pdml
