"""Recognizes the changelogs in which Kafka Streams keeps intermediate results, which --compacted leaves out.

Leaving out a plain store would hide the application's state, so a changelog stays unless all its records agree.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
from collections.abc import Container
from typing import NamedTuple

from kafkashark.base.quoting import Record

from . import notation

CHANGELOG = '-changelog'
# The names that Streams generates for the stores of joins, or derives from the name of a stream-stream join
JOIN_STORE = re.compile(
    r'(KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-\d{10}'
    r'|KSTREAM-(JOIN|OUTER)(THIS|OTHER|SHARED)-\d{10}(-memory)?-store'
    r'|-(this|other|left-shared|outer-shared)-join-store)-changelog$'
)
# A named foreign-key join has topics with both endings. The first alone may belong to a plain store.
SUBSCRIPTION_STORE = '-subscription-store-changelog'
SUBSCRIPTION_TOPIC = '-subscription-registration-topic'
# suppress() puts the version of its format into this header. A plain store may have the header too, with version 0.
SUPPRESS_HEADER = 'v'
SUPPRESS_VERSIONS = b'\1', b'\2', b'\3'
# What Streams appends to the application's key: a window's start and the sequence number 0, or a session's two times
WINDOW_KEY = re.compile(rb'.+(?P<start>\0\0.{6})\0{4}', re.DOTALL)
SESSION_KEY = re.compile(rb'.+(?P<end>\0\0.{6})(?P<start>\0\0.{6})', re.DOTALL)
REAL_TIMES = range(10**12, 4 * 10**12)  # in milliseconds, from 2001 to 2096


class Changelog(NamedTuple):
    topic: str
    records: list[Record]
    cleanup_policy: str | None  # None unless a client has asked to create the topic with one
    all_topics: Container[str]  # that the capture writes to


def is_of_join(changelog: Changelog) -> bool:
    if changelog.topic.endswith(SUBSCRIPTION_STORE):
        return changelog.topic.removesuffix(SUBSCRIPTION_STORE) + SUBSCRIPTION_TOPIC in changelog.all_topics
    return bool(JOIN_STORE.search(changelog.topic))


def is_of_suppress(changelog: Changelog) -> bool:
    buffered = [record for record in changelog.records if record['value'] is not None]  # tombstones have no header
    for record in buffered:
        versions = [header for header in record['headers'] if header['key'] == SUPPRESS_HEADER]
        if not versions or notation.bytes_of(versions[-1], 'value') not in SUPPRESS_VERSIONS:
            return False
    return bool(buffered)


def is_windowed(changelog: Changelog) -> bool:
    """Streams creates the changelogs of windows and sessions with the policy delete, and others only with compact."""
    keys = [notation.bytes_of(record, 'key') for record in changelog.records]
    windows = map(WINDOW_KEY.fullmatch, keys)
    if changelog.cleanup_policy is None:
        return all(window and int.from_bytes(window['start']) in REAL_TIMES for window in windows)
    if 'delete' not in changelog.cleanup_policy:
        return False
    sessions = map(SESSION_KEY.fullmatch, keys)
    return all(windows) or all(session and session['start'] <= session['end'] for session in sessions)


def is_intermediate(changelog: Changelog) -> bool:
    return is_of_join(changelog) or is_of_suppress(changelog) or is_windowed(changelog)
