"""Pages on a terminal and in a file: widths, colors, progress, and the notice about a partial capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import re
import signal
import subprocess
import unicodedata

import pytest

import kafkatest
from kafkashark.base import tables, terminal
from kafkatraffic import Traffic, batch
from terminals import on_terminal
from waiting import running

NAMES = ['app-' + '注文処理' * 12, 'app-' + 'e\u0301' * 30, 'app-' + '0123456789' * 12]
COLOR = re.compile(r'\x1b\[[\d;]*m')
COPIED = re.compile(r' +(Filter: |kafkashark story |kafka\.\S+$)')
PARTIAL = 'This covers only a part of the capture'


def widest(text):
    lines = (line for line in unicodedata.normalize('NFC', COLOR.sub('', text)).splitlines() if not COPIED.match(line))
    return max(len(line) + len(re.findall('[注文処理]', line)) for line in lines)


def squeezed(text):
    return ''.join(COLOR.sub('', text).split())


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    traffic = Traffic()
    for name in NAMES:
        client = traffic.connect(name).ask('ApiVersions', 3, ClientSoftwareName=name, ClientSoftwareVersion='1')
        client.answer().produce(batch(), error=29)
    traffic.connect('app').join(1).fetch(0, HighWatermark=700, Records=batch(2)).commit(1)
    path = tmp_path_factory.mktemp('pages') / 'traffic.pcap'
    traffic.write(path)
    return path


@pytest.fixture
def screen(kafkashark):
    return lambda columns, *words: on_terminal([*kafkashark.program, *words], columns, **kafkashark.environment)


@pytest.mark.parametrize(
    'command',
    [
        'clients FILE --versions',
        'story FILE',
        'story FILE orders',
        'explain FILE --all',
        'explain Fetch',
        'explain errors',
        'explain',
    ],
)
def test_page_fits_80_columns(screen, capture, command):
    assert widest(screen(80, *(capture if word == 'FILE' else word for word in command.split()))) <= 80


def test_diagnosis_is_wrapped_without_loss(kafkashark, screen, capture):
    shown, piped = screen(80, 'diagnose', '--follow', capture), kafkashark('diagnose', '--follow', capture)[0]
    assert widest(shown) <= 80 < widest(piped)
    assert squeezed(shown) == squeezed(piped)
    assert set(filter(COPIED.match, piped.splitlines())) < set(shown.splitlines())


@pytest.mark.parametrize('columns', [80, 120, 160])
def test_table_of_clients_loses_no_cell(screen, capture, columns):
    shown = screen(columns, 'clients', capture)
    assert widest(shown) <= columns
    assert f'clientID{NAMES[2]}' in squeezed(shown)
    assert {'10.0.0.1', 'billing', '698', '699'} < set(re.split(r'[\s;]', shown))  # the lag and the commit lag
    assert len({widest(line) for line in shown.splitlines() if line.startswith(('app', 'Client ID'))}) == 1


def test_tshark_finds_the_width_itself(capture):
    assert widest(on_terminal([kafkatest.TSHARK, '-r', capture, '-qzkafka,diagnosis', '-zkafka,clients'], 80)) <= 80


@pytest.mark.parametrize('command', ['clients', 'story'])
def test_json_is_not_wrapped(kafkashark, screen, capture, command):
    assert screen(80, command, '--json', capture) == kafkashark(command, '--json', capture)[0]


def test_widths_count_columns():
    assert terminal.columns_of('a注e\u0301') == 4
    assert [terminal.shortened('注文処', columns) for columns in (0, 4, 5, 6)] == ['', '注…', '注文…', '注文処']
    assert list(terminal.wrapped('ab cd 注文処', 5, ' ')) == ['ab cd', ' 注文', ' 処']


def test_moved_cells_keep_their_titles():
    rows = [['Field', 'Type', 'Default', 'Filter'], ['Acks', 'int16', '-1', 'kafka.required_acks']]
    _, lines = tables.lines_by_row(rows, 16, is_last_copied=True)
    assert lines == ['Acks   int16', '    Default: -1', '    kafka.required_acks']


def test_color_option_overrides_the_terminal(kafkashark, screen, capture):
    assert '\x1b[1;31m[error]' in kafkashark('diagnose', '--color', capture)[0]
    assert '\x1b' not in screen(80, 'diagnose', '--color=never', capture)


def test_only_the_diff_of_golden_has_colors(kafkashark, capture, tmp_path):
    text = kafkashark('golden', '--color', capture)[0]
    assert not re.search('\x1b|--color', text)
    (tmp_path / 'text').write_text(text.replace('billing', 'former'), 'utf-8')
    diff = kafkashark('golden', '--color', capture, '--check', tmp_path / 'text', status=1)[0]
    assert re.search(r'\x1b\[31m-.*former', diff)
    assert re.search(r'\x1b\[32m\+.*billing', diff)


@pytest.mark.parametrize('quiet', [[], ['-q']])
def test_golden_shows_progress(kafkashark, capture, quiet):
    program = """import os, kafkashark.command, kafkashark.base.terminal
os.dup2(1, 2)
kafkashark.base.terminal.PROGRESS_SECONDS = 0.001
kafkashark.command.main()"""
    shown = on_terminal([kafkashark.program[0], '-c', program, 'golden', capture, *quiet], 80, **kafkashark.environment)
    assert 'billing' in shown
    assert ('\rDissecting: ' in shown) == ('\r' in shown) == (not quiet)


@pytest.mark.parametrize('command', ['diagnose', 'clients', 'story'])
def test_page_of_a_damaged_capture_says_so(kafkashark, capture, tmp_path, command):
    (tmp_path / 'damaged.pcap').write_bytes(capture.read_bytes() + b'\xff' * 100)
    assert PARTIAL in kafkashark(command, tmp_path / 'damaged.pcap', status=3)[0]
    assert PARTIAL not in kafkashark(command, '--json', tmp_path / 'damaged.pcap', status=3)[0]
    assert PARTIAL not in kafkashark(command, '-', stdin=capture.read_bytes())[0]


@pytest.mark.parametrize('command', ['diagnose', 'clients', 'story'])
def test_page_after_ctrl_c_says_so(kafkashark, capture, command):
    pipes = dict.fromkeys(['stdin', 'stdout'], subprocess.PIPE)
    with running(
        [*kafkashark.program, command, '-'], env=kafkashark.environment | kafkatest.OWN_START, **pipes
    ) as process:
        # This is more than the pipes hold, so the command is reading when it returns.
        process.stdin.write(capture.read_bytes() + (bytes(8) + (60000).to_bytes(4, 'little') * 2 + bytes(60000)) * 60)
        process.stdin.flush()
        process.send_signal(signal.SIGINT)
        assert f'{PARTIAL}: reading was interrupted' in process.stdout.read().decode()
