"""Reads a capture the quick way: with the plugin's statistic kafka,items instead of Wireshark's PDML.

The elements are those of PDML, but without much that no text needs: see plugin/statistics/item_lines.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
import re
from collections.abc import Iterator, Sequence
from xml.etree.ElementTree import Element

from kafkashark.tshark import channel

from . import pdml
from .conversion import SharedItem, shared_item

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
OMITTED = [f'kafka.{name}' for name in UNUSED.split()] + [f'hidden:kafka.{name}' for name in UNUSED_IF_HIDDEN.split()]
ADDRESSES = 'ip.src', 'ip.dst', 'ipv6.src', 'ipv6.dst', 'tcp.srcport', 'tcp.dstport', 'kafka.broker'
ALL_MESSAGES = re.compile(r'kafka( && \(kafka\))?')
END = Element('end')  # stands for a line that ends the items below another one
# Limits for the cache of parsed lines
MAX_CACHED_LENGTH = 440
MAX_CACHED_LINES = 8192


class NeedsPdml(Exception):
    """The quick way cannot give the same text, so the capture must be read again."""


def selects_all(options: Sequence[str]) -> bool:
    """Return whether the display filters in the options keep all messages. The statistic cannot apply a filter."""
    for word, following in itertools.pairwise([*options, '']):
        if word.startswith('-Y'):
            condition = word.removeprefix('-Y') or following
            if not ALL_MESSAGES.fullmatch(condition):
                return False
    return True


def parsed(line: bytes) -> Element:
    """Return the element of a line of the statistic. It is a SharedItem unless items follow below it.

    Its values are the flags and four attributes of PDML. The flags are f for a frame, p for a protocol,
    h for a hidden item, 0 for one without bytes, and + if items follow below it.
    """
    values = channel.decode(channel.Item, line)['values']
    if not line.isascii():
        values = [pdml.valid_xml(text) for text in values]
    flags, name, showname, show, value = values
    attributes = {'name': name, 'showname': showname, 'show': show, 'value': value}
    if 'h' in flags:
        attributes['hide'] = 'yes'
    if '0' in flags:
        attributes['size'] = '0'
    if 'f' in flags:
        tag = 'packet'
    elif 'p' in flags:
        tag = 'proto'
    else:
        tag = 'field'
    if '+' in flags:
        return Element(tag, attributes)
    return shared_item(tag, attributes)


class Parser:
    """Builds the trees of packets from the lines of the statistic."""

    def __init__(self) -> None:
        self.other_lines: list[bytes] = []  # of another statistic, or cut short by tshark's death
        self._cache: dict[bytes, Element] = {}
        self._open = [Element('pdml')]  # the root, and the elements that have not ended yet

    def feed(self, lines: list[bytes]) -> list[Element]:
        """Parse the next lines, and return the elements that end in them."""
        cache = self._cache
        parent = self._open[-1]
        complete: list[Element] = []
        for line in lines:
            item = cache.get(line)
            if item is None:
                kind = channel.kind_of(line)
                if kind is channel.Item:
                    item = parsed(line)
                elif kind is channel.ItemEnd:
                    item = END
                else:
                    self.other_lines.append(line)
                    continue
                if len(line) <= MAX_CACHED_LENGTH:
                    cache[line] = item
            if type(item) is SharedItem:
                parent.append(item)
                complete.append(item)
                continue
            if item is END:
                complete.append(self._open.pop())
                parent = self._open[-1]
                continue
            copy = Element(item.tag, item.attrib)  # the cached element must not get children
            if len(self._open) > 1:  # the root would keep all packets in memory
                parent.append(copy)
            self._open.append(copy)
            parent = copy
        if len(cache) > MAX_CACHED_LINES:
            cache.clear()
        return complete


def check_taps(errors: str) -> None:
    """Raise NeedsPdml if Wireshark has skipped the statistic for a frame with thousands of messages and TLS records."""
    if 'Too many taps queued' in errors:
        raise NeedsPdml


def chunks(capture: str, options: Sequence[str], has_addresses: bool, warns: bool = True) -> Iterator[pdml.Chunk]:
    """Yield the elements of a capture as pdml.chunks() does."""
    omitted = OMITTED if has_addresses else [*OMITTED, *ADDRESSES]
    statistic = ','.join(['-zkafka,items', *omitted])
    parser = Parser()
    # With -V the tree is visible, and with this filter tshark does not print it.
    with pdml.output_of(capture, [*options, '-V', '-Y!frame', statistic], warns, check_taps) as output:
        while lines := output.readlines(pdml.CHUNK_SIZE):
            yield pdml.Chunk(sum(map(len, lines)), parser.feed(lines))
    if warns:
        pdml.warn_of_omissions(pdml.transport_in(parser.other_lines))
