"""Says what is wrong with a display filter that tshark has refused.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import difflib
import re

from kafkashark.base import wireshark

REFUSAL = re.compile(
    # For the filter of a statistic (-z), tshark quotes the filter and then gives the reason.
    r'Filter "(?s:.*)" is invalid - (.+)'
    # For -Y, tshark gives the reason, repeats the filter, and underlines the fault with ^~~~.
    r'|^tshark: (.+)\n(?:.*\n)+? +\^~*$',
    re.MULTILINE,
)
# The ways in which tshark's versions say that a field does not exist. Each group is the field's name.
UNKNOWN_NAME = re.compile(
    r'^"?([A-Za-z_][\w.-]*)"? is (?:neither a field nor a|not a valid) protocol'
    r'|must be a field or function, not ([A-Za-z_][\w.-]*)$'
)


def nearest_field(name: str) -> str | None:
    """Return the field that most resembles a name: one of the protocol that it begins with, or else one of Kafka."""
    listing, _ = wireshark.ask(wireshark.find_tshark(), '-G', 'fields')
    protocol, _, rest = name.lower().partition('.')
    for prefix in protocol, 'kafka':
        # A line of the listing has tabs between its columns: F, Source Port, tcp.srcport, FT_UINT16, and so on.
        fields = re.findall(rf'\t{re.escape(prefix)}\.(\S+)\tFT_', listing)
        if nearest := difflib.get_close_matches(rest or protocol, fields, n=1):
            return f'{prefix}.{nearest[0]}'
    return None


def fault_in(errors: str) -> str | None:
    """Return the message for the standard error of a tshark that has refused a filter, and otherwise None."""
    refusal = REFUSAL.search(errors)
    if not refusal:
        return None
    reason = (refusal[1] or refusal[2]).rstrip('.')
    if unknown := UNKNOWN_NAME.search(reason):
        name = unknown[1] or unknown[2]
        nearest = nearest_field(name)
        hint = f'Did you mean {nearest}?' if nearest else '`kafkashark tshark -G fields` lists the fields'
        reason = f'there is no field "{name}". {hint}'
    return f'the display filter is invalid: {reason}'
