"""Reduces the files of a Wireshark profile to their settings, which stay the same when Wireshark rewrites the files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import hashlib
import re

# Wireshark saves the system's font as if the user had chosen it.
FONT = re.compile(rb'^gui\.(?:qt\.)?font_name:.*\n', re.MULTILINE)
HIDDEN_COLUMNS = re.compile(rb'^gui\.column\.hide:.*\n', re.MULTILINE)  # later releases repeat gui.column.hidden here
ANY_CASE = re.compile(rb'"(true|false|#[0-9a-f]{6})"|: (true|false)$', re.IGNORECASE)
AVERAGE_OFF = re.compile(rb',"(Disabled|false)"$')  # Wireshark 4.6 adds this column to each I/O graph


def digest(name: str, content: bytes) -> str:
    """Return a digest of the settings in a file, or '' if it has none. Records hold it, so it must not change."""
    content = re.sub(rb'(?m)^#.*', b'', content)
    if name == 'preferences':  # an indented line continues the value
        content = re.sub(rb'\s*\n[ \t]+', b' ', HIDDEN_COLUMNS.sub(b'', FONT.sub(b'', content)))
    lines = [ANY_CASE.sub(lambda word: word[0].lower(), line.strip()) for line in content.splitlines() if line.strip()]
    if name == 'preferences':
        lines.sort(key=lambda line: line.partition(b':')[0])
    elif name == 'io_graphs':
        lines = [AVERAGE_OFF.sub(b'', line) for line in lines]
    return hashlib.sha256(b'\n'.join(lines)).hexdigest() if lines else ''
