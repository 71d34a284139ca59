"""Reads the commands with which a build compiles its files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
import shlex
from pathlib import Path

NAME = 'compile_commands.json'
# The options with which CMake makes GCC and Clang use a precompiled header, as words that end with a null character.
PRECOMPILED_HEADER = re.compile(r'-Winvalid-pch\0|(-Xclang\0)?-include(-pch)?\0(-Xclang\0)?[^\0]*/cmake_pch\.[^\0]*\0')

Entry = dict[str, str]  # with the keys directory, file and command


def without_precompiled_header(build: Path) -> list[Entry]:
    """Return the entries of a build's compile_commands.json, as they would be without a precompiled header."""
    entries: list[Entry] = json.loads((build / NAME).read_bytes())
    for entry in entries:
        words = PRECOMPILED_HEADER.sub('', ''.join(f'{word}\0' for word in shlex.split(entry['command'])))
        entry['command'] = shlex.join(words.split('\0')[:-1])
    return [entry for entry in entries if not Path(entry['file']).name.startswith('cmake_pch.')]
