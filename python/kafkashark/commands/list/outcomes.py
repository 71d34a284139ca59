"""Says how an exchange has ended. In the table of `kafkashark list`, this follows the arrow.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator
from typing import NamedTuple

from kafkashark.cli.exchange_lines import duration
from kafkashark.results import Exchange

from . import error_details, summaries
from .error_details import Section
from .rows import Row
from .summaries import Part

MAX_PARTITIONS = 5  # More partitions of a topic are written as ranges.
NOTABLE_QUEUE_MS = 10

PartitionsByTopic = dict[str, list[int]]


class Error(NamedTuple):
    """Errors that agree in these members are described together."""

    name: str
    code: int
    group: str | None
    message: str | None


def ranges(numbers: list[int]) -> str:
    """Return a text such as "0-3,7"."""
    known = set(numbers)
    firsts = sorted(number for number in known if number - 1 not in known)
    lasts = sorted(number for number in known if number + 1 not in known)
    texts = [str(first) if first == last else f'{first}-{last}' for first, last in zip(firsts, lasts, strict=True)]
    return ','.join(texts)


def describe_topic(topic: str, partitions: list[int], code: int, sections: list[Section]) -> str:
    names = [f'{topic}-{partition}' for partition in partitions]
    notes = {name: error_details.note_on(name, code, sections) for name in names}
    if len(names) <= MAX_PARTITIONS:
        return ', '.join(name + notes[name] for name in names) or topic
    noted = ', '.join(name + note for name, note in notes.items() if note)
    return f'{topic} partitions {ranges(partitions)}' + (f', including {noted}' if noted else '')


def places_of(topics: PartitionsByTopic) -> Iterator[str]:
    for topic, partitions in topics.items():
        yield topic
        yield from (f'{topic}-{partition}' for partition in partitions)


def with_message(text: str, error: Error) -> str:
    return f'{text}: {error.message}' if error.message else text


def distinct_errors(row: Row) -> dict[Error, PartitionsByTopic]:
    errors: dict[Error, PartitionsByTopic] = {}
    for entry in row.exchange['errors']:
        name = entry['error']
        error = Error(name, row.error_codes[name], entry['group'], entry['message'])
        topics = errors.setdefault(error, {})
        if entry['topic'] is None:
            continue
        if entry['group'] and name not in row.topic_errors:  # Only the request has named this topic.
            continue
        partitions = topics.setdefault(entry['topic'], [])
        if entry['partition'] is not None:
            partitions.append(entry['partition'])
    return errors


def describe_error(error: Error, places: str, details: summaries.Summary) -> str:
    is_unknown_code = error.name == str(error.code)
    text = f'error {error.code}' if is_unknown_code else error.name
    if places:
        text += f' {places}'
    if error.group:
        text += f' group={error.group}'
        details = [part for part in details if part.kind != 'group_id']
    if error.message and details:
        return f'{with_message(text, error)} ({summaries.text_of(details)})'
    return with_message(text + ''.join(part.text for part in details), error)


def describe_with_subjects(errors: dict[Error, PartitionsByTopic], response: summaries.Summary) -> list[str]:
    """Return a text for each error, with all that it applies to and with the details that the summary has beside it."""
    sections = error_details.sections(response)
    details: dict[Error, summaries.Summary] = {error: [] for error in errors}
    for section in filter(lambda section: section.details, sections):
        owners = [error for error in errors if section.is_about(error.code, error.group, places_of(errors[error]))]
        if section.code is None:
            owners = list(errors)
        if owners:  # With a selector, the table may not show the error.
            details[owners[-1]] += section.details
    texts = []
    for error, topics in errors.items():
        places = ', '.join(describe_topic(topic, numbers, error.code, sections) for topic, numbers in topics.items())
        texts.append(describe_error(error, places, details[error]))
    return texts


def describe_by_summary(response: summaries.Summary, errors: list[Error]) -> list[str]:
    """Return the summary of the response, followed by the error messages and the errors that it lacks."""
    text = summaries.text_of(response)
    if len(errors) == 1 and not summaries.has_several_results(response):
        return [with_message(text, errors[0])]
    named = summaries.error_codes(response)
    additions = [with_message(error.name, error) for error in errors if error.message or error.code not in named]
    return [text, *additions]


def has_subjects(exchange: Exchange) -> bool:
    """Return whether an error applies to a topic or a group."""
    return any(error['topic'] is not None or error['group'] for error in exchange['errors'])


def describe_successes(row: Row, response: summaries.Summary) -> str:
    """Return what has succeeded beside the errors, unless describe_errors() includes that."""
    return summaries.successes(response) if has_subjects(row.exchange) else ''


def describe_errors(row: Row, response: summaries.Summary) -> list[str]:
    errors = distinct_errors(row)
    if has_subjects(row.exchange):
        return describe_with_subjects(errors, response)
    # The errors apply to something that only the summary names, such as a transaction or a user.
    return describe_by_summary(row.response, list(errors))


def remarks(row: Row) -> Iterator[Part]:
    """Yield what explains an error, a long response time, or a line that seems to be there twice."""
    exchange = row.exchange
    response_ms = exchange['response_ms'] or 0
    wait_ms = exchange['max_wait_ms'] or 0
    queue_ms = exchange['queue_ms'] or 0
    if exchange['routine']:
        yield Part('routine', ' [routine]')
    if row.is_late and not row.earlier_frame:
        yield Part('after_close', ' [late, after the client had closed the connection]')
    elif exchange['after_close']:
        yield Part('after_close', ' [after the client had closed the connection]')
    if 0 < wait_ms <= response_ms:
        yield Part('wait', f' [asked to wait {wait_ms} ms]')
    if queue_ms >= max(NOTABLE_QUEUE_MS, response_ms / 2):
        yield Part('queue', f' [{duration(queue_ms)} behind earlier requests]')
    if exchange['second_leg']:
        yield Part('second_leg', ' [copy after NAT or a proxy]')


def has_error(row: Row) -> bool:
    """The exchange of an Envelope counts as ok, even if its summary shows the error that it forwards."""
    return bool(row.exchange['errors'] or summaries.has_error_code(row.response))


def is_plain(row: Row) -> bool:
    """Return whether the exchange has succeeded, and the texts of both messages are shown as they are."""
    if row.exchange['outcome'] != 'ok' or row.exchange['request'] is None:
        return False
    return summaries.PARTIES.isdisjoint([part.kind for part in row.response])


def describe(row: Row, response: summaries.Summary) -> list[str]:
    """Return a text for each distinct error, or else a single text with the given parts of the response."""
    if row.exchange['errors']:
        return describe_errors(row, response)
    if row.exchange['response'] is None:
        return [row.exchange['unpaired'] or '']
    if row.exchange['request'] is None and all(part.kind in summaries.PARTIES for part in response):
        return [summaries.text_of([Part('outcome', 'ok'), *response])]
    return [summaries.text_of(response) or 'ok']
