"""The pages of the protocol reference: the list of subjects, and the facts, samples and schemas of one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
from collections.abc import Sequence

from kafkashark.base import apis
from kafkashark.base.schemas import Schema, has_version
from kafkashark.base.wire_text import printable

from . import changes, errors, subjects
from .layout import Absent, Form, Link, Message
from .samples import Choice
from .subjects import Subject

TITLE = 'The Kafka protocol'
SAMPLE = """In {}, strings and bytes are empty, each array has one element, and numbers are 0 unless the protocol needs
another value."""
# What else to say about a sample that has a row with one of these filter names
REMARKS = {
    'kafka.frame': 'Sizes include the size field.',
    'kafka.record_batch': 'A batch has one record with a header if it stands alone, and none within a message.',
    'kafka.legacy.request_header': 'The topic has a name, because the plugin recognizes Kafka 0.7 by it.',
}
WITHOUT_TAGS = 'Tagged fields are absent; kafkashark explain --tagged adds them.'
WITH_TAGS = 'Every tagged field is present, with values other than its default, because Kafka omits a default.'
FLEXIBLE = """In a flexible version such as this, each struct ends with its number of tagged fields, and strings, bytes
and arrays have a compact length: a uvarint of n + 1."""
BEFORE_FIELDS = {
    'type': 'its record type, as an int16',
    'version': 'its version, as an int16',
    'metadata': 'the number 1, its record type and its version, as uvarints',
}
COLUMNS = ['Field', 'Type', 'Versions', 'Nullable', 'Default', 'Tag', 'Filter']
ABOUT_SCHEMAS = """A schema lists the fields of all versions; those in parentheses are not in this one. Where it gives
no default, that is 0, false or empty."""


def file_name(subject: Subject, version: int, has_tags: bool = False) -> str:
    return f'{subject.name}-v{version}{"-tagged" * has_tags}.html'


def link_to(subject: Subject) -> Link:
    return Link(subject.name, file_name(subject, subject.versions[-1]))


def versions_text(versions: Sequence[int]) -> str:
    """The versions of an overlay may leave a gap."""
    runs = itertools.groupby(enumerate(versions), lambda pair: pair[1] - pair[0])
    return ', '.join(apis.range_text([version for _, version in run]) for _, run in runs)


def index(form: Form, has_purposes: bool = False) -> str:
    """Return the list of all pages. The purposes of APIs would make their table too wide for a terminal."""
    text = ''
    for group, members in itertools.groupby(subjects.all_subjects(), lambda subject: subject.group):
        rows = [['Name', 'Versions', 'Purpose']]
        if group == subjects.APIS:
            rows = [['Key', 'API', 'Versions', 'Flexible', 'Removed', 'Unstable', *['Purpose'] * has_purposes]]
        for subject in (member for member in members if member.versions):
            cells = [link_to(subject), versions_text(subject.versions)]
            if api := subject.api:
                special = (versions_text(versions) for versions in (api.removed, api.unstable))
                cells = [str(api.key), *cells, api.flexible_text, *special]
            rows.append([*cells, printable(subject.purpose)][: len(rows[0])])
        text += form.heading(group) + form.table(rows, has_head=True)
        if group == subjects.APIS:
            text += form.paragraph('The newest Kafka rejects removed versions.')
    return text


def facts(choice: Choice, messages: list[Message]) -> dict[str, str]:
    subject, version, _ = choice
    schema, api = subject.schemas_of(version)[0], subject.api
    if api:
        found = {
            'API key': str(api.key),
            'Encoded at': f'v{version}',
            'Flexible versions': api.flexible_text,
            'Headers': f'request v{api.request_header(version)}, response v{api.response_header(version)}',
            'Request versions': versions_text(subject.parts[0].versions),
            'Response versions': versions_text(subject.parts[1].versions),
            'Removed versions': versions_text(api.removed),
            'Unstable versions': versions_text(api.unstable),
        }
    elif subject.is_structure:
        found = {
            'Topic': schema.topic,
            'Record type': str(schema.key) if schema.topic else '',
            'Encoded at': f'v{version}',
            'Versions': versions_text(subject.versions),
            'Flexible versions': schema.flexible or 'none',
            'Begins with': BEFORE_FIELDS.get(schema.framing, ''),
        }
    else:
        found = {'Request type': str(schema.key), 'Response': 'none' * (len(messages) == 1)}
    names = ['Size'] if subject.is_structure else ['Request size', 'Response size']
    return found | {name: f'{message.size} bytes' for name, message in zip(names, messages, strict=False)}


def about_samples(choice: Choice, filters: list[str]) -> str:
    subject, version, has_tags = choice
    sentences = [SAMPLE.format('these samples' if len(subject.parts) > 1 else 'this sample')]
    sentences += [remark for name, remark in REMARKS.items() if name in filters]
    if subject.has_tags(version):
        sentences.append(WITH_TAGS if has_tags else WITHOUT_TAGS)
    elif has_tags:
        sentences.append('This version defines no tagged fields.')
    if any(has_version(schema.flexible, version) for schema in subject.schemas_of(version)):
        sentences.append(FLEXIBLE)
    return ' '.join(sentences)


def schema_table(schema: Schema, version: int, form: Form) -> str:
    rows = [COLUMNS]
    for field, is_present in schema.fields(version):
        name = '  ' * (len(field.path) - 1) + (field.path[-1] if is_present else f'({field.path[-1]})')
        kind = field.type + (
            ', to the end' if field.length == 'rest' else f', {field.length} length' * bool(field.length)
        )
        default = '' if field.default is None else printable(field.default) or '""'
        tag = '' if field.tag is None else str(field.tag) + f' ({field.tagged})' * (field.tagged != field.versions)
        cells = [name, kind, field.versions, field.nullable, default, tag]
        rows.append([*(cells if is_present else map(Absent, cells)), errors.link_of_field(field.filter)])
    heading = form.heading(printable(f'Schema of {schema.name}' + f', from {schema.file}' * bool(schema.file)))
    return heading + (form.table(rows, has_head=True) if len(rows) > 1 else form.paragraph('It has no fields.'))


def page(choice: Choice, messages: list[Message], form: Form) -> str:
    """Return all that follows the title. The structures within the samples are found by their filter names."""
    subject, version, _ = choice
    filters = list(dict.fromkeys(row.get('field', '') for message in messages for row in message.rows))
    within = [one for name in filters if (one := subjects.structures_by_filter().get(name)) and one != subject]
    text = form.paragraph(printable(f'{subject.purpose}.')) if subject.purpose else ''
    text += form.table([[name, value] for name, value in facts(choice, messages).items() if value])
    if changed := changes.sentences(subject, version):
        text += form.paragraph(' '.join(changed))
    text += form.paragraph(about_samples(choice, filters))
    for message, schema in zip(messages, subject.schemas_of(version), strict=True):
        text += ''.join(form.message(message)) + schema_table(schema, version, form)
    for inner in [] if subject.api else within:  # the header and the batch would lengthen the page of every API
        own = version if version in inner.versions and subject.is_structure else inner.versions[-1]
        text += schema_table(inner.schemas_of(own)[0], own, form)
    text += form.paragraph(ABOUT_SCHEMAS)
    if within:
        links = [word for inner in within for word in (', ', link_to(inner))]
        text += form.paragraph('See also: ', *links[1:], '.')
    return text
