"""kafkashark records: selects among the lines of `tshark -z kafka,records`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import base64
import contextlib
import os
import re
from typing import Any

from . import library, listing, options, program

DESCRIPTION = """Print a JSON line for each record that was produced or fetched, with its topic, partition, offset, key,
headers and decoded value. Several files are read as one capture."""
EXAMPLES = """examples:
  kafkashark records capture.pcap --topic orders --key order-17
  kafkashark records capture.pcap --topic tally --key-format int64 --key 4711
  kafkashark records --keys keys.log /var/captures | jq .value"""


def number_in(text: str) -> int | float | None:
    """An integer is kept exact, and equals a float with the same value."""
    for kind in int, float:
        with contextlib.suppress(ValueError):
            return kind(text)
    return None


class Records(listing.Listing):
    noun = 'record'

    def __init__(self, arguments: argparse.Namespace) -> None:
        super().__init__(arguments, ['kafka,records'])
        self.keys: list[str] = arguments.key
        self.key_bytes = set(map(os.fsencode, self.keys))
        self.key_numbers = set(map(number_in, self.keys)) - {None}
        self._key_hint = ''

    def has_key(self, record: dict[str, Any]) -> bool:
        key, form = record['key'], record.get('key_format')
        if 'key_note' in record:
            self._key_hint = f'. Not all keys have their format. {record["key_note"]}'
        elif form == 'base64' and self.key_numbers and not self._key_hint:
            self._key_hint = '. If keys are binary numbers, add --key-format with int16, int32, int64, float or double'
        if form == 'base64':
            return key in self.keys or base64.b64decode(key) in self.key_bytes
        if form == 'decoded':
            text = key if isinstance(key, str) else library.encode(key)
            if record.get('key_schema') == 'uuid' and key in map(str.lower, self.keys):
                return True
            is_number = type(key) in (int, float) and key in self.key_numbers
            return is_number or text in self.keys or record['key_base64'] in self.keys
        return key is not None and key.encode() in self.key_bytes

    def select(self, line: bytes) -> bytes | None:
        if not self.keys and not self.selection.given:
            return line
        record = library.decode(line, library.marked)
        return line if self.selection.matches(record, not self.keys or self.has_key(record)) else None

    def hint(self) -> str:
        if any(map(os.path.isfile, self.keys)):
            return '. --key selects records; a TLS key log is named with --keys'
        return super().hint() or self._key_hint


def list_records() -> int:
    parser = listing.create_parser('records', DESCRIPTION, EXAMPLES)
    text = 'only records with this key: its text, number, decoded JSON, or base64'
    parser.add_argument('--key', action='append', default=[], help=text)
    return Records(options.parse(parser)).print_all()


library.make_callable(__name__, library.records)


def main() -> None:
    program.end(program.call(list_records))


# Public names for scripts: see docs/compatibility.md.
STATUSES, PREFERENCES, schema_options = listing.STATUSES, listing.PREFERENCES, listing.schema_options
FRAME = re.compile(rb'"frame":(\d+)')
