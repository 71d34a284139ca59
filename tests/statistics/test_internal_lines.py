"""Each line of an internal statistic begins with its type, and has the members of its TypedDict in tshark/channel.py.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import re
import subprocess
import types
import typing
import uuid
from pathlib import Path
from typing import Any

import pytest

import kafkatest
from kafkashark.tshark import channel
from kafkatraffic import Traffic, batch

ROOT = Path(kafkatest.ROOT)
PCAPS = ROOT / 'pcaps'
OF_MESSAGES = '-zkafka,switch,facts -zkafka,switch,live -zkafka,transport -zkafka,list,table -zkafka,outlines'
# For each run, the capture and the options. Those without a folder are built by the fixture `captures`.
RUNS = [
    (PCAPS / 'java44-trouble.pcap', OF_MESSAGES),
    (PCAPS / 'java44-admin.pcap', f'{OF_MESSAGES} -zkafka,ids -zkafka,only,topic=orders'),
    (PCAPS / 'java44-admin.pcap', '-zkafka,origins -zkafka,list -zkafka,clients,libraries -zkafka,brokers'),
    (PCAPS / 'cases/37-wrong-clients.pcap', OF_MESSAGES),
    (PCAPS / 'cases/34-fetch-lost-segment.pcap', OF_MESSAGES),
    (PCAPS / 'cases/04-sasl-handshake-v0-raw-plain.pcap', OF_MESSAGES),
    (PCAPS / 'cases/32-kafka07-empty-fetch.pcap', OF_MESSAGES),
    (PCAPS / 'values/registry.pcap', '-zkafka,effects,2'),
    (PCAPS / 'java44-trouble.pcap', '-zkafka,effects,2 -zkafka,layouts -zkafka,openings'),
    (PCAPS / 'cases/19-snappy-xerial.pcap', '-zkafka,items,=kafka.api_key'),
    ('large', '-zkafka,items'),
    (PCAPS / 'demo.pcap', f'-c1 -okafka.message_schemas:{ROOT / "tests/forks/fork/source"} -zkafka,overlay'),
    (PCAPS / 'demo.pcap', '-zkafka,switch,facts -zkafka,select,cause=typo'),
    (PCAPS / 'demo.pcap', '-zkafka,switch,facts -zkafka,select,client=typo -zkafka,brokers'),
    ('faults', f'{OF_MESSAGES} -zkafka,ids,watch -zkafka,only,topic=orders'),
    ('faults', '-zkafka,switch,facts -zkafka,select,broker=1 -zkafka,brokers'),
    ('faults', '-okafka.max_message_size:100000 -zkafka,effects -zkafka,bytes'),
    ('long', '-zkafka,ahead'),
    (PCAPS / 'gateways/gateway.pcap.gz', '-zkafka,ahead'),
    ('groups', '-zkafka,fetches'),
    (PCAPS / 'demo.pcap', '-c1 -zkafka,tls_reasons'),
]


@pytest.fixture(scope='module')
def captures(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """Build what the sample captures lack."""
    net = Traffic()
    late = net.connect(late=True)
    late.request_bytes('Heartbeat', 2)
    late.answer().heartbeat()
    client = net.connect().metadata().produce(batch(size=200_000))
    client.ask('Fetch', 13, Topics=[{'TopicId': uuid.UUID(int=7).bytes, 'Partitions': [{}]}]).answer()
    client.send(True, client.request_bytes('Heartbeat', 2)[:10])
    net.connect(port=9094).heartbeat()
    net.connect(port=80, late=True).heartbeat()
    encrypted = net.connect().client_hello('broker.test')
    for from_client in [False, True] * 5:
        encrypted.send(from_client, b'\x17\3\3\0\x20' + bytes(32))
    net.resolve('broker.test', '10.0.0.2')

    folder = tmp_path_factory.mktemp('captures')
    net.write(folder / 'faults.pcap')
    net.frames += [net.frames[-1][:14]] * 50_000  # The plugin looks ahead for this many frames.
    late.heartbeat()
    net.write(folder / 'long.pcap')

    client = (net := Traffic()).connect()
    for _ in range(8):  # After so many bytes, the rows of kafka,items are counted anew.
        client.produce(batch(size=200_000))
    net.write(folder / 'large.pcap')

    net = Traffic()
    for group in 'audit', 'billing':
        net.resume(group).fetch(0, Records=batch())
    net.write(folder / 'groups.pcap')
    return {name: folder / f'{name}.pcap' for name in ('faults', 'long', 'large', 'groups')}


@pytest.fixture(scope='module')
def lines(captures: dict[str, Path]) -> list[bytes]:
    found = []
    for capture, options in RUNS:
        command = [kafkatest.TSHARK, '-qr', captures.get(capture, capture), *options.split()]
        run = subprocess.run(command, capture_output=True, env=kafkatest.ENVIRONMENT, check=False)
        found += run.stdout.splitlines(keepends=True)
        if run.returncode:  # A refusal precedes tshark's own message.
            found.append(run.stderr.splitlines(keepends=True)[0])
    return found


def fits(value: Any, expected: Any) -> bool:
    """Return whether a value from JSON has the type of an annotation."""
    origin = typing.get_origin(expected)
    arguments = typing.get_args(expected)
    if expected is Any:
        return True
    if typing.is_typeddict(expected):
        members = typing.get_type_hints(expected)
        has_keys = expected.__required_keys__ <= value.keys() <= members.keys()
        return has_keys and all(fits(value[key], members[key]) for key in value)
    if origin is typing.Literal:
        return value in arguments
    if origin in (types.UnionType, typing.Union):
        return any(fits(value, alternative) for alternative in arguments)
    if origin is list:
        return isinstance(value, list) and all(fits(element, arguments[0]) for element in value)
    if origin is dict:
        return isinstance(value, dict) and all(fits(member, arguments[1]) for member in value.values())
    return type(value) is expected


def test_each_line_begins_with_its_type_and_fits_its_typed_dict(lines: list[bytes]) -> None:
    for line in lines:
        assert line.startswith(b'{"type":"'), line
        kind = channel.kind_of(line)
        assert kind in channel.INTERNAL, line
        assert fits(json.loads(line.decode(errors='replace')), kind), line


def test_the_plugin_prints_each_listed_type(lines: list[bytes]) -> None:
    listed = set()
    for kind in vars(channel).values():
        if typing.is_typeddict(kind) and 'type' in kind.__annotations__:
            listed.update(typing.get_args(kind.__annotations__['type']))
    assert {json.loads(line.decode(errors='replace'))['type'] for line in lines} == listed


def test_each_internal_statistic_is_checked() -> None:
    manual = (ROOT / 'docs/statistics.md').read_text('utf-8')
    offered = re.findall(r'^ +(kafka,\w+)$', kafkatest.tshark('-z', 'help', stderr=True)[1], re.MULTILINE)
    internal = {name for name in offered if f'-z {name}' not in manual}
    checked = set(re.findall(r'-z(kafka,\w+)', ' '.join(options for _, options in RUNS)))
    assert 'kafka,transport' in internal
    assert internal - checked == set()


def test_an_unknown_switch_is_refused() -> None:
    with pytest.raises(SystemExit, match='kafka,switch,typo: there is no such switch'):
        kafkatest.tshark('-qr', str(PCAPS / 'demo.pcap'), '-zkafka,switch,typo')


def test_a_router_passes_on_other_lines_and_drops_an_unfinished_one() -> None:
    left: list[channel.Left] = []
    others: list[bytes] = []
    router = channel.Router(others.append)
    router.on(channel.Left, left.append)
    router.read([b'text\n', b'{"type":"left","port":80}\n', b'{"type":"end"}\n', b'{"type":"left","po'])
    assert left == [{'type': 'left', 'port': 80}]
    assert others == [b'text\n', b'{"type":"end"}\n']
