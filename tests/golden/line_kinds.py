"""Chooses a few frames whose trees together have every kind of line.

Two lines are of one kind if they have the same label, the same parents, and the same words of our own in their values.
So each version of a message is a kind, and so is each field, tag, link, expert info, error code and codec.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import re

LONG_TREE = 1000  # lines; such a frame is chosen only for a label, not for a value
BITS = re.compile(r'^[01. ]+ = ')
# The name of a number, a special value, or a remark such as "[aborted]", "[lag 5]" and "(empty)".
OWN_WORDS = re.compile(r'\b[A-Z][A-Z_\d]+(?= \(-?\d+\))|^(?:null|-1)\b|[\[(][a-z]+(?=[,\])]| \d)')
TITLE = re.compile(r'(Kafka(?: 0\.7)?), .*?(?:Request|Response)')
BODY = re.compile(r'(\w+(?:Request|Response)) v\d+')
BATCH = re.compile(r'RecordBatch\b|Message v\d')


@functools.cache
def parts(line):
    """Return a line's indentation, its label, its words of our own, and its name as a parent."""
    text = line.lstrip(' ')
    label, _, value = BITS.sub('', text).partition(': ')
    label = name = re.sub(r'\[\d+\]', '[]', label)
    if title := TITLE.match(line):  # the header and the links are alike in all messages
        label, name, value = title[0], title[1], ''
    elif body := BODY.fullmatch(label):  # a field is alike in all versions
        name = body[1]
    return len(line) - len(text), label, tuple(OWN_WORDS.findall(value)), name


@functools.cache
def path_below(path, name):
    """Records are alike in all messages, so their path begins at the outermost batch."""
    return (name,) if BATCH.match(name) and not any(map(BATCH.match, path)) else (*path, name)


def of_tree(lines, with_values=True):
    kinds, parents = set(), [(-1, ())]
    for indentation, label, words, name in map(parts, lines):
        while parents[-1][0] >= indentation:
            parents.pop()
        path = parents[-1][1]
        kinds.add((path, label))
        if words and with_values:
            kinds.update((path, label, word) for word in words)
        parents.append((indentation, path_below(path, name)))
    return kinds


def cover(trees, known):
    """Return keys of `trees` whose lines have all kinds that are not yet known. Short trees are preferred."""
    new = {key: of_tree(lines, len(lines) < LONG_TREE) - known for key, lines in trees.items()}
    chosen = []
    while new := {key: kinds for key, kinds in new.items() if kinds}:
        chosen.append(max(new, key=lambda key: len(new[key]) / len(trees[key])))
        found = new[chosen[-1]]
        new = {key: kinds - found for key, kinds in new.items()}
    return chosen
