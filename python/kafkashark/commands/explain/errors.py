"""The error codes in the protocol reference: the page of one, and the list of all.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import difflib
import functools
import re
from typing import NamedTuple

from kafkashark.base import apis, schemas
from kafkashark.base.program import INVALID, Failure

from .layout import Anchor, Form, Link, anchor

TITLE = 'Error codes'
FILE = 'errors.html'
WORDS = 'error', 'errors'  # on the command line, alone or before a code
KAFKA, LEGACY = "Kafka's error codes", 'Error codes of Kafka 0.7'
# The key in reference.json and the filter name, by heading
GROUPS = {KAFKA: ('errors', 'kafka.error'), LEGACY: ('legacy_errors', 'kafka.legacy.error_code')}
GENERAL_KIND = 'error_code'


class Error(NamedTuple):
    code: int
    name: str
    meaning: str
    clients: str = ''  # a sentence that says whether they retry
    expert: str = ''  # the filter name of its expert info
    group: str = KAFKA

    @property
    def display_filter(self) -> str:
        return f'{GROUPS[self.group][1]} == {self.code}'


@functools.cache
def all_errors() -> list[Error]:
    reference = apis.generated(schemas.FILE)
    found = [Error(0, 'NONE', 'There is no error.')]
    for group, (key, _) in GROUPS.items():
        for one in reference[key]:
            expert = f'kafka.expert.{one.get("kind") or GENERAL_KIND}'
            found.append(Error(one['code'], one['name'], one['meaning'], one['clients'], expert, group))
    return sorted(found, key=lambda error: (error.group == LEGACY, error.code))


def stem(name: str) -> str:
    """Return what NOT_CONTROLLER, not-controller and NotControllerException have in common."""
    return re.sub('[-_]', '', name.lower()).removesuffix('exception')


def find(name: str) -> Error | None:
    return next((error for error in all_errors() if stem(error.name) == stem(name)), None)


def similar_names(word: str) -> list[str]:
    names, wanted = {stem(error.name): error.name for error in all_errors()}, stem(word)
    containing = [name for name in names if len(wanted) > 3 and wanted in name]
    return [names[name] for name in containing[:3] or difflib.get_close_matches(wanted, names, 3, 0.75)]


def require(word: str) -> Error:
    """Return the error with this code or name. Raise Failure if there is none."""
    is_code = re.fullmatch('-?[0-9]{1,10}', word)
    if found := next((one for one in all_errors() if one.code == int(word)), None) if is_code else find(word):
        return found
    nearest = similar_names(word)
    advice = f'Did you mean {" or ".join(nearest)}?' if nearest else '`kafkashark explain errors` lists them'
    raise Failure(f'this release knows no error {word!r}. {advice}', INVALID)


def link_of_field(filter_name: str) -> str:
    """Return a filter name, as a link if it is that of error codes."""
    if filter_name == GROUPS[KAFKA][1]:
        return Link(filter_name, FILE)
    return Link(filter_name, f'{FILE}#{anchor(LEGACY)}') if filter_name == GROUPS[LEGACY][1] else filter_name


def page(error: Error, form: Form) -> str:
    """Return all that follows the title."""
    facts = {
        'Error code': f'{error.code}{", in Kafka 0.7" * (error.group == LEGACY)}',
        'Display filter': error.display_filter,
        'Expert info': error.expert,
    }
    text = form.paragraph(f'{error.meaning} {error.clients}'.rstrip())
    return text + form.table([[name, value] for name, value in facts.items() if value])


def index(form: Form, has_meanings: bool) -> str:
    """Return the list of all errors. Their meanings would make it too wide for a terminal."""
    text = ''
    for group, (_, field) in GROUPS.items():
        rows = [['Code', 'Name', 'Clients', *['Expert info', 'Meaning'] * has_meanings]]
        for error in (error for error in all_errors() if error.group == group):
            name = Anchor(error.name) if group == KAFKA else error.name  # Kafka 0.7 has some of the same names
            clients = error.clients.removeprefix('Clients ').removesuffix('.')
            rows.append([str(error.code), name, clients, error.expert, error.meaning][: len(rows[0])])
        text += form.heading(group) + form.paragraph(f'The display filter for a code is {field} == CODE.')
        text += form.table(rows, has_head=True)
    return text
