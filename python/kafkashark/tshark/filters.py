"""Says what is wrong with a display filter that tshark has refused.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import difflib
import re

from kafkashark.base import wireshark

# The first form is that of a statistic. For -Y, tshark repeats the filter and underlines the fault.
REFUSAL = re.compile(r'Filter "(?s:.*)" is invalid - (.+)|^tshark: (.+)\n(?:.*\n)+? +\^~*$', re.MULTILINE)
UNKNOWN_NAME = re.compile(
    r'^"?([A-Za-z_][\w.-]*)"? is (?:neither a field nor a|not a valid) protocol'
    r'|must be a field or function, not ([A-Za-z_][\w.-]*)$'
)


def nearest_field(name: str) -> str | None:
    """Search the fields of the protocol that the name begins with, or else Kafka's."""
    listing = wireshark.ask(wireshark.find_tshark(), '-G', 'fields')[0]
    protocol, _, rest = name.lower().partition('.')
    for prefix in protocol, 'kafka':
        fields = re.findall(rf'\t{re.escape(prefix)}\.(\S+)\tFT_', listing)
        if nearest := difflib.get_close_matches(rest or protocol, fields, 1):
            return f'{prefix}.{nearest[0]}'
    return None


def fault_in(errors: str) -> str | None:
    """Return the message for the standard error of a tshark that has refused a filter, and otherwise None."""
    if not (refusal := REFUSAL.search(errors)):
        return None
    reason = (refusal[1] or refusal[2]).rstrip('.')
    if unknown := UNKNOWN_NAME.search(reason):
        name = unknown[1] or unknown[2]
        nearest = nearest_field(name)
        hint = f'Did you mean {nearest}?' if nearest else '`kafkashark tshark -G fields` lists the fields'
        reason = f'there is no field "{name}". {hint}'
    return f'the display filter is invalid: {reason}'
