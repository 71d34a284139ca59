"""The fields and samples of every message and structure, which kafka-gen writes to reference.json.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from . import apis
from .program import INVALID, Failure

FILE = 'reference.json'
MAX_VERSION = 32767


def has_version(versions: str, version: int) -> bool:
    return version in apis.version_range(versions or 'none', MAX_VERSION)


class Field(NamedTuple):
    """Versions are in Kafka's notation, and empty for none."""

    path: tuple[str, ...]  # its name, after those of the fields that contain it
    type: str
    versions: str = ''
    nullable: str = ''
    tagged: str = ''
    tag: int | None = None
    default: str | None = None
    length: str = ''  # the type of its length, where that is the same in all versions
    filter: str = ''


class Schema:
    """One file: Apache's, or that of another Kafka."""

    def __init__(self, facts: dict[str, Any]) -> None:
        self._facts = facts
        self.name: str = facts['name']
        self.key: int = facts['key']  # the API key, or the record type
        self.folder: str = facts['folder']
        self.framing: str = facts['framing']  # see generator/emit/sample.h; 'message' for a request or response
        self.topic: str = facts.get('topic', '')
        self.filter: str = facts['filter']
        self.flexible: str = facts.get('flexible', '')
        self.file: str = facts.get('file', '')  # only in an overlay
        self.purpose: str = facts.get('purpose', '')
        self.continues: bool = facts.get('continues', False)
        self.versions: list[int] = facts.get('reads') or list(apis.version_range(facts['versions'], MAX_VERSION))

    @property
    def identity(self) -> tuple[object, ...]:
        """Return what an overlay's schema shares with the one that it continues or replaces."""
        if self.framing == 'message':
            return self.folder == 'legacy', self.key, self.name.endswith('Request')
        return (self.topic, self.key, self.framing) if self.topic else (self.name,)

    def sample(self, version: int, has_tags: bool = False) -> bytes | None:
        """Return None for a plain request or response, which apis.py has, and no bytes if there are too many fields."""
        text = self._facts['tagged'].get(str(version)) if has_tags else None
        text = self._facts.get('samples', {}).get(str(version)) if text is None else text
        return None if text is None else bytes.fromhex(text)

    def has_tags(self, version: int) -> bool:
        return str(version) in self._facts['tagged']

    def fields(self, version: int) -> Iterator[tuple[Field, bool]]:
        """Yield the fields of all versions, each followed by those within it, and whether `version` has it."""

        def walk(
            members: list[dict[str, Any]], path: tuple[str, ...], has_parent: bool
        ) -> Iterator[tuple[Field, bool]]:
            for member in members:
                field = Field((*path, member['name']), **{key: member[key] for key in Field._fields if key in member})
                is_present = has_parent and has_version(field.versions, version)
                yield field, is_present
                inner = member.get('bits') or self._facts['structs'].get(field.type.removeprefix('[]'), [])
                yield from walk(inner, field.path, is_present)

        return walk(self._facts['fields'], (), True)


class Definition:
    """A message or structure in all its versions. With an overlay, these may come from two schemas."""

    def __init__(self, schema: Schema) -> None:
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
        if schema.continues and (known := found.get(schema.identity)):
            known.name = schema.name
            known.by_version |= dict.fromkeys(schema.versions, schema)
        else:
            found[schema.identity] = Definition(schema)
    return found


def messages_of(key: int, is_legacy: bool = False) -> list[Definition]:
    """Return the request of an API, and its response if it has one."""
    return [found for is_request in (True, False) if (found := definitions().get((is_legacy, key, is_request)))]


def legacy_keys() -> list[int]:
    """Return the request types of Kafka 0.7."""
    firsts = (one.first for one in definitions().values())
    return sorted({schema.key for schema in firsts if schema.folder == 'legacy' and schema.framing == 'message'})


def structures() -> list[Definition]:
    """Return all that is neither a request nor a response."""
    return [one for one in definitions().values() if one.first.framing != 'message']


def require_structure(name: str) -> Definition:
    """Return the structure with this name, in any case. Raise Failure if there is none."""
    if found := next((one for one in structures() if one.name.lower() == name.lower()), None):
        return found
    if api := apis.find(name.lower().removesuffix('request').removesuffix('response')):
        raise Failure(f'{api.name} is an API; use --request {api.name}:VERSION or --response', INVALID)
    advice = apis.suggestion(name, [one.name for one in structures()])
    raise Failure(f'there is no structure {name!r}. {advice}', INVALID)
