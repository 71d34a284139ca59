"""A full disk never cuts an output silently. A limit on the size of files ends a write in the same way.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import resource
import signal
import subprocess
from pathlib import Path

import pytest

import commands
import kafkatest
from kafkatraffic import Traffic, batch
from waiting import TIMEOUT

CAPTURE = Path(kafkatest.ROOT, 'pcaps/demo.pcap')
LINES = [
    *([name, CAPTURE] for name in ('diagnose', 'list', 'clients', 'story', 'messages', 'records', 'golden')),
    ['diagnose', '--json', CAPTURE],
    ['clients', '--json', CAPTURE],
    ['explain', 'errors'],
    ['completion', 'bash'],
    ['--help'],
    ['list', '--help'],
    ['log', '--help'],
    ['tshark', '-r', CAPTURE, '-c3'],
    ['tshark', '-r', CAPTURE, '-q', '-zkafka,records'],
]
LIMIT = 64 << 20  # above the size of any temporary file here


def run(words, limit, stdout=subprocess.PIPE, **variables):
    def limit_files():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (limit, limit))

    return subprocess.run(
        [commands.KAFKASHARK, *words],
        stdout=stdout,
        stderr=subprocess.PIPE,
        env=kafkatest.ENVIRONMENT | {'KAFKASHARK_SHARED_START': ''} | variables,
        preexec_fn=limit_files,
        timeout=TIMEOUT,
        check=False,
    )


@pytest.mark.parametrize('words', LINES, ids=lambda words: ' '.join(word for word in words if word != CAPTURE))
def test_a_cut_in_the_last_write_fails(words, tmp_path):
    whole = run(words, LIMIT).stdout
    for missing in 0, 1:
        with (tmp_path / 'output').open('wb') as output:
            output.seek(LIMIT - len(whole) + missing)  # The file stays sparse.
            done = run(words, LIMIT, output, PYTHONUNBUFFERED='1')
        if missing:
            assert done.returncode != 0
            assert b'Traceback' not in done.stderr
        else:
            assert done.returncode == 0


@pytest.mark.parametrize('kind', [[], ['--stable'], ['--effects'], ['--check', 'text']], ids=' '.join)
def test_golden_names_a_full_temporary_folder(kind, tmp_path, monkeypatch):
    net = Traffic()
    client = net.connect()
    for size in range(1, 100):
        client.produce(batch(size=size))
    monkeypatch.chdir(tmp_path)
    net.write('writes.pcap')
    Path('text').write_text('line\n' * 1000)
    folder = tmp_path / 'temporary'
    folder.mkdir()
    done = run(['golden', 'writes.pcap', *kind], 1024, TMPDIR=str(folder))
    expected = f'kafkashark golden: {folder}: File too large. Set TMPDIR to another temporary folder\n'
    assert (done.returncode, done.stderr.decode()) == (2, expected)
