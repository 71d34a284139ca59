"""What has a page in the protocol reference: each API, each request of Kafka 0.7, and each structure.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from typing import NamedTuple

from kafkashark.base import apis, schemas
from kafkashark.base.program import Failure
from kafkashark.base.schemas import Definition, Schema

# The headings of the groups in the index
APIS = "Kafka's APIs"
RECORDS = 'Record batches and the older message formats'
LEGACY = 'Kafka 0.7'
OTHERS = 'Group metadata, headers and other structures'
FIRST_GROUPS = [APIS, RECORDS, LEGACY, OTHERS]  # a group for each internal topic follows
GROUPS = {'legacy': LEGACY, 'records': RECORDS}  # by the folder of the schema


class Subject(NamedTuple):
    name: str
    parts: list[Definition]  # the request and any response, or one structure
    api: apis.Api | None = None

    @property
    def is_structure(self) -> bool:
        return self.parts[0].first.framing != 'message'

    @property
    def group(self) -> str:
        schema = self.parts[0].first
        if schema.topic:
            return f'Records of {schema.topic}'
        return APIS if self.api else GROUPS.get(schema.folder, OTHERS)

    @property
    def purpose(self) -> str:
        schema = self.parts[0].first
        if schema.file and not schema.purpose:
            return f'Defined by {schema.file} of another Kafka'
        return schema.purpose

    @property
    def versions(self) -> list[int]:
        """Return the versions that all parts have. A fork of Kafka may add one to only the request or the response."""
        versions = list(self.parts[0].versions)
        for part in self.parts[1:]:
            versions = [version for version in versions if version in part.by_version]
        return versions

    def schemas_of(self, version: int) -> list[Schema]:
        return [part.by_version[version] for part in self.parts]

    def has_tags(self, version: int) -> bool:
        return any(schema.has_tags(version) for schema in self.schemas_of(version))

    def samples(self, version: int, has_tags: bool) -> list[bytes]:
        """Return the bytes of a sample of each part. Raise Failure if kafka-gen could not make one."""
        smallest = self.api.smallest(version) if self.api else (b'', b'')
        samples = []
        for schema, fallback in zip(self.schemas_of(version), smallest, strict=False):
            # For an API's message without tagged fields, this returns None, and Api.smallest() supplies the sample.
            sample = schema.sample(version, has_tags)
            if sample == b'':
                raise Failure(f'the sample of {self.name} v{version} has too many fields for kafka-gen')
            samples.append(sample or fallback)
        return samples


def group_order(subject: Subject) -> tuple[int, str]:
    """Return the key by which the groups are sorted: FIRST_GROUPS, and then the others by their headings."""
    rank = FIRST_GROUPS.index(subject.group) if subject.group in FIRST_GROUPS else len(FIRST_GROUPS)
    return rank, subject.group


def all_subjects() -> list[Subject]:
    """Return the subjects in the order of the index."""
    found = [Subject(api.name, schemas.messages_of(api.key), api) for api in apis.all_apis()]
    for key in schemas.legacy_keys():
        parts = schemas.messages_of(key, is_legacy=True)
        found.append(Subject(parts[0].name.removesuffix('Request'), parts))
    structures = sorted(schemas.structures(), key=lambda structure: structure.name)
    found += [Subject(structure.name, [structure]) for structure in structures]
    return sorted(found, key=group_order)


def find(word: str) -> Subject | None:
    """Return the subject with this name, in any case, or the API with this key."""
    if api := apis.find(word):
        return next((subject for subject in all_subjects() if subject.api is api), None)
    for subject in all_subjects():
        if word.lower() == subject.name.lower():
            return subject
    structures = [subject for subject in all_subjects() if subject.is_structure]
    return next((subject for subject in structures if subject.parts[0].first.kafka_name.lower() == word.lower()), None)


@functools.cache
def structures_by_filter() -> dict[str, Subject]:
    return {subject.parts[0].first.filter: subject for subject in all_subjects() if subject.is_structure}
