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
from typing import Any

# A version of a subject as the API returns it: id, subject, version, schema, maybe schemaType, references, guid.
Entry = dict[str, Any]

TIMEOUT_SECONDS = 30
MAX_ATTEMPTS = 6
FIRST_BACKOFF_SECONDS = 0.5
MAX_WAIT_SECONDS = 300
UNAVAILABLE = 403, 404, 405, 501  # the registry lacks a resource, or the user may not read it


def split_subject(subject: str, context: str = '') -> tuple[str, str]:
    """Splits ':.billing:invoices-value' into context and subject. The default context is ''."""
    if subject.startswith(':.'):
        context, _, subject = subject[2:].partition(':')
    return context, subject


class References:
    """Finds the versions that a version refers to."""

    def __init__(self, entries: list[Entry]) -> None:
        self.versions = {}
        for entry in sorted(entries, key=lambda entry: entry['version']):
            for version in entry['version'], -1:  # -1 stands for the latest
                self.versions[split_subject(entry['subject']), version] = entry

    def of(self, entry: Entry) -> dict[str, Entry]:
        """Reference name -> version, without those that the registry did not return."""
        context, _ = split_subject(entry['subject'])
        keys = {
            one['name']: (split_subject(one['subject'], context), one['version'])
            for one in entry.get('references') or []
        }
        return {name: self.versions[key] for name, key in keys.items() if key in self.versions}


class Redirects(urllib.request.HTTPRedirectHandler):
    """Keeps the credentials from other hosts, and from plain HTTP after HTTPS."""

    def redirect_request(self, req: urllib.request.Request, *args: Any, **kwargs: Any) -> urllib.request.Request | None:
        redirected = super().redirect_request(req, *args, **kwargs)
        if redirected:
            before, now = (urllib.parse.urlsplit(one.full_url) for one in (req, redirected))
            if before.netloc != now.netloc or now.scheme not in (before.scheme, 'https'):
                redirected.remove_header('Authorization')
        return redirected


def retry_delay(retry_after: str, attempt: int) -> float:
    """Seconds to wait. Retry-After holds a number of seconds or a date; without it, the delay doubles each time."""
    if retry_after.strip().isdecimal():
        return float(retry_after)
    if date := email.utils.parsedate_tz(retry_after):
        return max(email.utils.mktime_tz(date) - time.time(), 0)
    return FIRST_BACKOFF_SECONDS * 2.0 ** (attempt - 1)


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
        url = '/'.join([self.url, *(urllib.parse.quote(str(one), safe='') for one in path)])
        request = urllib.request.Request(
            url + '?' + urllib.parse.urlencode({'deleted': 'true', **query}), headers=self.headers
        )
        for attempt in itertools.count(1):
            try:
                with self.opener.open(request, timeout=TIMEOUT_SECONDS) as response:
                    return json.load(response)
            except urllib.error.HTTPError as error:
                error.close()
                is_temporary = error.code == 429 or (error.code >= 500 and error.code not in UNAVAILABLE)
                delay = retry_delay(error.headers.get('Retry-After', ''), attempt)
                if not is_temporary or attempt == MAX_ATTEMPTS or delay > MAX_WAIT_SECONDS:
                    raise
                self.warn(f'{url}: {error}; retrying in {delay:.1f} s')
                time.sleep(delay)
            except json.JSONDecodeError:
                raise ValueError(f'the response to {url} is not JSON; is this the URL of the API?') from None

    def get_list(self, *path: str, **query: str) -> list[Any]:
        """A whole list. Confluent's registry returns 1,000 schemas at a time; some others ignore the offset."""
        found: dict[str, Any] = {}
        while True:
            before = len(found)
            found.update((json.dumps(one, sort_keys=True), one) for one in self.get(*path, offset=before, **query))
            if len(found) == before:
                return list(found.values())

    def get_optional_list(self, *path: str, **query: str) -> list[Any] | None:
        try:
            return self.get_list(*path, **query)
        except urllib.error.HTTPError as error:
            if error.code not in (*UNAVAILABLE, 400, 422):
                raise
            return None

    def get_or_skip(self, *path: str | int) -> Any:
        """A subject that is forbidden, or was deleted after it was listed, must not cost the others."""
        try:
            return self.get(*path)
        except urllib.error.HTTPError as error:
            if error.code not in UNAVAILABLE:
                raise
            self.skip(path, str(error))
            return None

    def skip(self, path: tuple[str | int, ...], cause: str) -> None:
        self.warn(f'skipped {"/".join(map(str, path))!r}: {cause}')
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
        """The subject prefixes of all contexts but the default one; the wildcard if they cannot be listed."""
        contexts = [] if self.is_one_context else self.get_optional_list('contexts')
        if contexts is None:
            return [':*:']
        return [f':.{name}:' for context in contexts if (name := context.strip(':').removeprefix('.'))]

    def entries(self) -> list[Entry]:
        """All versions of all subjects in all contexts, including soft-deleted ones."""
        found: dict[tuple[str, int], Entry] = {}
        for prefix in ['', *self.other_contexts()]:
            query = {'subjectPrefix': prefix} if prefix else {}
            entries = self.get_optional_list('schemas', **query)
            # Older registries lack this list, and Apicurio 3 leaves the IDs out of it.
            if entries is None or not all(map(is_complete, entries)):
                subjects = (self.get_optional_list if prefix else self.get_list)('subjects', **query)
                if subjects is None and prefix != ':*:':
                    self.skip(('contexts', prefix), 'the registry refuses to list it')
                known = {subject for subject, _ in found}
                entries = [
                    one for subject in subjects or [] if subject not in known for one in self.versions_of(subject)
                ]
            found.update(((one['subject'], one['version']), one) for one in entries)
        return list(found.values())
