"""The Content Security Policy of the HTML pages.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import hashlib


def source_hash(text: str) -> str:
    """Return the Content Security Policy source that allows exactly this inline script or style."""
    digest = hashlib.sha256(text.encode()).digest()
    return 'sha256-' + base64.b64encode(digest).decode()
