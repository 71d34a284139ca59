"""What schemas/names.json says about the effect of each API.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import functools
from typing import NamedTuple

from . import apis, schemas


class Effect(NamedTuple):
    kind: str  # schemas/README.md lists them
    action: str = ''  # begins with a regular verb: create topic


@functools.cache
def effects() -> dict[str, Effect]:
    """Return the effect of each API that matters to `golden --effects`, by the name of the API."""
    return {
        schema['name'].removesuffix('Request'): Effect(schema['effect'], schema.get('action', ''))
        for schema in apis.generated(schemas.FILE)['schemas']
        if 'effect' in schema
    }
