"""The two passes over a capture from which any number of stories are built.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Sequence

from kafkashark.base.terminal import Progress
from kafkashark.cli import listing, reading, selection
from kafkashark.cli.inputs import Inputs
from kafkashark.tshark import channel

from .clients import ClientIndex
from .events import Events

# The index has the final names of topics, so the second pass infers none.
OUTLINES = ['-okafka.find_causes:FALSE', '-zkafka,outlines', '-zkafka,connections', '-okafka.infer_topic_names:FALSE']


def read_index(inputs: Inputs, decoding: list[str], progress: Progress, lookups: Sequence[str] = ()) -> ClientIndex:
    """Make the first pass. `lookups` are further options for tshark, such as those that find the selected brokers."""
    index = ClientIndex(inputs, [*decoding, *lookups])
    index.read(progress)
    if not index.transport.capture:
        raise index.failure()
    index.finish()
    return index


class Outlines(reading.Probe):
    """The second pass. The plugin describes only the messages of the chosen clients, and those without a client ID."""

    is_bulk = True
    looks_ahead = True

    def __init__(self, index: ClientIndex, decoding: list[str], readers: list[Events]) -> None:
        clients = {selection.NO_CLIENT_ID}
        for events in readers:
            for key in events.stories:
                for address in index.clients[key].addresses:
                    clients.add(selection.client_selector(key.client_id, address))
        selectors = selection.narrowing('client', clients)
        super().__init__(index.inputs, [*listing.PREFERENCES, *decoding, *OUTLINES, *selectors])
        self._readers = readers

    def subscribe(self, router: channel.Router) -> None:
        super().subscribe(router)
        router.on_text(channel.Outline, self._add_outline)
        router.on_text(channel.Documented.EVENT, self._add_event)

    def _add_outline(self, line: bytes) -> None:
        sender = channel.sender_of(line)
        for events in self._readers:
            events.add_outline(line, sender)

    def _add_event(self, line: bytes) -> None:
        for events in self._readers:
            events.add_event(channel.decode(channel.Documented.EVENT, line))


def read_events(index: ClientIndex, decoding: list[str], progress: Progress, readers: list[Events]) -> None:
    """Make the second pass, and give each of its lines to all readers."""
    outlines = Outlines(index, decoding, readers)
    outlines.read(progress, 'Reading again')
    if not outlines.transport.capture:
        raise outlines.failure()
