"""Lays out a table so that it fits a terminal without losing a cell.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Container, Iterator

from .terminal import columns_of, wrapped

GAP, INDENT = '  ', '    '
MIN_ROOM = 30  # for a last column whose cells are wrapped


def lines_by_row(
    rows: list[list[str]], width: int | None, numbers: Container[int] = (), is_last_copied: bool = False
) -> Iterator[list[str]]:
    """Yield the lines of each row. The first row has the titles, and the columns `numbers` are aligned to the right.

    If the table is too wide, the last cell of each row is wrapped in its column, or moves below the row. One that is
    meant to be copied stays whole. Then a very wide first cell gets its own line, and then further cells move below
    their row, with their titles.
    """
    sizes = [max(map(columns_of, column)) for column in zip(*rows, strict=True)]
    margin = sum(sizes[:-1]) + len(GAP) * (len(sizes) - 1)
    wraps_last = width and width - margin >= MIN_ROOM and not is_last_copied
    while width and not wraps_last and len(sizes) > 1 and sum(sizes) + len(GAP) * (len(sizes) - 1) > width:
        if len(sizes) < len(rows[0]) and sizes[0] > width // 2:
            sizes[0] = max((size for row in rows if (size := columns_of(row[0])) <= width // 3), default=0)
        else:
            sizes.pop()
    for row in rows:
        indent = ' ' * min(len(row[0]) - len(row[0].lstrip(' ')), (width or 0) // 4) + INDENT
        lines, cells = [], []
        for column, (cell, size) in enumerate(zip(row, sizes, strict=False)):
            if columns_of(cell) > size:
                lines, cell = [cell], ''
            padding = ' ' * (size - columns_of(cell))
            cells.append(padding + cell if column in numbers else cell + padding)
        lines.append(GAP.join(cells))
        moved = list(zip(rows[0], row, strict=True))[len(sizes) : -1] if row is not rows[0] else []
        lines.append(indent + '; '.join(f'{title}: {cell}' for title, cell in moved if cell))
        lines = [
            part for line in lines for part in wrapped(line.rstrip(), width, ' ' * margin if wraps_last else indent)
        ]
        if len(sizes) < len(row):
            lines += wrapped(indent + row[-1], None if is_last_copied else width, indent)
        yield [line for line in lines if line.strip()]
