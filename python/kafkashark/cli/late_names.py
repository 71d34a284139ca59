"""Finds the names that a capture gives to topic IDs only after their first use, so that --topic misses nothing.

A command reads its files once, unless --topic meets an ID without a name. It then stops tshark, finds all names in a
separate pass, and starts again with them. See plugin/statistics/topic_id_lines.c.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import json
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from kafkashark.base.program import Failure
from kafkashark.base.terminal import Progress
from kafkashark.tshark.runner import HEADERS_ONLY, WITHOUT_CAUSES, Crashed

from . import reading
from .inputs import Inputs

WATCH = '-zkafka,ids,watch'
UNNAMED = b'{"type":"unnamed_topic"}\n'  # the last line of that statistic
NAMED = b'{"type":"topic",'  # begins its other lines
LEGAL_NAME = re.compile(r'[a-zA-Z0-9._-]+')  # Kafka and the preference kafka.topic_names accept no others


class Names(reading.Probe):
    """A pass that finds the names of topic IDs."""

    def __init__(self, inputs: Inputs, tcp: list[str], options: list[str]) -> None:
        super().__init__(inputs, tcp, [*options, '-zkafka,ids'])
        self.known: dict[str, str] = {}  # by ID; includes the names of --topic-names
        self.probable: dict[str, str] = {}  # by ID; these names are only suggested by a group's commits

    def add(self, text: bytes) -> None:
        line = json.loads(text)
        if line['type'] == 'topic':
            if LEGAL_NAME.fullmatch(line['topic']):
                self.known[line['topic_id']] = line['topic']
        elif line.get('probable_topic'):
            self.probable[line['topic_id']] = line['probable_topic']

    def keep(self, earlier: list[bytes]) -> None:
        """Prefer the names in these lines of WATCH, so that a restart repeats the earlier decisions.

        A supplied or inferred name may be corrected later in the capture. The correction then applies from there on.
        """
        for text in earlier:
            if json.loads(text)['topic_id'] in self.known:
                self.add(text)


def find(inputs: Inputs, tcp: list[str], decoding: list[str], progress: Progress) -> Names:
    verb = 'Finding topic names'
    try:
        names = Names(inputs, tcp, [*WITHOUT_CAUSES, *decoding, '-zkafka,clients,json'])
        names.read(progress, verb)
    except Crashed:
        raise
    except Failure:  # A plugin that was built without the diagnosis refuses these options.
        names = Names(inputs, tcp, [*HEADERS_ONLY, *decoding])
        names.read(progress, verb)
    return names


@contextlib.contextmanager
def plugin_options(names: dict[str, str]) -> Iterator[list[str]]:
    """Yield tshark's options that supply names by their IDs. They replace an earlier --topic-names."""
    if not names:
        yield []
        return
    with tempfile.TemporaryDirectory(prefix='kafkashark-') as folder:
        path = Path(folder, 'topics')
        lines = [f'Topic: {name} TopicId: {topic_id}\n' for topic_id, name in names.items()]
        path.write_text(''.join(lines), encoding='ascii')
        yield [f'-okafka.topic_names:{path}']
