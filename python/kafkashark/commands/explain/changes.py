"""What a version of a message has changed, computed from its schema and that of the version before.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Iterator

from kafkashark.base.schemas import Field, Schema, has_version

from .subjects import Subject

Fields = dict[tuple[str, ...], Field]  # by path


def listed(words: list[str]) -> str:
    """Join one or more words, as in "a, b and c"."""
    *others, last = words
    if not others:
        return last
    return ', '.join(others) + f' and {last}'


def fields_of(schema: Schema, version: int) -> Fields:
    return {field.path: field for field, is_present in schema.fields(version) if is_present}


def only_in(fields: Fields, others: Fields, version: int) -> list[str]:
    """Return the names of the fields that `others` lacks. If it lacks a whole struct, only the struct is named."""
    names = []
    for path, field in fields.items():
        if path in others:
            continue
        parent = path[:-1]
        if parent and parent not in others:
            continue
        name = '.'.join(path)
        if has_version(field.tagged, version):
            name += f' (tag {field.tag})'
        names.append(name)
    return names


def paths_that_are(quality: str, fields: Fields, version: int) -> set[tuple[str, ...]]:
    """Return the paths of the fields that are 'nullable' or 'tagged' in a version."""
    return {path for path, field in fields.items() if has_version(getattr(field, quality), version)}


def clauses(old: Schema, before: int, new: Schema, version: int) -> Iterator[str]:
    """Yield a clause for each kind of change from the version `before`, such as "adds TopicId"."""
    former = fields_of(old, before)
    current = fields_of(new, version)
    if added := only_in(current, former, version):
        yield f'adds {listed(added)}'
    if removed := only_in(former, current, before):
        yield f'removes {listed(removed)}'

    kept = {path: '.'.join(path) for path in current if path in former}
    for path, name in kept.items():
        if former[path].type != current[path].type:
            yield f'changes the type of {name} from {former[path].type} to {current[path].type}'
    for quality in 'nullable', 'tagged':
        had = paths_that_are(quality, former, before)
        has = paths_that_are(quality, current, version)
        gained = [name for path, name in kept.items() if path in has - had]
        lost = [name for path, name in kept.items() if path in had - has]
        if gained:
            yield f'makes {listed(gained)} {quality}'
        if lost:
            yield f'makes {listed(lost)} no longer {quality}'


def sentences(subject: Subject, version: int) -> list[str]:
    """Return sentences on how a version differs from the one before, or none if the subject has only one version."""
    if len(subject.versions) == 1:
        return []
    earlier = [other for other in subject.versions if other < version]
    if not earlier:
        return [f'Version {version} is the first one.']
    before = max(earlier)

    pairs = list(zip(subject.schemas_of(before), subject.schemas_of(version), strict=True))
    names = [subject.name] if subject.is_structure else ['the request', 'the response']
    found: list[str] = []
    for name, (old, new) in zip(names, pairs, strict=False):
        changes = '; it '.join(clauses(old, before, new, version))
        if changes:
            start = name.capitalize() if found else f'Compared with version {before}, {name}'
            found.append(f'{start} {changes}.')

    api = subject.api
    if any(has_version(new.flexible, version) and not has_version(old.flexible, before) for old, new in pairs):
        found.append(f'Version {version} is the first flexible one.')
    elif api and api.request_header(version) != api.request_header(before):
        found.append(f'Version {version} has the request header v{api.request_header(version)}.')
    if found:
        return found
    return [f'Version {version} has the same fields as version {before}. The schemas do not say how else it differs.']
