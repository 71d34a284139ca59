"""Decides whether selected Kafka traffic could not be read. Everything that passes or fails a test asks this.

The warnings of tshark/omissions.py say what was missed of the whole capture, and what to do about it. A check fails
only for what its selectors do not rule out.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from kafkashark.base import apis, program
from kafkashark.base.program import INCOMPLETE, Failure
from kafkashark.base.quoting import visible
from kafkashark.concealing import secret_apis
from kafkashark.tshark import channel, omissions
from kafkashark.tshark.omissions import Kind
from kafkashark.tshark.transport import Transport

from . import option_names, reading
from .inputs import Inputs
from .selection import Selection

# Each completes "because of". The kinds that are not listed hide no traffic.
REASONS = {
    Kind.TLS: 'encryption',
    Kind.PACKETS: 'dropped packets',
    Kind.DIRECTION: 'a missing direction',
    Kind.SKIPPED: 'skipped packets',
    Kind.SNAPLEN: 'cut packets',
    Kind.MIRROR: 'cut packets',
    Kind.RECORDING: 'an incomplete recording',
    Kind.VERSIONS: 'an unknown API or version',
    Kind.OVERSIZED: 'the size limit for a request',
    Kind.ENTRIES: 'the size limit of the analysis',
    Kind.PORT: "another protocol's port",
    Kind.RECORDS: 'records that cannot be decoded',
    Kind.ERRORS: 'responses that cannot be decoded',
    Kind.TOPICS: 'topics whose names are not known',
}
# The plugin does not tell whose traffic these concern, or it has applied the selectors itself.
OF_WHOLE_CAPTURE = Kind.RECORDING, Kind.ENTRIES, Kind.ERRORS


class Miss(NamedTuple):
    kind: Kind
    part: channel.MissedPart | None = None  # None unless it is of a known connection


class Check(NamedTuple):
    """What a result rests on."""

    inputs: Inputs
    selection: Selection
    # If true, the result says that nothing has happened. Then it also counts what only may be the selected traffic.
    proves_absence: bool = False
    # This may rule out more than the selectors do.
    needs: Callable[[Miss], bool] = lambda _: True


def is_selected(check: Check, part: channel.MissedPart) -> bool:
    selection = check.selection
    if part['kind'] == Kind.VERSIONS.value and not selection.may_select_api(apis.find(part['api'] or '')):
        return False
    if not selection.may_select_broker(part['broker']):
        return False
    return selection.may_select_client(part['client'], part['client_id'], check.proves_absence)


def selected_misses(check: Check, transport: Transport) -> Iterator[Miss]:
    for part in transport.parts:
        if is_selected(check, part):
            yield Miss(Kind(part['kind']), part)

    if transport.other_tls and check.proves_absence:
        yield Miss(Kind.TLS)
    if any(check.selection.may_select_port(port) for port in transport.left):
        yield Miss(Kind.PORT)

    kinds = {omission.kind for omission in omissions.of_transport(transport)} | omissions.reported.keys()
    yield from (Miss(kind) for kind in OF_WHOLE_CAPTURE if kind in kinds)
    if transport.capture.get('lacks_records'):
        yield Miss(Kind.RECORDS)
    if check.selection.unnamed:
        yield Miss(Kind.TOPICS)


def described(miss: Miss, inputs: Inputs) -> str:
    if not miss.part:
        return f'some traffic was not read because of {REASONS[miss.kind]}'
    part = miss.part
    client = visible(secret_apis.concealed(part['client_id'] or part['client']))
    messages = f'{part["api"]} messages' if part['api'] else 'traffic'
    return (
        f'some {messages} between {client} and {visible(part["broker"])} could not be read because of '
        f'{REASONS[miss.kind]} (frame {reading.cite(inputs, part["frame"])})'
    )


def allowing_option(_: Kind | None = None) -> str:
    return 'allow_unread=True' if program.is_function else '--allow-unread'


def ruling_out(miss: Miss, selection: Selection) -> list[str]:
    """Return the selectors with which the user can leave the traffic out."""
    flags = []
    if miss.part and miss.part['api'] and selection.has_option('api'):
        flags.append('--api')
    if miss.part:
        flags.append('--client')
    if miss.part or miss.kind is Kind.PORT:
        flags.append('--broker')
    return [option_names.named(flag) for flag in flags]


def require_read(
    check: Check, transport: Transport, result: str, escape: Callable[[Kind], str] = allowing_option
) -> None:
    """Raise Failure if selected traffic was missed.

    `result` begins the message, and `escape` returns the option with which the user accepts a kind.
    """
    for miss in selected_misses(check, transport):
        is_artifact = omissions.CAUSES.get(miss.kind) in check.inputs.unfounded  # of converting pasted bytes
        if is_artifact or not check.needs(miss):
            continue
        warnings = [*omissions.of_transport(transport), omissions.unnamed_topics('message')]
        omissions.warn(omission for omission in warnings if omission.kind is miss.kind)
        remedy = f'pass {escape(miss.kind)}'
        if selectors := ruling_out(miss, check.selection):
            remedy = f'select only other traffic with {" or ".join(selectors)}, or {remedy}'
        message = f'{result}: {described(miss, check.inputs)}. If that traffic does not matter, {remedy}'
        raise Failure(message, INCOMPLETE)


def check_empty_result(run: reading.Run, selection: Selection, needs_records: bool = False) -> None:
    """Under a function of library.py, raise Failure if unread traffic may be why there is nothing to yield."""

    def needs(miss: Miss) -> bool:
        return miss.part['may_have_records'] if needs_records and miss.part else True

    if program.is_function and not program.allows_unread:
        require_read(Check(run.inputs, selection, needs=needs), run.transport, 'nothing was found')
