"""Tells the user which schemas are missing, and how to supply them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import shlex
from collections.abc import Collection

MAX_NAMED = 5
# A schema that is named in these ways is found by its content, whatever its file is called.
BY_CONTENT = 'fingerprint-', 'hash-'


def advice(schemas: Collection[str], folder: str | None) -> str:
    """Return sentences about one or more values of "key_missing_schema" and "value_missing_schema".

    `folder` is the argument of --schemas.
    """
    names = sorted(set(schemas), key=lambda name: (len(name), name))  # IDs are then in numerical order
    listed = names[:MAX_NAMED]
    if len(names) > MAX_NAMED:
        listed.append(f'{len(names) - MAX_NAMED:,} more')
    if len(listed) == 1:
        missing = f'The schema {listed[0]} is missing.'
    else:
        missing = f'The schemas {", ".join(listed[:-1])} and {listed[-1]} are missing.'

    if folder is None:
        return (
            f'{missing} Run "kafkashark fetch-schemas URL FOLDER" with your registry\'s URL, then add --schemas FOLDER.'
        )

    stem = next((name for name in names if not name.startswith(BY_CONTENT)), None)
    file = f'file {stem}.avsc, {stem}.proto or {stem}.json' if stem else 'matching file'
    command = f'kafkashark fetch-schemas URL {shlex.quote(folder)}'
    return f'{missing} The folder {folder} has no usable {file}. Add it, or run "{command}" with your registry\'s URL.'
