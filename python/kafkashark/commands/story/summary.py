"""Turns the rows and values that a story has collected into a finished story.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Iterator

from kafkashark.base.program import counted

from . import shares, words
from .changes import describe_changes
from .folding import Omission, Story
from .measures import Measure, describe_events, describe_peers, describe_shapes, limited
from .placement import Placement
from .results import RowSummary, StorySummary
from .rhythm import LONG, Rhythm
from .rows import CELLS, PLAIN, SUCCESSES, Row
from .series import MAX_PLACES
from .words import NOWHERE, Place

MAX_CONSTANTS = 12  # in a row
MIN_LAG = 100  # offsets
NETWORK_EVENTS = 'connect', 'close', 'reply', 'retransmit', 'DNS'  # The events of these rows are not Kafka requests.


def summarize(story: Story) -> StorySummary:
    """Describe a story after its last event. This may remove its rows of ApiVersions."""
    complete_activity(story)
    drop_handshakes(story)
    min_seconds = max(LONG, story.index.seconds / CELLS)  # A shorter standstill or absence is not mentioned.
    placement = Placement(story, min_seconds)
    rows = [describe_row(story, row, placement) for row in story.rows.values()]
    rows += describe_changes(placement.changes, story.index.seconds)

    requests = sum(row.count for row in story.rows.values() if row.api not in NETWORK_EVENTS)
    responses = sum(row.responses for row in story.rows.values())
    for counts in story.left_out.values():
        requests += counts.requests
        responses += counts.responses

    client = story.client
    name = name_of(story)
    about = list(describe_client(story))
    title = name
    if about:
        title += ': ' + '; '.join(about)
    return StorySummary(
        type='client' if client else 'host',
        client_id=client.client_id if client else None,
        client=story.address,
        title=title,
        name=name,
        about=about,
        groups=sorted(client.groups) if client else [],
        topics=sorted(client.topics) if client else [],
        probable_topics=client.probable_topics if client else {},
        assignment=last_assignment(story),
        start=story.index.start,
        seconds=story.index.seconds,
        requests=requests,
        responses=responses,
        rows=sorted(rows, key=lambda row: row.first),
        end=describe_silence(story, 2 * min_seconds),
        settings=placement.settings,
        left_out=list(describe_omissions(story)),
    )


def complete_activity(story: Story) -> None:
    """Add the other times that are no pauses: those of waiting for a response, and those that the capture lacks."""
    for row in story.rows.values():
        if row.api in story.activity:
            story.activity[row.api].include(row.rhythm)
    for activity in story.activity.values():
        activity.include(story.unseen)


def drop_handshakes(story: Story) -> None:
    """Remove the rows of successful ApiVersions requests, unless the client has used no other API."""
    if not any(row.version is not None and row.api != 'ApiVersions' for row in story.rows.values()):
        return
    for key, row in list(story.rows.items()):
        if row.api == 'ApiVersions' and row.outcome == PLAIN:
            del story.rows[key]
            del story.row_bits[row.api, row.version][row]
            story.leave_out(Omission.HANDSHAKE, requests=row.count, responses=row.responses)


def unusual_first(measures: list[Measure]) -> list[Measure]:
    unusual = [measure for measure in measures if measure.unusual]
    usual = [measure for measure in measures if not measure.unusual]
    return unusual + usual


def describe_row(story: Story, row: Row, placement: Placement) -> RowSummary:
    """Describe a row. Measures and constant fields go beside it, and rare records and changing fields below it."""
    events = row.sampled_events()
    activity = story.activity.get(row.api, Rhythm())
    beside = [*describe_events(row, events, activity), *describe_topics(row, placement)]
    below = []
    for shape in describe_shapes(row):
        if shape.unusual:
            below.append(shape)
        else:
            beside.append(shape)

    fields = placement.fields[row]
    has_positions = row.outcome in SUCCESSES and any(field.summary.name == 'fetchOffset' for field in fields)
    if has_positions and not story.has_several_groups:  # A Fetch does not say which group's position it has.
        below += describe_skips(story)
        below += describe_lag(story, row)
    constants = []
    for field in fields:
        measure = Measure(field.text, field.summary.unusual)
        if field.summary.is_constant:
            constants.append(measure)
        else:
            below.append(measure)
    if labels := {other.label for field in fields for other in field.other_rows}:
        below.append(Measure(f'values also from {words.join_limited(sorted(labels), limit=2)}'))

    measures = [describe_peers(row, events), *unusual_first(beside), *limited(constants, MAX_CONSTANTS)]
    return RowSummary.of(row, measures, unusual_first(below))


def names_topic(text: str, topic: str) -> bool:
    """Return whether a name, a list or a broker's error message has the whole name of a topic.

    `orders-dlq` and `orders.eu` do not name `orders`, but a sentence that ends with `orders.` does.
    """
    if topic not in text:  # This saves compiling a pattern for each topic.
        return False
    whole_name = rf'(?<![\w.-]){re.escape(topic)}(?!\.*[\w-])'
    return bool(re.search(whole_name, text))


def describe_topics(row: Row, placement: Placement) -> Iterator[Measure]:
    """Name the topics for which the exchanges of a row had no error.

    Yield nothing if the story already shows one of them: in the row's counts of records, or in a field of the same API.
    """
    if not row.topics_without_error or len(row.topic_records) > 1:
        return
    quoted: list[str] = []
    for other_row, fields in placement.fields.items():
        if other_row.api == row.api:
            for field in fields:
                quoted += field.summary.description.quoted
    for _, topic, _ in row.topics_without_error:
        name = words.safe(topic)
        if any(names_topic(text, name) for text in quoted):
            return
    where = shares.places(row.topics_without_error, row.count)
    yield Measure(f'no error for {where}' if row.error_places else f'for {where}')


def describe_skips(story: Story) -> Iterator[Measure]:
    skips = story.flattener.skips
    if not skips:
        return
    jumps = [f'{words.places([skip.place])} {skip.expected}→{skip.offset} at {skip.time:.1f}' for skip in skips]
    text = 'skips past what it received: ' + ', '.join(jumps)
    if omitted := story.flattener.skip_count - len(skips):
        text += f' and at least {omitted} more'
    yield Measure(text, 'skips')


def describe_lag(story: Story, row: Row) -> Iterator[Measure]:
    """Say how far the consumer's last positions are behind the high watermarks, if that is far."""
    tables = story.tables[row.api, row.version, PLAIN]
    lags: dict[Place, int] = {}
    for place, fields in tables.requests.items():
        fetch_offset = fields.get('fetchOffset')
        high_watermark = tables.responses.get(place, {}).get('highWatermark')
        if not fetch_offset or not high_watermark:
            continue
        position = fetch_offset.value
        if place in story.received:
            fetch_time, next_offset = story.received[place]
            if fetch_time >= fetch_offset.seen:  # The last Fetch got records, which no fetch offset reflects yet.
                position = next_offset
        if 0 <= position < high_watermark.value:
            lags[place] = high_watermark.value - position
    lag = sum(lags.values())
    if lag >= MIN_LAG:
        where = words.places(lags)
        yield Measure(f'{lag:,} offsets behind the high watermark at the last response for {where}', 'lag')


def name_of(story: Story) -> str:
    if not story.client:
        return f'{story.address}, without a client ID'
    if not story.client.client_id:
        return f'A client without an ID at {story.address}'
    client_id = words.value_text(story.client.client_id, shortens_uuids=False)
    return f'{client_id} at {story.address}'


def list_names(names: set[str]) -> str:
    return words.join_limited([words.value_text(name) for name in sorted(names)], limit=3)


def describe_client(story: Story) -> Iterator[str]:
    """Yield what the title says about the client after its name."""
    client = story.client
    if not client:
        return
    if client.software:
        yield list_names(client.software)
    if client.groups:
        yield f'group {list_names(client.groups)}'
    if client.transactional_ids:
        yield f'transactional ID {list_names(client.transactional_ids)}'
    if story.users:
        yield f'SASL user {list_names(story.users)}'
    for topic_id, name in sorted(client.probable_topics.items()):
        yield f'{words.safe(name)}? is the topic ID {topic_id}, whose name only commits suggest'
    if story.is_shared:
        yield 'several group members share this client ID and address, so their values are mixed'


def last_assignment(story: Story) -> str | None:
    assignments = []
    for tables in story.tables.values():
        fields = tables.responses.get(NOWHERE, {})
        if 'assignment' in fields:
            assignments.append(fields['assignment'])
    if not assignments:
        return None
    latest = max(assignments, key=lambda series: series.seen)
    return words.value_text(latest.value)


def describe_silence(story: Story, min_seconds: float) -> str | None:
    """Return a sentence if the client stays connected, but sends nothing in the last `min_seconds` of the capture."""
    count = story.open_connections
    if not count or story.index.seconds - story.last_request <= min_seconds:
        return None
    return f'No request was captured after {story.last_request:.1f}, and no close for {counted(count, "connection")}.'


def count_other_topics(story: Story) -> int:
    """Count the topics that were left out of a response, and that no other response has shown."""
    others = set(story.flattener.unused_topics)
    for tables in story.tables.values():
        others.difference_update(topic for _, topic, _ in tables.responses)
    return len(others)


def describe_omissions(story: Story) -> Iterator[str]:
    for reason, counts in story.left_out.items():
        # Two reasons need no noun after the number, as in `3 successful ApiVersions`.
        if reason in (Omission.HANDSHAKE, Omission.FIRST_JOIN):
            subject = f'{counts.requests:,}'
        elif counts.requests:
            subject = counted(counts.requests, 'request')
        else:
            subject = counted(counts.responses, 'response')
        if counts.records:
            bound = 'at least ' if counts.has_unread else ''
            subject += f' with {bound}{counted(counts.records, "record")},'
        yield f'{subject} {reason.value}'
    if others := count_other_topics(story):
        bound = 'at least ' if len(story.flattener.unused_topics) >= MAX_PLACES else ''
        yield f'the metadata of {bound}{counted(others, "other topic")}'
    if story.client and story.client.unnamed_topics:
        topic_ids = counted(len(story.client.unnamed_topics), 'topic ID')
        yield f'the names of {topic_ids}, which --topic-names supplies'
    if story.flattener.is_full:
        yield 'the fields of further partitions'
