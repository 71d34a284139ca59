#!/usr/bin/env python3
"""Runs the cases of the Windows suite on this system, and writes what each prints to a file, for compare.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

PCAPS = Path(__file__).resolve().parents[2] / 'pcaps'
STATISTICS = [f'-zkafka,{name}' for name in ('findings', 'diagnosis', 'exchanges', 'records')]
# Some captures have traffic that cannot be read, which golden would refuse.
COMMANDS = {
    'diagnose': ['diagnose'],
    'messages': ['messages'],
    'records': ['records'],
    'golden': ['golden', '--allow-unread'],
}
FOREIGN = 'мои файлы'  # a folder with a space and Cyrillic letters in its name


class Case(NamedTuple):
    name: str
    command: list[str]
    stdin: str | None = None  # a file to send through a pipe
    result: str | None = None  # the page or the dataset that the command writes
    expected: tuple[str, ...] = ()  # texts without which the case fails, even if both systems agree


def tshark_options(capture: Path) -> list[str]:
    options = capture.with_suffix('.options')
    words = shlex.split(options.read_text(encoding='utf-8')) if options.exists() else []
    if (schemas := capture.with_suffix('.schemas')).is_dir():
        words += ['-o', f'kafka.schema_folder:{schemas.as_posix()}']
    if capture.parent.name == 'tls':
        words += ['-o', 'tls.keylog_file:pcaps/tls/client.keys']
    if capture.name.startswith('64-'):  # Its port belongs to DLM3, a dissector that the test host lacks.
        words += ['-d', 'tcp.port==21064,kafka']
    return words


def capture_cases(tshark: str, kafkashark: str) -> Iterator[Case]:
    for capture in sorted(Path('pcaps').rglob('*.pcap*')):
        path, options = capture.as_posix(), tshark_options(capture)
        name = path.removeprefix('pcaps/').replace('/', '-')
        yield Case(f'plugin-{name}', [tshark, '-n', '-r', path, '-P', '-O', 'kafka', *STATISTICS, *options])
        for command, words in COMMANDS.items():
            yield Case(f'{command}-{name}', [kafkashark, *words, path, '--', *options])


def usage_cases(tshark: str, kafkashark: str) -> Iterator[Case]:
    """Ways to use the programs that depend on the system: options that name files, pipes, and written files."""
    trouble = 'pcaps/java44-trouble.pcap'
    tls = ['--keys', f'{FOREIGN}/ключи.keys', f'{FOREIGN}/захват tls.pcap']
    schemas = ['--schemas', f'{FOREIGN}/схемы', f'{FOREIGN}/захват.pcap']
    yield Case('usage-two-passes', [tshark, '-2', '-n', '-r', 'pcaps/java44-txn.pcap', '-O', 'kafka', *STATISTICS])
    fields = ['-T', 'fields', '-e', 'frame.number', '-E', 'separator=,', '-e', 'kafka.topic_name']
    yield Case('usage-fields', [tshark, '-n', '-r', f'{FOREIGN}/захват.pcap', *fields])
    yield Case('usage-tree', [tshark, '-n', '-r', f'{FOREIGN}/захват.pcap', '-O', 'kafka'])
    yield Case('usage-schemas-records', [kafkashark, 'records', *schemas])
    yield Case('usage-schemas-messages', [kafkashark, 'messages', *schemas])
    for command, words in COMMANDS.items():
        yield Case(f'usage-keys-{command}', [kafkashark, *words, *tls])
        yield Case(f'usage-pipe-{command}', [kafkashark, *words, '-'], stdin='pcaps/demo.pcap')
    yield Case('usage-list', [kafkashark, 'list', trouble])
    yield Case('usage-pair', [kafkashark, 'explain', trouble, '--frame=250', '--pair'])
    yield Case('usage-story-clients', [kafkashark, 'story', trouble])
    yield Case('usage-story-group', [kafkashark, 'story', trouble, 'g-trouble'])
    yield Case('usage-story-pipe', [kafkashark, 'story', '--json', '-', '127.0.0.1'], stdin='pcaps/demo.pcap')
    yield Case('usage-story-keys', [kafkashark, 'story', *tls])
    yield Case('usage-explain-api', [kafkashark, 'explain', 'Fetch'])
    yield Case('usage-explain-keys', [kafkashark, 'explain', '--api', 'Produce', *tls])
    yield Case('usage-explain-schemas', [kafkashark, 'explain', '--api', 'Produce', *schemas])
    yield Case('usage-explain-pasted', [kafkashark, 'explain', '-'], stdin=f'{FOREIGN}/байты.txt')
    page = f'{FOREIGN}/байты.html'
    yield Case('usage-explain-page', [kafkashark, 'explain', f'{FOREIGN}/байты.txt', '-o', page], result=page)
    for command, suffix in ('scan', ''), ('report', '.html'):
        for name, inputs in ('trouble', [trouble]), ('keys', tls):
            result = f'{FOREIGN}/итог {name}{suffix}'
            yield Case(f'usage-{name}-{command}', [kafkashark, command, '-q', *inputs, '-o', result], result=result)


def middle_cases(tshark: str, kafkashark: str) -> Iterator[Case]:
    """The plugin decrypts the capture of middle_capture.py itself, with the Libgcrypt of Wireshark's installation."""
    keys = f'{FOREIGN}/tls/middle.keys'
    groups = 'after-tls13-aes128', 'after-tls13-aes256'  # Each connection names its group after a loss and a KeyUpdate.
    for name, capture, tshark_keys, command_keys in [
        ('key-log', f'{FOREIGN}/tls/middle.pcap', ['-o', f'tls.keylog_file:{keys}'], ['--keys', keys]),
        ('embedded', f'{FOREIGN}/tls/middle.pcapng', [], []),
    ]:
        tree = [tshark, '-n', '-r', capture, '-P', '-O', 'kafka', *tshark_keys]
        yield Case(f'usage-middle-{name}-tree', tree, expected=groups)
        yield Case(f'usage-middle-{name}-two-passes', [*tree, '-2'], expected=groups)
        yield Case(f'usage-middle-{name}-messages', [kafkashark, 'messages', capture, *command_keys], expected=groups)
        yield Case(f'usage-middle-{name}-diagnose', [kafkashark, 'diagnose', capture, *command_keys])


def read_result(path: Path) -> bytes:
    """A page as it is, or a dataset as a line for each row."""
    if not path.is_dir():
        return path.read_bytes()
    import pyarrow.parquet

    lines = []
    for file in path.rglob('*.parquet'):
        table = file.parent.relative_to(path).as_posix()  # The file's name has a digest of the capture's path.
        with file.open('rb') as stream:
            rows = pyarrow.parquet.ParquetFile(stream).read()
        # Timestamps become numbers, because datetime has no nanoseconds.
        for index, field in enumerate(rows.schema):
            if pyarrow.types.is_timestamp(field.type):
                rows = rows.set_column(index, field.name, rows[index].cast('int64'))
        lines += [f'{table} {json.dumps(row, default=str, ensure_ascii=False)}\n' for row in rows.to_pylist()]
    return ''.join(sorted(lines)).replace(Path().resolve().as_posix(), '.').encode()  # Datasets have real paths.


def run(case: Case) -> None:
    sent = Path(case.stdin).read_bytes() if case.stdin else b''
    done = subprocess.run(case.command, input=sent, capture_output=True, timeout=600)
    result = read_result(Path(case.result)) if case.result and not done.returncode else b''
    output = done.stdout + result + done.stderr + b'exit status %d\n' % done.returncode
    for text in case.expected:
        if text.encode() not in done.stdout:
            output += f'the output lacks {text}\n'.encode()
    Path(f'{case.name}.txt').write_bytes(output)


def copy_inputs(tls_folder: Path) -> None:
    # The default, copy2, calls CopyFile2, which Wine 8 lacks.
    shutil.copytree(PCAPS, 'pcaps', ignore=shutil.ignore_patterns('make'), copy_function=shutil.copy)
    shutil.copytree('pcaps/values/folder.schemas', f'{FOREIGN}/схемы', copy_function=shutil.copy)
    shutil.copytree(tls_folder, f'{FOREIGN}/tls', copy_function=shutil.copy)
    shutil.copy('pcaps/values/folder.pcap', f'{FOREIGN}/захват.pcap')
    shutil.copy('pcaps/tls/java44-key-logs.pcap', f'{FOREIGN}/захват tls.pcap')
    shutil.copy('pcaps/tls/client.keys', f'{FOREIGN}/ключи.keys')
    # ApiVersions v0, as Windows PowerShell saves a text.
    Path(FOREIGN, 'байты.txt').write_bytes('00 00 00 0d 00 12 00 00 00 00 00 01 00 03 61 70 70\r\n'.encode('utf-16'))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition('\n')[0])
    parser.add_argument('folder', type=Path, help='a new folder for the inputs and the outputs')
    parser.add_argument('tls_folder', type=Path, help='the absolute path of the folder of middle_capture.py')
    parser.add_argument('tshark')
    parser.add_argument('kafkashark')
    parser.add_argument('-R', dest='pattern', default='', help='only cases whose name matches this regular expression')
    options = parser.parse_args()

    options.folder.mkdir(parents=True)
    os.chdir(options.folder)  # Relative paths are the same on both systems.
    copy_inputs(options.tls_folder)
    programs = options.tshark, options.kafkashark
    cases = [*usage_cases(*programs), *middle_cases(*programs), *capture_cases(*programs)]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(pool.map(run, [case for case in cases if re.search(options.pattern, case.name)]))


if __name__ == '__main__':
    main()
