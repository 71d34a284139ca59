"""Finds the exchanges that a dissector cannot read, by its own expert infos.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

import captures
import counting
from exchanges import Exchange

PI_WARN = 0x600000
# Wireshark's groups Undecoded, Malformed, Protocol and Assumption. Others describe the traffic, such as error codes.
GROUPS = 0x5000000, 0x7000000, 0x9000000, 0xD000000
WITHOUT_DIAGNOSIS = '-okafka.find_causes:FALSE'  # it would object to the oracle's random names
FIELDS = 'frame.protocols', '_ws.expert.severity', '_ws.expert.group', '_ws.expert.message'
SEPARATOR = '\x1f'
API_VERSIONS = 18
# The built-in dissector warns of each unknown API and version in an ApiVersions response, but reads the message.
LISTED_API = re.compile(r'Unknown -?\d+ API key|Unsupported ')


def of_frame(line: str) -> list[str]:
    protocols, *columns = (cell.split(SEPARATOR) if cell else [] for cell in line.split('\t'))
    if 'kafka' not in protocols[0].split(':'):
        return ['Not recognized as Kafka']
    infos = zip(*columns, strict=True)
    return [message for severity, group, message in infos if int(severity) >= PI_WARN and int(group) in GROUPS]


def of_exchanges(
    bench: counting.Bench, plugins: str, source: Sequence[Exchange], harmless: re.Pattern[str] = LISTED_API
) -> list[list[str]]:
    """Return the complaints about each exchange, which is read in a connection of its own."""
    path = str(Path(bench.folder, 'candidates.pcap'))
    frames = captures.write_apart(source, path)
    options = ['-r', path, '-Tfields', f'-Eaggregator={SEPARATOR}', *(f'-e{field}' for field in FIELDS)]
    options += [WITHOUT_DIAGNOSIS] if plugins == 'with' else []
    lines = bench.run(plugins, options, stdout=subprocess.PIPE)[0].decode('utf-8', 'replace').split('\n')
    found = []
    for exchange, (request, response) in zip(source, frames, strict=True):
        of_response = of_frame(lines[response - 1])
        if exchange.key == API_VERSIONS:
            of_response = [message for message in of_response if not harmless.match(message)]
        found.append(of_frame(lines[request - 1]) + of_response)
    return found
