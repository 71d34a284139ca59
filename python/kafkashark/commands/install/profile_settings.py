"""Reduces the files of a Wireshark profile to their settings, which stay the same when Wireshark rewrites the files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import hashlib
import re

NO_SETTINGS = ''  # the digest of a file that has only comments and empty lines
COMMENT = re.compile(rb'^#.*', re.MULTILINE)
CONTINUATION = re.compile(rb'\s*\n[ \t]+')  # an indented line continues the value of a preference
# Wireshark saves the system's font as if the user had chosen it.
FONT = re.compile(rb'^gui\.(?:qt\.)?font_name:.*\n', re.MULTILINE)
HIDDEN_COLUMNS = re.compile(rb'^gui\.column\.hide:.*\n', re.MULTILINE)  # later releases repeat gui.column.hidden here
# Wireshark may change the case of truth values and colors, as in "TRUE", "#CC0000" or name: TRUE
ANY_CASE = re.compile(rb'"(true|false|#[0-9a-f]{6})"|: (true|false)$', re.IGNORECASE)
AVERAGE_OFF = re.compile(rb',"(Disabled|false)"$')  # Wireshark 4.6 adds this column to each I/O graph


def preference_name(line: bytes) -> bytes:
    return line.partition(b':')[0]


def digest(name: str, content: bytes) -> str:
    """Return a digest of the settings in a file, or NO_SETTINGS.

    Earlier releases have stored such digests on users' machines, so the result for a file must never change.
    """
    content = COMMENT.sub(b'', content)
    if name == 'preferences':
        content = FONT.sub(b'', content)
        content = HIDDEN_COLUMNS.sub(b'', content)
        content = CONTINUATION.sub(b' ', content)
    lines = []
    for line in content.splitlines():
        if setting := line.strip():
            lines.append(ANY_CASE.sub(lambda word: word[0].lower(), setting))
    if not lines:
        return NO_SETTINGS
    if name == 'preferences':
        lines.sort(key=preference_name)
    elif name == 'io_graphs':
        lines = [AVERAGE_OFF.sub(b'', line) for line in lines]
    return hashlib.sha256(b'\n'.join(lines)).hexdigest()
