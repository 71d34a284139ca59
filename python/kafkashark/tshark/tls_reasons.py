"""Why TLS connections stay encrypted, and what the user can do about each reason.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import enum
import functools
import json
from pathlib import Path

from . import channel


class Reason(enum.Enum):
    """The values are those in the plugin's lines. plugin/tls/explanations.c has the words for each."""

    NO_KEYS = 'no_keys'
    NOT_LOGGED = 'not_logged'
    UNNAMED_SESSION = 'unnamed_session'
    WRONG_KEYS = 'wrong_keys'
    LATE_KEYS = 'late_keys'
    NO_KEY_FITS = 'no_key_fits'
    NEEDS_HELLOS = 'needs_hellos'
    SEARCH_LIMIT = 'search_limit'
    LATE_SEGMENTS = 'late_segments'
    LOST_SEGMENTS = 'lost_segments'
    BROKEN_RECORDS = 'broken_records'
    LOST_KEY = 'lost_key'
    NO_REQUEST = 'no_request'
    OTHER_PORT = 'other_port'


# Keys that the capture file has after the packets can look like any of these.
LACK_OF_KEYS = frozenset({Reason.NO_KEYS, Reason.NOT_LOGGED, Reason.LATE_KEYS, Reason.NO_KEY_FITS})


@functools.cache
def explanation(reason: Reason) -> channel.TlsReason:
    """scripts/update-causes has copied these words from the plugin."""
    lines: list[channel.TlsReason] = json.loads(Path(__file__).with_name('tls_reasons.json').read_bytes())
    return next(line for line in lines if line['reason'] == reason.value)
