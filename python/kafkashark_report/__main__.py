"""The command line of kafkashark-report.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse

from kafkashark_scan import __main__ as command_line

DESCRIPTION = """Write an HTML report of Kafka captures: findings, charts over time, clients and the slowest exchanges.
The report is one file that opens offline. It contains no record keys, record values or passwords."""
EPILOG = """Arguments after -- are decoding options for tshark, such as: -- -d tcp.port==19092,kafka

exit status: 0 on success, 1 if no report was written, 2 for invalid options, 3 if some captures could not be read"""


def main() -> None:
    parser = argparse.ArgumentParser(
        'kafkashark-report',
        description=DESCRIPTION,
        epilog=EPILOG,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument(
        'inputs',
        nargs='+',
        type=command_line.name,
        metavar='CAPTURE',
        help='a file, folder, glob or s3:// URL, or a dataset folder of kafkashark-scan',
    )
    parser.add_argument(
        '-o', '--output', required=True, type=command_line.output, metavar='FILE', help='the HTML file to write'
    )
    command_line.add_common_options(parser)
    command_line.execute(parser.prog, 'kafkashark_report.report', command_line.parse(parser), 'interrupted')


if __name__ == '__main__':
    main()
