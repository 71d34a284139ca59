"""The pages of the diagnosis's causes, from the declarations that `tshark -z kafka,causes` prints.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import json

from kafkashark.concealing.message_secrets import Json
from kafkashark.pasted.capture import Generated
from kafkashark.tshark.runner import Tshark

from .form import Form

TITLE = 'Causes of the diagnosis'
WORDS = 'cause', 'causes'  # on the command line, alone or before a name


@functools.cache
def all_causes() -> dict[str, Json]:
    empty_capture = Generated(list)
    with Tshark(empty_capture, ['-q', '-zkafka,causes']).output() as output:
        return {cause['cause']: cause for cause in map(json.loads, output)}


def find(word: str) -> Json | None:
    return all_causes().get(word.lower().replace('-', '_'))


def page(cause: Json, form: Form) -> str:
    """Return the page of a cause, without its title."""
    name = cause['cause']
    text = form.paragraph(f'{cause["title"]}. This is a cause that the diagnosis reports.')
    text += form.heading('On the wire') + form.paragraph(f'{cause["on_wire"]}.')
    text += form.heading('Advice') + form.paragraph(cause['advice'] or 'Each finding has advice of its own.')
    facts = {
        'Its findings': f'kafkashark diagnose FILE --cause {name}',
        'Display filter': f'kafka.finding == "{name}"',
        'Expert info': cause['expert'],
    }
    return text + form.facts(facts)


def index(form: Form) -> str:
    """Return the names and titles of all causes, grouped by area."""
    areas: dict[str, dict[str, str]] = {}
    for name, cause in sorted(all_causes().items()):
        titles = areas.setdefault(cause['area'], {})
        titles[name] = cause['title']
    text = ''
    for area in sorted(areas):
        text += form.heading(area) + form.facts(areas[area])
    return text + form.paragraph('`kafkashark explain CAUSE` shows one of these.')
