"""Parses what `tshark -z kafka,tree` and `-z kafka,srt` print.

SPDX-License-Identifier: GPL-2.0-or-later
"""


def counts_in(text, with_zeros=False):
    """Path -> count of each node in what -z kafka,tree prints; by default only those other than 0."""
    lines = text.split('\n')
    header = next(i for i, line in enumerate(lines) if line.startswith('Topic / Item'))
    column = lines[header].index('Count')
    found, path = {}, []
    for line in lines[header + 2:]:
        if not line.strip() or line.startswith('---'):
            break
        octets = line.encode()                          # columns are as wide in bytes
        name = octets[:column].decode().rstrip()
        depth = len(name) - len(name.lstrip())
        path[depth:] = [name.lstrip()]
        count = int(octets[column:].split()[0])
        if count or with_zeros:
            found[tuple(path)] = count
    return found


def times_in(text):
    """(table, row) -> (calls, min, max, mean, sum) in microseconds, of what -z kafka,srt prints."""
    found, table = {}, None
    for line in text.split('\n'):
        words = line.split()
        if line.startswith('Index '):
            table = line[7:line.index(' Calls')].strip()
        elif line.startswith('==='):
            table = None                                # the end, maybe with the other statistic behind it
        elif table and words and words[0].isdigit():
            found[table, ' '.join(words[1:-5])] = (int(words[-5]), *(round(float(word) * 1e6) for word in words[-4:]))
    return found
