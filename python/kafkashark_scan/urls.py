"""URLs as datasets and messages show them: without passwords and signatures.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import hashlib
import re
import urllib.parse

# Other schemes keep the user, which may select the storage, as in abfs://container@account.
LOGIN = re.compile(r'(https?://)[^/?#\s]*@|(://[^/:@\s]*):[^/\s]*(?=@)', re.I)
HTTP_QUERY = re.compile(r'(https?://[^?]*)\?([^#]*).*', re.I | re.S)
QUERY_IN_TEXT = re.compile(r'(https?://[^?\s]*)\?[^\s\'"]*(?<![:,])', re.I)
# Parameters that change when the same object is signed again: S3, Google Cloud Storage, CloudFront, Azure, and tokens.
SIGNING = re.compile(
    r'x-(amz|goog|oss)-.*|.*(signature|token|auth|expires|credential|policy|hmac|secret|passw|access.?key|api.?key).*'
    r'|googleaccessid|key-pair-id|sig|s(v|s|r|rt|p|e|t|i|ip|pr|dd|cid|es|[au]?u?oid|k[a-z]+)',
    re.I,
)
LETTERS = str.maketrans('0123456789', 'ghijklmnop')  # digits would look like the counter of a ring buffer


def without_login(text: str) -> str:
    return LOGIN.sub(lambda match: match[1] or match[2], text)


def without_query(match: re.Match[str]) -> str:
    """Parameters that may select the capture, as in download?id=7, are replaced by a hash."""
    parameters = urllib.parse.parse_qsl(match[2], keep_blank_values=True)
    selecting = sorted(pair for pair in parameters if not SIGNING.fullmatch(pair[0]))
    digest = hashlib.sha256(repr(selecting).encode()).hexdigest()[:12].translate(LETTERS)
    return f'{match[1]}#{digest}' if selecting else match[1]


def public(url: str) -> str:
    """Return the name under which a capture is stored. It stays the same when the URL is signed again."""
    return HTTP_QUERY.sub(without_query, without_login(url))


def in_message(text: str) -> str:
    """Remove the secrets from the URLs in an error message."""
    return QUERY_IN_TEXT.sub(r'\1', without_login(text))
