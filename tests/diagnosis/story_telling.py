"""Builds all stories of a capture within the test's process, and the facts that story_audit.py holds them to.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import types

import replaying
from kafkashark.cli.listing import PREFERENCES
from kafkashark.commands.story import client_list, command, passes
from kafkashark.commands.story.clients import FIRST_PASS, ClientIndex
from kafkashark.commands.story.events import Events
from kafkashark.tshark import channel, lookahead
from kafkashark.tshark.runner import WITHOUT_CAUSES
from story_facts import Facts, nanoseconds

NO_INPUTS = types.SimpleNamespace(feed='', has_pipe=False, is_pasted=False, may_have_secrets=False)


def tell(path, *options):
    """Return the facts, and what the commands say. The table is that of a pass that cannot look ahead."""

    def run(*words):
        return replaying.run('--only-pass', '--no-close', *options, *words, path).encode().splitlines(keepends=True)

    index, ahead = ClientIndex(NO_INPUTS, []), lookahead.Lookahead()
    first = run(*FIRST_PASS)
    list(ahead.watch(run(*WITHOUT_CAUSES, lookahead.STATISTIC), lambda: None))
    router = channel.Router(index.add)
    index.subscribe(router)
    router.read(first)
    index.finish()
    events = Events(index, list(index.clients.values()), [])
    with ahead.option() as option:
        router = channel.Router()
        passes.Outlines(index, [], [events]).subscribe(router)
        router.read(run(*PREFERENCES, *passes.OUTLINES, option))
        lines = list(map(json.loads, run(*PREFERENCES, '-zkafka,messages', '-zkafka,connections', option)))
    summaries = command.summarize_stories(events, list(events.hosts.stories), False)
    told = {
        'list': list(client_list.describe_clients(index)),
        'stories': [story.as_json() for story in summaries],
        'summaries': summaries,
        'table': [json.loads(line) for line in first if line.startswith(b'{"type":"client"')],
    }
    lines.sort(key=lambda line: line.get('event') == 'end')
    start = min(nanoseconds(line) - line.get('ms', 0) * 10**6 for line in lines)
    return Facts(lines, start), told
