"""The fields that the built-in dissector has narrowed from 64 to 32 bits in Wireshark 5.0.

Filters work with either width, and `tshark -G fields` lists that of the built-in dissector.

SPDX-License-Identifier: GPL-2.0-or-later
"""

NAMES = 'kafka.fetch_session_id', 'kafka.fetch_session_epoch', 'kafka.forgotten_topic_partition'


def released_type(name, kind):
    """Return the type of a field, with the width that our releases have given it."""
    return 'FT_INT64' if name in NAMES and kind == 'FT_INT32' else kind
