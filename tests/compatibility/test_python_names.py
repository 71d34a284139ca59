"""The Python names that docs/compatibility.md calls public exist, and work as they did when they were released.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import gzip
import importlib
import io
import os
import subprocess
import sys

import pytest

import interface
import kafkatest
from kafkashark import capture_file, golden, golden_format, inputs, key_logs, options, records


def test_the_manual_lists_exactly_the_recorded_names():
    assert sorted(interface.public_names()) == sorted(interface.released(interface.python_names))


def test_files_and_options(tmp_path):
    (tmp_path / 'ring_10.pcap.gz').write_bytes(gzip.compress(b'\xd4\xc3\xb2\xa1' + bytes(20)))
    for name in 'ring_9.pcap', 'logs.zip', 'keys.log':
        (tmp_path / name).write_text('text')
    first, second, keys = (str(tmp_path / name) for name in ('ring_9.pcap', 'ring_10.pcap.gz', 'keys.log'))
    assert list(inputs.expand([str(tmp_path), first])) == [first, second]
    assert [inputs.is_streamable(path) for path in (first, second, interface.DEMO)] == [False, True, True]
    assert options.readable(os.path.relpath(first)) == first
    assert records.schema_options(str(tmp_path)) == [f'-okafka.schema_folder:{tmp_path}']
    assert list(key_logs.warnings(['-o', f'tls.keylog_file:{keys}'])) == [
        f'{keys}: no line has the form of a TLS key log'
    ]
    assert list(capture_file.read_pcapng(io.BytesIO(), print)) == []
    assert golden_format.decode('a\r\nb'.encode('utf-16')) == 'a\nb'


def test_run_exits_with_the_status_of_its_command():
    program = 'from kafkashark import options; options.run(lambda: options.INCOMPLETE)'
    assert subprocess.run([sys.executable, '-Bc', program], cwd=interface.ROOT / 'python').returncode == 3


def test_tshark(monkeypatch):
    monkeypatch.setenv('KAFKASHARK_SCAN_TSHARK', kafkatest.TSHARK)
    assert 'kafkashark' in golden.tshark('-G', 'plugins')
    with pytest.raises(golden.Failure, match='missing'):
        golden.tshark('-r', 'missing')


def test_names_of_scan():
    pytest.importorskip('pyarrow')
    tshark, scan_options, captures = (
        importlib.import_module(f'kafkashark_scan.{name}') for name in ('tshark', 'options', 'captures')
    )
    assert tshark.complaint(['Running as user "root"\n', 'tshark: no such file\n']) == 'no such file'
    assert scan_options.parse(['-dtcp.port==1,kafka']) == ['-d', 'tcp.port==1,kafka']
    with tshark.local_copy(captures.at(interface.DEMO)) as path:
        assert os.path.samefile(path, interface.DEMO)
