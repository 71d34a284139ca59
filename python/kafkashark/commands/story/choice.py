"""Finds the clients that the names and selectors on the command line refer to.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from collections.abc import Callable, Iterable

from kafkashark.base import program
from kafkashark.base.program import Failure
from kafkashark.cli import mistakes
from kafkashark.cli.selection import is_address, pattern_of

from . import words
from .clients import Client, ClientIndex

# For each option, a function returns the values that select a client.
SELECTORS: dict[str, Callable[[Client], Iterable[str | None]]] = {
    'client': lambda client: (client.client_id, *client.addresses),
    'group': lambda client: client.groups,
    'topic': lambda client: client.topic_selectors or client.looked_up,
}


def expand_patterns(values: list[str], names: set[str]) -> list[str]:
    """Replace each pattern with its matches. An exact name stays, and so does a value without a match."""
    expanded = []
    for value in values:
        if value in names:
            expanded.append(value)
            continue
        pattern = pattern_of(value)
        matches = sorted(filter(pattern.match, names))
        expanded += matches or [value]
    return expanded


def client_ids(index: ClientIndex) -> set[str]:
    return {key.client_id for key in index.clients if key.client_id}


def topic_names(index: ClientIndex) -> set[str]:
    """Return the names by which --topic can select a client, without the topic IDs."""
    names: set[str] = set()
    for client in index.clients.values():
        topics = client.topic_selectors or client.looked_up
        names.update(topics - client.topic_ids)
    return names


def named_by(name: str, clients: list[Client]) -> list[Client]:
    """Return the clients that a name refers to, the closest first. A client may occur more than once."""
    exact = [client for client in clients if name in (client.client_id, *client.addresses)]
    partial = []
    if not exact:  # A whole client ID is not also taken as a part of others, such as app-1 of app-12.
        partial = [client for client in clients if name in (client.client_id or '')]

    # A tool that has only described a group is left out if others use the group.
    of_group = [client for client in clients if name in client.groups or name in client.transactional_ids]
    group_users = [client for client in of_group if client.is_member or not client.is_admin]

    # If a topic has users, a client that has only asked for its metadata counts only if it knows no other topic.
    topic_users = [client for client in clients if name in client.topic_selectors]
    interested = [client for client in clients if name in client.looked_up]
    if topic_users:
        interested = [client for client in interested if not client.topics and len(client.looked_up) == 1]

    ranked = []
    for matches in exact, group_users or of_group, partial, topic_users, interested:
        ranked += [client for client in matches if client.topics]
        ranked += [client for client in matches if not client.topics]
    return ranked


def merge(matches: dict[str, list[Client]]) -> list[Client]:
    """Return the clients of all names, each once. If there are any, warn of the names that have none."""
    by_key = {}
    for clients in matches.values():
        for client in clients:
            by_key[client.key] = client
    if not by_key:
        return []
    for name, clients in matches.items():
        if not clients and not is_address(name):
            program.warn(f'no client matches {words.safe(name)!r}')
    return list(by_key.values())


def may_be_topic(name: str, matches: list[Client]) -> bool:
    return not matches or any(name in client.topics for client in matches)


def check_selector(index: ClientIndex, kind: str, given: set[str]) -> None:
    """Fail if a value of a selector matches no client. An address is allowed, because a host can have a story too."""
    values_of = SELECTORS[kind]
    known: set[str] = set()
    for client in index.clients.values():
        known.update(value for value in values_of(client) if value)
    unknown = [value for value in given - known if not is_address(value)]
    if not unknown:
        return
    value = min(unknown)
    offered = known
    if kind == 'topic':  # An ID is offered only if its topic has no name.
        offered = {index.topic_names.get(topic, topic) for topic in known}
    hint = mistakes.suggestion([value], set(map(words.safe, offered)), f'{kind}s')
    message = f'the capture has no {kind} {words.safe(value)!r}{hint}'
    if given.isdisjoint(known):
        raise index.no_match(message)
    raise Failure(message)
