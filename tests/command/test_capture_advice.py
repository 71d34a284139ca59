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
        (['list', '-i', 'eth0', '--topic', 'a*'], DUMP.format('eth0', 'port 9092') + "list - --topic 'a*'"),
        (['records', '--text', '-ilo', '-'], DUMP.format('lo', 'port 9092') + 'records - --text'),
        (['-i', '--port', '1,2'], DUMP.format('any', 'port 1 or port 2') + 'diagnose --follow - --port 1,2'),
        (['list', '-ilo', '-f', 'port 1', '-w', 'a'], DUMP.format('lo', "'port 1'") + 'list -'),
        (['list', '-ilo', 'port', '1', '--topic', 'tcp'], DUMP.format('lo', 'port 1') + 'list - --topic tcp'),
        (['list', '-ilo', '--errors', 'not', 'port', '22'], DUMP.format('lo', 'not port 22') + 'list - --errors'),
        (['list', '-ilo', 'host a'], DUMP.format('lo', "'host a'") + 'list -'),
        (['list', '-ilo', '--errors', 'host', 'a'], DUMP.format('lo', 'host a') + 'list - --errors'),
        (['list', '-ilo', '--color', 'udp', 'or', 'tcp'], DUMP.format('lo', 'udp or tcp') + 'list - --color'),
        (['list', '-ilo', '--topic', 'net', 'port', '1'], DUMP.format('lo', 'port 1') + 'list - --topic net'),
        (['list', '-ilo', '-s', '0', '-nn', 'port', '1', '-c9'], DUMP.format('lo', 'port 1') + 'list -'),
        (['list', '-ilo', '-Y', 'tcp and kafka', '--snapshot-length=0'], DUMP.format('lo', 'port 9092') + 'list -'),
        (['story', '-ilo', '-s', '0', 'host', '-n', 'port', '1'], DUMP.format('lo', 'port 1') + 'story - host'),
        (['story', '-ilo', 'port', '1', 'billing'], DUMP.format('lo', 'port 1') + 'story - billing'),
        (['story', '-ilo', 'host', 'a', 'or', 'b', 'c'], DUMP.format('lo', 'host a or b') + 'story - c'),
        (['story', '-ilo', 'tcp port 1', 'billing'], DUMP.format('lo', "'tcp port 1'") + 'story - billing'),
        (['list', '-nni', 'lo', 'port', '1'], DUMP.format('lo', 'port 1') + 'list -'),
        (['list', '-nnieth0'], DUMP.format('eth0', 'port 9092') + 'list -'),
        (['list', '-nnibr-1a2b.100'], DUMP.format('br-1a2b.100', 'port 9092') + 'list -'),
        (['story', '-ilo', '!host', 'a', 'billing'], DUMP.format('lo', "'!host' a") + 'story - billing'),
        (['explain', '-ilo'], DUMP.format('lo', 'port 9092') + 'explain - --all'),
        (['explain', '-ilo', '-Y', 'tcp'], DUMP.format('lo', 'port 9092') + 'explain - -Y tcp'),
        (['report', '-i', 'lo'], '\n    kafkashark report kafka.pcap -o report.html'),
        (['scan', '-ilo', '-j2', '--out', 'net', 'tcp'], ' tcp\n    kafkashark scan kafka.pcap -j2 --out net'),
        (['scan', '-ilo', '-j', 'adapter', '-o', 'a'], ' 9092\n    kafkashark scan kafka.pcap -o a'),
        (['scan', '-ilo', '--watch', 'ring'], '\n    kafkashark scan kafka.pcap -o dataset'),
        (['report', '-ilo', '-o', 'tcp.check_checksum:TRUE'], '\n    kafkashark report kafka.pcap -o report.html'),
        (['list', '-ilo', '--', '-f', 'port 1'], DUMP.format('lo', "'port 1'") + 'list -'),
        (['list', '-ilo', '--', '-fudp', '-o', 'a:b'], DUMP.format('lo', 'udp') + 'list - -- -o a:b'),
        (['story', 'eth0', 'billing'], DUMP.format('eth0', 'port 9092') + 'story - billing'),
        (['messages', 'host:9093', '--', '-o', 'a:b'], DUMP.format('any', 'port 9093') + 'messages - -- -o a:b'),
        (['golden', '-i', 'lo', '--effects'], '-w kafka.pcap port 9092\n    kafkashark golden kafka.pcap --effects'),
        (['records', '-i', 'lo', '--group=g'], '\n    kafkashark records kafka.pcap --group=g'),
    ],
)
def test_advice_repeats_the_command(kafkashark, words, advice):
    _, errors = kafkashark(*words, status=None)
    assert errors.endswith(advice + '\n')


@pytest.mark.parametrize('word', ['-eip.src', '-eipv6.src', '-time', '-limit'])
def test_another_unknown_option_with_an_i_names_no_interface(kafkashark, word):
    _, errors = kafkashark('list', '-', word, status=2)
    assert errors.endswith(f'unrecognized arguments: {word}\n')


def test_advice_names_what_it_leaves_out(kafkashark):
    _, errors = kafkashark('list', '-ilo', '-s', '0', 'gateway', 'a', '--errors', status=2)
    assert 'leaves out `-s 0 gateway a`' in errors
    assert errors.endswith(DUMP.format('lo', 'port 9092') + 'list - --errors\n')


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
