"""What a version of a message has changed, computed from its schema and that of the version before.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from kafkashark.base.schemas import Field, Schema, has_version

from .subjects import Subject

Fields = dict[tuple[str, ...], Field]


def listed(words: list[str]) -> str:
    return ' and '.join(filter(None, [', '.join(words[:-1]), *words[-1:]]))


def fields_of(schema: Schema, version: int) -> Fields:
    return {field.path: field for field, is_present in schema.fields(version) if is_present}


def only_in(fields: Fields, others: Fields, version: int) -> list[str]:
    """Return the outermost fields that the others lack."""
    paths = [path for path in fields if path not in others and (len(path) == 1 or path[:-1] in others)]
    tags = {path: f' (tag {fields[path].tag})' * has_version(fields[path].tagged, version) for path in paths}
    return ['.'.join(path) + tags[path] for path in paths]


def clauses(old: Schema, before: int, new: Schema, version: int) -> Iterator[str]:
    former, current = fields_of(old, before), fields_of(new, version)
    if added := only_in(current, former, version):
        yield f'adds {listed(added)}'
    if removed := only_in(former, current, before):
        yield f'removes {listed(removed)}'
    kept = {'.'.join(path): (former[path], field) for path, field in current.items() if path in former}
    for name, (was, field) in kept.items():
        if was.type != field.type:
            yield f'changes the type of {name} from {was.type} to {field.type}'
    for quality in 'nullable', 'tagged':
        states = {
            name: (has_version(getattr(was, quality), before), has_version(getattr(field, quality), version))
            for name, (was, field) in kept.items()
        }
        for change, words in ((False, True), quality), ((True, False), f'no longer {quality}'):
            if names := [name for name, state in states.items() if state == change]:
                yield f'makes {listed(names)} {words}'


def sentences(subject: Subject, version: int) -> list[str]:
    """Return nothing for a subject that has only one version."""
    before = max((one for one in subject.versions if one < version), default=None)
    if before is None:
        return [f'Version {version} is the first one.'] * (len(subject.versions) > 1)
    pairs = list(zip(subject.schemas_of(before), subject.schemas_of(version), strict=True))
    found: list[str] = []
    names = [subject.name] if subject.is_structure else ['the request', 'the response']
    for name, (old, new) in zip(names, pairs, strict=False):
        if changes := list(clauses(old, before, new, version)):
            start = name.capitalize() if found else f'Compared with version {before}, {name}'
            found.append(f'{start} {"; it ".join(changes)}.')
    if any(has_version(new.flexible, version) > has_version(old.flexible, before) for old, new in pairs):
        found.append(f'Version {version} is the first flexible one.')
    elif (api := subject.api) and (header := api.request_header(version)) != api.request_header(before):
        found.append(f'Version {version} has the request header v{header}.')
    same = f'Version {version} has the same fields as version {before}. The schemas do not say how else it differs.'
    return found or [same]
