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
CURRENT_KINDS = {'format 1': 'plain', STABLE_2: '--stable'}  # what --update makes of the older ones
# Texts of format 1 have no such line, and those of --exact only if they have options.
FIRST_LINES = {
    'plain': '# kafkashark golden, format 2',
    STABLE_2: '# kafkashark golden --stable, format 2',
    '--exact': '# kafkashark golden --exact, format 2',
    '--stable': '# kafkashark golden --stable, format 3',
}
FIRST_LINE = re.compile(r'# kafkashark golden(?: (--stable|--exact))?( -.*)?, format [23]')  # with the options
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
    """Return the kind of the text that begins with this line: plain, format 1, --stable, STABLE_2 or --exact."""
    if match := FIRST_LINE.fullmatch(first.strip()):
        if match[0].endswith('3'):
            return '--stable' if match[1] == '--stable' else None
        return STABLE_2 if match[1] == '--stable' else match[1] or 'plain'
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


# The lines of --exact that repeat fields in a summary: the Info column, a message's title, an element of an array.
SUMMARY_LINE = re.compile(r'(frame \d+|    Kafka, \w+ v\d+ Re(?:quest|sponse)| +(?!Record\[)\w+\[\d+\])(.*)')
# Wordings that only earlier releases wrote in a summary, and those that only later ones write.
EARLIER_WORDING = re.compile(
    r'(bytes|seconds)[a-z ]* \d+ (byte|second)|operations 0x'
    r'|\b\d+ [a-z ]*(data|statu|status|entity|result|ment|name|filter|s by [a-z0-9 ]+|s with [a-z ]+)(,|$| \[)'
)
LATER_WORDING = re.compile(r'\b\d+ [a-z ]+ entr(y|ies)\b|\b\d+ partitions? \(|\bno partitions\b')
WITH_TOKEN = re.compile(r'SaslAuthenticate v|DelegationToken( v|\[)')  # earlier summaries had a printable token
LONGEST_SUMMARY = 155  # at least; what follows may be cut in the middle of a later wording


def is_reworded(stored: str, current: str) -> bool:
    """Return whether two lines are summaries of the same item, and differ in a wording that has changed."""
    old, new = SUMMARY_LINE.fullmatch(stored), SUMMARY_LINE.fullmatch(current)
    if not old or not new or old[1] != new[1]:
        return False
    is_cut = len(new[2].encode()) >= LONGEST_SUMMARY and new[2].startswith(old[2])
    has_later_wording = bool(LATER_WORDING.search(new[2])) and not LATER_WORDING.search(old[2])
    has_earlier_wording = EARLIER_WORDING.findall(old[2]) != EARLIER_WORDING.findall(new[2])
    return is_cut or has_later_wording or has_earlier_wording or bool(WITH_TOKEN.search(current))


def with_current_summaries(stored: list[str], current: list[str]) -> list[str]:
    """Convert a text of --exact whose summaries have earlier wordings.

    This hides no difference in the messages: a summary only repeats fields that have lines of their own.
    """

    def without_summaries(lines: list[str]) -> list[str]:
        return [match[1] if (match := SUMMARY_LINE.fullmatch(line)) else line for line in lines]

    old, new = without_summaries(stored), without_summaries(current)
    blocks = [(0, 0, len(old))] if old == new else difflib.SequenceMatcher(None, old, new).get_matching_blocks()
    converted = list(stored)
    for start, current_start, size in blocks:
        for index, line in enumerate(current[current_start : current_start + size], start):
            if stored[index] != line and is_reworded(stored[index], line):
                converted[index] = line
    return converted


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


# The beginnings of generated lines that are newer than version 1, and that --exact therefore leaves out as well.
NEWER_LINES = (
    'Kafka diagnosis: ',
    '    [Time to send the request: ',
    '    [Time behind earlier requests: ',
    '    [Time at the broker: ',
    '    [Time to receive the response: ',
    '    [Time lost to retransmissions: ',
    '    [Second leg: ',
    '    [Commit lag of the group: ',
)
# The same for the expert info of a protocol violation or a likely mistake: its own item, if any, and its four lines.
VIOLATION_LINES = re.compile(
    r'^(?: +(?:Protocol violation by the|Likely mistake:) .*\n)?'
    r' +\[Expert Info \(\w+/Protocol\): (?:Protocol violation by the|Likely mistake:) .*\n(?:.*\n){3}',
    re.M,
)
# The same for what other frames say of a batch or record: lines of their own, and a mark at the end of its line.
# The type at the end of a transaction marker's lines is as new, and so is the lag in the line of a partition.
HISTORY_OF_RECORDS = re.compile(
    r'^ +\[(?:Produced in|Time since Produce|Fetched in|Transaction outcome|EndTxn in|Aborted): .*\]\n'
    r'| \[aborted\]$(?=\n +(?:baseOffset|length): )'
    r'| \[lag \d+\](?=(?:,.*)?\n +Partition(?:Index)?: )'
    r'|[,:] (?:COMMIT|ABORT)$(?=\n +(?:baseOffset: |length: .*\n +attributes: ))',
    re.M,
)
# In version 1, the length of a record's key, value or header was part of the item of its content.
RECORD_LENGTHS = frozenset(f'kafka.record.{part}.length' for part in ('key', 'value', 'header.key', 'header.value'))
RECORD_LENGTH_LINES = re.compile(r'^( +)(key|value) length: \d+\n(?=\1\2\b)', re.M)
# There, a decoded key or value had its length as its first item.
DECODED_PART = re.compile(r'^( +)(key|value) length: (\d+)\n\1\2\b.*\n(?=\1    (?!\[Expert Info))', re.M)
TAGGED_LINE = re.compile(r'^( +)(?:(tagged_fields: \d+)(?: \(.*)?|Tag \d+, .*|tagged_field)$', re.M)


def with_lengths_inside(text: str, options: list[str]) -> str:
    """Show the lengths of keys and values as version 1 does. With the preference for all lengths, it has none."""
    if not any(re.search(r'(?i)kafka\.show_string_bytes_lengths: *true', option) for option in options):
        text = DECODED_PART.sub(r'\g<0>\1    length: \3\n', text)
    return RECORD_LENGTH_LINES.sub('', text)


def with_numbered_tags(text: str) -> str:
    """Label tagged fields as version 1 does: by their position, without the names that the lines below them have."""
    positions: dict[int, Iterator[int]] = {}  # by indentation

    def relabel(line: re.Match[str]) -> str:
        indent, count = line.groups()
        if count:
            positions[len(indent) + 4] = itertools.count()
            return indent + count
        return f'{indent}tagged_field[{next(positions[len(indent)])}]' if len(indent) in positions else line[0]

    return TAGGED_LINE.sub(relabel, text)


def join_record_lengths(pdml: Element) -> Element:
    """Make each such length a part of the item that follows it."""
    for parent in [parent for parent in pdml.iter('field') if len(parent) > 1]:
        for length, content in itertools.pairwise(list(parent)):
            if length.get('name') in RECORD_LENGTHS:
                content.set('size', str(int(length.get('size', 1)) + int(content.get('size', 1))))
                content.set('value', length.get('value', '') + content.get('value', ''))
                parent.remove(length)
    return pdml
