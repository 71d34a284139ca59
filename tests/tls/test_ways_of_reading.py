"""The record layer gives the same messages however tshark is run, and wherever the keys come from.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

import damage
import kafkatest
import late_keys
import talks
from open_pipes import Watched, split_pcap
from talks import Reading, Scene, Talk, connect
from tlsrecords import TLS12_AES128, TLS13_AES128, Suite
from tlstraffic import TlsTraffic
from waiting import running

CASES = {
    'intact': lambda net: connect(net).chat(),
    'middle': lambda net: connect(net, late=True).chat(),
    'middle-9092': lambda net: connect(net, late=True, port=9092).chat(),
    **damage.cases('tls13-aes256', 9093),
    **damage.cases('tls12-chacha20', damage.UNUSUAL_PORT),
}
WAYS: dict[str, Callable[[Scene], Reading]] = {
    'two-passes': lambda scene: scene.read('-2'),
    'embedded-secrets': lambda scene: talks.read(scene.net.save_with_secrets(scene.capture.parent)),
    'tcp-reorders': lambda scene: scene.read('-otcp.reassemble_out_of_order:TRUE'),
    'tcp-does-not-reassemble': lambda scene: scene.read('-otcp.desegment_tcp_streams:FALSE'),
    'tags-ignored': lambda scene: scene.read('-otls.ignore_ssl_mac_failed:TRUE'),
}


@pytest.fixture(scope='module')
def scene(tmp_path_factory: pytest.TempPathFactory) -> Scene:
    return talks.build(CASES, tmp_path_factory.mktemp('ways'))


@pytest.fixture(scope='module', params=WAYS)
def reading(request: pytest.FixtureRequest, scene: Scene) -> Reading:
    return WAYS[request.param](scene)


@pytest.mark.parametrize('name', CASES)
def test_every_captured_message_is_read(scene: Scene, reading: Reading, name: str) -> None:
    talks.check(scene.talks[name], reading)


def test_fast_path_changes_no_result(scene: Scene) -> None:
    def output(is_fast: bool) -> list[str]:
        statistics = [f'-zkafka,{name}' for name in ('messages', 'exchanges', 'connections', 'transport', 'findings')]
        options = scene.key_option, f'-okafka.fast_path:{is_fast}', *statistics
        return str(kafkatest.tshark('-qr', scene.capture, *options)).splitlines()

    fast = output(True)
    assert len(fast) > sum(len(talk.captured()) for talk in scene.talks.values())
    assert fast == output(False)


def test_second_pass_shows_each_whole_message_on_one_of_its_frames(scene: Scene) -> None:
    rows = kafkatest.fields(scene.capture, ['kafka.correlation_id'], scene.key_option)
    shown = {
        (frame, int(number)) for frame, [numbers] in zip(scene.net.frames, rows, strict=True) for number in numbers
    }
    misplaced = [
        (name, message.key)
        for name, talk in scene.talks.items()
        for message in talk.captured()
        if not any((frame, message.correlation_id) in shown for frame in talk.frames_of(message))
    ]
    assert misplaced == []


@pytest.mark.parametrize('suite', [TLS13_AES128, TLS12_AES128], ids=['tls13', 'tls12'])
def test_secrets_that_follow_the_first_messages_in_the_file(tmp_path: Path, suite: Suite) -> None:
    net = TlsTraffic()
    first = connect(net, suite, port=9092).produce()
    frames = len(net.frames)
    first.chat()
    capture = tmp_path / 'late.pcapng'
    capture.write_bytes(late_keys.with_secrets_after(net, frames))
    keys = [talks.key_of(line) for line in talks.read(capture)[first.port]]
    assert keys[-len(first.sent) + 2 :] == [message.key for message in first.sent[2:]]


def test_key_log_that_grows_while_a_pipe_is_read(tmp_path: Path) -> None:
    """At first the log is missing. Then the keys of a connection come before it, or in part after its first request."""
    net = TlsTraffic()
    marker = net.connect(port=9092)  # Its plaintext shows how far tshark has read.
    steps: list[tuple[int, int]] = []  # the bytes of the log and the frames that are there by then
    all_talks: list[Talk] = []

    def step(missing: int = 0) -> None:
        marker.ask('Heartbeat', 2, GroupId=f'step-{len(steps)}').answer()
        steps.append((len(net.key_log()) - missing, len(net.frames)))

    step()
    for suite, late in (TLS13_AES128, False), (TLS13_AES128, True), (TLS12_AES128, False):
        all_talks.append(connect(net, suite, late=late).chat(damage.SMALL))
        step()
        all_talks.append(connect(net, suite, late=late, port=9092).produce())
        step(missing=len(net.logged[-1].key_log()) - 20)
        all_talks[-1].chat(damage.SMALL)
        step()

    capture, keys = net.save(tmp_path)
    header, packets = split_pcap(capture.read_bytes())
    keys.unlink()
    command = [kafkatest.TSHARK, '-lqr-', f'-otls.keylog_file:{keys}', '-zkafka,messages']
    with running(command, env=kafkatest.ENVIRONMENT, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        tshark = Watched(process)
        tshark.send(header)
        logged = sent = 0
        for number, (log_end, frames_end) in enumerate(steps):
            if log_end > logged:
                with keys.open('a', encoding='ascii') as log:
                    log.write(net.key_log()[logged:log_end])
            tshark.send(b''.join(packets[sent:frames_end]))
            tshark.wait_for_output(f'step-{number}')
            logged, sent = log_end, frames_end
        assert tshark.end() == 0
    for talk in all_talks:
        talks.check(talk, talks.parse(tshark.output))
