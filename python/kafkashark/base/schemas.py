"""The fields and samples of every message and structure, which kafka-gen writes to reference.json.

A message is a request or response. A structure is anything else with a schema, such as a record of an internal topic.
An overlay consists of the schemas that a fork or a newer release of Kafka adds or changes.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from . import apis
from .program import INVALID, Failure

FILE = 'reference.json'
MAX_VERSION = 32767  # Versions are INT16.


def has_version(versions: str, version: int) -> bool:
    """Return whether a range in Kafka's notation, such as 3+, includes a version. An empty text includes none."""
    return version in apis.version_range(versions or 'none', MAX_VERSION)


class Field(NamedTuple):
    """A field of a schema. `versions`, `nullable` and `tagged` are ranges in Kafka's notation, or empty for none."""

    path: tuple[str, ...]  # its name, after those of the fields that contain it
    type: str
    versions: str = ''
    nullable: str = ''
    tagged: str = ''
    tag: int | None = None
    default: str | None = None
    length: str = ''  # the type of its length, where that is the same in all versions
    filter: str = ''  # its name in display filters
    kafka_name: str = ''  # Kafka's name for it, if that is not ours
    kafka_type: str = ''  # the same for its struct


class MessageIdentity(NamedTuple):
    is_legacy: bool  # whether the message belongs to Kafka 0.7
    key: int
    is_request: bool


class Schema:
    """One schema file, of Apache Kafka or of an overlay. generator/emit/reference.c writes its facts."""

    def __init__(self, facts: dict[str, Any]) -> None:
        self._facts = facts
        self.name: str = facts['name']
        self.kafka_name: str = facts.get('kafka_name', self.name)  # Kafka may have renamed it.
        self.key: int = facts['key']  # the API key, or the record type
        self.folder: str = facts['folder']  # its folder in schemas/, such as 'rpc', or 'legacy' for Kafka 0.7
        # The framing says what precedes the fields on the wire: 'message' for the size and header of a request or
        # response, 'version' or 'type' for an INT16 with that number, or 'none'. generator/emit/sample.h has the rest.
        self.framing: str = facts['framing']
        self.topic: str = facts.get('topic', '')  # the internal topic whose records it describes
        self.filter: str = facts['filter']  # its name in display filters, such as kafka.record_batch
        self.flexible: str = facts.get('flexible', '')  # its flexible versions, such as 9+
        self.file: str = facts.get('file', '')  # Only the schema of an overlay names its file.
        self.purpose: str = facts.get('purpose', '')
        self.continues: bool = facts.get('continues', False)  # whether it adds versions to one of Apache's schemas
        # The schema of an overlay lists the versions for which it is used. Any other is used for all of its versions.
        self.versions: list[int] = facts.get('reads') or list(apis.version_range(facts['versions'], MAX_VERSION))

    @property
    def identity(self) -> tuple[object, ...]:
        """Return what an overlay's schema shares with the one that it continues or replaces."""
        if self.framing == 'message':
            return MessageIdentity(
                is_legacy=self.folder == 'legacy', key=self.key, is_request=self.name.endswith('Request')
            )
        if self.topic:
            return self.topic, self.key, self.framing
        return (self.name,)

    def sample(self, version: int, has_tags: bool = False) -> bytes | None:
        """Return a sample of a version. With `has_tags`, it includes the tagged fields, if the version has any.

        The sample is empty if it has too many fields for kafka-gen. It is None for a request or response without
        tagged fields, because Api.smallest() returns those.
        """
        samples = self._facts.get('samples', {})
        if has_tags and self.has_tags(version):
            samples = self._facts['tagged']
        text = samples.get(str(version))
        return None if text is None else bytes.fromhex(text)

    def has_tags(self, version: int) -> bool:
        return str(version) in self._facts['tagged']

    def fields(self, version: int) -> Iterator[tuple[Field, bool]]:
        """Yield (field, whether `version` has it) for the fields of all versions. A struct precedes its members."""

        def walk(
            members: list[dict[str, Any]], path: tuple[str, ...], is_parent_present: bool
        ) -> Iterator[tuple[Field, bool]]:
            for member in members:
                properties = {key: member[key] for key in Field._fields if key in member}
                field = Field(path=(*path, member['name']), **properties)
                is_present = is_parent_present and has_version(field.versions, version)
                yield field, is_present
                element_type = field.type.removeprefix('[]')
                inner = member.get('bits') or self._facts['structs'].get(element_type, [])
                yield from walk(inner, field.path, is_present)

        return walk(self._facts['fields'], path=(), is_parent_present=True)


class Definition:
    """A message or structure in all its versions. With an overlay, these may come from two schemas."""

    def __init__(self, schema: Schema) -> None:
        # This is the schema that has introduced the definition. If an overlay continues that schema, the overlay's
        # schema appears only in by_version.
        self.first = schema
        self.name = schema.name
        self.by_version = dict.fromkeys(schema.versions, schema)

    @property
    def versions(self) -> list[int]:
        return sorted(self.by_version)


def generated_overlay() -> list[dict[str, Any]]:
    return list(apis.generated(FILE)['overlay'])


find_overlay: Callable[[], list[dict[str, Any]]] = generated_overlay


def use_overlay(finder: Callable[[], list[dict[str, Any]]]) -> None:
    """Replace the generated overlay. `finder` is called only if a schema is looked up."""
    global find_overlay
    find_overlay = finder
    definitions.cache_clear()


@functools.cache
def definitions() -> dict[tuple[object, ...], Definition]:
    """Return all messages and structures by their identities."""
    found: dict[tuple[object, ...], Definition] = {}
    for schema in map(Schema, [*apis.generated(FILE)['schemas'], *find_overlay()]):
        known = found.get(schema.identity)
        if known and schema.continues:
            known.name = schema.name
            known.by_version |= dict.fromkeys(schema.versions, schema)
        else:
            found[schema.identity] = Definition(schema)
    return found


def messages_of(key: int, is_legacy: bool = False) -> list[Definition]:
    """Return the request of an API, and its response if it has one."""
    request = definitions().get(MessageIdentity(is_legacy, key, is_request=True))
    response = definitions().get(MessageIdentity(is_legacy, key, is_request=False))
    return [message for message in (request, response) if message]


def legacy_keys() -> list[int]:
    """Return the request types of Kafka 0.7."""
    keys = set()
    for definition in definitions().values():
        schema = definition.first
        if schema.folder == 'legacy' and schema.framing == 'message':
            keys.add(schema.key)
    return sorted(keys)


def structures() -> list[Definition]:
    """Return the definitions other than requests and responses, such as the records of internal topics."""
    return [definition for definition in definitions().values() if definition.first.framing != 'message']


def require_structure(name: str) -> Definition:
    """Return the structure with this name, in any case. Raise Failure if there is none."""
    by_name = {structure.first.kafka_name.lower(): structure for structure in reversed(structures())}
    by_name |= {structure.name.lower(): structure for structure in reversed(structures())}
    if name.lower() in by_name:
        return by_name[name.lower()]
    api_name = name.lower().removesuffix('request').removesuffix('response')
    if api := apis.find(api_name):
        raise Failure(f'{api.name} is an API; use --request {api.name}:VERSION or --response', INVALID)
    advice = apis.suggestion(name, [structure.name for structure in structures()])
    raise Failure(f'there is no structure {name!r}. {advice}', INVALID)
