"""Recognizes a capture in which `kafkashark run` has kept the calls of a schema registry.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os

from . import compression
from .streams import CaptureError, Stream, chunks_of

REGISTRY_TAG = '[kafkashark:registry-calls]'  # in the comment of the section header
HEAD_SIZE = 256  # bytes within which the tag ends


def has_registry_calls(path: str) -> bool:
    """Return False for anything but a readable regular file, which may be compressed."""
    if not os.path.isfile(path):
        return False
    try:
        with open(path, 'rb') as file:
            head = compression.decompressed(Stream(chunks_of(file))).head(HEAD_SIZE)
    except (CaptureError, OSError):
        return False
    return REGISTRY_TAG.encode() in head
