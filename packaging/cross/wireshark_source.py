"""Reads what a cross-build needs from an unpacked source release of Wireshark: its version, and its libraries' exports.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from pathlib import Path

# Each library exports what the headers in one folder declare as public.
FOLDERS = {'libwireshark': 'epan', 'libwiretap': 'wiretap', 'libwsutil': 'wsutil'}
VERSION_PART = re.compile(r'^set\(PROJECT_(?:MAJOR|MINOR|PATCH)_VERSION (\d+)\)', re.MULTILINE)
NO_DECLARATION = re.compile(r'/\*.*?\*/|//[^\n]*|"(?:[^"\\\n]|\\.)*"|^[ \t]*#(?:\\\n|[^\n])*', re.DOTALL | re.MULTILINE)
ATTRIBUTE = re.compile(r'\b(WS_DEPRECATED_X|G_GNUC_\w+)\s*\([^()]*\)')
DECLARATION = re.compile(r'\b(?:WS_DLL_PUBLIC|WSUTIL_EXPORT)\b([^;{]*)')
FUNCTION = re.compile(r'[^(]*?(\w+)\s*\((?!\s*\*)')
BOUNDS_OR_PARAMETERS = re.compile(r'\[.*?\]|\).*', re.DOTALL)  # of an array, or of a pointer to a function
VARIABLE = re.compile(r'(\w+)\s*(?:,|$)')


def version_of(source: Path) -> str:
    """Return the release's version, such as 5.0.1. Raises ValueError if the folder has no source of Wireshark."""
    project = source / 'CMakeLists.txt'
    parts = VERSION_PART.findall(project.read_text('utf-8')) if project.is_file() else []
    if not parts or not (source / 'epan/packet.h').is_file():
        raise ValueError(f'{source} is not an unpacked source release of Wireshark')
    return '.'.join(parts)


def exports(folder: Path) -> set[str]:
    """Return the lines of a module-definition file for the headers below a folder. Variables are marked as DATA."""
    lines = set()
    for header in folder.rglob('*.h'):
        code = ATTRIBUTE.sub('', NO_DECLARATION.sub(' ', header.read_text('latin-1')))
        for declaration in DECLARATION.findall(code):
            if function := FUNCTION.match(declaration):
                lines.add(function[1])
            else:
                lines.update(f'{name} DATA' for name in VARIABLE.findall(BOUNDS_OR_PARAMETERS.sub('', declaration)))
    return lines


def write_definitions(source: Path, target: Path) -> None:
    """Write a module-definition file for each library, such as libwiretap.def, to the folder `target`."""
    target.mkdir(parents=True, exist_ok=True)
    for library, folder in FOLDERS.items():
        lines = [f'LIBRARY {library}.dll', 'EXPORTS', *sorted(exports(source / folder))]
        (target / f'{library}.def').write_text('\n'.join(lines) + '\n')
