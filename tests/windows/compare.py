#!/usr/bin/env python3
"""Compares the folders that outputs.py has written on Linux and on Windows.

    compare.py LINUX_FOLDER WINDOWS_FOLDER

A case passes if it succeeds on Linux, and Windows prints the same but for line ends and the known differences.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import shlex
import subprocess
import sys
from collections import Counter
from itertools import zip_longest
from pathlib import Path

# Each known difference, with a pattern. Lines are the same if they are equal once its matches are removed from both.
KNOWN = {
    'Wireshark on Windows cannot print dates after the year 3000': re.compile(
        r'Not representable|\w{3} [ \d]\d, (\d{5,}|[3-9]\d{3}) [\d:.]+ UTC'
    ),
}
# Some captures have no records or no readable messages. Both systems must then say so.
NOTHING_FOUND = re.compile(r'no (records|messages) were found|no Kafka messages$')


def read_lines(path: Path) -> list[str]:
    text = path.read_bytes().decode(errors='backslashreplace') if path.exists() else 'the case has not run'
    return text.replace('\r\n', '\n').removesuffix('\n').split('\n')


def in_windows_quotes(line: str) -> str:
    """A suggested command is quoted for the system's shell."""
    suggestion = re.fullmatch(r"( +)(kafkashark .*'.*)", line)
    return suggestion[1] + subprocess.list2cmdline(shlex.split(suggestion[2])) if suggestion else line


def compare(linux: list[str], windows: list[str], may_be_empty: bool) -> tuple[str | None, set[str]]:
    """Returns the first fault, if there is one, and the known differences before it."""
    known: set[str] = set()
    if not linux[-1].endswith('exit status 0') and not (may_be_empty and NOTHING_FOUND.search(linux[-2:][0])):
        return f'on Linux: {" ".join(linux[-2:])[:300]}', known
    for number, (expected, actual) in enumerate(zip_longest(linux, windows, fillvalue='(no more lines)'), 1):
        for reason, pattern in KNOWN.items():
            if expected != actual and pattern.findall(expected) != pattern.findall(actual):
                expected, actual = pattern.sub('', expected), pattern.sub('', actual)
                known.add(reason)
        if expected != actual and in_windows_quotes(expected) != actual:
            return f'line {number}\n    Linux:   {expected[:300]}\n    Windows: {actual[:300]}', known
    return None, known


def main(linux: Path, windows: Path) -> int:
    passed: Counter[str] = Counter()
    differences: dict[str, list[str]] = {reason: [] for reason in KNOWN}
    failed = lines = 0
    for path in sorted(linux.glob('*.txt')):
        expected = read_lines(path)
        fault, known = compare(expected, read_lines(windows / path.name), not path.name.startswith('usage'))
        lines += len(expected)
        if fault:
            print(f'FAILED {path.stem}: {fault}')
            failed += 1
            continue
        passed[path.stem.partition('-')[0]] += 1
        for reason in known:
            differences[reason].append(path.stem)
    for reason, cases in differences.items():
        print(f'Known difference: {reason}: {", ".join(cases) or "in none of these cases"}')
    groups = ', '.join(f'{group} {count}' for group, count in passed.items())
    print(f'windows: {passed.total()} passed ({groups}), {failed} failed, {lines} lines compared')
    return 1 if failed or not passed else 0


if __name__ == '__main__':
    sys.exit(main(*map(Path, sys.argv[1:])))
