"""A client for the API of Confluent's Schema Registry and of compatible registries.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import base64
import email.utils
import itertools
import json
import os
import ssl
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from http import HTTPStatus
from typing import Any, NamedTuple

# A version of a subject as the API returns it: id, subject, version, schema, maybe schemaType, references, guid.
Entry = dict[str, Any]

TIMEOUT_SECONDS = 30
MAX_ATTEMPTS = 6
FIRST_BACKOFF_SECONDS = 0.5
MAX_WAIT_SECONDS = 300
# The registry lacks a resource, or the user may not read it.
UNAVAILABLE = HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND, HTTPStatus.METHOD_NOT_ALLOWED, HTTPStatus.NOT_IMPLEMENTED
NOT_UNDERSTOOD = HTTPStatus.BAD_REQUEST, HTTPStatus.UNPROCESSABLE_ENTITY
DEFAULT_CONTEXT = ''
ALL_CONTEXTS = ':*:'  # as the prefix of a subject
LATEST_VERSION = -1  # a reference with this version means the newest version of its subject


class Subject(NamedTuple):
    context: str  # a namespace within the registry, with its own subjects and schema IDs
    name: str


def split_subject(subject: str, context: str = DEFAULT_CONTEXT) -> Subject:
    """Split a subject such as ':.billing:invoices-value'. One without such a prefix belongs to `context`."""
    if subject.startswith(':.'):
        own_context, _, name = subject.removeprefix(':.').partition(':')
        return Subject(own_context, name)
    return Subject(context, subject)


def context_of(entry: Entry) -> str:
    return split_subject(entry['subject']).context


class References:
    """Finds the entries that a schema refers to by their subjects and versions."""

    def __init__(self, entries: list[Entry]) -> None:
        self.versions: dict[tuple[Subject, int], Entry] = {}
        for entry in sorted(entries, key=lambda entry: entry['version']):
            subject = split_subject(entry['subject'])
            self.versions[subject, entry['version']] = entry
            self.versions[subject, LATEST_VERSION] = entry

    def of(self, entry: Entry) -> dict[str, Entry]:
        """Return the referenced entries by the names of the references, except those that the registry has withheld."""
        context = context_of(entry)
        keys = {}
        for reference in entry.get('references') or []:
            name = reference['name']
            subject = split_subject(reference['subject'], context)
            keys[name] = (subject, reference['version'])
        return {name: self.versions[key] for name, key in keys.items() if key in self.versions}


class Redirects(urllib.request.HTTPRedirectHandler):
    """Drops the credentials when a redirect leads to another host, or from HTTPS to plain HTTP."""

    def redirect_request(self, req: urllib.request.Request, *args: Any, **kwargs: Any) -> urllib.request.Request | None:
        redirected = super().redirect_request(req, *args, **kwargs)
        if redirected:
            old_url = urllib.parse.urlsplit(req.full_url)
            new_url = urllib.parse.urlsplit(redirected.full_url)
            if new_url.netloc != old_url.netloc or new_url.scheme not in (old_url.scheme, 'https'):
                redirected.remove_header('Authorization')
        return redirected


def retry_delay(retry_after: str, attempt: int) -> float:
    """Return the seconds to wait. Retry-After holds seconds or a date; without it, the delay doubles each time."""
    if retry_after.strip().isdecimal():
        return float(retry_after)
    if date := email.utils.parsedate_tz(retry_after):
        return max(email.utils.mktime_tz(date) - time.time(), 0)
    return FIRST_BACKOFF_SECONDS * 2.0 ** (attempt - 1)


def is_temporary(status: int) -> bool:
    if status == HTTPStatus.TOO_MANY_REQUESTS:
        return True
    return status >= HTTPStatus.INTERNAL_SERVER_ERROR and status not in UNAVAILABLE


def is_complete(entry: Any) -> bool:
    types = {'id': int, 'subject': str, 'version': int, 'schema': str}
    return isinstance(entry, dict) and all(isinstance(entry.get(name), kind) for name, kind in types.items())


class Registry:
    def __init__(self, url: str, tls: ssl.SSLContext | None, warn: Callable[[str], None]) -> None:
        self.opener = urllib.request.build_opener(Redirects, urllib.request.HTTPSHandler(context=tls))
        self.url = url.rstrip('/')
        self.is_one_context = '/contexts/' in urllib.parse.urlsplit(url).path
        self.warn = warn
        self.skipped = 0  # subjects and versions that could not be read
        self.headers = {'Accept': 'application/vnd.schemaregistry.v1+json, application/json'}
        if 'REGISTRY_TOKEN' in os.environ:
            self.headers['Authorization'] = 'Bearer ' + os.environ['REGISTRY_TOKEN']
        elif 'REGISTRY_USER' in os.environ:
            login = os.environ['REGISTRY_USER'] + ':' + os.environ.get('REGISTRY_PASSWORD', '')
            self.headers['Authorization'] = 'Basic ' + base64.b64encode(login.encode()).decode()

    def get(self, *path: str | int, **query: str | int) -> Any:
        """Return the JSON of a resource, including what is soft-deleted. A temporary error is retried."""
        segments = [urllib.parse.quote(str(segment), safe='') for segment in path]
        url = '/'.join([self.url, *segments])
        query_string = urllib.parse.urlencode({'deleted': 'true', **query})
        request = urllib.request.Request(f'{url}?{query_string}', headers=self.headers)
        for attempt in itertools.count(1):
            try:
                with self.opener.open(request, timeout=TIMEOUT_SECONDS) as response:
                    return json.load(response)
            except urllib.error.HTTPError as error:
                error.close()
                delay = retry_delay(error.headers.get('Retry-After', ''), attempt)
                if not is_temporary(error.code) or attempt == MAX_ATTEMPTS or delay > MAX_WAIT_SECONDS:
                    raise
                self.warn(f'{url}: {error}; retrying in {delay:.1f} s')
                time.sleep(delay)
            except json.JSONDecodeError:
                raise ValueError(f'the response to {url} is not JSON; is this the URL of the API?') from None

    def get_list(self, *path: str, **query: str) -> list[Any]:
        """Return all pages of a list.

        Confluent's registry returns 1,000 schemas at a time. Some others ignore the offset and repeat the whole list,
        so the last page is the first one that has nothing new.
        """
        found: dict[str, Any] = {}  # by their JSON
        while True:
            offset = len(found)
            for item in self.get(*path, offset=offset, **query):
                found[json.dumps(item, sort_keys=True)] = item
            if len(found) == offset:
                return list(found.values())

    def get_optional_list(self, *path: str, **query: str) -> list[Any] | None:
        """Return all pages of a list, or None if the registry does not offer it."""
        try:
            return self.get_list(*path, **query)
        except urllib.error.HTTPError as error:
            if error.code not in UNAVAILABLE + NOT_UNDERSTOOD:
                raise
            return None

    def get_or_skip(self, *path: str | int) -> Any:
        """Return the JSON of a resource, or warn and return None if it is unavailable.

        A subject may be forbidden, or be deleted after it was listed. The others are still worth downloading.
        """
        try:
            return self.get(*path)
        except urllib.error.HTTPError as error:
            if error.code not in UNAVAILABLE:
                raise
            self.skip(path, str(error))
            return None

    def skip(self, path: tuple[str | int, ...], cause: str) -> None:
        resource = '/'.join(map(str, path))
        self.warn(f'skipped {resource!r}: {cause}')
        self.skipped += 1

    def versions_of(self, subject: str) -> list[Entry]:
        entries = []
        for version in self.get_or_skip('subjects', subject, 'versions') or []:
            path = 'subjects', subject, 'versions', version
            entry = self.get_or_skip(*path)
            if is_complete(entry):
                entries.append(entry)
            elif entry is not None:
                self.skip(path, 'the response lacks id, subject, version or schema')
        return entries

    def other_contexts(self) -> list[str]:
        """Return the subject prefixes of all contexts but the default one, or the wildcard if they cannot be listed."""
        if self.is_one_context:
            return []
        contexts = self.get_optional_list('contexts')
        if contexts is None:
            return [ALL_CONTEXTS]
        names = [context.strip(':').removeprefix('.') for context in contexts]
        return [f':.{name}:' for name in names if name != DEFAULT_CONTEXT]

    def subjects(self, prefix: str) -> list[str]:
        """Return the subjects of the context with this prefix. Only for the default context is a refusal an error."""
        if not prefix:
            return self.get_list('subjects')
        subjects = self.get_optional_list('subjects', subjectPrefix=prefix)
        if subjects is None and prefix != ALL_CONTEXTS:
            self.skip(('contexts', prefix), 'the registry refuses to list it')
        return subjects or []

    def entries(self) -> list[Entry]:
        """Return all versions of all subjects in all contexts, including soft-deleted ones."""
        found: dict[tuple[str, int], Entry] = {}
        for prefix in ['', *self.other_contexts()]:
            query = {'subjectPrefix': prefix} if prefix else {}
            entries = self.get_optional_list('schemas', **query)
            if entries is None or not all(map(is_complete, entries)):
                # Older registries lack that list, and Apicurio 3 leaves the IDs out of it, so each version is fetched.
                entries = []
                known_subjects = {entry['subject'] for entry in found.values()}
                for subject in self.subjects(prefix):
                    if subject not in known_subjects:
                        entries += self.versions_of(subject)
            for entry in entries:
                found[entry['subject'], entry['version']] = entry
        return list(found.values())
