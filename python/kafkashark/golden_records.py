"""Lists the records that a client has written, independently of batches and retries, for `golden --stable`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import dataclasses
import itertools
import re
from collections.abc import Iterator

from . import golden_tree
from .golden_requests import Path, identity, number, structs
from .golden_tree import Exchange, Field

# Labels of fields that depend on how records fall into batches
OF_BATCH = re.compile(r'(base|max)Timestamp|lastOffsetDelta|baseSequence|recordsCount|offset|compression', re.I)


@dataclasses.dataclass
class Sent:
    settings: Field  # those of the request and the batch
    record: Field
    response: Field | None
    error: str
    is_dropped: bool
    is_replaced: bool = False


def is_damage(field: Field) -> bool:
    """Return whether a field is a bad CRC, bytes that were not decoded, or the reason for them."""
    if golden_tree.CRC_STATUS.fullmatch(field.name):
        return field.value == 'Bad'
    return field.name in ('kafka.incomplete', 'kafka.undecoded', 'kafka.expert.malformed')


def is_abandoned(message: Field) -> bool:
    """Return whether the connection was closed within a message, as by a consumer that stops during a poll."""
    return message.get('incomplete').startswith('connection_closed')


def own_values(field: Field) -> Iterator[Field]:
    """Yield the values that a struct has besides its records, and that are the same for any batching."""
    for child in field.children:
        if golden_tree.has_records(child) or OF_BATCH.fullmatch(child.label):
            continue
        if child.label == 'attributes' and child.children:
            yield from [Field(child.label, child.value)] if child.value else []
            yield from own_values(child)
        elif is_damage(child) or not golden_tree.CRC_STATUS.fullmatch(child.name):
            yield child


def batch_records(batch: Field) -> Iterator[Field]:
    """Yield the records with their sequence numbers. Counts and deltas are shown only where they are irregular."""
    records = [child for child in batch.children if child.name == 'kafka.record']
    base = number(batch.get('baseSequence'))
    regular = {'recordsCount': len(records), 'lastOffsetDelta': len(records) - 1}
    irregular = [Field(label, batch.get(label)) for label in regular if number(batch.get(label)) != regular[label]]
    for index, record in enumerate(records):
        usual = Field('offsetDelta', str(index)), Field('attributes', '0')
        sequence = [Field('sequence', str(base + index))] if base is not None and base >= 0 else []
        yield record.having([*sequence, *(child for child in record.children if child not in usual), *irregular])


def records_in(field: Field, path: Path = (), values: Path = ()) -> Iterator[tuple[Path, Path, Field]]:
    """Yield each record with its partition and the values of the structs around it."""
    inner = [child for child in field.children if golden_tree.has_records(child)]
    if not inner:  # a message of format 0 or 1
        yield path, values, field.having(own_values(field))
        return
    path += identity(field)
    if golden_tree.RECORD.fullmatch(field.name):  # a compressed message, which only some batches have
        values += tuple(filter(is_damage, field.children))
    else:
        values += tuple(own_values(field))
    if field.get('recordsCount'):
        yield from ((path, values, record) for record in batch_records(field))
    else:
        for child in inner:
            yield from records_in(child, path, values)


def codecs(requests: list[Field]) -> Iterator[Field]:
    """Clients send a batch uncompressed if it would not get smaller, so that says nothing beside another codec."""
    fields = (field for request in requests for field in request.walk())
    used = {field.value for field in fields if field.label.lower() == 'compression' and not field.value.endswith('(0)')}
    if used:
        yield Field(requests[0].label, '', tuple(Field('compression', codec) for codec in sorted(used)))


def transactions(exchanges: list[Exchange]) -> dict[int, int]:
    """Return for the identity of each exchange the number of the transaction that was open."""
    ended: collections.Counter[str] = collections.Counter()
    numbers = {}
    for exchange in exchanges:
        if exchange.request and (name := exchange.request.get('TransactionalId')) not in ('', 'null'):
            numbers[id(exchange)] = ended[name] + 1
            ended[name] += exchange.api == 'EndTxn' and bool(exchange.response) and not exchange.can_be_retried
    return numbers


def attempts(exchanges: list[Exchange], all_of_client: list[Exchange]) -> dict[Path, list[Sent]]:
    """Return the records of each partition. One that has failed or got no response is replaced by its retry."""
    sent: dict[Path, list[Sent]] = collections.defaultdict(list)
    pending: dict[tuple[Path, Path], collections.deque[Sent]] = collections.defaultdict(collections.deque)
    numbers = transactions(all_of_client)
    for exchange in exchanges:
        if not exchange.request or not golden_tree.has_records(exchange.request):
            continue
        answers = structs(exchange.response) if exchange.response else ()
        errors = {path: child.value for path, struct in answers for child in struct.children if child.is_error}
        is_unanswered = not exchange.response and not re.search(r'^$|\b0\)?$', exchange.request.get('Acks'))
        transaction = [Field('transaction', str(numbers[id(exchange)]))] if id(exchange) in numbers else []
        failed = []
        for whole_path, values, record in records_in(exchange.request):
            path = tuple(field for field in whole_path if field.label != 'TransactionalId')
            settings = exchange.request.having([*values, *transaction])
            one = Sent(settings, record, exchange.response, errors.get(path, ''), exchange.is_dropped)
            key = path, tuple(field for field in record.children if field.label != 'sequence')
            if pending[key]:
                pending[key].popleft().is_replaced = True
            if one.error or is_unanswered:
                failed.append((key, one))
            sent[path].append(one)
        for key, one in failed:
            pending[key].append(one)
    return sent


def written(
    exchanges: list[Exchange], all_of_client: list[Exchange]
) -> tuple[list[Field], list[tuple[Field, set[Path]]]]:
    """Return the records of each partition in their order, and the responses that have rejected some for good."""
    requests = [exchange.request for exchange in exchanges if exchange.request]
    fields = [*codecs(requests), *dict.fromkeys(one for one in requests if not golden_tree.has_records(one))]
    dropped = (exchange.request for exchange in exchanges if exchange.is_dropped)
    fields += [one.having([golden_tree.DROPPED]) for one in dropped if one and not golden_tree.has_records(one)]
    rejected: dict[tuple[int, Path], tuple[Field, set[Path]]] = {}
    sent = attempts(exchanges, all_of_client)
    for path in sorted(sent, key=lambda path: [(number(field.value) or 0, field.value) for field in path]):
        final = [one for one in sent[path] if not one.is_replaced]
        runs = itertools.groupby(final, key=lambda one: (one.settings, one.error, one.is_dropped))
        for (settings, error, is_dropped), run in runs:
            outcome = [Field('rejected with', error)] if error else [golden_tree.DROPPED] if is_dropped else []
            fields.append(settings.having([*settings.children, *outcome, *(one.record for one in run)]))
        rejected |= {(id(one.response), path): (one.response, {path}) for one in final if one.error and one.response}
    return fields, list(rejected.values())
