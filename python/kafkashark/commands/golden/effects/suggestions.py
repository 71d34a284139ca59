"""Finds the names for --ignore that cover all differences between two texts of effects.

It never suggests a whole key, value or topic, without which a test would pass whatever the program does.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import itertools
import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from kafkashark.base.quoting import NULL, json_text
from kafkashark.concealing.secret_apis import MASK

from ..tree import INDENT
from . import documents, line_parts, numbering
from .line_parts import FIXED, Part, unquoted
from .patterns import HEX_ID, Patterns
from .placeholders import PLACEHOLDER, form_if_time

MAX_LINES = 5000  # With more differing lines, the search would make a failure slow.
MAX_PATTERNS = 20
WHOLE_PARTS = frozenset({'key', 'value', 'Topic'})
NAMES = 'Topic', 'GroupId'
# billing committed orders-0@5
COMMIT = re.compile(r'(?P<start>\S+ committed \S+)-(?P<position>\d+@(?P<offset>\d{1,19})\b)(?P<notes>.*)')
WORD = re.compile('[0-9A-Za-z]{4,}')
# A word may be random if it is hexadecimal or has a digit, unless it is a number with a unit, such as 710ms.
RANDOM_WORD = re.compile(r'[0-9a-fA-F]+$|(?!\d+[A-Za-z]{1,3}$).*\d')
NESTED_JSON = '"{', '"['  # how a string begins that holds a whole document
WORD_BEFORE = re.compile(r'[A-Za-z]*[^0-9A-Za-z]\Z')
MAX_PREFIX = 20
ALPHABETS = '[0-9a-f]', '[0-9A-F]', '[0-9a-z]', '[0-9A-Za-z]'  # of random words, the narrowest first
MIN_DECIMAL_DIGITS = 10  # a shorter word of digits may well be hexadecimal in the next run

Line = tuple[Part, ...]


class Entry(NamedTuple):
    title: str  # the line above the records, or an empty string if `line` is no record
    line: str


def start_of_commit(line: str) -> str | None:
    match = COMMIT.match(line)
    return match['start'] if match else None


def with_sums(lines: Iterable[str]) -> Iterator[str]:
    """Join the committed offsets of each group and topic in one line: `billing committed orders @7 0@2,1@5`.

    The sum comes first. If it is the same in both texts, `--ignore Partition` covers a difference in the rest.
    """
    for start, run in itertools.groupby(lines, start_of_commit):
        if start:
            commits = [match for match in map(COMMIT.match, run) if match]
            total = sum(int(commit['offset']) for commit in commits)
            positions = ','.join(commit['position'] for commit in commits)
            yield f'{start} @{total} {positions}{commits[0]["notes"]}'
        else:
            yield from run


def entries_of(text: Iterable[str]) -> collections.Counter[Entry]:
    """A value that varies moves its line in the sorted text, so the order does not count."""
    entries: collections.Counter[Entry] = collections.Counter()
    title = ''
    for line in with_sums(text):
        if line.startswith(INDENT):
            entries[Entry(title, line)] += 1
        else:
            entries[Entry('', line)] += 1
            title = line
    return entries


def parsed(entries: collections.Counter[Entry]) -> list[Line]:
    return [(*line_parts.parts_of(title), *line_parts.parts_of(line)) for title, line in entries.elements()]


def is_whole(part: Part) -> bool:
    """Return whether the name of a part would hide a whole key, value or topic, or a document within a value."""
    if part.name.startswith(('key', 'value')) and part.text.startswith(NESTED_JSON):
        return True
    return part.name.replace('[*]', '') in WHOLE_PARTS


def new_words(lines: list[Line], fixed_words: set[str]) -> Iterator[re.Match[str]]:
    """Yield the words that only one text has, in the parts for which a pattern is better than a name.

    These are topics, groups, keys and values without members, JSON within a string, and the parts with an ID that
    links several places.
    """
    ids = collections.Counter(HEX_ID.findall(' '.join(part.text for line in lines for part in line)))
    links = {word for word, count in ids.items() if count > 1} - fixed_words
    for part in set(itertools.chain.from_iterable(lines)):
        is_text = is_whole(part) and part.text.startswith('"')
        if is_text or part.name in NAMES or not links.isdisjoint(HEX_ID.findall(part.text)):
            yield from (word for word in WORD.finditer(unquoted(part.text)) if word[0] not in fixed_words)


def form_of(words: list[str]) -> str | None:
    """Return an expression for words of one length, or None if they do not look random."""
    joined = ''.join(words)
    length = len(words[0])
    if joined.isdigit() and length >= MIN_DECIMAL_DIGITS:
        return rf'\d{{{length}}}'
    if not any(map(str.isdigit, joined)):
        return None
    alphabet = next(alphabet for alphabet in ALPHABETS if re.fullmatch(f'{alphabet}+', joined))
    return f'{alphabet}{{{length}}}'


def patterns_for(lines: list[Line], fixed_words: set[str]) -> set[str]:
    """Return patterns for the random words. One that would also match another word gets the text before the word."""
    by_length = collections.defaultdict(list)
    real_words = set(fixed_words)
    for word in new_words(lines, fixed_words):
        if RANDOM_WORD.match(word[0]):
            by_length[len(word[0])].append(word)
        else:
            real_words.add(word[0])
    patterns = set()
    for words in itertools.islice(by_length.values(), MAX_PATTERNS):
        form = form_of([word[0] for word in words])
        if not form:
            continue
        alone = re.compile(rf'\b{form}\b')
        matches_all = all(alone.match(word.string, word.start()) for word in words)
        if matches_all and not any(map(alone.fullmatch, real_words)):
            patterns.add(f'/{alone.pattern}/')
            continue
        for word in words:
            if before := WORD_BEFORE.search(word.string, max(word.start() - MAX_PREFIX, 0), word.start()):
                prefix = re.escape(before[0]).replace(r'\-', '-')
                patterns.add(f'/(?<={prefix}){form}/')
    return patterns


def with_patterns(lines: list[Line], patterns: Patterns) -> list[Line] | None:
    """Apply patterns. Return None if they would hide a whole key, value or topic, or make two topics look alike."""
    masked = {}
    for part in set(itertools.chain.from_iterable(lines)):
        content = unquoted(part.text)
        text = patterns.with_asterisks(content)
        is_hidden = text != content and not any(map(str.isalnum, text))
        if is_hidden and part.name in WHOLE_PARTS:
            return None
        if content != part.text:
            text = json_text(text)
        masked[part] = Part(patterns.with_asterisks(part.name), patterns.with_asterisks(part.place), text)
    topics = [part for part in masked.values() if part.name == 'Topic']
    if len(set(topics)) < len(topics):
        return None
    return [tuple(masked[part] for part in line) for line in lines]


def remainder(part: Part) -> str:
    """Return what must agree in a part for ignoring it to be good advice: its type, and its placeholders."""
    content = numbering.without_numbers(unquoted(part.text))
    if placeholders := PLACEHOLDER.findall(form_if_time(content) or content):
        return ''.join(placeholders)
    if part.name.startswith(('key', 'value')) or part.text == NULL:
        return documents.typed_mask(part.text or NULL)
    return MASK


def without(lines: list[Line], names: set[str], ignores_key: bool) -> collections.Counter[Line]:
    """Return what is left of the lines if these names are ignored."""
    left: collections.Counter[Line] = collections.Counter()
    for line in lines:
        parts = []
        for part in line:
            if part.name in names:
                parts.append(part._replace(text=remainder(part)))
            elif part.name != 'Partition' or not ignores_key:  # the text has no partition for a key that varies
                parts.append(part)
        left[tuple(parts)] += 1
    return left


def covering_names(old: list[Line], new: list[Line], masks_key: bool) -> set[str] | None:
    """Return the names whose values differ, or None if ignoring them is unsafe or is not enough."""
    counts = collections.Counter(itertools.chain.from_iterable(old))
    counts.subtract(itertools.chain.from_iterable(new))
    differing = [part for part, count in counts.items() if count]
    if any(part.name == FIXED or is_whole(part) for part in differing):
        return None
    names = {part.name for part in differing}
    ignores_key = masks_key or any(name.startswith('key') for name in names)
    if ignores_key:
        names.discard('Partition')
    return names if without(old, names, ignores_key) == without(new, names, ignores_key) else None


def words_in(entries: Iterable[Entry]) -> set[str]:
    return {word for entry in entries for word in WORD.findall(entry.line)}


def keys_in(lines: list[Line]) -> set[Part]:
    return {part for line in lines for part in line if part.name.startswith('key')}


def names_for(old_entries: collections.Counter[Entry], new_entries: collections.Counter[Entry]) -> set[str]:
    removed = old_entries - new_entries
    added = new_entries - old_entries
    if removed.total() != added.total() or added.total() > MAX_LINES:
        return set()
    old = parsed(removed)
    new = parsed(added)
    if len(keys_in(old)) != len(keys_in(new)):  # Records have been given the same key, or no longer share one.
        return set()

    expressions = patterns_for(old + new, words_in(old_entries) & words_in(new_entries))
    if 0 < len(expressions) <= MAX_PATTERNS:
        patterns = Patterns(expressions)
        masked_old = with_patterns(old, patterns)
        masked_new = with_patterns(new, patterns)
        if masked_old and masked_new:
            names = covering_names(masked_old, masked_new, masks_key=keys_in(new) != keys_in(masked_new))
            if names is not None:
                return names | expressions
    return covering_names(old, new, masks_key=False) or set()


def differing_names(expected: Iterable[str], text: Iterable[str]) -> set[str]:
    """Return the names that would make two texts equal. There are none if lines are missing, added or only moved."""
    old_entries = entries_of(map(numbering.without_numbers, expected))
    new_entries = entries_of(map(numbering.without_numbers, text))
    if old_entries != new_entries:
        return names_for(old_entries, new_entries)
    # Only the links between UUIDs differ. That can be harmless in headers, because Kafka Streams gives an aggregate
    # those of the input that happened to come last.
    names = names_for(entries_of(expected), entries_of(text))
    return names if all(name.startswith('header.') for name in names) else set()
