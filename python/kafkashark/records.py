"""kafkashark records: selects among the lines of `tshark -z kafka,records`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import base64
import json
import os
import re
from typing import Any

from . import options, program, reading, tls_passes
from .inputs import Inputs
from .program import Failure, counted, warn
from .terminal import Progress

DESCRIPTION = """Print a JSON line for each record that was produced or fetched, with its topic, partition, offset, key,
headers and decoded value. Several files are read as one capture."""
EXAMPLES = """examples:
  kafkashark records capture.pcap --topic orders --key order-17
  kafkashark records --keys keys.log /var/captures | jq .value"""
STATUSES = """exit status: 0 on success, 1 if no record was printed, 2 for invalid options, 3 if some captures could not
be read"""
# The limit on items also bounds the Protobuf data of a packet, and no tree is kept here.
PREFERENCES = ['-okafka.headers_only:FALSE', '-otcp.calculate_timestamps:FALSE', '-ogui.max_tree_items:1000000000']
FRAME = re.compile(rb'"frame":(\d+)')


class Printer(reading.Run):
    """Prints the selected lines."""

    def __init__(self, arguments: argparse.Namespace, inputs: Inputs, progress: Progress, tcp: list[str]) -> None:
        schemas = schema_options(arguments.schemas) if arguments.schemas else []
        super().__init__(inputs, tcp, [*PREFERENCES, *schemas, *arguments.decoding, '-zkafka,records'])
        self.keys: list[str] = arguments.key
        self.key_bytes = set(map(os.fsencode, self.keys))
        self.topics: list[str] = arguments.topic
        self.merged = inputs.merged
        self.names_files = len(inputs.names) > 1
        self.progress = progress
        self.total = self.printed = self.unnamed = 0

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
        if self.keys and not self.has_key(record):
            return False
        if not self.topics or record['topic'] in self.topics or record.get('topic_id') in self.topics:
            return True
        self.unnamed += record['topic'] == record.get('topic_id')
        return False

    def locate(self, match: re.Match[bytes]) -> bytes:
        assert self.merged
        path, frame = self.merged.locate(int(match[1]))
        return (f'"file":{json.dumps(path)},' * self.names_files + f'"frame":{frame}').encode()

    def add(self, line: bytes) -> None:
        self.total += 1
        if self.is_selected(line):
            self.printed += 1
            self.progress.write(FRAME.sub(self.locate, line, 1) if self.merged else line)


def schema_options(folder: str) -> list[str]:
    os.listdir(folder)  # raises a clear error
    folder = os.path.abspath(folder)
    search_path = os.path.join(folder, 'protobuf')
    escaped = ''.join(f'\\x{byte:02x}' for byte in os.fsencode(search_path))
    protobuf = [f'-ouat:protobuf_search_paths:"{escaped}","TRUE"'] if os.path.isdir(search_path) else []
    return [f'-okafka.schema_folder:{folder}', *protobuf]


def list_records() -> int:
    parser = options.create_parser('kafkashark records', 'FILE...', DESCRIPTION, EXAMPLES, STATUSES)
    options.add_files(parser)
    add = parser.add_argument
    add('--key', action='append', default=[], help='only records with this key: its text, decoded JSON, or base64')
    add('--topic', action='append', default=[], type=options.name, help='only records of this topic, by name or ID')
    add('--schemas', type=options.name, metavar='FOLDER', help='the schemas that kafkashark fetch-schemas has saved')
    arguments = options.parse(parser)
    inputs = Inputs(arguments.files)
    progress = Progress(not arguments.quiet, inputs.size)
    tcp = reading.choose_tcp(inputs, arguments.decoding, progress)
    printer = Printer(arguments, inputs, progress, tcp or tls_passes.ANALYZING)
    printer.read(progress)
    if printer.tshark.status and not printer.total:
        raise printer.failure()
    printer.report()
    if not tcp:
        reading.warn_of_late_tls(printer, arguments.decoding)
    if printer.unnamed:
        unnamed = counted(printer.unnamed, 'record')
        warn(f'left out: {unnamed} of topics whose names were not known; --topic-names supplies them')
    if not printer.total:
        raise Failure('no records were found; `kafkashark diagnose` tells whether the traffic could be read')
    if not printer.printed:
        raise Failure(f'none of the {printer.total} records matches')
    return 0 if inputs.is_complete else program.INCOMPLETE


def main() -> None:
    program.end(program.call(list_records))
