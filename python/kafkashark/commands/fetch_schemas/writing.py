"""Writes a schema folder: the schemas, an index for each context, and the search path for Protobuf.

A context is a namespace within a registry, with its own subjects and schema IDs.
The search path is the subfolder protobuf/, from which Wireshark loads .proto files. docs/schemas.md has the format.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import errno
import json
import os
import urllib.parse
from pathlib import Path
from typing import NamedTuple

from kafkashark.base import saving
from kafkashark.base.program import warn

from .entries import DEFAULT_CONTEXT, Entry, References, context_of, index_line, stem_of, stems_of
from .folder import INDEX, SCHEMA_FILE, contexts_of, has_meaning, index_text, read_index, schema_files
from .keeping import earlier_lines, make_room, merge, pin_references, set_aside
from .proto_builtins import BUILTINS
from .proto_search_path import HEADER, SearchPath, label_of

EXTENSIONS = {'AVRO': 'avsc', 'PROTOBUF': 'proto', 'JSON': 'json'}
# Errors that the name of one file causes. Others, such as a full disk, end the program.
NAME_ERRORS = {
    errno.EEXIST: 'a file has the name of its folder',
    errno.ENOTDIR: 'a file has the name of its folder',
    errno.EISDIR: 'a folder has this name',
    errno.ENAMETOOLONG: 'the name is too long',
    errno.EINVAL: 'the file system does not allow this name',
}


class StoredSchema(NamedTuple):
    line: Entry  # its line in index.json
    entry: Entry  # that line with all members that a registry would return, including the text


class Outcome(NamedTuple):
    protobuf_schemas: int
    failures: int  # schemas that could not be parsed or written, and references that lead nowhere


def path_in(folder: Path, name: str) -> Path:
    """Return the path of a file in the folder. Raises ValueError if the name, which a registry chose, leads outside."""
    path = Path(os.path.normpath(folder / name))
    if folder not in path.parents:
        raise ValueError('not a valid file name')
    return path


def write_file(folder: Path, name: str, text: str) -> None:
    content = text.encode()
    path = path_in(folder, name)
    if os.path.isdir(path):  # Windows would report a missing permission.
        raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), path)
    path.parent.mkdir(parents=True, exist_ok=True)
    with saving.replacing(path) as file:
        file.write(content)


def write(folder: Path, files: dict[str, str]) -> int:
    """Write the texts in `files` under their names, and return how many could not be written."""
    failed = 0
    for name, text in files.items():
        cause = None
        try:
            write_file(folder, name, text)
        except OSError as error:
            if error.errno not in NAME_ERRORS:
                raise
            cause = NAME_ERRORS[error.errno]
        except ValueError as error:
            cause = str(error)
        if cause is not None:
            failed += 1
            warn(f"schema {name!r} can't be written: {cause}")
    return failed


def read(path: Path) -> str:
    """Return the text of a file, or '' if it is missing, unreadable or not UTF-8."""
    with contextlib.suppress(OSError, ValueError):
        if path.is_file():
            return path.read_bytes().decode()
    return ''


def generated_files(folder: Path) -> list[Path]:
    """Return the files that earlier runs have put into the search path, as opposed to the user's own.

    A generated file begins with HEADER. In version 1 of the folder's format, it is instead a plain copy of a schema or
    of a built-in import, and is recognized by its name and text.
    """
    copied_names = set(BUILTINS)
    copied_texts = set(BUILTINS.values())
    with contextlib.suppress(ValueError, KeyError, TypeError, AttributeError):  # no index, or somebody else's
        for entry in json.loads(read(folder / 'index.json')):
            if entry.get('schemaType') == 'PROTOBUF':
                name = f'{entry["id"]:d}.proto'
                imports = (reference['name'] for reference in entry.get('references') or [])
                copied_names.add(name)
                copied_names.update(imports)
                copied_texts.add(read(folder / name))

    protobuf_folder = folder / 'protobuf'
    generated = []
    for path in protobuf_folder.rglob('*'):
        name = path.relative_to(protobuf_folder).as_posix()
        text = read(path)
        is_copy = text != '' and text in copied_texts and name in copied_names
        if is_copy or text.startswith(HEADER):
            generated.append(path)
    return generated


def export_search_path(search_path: SearchPath, folder: Path, old_files: list[Path]) -> int:
    """Write the search path, and return the number of schemas that could not be parsed or written."""
    protobuf_folder = folder / 'protobuf'
    protobuf_folder.mkdir(parents=True, exist_ok=True)
    for path in old_files:
        if path.relative_to(protobuf_folder).as_posix() not in search_path.files:
            path.unlink()
    generated = set(old_files)
    for name in sorted(search_path.files):
        with contextlib.suppress(ValueError):  # write() reports such a name.
            path = path_in(protobuf_folder, name)
            # The file system is asked, because it may ignore the case of letters.
            if os.path.isfile(path) and path not in generated and not read(path).startswith(HEADER):
                set_aside(path, f'a schema needs the name of your own file {path}')
    for warning in search_path.warnings():
        warn(warning)
    for label, error in search_path.errors.items():
        warn(f'schema {label} is left out of the Protobuf search path: {error}')
    unwritten = write(protobuf_folder, search_path.files)
    return len(search_path.errors) + unwritten


def subfolder_of(context: str) -> str:
    """Return the subfolder for a context's files. Dots are escaped, so that the context '..' cannot leave it."""
    if context == DEFAULT_CONTEXT:
        return ''
    escaped = urllib.parse.quote(context, safe='').replace('.', '%2E')
    return f'contexts/{escaped}/'


def protobuf_schemas(directory: Path, subject_prefix: str, index: list[Entry]) -> list[StoredSchema]:
    """Return the Protobuf schemas of one context. Those that the index lacks are added to it."""
    schemas = {file.stem: file.entry for file in schema_files(directory) if file.is_protobuf}
    indexed_stems = {stem for line in index for stem in stems_of(line)}
    index += [index_line(schema) for stem, schema in schemas.items() if stem not in indexed_stems]
    stored = []
    for line in index:
        schema = next((schemas[stem] for stem in stems_of(line) if stem in schemas), None)
        if schema:
            entry = schema | line
            # SearchPath reads the context from the subject, which may be absent if the user has added the schema.
            subject = entry.get('subject', '')
            entry['subject'] = subject if subject.startswith(':.') else subject_prefix + subject
            stored.append(StoredSchema(line, entry))
    return stored


def write_derived_files(folder: Path, indexes: dict[Path, list[Entry]], old_files: list[Path]) -> Outcome:
    """Write the search path for all Protobuf schemas in the folder, and the indexes, which are given by directory."""
    stored: list[StoredSchema] = []
    for directory, subject_prefix in contexts_of(folder).items():
        stored += protobuf_schemas(directory, subject_prefix, indexes[directory])
    search_path = SearchPath([schema.entry for schema in stored])
    for schema in stored:
        schema.line['protobufPrefix'] = search_path.prefix_of(schema.entry)
    failures = export_search_path(search_path, folder, old_files)
    for directory, index in indexes.items():
        failures += write(directory, {INDEX: index_text(index)})
    return Outcome(len({label_of(schema.entry) for schema in stored}), failures)


def copy_referenced_json(directory: Path, referenced: dict[str, Entry], schemas: set[str]) -> None:
    """Copy JSON Schemas to the names by which another one refers to them, where a validator would look for them.

    Decoding needs no such copy. So it is left out if its name is no file in the folder, or stands for another schema.
    It replaces only an earlier copy, whose text is among `schemas`.
    """
    for name, entry in referenced.items():
        if has_meaning(Path(name).name) or 'schema' not in entry:
            continue
        try:
            path = path_in(directory, name)
            if path.is_file() and read(path) not in schemas:
                warn(f'schema {stem_of(entry)} is not copied to {name!r}, because that file has other content')
            else:
                write_file(directory, name, entry['schema'])
        except ValueError:
            continue
        except OSError as error:
            if error.errno not in NAME_ERRORS:
                raise


def report_missing_references(entries: list[Entry], references: References) -> int:
    missing = set()
    for entry in entries:
        for reference in entry.get('references') or []:
            if not references.find(entry, reference) and reference['name'] not in BUILTINS:
                missing.add(f'schema {stem_of(entry)} refers to {reference["name"]!r}, which could not be downloaded')
    for message in sorted(missing):
        warn(message)
    return len(missing)


def export(entries: list[Entry], folder: Path, *, is_one_context: bool) -> Outcome:
    """Add a registry's schemas to the folder.

    With `is_one_context`, all entries belong to one context, which is stored as the default context.
    """
    downloads: dict[Path, list[Entry]] = {directory: [] for directory in contexts_of(folder)}
    for entry in entries:
        context = DEFAULT_CONTEXT if is_one_context else context_of(entry)
        downloads.setdefault(folder / subfolder_of(context), []).append(entry)
    old_files = generated_files(folder)
    known_schemas = {entry['schema'] for entry in entries}
    kept: dict[Path, list[Entry]] = {}
    for directory, downloaded in downloads.items():
        directory.mkdir(parents=True, exist_ok=True)
        known_schemas.update(read(path) for path in directory.glob('*.json') if SCHEMA_FILE.fullmatch(path.name))
        kept[directory] = make_room(directory, earlier_lines(directory), downloaded)

    # A subject that is deleted for good begins again with version 1, so each download is first linked within itself.
    kept_lines = [line for lines in kept.values() for line in lines]
    pin_references(kept_lines, References(kept_lines))
    pin_references(entries, References(entries))
    references = References([*kept_lines, *entries])
    pin_references(entries, references)

    failures = 0
    indexes = {}
    for directory, downloaded in downloads.items():
        indexes[directory] = merge(kept[directory], downloaded, references)
        files = {}
        for entry in downloaded:
            kind = entry.get('schemaType') or 'AVRO'
            for stem in stems_of(entry, with_guid=False):
                files[f'{stem}.{EXTENSIONS.get(kind, kind.lower())}'] = entry['schema']
        failures += write(directory, files)
    outcome = write_derived_files(folder, indexes, old_files)
    for directory, downloaded in downloads.items():
        referenced: dict[str, Entry] = {}
        for entry in downloaded:
            if entry.get('schemaType') == 'JSON':
                referenced |= references.of(entry)
        copy_referenced_json(directory, referenced, known_schemas)
    failures += report_missing_references(entries, references)
    return Outcome(outcome.protobuf_schemas, outcome.failures + failures)


def rebuild(folder: Path) -> Outcome:
    """Write the search path from the folder's own files, and update the indexes."""
    indexes = {directory: read_index(directory) for directory in contexts_of(folder)}
    if not any(file.is_protobuf for directory in indexes for file in schema_files(directory)):
        return Outcome(0, 0)
    return write_derived_files(folder, indexes, generated_files(folder))
