"""kafkashark diagnose: runs the plugin's diagnosis with the options that suit the capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import json
import re
from typing import Any

from . import options, terminal
from .inputs import Inputs
from .options import Failure
from .reading import Run
from .terminal import Progress

DESCRIPTION = """Name the problems in a capture of Kafka's traffic, with evidence and advice.
Several files, such as those of a ring buffer or of several hosts, are read as one capture."""
STATUSES = """exit status: 0 on success, 1 if there is no diagnosis, 2 for invalid options,
3 if some captures could not be read, 4 if --fail-on applies"""
FOUND = 4
SEVERITIES = ['note', 'warning', 'error']
SELECTORS = {
    'client': 'a client ID or address',
    'topic': 'a topic',
    'group': 'a group ID',
    'broker': 'HOST, HOST:PORT or a node ID',
}

# With these, memory does not grow with the size of the records, and the findings are the same.
FAST = ['-okafka.headers_only:TRUE', '-okafka.fast_path:TRUE', '-otcp.calculate_timestamps:FALSE']
# How TCP hands segments to TLS. STREAMING is fastest, but decryption ends at a repeated or late segment. ANALYZING
# survives repeated ones. REORDERING also survives late ones, but stalls at a missing one.
STREAMING = ['-otcp.analyze_sequence_numbers:FALSE', '-otcp.reassemble_out_of_order:FALSE']
ANALYZING = ['-otcp.analyze_sequence_numbers:TRUE', '-otcp.reassemble_out_of_order:FALSE']
REORDERING = ['-otcp.analyze_sequence_numbers:TRUE', '-otcp.reassemble_out_of_order:TRUE']
# A late handshake segment hides that keys come from a profile. Up to this size, another pass is cheap to try.
SMALL_CAPTURE = 100_000_000
TRANSPORT = re.compile(rb'\{"type":"(capture|reordered_tls|cut)"')


class Diagnosis:
    """The result of one pass. tshark prints the newest statistic first: transport, findings, and then the page."""

    def __init__(self, arguments: argparse.Namespace, inputs: Inputs, progress: Progress, tcp: list[str]) -> None:
        self.capture: dict[str, Any] = {}
        self.has_reordered_tls = False
        self.findings: list[bytes] = []
        self.page: list[bytes] = []
        self._progress = progress
        statistics = ['-zkafka,diagnosis', '-zkafka,findings', '-zkafka,transport']
        if arguments.follow:
            statistics.append('-zkafka,follow,json' if arguments.json else '-zkafka,follow')
        for kind in *SELECTORS, 'ignore':
            statistics += [f'-zkafka,select,{kind}={value}' for value in getattr(arguments, kind)]
        if len(inputs.names) > 1:
            statistics.append('-zkafka,origins')
        self.run = Run(inputs, [*FAST, *tcp, *arguments.decoding, *statistics])

    def add(self, line: bytes) -> None:
        transport = TRANSPORT.match(line)
        if self.page:
            self.page.append(line)
        elif transport and transport[1] == b'capture':
            self.capture = json.loads(line)
        elif transport:
            self.has_reordered_tls |= transport[1] == b'reordered_tls'
        elif not self.capture:
            self._progress.write(terminal.colour(line), flush=True)
        else:
            (self.findings if line.startswith(b'{') else self.page).append(line)

    def reaches(self, severity: str) -> bool:
        return any(
            SEVERITIES.index(json.loads(line)['severity']) >= SEVERITIES.index(severity) for line in self.findings
        )


def read(arguments: argparse.Namespace, inputs: Inputs, progress: Progress) -> Diagnosis:
    """Return the diagnosis of the pass that has read the most messages. Only disordered TLS needs more than one."""
    has_keys = arguments.has_keys or inputs.may_have_secrets
    best = Diagnosis(arguments, inputs, progress, ANALYZING if has_keys else STREAMING)
    best.run.read(best.add, progress)
    if not best.has_reordered_tls or inputs.size is None or arguments.follow or best.run.is_interrupted:
        return best
    if has_keys or best.capture['decrypted'] or inputs.size < SMALL_CAPTURE:
        for tcp in [REORDERING] if has_keys else [ANALYZING, REORDERING]:
            other = Diagnosis(arguments, inputs, progress, tcp)
            other.run.read(other.add, progress, 'Reading again, for TLS')
            if other.run.is_interrupted:
                break
            if other.capture.get('messages', 0) > best.capture.get('messages', 0):
                best = other
    return best


def parse_arguments() -> argparse.Namespace:
    parser = options.create_parser('diagnose', DESCRIPTION, STATUSES)
    add = parser.add_argument
    add('--follow', action='store_true', help='print findings as they happen, and the page at the end or on Ctrl-C')
    add('--json', action='store_true', help='print a JSON line for each finding')
    for kind, text in SELECTORS.items():
        add(f'--{kind}', action='append', default=[], type=options.name, help=f'only findings about {text}')
    add('--ignore', action='append', default=[], type=options.name, metavar='CAUSE', help='leave out this cause')
    add('--fail-on', choices=SEVERITIES[1:], help='exit with status 4 if a finding is at least this severe')
    return options.parse(parser)


def diagnose() -> int:
    arguments = parse_arguments()
    inputs = Inputs(arguments.files)
    progress = Progress(not arguments.quiet, inputs.size)
    diagnosis = read(arguments, inputs, progress)
    if not diagnosis.page:
        raise diagnosis.run.failure()
    if not diagnosis.capture['segments']:
        raise Failure(f'{inputs.label}: there are no TCP packets')
    lines = diagnosis.findings if arguments.json else map(terminal.colour, diagnosis.page)
    progress.write(b''.join(lines), flush=True)
    diagnosis.run.report()
    if arguments.fail_on and diagnosis.reaches(arguments.fail_on):
        return FOUND
    return 0 if inputs.is_complete else options.INCOMPLETE


def main() -> None:
    options.run(diagnose)
