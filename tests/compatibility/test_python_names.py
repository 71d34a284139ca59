"""The Python names in released/python_names.txt exist, and work as they did when they were released.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import argparse
import gzip
import importlib
import io
import os
import subprocess
import sys

import pytest

import interface
import kafkashark
import kafkatest
from kafkashark import capture_file, golden, golden_format, inputs, key_logs, options, records

STORED = interface.RELEASED.with_name('stored')


@pytest.fixture(autouse=True)
def tshark_with_plugin(monkeypatch):
    monkeypatch.setenv('KAFKASHARK_SCAN_TSHARK', kafkatest.TSHARK)


@pytest.mark.parametrize('name', sorted(interface.released(interface.modules) - {'kafkashark.__main__'}))
def test_released_module_can_be_imported(name):
    if name.startswith('kafkashark_'):
        pytest.importorskip('pyarrow')
    assert importlib.import_module(name).__name__ == name


def test_the_manual_lists_the_names_for_new_scripts_and_they_are_recorded():
    exported = {f'kafkashark {name}' for name in kafkashark.__all__}
    assert exported <= set(interface.public_names()) <= interface.released(interface.python_names)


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


def test_a_module_is_an_attribute_after_an_indirect_import():
    program = 'import kafkashark.diagnose; assert not hasattr(kafkashark, "missing"); exit(kafkashark.options.INVALID)'
    assert subprocess.run([sys.executable, '-Bc', program], cwd=interface.ROOT / 'python').returncode == 2


def test_tshark():
    assert 'kafkashark' in golden.tshark('-G', 'plugins')
    with pytest.raises(golden.Failure, match='missing'):
        golden.tshark('-r', 'missing')


def test_dissect_makes_two_passes():
    """Only a second pass knows in a request which frame has the response."""
    frames = golden.dissect(interface.DEMO, '-Ykafka', '-Tfields', '-eframe.number', '-ekafka.response_frame')
    request, response = map(int, frames.splitlines()[0].split())
    assert response > request


@pytest.mark.parametrize(
    ('capture', 'text', 'exact'),
    [
        (interface.DEMO, '0.1.0/demo.golden.txt', False),
        ('0.4.0/reviews.pcap', '0.4.0/reviews.stable.txt', False),
        ('0.4.0/reviews.pcap', '0.4.0/reviews.exact.txt', True),
    ],
    ids=['format 1', 'stable', 'exact'],
)
def test_texts_returns_both_sides_of_a_check(capture, text, exact):
    arguments = argparse.Namespace(check=str(STORED / text), exact=exact, stable=False)
    lines, expected = golden.texts(arguments, str(STORED / capture), ['-Ykafka'])
    assert lines == expected
    assert len(lines) == len(golden.read(arguments.check))


def test_texts_without_a_check_and_without_messages():
    arguments = argparse.Namespace(check=None, exact=False, stable=True)
    assert golden.texts(arguments, interface.DEMO, ['-Yudp']) == ([], None)


def test_separators_are_escaped_only_in_the_info_column():
    assert golden_format.decode('frame 1: \u2028\n    \u2028'.encode()) == 'frame 1: \\u2028\n    \u2028'


def test_names_of_scan():
    pytest.importorskip('pyarrow')
    tshark, scan_options, captures = (
        importlib.import_module(f'kafkashark_scan.{name}') for name in ('tshark', 'options', 'captures')
    )
    assert tshark.complaint(['Running as user "root"\n', 'tshark: no such file\n']) == 'no such file'
    assert scan_options.parse(['-dtcp.port==1,kafka']) == ['-d', 'tcp.port==1,kafka']
    with tshark.local_copy(captures.at(interface.DEMO)) as path:
        assert os.path.samefile(path, interface.DEMO)
