"""No command prints a secret or writes one to a file, unless an option or the command's purpose asks for it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import base64
import re
import shlex
from pathlib import Path

import pytest

import commands
import kafkarecords
import planted
from kafkashark.command import SUMMARIES
from kafkatraffic import Traffic

# The calls of each command. They run in an empty folder. ALL has every kind of secret, and RING is the first part of
# it, which ends within messages. WHOLE has only the exchanges that --effects accepts, and CUT has damaged records.
CALLS = {
    'diagnose': ['ALL', 'ALL --json', 'CUT'],
    'list': ['ALL', 'ALL --json', 'ALL --errors', 'ALL --slowest 1000', 'ALL --client missing'],
    'clients': ['ALL', 'ALL --json', 'ALL --versions'],
    'story': ['ALL', 'ALL --json', 'ALL 10.0.0.1', 'ALL 10.0.0.1 --json', 'ALL app'],
    'messages': ['ALL --connections', 'ALL --value-format string', 'ALL --api AlterConfigs', 'CUT'],
    'records': [
        'ALL',
        'ALL --text',
        'ALL --key session-key',
        'ALL --key-format string --value-format string',
        'ALL --key-format int64',
        'ALL --client missing',
        'CUT',
        'LOG',
        'PASTED',
        'PASTED --text',
    ],
    'explain': ['ALL --all --full', 'ALL --all --full -o page.html', 'CUT --all --full', 'PASTED'],
    'golden': [
        'ALL',
        'ALL --stable',
        'ALL --update plain.txt',
        'ALL -Y kafka.api_key',
        'WHOLE --effects',
        'WHOLE --effects --update effects.txt',
        'WHOLE --effects --key-format string --value-format string',
        'WHOLE --value-format string',
        'ALL -o kafka.compact_tree:TRUE',
        'ALL -o kafka.wire_tree:TRUE',
        'ALL --stable -o kafka.compact_tree:TRUE',
        'ALL --stable -o kafka.wire_tree:TRUE',
        'CUT --allow-unread',
        'CUT --stable --allow-unread',
    ],
    'scan': ['ALL -o dataset', 'RING -o dataset'],
    'report': ['ALL -o report.html'],
}
# These commands have no output in which a secret of the traffic could be concealed.
EXEMPT = {
    'run': 'It writes the capture itself. tests/run/test_privacy.py checks what it leaves out.',
    'log': 'It writes the capture itself, which is read here as LOG.',
    'tshark': "It prints Wireshark's own view of a capture.",
    'fetch-schemas': 'It reads no capture.',
    'install': 'It reads no capture.',
    'completion': 'It reads no capture.',
}
HEX_DUMP = re.compile(r'^[0-9a-f]{4,}  (.*)', re.MULTILINE)
BASE64 = re.compile(r'[A-Za-z0-9+/]{12,}')


@pytest.fixture(scope='module')
def inputs(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    folder = tmp_path_factory.mktemp('planted')
    paths = {name: folder / f'{name}.pcap' for name in ('ALL', 'WHOLE', 'CUT', 'LOG')} | {'RING': folder / 'k.pcap0'}
    everything, boundary = planted.traffic()
    planted.write_records(everything)
    everything.write(paths['ALL'])
    del everything.frames[boundary:]
    everything.write(paths['RING'])

    whole = Traffic()
    planted.write_records(whole)
    whole.connect().ask('AlterConfigs', 2, **planted.ALTER).answer(**planted.REJECTED)
    whole.write(paths['WHOLE'])

    cut = Traffic()
    key, value = planted.CONNECT_RECORDS[0]
    malformed = kafkarecords.record(0, key, value, count=9)
    cut.connect().produce(kafkarecords.batch([malformed]))
    cut.connect().produce(kafkarecords.batch([malformed], attributes=1, payload=kafkarecords.gzipped(malformed)))
    cut.connect().produce(kafkarecords.batch([kafkarecords.record(0, key, value)], attributes=7))
    cut.connect().produce(planted.batch_of([(b'k', b'v')]))
    cut.connect().fetch(0, Records=planted.connect_batch()[:-20])
    cut.connect().produce(planted.batch_of([(key, value[:-2] + b',"a":"%s"}}' % (b'a' * 900))]))
    cut.write(paths['CUT'], snaplen=900)

    paths['PASTED'] = folder / 'batch.txt'
    setting = b'\1\4\0\4' + b''.join(map(planted.compact, [b'1', b'ssl.key.password', planted.KEY])) + b'\0'
    paths['PASTED'].write_text(planted.batch_of([(None, setting), *planted.CONNECT_RECORDS]).hex())

    partition = folder / '__cluster_metadata-0'
    partition.mkdir()
    (partition / f'{0:020}.log').write_bytes(planted.metadata_batch())
    commands.run(commands.KAFKASHARK, 'log', '-o', paths['LOG'], partition)
    return paths


def reveals(text: str) -> bool:
    """Search a text, the bytes of its hex dumps, and whatever it has in base64."""
    dumped = ''.join(HEX_DUMP.findall(text)).replace(' ', '')
    decoded = [base64.b64decode(word[: len(word) // 4 * 4]) for word in BASE64.findall(text)]
    return any(map(planted.has_secret, [text.encode(), dumped.encode(), *decoded]))


def test_every_command_is_listed() -> None:
    """Add a new command to CALLS, with each of its forms of output."""
    assert sorted([*CALLS, *EXEMPT]) == sorted(SUMMARIES)


@pytest.mark.parametrize('call', [f'{command} {words}' for command, calls in CALLS.items() for words in calls])
def test_no_output_and_no_file_has_a_secret(inputs: dict[str, Path], tmp_path: Path, call: str) -> None:
    words = [inputs.get(word, word) for word in shlex.split(call)]
    result = commands.run(commands.KAFKASHARK, *words, cwd=tmp_path, status=None)
    assert result.returncode == (1 if call == 'records ALL --client missing' else 0), result.stderr
    assert result.stdout or result.stderr or any(tmp_path.iterdir())
    assert [line for line in (result.stdout + result.stderr).splitlines() if reveals(line)] == []
    assert not reveals(result.stdout)
    assert planted.leaks(tmp_path) == []
    for page in tmp_path.glob('*.html'):
        assert not reveals(re.sub(r'<[^>]*>|\s', '', page.read_text('utf-8')))


@pytest.mark.parametrize(
    'call', ['list ALL --json', 'messages ALL', 'records ALL', 'records LOG --text', 'explain CUT --all --full']
)
def test_the_search_finds_what_an_option_reveals(inputs: dict[str, Path], call: str) -> None:
    words = [inputs.get(word, word) for word in call.split()]
    assert reveals(commands.run(commands.KAFKASHARK, *words, '--secrets').stdout)
