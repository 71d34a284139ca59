"""kafkashark records: selects among the lines of `tshark -z kafka,records`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import base64
import json
import os
from typing import Any

from . import listing, mistakes, options, program

DESCRIPTION = """Print a JSON line for each record that was produced or fetched, with its topic, partition, offset, key,
headers and decoded value. Several files are read as one capture."""
EXAMPLES = """examples:
  kafkashark records capture.pcap --topic orders --key order-17
  kafkashark records --keys keys.log /var/captures | jq .value"""


class Records(listing.Listing):
    noun = 'record'

    def __init__(self, arguments: argparse.Namespace) -> None:
        super().__init__(arguments, 'kafka,records')
        self.keys: list[str] = arguments.key
        self.key_bytes = set(map(os.fsencode, self.keys))
        self.topics: list[str] = arguments.topic
        self.unnamed = 0
        self.seen_topics: set[str] = set()

    def has_key(self, record: dict[str, Any]) -> bool:
        key, form = record['key'], record.get('key_format')
        if form == 'base64':
            return key in self.keys or base64.b64decode(key) in self.key_bytes
        if form == 'decoded':
            text = key if isinstance(key, str) else json.dumps(key, ensure_ascii=False, separators=(',', ':'))
            return text in self.keys or record['key_base64'] in self.keys
        return key is not None and key.encode() in self.key_bytes

    def is_selected(self, line: bytes) -> bool:
        if not self.keys and not self.topics:
            return True
        record = json.loads(line)
        self.seen_topics.add(record['topic'])
        if self.keys and not self.has_key(record):
            return False
        if not self.topics or record['topic'] in self.topics or record.get('topic_id') in self.topics:
            return True
        self.unnamed += record['topic'] == record.get('topic_id')
        return False

    def select(self, line: bytes) -> bytes | None:
        return line if self.is_selected(line) else None

    def hint(self) -> str:
        if any(map(os.path.isfile, self.keys)):
            return '. --key selects records; a TLS key log is named with --keys'
        return mistakes.suggestion(self.topics, self.seen_topics, 'topics') if self.topics else ''

    def warn_of_selection(self) -> None:
        if self.unnamed:
            unnamed = program.counted(self.unnamed, 'record')
            program.warn(f'left out: {unnamed} of topics whose names were not known; --topic-names supplies them')


def list_records() -> int:
    parser = listing.create_parser('records', DESCRIPTION, EXAMPLES)
    add = parser.add_argument
    add('--key', action='append', default=[], help='only records with this key: its text, decoded JSON, or base64')
    add('--topic', action='append', default=[], type=options.name, help='only records of this topic, by name or ID')
    return Records(options.parse(parser)).print_all()


def main() -> None:
    program.end(program.call(list_records))
