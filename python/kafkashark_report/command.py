"""The command line of kafkashark report.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse

from kafkashark.base import program
from kafkashark.cli import options
from kafkashark_scan import command as command_line

DESCRIPTION = """Write an HTML report of Kafka captures: findings, charts over time, clients and the slowest exchanges.
The report is one file that opens offline. It contains no record keys, record values or passwords."""
EXAMPLES = """examples:
  kafkashark report capture.pcap -o report.html
  kafkashark report --keys keys.log /var/captures -o report.html"""
STATUSES = """exit status: 0 on success, 1 if no report was written, 2 for invalid options,
3 if some captures could not be read, or if their stories have failed"""


def create_parser() -> argparse.ArgumentParser:
    parser = options.create_parser('kafkashark report', 'CAPTURE... -o FILE', DESCRIPTION, EXAMPLES, STATUSES)
    parser.add_argument(
        'files',
        nargs='+',
        type=options.name,
        metavar='CAPTURE',
        help='a file, folder, glob or s3:// URL, or a dataset folder of kafkashark scan',
    )
    parser.add_argument(
        '-o', '--output', required=True, type=command_line.output, metavar='FILE', help='the HTML file to write'
    )
    command_line.add_common_options(parser)
    return parser


def report() -> int:
    return command_line.execute('kafkashark_report.report', command_line.parse(create_parser()))


def main() -> None:
    program.end(program.call(report, 'kafkashark report'))
