"""Recognizes a key log that has only grown. Its new keys can add nothing to a capture whose TLS was all decrypted.

A "stamp" is the path, the size and the time of a file that tshark reads beside a capture: see options.keys(). That of
a key log also has a hash of its content, but is stored without it for a capture with unread TLS.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import collections
import hashlib
from typing import Any

Stamp = list[Any]

HASH = 3  # its index in a stamp
CHUNK = 1 << 20

# For each path, the states of the hash by the number of bytes. A dataset may have a different size for each capture.
_hashes: dict[str, dict[int, Any]] = collections.defaultdict(lambda: {0: hashlib.sha256()})


def hash_of(path: str, size: int) -> str:
    """Return a hash of the first bytes of a file."""
    known = _hashes[path]
    start = max(count for count in known if count <= size)
    state = known[start].copy()
    with open(path, 'rb') as file:
        file.seek(start)
        for position in range(start, size, CHUNK):
            state.update(file.read(min(CHUNK, size - position)))
            known[min(position + CHUNK, size)] = state.copy()
    return str(state.hexdigest())


def stored(stamps: list[Stamp], has_unread_tls: bool) -> list[Stamp]:
    return [stamp[:HASH] for stamp in stamps] if has_unread_tls else stamps


def suffices(old: Stamp, new: Stamp) -> bool:
    if old[:HASH] == new[:HASH]:
        return True
    if len(old) <= HASH or len(new) <= HASH:
        return False
    path, size, _, content = old
    return bool(path == new[0] and size <= new[1] and hash_of(path, size) == content)


def suffice(old: list[Stamp], new: list[Stamp]) -> bool:
    """Return whether a capture that was read with the `old` files would give the same rows with the `new` ones."""
    return len(old) == len(new) and all(map(suffices, old, new, strict=True))
