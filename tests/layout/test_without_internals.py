"""With -DKAFKASHARK_INTERNALS=OFF, as on a series that was not compared, the plugin decodes as usual.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import subprocess
from pathlib import Path

import pytest

import kafkatest
from kafkatraffic import Traffic, batch
from tlsrecords import TLS12_AES128, TLS13_AES256
from tlstraffic import TlsTraffic

ROOT = Path(kafkatest.ROOT)
BUILD = Path(kafkatest.BUILD, 'without-internals')  # kept, so that only what has changed is compiled again
WITHOUT = {'KAFKASHARK_BUILD': str(BUILD)}
CAPTURES = 'demo', 'java44-txn', 'java44-trouble', 'java44-values', 'java44-internal-topics', 'kafka07-made'
UNRECOGNIZED_NAME = bytes.fromhex('15 0303 0002 02 70')  # a fatal TLS alert
WARNING = 'because it does not use the internals of Wireshark'


@pytest.fixture(scope='module', autouse=True)
def built():
    options = '-DKAFKASHARK_INTERNALS=OFF', '-DKAFKASHARK_PLUGIN_ONLY=ON', '-DKAFKASHARK_WERROR=ON'
    for command in (
        ['cmake', '-S', ROOT, '-B', BUILD, '-GNinja', '-UWireshark_DIR', '-DCMAKE_BUILD_TYPE=None', *options],
        ['cmake', '--build', BUILD],
        [kafkatest.TSHARK, '--check'],
    ):
        result = subprocess.run(command, capture_output=True, encoding='utf-8', env=kafkatest.ENVIRONMENT | WITHOUT)
        assert result.returncode == 0, result.stdout + result.stderr
    assert str(BUILD) in result.stdout


def both(*options):
    """The output and the log without the internals, and with them."""
    return kafkatest.tshark(*options, environment=WITHOUT, stderr=True), kafkatest.tshark(*options, stderr=True)


@pytest.mark.parametrize(
    'options',
    [
        '-2V',
        '-V -okafka.compact_tree:TRUE',
        '-Tfields -e_ws.col.Info -ekafka.time_ms -ekafka.record.key.text',
        '-q -zkafka,exchanges -zkafka,messages -zkafka,records -zkafka,diagnosis',
    ],
)
@pytest.mark.parametrize('capture', CAPTURES)
def test_the_output_is_the_same(capture, options):
    without, usual = both('-r', ROOT / 'pcaps' / f'{capture}.pcap', *options.split())
    assert len(usual[0].splitlines()) > 10
    assert without == usual


def test_sharkd_shows_records(monkeypatch):
    monkeypatch.setitem(kafkatest.ENVIRONMENT, 'KAFKASHARK_BUILD', str(BUILD))
    with kafkatest.Sharkd() as sharkd:
        sharkd.ask('setconf', name='kafka.compact_tree', value='TRUE')
        sharkd.ask('load', file=str(ROOT / 'pcaps' / 'java44-txn.pcap'))
        assert 'key: "k3"' in str(sharkd.ask('frame', frame=29, proto=True))


@pytest.mark.parametrize(
    ('options', 'text'),
    [
        ('-V', 'The tree has no hidden items'),
        ('-qzkafka,srt', 'frames took the fast path'),
    ],
)
def test_no_shortcut_is_taken(options, text):
    (_, without), (_, usual) = both('-r', ROOT / 'pcaps' / 'demo.pcap', '--log-level=info', options)
    assert text in usual
    assert text not in without.replace(f' 0 {text}', '')


def test_credentials_are_listed_only_where_their_header_is_public():
    (without, _), (usual, _) = both('-qzcredentials', '-r', ROOT / 'pcaps' / 'java44-sasl-plain-scram.pcap')
    assert ('SASL PLAIN' in without, 'SASL PLAIN' in usual) == (kafkatest.series() >= (5, 0), True)


@pytest.mark.parametrize('suite', [TLS12_AES128, TLS13_AES256], ids=['tls12', 'tls13'])
def test_tls_is_read_on_any_port(tmp_path, suite):
    net = TlsTraffic()
    for port in 9092, 9093, 19093, 6667:
        net.connect_tls(suite, broker=f'10.0.1.{port % 200}', port=port).metadata().produce(batch())
    capture, keys = net.save(tmp_path)
    without, usual = both('-qzkafka,messages', '-r', capture, f'-otls.keylog_file:{keys}')
    assert len(usual[0].splitlines()) == 16
    assert without == usual


def test_tls_without_keys_is_reported(tmp_path):
    net = TlsTraffic()
    net.connect_tls().metadata().produce(batch())
    (without, _), (usual, _) = both('-qzkafka,diagnosis', '-r', net.save(tmp_path)[0])
    assert ('tls_not_decrypted' in without, 'tls_not_decrypted' in usual) == (True, True)


@pytest.mark.parametrize(
    ('media_type', 'is_logged'), [(b'application/vnd.schemaregistry.v1+json', True), (b'text/html', False)]
)
def test_the_schemas_of_a_registry_are_not_lost_in_silence(tmp_path, media_type, is_logged):
    net = Traffic()
    client = net.connect(port=8080)
    client.send(True, b'GET /schemas/ids/1 HTTP/1.1\r\nHost: registry.example\r\n\r\n')
    client.send(False, b'HTTP/1.1 200 OK\r\nContent-Type: %s\r\nContent-Length: 2\r\n\r\n{}' % media_type)
    net.write(tmp_path / 'registry.pcap')
    (_, without), (_, usual) = both('-r', tmp_path / 'registry.pcap')
    assert (f'the HTTP traffic of registries, {WARNING}' in without) == is_logged
    assert WARNING not in usual


def test_the_flow_graph_is_not_offered():
    without, usual = (
        subprocess.run([kafkatest.TSHARK, '-zhelp'], capture_output=True, env=kafkatest.ENVIRONMENT | environment)
        for environment in (WITHOUT, {})
    )
    assert b'flow,kafka' in usual.stdout + usual.stderr
    assert b'flow,kafka' not in without.stdout + without.stderr


def test_an_unfinished_message_is_not_lost_in_silence(tmp_path):
    net = Traffic()
    client = net.connect()
    client.produce(batch())
    client.send(True, client.produce_bytes(batch(size=500))[:200])
    net.write(tmp_path / 'cut.pcap')
    (without, log), (usual, _) = both('-qzkafka,messages', '-r', tmp_path / 'cut.pcap')
    assert (len(without.splitlines()), len(usual.splitlines())) == (2, 3)
    assert f'unfinished at the end of the capture, {WARNING}' in log


def test_an_unread_handshake_is_not_lost_in_silence(tmp_path):
    net = Traffic()
    client = net.connect(port=9093).client_hello('kafka.example')
    client.send(False, UNRECOGNIZED_NAME)
    client.close(by_client=False)
    net.write(tmp_path / 'hello.pcap')
    (without, log), (usual, _) = both('-qzkafka,diagnosis', '-r', tmp_path / 'hello.pcap')
    assert ('kafka.example' in without, 'kafka.example' in usual) == (False, True)
    assert log.count(WARNING) == 1
