"""The command line of kafkashark scan.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import argparse
import importlib
import os
import re

from kafkashark.base import installation, program, system
from kafkashark.cli import options

DESCRIPTION = """Write one row per Kafka request and its response to a folder of Parquet files.
Run it again to resume an interrupted scan or to add captures. Files that were already scanned are skipped."""
EXAMPLES = """examples:
  kafkashark scan /var/captures -o dataset
  kafkashark scan --watch /var/captures -o dataset"""
STATUSES = """exit status: 0 on success, 1 if the scan failed, 2 for invalid options,
3 if some captures or ring buffers could not be read"""
INSTALL = '%s. Scans and reports need further Python packages. ' + installation.GET_PACKAGES.replace('%', '%%')
PREFERENCE = re.compile(r'(uat|[a-z][\w-]*(\.[\w-]+)+):(?!//)')
UNITS = {'': 1, 'K': 10**3, 'M': 10**6, 'G': 10**9, 'T': 10**12}


def size(text):
    match = re.fullmatch(r'(\d+)([KMGT]?)B?', text.upper())
    if not match or not int(match[1]):
        raise argparse.ArgumentTypeError('%r is no size: 8G, 500M' % text)
    return int(match[1]) * UNITS[match[2]]


def output(text: str) -> str:
    if PREFERENCE.match(options.name(text)):
        raise argparse.ArgumentTypeError(
            '%r looks like a preference of tshark, but -o names the output. Use --keys FILE for a TLS key log, and put '
            'other preferences after --. For an output of this name, write ./ before it' % text.partition(':')[0])
    return text


def add_common_options(parser: argparse.ArgumentParser) -> None:
    """Add the options that kafkashark report has, too."""
    parser.add_argument('--window', type=size, metavar='SIZE',
                        help='when diagnosing new files of a ring buffer, reread at most this much of its earlier files '
                             '(default: all, or 250M while watching a folder)')
    parser.add_argument('-j', '--workers', type=int, default=os.cpu_count(), metavar='N',
                        help='number of captures to read in parallel (default: %(default)s)')
    parser.add_argument('--memory', type=size, metavar='SIZE',
                        default=system.physical_memory() * 3 // 4,
                        help='total memory limit per machine, such as 8G (default: 75%% of RAM)')
    options.add_quiet(parser, 'print only warnings and errors')


def parse(parser: argparse.ArgumentParser) -> argparse.Namespace:
    chosen = options.parse(parser)
    if chosen.workers < 1:
        parser.error('--workers must be at least 1')
    return chosen


def create_parser() -> argparse.ArgumentParser:
    parser = options.create_parser('kafkashark scan', 'CAPTURE... -o FOLDER', DESCRIPTION, EXAMPLES, STATUSES)
    parser.add_argument('files', nargs='*', type=options.name, metavar='CAPTURE',
                        help='a file, folder, glob or s3:// URL')
    parser.add_argument('-o', '--output', required=True, type=output, metavar='FOLDER',
                        help='the dataset folder to create or update')
    add_common_options(parser)
    parser.add_argument('--scheduler', metavar='ADDRESS',
                        help='run on a Dask cluster, such as tcp://host:8786')
    parser.add_argument('--watch', type=options.name, metavar='FOLDER',
                        help='scan the files of a ring buffer as they are closed, until interrupted')
    return parser


def arguments():
    parser = create_parser()
    chosen = parse(parser)
    if bool(chosen.files) == bool(chosen.watch):
        parser.error('name captures, or a folder to --watch')
    if chosen.watch and '://' in chosen.watch:
        parser.error('--watch needs a local folder')
    return chosen


def execute(module: str, chosen: argparse.Namespace) -> int:
    """Call run() of a module. The import is late, so that --help works without the dependencies."""
    try:
        return importlib.import_module(module).run(chosen)
    except ImportError as missing:
        raise program.Failure(INSTALL % missing) from missing


def main():
    program.end(program.call(lambda: execute('kafkashark_scan.scan', arguments()), 'kafkashark scan',
                             interrupted='interrupted; run it again to go on'))
