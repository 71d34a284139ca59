"""Pairs the messages in PDML to exchanges, in bounded memory.

In a large packet, each record and each element of an array becomes a Field as soon as it is complete. Messages that
wait long for an earlier response go to a temporary file.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import contextlib
import dataclasses
import re
from collections.abc import Callable, Iterator, Sequence
from xml.etree.ElementTree import Element

from kafkashark.cli.selection import Selection

from . import compact, pdml, quick, secrets, tree
from .quick import NeedsPdml
from .selection import Selector, endpoints
from .shelf import Shelf
from .tree import Exchange, Field, Items, shown

ELEMENT = re.compile(r'\w+\[\d+]')
# Lengths of tshark's output
LARGE_PACKET = 1 << 18
MOST_IN_MEMORY = 1 << 22

Message = Field | int | None  # a number is a position on the shelf
Relabel = Callable[[Element], None]  # changes the labels of a message, or of a part of one, before it is converted


@dataclasses.dataclass(slots=True)
class Entry:
    """An exchange that has not been passed on yet."""

    head: tuple[str, str, str, str]  # the first members of an Exchange, which many entries share
    start: int  # the length of the output before it
    times: tuple[int, int]
    request: Message = None
    response: Message = None
    is_waiting: bool = False  # for its response
    is_deferred: bool = False  # it has an error message that may repeat a secret of a later message
    is_dropped: bool = False
    is_unread: bool = False
    is_selected: bool = False  # by either message
    frames: tuple[str | None, ...] = ()  # only if there are selectors


def stream_of(packet: Element) -> str:
    """Identify a packet's connection. An exported PDU has no TCP stream, but it has the endpoints."""
    fields = [item for layer in packet if layer.get('name') != 'kafka' for item in layer.iter('field')]
    items = {item.get('name', ''): item for item in reversed(fields)}  # the outermost of each
    if stream := shown(items, 'tcp.stream'):
        return stream
    ends = (
        ' '.join(shown(items, f'exported_pdu.{name}') or '' for name in (f'ipv4_{end}', f'ipv6_{end}', f'{end}_port'))
        for end in ('src', 'dst')
    )
    return ' '.join(sorted(ends))


def frame_number(packet: Element) -> str | None:
    return packet[0][0].get('show')


def is_foldable(item: Element) -> bool:
    name = item.get('name', '')
    is_element = name in tree.RECORDS or ELEMENT.match(item.get('showname', ''))
    return bool(is_element) and name.startswith('kafka.') and not item.get('show') and tree.is_shown(item)


class Reader:
    """Reads one capture. read() yields an Entry for each exchange, and exchange() loads its messages."""

    def __init__(self, relabel: Relabel | None, selection: Selection | None) -> None:
        self._relabel = relabel
        self._selector = Selector(selection) if selection and selection.given else None
        self._concealer = secrets.Concealer()
        self._shelf = Shelf()
        self._entries: collections.deque[Entry] = collections.deque()
        self._heads: dict[tuple[str, str, str, str], tuple[str, str, str, str]] = {}
        self._waiting: dict[tuple[str, str | None], list[Entry]] = collections.defaultdict(list)
        # The stream of each request, by its response's frame and correlation ID: a redirected response has another.
        self._streams: dict[tuple[str | None, str | None], str] = {}
        self._length = 0  # of the output so far
        self._messages = 0
        self._may_have_secrets = False  # then only the whole message shows what to conceal
        self._has_packed = False  # in the current packet
        self._is_compact = False

    def read(self, capture: str, options: Sequence[str], is_quick: bool, warns: bool = True) -> Iterator[Entry]:
        """Yield the entries in the order of their requests."""
        self._is_compact = pdml.layout_of(options) == pdml.COMPACT
        chunks = quick.chunks if is_quick and not self._is_compact else pdml.chunks  # which has all hidden fields
        fresh: list[Element] = []  # the elements of the current packet that nothing has looked at
        packet_start = 0
        for length, elements in chunks(capture, options, bool(self._selector), warns):
            self._length += length
            taken = 0
            for index in [index for index, element in enumerate(elements) if element.tag == 'packet']:
                self._show_to_selector(fresh + elements[taken:index])
                self._add_packet(elements[index])
                fresh, taken, packet_start = [], index + 1, self._length
            fresh += elements[taken:]
            if self._length - packet_start > LARGE_PACKET:
                self._show_to_selector(fresh)
                self._fold(fresh)
                fresh = []
            while self._entries and not (self._entries[0].is_waiting or self._entries[0].is_deferred):
                yield self._entries.popleft()
        yield from self._entries

    def _show_to_selector(self, elements: list[Element]) -> None:
        if self._selector:
            for element in elements:
                self._selector.add_element(element)

    def _fold(self, elements: list[Element]) -> None:
        """The elements are in the order of their ends. Those within another one are folded as a part of it."""
        parents = []
        for element in elements:
            name = element.get('name', '')
            if name == 'kafka':
                self._may_have_secrets = False
            elif name in secrets.SIGNS:
                self._may_have_secrets |= secrets.is_sign_of_secrets(element)
            elif len(element) and not self._may_have_secrets:
                parents.append(element)
        outermost: list[Element] = []
        within: set[Element] = set()
        for element in reversed(parents):
            if element not in within and is_foldable(element):
                outermost.append(element)
                within = set(element.iter())
        for element in reversed(outermost):
            tree.fold(element, self._prepare(element)[0])

    def _prepare(self, element: Element) -> tuple[Items, bool]:
        """Conceal the secrets of a message or of a part of one. Return its items, and whether it must be deferred."""
        if self._is_compact:
            compact.restore(element)
        items = tree.first_items(element)
        values = secrets.values_in(element)
        may_have_secrets = secrets.may_be_in(element, items, values)
        self._has_packed |= tree.PACKED in items
        if tree.LOST_ITEMS in items:
            tree.mark_lost_items(element)
        if self._has_packed and may_have_secrets:
            raise NeedsPdml
        has_lengths = not pdml.RECORD_LENGTHS.isdisjoint(items)
        is_deferred = 'kafka.error_message' in items and bool(secrets.error_messages(element))
        if not (has_lengths or self._relabel or may_have_secrets or is_deferred or secrets.may_be_in_names(values)):
            return items, False
        tree.unshare(element)
        pdml.join_record_lengths(element)
        if self._relabel:
            self._relabel(element)
        if may_have_secrets:
            self._concealer.mask(element)
        if not is_deferred:
            self._concealer.finish(element)
        return tree.first_items(element), is_deferred

    def _add_packet(self, packet: Element) -> None:
        ends = endpoints(packet) if self._selector else []
        own_stream, frame = stream_of(packet), frame_number(packet)
        for layer in (layer for layer in packet if layer.get('name') == 'kafka'):
            items, is_deferred = self._prepare(layer)
            stream, correlation_id = own_stream, shown(items, 'kafka.correlation_id')
            if response := shown(items, 'kafka.response_frame'):
                self._streams[response, correlation_id] = stream
            else:
                stream = self._streams.pop((frame, correlation_id), stream)
            entry = self._add((stream, correlation_id), layer, items, is_deferred)
            entry.is_selected |= not self._selector or self._selector.matches(ends, stream, layer, items)
            entry.frames += (frame,) if self._selector else ()
        packet.clear()
        self._may_have_secrets = self._has_packed = False

    def _add(self, key: tuple[str, str | None], layer: Element, items: Items, is_deferred: bool) -> Entry:
        self._messages += 1
        title, api, version = tree.title_of(layer)
        message: Message = self._shelf.put(layer) if is_deferred else tree.message(layer, items, title)
        is_request = title.endswith('Request')
        if not is_request and key in self._waiting:
            entry = self._waiting[key].pop(0)
            entry.times = entry.times[0], self._messages
            if not self._waiting[key]:
                del self._waiting[key]
        else:
            head = key[0], tree.client_of(items), api, version
            entry = Entry(self._heads.setdefault(head, head), self._length, (self._messages, self._messages))
            self._entries.append(entry)
        entry.is_deferred |= is_deferred
        oldest = self._entries[0]  # once it is complete, it is passed on at once
        if (
            not is_deferred
            and (entry is not oldest or entry.is_deferred)
            and self._length - oldest.start > MOST_IN_MEMORY
        ):
            message = self._shelf.put(message)
        entry.is_waiting = is_request and 'kafka.no_response' not in items
        if entry.is_waiting:
            self._waiting[key].append(entry)
        if is_request:
            unanswered = items.get('kafka.expert.unanswered')
            entry.is_dropped = unanswered is not None and 'the broker ended' in unanswered.get('showname', '')
            entry.request = message
        else:
            entry.response, entry.is_unread = message, 'kafka.after_close' in items
        return entry

    def _load(self, message: Message) -> Field | None:
        stored: Field | Element | None = self._shelf.get(message) if isinstance(message, int) else message
        if not isinstance(stored, Element):
            return stored
        self._concealer.finish(stored)
        return tree.message(stored, tree.first_items(stored), tree.title_of(stored)[0])

    def exchange(self, entry: Entry) -> Exchange:
        messages = self._load(entry.request), self._load(entry.response)
        return Exchange(*entry.head, *messages, entry.is_dropped, entry.is_selected, *entry.times, entry.is_unread)


def exchanges(
    capture: str,
    options: Sequence[str],
    relabel: Relabel | None = None,
    selection: Selection | None = None,
    is_quick: bool = False,
) -> Iterator[Exchange]:
    """Return the exchanges of a capture in the order of their requests, with their secrets concealed.

    The quick way ignores a display filter, has packed records, and may raise NeedsPdml.
    """
    reader = Reader(relabel, selection)
    return map(reader.exchange, reader.read(capture, options, is_quick))


def written(
    write: Callable[[Iterator[Exchange]], Iterator[str]],
    capture: str,
    options: Sequence[str],
    relabel: Relabel | None = None,
    selection: Selection | None = None,
) -> Iterator[str]:
    """Yield the lines that `write` makes of the exchanges. It must read all of them before it yields any."""
    if not relabel and quick.selects_all(options):
        with contextlib.suppress(NeedsPdml):
            yield from write(exchanges(capture, options, None, selection, is_quick=True))
            return
        if selection:
            selection.unnamed = 0  # the same messages are counted again
    yield from write(exchanges(capture, options, relabel, selection))


def frame_test(capture: str, options: Sequence[str], selection: Selection | None) -> Callable[[str | None], bool]:
    """Return whether a frame number has a selected message, for the texts that are not made of exchanges."""
    if not selection or not selection.given:
        return lambda _: True
    entries = Reader(None, selection).read(capture, options, is_quick=False, warns=False)
    return {frame for entry in entries if entry.is_selected for frame in entry.frames}.__contains__
