"""Kafkashark's programs that need only the standard library, and the code that all Python programs share.

messages(), records(), clients(), story() and findings() read captures: docs/json.md.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import importlib
from typing import Any

from .library import Error, findings, messages

__all__ = ['Error', 'clients', 'findings', 'messages', 'records', 'story']
__version__ = '0.5.0'


def __getattr__(name: str) -> Any:
    """records(), clients() and story() are modules that can be called: see library.make_callable()."""
    if name in ('records', 'clients', 'story'):
        return importlib.import_module(f'{__name__}.{name}')
    raise AttributeError(f'module {__name__!r} has no attribute {name!r}')
