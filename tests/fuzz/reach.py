#!/usr/bin/env python3
"""Runs the fuzzers with fixed inputs, and prints the share of lines that they reach in each parser.

    reach.py BUILD

BUILD is instrumented for gcov. parsers.toml says which files are parsers. Exits with 1 if one of them is below the
limit, if a file of plugin/ is not listed there, or if a fuzzer fails.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import concurrent.futures
import os
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(HERE.parent / 'lib'))
import coverage  # noqa: E402

LIMIT = 80  # percent
# The script that runs a fuzzer, the fuzzer, the seed and the count
RUNS = [
    ('check.py', 'fuzz', 1, 70_000),
    ('check.py', 'fuzz', 2, 70_000),
    ('check.py', 'fuzz-logs', 1, 20_000),
    ('overlay.py', 'fuzz-overlay', 1, 400),
]


def files_of(table):
    """Return the paths in a table whose keys are folders, and whose values are names without the suffix .c."""
    return [f'{folder}/{name}.c' for folder, names in table.items() for name in names.split()]


def read_list():
    """Return the parsers, the other files, and the reason for each parser that may be below the limit."""
    tables = tomllib.loads((HERE / 'parsers.toml').read_text('utf-8'))
    return files_of(tables['parsers']), files_of(tables['others']), tables['exceptions']


def faults_of_list(parsers, others, exceptions):
    listed = parsers + others
    present = sorted(path.relative_to(ROOT).as_posix() for path in ROOT.glob('plugin/**/*.c'))
    faults = [f'{path} is not in parsers.toml, as a parser or otherwise' for path in present if path not in listed]
    faults += [f'{path} is in parsers.toml, but does not exist' for path in listed if not (ROOT / path).exists()]
    faults += [f'{path} is in parsers.toml twice' for path in parsers if path in others]
    faults += [f'{path} has an exception, but is no parser' for path in exceptions if path not in parsers]
    return faults


def faults_of_shares(shares, exceptions):
    faults = []
    for path, share in shares.items():
        if share < LIMIT and path not in exceptions:
            faults.append(f'{path}: the fuzzers reach only {share}% of its lines')
    return faults


def run_fuzzers(build, counts):
    """Return the faults. Each run counts into a folder of its own, so that none waits for another's files."""

    def run(number):
        script, program, seed, count = RUNS[number]
        command = [sys.executable, '-B', HERE / script, build / 'tests/fuzz' / program]
        options = ['--seed', str(seed), '--count', str(count)]
        environment = os.environ | {'GCOV_PREFIX': str(counts / str(number))}
        folder = build / f'run-{number}'  # A failing input is written there.
        folder.mkdir(exist_ok=True)
        done = subprocess.run(command + options, cwd=folder, env=environment, capture_output=True, check=False)
        if done.returncode:
            return f'{program} has failed:\n{done.stderr[-3000:].decode(errors="replace")}'
        return None

    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return [fault for fault in pool.map(run, range(len(RUNS))) if fault]


def reached_lines(build, counts):
    """Return for each file whether each of its lines was run."""
    reached = {}
    for folder in sorted(counts.iterdir()):
        for path, lines in coverage.count(str(build), str(folder), ('plugin', 'log')).items():
            known = reached.setdefault(path, {})
            for number, count in lines.items():
                known[number] = known.get(number, False) or count > 0
    return reached


def main():
    build = Path(sys.argv[1]).resolve()
    parsers, others, exceptions = read_list()
    faults = faults_of_list(parsers, others, exceptions)
    with tempfile.TemporaryDirectory() as counts:
        faults += run_fuzzers(build, Path(counts))
        reached = reached_lines(build, Path(counts))

    shares = {}
    missed = []
    for path in sorted(parsers):
        lines = reached.get(path, {})
        shares[path] = 100 * sum(lines.values()) // max(len(lines), 1)
        print(f'{shares[path]:3}% of {len(lines):3} lines  {path}  {exceptions.get(path, "")}'.rstrip())
        missed += [f'{path}:{number}\n' for number in sorted(lines) if not lines[number]]
    (build / 'missed.txt').write_text(''.join(missed), 'utf-8')
    faults += faults_of_shares(shares, exceptions)
    for fault in faults:
        print(fault)
    enough = sum(share >= LIMIT for share in shares.values())
    print(f'{enough} of {len(shares)} parsers reach {LIMIT}%. The missed lines are in {build / "missed.txt"}')
    return 1 if faults else 0


if __name__ == '__main__':
    sys.exit(main())
