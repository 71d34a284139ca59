"""Reads the items of a capture from the plugin's statistic kafka,items: see plugin/statistics/item_lines.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator, Sequence

from kafkashark.tshark import channel, plugin

from . import conversion, pdml, selection
from .items import Frame, Wants
from .rows import Rows

# The fields of the other layers
PDU_FIELDS = 'ipv4_src', 'ipv4_dst', 'ipv6_src', 'ipv6_dst', 'src_port', 'dst_port'
CONNECTION = 'tcp.stream', *(f'exported_pdu.{name}' for name in PDU_FIELDS)
ADDRESSES = 'ip.src', 'ip.dst', 'ipv6.src', 'ipv6.dst', 'tcp.srcport', 'tcp.dstport'
# What is looked up in a message as a whole
FACTS = """
    api_key api_version correlation_id client_id exchange.client_id response_frame no_response after_close
    dropped_by_broker incomplete expert.*
"""
# The hidden and computed items that are looked up in their places
KEPT = 'expert.* incomplete *.status record.*.json format_mismatch successes_omitted schema_file topic_name'
FOREIGN_KEPT = 'protobuf', 'protobuf.field.name'
TIMESTAMPS = 'kafka.record_batch.*_timestamp', 'kafka.message.timestamp'  # the frequent ones, which become asterisks
ALL_MESSAGES = re.compile(r'kafka( && \(kafka\))?')


def statistic(condition: str, wants: Wants) -> str:
    """Return the option for the statistic, with the rules that say which items are needed."""
    transport = [*CONNECTION, *ADDRESSES] if wants.selectable else CONNECTION
    hidden = [*conversion.LEFT_OUT, conversion.FRAMING]
    kept = [*(f'kafka.{name}' for name in KEPT.split()), *FOREIGN_KEPT]
    facts = [*(f'kafka.{name}' for name in FACTS.split()), *transport]
    if wants.selectable:
        kept += selection.KINDS
        facts.append('kafka.broker')
    if wants.hidden:
        kept.append('kafka.*')
    signed = {'-': hidden, '+': kept, '=': facts, '~': TIMESTAMPS}
    rules = ' '.join(sign + pattern for sign, patterns in signed.items() for pattern in patterns)
    # The first part of this filter is always true. It only makes Wireshark add those fields.
    return f'-zkafka,items,{rules},(kafka || {" || ".join(transport)}) && ({condition})'


def split_off_filter(options: Sequence[str]) -> tuple[list[str], str]:
    """Return tshark's other options, and the last of its display filters, which is the one that counts."""
    others = []
    condition = 'kafka'
    words = iter(options)
    for word in words:
        if word.startswith('-Y'):
            condition = word.removeprefix('-Y') or next(words)
        else:
            others.append(word)
    return others, condition


def read(capture: str, options: Sequence[str], wants: Wants, warns: bool = True) -> Iterator[Frame]:
    """Yield the frames that have messages and match the display filter."""
    others, condition = split_off_filter(options)
    if ALL_MESSAGES.fullmatch(condition):
        others.append(plugin.PACKED)
    else:  # Some fields need work in the first pass, which knows only this filter.
        others += '-Y', condition
    rows = Rows(wants.whole_records)
    other_lines = []  # of another statistic, or cut short by tshark's death
    size = 0
    with pdml.output_of(capture, [*others, '-q', statistic(condition, wants)], warns) as output:
        for line in output:
            kind = channel.kind_of(line)
            size += len(line)
            if kind is channel.ItemRows:
                rows.add(channel.decode(channel.ItemRows, line)['rows'])
            elif kind is channel.ItemFrame:
                yield rows.frame(channel.decode(channel.ItemFrame, line), size)
                size = 0
            elif kind is channel.ItemReset:
                rows = Rows(wants.whole_records)
            else:
                other_lines.append(line)
    if warns:
        pdml.warn_of_omissions(pdml.transport_in(other_lines))
