"""What the format, the options and the kind of capture decide about a text of effects.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from ..ignoring import Ignored
from .notation import Notation
from .stores import Changelog

# The values of --keep
KEEP_UUIDS = 'uuids'
KEEP_ORDER = 'order'
KEEP_TIMESTAMPS = 'timestamps'
KEPT = KEEP_UUIDS, KEEP_ORDER, KEEP_TIMESTAMPS

ORDER_OF = 'order:'  # begins a name for --ignore, and is followed by a topic


class Rules(NamedTuple):
    ignored: Ignored
    notation: Notation
    is_intermediate: Callable[[Changelog], bool]  # tells the changelogs that --compacted leaves out
    is_compacted: bool
    keeps_order: bool
    shows_delivery: bool  # transactions, acks, and the records that a share group has rejected
    is_block: bool  # the capture is that of a block of kafka_golden.record()
    ignored_orders: Sequence[str] = ()  # the names of --ignore that begin with ORDER_OF
