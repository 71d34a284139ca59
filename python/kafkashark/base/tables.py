"""Lays out a table so that it fits a terminal without losing a cell.

If the table is too wide, the last cell of each row is wrapped within its column. If that column has too little room,
these steps are taken until the table fits:

1. The last cell moves to a line below its row.
2. If the first column takes more than half of the width, each of its long cells gets a line above its row.
3. Further cells move below their row, starting from the right, in the form "Title: cell; Title: cell".

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Container, Iterator

from .terminal import columns_of, wrapped

GAP = '  '  # between columns
INDENT = '    '  # of the lines below a row
MIN_ROOM = 30  # for a last column whose cells are wrapped


def table_width(sizes: list[int]) -> int:
    return sum(sizes) + len(GAP) * (len(sizes) - 1)


def narrowed(full_sizes: list[int], rows: list[list[str]], width: int) -> list[int]:
    """Return the widths of the columns that remain after the three steps in this module's docstring."""
    sizes = list(full_sizes)
    while len(sizes) > 1 and table_width(sizes) > width:
        has_moved_last = len(sizes) < len(full_sizes)
        if has_moved_last and sizes[0] > width // 2:
            first_sizes = [columns_of(row[0]) for row in rows]
            short_sizes = [size for size in first_sizes if size <= width // 3]
            sizes[0] = max(short_sizes, default=0)
        else:
            sizes.pop()
    return sizes


def aligned_lines(row: list[str], sizes: list[int], numbers: Container[int]) -> list[str]:
    """Return the line with the cells that stay in their row. A first cell that is too wide gets a line before it."""
    lines = []
    cells = []
    for column, size in enumerate(sizes):
        cell = row[column]
        spare = size - columns_of(cell)
        if spare < 0:
            lines.append(cell)
            cells.append(' ' * size)
        elif column in numbers:
            cells.append(' ' * spare + cell)
        else:
            cells.append(cell + ' ' * spare)
    lines.append(GAP.join(cells))
    return lines


def indent_below(row: list[str], width: int | None) -> str:
    """Return the indent of the lines below a row. It includes the row's own indent, up to a quarter of the width."""
    if not width:
        return INDENT
    row_indent = len(row[0]) - len(row[0].lstrip(' '))
    return ' ' * min(row_indent, width // 4) + INDENT


def lines_by_row(
    rows: list[list[str]], width: int | None, numbers: Container[int] = (), is_last_copied: bool = False
) -> Iterator[list[str]]:
    """Yield the lines of each row. The first row has the titles.

    `numbers` has the indexes of the numeric columns, which are aligned to the right.
    `is_last_copied` says that users copy the last cell, such as a filter name, so that it must not be wrapped.
    """
    if not rows:
        return
    titles = rows[0]
    sizes = [max(map(columns_of, column)) for column in zip(*rows, strict=True)]
    last_column_start = table_width(sizes) - sizes[-1]
    wraps_last = False
    if width:
        wraps_last = width - last_column_start >= MIN_ROOM and not is_last_copied
        if not wraps_last:
            sizes = narrowed(sizes, rows, width)
    titled_columns = range(len(sizes), len(titles) - 1)  # those that step 3 has moved

    for row in rows:
        indent = indent_below(row, width)
        unwrapped = aligned_lines(row, sizes, numbers)
        if row is not titles:
            titled_cells = [f'{titles[column]}: {row[column]}' for column in titled_columns if row[column]]
            unwrapped.append(indent + '; '.join(titled_cells))

        wrap_indent = ' ' * last_column_start if wraps_last else indent
        lines: list[str] = []
        for line in unwrapped:
            lines += wrapped(line.rstrip(), width, wrap_indent)
        if len(sizes) < len(row):
            last_width = None if is_last_copied else width
            lines += wrapped(indent + row[-1], last_width, indent)
        yield [line for line in lines if line.strip()]
