"""The pages of the protocol reference: the list of subjects, and the facts, samples and schemas of one.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import itertools
from collections.abc import Sequence

from kafkashark.base import apis
from kafkashark.base.schemas import Field, Schema, has_version
from kafkashark.base.wire_text import printable

from . import changes, errors, subjects
from .form import Absent, Form, Link
from .layout import Message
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
# The prefix before the fields of a structure. Schema.framing says which kind of prefix it has.
BEFORE_FIELDS = {
    'type': 'its record type, as an int16',
    'version': 'its version, as an int16',
    'metadata': 'the number 1, its record type and its version, as uvarints',
}
COLUMNS = ['Field', 'Type', 'Versions', 'Nullable', 'Default', 'Tag', 'Filter']
ABOUT_SCHEMAS = """A schema lists the fields of all versions; those in parentheses are not in this one. Where it gives
no default, that is 0, false or empty."""


def file_name(subject: Subject, version: int, has_tags: bool = False) -> str:
    suffix = '-tagged' if has_tags else ''
    return f'{subject.name}-v{version}{suffix}.html'


def link_to(subject: Subject) -> Link:
    return Link(subject.name, file_name(subject, subject.versions[-1]))


def versions_text(versions: Sequence[int]) -> str:
    """Return versions as ranges, such as "0-3, 7". The schemas of a fork of Kafka can leave such a gap."""
    runs: list[list[int]] = []
    for version in versions:
        if runs and version == runs[-1][-1] + 1:
            runs[-1].append(version)
        else:
            runs.append([version])
    return ', '.join(map(apis.range_text, runs))


def api_table(members: list[Subject], form: Form, has_purposes: bool) -> str:
    titles = ['Key', 'API', 'Versions', 'Flexible', 'Removed', 'Unstable']
    if has_purposes:
        titles.append('Purpose')
    rows = [titles]
    for subject in members:
        api = subject.api
        assert api
        cells = [
            str(api.key),
            link_to(subject),
            versions_text(subject.versions),
            api.flexible_text,
            versions_text(api.removed),
            versions_text(api.unstable),
        ]
        if has_purposes:
            cells.append(printable(subject.purpose))
        rows.append(cells)
    return form.table(rows) + form.paragraph('The newest Kafka rejects removed versions.')


def subject_table(members: list[Subject], form: Form) -> str:
    rows = [['Name', 'Versions', 'Purpose']]
    for subject in members:
        rows.append([link_to(subject), versions_text(subject.versions), printable(subject.purpose)])
    return form.table(rows)


def index(form: Form, has_purposes: bool = False) -> str:
    """Return the list of all pages. The purposes of APIs are optional, because they make it too wide for a terminal."""
    text = ''
    for group, members in itertools.groupby(subjects.all_subjects(), lambda subject: subject.group):
        with_pages = [subject for subject in members if subject.versions]
        text += form.heading(group)
        if group == subjects.APIS:
            text += api_table(with_pages, form, has_purposes)
        else:
            text += subject_table(with_pages, form)
    return text


def facts(choice: Choice, messages: list[Message]) -> dict[str, str]:
    """Return the names and values at the top of a page. A value that does not apply is empty."""
    subject = choice.subject
    version = choice.version
    schema = subject.schemas_of(version)[0]
    api = subject.api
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
    else:  # a request of Kafka 0.7
        found = {'Request type': str(schema.key)}
        if len(messages) == 1:
            found['Response'] = 'none'
    names = ['Size'] if subject.is_structure else ['Request size', 'Response size']
    for name, message in zip(names, messages, strict=False):
        found[name] = f'{message.size} bytes'
    return found


def about_samples(choice: Choice, filters: list[str]) -> str:
    """Return a paragraph on how the samples were filled. `filters` has the filter names of their rows."""
    subject = choice.subject
    which = 'these samples' if len(subject.parts) > 1 else 'this sample'
    sentences = [SAMPLE.format(which)]
    sentences += [remark for name, remark in REMARKS.items() if name in filters]
    if subject.has_tags(choice.version):
        sentences.append(WITH_TAGS if choice.has_tags else WITHOUT_TAGS)
    elif choice.has_tags:
        sentences.append('This version defines no tagged fields.')
    if any(has_version(schema.flexible, choice.version) for schema in subject.schemas_of(choice.version)):
        sentences.append(FLEXIBLE)
    return ' '.join(sentences)


def type_text(field: Field) -> str:
    if field.length == 'rest':
        return f'{field.type}, to the end'
    if field.length:
        return f'{field.type}, {field.length} length'
    return field.type


def default_text(field: Field) -> str:
    if field.default is None:
        return ''
    return printable(field.default) or '""'


def tag_text(field: Field) -> str:
    """Return a field's tag, followed by the versions in which it is tagged unless those are all of its versions."""
    if field.tag is None:
        return ''
    if field.tagged == field.versions:
        return str(field.tag)
    return f'{field.tag} ({field.tagged})'


def field_row(field: Field, is_present: bool) -> list[str]:
    *parents, name = field.path
    indent = '  ' * len(parents)
    label = name if is_present else f'({name})'
    cells = [indent + label, type_text(field), field.versions, field.nullable, default_text(field), tag_text(field)]
    if not is_present:
        cells = [Absent(cell) for cell in cells]
    return [*cells, errors.link_of_field(field.filter)]


def renamings(schema: Schema, version: int) -> str:
    """Return a sentence with the names that Kafka has changed, or an empty text."""
    names = {schema.name: schema.kafka_name}
    for field, _ in schema.fields(version):
        if field.kafka_name:
            names['.'.join(field.path)] = field.kafka_name
        if field.kafka_type:
            names[f'the struct {field.type.removeprefix("[]")}'] = field.kafka_type
    changed = [f'{ours} is {theirs}' for ours, theirs in names.items() if ours != theirs]
    return f'In the newest Kafka, {", ".join(changed)}.' if changed else ''


def schema_table(schema: Schema, version: int, form: Form) -> str:
    title = f'Schema of {schema.name}'
    if schema.file:
        title += f', from {schema.file}'
    heading = form.heading(printable(title))
    if renamed := renamings(schema, version):
        heading += form.paragraph(renamed)
    rows = [field_row(field, is_present) for field, is_present in schema.fields(version)]
    if not rows:
        return heading + form.paragraph('It has no fields.')
    return heading + form.table([COLUMNS, *rows], is_last_copied=True)


def filter_names(messages: list[Message]) -> list[str]:
    """Return the filter names of all rows, in the order of their first occurrence."""
    names = []
    for message in messages:
        names += [row.get('field', '') for row in message.rows]
    return list(dict.fromkeys(names))


def structures_within(subject: Subject, filters: list[str]) -> list[Subject]:
    """Return the other structures that a subject's samples contain, as the filter names of their rows show."""
    by_filter = subjects.structures_by_filter()
    structures = [by_filter[name] for name in filters if name in by_filter]
    return [structure for structure in structures if structure != subject]


def inner_schema_table(inner: Subject, outer: Choice, form: Form) -> str:
    """Return the schema of a contained structure: in the version of the structure around it, or else in its newest."""
    shares_version = outer.subject.is_structure and outer.version in inner.versions
    version = outer.version if shares_version else inner.versions[-1]
    return schema_table(inner.schemas_of(version)[0], version, form)


def see_also(others: list[Subject], form: Form) -> str:
    parts = ['See also: ', link_to(others[0])]
    for other in others[1:]:
        parts += [', ', link_to(other)]
    return form.paragraph(*parts, '.')


def page(choice: Choice, messages: list[Message], form: Form) -> str:
    """Return the page of an API or structure, without its title. `messages` are its dissected samples."""
    subject = choice.subject
    version = choice.version
    filters = filter_names(messages)
    within = structures_within(subject, filters)

    text = ''
    if subject.purpose:
        text += form.paragraph(printable(f'{subject.purpose}.'))
    text += form.facts(facts(choice, messages))
    if changed := changes.sentences(subject, version):
        text += form.paragraph(' '.join(changed))
    text += form.paragraph(about_samples(choice, filters))
    for message, schema in zip(messages, subject.schemas_of(version), strict=True):
        text += ''.join(form.message(message))
        text += schema_table(schema, version, form)
    if not subject.api:  # the schemas of the headers and the batch would lengthen the page of every API
        for inner in within:
            text += inner_schema_table(inner, choice, form)
    text += form.paragraph(ABOUT_SCHEMAS)
    if within:
        text += see_also(within, form)
    return text
