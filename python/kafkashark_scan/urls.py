"""URLs as datasets and messages show them: without passwords and signatures.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import hashlib
import re
import urllib.parse

# https://user:password@host becomes https://host, but sftp://user:password@host becomes sftp://user@host. Schemes other
# than HTTP keep the user, because it may select the storage, as in abfs://container@account.
LOGIN = re.compile(r'(?P<http>https?://)[^/?#\s]*@|(?P<user>://[^/:@\s]*):[^/\s]*(?=@)', re.I)
HTTP_QUERY = re.compile(r'(?P<base>https?://[^?]*)\?(?P<query>[^#]*).*', re.I | re.S)
# In a sentence, a query ends before a space or a quote, and does not include a last colon or comma.
QUERY_IN_TEXT = re.compile(r'(https?://[^?\s]*)\?[^\s\'"]*(?<![:,])', re.I)
# Parameters that change when the same object is signed again: S3, Google Cloud Storage, CloudFront, Azure, and tokens.
SIGNING = re.compile(
    r'x-(amz|goog|oss)-.*|.*(signature|token|auth|expires|credential|policy|hmac|secret|passw|access.?key|api.?key).*'
    r'|googleaccessid|key-pair-id|sig|s(v|s|r|rt|p|e|t|i|ip|pr|dd|cid|es|[au]?u?oid|k[a-z]+)',
    re.I,
)
LETTERS = str.maketrans('0123456789', 'ghijklmnop')  # digits would look like the counter of a ring buffer


def without_login(text: str) -> str:
    return LOGIN.sub(lambda match: match['http'] or match['user'], text)


def without_query(url: re.Match[str]) -> str:
    """Return a URL without its query. Parameters that may select the capture, as in download?id=7, become a hash."""
    parameters = urllib.parse.parse_qsl(url['query'], keep_blank_values=True)
    selecting = sorted((name, value) for name, value in parameters if not SIGNING.fullmatch(name))
    if not selecting:
        return url['base']
    digest = hashlib.sha256(repr(selecting).encode()).hexdigest()[:12]
    return url['base'] + '#' + digest.translate(LETTERS)


def public(url: str) -> str:
    """Return the name under which a capture is stored. It stays the same when the URL is signed again."""
    return HTTP_QUERY.sub(without_query, without_login(url))


def in_message(text: str) -> str:
    """Remove the secrets from the URLs in an error message."""
    return QUERY_IN_TEXT.sub(r'\1', without_login(text))
