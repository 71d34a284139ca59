"""Values as plain text. Escaping is left to the template and the charts.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import datetime

from tqdm import tqdm

from kafkashark_scan.summary import printable

UNKNOWN = '–'
EPOCH = datetime.datetime(1970, 1, 1)


def name(text: str | None, limit: int = 120) -> str:
    """Shorten text from a capture in the middle, because names often differ only at the end."""
    if text is None:
        return UNKNOWN
    text = printable(text) or '(empty)'
    if len(text) <= limit:
        return text
    return text[: limit // 2] + '…' + text[-limit // 2 :]


def names(texts: list[str], limit: int = 3) -> str:
    if not texts:
        return UNKNOWN
    listed = ', '.join(map(name, texts[:limit]))
    omitted = len(texts) - limit
    return f'{listed} and {omitted:,} more' if omitted > 0 else listed


def number(value: float | None, decimals: int = 0) -> str:
    return UNKNOWN if value is None else f'{value:,.{decimals}f}'


def size(value: int | None) -> str:
    if value is None:
        return UNKNOWN
    return f'{value}B' if value < 1000 else tqdm.format_sizeof(value, 'B')


def as_datetime(milliseconds: int) -> datetime.datetime:
    return EPOCH + datetime.timedelta(milliseconds=milliseconds)


def time(milliseconds: int) -> str:
    return as_datetime(milliseconds).isoformat(' ', 'milliseconds')


def day(milliseconds: int) -> str:
    return as_datetime(milliseconds).date().isoformat()


def time_of_day(milliseconds: int, is_exact: bool = False) -> str:
    precision = 'milliseconds' if is_exact else 'seconds'
    return as_datetime(milliseconds).time().isoformat(precision)
