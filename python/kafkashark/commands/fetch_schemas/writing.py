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
from collections.abc import Container
from pathlib import Path
from typing import NamedTuple

from kafkashark.base import program, saving, system
from kafkashark.base.program import warn

from .folder import contexts_of, index_text, protobuf_schemas, read_index
from .proto_builtins import BUILTINS
from .proto_search_path import HEADER, SearchPath, label_of
from .registry import DEFAULT_CONTEXT, Entry, References, context_of

EXTENSIONS = {'AVRO': 'avsc', 'PROTOBUF': 'proto', 'JSON': 'json'}
INDEX_MEMBERS = 'guid', 'subject', 'version', 'schemaType', 'references'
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


def path_in(folder: Path, name: str) -> Path:
    """Return the path of a file in the folder. Raises ValueError if the name, which a registry chose, leads outside."""
    path = Path(os.path.normpath(folder / name))
    if folder not in path.parents:
        raise ValueError('not a valid file name')
    return path


def write_file(folder: Path, name: str, text: str, reserved: dict[str, str]) -> None:
    content = text.encode()
    path = path_in(folder, name)
    normalized_name = path.relative_to(folder).as_posix()
    if normalized_name in reserved and reserved[normalized_name] != text:
        raise ValueError('another schema has this name')
    path.parent.mkdir(parents=True, exist_ok=True)
    with saving.replacing(path) as file:
        file.write(content)


def write(folder: Path, files: dict[str, str], reserved: dict[str, str] | None = None) -> int:
    """Write the texts in `files` under their names, and return how many could not be written.

    The files in `reserved` must not be replaced with a different text.
    """
    failed = 0
    for name, text in files.items():
        cause = None
        try:
            write_file(folder, name, text, reserved or {})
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


def clean_search_path(folder: Path, keep: Container[str]) -> None:
    """Remove the files of earlier runs. The user's own stay, and so do those in `keep`, which will be replaced.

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
    for path in list(protobuf_folder.rglob('*')):
        name = path.relative_to(protobuf_folder).as_posix()
        if name in keep:
            continue
        text = read(path)
        is_copy = text != '' and text in copied_texts and name in copied_names
        if is_copy or text.startswith(HEADER):
            path.unlink()


def export_search_path(search_path: SearchPath, folder: Path) -> int:
    """Write the search path, and return the number of schemas that could not be parsed or written."""
    (folder / 'protobuf').mkdir(parents=True, exist_ok=True)
    clean_search_path(folder, search_path.files)
    if search_path.files:
        # Wireshark loads nothing from a relative search path, so `folder` must be absolute.
        option = f'uat:protobuf_search_paths:"{folder.as_posix()}/protobuf","TRUE"'
        print(f'For Protobuf field names: kafkashark tshark -o {system.quote(option)}')
    for warning in search_path.warnings():
        warn(warning)
    for label, error in search_path.errors.items():
        warn(f'schema {label} is left out of the Protobuf search path: {error}')
    unwritten = write(folder / 'protobuf', search_path.files)
    return len(search_path.errors) + unwritten


def index_line(entry: Entry) -> Entry:
    line = {'id': entry['id']}
    for name in INDEX_MEMBERS:
        if entry.get(name):
            line[name] = entry[name]
    return line


def subfolder_of(context: str) -> str:
    """Return the subfolder for a context's files. Dots are escaped, so that the context '..' cannot leave it."""
    if context == DEFAULT_CONTEXT:
        return ''
    escaped = urllib.parse.quote(context, safe='').replace('.', '%2E')
    return f'contexts/{escaped}/'


def export(entries: list[Entry], folder: Path, *, is_one_context: bool) -> int:
    """Write a registry's schemas to the folder, and return how many could not be written.

    With `is_one_context`, all entries belong to one context, which is stored as the default context.
    """
    search_path = SearchPath([entry for entry in entries if entry.get('schemaType') == 'PROTOBUF'])
    references = References(entries)
    files = {}
    referenced_files = {}  # copies of JSON schemas, under the names by which others refer to them
    indexes: dict[str, list[Entry]] = {'': []}  # by subfolder
    for entry in entries:
        context = DEFAULT_CONTEXT if is_one_context else context_of(entry)
        subfolder = subfolder_of(context)
        kind = entry.get('schemaType') or 'AVRO'
        extension = EXTENSIONS.get(kind, kind.lower())
        files[f'{subfolder}{entry["id"]}.{extension}'] = entry['schema']
        line = index_line(entry)
        if kind == 'PROTOBUF':
            line['protobufPrefix'] = search_path.prefix_of(entry)
        elif kind == 'JSON':
            for name, referenced in references.of(entry).items():
                referenced_files[subfolder + name] = referenced['schema']
        indexes.setdefault(subfolder, []).append(line)
    for subfolder, lines in indexes.items():
        files[subfolder + 'index.json'] = index_text(lines)

    failed = export_search_path(search_path, folder)
    failed += write(folder, files)
    failed += write(folder, referenced_files, reserved=files)
    return failed


def rebuild(folder: Path) -> int:
    """Write the search path from the folder's own files, update the indexes, and return the number of failures."""
    indexes: dict[Path, list[Entry]] = {}
    stored: list[StoredSchema] = []
    for directory, subject_prefix in contexts_of(folder).items():
        index = read_index(directory)
        indexes[directory / 'index.json'] = index
        schemas = {schema['id']: schema for schema in protobuf_schemas(directory)}
        indexed_ids = {line['id'] for line in index}
        for schema_id in sorted(schemas.keys() - indexed_ids):
            index.append(index_line(schemas[schema_id]))
        # A schema that the user has added may lack a subject and a version. SearchPath needs both, and reads the
        # context from the subject's prefix.
        defaults = {'subject': subject_prefix, 'version': 0}
        for line in index:
            if line['id'] in schemas:
                entry = defaults | schemas[line['id']] | line
                stored.append(StoredSchema(line, entry))

    search_path = SearchPath([schema.entry for schema in stored])
    for schema in stored:
        schema.line['protobufPrefix'] = search_path.prefix_of(schema.entry)
    count = len({label_of(schema.entry) for schema in stored})
    print(f'{program.counted(count, "Protobuf schema")} in {folder}')
    if not stored:
        return 0
    failed = export_search_path(search_path, folder)
    index_files = {str(path): index_text(index) for path, index in indexes.items()}
    failed += write(folder, index_files)
    return failed
