"""Reads a capture the quick way: with the plugin's statistic kafka,items instead of Wireshark's PDML.

The elements are those of PDML, but without much that no text needs: see plugin/statistics/item_lines.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import re
from collections.abc import Iterator, Sequence
from xml.etree.ElementTree import Element

from . import pdml
from .tree import SharedItem, shared_item

# Frequent fields that no text needs. Any other one costs only time.
UNUSED = """
    len length throttle_time request_frame time time.send time.queue time.broker time.receive time.retransmit
    record_batch.batch_length record_batch.crc record_batch.produced_in record_batch.time_since_produce
    record_batch.fetched_in record.offset record.timestamp record.timestamp_delta
"""
UNUSED_IF_HIDDEN = """
    request_key request.version response_key response.version exchange.producer_id offset offset_time leader_epoch
    producer_id producer_epoch fetch_session_id fetch_session_epoch batch_base_sequence batch_codec batch_control_batch
    batch_crc batch_first_timestamp batch_last_offset_delta batch_last_timestamp batch_size batch_timestamp_type
    batch_transactional message_key message_magic message_size message_timestamp message_value record_attributes
    record.key.text record.value.text record.header.value.text
"""
OMITTED = *(f'kafka.{name}' for name in UNUSED.split()), *(f'hidden:kafka.{name}' for name in UNUSED_IF_HIDDEN.split())
ADDRESSES = 'ip.src', 'ip.dst', 'ipv6.src', 'ipv6.dst', 'tcp.srcport', 'tcp.dstport', 'kafka.broker'
ALL_MESSAGES = re.compile(r'kafka( && \(kafka\))?')
END = b'/\n'
LONGEST_KEPT, MOST_KEPT = 400, 8192  # of the lines whose items are kept for the next time


class NeedsPdml(Exception):
    """The quick way cannot give the same text, so the capture must be read again."""


def selects_all(options: Sequence[str]) -> bool:
    """Return whether no display filter in the options leaves out messages, which the statistic could not do."""
    pairs = itertools.pairwise([*options, ''])
    return all(ALL_MESSAGES.fullmatch(word[2:] or following) for word, following in pairs if word.startswith('-Y'))


def parsed(line: bytes) -> Element:
    text = line[:-1].decode(errors='replace')
    flags, name, showname, show, value = (text if text.isascii() else pdml.valid_xml(text)).split('\t')
    attributes = {'name': name, 'showname': showname, 'show': show, 'value': value}
    if 'h' in flags:
        attributes['hide'] = 'yes'
    if '0' in flags:
        attributes['size'] = '0'
    tag = 'packet' if 'f' in flags else 'proto' if 'p' in flags else 'field'
    return Element(tag, attributes) if '+' in flags else shared_item(tag, attributes)


def check_taps(errors: str) -> None:
    if 'Too many taps queued' in errors:  # a frame with thousands of messages and TLS records was not printed
        raise NeedsPdml


def chunks(capture: str, options: Sequence[str], has_addresses: bool, warns: bool = True) -> Iterator[pdml.Chunk]:
    # With -V the tree is visible, and with this filter tshark does not print it.
    statistic = ','.join(['-zkafka,items', *OMITTED, *(() if has_addresses else ADDRESSES)])
    known: dict[bytes, Element] = {}
    parent = Element('pdml')
    ancestors: list[Element] = []
    rest: list[bytes] = []
    with pdml.output_of(capture, [*options, '-V', '-Y!frame', statistic], warns, check_taps) as output:
        while lines := output.readlines(pdml.CHUNK_SIZE):
            complete = []
            for line in lines:
                if (item := known.get(line)) is None:
                    if line == END:
                        complete.append(parent)
                        parent = ancestors.pop()
                        continue
                    if line.startswith(b'{') or not line.endswith(b'\n'):  # of another statistic, or tshark has died
                        rest.append(line)
                        continue
                    item = parsed(line)
                    if len(line) <= LONGEST_KEPT:
                        known[line] = item
                if type(item) is SharedItem:
                    parent.append(item)
                    complete.append(item)
                    continue
                item = Element(item.tag, item.attrib)
                if ancestors:
                    parent.append(item)
                ancestors.append(parent)
                parent = item
            if len(known) > MOST_KEPT:
                known.clear()
            yield sum(map(len, lines)), complete
    pdml.warn_of_omissions(rest if warns else [])
