"""The schemas of another Kafka, for the plugin's preference kafka.message_schemas.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
import hashlib
import json
import os
import re
import tempfile
import zipfile
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from kafkashark.base import apis, program, schemas, system
from kafkashark.base.program import Failure
from kafkashark.capture.merging import InMemory

from .runner import Tshark, reported, warnings_in

PREFERENCE = re.compile(r'(kafka\.message_schemas): *(.+)')
ERRORS = 'org/apache/kafka/common/protocol/Errors'
# What generator/overlay/tree.c reads in a jar, and its limits. It reports a file above its own limit for one.
MEMBER = re.compile(r'(common/message|common/metadata|message)/\w[\w.-]*\.json|' + ERRORS + r'\.(java|class)')
MAX_FILES, MAX_BYTES = 2000, 16 << 20
IN_FOLDER = '*.json', '*/*.json', 'common/*/*.json', 'src/main/resources/**/*.json', '*/src/main/resources/**/*.json'
ERROR_FILES = (
    'Errors.java',
    *(f'{top}{ERRORS}.java' for top in ('', 'src/main/java/', 'clients/src/main/java/', '../../../java/')),
    *(f'{top}{ERRORS}.class' for top in ('', '../../')),
)
EMPTY_CAPTURE = bytes.fromhex('d4c3b2a1 0200 0400 00000000 00000000 00000400 01000000')

options: list[str] = []  # for a tshark that gets none of the user's other options


def members_of(jar: str) -> dict[str, bytes]:
    try:
        with zipfile.ZipFile(jar) as archive:
            members = [member for member in archive.infolist() if MEMBER.fullmatch(member.filename)]
            if len(members) > MAX_FILES or sum(member.file_size for member in members) > MAX_BYTES:
                raise Failure(f'{jar}: its schemas exceed the limits of {MAX_FILES} files and {MAX_BYTES >> 20} MiB')
            return {member.filename: archive.read(member) for member in members}
    except (zipfile.BadZipFile, zlib.error, EOFError, RuntimeError, ValueError) as error:
        raise Failure(f'{jar}: neither a folder nor a readable jar: {error}') from error


def write_files(folder: Path, files: dict[str, bytes]) -> None:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)


def has_files(folder: Path, files: dict[str, bytes]) -> bool:
    return all((folder / name).is_file() and (folder / name).read_bytes() == content for name, content in files.items())


def unpacked(jar: str) -> Path:
    """Return a folder with the schemas of a jar. Its path is the same in each run, since datasets record it."""
    files = members_of(jar)
    if not files:
        raise Failure(f'{jar}: this jar has no message schemas; those of the APIs are in kafka-clients')
    digest = hashlib.sha256(repr(sorted(files.items())).encode()).hexdigest()[:16]
    try:
        folder = system.cache_folder() / 'message-schemas' / f'{Path(jar).name}-{digest}'
        if not has_files(folder, files):
            folder.parent.mkdir(parents=True, exist_ok=True)
            with tempfile.TemporaryDirectory(dir=folder.parent) as staging:
                write_files(Path(staging), files)
                for name in files:  # another command may be reading the folder
                    (folder / name).parent.mkdir(parents=True, exist_ok=True)
                    os.replace(Path(staging, name), folder / name)
    except OSError:
        folder = Path(program.until_end.enter_context(tempfile.TemporaryDirectory(prefix='kafkashark-')))
        write_files(folder, files)
    return folder


def files_in(folder: str) -> Iterator[Path]:
    """Yield the files that the plugin may read, and perhaps some more. Raises OSError if there is no such folder."""
    os.scandir(folder).close()
    for pattern in IN_FOLDER:
        yield from filter(Path.exists, Path(folder).glob(pattern))
    yield from filter(Path.exists, (Path(folder, name) for name in ERROR_FILES))


def folder_of(source: str) -> str:
    """Return the absolute path of a folder, or of one into which a jar is unpacked."""
    if os.path.isfile(source):
        return str(unpacked(source))
    if not any(files_in(source)):
        raise Failure(
            f'{source}: no schemas found: name a checkout of Kafka, a jar, or the folder with the .json files'
        )
    return os.path.abspath(source)


def chosen_folder(decoding: list[str]) -> str | None:
    """Return the folder in tshark's options. The last one counts."""
    return next((match[2] for match in map(PREFERENCE.fullmatch, reversed(decoding)) if match), None)


def state_of(folder: str) -> list[object]:
    """Return the folder with the total size and the latest change of its schemas."""
    files = [path.stat() for path in files_in(folder)]
    return [folder, sum(file.st_size for file in files), max((file.st_mtime for file in files), default=0)]


def overlay_of(folder: str, statistic: str = 'kafka,overlay') -> list[dict[str, Any]]:
    """Return the messages that the folder adds or changes, as generator/emit/smallest.c or reference.c writes them."""
    tshark = Tshark(InMemory(EMPTY_CAPTURE), ['-q', f'-okafka.message_schemas:{folder}', f'-z{statistic}'])
    with tshark.output() as output:
        text = output.read()
    for line in warnings_in(tshark.errors):
        program.warn(line)
        reported.add(line)
    layers: list[dict[str, Any]] = json.loads(text or '[]')
    return layers


def use(folder: str) -> None:
    """Make the folder's APIs known to this process."""
    options[:] = [f'-okafka.message_schemas:{folder}']
    apis.use_overlay(functools.partial(overlay_of, folder))
    schemas.use_overlay(functools.partial(overlay_of, folder, 'kafka,overlay,reference'))
