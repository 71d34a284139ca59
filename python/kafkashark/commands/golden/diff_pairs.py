"""Finds the removed line of a diff that an added line is a new version of.

The position does not tell, because a change can move a record in a sorted text. Its ID and other rare words do.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import re
from collections.abc import Callable
from typing import NamedTuple

from .diff_hunks import ADDED, REMOVED, Row

# Takes a removed and an added line. Returns a phrase for each change, or none if they are different records.
Explain = Callable[[str, str], list[str]]

MAX_OBVIOUS_LENGTH = 100  # characters of lines that need no explanation
END_LENGTH = 1000  # words are taken from this many characters at each end of a line
MAX_LINES_PER_WORD = 8
MAX_CANDIDATES = 3  # for each added line, besides the line at its position
WORD = re.compile(r'[\w.-]+(?:":"?[\w.-]+)?')  # a JSON member's name and value count as one word


class Pair(NamedTuple):
    removed: Row
    added: Row
    phrases: list[str]


def words(line: str) -> set[str]:
    if len(line) > 2 * END_LENGTH:
        line = f'{line[:END_LENGTH]} {line[-END_LENGTH:]}'
    return set(WORD.findall(line))


def candidates(removed: dict[int, Row], added: list[Row]) -> list[tuple[Row, Row]]:
    """Return a few possible pairs for each added row, with the most similar pairs first. `removed` is by place."""
    added_words = {row: words(row.text) for row in added}
    wanted = set().union(*added_words.values())
    places_by_word = collections.defaultdict(list)
    for place, row in removed.items():
        for word in words(row.text) & wanted:
            places_by_word[word].append(place)

    ranked = []
    for row, new_words in added_words.items():
        votes: collections.Counter[int] = collections.Counter()
        for word in sorted(new_words):
            places = places_by_word[word]
            for place in places[:MAX_LINES_PER_WORD]:
                votes[place] += len(removed) // len(places)  # a rare word counts more
        chosen = {place for place, _ in votes.most_common(MAX_CANDIDATES)}
        if row.opposite is not None and row.opposite in removed:
            chosen.add(row.opposite)
        for place in chosen:
            distance = len(new_words ^ words(removed[place].text))
            is_moved = place != row.opposite
            ranked.append((distance, is_moved, place, row))
    return [(removed[place], row) for _, _, place, row in sorted(ranked)]


def pairs(diff: list[Row], shown: list[Row], explain: Explain) -> list[Pair]:
    """Pair the added rows that are shown with removed rows of the whole diff. No row is in two pairs."""
    removed = {row.place: row for row in diff if row.mark == REMOVED}
    added = [row for row in shown if row.mark == ADDED]
    possible = candidates(removed, added)
    found = []
    paired: set[Row] = set()
    for needs_explanation in True, False:  # the second round pairs the rest, so that they are cut where they differ
        for old, new in possible:
            if old in paired or new in paired:
                continue
            phrases = []
            is_long = max(len(old.text), len(new.text)) > MAX_OBVIOUS_LENGTH
            if needs_explanation and is_long and old.text != new.text:
                phrases = explain(old.text, new.text)
                if not phrases:
                    continue
            found.append(Pair(old, new, phrases))
            paired.update((old, new))
    return found
