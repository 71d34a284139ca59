"""Decodes VXLAN on Linux's default port, which Flannel and Cilium use. Wireshark 4.4 does so by itself, but not 4.0.

The plugin leaves the port alone, because other protocols must look the same with it as without it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import contextvars
import re
from collections.abc import Iterator

from kafkashark.capture.streams import chunks_of

PORT = 8472
# The destination port, length and checksum of UDP, and then VXLAN's flags, with or without a group policy
HEADERS = re.compile(re.escape(PORT.to_bytes(2)) + rb'.{4}[\x08\x88]', re.DOTALL)
HEADERS_SIZE = 7

is_decoded = contextvars.ContextVar('is_decoded', default=True)


def options() -> list[str]:
    """Return tshark's options. They must precede the user's, because the last -d for a port wins."""
    return [f'-dudp.port=={PORT},vxlan'] if is_decoded.get() else []


@contextlib.contextmanager
def left_to_wireshark() -> Iterator[None]:
    """Within this context, tshark decodes the port as it would by itself."""
    token = is_decoded.set(False)
    try:
        yield
    finally:
        is_decoded.reset(token)


def may_be_in(capture: str) -> bool:
    """Return whether an uncompressed capture has bytes that look like the tunnel's headers."""
    previous = b''
    with open(capture, 'rb') as file:
        for chunk in chunks_of(file):
            if HEADERS.search(previous + chunk):
                return True
            previous = chunk[-HEADERS_SIZE:]
    return False
