"""Turns the rows and values of a story into a line of `kafkashark story --json`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections import defaultdict
from collections.abc import Iterator

from kafkashark.base.program import counted
from kafkashark.concealing.message_secrets import Json

from . import shares, words
from .field_names import COUNTER, NO_SETTINGS, SHARED
from .folding import SUCCESSES, UNMATCHED, RowKey, Story
from .history import FieldSummary, summarize
from .rhythm import LONG
from .rows import CELLS, MS, Measure, Row
from .words import NOWHERE, Place

MAX_CHANGE_ROWS = 8
MAX_CHANGES = 6  # in such a row
MAX_CONSTANTS = 12  # in a row
MIN_LAG = 100  # records
NO_REQUESTS = 'connect', 'close', 'reply', 'retransmit', 'DNS'
Change = tuple[float, str, Place, str]  # time, API, place and text


def describe_row(row: Row, measures: list[Measure], fields: list[Measure]) -> Json:
    usual = row.median(MS)
    return {
        'label': ' '.join(filter(None, [row.api, '' if row.version is None else f'v{row.version}', row.outcome])),
        'api': row.api,
        'api_version': row.version,
        'outcome': row.outcome,
        'is_change': row.outcome == 'changes',
        'is_failure': row.is_failure,
        'count': row.count,
        'responses': row.responses,
        'records': row.records,
        'total_bytes': row.total_bytes,
        'first': row.first,
        'last': row.last,
        'strip': row.strip,
        'median_ms': None if usual is None else round(usual, 3),
        'measures': [text for _, text in measures],
        'fields': [text for _, text in fields],
        'unusual': sorted({kind for kind, _ in measures + fields if kind}),
    }


def describe_changes(changes: list[Change], seconds: float) -> Iterator[Json]:
    """Changes of one API within a second are one row. Beyond a limit, all later ones share the last row."""
    groups: list[tuple[str, list[float], dict[str, list[Place]]]] = []
    for time, api, place, text in sorted(changes, key=lambda change: change[0]):
        group = next((one for one in groups if one[0] == api and time - one[1][0] < 1), None)
        if not group and len(groups) < MAX_CHANGE_ROWS:
            groups.append((api if len(groups) < MAX_CHANGE_ROWS - 1 else 'More', [], defaultdict(list)))
        _, times, texts = group or groups[-1]
        times.append(time)
        texts[text].append(place)
    for api, times, texts in groups:
        row = Row(api, None, 'changes', False, seconds)
        for time in times if times[-1] - times[0] >= 1 else times[:1]:
            row.add(time, '')
        parts = [f'{words.places(found)} {text}'.strip() for text, found in texts.items()]
        yield describe_row(row, [('', part) for part in words.limited(parts, MAX_CHANGES)], [])


class Summary:
    """Describes a story after its last event. It changes the story, so it can be used only once."""

    def __init__(self, story: Story) -> None:
        self._story, self._rows, self._client = story, story.rows, story.client
        self._min_seconds = max(LONG, story.index.seconds / CELLS)
        self._fields: dict[RowKey, list[FieldSummary]] = defaultdict(list)
        self._settings: dict[str, list[str]] = defaultdict(list)  # by API
        self._changes: list[Change] = []
        self._drop_handshakes()
        self._distribute_fields()

    def _drop_handshakes(self) -> None:
        """ApiVersions is a row only if it fails, or if it is all that the client has sent."""
        if any(row.version is not None and row.api != 'ApiVersions' for row in self._rows.values()):
            for key in [key for key, row in self._rows.items() if row.api == 'ApiVersions' and not row.outcome]:
                row = self._rows.pop(key)
                self._story.leave_out('successful ApiVersions', row.count, row.responses)

    def _distribute_fields(self) -> None:
        """Put each field into a row or the settings, once. The values of successful exchanges come first."""
        seen, first_api_by_change = set(), dict[str, str]()
        for key, tables in sorted(self._story.tables.items(), key=lambda item: bool(item[0][2])):
            api, siblings = key[0], [other for other in self._rows if other[:2] == key[:2]]
            if not siblings:
                continue
            row_key = key if key in self._rows else min(siblings, key=lambda other: self._rows[other].is_failure)
            for table, is_request in zip(tables, (True, False), strict=True):
                for field in summarize(table, self._min_seconds):
                    text = field.text.replace('lastStableOffset', 'highWatermark')
                    identity = text if field.name in SHARED else (api, text)
                    if identity in seen or field.name == 'coordinatorKeys' and key[2] != 'no response':
                        continue
                    seen.add(identity)
                    for time, place, change in field.changes:
                        if first_api_by_change.setdefault(change, api) == api:
                            self._changes.append((time, api, place, change))
                    if row_key != key and self._rows[row_key].is_failure and len(siblings) > 1:
                        field.text += f' (in all rows of {api})'
                    self._add_field(row_key, field, is_request)

    def _add_field(self, key: RowKey, field: FieldSummary, is_request: bool) -> None:
        is_plain = field.is_constant and field.text.startswith(f'{field.name}=') and not COUNTER.fullmatch(field.name)
        if is_request and is_plain and field.name not in NO_SETTINGS and not self._rows[key].is_failure:
            self._settings[key[0]].append(field.text)
            return
        others = self._fields[key]
        if field.name == 'baseOffset':  # a sequence that only advances says the same
            others[:] = [one for one in others if one.name != 'baseSequence' or one.is_constant or one.unusual]
        if any(other.name == field.name for other in others):
            field.text = f'returned {field.text}'
        others.append(field)

    def _describe_reading(self, row: Row) -> Iterator[Measure]:
        """Compare the last fetch offsets with what was received, and with the end of each partition."""
        flattener, lag = self._story.flattener, 0
        if flattener.skips:
            jumps = [f'{words.places([place])} {old}→{new} at {time:.1f}' for time, place, old, new in flattener.skips]
            rest = flattener.skip_count - len(jumps)
            yield 'skips', f'skips past what it received: {", ".join(jumps)}' + (f' and {rest} more' if rest else '')
        requests, responses = self._story.tables[row.api, row.version, '']
        for place, fields in requests.items():
            if (offset := fields.get('fetchOffset')) and (end := responses.get(place, {}).get('highWatermark')):
                time, received = self._story.received.get(place, (-1, 0))
                lag += max(end.value - (received if time >= offset.seen else offset.value), 0)
        if lag >= MIN_LAG:
            yield 'lag', f'{lag:,} records behind the high watermark at the last response'

    def _describe_topics(self, row: Row) -> Iterator[Measure]:
        """Name the topics of a row if no field of its API does."""
        texts = ' '.join(one.text for key, found in self._fields.items() if key[0] == row.api for one in found)
        topics = row.places['']
        if topics and not any(words.safe(topic) in texts for _, topic, _ in topics) and len(row.topic_records) < 2:
            yield '', f'{"no error " if len(row.places) > 1 else ""}for {shares.places(topics, row.count)}'

    def _describe_row(self, key: RowKey) -> Json:
        row, found = self._rows[key], self._fields[key]
        peers, *measures = *row.measures(), *self._describe_topics(row)
        fields: list[Measure] = []
        for shape in row.describe_shapes():
            (fields if shape[0] else measures).append(shape)
        if key[2] in SUCCESSES and any(field.name == 'fetchOffset' for field in found):
            fields += self._describe_reading(row)
        fields += [(field.unusual, field.text) for field in found if not field.is_constant]
        kinds = {field.text: field.unusual for field in found if field.is_constant}
        measures.sort(key=lambda measure: not measure[0])
        measures += [(kinds.get(text, ''), text) for text in words.limited(list(kinds), MAX_CONSTANTS)]
        return describe_row(row, [peers, *measures], sorted(fields, key=lambda field: not field[0]))

    def _describe_client(self) -> Iterator[str]:
        client = self._client
        if client:
            for kind, found in (
                ('', client.software),
                ('group ', client.groups),
                ('transactional ID ', client.transactional_ids),
                ('SASL user ', self._story.users),
            ):
                if found:
                    yield kind + words.join_limited([words.value_text(one) for one in sorted(found)], 3)
            for topic, name in sorted(client.probable_topics.items()):
                yield f'{words.safe(name)}? is the topic ID {topic}, whose name only commits suggest'
        if self._story.is_shared:
            yield 'several group members share this client ID and address, so their values are mixed'

    def _describe_end(self) -> str | None:
        story, count = self._story, self._story.open_connections
        if not count or story.index.seconds - story.last_request <= 2 * self._min_seconds:
            return None
        verb = 'stays' if count == 1 else 'stay'
        return f'It sends no request after {story.last_request:.1f}, and {counted(count, "connection")} {verb} open.'

    def _describe_omissions(self) -> Iterator[str]:
        for reason, (requests, responses) in self._story.left_out.items():
            subject = counted(requests, 'request') if requests else counted(responses, 'response')
            if reason == UNMATCHED and self._story.unmatched_records:
                subject += f' with {counted(self._story.unmatched_records, "record")},'
            yield f'{subject} {reason}' if reason.startswith(('in ', 'with')) else f'{requests:,} {reason}'
        if unused := len(self._story.flattener.unused_topics):
            yield f'the metadata of {counted(unused, "unused topic")}'
        if unnamed := self._client and self._client.unnamed_topics:
            yield f'the names of {counted(len(unnamed), "topic ID")}, which --topic-names supplies'
        if self._story.flattener.is_full:
            yield 'the fields of further partitions'

    def as_json(self) -> Json:
        story, client, about = self._story, self._client, list(self._describe_client())
        rows = [*map(self._describe_row, self._rows), *describe_changes(self._changes, story.index.seconds)]
        assignments = [one for _, table in story.tables.values() if (one := table.get(NOWHERE, {}).get('assignment'))]
        requests = sum(row.count for row in self._rows.values() if row.api not in NO_REQUESTS)
        name = f'{story.address}, without a client ID'
        if client:
            name = words.value_text(client.client_id, False) if client.client_id else 'A client without an ID'
            name += f' at {story.address}'
        return {
            'type': 'client' if client else 'host',
            'client_id': client and client.client_id,
            'client': story.address,
            'title': f'{name}: {"; ".join(about)}' if about else name,
            'name': name,
            'about': about,
            'groups': sorted(client.groups) if client else [],
            'topics': sorted(client.topics) if client else [],
            'probable_topics': client.probable_topics if client else {},
            'assignment': words.value_text(max(assignments, key=lambda one: one.seen).value) if assignments else None,
            'start': story.index.start,
            'seconds': story.index.seconds,
            'requests': requests + sum(counts[0] for counts in story.left_out.values()),
            'responses': sum(row['responses'] for row in rows) + sum(counts[1] for counts in story.left_out.values()),
            'rows': sorted(rows, key=lambda row: row['first']),
            'end': self._describe_end(),
            'settings': [f'{api} {" ".join(texts)}' for api, texts in self._settings.items()],
            'left_out': list(self._describe_omissions()),
        }
