"""What happens if a user expects Kafkashark to capture.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import re
import shutil
from pathlib import Path

import pytest

import commands
import kafkatest
from kafkashark.commands import tshark_capture

DUMP = 'sudo tcpdump -i {} -B 262144 -U -w - {} | kafkashark '
CAP_NET_RAW = 1 << 13


@pytest.mark.parametrize(
    ('words', 'advice'),
    [
        (['list', '-i', 'eth0', '--topic', 'a*'], DUMP.format('eth0', 'port 9092') + 'list -'),
        (['records', '--text', '-ilo', '-s', '0'], DUMP.format('lo', 'port 9092') + 'records -'),
        (['-i', '--json'], DUMP.format('any', 'port 9092') + 'diagnose --follow -'),
        (['list', '-nni', 'lo', 'port', '1'], DUMP.format('lo', 'port 9092') + 'list -'),
        (['list', '-nnibr-1a2b.100'], DUMP.format('br-1a2b.100', 'port 9092') + 'list -'),
        (['explain', '-ilo'], DUMP.format('lo', 'port 9092') + 'explain - --all'),
        (['story', 'eth0', 'billing'], DUMP.format('eth0', 'port 9092') + 'story -'),
        (['messages', 'host:9093'], DUMP.format('any', 'port 9093') + 'messages -'),
        (['report', '-i', 'lo'], '\n    kafkashark report kafka.pcap -o report.html'),
        (['scan', '-ilo', '--watch', 'ring'], '\n    kafkashark scan kafka.pcap -o dataset'),
        (['golden', '-i', 'lo'], '-i lo -B 262144 -w kafka.pcap port 9092\n    kafkashark golden kafka.pcap'),
    ],
)
def test_the_example_has_the_command_and_the_interface(kafkashark, words, advice):
    _, errors = kafkashark(*words, status=None)
    assert errors.endswith(advice + '\n')


@pytest.mark.parametrize('word', ['-eip.src', '-eipv6.src', '-time', '-limit'])
def test_another_unknown_option_with_an_i_names_no_interface(kafkashark, word):
    _, errors = kafkashark('list', '-', word, status=2)
    assert errors.endswith(f'unrecognized arguments: {word}\n')


@pytest.mark.parametrize(
    ('words', 'advice'),
    [
        (['-i', 'lo', '-Y', 'kafka'], DUMP.format('lo', 'port 9092') + 'tshark -l -r - -Y kafka'),
        (['-qnieth0', '-f', 'port 1'], DUMP.format('eth0', "'port 1'") + 'tshark -l -r - -qn'),
        (['--interface=lo', '-Y', '-r'], DUMP.format('lo', 'port 9092') + 'tshark -l -r - -Y -r'),
        (['-i', 'lo', '-a', 'duration:9', 'port', '1'], DUMP.format('lo', 'port 1') + 'tshark -l -r -'),
        (['-ia', '-ib', '--log-level', 'info'], DUMP.format('any', 'port 9092') + 'tshark -l -r - --log-level info'),
        (['-Y', 'kafka'], DUMP.format('any', 'port 9092') + 'tshark -l -r - -Y kafka'),
        (['-i', __file__], None),
        (['-r', 'a.pcap', '-Y', '-i'], None),
        (['-i', 'lo', '-nra.pcap'], None),
        (['-i', 'lo', '--read-f', 'a.pcap'], None),
        (['-i', '-'], None),
        (['-G', 'fields'], None),
    ],
)
def test_only_a_capture_on_an_interface_asks_for_the_capability(monkeypatch, words, advice):
    monkeypatch.setenv(tshark_capture.VARIABLE, 'inherited')
    tshark_capture.prepare(words)
    assert os.environ.get(tshark_capture.VARIABLE) == (advice and f'To watch live traffic:\n    {advice}')


@pytest.mark.parametrize('captures', [True, False])
@pytest.mark.parametrize('script', ['scripts/tshark', 'packaging/launcher'])
def test_root_passes_on_the_capability_only_to_capture(tmp_path, script, captures):
    """Any other user has none to pass on, and gets no advice."""
    launcher = Path(kafkatest.ROOT, script)
    if launcher.name != 'tshark':
        (tmp_path / 'bin').mkdir()
        launcher = shutil.copy(launcher, tmp_path / 'bin' / 'tshark')
    variables = {'KAFKASHARK_TSHARK': 'cat', tshark_capture.VARIABLE: 'Use tcpdump' if captures else None}
    result = commands.run(launcher, '/proc/self/status', variables=variables)
    is_capable = bool(int(re.search(r'CapEff:\s*(\w+)', result.stdout)[1], 16) & CAP_NET_RAW)
    assert (is_capable or 'Use tcpdump' in result.stderr) == (captures and os.geteuid() == 0)
