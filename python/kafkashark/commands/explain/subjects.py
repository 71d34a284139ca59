"""What has a page in the protocol reference: each API, each request of Kafka 0.7, and each structure.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from typing import NamedTuple

from kafkashark.base import apis, schemas
from kafkashark.base.program import Failure
from kafkashark.base.schemas import Definition, Schema

APIS, LEGACY, OTHERS = "Kafka's APIs", 'Kafka 0.7', 'Group metadata, headers and other structures'
GROUPS = {'legacy': LEGACY, 'records': 'Record batches and the older message formats'}  # by the folder of the schema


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
        return schema.purpose or (f'Defined by {schema.file} of another Kafka' if schema.file else '')

    @property
    def versions(self) -> list[int]:
        """Return those that have a page. An overlay may have only one of the two messages in a version."""
        return [one for one in self.parts[0].versions if all(one in part.by_version for part in self.parts)]

    def schemas_of(self, version: int) -> list[Schema]:
        return [part.by_version[version] for part in self.parts]

    def has_tags(self, version: int) -> bool:
        return any(schema.has_tags(version) for schema in self.schemas_of(version))

    def samples(self, version: int, has_tags: bool) -> list[bytes]:
        """Raises Failure if there are none."""
        plain = self.api.smallest(version) if self.api else (b'', b'')
        own = [schema.sample(version, has_tags) for schema in self.schemas_of(version)]
        if b'' in own:
            raise Failure(f'the sample of {self.name} v{version} has too many fields for kafka-gen')
        return [one or other for one, other in zip(own, plain, strict=False)]


def all_subjects() -> list[Subject]:
    """Return the subjects in the order of the index."""
    found = [Subject(api.name, schemas.messages_of(api.key), api) for api in apis.all_apis()]
    legacy = (schemas.messages_of(key, is_legacy=True) for key in schemas.legacy_keys())
    found += [Subject(parts[0].name.removesuffix('Request'), parts) for parts in legacy]
    found += sorted((Subject(one.name, [one]) for one in schemas.structures()), key=lambda subject: subject.name)
    order = [APIS, GROUPS['records'], LEGACY, OTHERS]
    return sorted(found, key=lambda one: (order.index(one.group) if one.group in order else len(order), one.group))


def find(word: str) -> Subject | None:
    """Return the subject with this name, in any case, or the API with this key."""
    api = apis.find(word)
    return next((one for one in all_subjects() if (one.api is api if api else one.name.lower() == word.lower())), None)


@functools.cache
def structures_by_filter() -> dict[str, Subject]:
    return {subject.parts[0].first.filter: subject for subject in all_subjects() if subject.is_structure}
